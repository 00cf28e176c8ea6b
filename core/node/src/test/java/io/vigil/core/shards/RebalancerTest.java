package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.SlotRanges;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which moves and grants the first group orders. Every shard's limit is 1 GiB at first. */
class RebalancerTest {
  private static final long MIB = 1 << 20;
  private static final long ROOM = 1024 * MIB - 1024 * MIB / 10;

  private final ShardNet net = new ShardNet();
  private final PlayedShard second = net.play("b", "8192-16383");
  private final ShardNode first = net.start("a");

  /** The slots of each move that the second shard has been ordered to make. */
  private List<String> moves() {
    return second.received("MOVE").stream().map(order -> order.split(" ")[4]).toList();
  }

  private long measurements() {
    return second.received("POLL").stream().filter(order -> order.endsWith(Orders.SIZES)).count();
  }

  /** Long enough for a poll, and for the moves that follow from it. */
  private void poll() {
    net.run(800);
  }

  private PlayedShard startWithThirdShard() {
    PlayedShard third = net.play("c", "5461-10921");
    second.own("10922-16383");
    first.leading(second, third);
    return third;
  }

  @Test
  void shardsThatAreNearlyEvenAreNeitherMeasuredNorMoved() {
    first.leading(second);
    second.limitBytes += 100 * MIB;
    second.slotBytes[9000] = 200 * MIB;
    poll();
    assertThat(measurements()).isZero();
    assertThat(first.call("SHARDS STATUS")).contains("state:balanced", "slots_to_move:0 move: ");
    assertThat(first.shard(1)).contains("state=serving,slots=8192,share=8192", "ranges=8192-16383");
  }

  @Test
  void aMoveHasAtMost4096SlotsAnd64MiBAndOnePlanServesSeveral() {
    second.own("0-16383");
    Arrays.fill(second.slotBytes, 13824, 16384, MIB / 32);
    first.leading(second);
    net.run(300);
    assertThat(moves()).containsExactly("14336-16383", "10240-14335", "8192-10239");
    assertThat(measurements()).isEqualTo(1);
    assertThat(first.served()).isEqualTo("8192-16383");
    assertThat(first.status("state")).isEqualTo("balanced");
  }

  @Test
  void aRunningMoveIsShownAndPolledOftenAndNoOtherBegins() {
    second.own("0-16383");
    second.replies.put("REQUEST-PAUSE", PlayedShard.SILENCE);
    first.leading(second);
    net.run(200);
    assertThat(moves()).containsExactly("12288-16383");
    assertThat(second.gapsMs("POLL").getLast()).isEqualTo(Shards.BUSY_MS);
    assertThat(first.call("SHARDS STATUS"))
        .contains(
            "state:moving", "slots_to_move:8192", "move:from=b:6379,to=a:6379,ranges=12288-16383");
  }

  @Test
  void nothingIsPlannedDuringATransferOrWithoutSizes() {
    second.transfers = List.of(second.undecided(false, "0-0"));
    second.own("8000-16383");
    second.hasSizes = false;
    first.leading(second);
    net.run(100);
    assertThat(measurements()).isZero();
    second.transfers = List.of();
    net.run(300);
    assertThat(second.gapsMs(Orders.SIZES)).containsOnly(50L);
    assertThat(moves()).isEmpty();
    second.hasSizes = true;
    net.run(200);
    assertThat(moves()).containsExactly("16192-16383");
    second.transfers = List.of(second.undecided(false, "0-0"));
    net.run(600);
    assertThat(first.status("state")).isEqualTo("moving");
  }

  @Test
  void sharesFollowALimitOnceAllNodesOfTheShardAreOnline() {
    first.leading(second);
    second.limitBytes *= 3;
    second.fit = false;
    poll();
    assertThat(first.shard(1)).contains("share=8192");
    second.fit = true;
    poll();
    assertThat(second.slots()).isEqualTo("4096-16383");
  }

  @ParameterizedTest
  @ValueSource(strings = {"8000-16383", "9000-16383"})
  void aShardThatLacksANodeNeitherGivesNorTakes(String slots) {
    second.own(slots);
    second.fit = false;
    first.leading(second);
    poll();
    assertThat(second.slots()).isEqualTo(slots);
    assertThat(first.waitingFor()).isEqualTo("all nodes of the shard b:6379 to be online");
    second.fit = true;
    poll();
    assertThat(first.status("state")).isEqualTo("balanced");
  }

