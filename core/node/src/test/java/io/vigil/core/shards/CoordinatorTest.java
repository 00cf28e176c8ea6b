package io.vigil.core.shards;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Generations;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.NodeReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How the first group's primary polls the shards, and gives them the shared state. */
class CoordinatorTest {
  private final ShardNet net = new ShardNet();
  private final PlayedShard second = net.play("b", "8192-16383");

  @Test
  void anIdleShardIsPolledTwiceASecondOnOneLink() {
    ShardNode first = net.start("a").leading(second);
    net.run(600);
    TestClient link = second.linkOf("POLL");
    second.forget();
    net.run(1_500);
    assertThat(second.received("")).containsOnly("POLL " + first.id() + " 1 sums");
    assertThat(second.gapsMs("POLL")).containsExactly(500L, 500L);
    assertThat(link.isClosed()).isFalse();
    assertThat(first.map().version()).isEqualTo(5);
    assertThat(first.info("vigil_shards_member1")).contains("slots=8192,leaving=0");
  }

  @Test
  void aBadReplyIsShownAndThePollIsRepeatedSoon() {
    ShardNode first = net.start("a").leading(second);
    String foreign = new String(net.play("c", "").report(false).encode(), ISO_8859_1);
    Map<String, String> problems =
        Map.of(
            "-ERR busy\r\n",
            "ERR busy",
            ":1\r\n",
            "its reply is no report",
            PlayedShard.bulk("x"),
            "its report is malformed",
            PlayedShard.bulk(foreign),
            "another group runs at its addresses");
    problems.forEach(
        (reply, problem) -> {
          second.replies.put("POLL", reply);
          second.forget();
          net.await(() -> second.received("POLL").size() == 3);
          assertThat(first.waitingFor()).startsWith("the shard b:6379: " + problem);
          assertThat(first.shard(1)).contains("state=unreachable");
          assertThat(second.gapsMs("POLL").getLast()).isEqualTo(50);
        });
    second.replies.clear();
    second.move = "9000-9000";
    net.run(100);
    assertThat(first.waitingFor()).startsWith("the shards to finish their moves");
  }

  @Test
  void aSilentShardIsRedialedAndLeftOutOfTheTotalsAfterThreeSeconds() {
    second.keys = 40;
    ShardNode first = net.start("a").leading(second);
    first.call("SET b 1", "SELECT 1", "SET whole 1");
    second.forget();
    second.replies.put("POLL", PlayedShard.SILENCE);
    net.run(2_800);
    assertThat(second.received("POLL")).hasSize(1);
    assertThat(first.receive("TOTALS").asText()).startsWith("vigil_shards_keys:42\r\n");
    TestClient link = second.linkOf("POLL");
    net.run(400);
    assertThat(link.isClosed()).isTrue();
    assertThat(second.received("POLL")).hasSize(2);
    assertThat(first.receive("TOTALS").asText()).isEmpty();
  }

  @Test
  void theMapAndThePollsFollowAShardsNodes() {
    ShardNode first = net.start("a").leading(second);
    PlayedShard successor = second.replica("b2");
    successor.nodes = second.nodes;
    net.run(600);
    assertThat(first.map().shards()).contains(second.listed());
    successor.epoch = 2;
    net.run(600);
    assertThat(second.linkOf("POLL").isClosed()).isTrue();
    assertThat(successor.state.digest()).isEqualTo(second.state.digest());
    assertThat(second.received("FORCED")).isEmpty();
    assertThat(first.announced().promotions()).isEmpty();
  }

  @Test
  void aPrimaryThatAForcedPromotionHasReplacedIsToldAlsoAfterARestart() {
    long forced = Generations.FIRST << Generations.LOW_BITS;
    PlayedShard promoted = second.replica("b2");
    promoted.nodes = second.nodes;
    promoted.epoch = forced;
    second.stop();
    MemoryDisk files = net.kill(net.start("a").leading(promoted));
    promoted.stop();
    second.restart();
    second.replies.put("FORCED", PlayedShard.SILENCE);
    ShardNode first = net.start("a", files).elected();
    net.run(500);
    TestClient unanswered = second.linkOf("FORCED");
    assertThat(unanswered.isClosed()).isFalse();
    second.replies.clear();
    net.run(3_000);
    assertThat(second.received("")).hasSize(2).containsOnly("FORCED " + second.id + " " + forced);
    assertThat(List.of(unanswered, second.linkOf("FORCED"))).allMatch(TestClient::isClosed);
    assertThat(first.announced().promotions()).isEqualTo(Map.of(second.id, forced));
  }