  @Test
  void aFullerShardGivesHalfTheDifferenceAndGetsNoSlotBack() {
    first.leading(second);
    Arrays.fill(second.slotBytes, 9000, 9004, 70 * MIB);
    second.fit = false;
    poll();
    assertThat(first.waitingFor()).endsWith("b:6379 to be online");
    second.fit = true;
    second.replies.put("REQUEST-PAUSE", PlayedShard.SILENCE);
    poll();
    assertThat(first.status("slots_to_move")).as("the rest of the plan").isEqualTo("1");
    second.replies.clear();
    second.linkOf("REQUEST-PAUSE").arrives(PlayedShard.moveStep("PAUSED"));
    poll();
    assertThat(moves()).containsExactly("9001-9001", "9000-9000");
    assertThat(first.call("SHARDS STATUS")).contains("state:balanced", "slots=8190,share=8190");
  }

  @Test
  void aSlotThatCannotBeSplitIsNamedAndMeasuredLessAndLessOften() {
    first.leading(second);
    second.slotBytes[9000] = 500 * MIB;
    second.largest = "tag {big}";
    second.hasSizes = false;
    poll();
    assertThat(first.status("state")).isEqualTo("moving");
    second.hasSizes = true;
    second.forget();
    net.run(4_000);
    assertThat(second.gapsMs(Orders.SIZES).stream().map(ms -> ms / 1000).toList())
        .containsExactly(1L, 2L);
    assertThat(first.status("state")).isEqualTo("balanced");
    assertThat(first.info("vigil_shards_too_large"))
        .isEqualTo("slot 9000 (tag {big}), which takes 524288000 bytes in the shard b:6379");

    second.slotBytes[9000] = 900 * MIB;
    poll();
    assertThat(first.waitingFor()).contains("balancing cannot split slot 9000");
    second.slotBytes[9000] = 0;
    poll();
    assertThat(first.call("SHARDS STATUS")).contains("state:balanced", "too_large: ");
    assertThat(moves()).isEmpty();
  }

  @Test
  void aShareThatMemoryDoesNotAllowIsGivenUp() {
    second.own("9000-16383");
    second.slotBytes[9000] = 150 * MIB;
    first.leading(second);
    net.run(300);
    assertThat(first.call("SHARDS STATUS")).contains("state:balanced", "slots=7384,share=7384");
  }

  @Test
  void movesThatFailGetSmallerAndRarerUntilOneSucceeds() {
    second.own("0-16383");
    second.failure = "no room";
    first.leading(second);
    net.run(2_900);
    assertThat(moves()).containsExactly("12288-16383", "15872-16383");
    assertThat(first.call("SHARDS STATUS"))
        .contains(
            "another attempt to move slots from b:6379 (see last_failure", "last_failure:no room");
    second.failure = "";
    net.run(1_200);
    assertThat(moves().subList(2, 4)).containsExactly("16320-16383", "16192-16319");
    assertThat(first.call("SHARDS STATUS")).contains("state:balanced", "last_failure: ");
  }

  @Test
  void aDrainBeginsDespiteABackoffAndWaitsOnlyForTheSlotThatFails() {
    second.own("8000-16383");
    second.failure = "a huge key";
    second.failedSlot = 16383;
    first.leading(second);
    net.run(100);
    first.call("SHARDS REMOVE b:6379");
    net.run(500);
    assertThat(second.slots()).isEqualTo("16383-16383");
    assertThat(first.status("cannot_move")).isEqualTo("slot 16383: a huge key");

    assertThat(first.waitingFor())
        .startsWith("another attempt to move slot 16383")
        .endsWith("cancels the drain");
    second.failure = "";
    first.call("SHARDS RESUME");
    net.run(200);
    assertThat(second.slots()).isEmpty();
  }

  @Test
  void balancingWaitsForSlotsThatAreSetAside() {
    first.leading(second);
    second.slotBytes[9000] = 100 * MIB;
    second.slotBytes[9001] = 500 * MIB;
    second.failure = "a huge key";
    poll();
    net.run(1_200);
    assertThat(moves()).containsExactly("9000-9000");
    assertThat(first.waitingFor()).startsWith("another attempt to move slot 9000");
  }

  @ParameterizedTest
  @CsvSource({
    "SHARDS PAUSE, SHARDS RESUME, moves are paused",
    "CONFIG SET import-mode yes, CONFIG SET import-mode no, the end of the import"
  })
  void movesCanBeHeldBack(String hold, String release, String reason) {
    first.leading(second).call(hold);
    net.run(100);
    assertThat(first.call("SHARDS STATUS"))
        .contains("state:balanced", hold.endsWith("PAUSE") ? "paused:1" : "paused:0");
    first.call("SHARDS REMOVE b:6379");
    net.run(200);
    assertThat(first.waitingFor()).contains(reason);
    assertThat(moves()).isEmpty();
    first.call(release);
    net.run(300);
    assertThat(second.slots()).isEmpty();
  }

  @Test
  void aDrainMustLeaveATenthOfTheOtherShardsFree() {
    second.slotBytes[9000] = ROOM + 1;
    first.leading(second);
    assertThat(first.call("SHARDS REMOVE b:6379")).startsWith("-ERR The other shards lack 1 bytes");
    second.slotBytes[9000] = ROOM;
    poll();
    second.slotBytes[9000] = ROOM + 5;
    assertThat(first.call("SHARDS REMOVE b:6379")).isEqualTo("+OK");
    net.run(200);
    assertThat(first.waitingFor()).contains("lack 5 bytes to drain b:6379");
    assertThat(moves()).isEmpty();
    second.slotBytes[9000] = ROOM;
    net.await(second.owned::isEmpty);
    assertThat(moves().getFirst()).isEqualTo("9000-9000");
  }

  @Test
  void aSlotThatFitsNoShardHoldsUpADrain() {
    second.slotBytes[16000] = 1000 * MIB;
    startWithThirdShard();
    assertThat(first.call("SHARDS REMOVE b:6379", "SHARDS REMOVE c:6379"))
        .startsWith("+OK -ERR The other shards lack");
    poll();
    assertThat(second.slots()).isEqualTo("16000-16000");
    assertThat(first.waitingFor()).contains("no shard has room for slot 16000");
    assertThat(first.status("too_large")).startsWith("slot 16000, which takes");
  }

  @Test
  void aFullCacheTakesADrainInStepsOfAnEighthOfItsLimit() {
    PlayedShard cache = startWithThirdShard();
    first.call("SHARDS PAUSE", "CONFIG SET maxmemory 16kb");
    cache.evicts = true;
    cache.limitBytes = 256 * MIB;
    cache.slotBytes[6000] = 256 * MIB;
    Arrays.fill(second.slotBytes, 16320, 16384, MIB);
    poll();
    assertThat(first.call("SHARDS REMOVE b:6379", "SHARDS RESUME")).isEqualTo("+OK +OK");
    net.await(second.owned::isEmpty);
    assertThat(second.received("MOVE").getFirst()).endsWith(cache.id + " 16352-16383");
  }

  @Test
  @Tag("extended")
  void aPlanEndsWhenItsTargetFillsUp() {
    PlayedShard third = startWithThirdShard();
    first.call("SHARDS PAUSE", "CONFIG SET maxmemory 16kb");
    Arrays.fill(second.slotBytes, 16380, 16384, 50 * MIB);
    second.afterMove = () -> third.slotBytes[6000] = ROOM;
    first.call("SHARDS REMOVE b:6379", "SHARDS RESUME");
    net.run(2_000);
    assertThat(moves()).containsExactly("16383-16383");
    assertThat(first.waitingFor()).startsWith("free memory");
  }

  @Test
  @Tag("extended")
  void aSecondDrainBeginsWhileTheFirstShardStillClosesItsClients() {
    PlayedShard third = startWithThirdShard();
    first.call("SHARDS REMOVE b:6379");
    net.await(second.owned::isEmpty);
    first.call("SHARDS REMOVE c:6379");
    net.run(500);
    assertThat(third.slots()).isEmpty();
    net.await(() -> !first.map().spread());
  }

  @Test
  void aDrainCanBeOrderedWhileAShardIsDown() {
    second.stop();
    first.leading(second);
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).startsWith("-TRYAGAIN");
    assertThat(first.call("SHARDS REMOVE b:6379")).isEqualTo("+OK");
    assertThat(first.waitingFor()).contains("b:6379: it has no primary");
    assertThat(first.info("vigil_shards_member1")).contains("primary=,slots=0");
  }

  @Test
  void slotsWithTwoOwnersAreNotServedUntilTheOperatorChoosesOne() {
    first.leading(second);
    second.own("8000-16383");
    poll();
    assertThat(first.served()).isEqualTo("0-7999");
    assertThat(first.waitingFor()).contains("the shards a:6379 and b:6379 claim the same slots");
    second.replies.put("POLL", PlayedShard.SILENCE);
    poll();
    assertThat(first.waitingFor()).contains("claim the same slots");
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).startsWith("-TRYAGAIN");
    second.replies.put("POLL", "-ERR busy\r\n");
    second.linkOf("POLL").hangUp();
    net.run(200);
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).startsWith("-TRYAGAIN");
    second.replies.clear();
    net.run(200);
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).isEqualTo("+OK");
    net.run(50);
    assertThat(List.of(first.served(), second.slots())).containsExactly("0-8191", "8192-16383");
    assertThat(moves()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"8000-8000, 1", "9000-9000, 0", "5-5, 0"})
  void aShardThatHasLostWritesYieldsAndItsServedKeysCountAsLost(String stored, int losses) {
    first.leading(second);
    second.own("8000-16383");
    second.settled = false;
    second.stored = SlotRanges.parse(stored);
    poll();
    assertThat(second.slots()).isEqualTo("8192-16383");
    assertThat(first.timesLogged("owns the slots [8192-16383] instead")).isEqualTo(1);
    assertThat(first.timesLogged("are lost")).isEqualTo(losses);
    assertThat(measurements()).isZero();
  }
}