  @Test
  void aChangeIsCopiedAtOnceAndOnlyAsADifference() {
    ShardNode first = net.start("a").leading(second);
    second.forget();
    TestClient client = first.lane();
    String reply = first.call(client, "ACL SETUSER ann", "SHARDS AWAIT");
    net.run(10);
    assertThat(reply + first.call(client)).matches("\\+OK ?\\+OK");
    assertThat(second.received("COPY")).hasSize(1).allMatch(copy -> !copy.contains("user:default"));
    assertThat(PlayedShard.mapOf(second.state.values())).containsKey("user:ann");
    first.call("ACL DELUSER ann");
    net.run(200);
    assertThat(PlayedShard.mapOf(second.state.values())).doesNotContainKey("user:ann");
    first.lane().send("FUNCTION", "LOAD", OrdersTest.LIBRARY);
    net.run(200);
    assertThat(PlayedShard.mapOf(second.state.values())).containsValue(OrdersTest.LIBRARY);
  }

  @Test
  void awaitNamesAShardThatStaysBehindForTwoSeconds() {
    ShardNode first = net.start("a").leading(second);
    second.replies.put("COPY", "-ERR busy\r\n");
    TestClient client = first.lane();
    first.call(client, "ACL SETUSER ann", "SHARDS AWAIT");
    net.run(1_900);
    assertThat(first.call(client)).isEmpty();
    net.run(200);
    assertThat(first.call(client))
        .startsWith("-ERR The change is in effect")
        .endsWith("again: b:6379");
    first.call("CONFIG SET requirepass secret");
    assertThat(first.call("SHARDS AWAIT")).startsWith("-NOAUTH");
  }

  @Test
  void aShardThatIgnoresTheStateGetsItAgainAndNoSlots() {
    second.own("9000-16383");
    second.replies.put(
        "COPY", PlayedShard.bulk(new String(second.report(false).encode(), ISO_8859_1)));
    ShardNode first = net.start("a").leading(second);
    net.run(300);
    assertThat(second.gapsMs("COPY").getLast()).isEqualTo(50);
    assertThat(second.slots()).isEqualTo("9000-16383");
    assertThat(first.call("SHARDS AWAIT")).isEmpty();
  }

  @Test
  void aVotersKeyIsTrustedUntilItsShardReportsWithoutIt() {
    second.voterKeys.put("voter", "1".repeat(64));
    MemoryDisk files = net.kill(net.start("a").leading(second));
    second.stop();
    ShardNode first = net.start("a", files).elected();
    net.run(200);
    assertThat(first.copied()).containsKey("shard-key:voter");
    assertThat(first.call("SHARDS AWAIT")).isEmpty();
    second.voterKeys.clear();
    second.restart();
    net.run(400);
    assertThat(first.copied()).doesNotContainKey("shard-key:voter");
  }

  @Test
  void withoutItsMajorityItCopiesAndOrdersNothing() {
    List<ShardNode> pair = net.startPair("a", "", "");
    ShardNode first = pair.getFirst().leading(second);
    net.run(100);
    pair.getLast().cutOff = true;
    second.forget();
    first.call("ACL SETUSER ann");
    assertThat(first.call(first.clusterClient(), "SHARDS PAUSE")).isEmpty();
    assertThat(first.receive("JOIN " + second.id + " 0 empty b:6379 - -")).isNull();
    net.run(600);
    assertThat(second.received("")).isEmpty();
  }

  @Test
  void itsSuccessorTakesOverThePolls() {
    List<ShardNode> pair = net.startPair("a", "", "");
    ShardNode old = pair.getFirst().leading(second);
    TestClient link = second.linkOf("POLL");
    old.call("FAILOVER");
    pair.getLast().elected();
    net.run(700);
    assertThat(link.isClosed()).isTrue();
    assertThat(second.received("POLL").getLast()).isEqualTo("POLL " + old.id() + " 2 sums");
    assertThat(second.join(old)).startsWith("TRYAGAIN");
    assertThat(old.call("INFO replication"))
        .contains("vigil_shards_keys:0", "vigil_shard_waiting_for: ")
        .doesNotContain("vigil_shards_state");
    assertThat(old.receive("TOTALS").asText()).isEmpty();
    assertThat(old.announced().slots()).isEqualTo("0-8191");
  }

  @Test
  void aWatcherHearsOfAHandOverWithoutAsking() {
    List<ShardNode> pair = net.startPair("a", "", "");
    ShardNode old = pair.getFirst().leading(second);
    net.run(600);
    TestClient watcher = pair.getLast().tester.connect();
    watcher.send("AUTH", Greeting.USER, NodeReport.REQUEST);
    watcher.takeText();
    old.call("FAILOVER");
    pair.getLast().elected();
    assertThat(watcher.takeText()).as("the new primary's map").contains(old.map().encode());
  }
}
