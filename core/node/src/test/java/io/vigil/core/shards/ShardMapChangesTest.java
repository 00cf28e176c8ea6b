package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestClient;
import io.vigil.core.relay.Greeting;
import io.vigil.core.router.ShardMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the first group lets shards into its map and out of it. */
class ShardMapChangesTest {
  private final ShardNet net = new ShardNet();
  private final PlayedShard second = net.play("b", "8192-16383");

  private PlayedShard newGroup(String host) {
    PlayedShard group = net.play(host, "");
    group.id = Greeting.idOf("new " + host);
    group.settled = false;
    return group;
  }

  @Test
  void aNewFirstGroupListensForASecondBeforeItTakesAllSlots() {
    ShardNode first = net.start("a").elected();
    TestClient client = first.lane();
    TestClient counter = first.lane();
    net.run(800);
    assertThat(first.call(client, "SET a 1") + first.call(counter, "DBSIZE")).isEmpty();
    assertThat(newGroup("c").join(first)).isEqualTo("TRYAGAIN The first group is starting");
    assertThat(first.call("SHARDS STATUS")).contains("state:waiting", "shards:0");
    assertThat(first.call("SHARDS AWAIT", "ACL SETUSER u", "SHARDS KEEP b:6379"))
        .startsWith("+OK +OK -ERR No shard");
    net.run(500);
    assertThat(first.call(client) + first.call(counter)).isEqualTo("+OK:1");
    assertThat(first.map()).isEqualTo(new ShardMap(1, 0, false, List.of(first.listed())));
    assertThat(first.call("SHARDS STATUS"))
        .contains(
            "state:balanced",
            "spread:0",
            "paused:0",
            "primary=a:6379,state=serving,slots=16384,share=16384,keys=1");
    assertThat(first.call("INFO replication"))
        .contains(
            "vigil_shard_id:" + first.id(),
            "vigil_shard_is_first:1",
            "vigil_shard_is_empty:0",
            "vigil_shard_slots:16384",
            "vigil_shards_database:0",
            "vigil_shards_spread:0",
            "vigil_shards_state:balanced",
            "vigil_shards_slots_to_move:0",
            "vigil_shards_keys:1",
            "vigil_shards_count:1");
    assertThat(first.announced().slots()).isEqualTo("0-16383");
    assertThat(first.call("SHARDS AWAIT")).isEqualTo("+OK");
  }

  @Test
  void anEmptyGroupGetsHalfTheSlotsAndTheirKeys() {
    ShardNode first = net.start("a").alone();
    first.call("SET a 1", "SET b 2");
    PlayedShard joiner = newGroup("c");
    joiner.stop();
    assertThat(joiner.join(first)).isEqualTo("OK");
    assertThat(first.served()).isEqualTo("0-16383");
    assertThat(first.call("SHARDS STATUS")).contains("spread:1", "primary=,state=unreachable");
    joiner.replies.put("COPY", PlayedShard.SILENCE);
    joiner.restart();
    net.await(() -> !joiner.received("COPY").isEmpty());
    assertThat(first.shard(1)).contains("state=joining");
    assertThat(first.call("SHARDS AWAIT")).as("it has no slots to protect").isEqualTo("+OK");
    assertThat(joiner.received("GRANT")).isEmpty();
    joiner.replies.clear();
    joiner.linkOf("COPY").hangUp();
    net.run(500);
    assertThat(joiner.slots()).isEqualTo("8192-16383");
    assertThat(joiner.received("MSET")).containsExactly("MSET a 1");
    assertThat(first.storedKeys()).isEqualTo(1);
    assertThat(first.call("SHARDS STATUS"))
        .contains("state:balanced", "last_loss_timestamp_seconds:0");
    assertThat(first.timesLogged("After a loss")).isZero();
  }

  @Test
  void aDrainedShardStaysForItsClientsAndThenLeavesTheFirstGroupAlone() {
    ShardNode first = net.start("a").leading(second);
    String oldMap = first.map().encode();
    assertThat(first.call("SHARDS SPREAD", "SHARDS REMOVE b:6379")).isEqualTo("+OK +OK");
    net.await(second.owned::isEmpty);
    net.run(2_400);
    assertThat(first.call("SHARDS STATUS"))
        .contains("state:moving", "state=leaving,slots=0,share=0");
    assertThat(first.info("vigil_shards_member1")).contains("primary=b:6379,slots=0,leaving=1");
    net.run(400);
    assertThat(second.linkOf("POLL").isClosed()).isTrue();
    assertThat(first.call("SET a 1", "RENAME a b")).isEqualTo("+OK +OK");
    second.map = oldMap;
    assertThat(second.join(first)).isEqualTo(Joining.REMOVED);
    assertThat(first.call("SHARDS STATUS"))
        .contains("state:balanced", "shards:1", "spread:0", "keys=1");
    assertThat(newGroup("c").join(first)).as("SPREAD has expired").contains("CROSSSLOT (rename)");
  }

  @Test
  void aDrainCanBeRepeatedCancelledAndBegunAgain() {
    ShardNode first = net.start("a").leading(second);
    long version = first.map().version();
    first.call("SHARDS KEEP b:6379", "SHARDS REMOVE b:6379", "SHARDS REMOVE b:6379");
    assertThat(first.map().version()).isEqualTo(version + 1);
    net.run(2_000);
    first.call("SHARDS KEEP b:6379");
    net.await(() -> second.owned.cardinality() == 8192);
    first.call("SHARDS REMOVE b:6379");
    net.run(2_000);
    assertThat(first.shard(1)).as("its clients get their full time").contains("leaving,slots=0");
  }

  @Test
  void badRequestsChangeNothing() {
    ShardNode first = net.start("a").leading(second);
    ShardMap map = first.map();
    assertThat(first.call("SHARDS REMOVE a:6379")).contains("The first group cannot leave");
    assertThat(first.call("SHARDS REMOVE x:6379")).contains("No shard has a node");
    assertThat(first.call("SHARDS ACCEPT-LOSS x:6379")).contains("No shard has a node");
    assertThat(first.call("SHARDS ACCEPT-LOSS a:6379")).contains("The first group cannot leave");
    assertThat(first.call("SHARDS REMOVE b")).contains("host:port");
    String id = "c".repeat(40);
    for (String message :
        List.of(
            "JOIN " + id + " 0 empty c - -",
            "JOIN c 0 empty c:1 - -",
            "JOIN " + id + " 0 empty c:1 -",
            "JOINS " + id + " 0 empty c:1 - -",
            "POLL " + second.id + " 1 -")) {
      assertThat(first.receive(message).asText()).as(message).isEqualTo("ERR syntax error");
    }
    assertThat(first.receive("JOIN " + first.id() + " 0 empty a:6379 - -").asText())
        .contains("a new group at");
    assertThat(first.map()).isEqualTo(map);
  }

  @Test
  void aShardThatHasNotBeenPolledYetCanBeShownDrainedAndGivenUp() {
    ShardNode first = net.start("a").alone();
    first
        .nodeLink()
        .arrives(
            TestClient.encode("REPLCONF", "SHARD", "JOIN " + second.id + " 0 empty c:6379 - -"));
    String pipeline = "SHARDS STATUS\r\nSHARDS REMOVE c:6379\r\nSHARDS ACCEPT-LOSS c:6379";
    assertThat(first.call(pipeline))
        .contains("c:6379,primary=,state=unreachable,slots=0")
        .endsWith("+OK +OK");
    net.run(200);
    assertThat(first.call("SHARDS STATUS")).contains("shards:1", "spread:0");
  }

  @Test
  void aRefusalIsShownUntilTheGroupStopsCallingOrIsAdmitted() {
    ShardNode first = net.start("a").leading(second);
    PlayedShard joiner = newGroup("c");
    assertThat(first.receive("JOIN " + joiner.id + " 0 data c:6379 - -").asText())
        .contains("must be empty");
    net.run(2_900);
    assertThat(first.waitingFor()).startsWith("c:6379 to join: a new shard must be empty");
    net.run(300);
    assertThat(first.waitingFor()).isEmpty();
    assertThat(first.receive("JOIN " + joiner.id + " 1 empty c:6379 - -").asText())
        .contains("database differs");
    assertThat(joiner.join(first)).isEqualTo("OK");
    assertThat(first.waitingFor()).doesNotContain("to join");
    assertThat(first.served()).isEqualTo("0-8191");
  }

  @Test
  void whatShardsWouldBreakNeedsTheOperatorsConsent() {
    ShardNode before = net.start("a", "vigil-shards-database 1").alone();
    assertThat(before.call("FT.CREATE index SCHEMA f TAG")).isEqualTo("+OK");
    ShardNode first = net.start("a", net.kill(before)).elected();
    PlayedShard joiner = newGroup("c");
    assertThat(joiner.join(first)).contains("search indexes");
    first.call("RENAME a b");
    assertThat(joiner.join(first)).contains("rename").doesNotContain("Django");
    first.call("SET :1:page x");
    assertThat(joiner.join(first)).contains("rename", "Django");
    assertThat(first.info("vigil_shards_cross_slot_commands")).endsWith("rename search-indexes");
    first.call("SHARDS SPREAD");
    assertThat(joiner.join(first)).isEqualTo("OK");
    assertThat(first.info("vigil_shards_cross_slot_commands")).endsWith("rename");
  }

  @Test
  void aFirstGroupWhoseNodesDisagreeDoesNotSpread() {
    ShardNode first = net.startPair("a", "", "vigil-shards-database 1").getFirst().alone();
    assertThat(newGroup("c").join(first)).contains("not all nodes of the first group");
  }

  @Test
  void theMapOfAGroupThatIsAloneFollowsItsConfiguration() {
    ShardNode first = net.start("a").elected();
    for (String outdated : List.of("7;1;0;%s/0/a:6379", "7;0;0;%s/0/a:6379,x:6379")) {
      first.entries.note(Shards.MAP, outdated.formatted(first.id()));
      net.run(200);
      assertThat(first.map()).isEqualTo(new ShardMap(8, 0, false, List.of(first.listed())));
    }
  }

  @Test
  void onlyTheOperatorGivesUpADurableShardAndOnlyAfterFiveSilentSeconds() {
    ShardNode first = net.start("a").leading(second);
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).contains("That shard works");
    second.stop();
    assertThat(newGroup("b").join(first)).endsWith("run SHARDS ACCEPT-LOSS b:6379");
    net.run(4_800);
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).startsWith("-TRYAGAIN");
    assertThat(first.served()).isEqualTo("0-8191");
    net.run(200);
    assertThat(first.call("SHARDS ACCEPT-LOSS b:6379")).isEqualTo("+OK");
    net.run(50);
    assertThat(first.served()).isEqualTo("0-16383");
    assertThat(first.info("vigil_shards_last_loss_timestamp_seconds")).isEqualTo("1700000005");
  }

  @Test
  void aRelaxedShardThatReturnsEmptyReplacesItself() {
    ShardNode first = net.start("a", "vigil-group-durability memory").leading(second);
    second.stop();
    PlayedShard successor = newGroup("b");
    assertThat(successor.join(first)).isEqualTo("OK");
    assertThat(first.map().shards()).containsExactly(first.listed(), successor.listed());
    assertThat(first.timesLogged("Keys of the shard at b:6379 are lost")).isEqualTo(1);
  }

  @Test
  void aShardIsFollowedToNewAddressesOnlyOnceTheOldOnesAreSilent() {
    ShardNode first = net.start("a").leading(second);
    PlayedShard copy = net.play("c", "8192-16383");
    copy.id = second.id;
    copy.map = first.map().encode();
    assertThat(second.join(first)).isEqualTo("OK");
    second.stop();
    net.run(4_800);
    assertThat(copy.join(first)).startsWith("ERR it is a copy of the shard b:6379");
    net.run(200);
    assertThat(copy.join(first)).isEqualTo("OK");
    assertThat(first.map().shards()).containsExactly(first.listed(), copy.listed());
  }

  @Test
  @Tag("extended")
  void aWholeShardThatRestartsAtANewAddressServesItsKeysAgain() {
    ShardNode first = net.start("a").alone();
    first.call("SET a 1");
    ShardNode shard = net.start("old");
    net.await(() -> shard.ledger().owned().cardinality() == 8192);
    net.run(100);
    ShardNode moved = net.start("new", net.kill(shard));
    net.await(() -> moved.map() != null && moved.map().shards().contains(moved.listed()));
    net.run(300);
    assertThat(first.call(first.tester.connect(), "INCR a")).isEqualTo(":2");
  }

  @Test
  void aCopyOfTheFirstGroupDialsNoShardUntilThatCalls() {
    ShardNode first = net.start("a").elected().owning("0-8191");
    first.entries.note(Shards.MAP, "5;0;1;" + first.id() + "/0/x:6379;" + second.id + "/0/b:6379");
    net.run(600);
    assertThat(first.map().first()).isEqualTo(first.listed());
    assertThat(second.watchers()).isZero();
    assertThat(second.join(first)).isEqualTo("OK");
    net.run(300);
    assertThat(first.status("state")).isEqualTo("balanced");
  }

  @Test
  void aFirstGroupThatKeepsAListedMemberIsNoCopy() {
    ShardNode first = net.start("a").leading(second);
    net.start("x", "vigil-group a:6379 x:6379");
    net.await(() -> first.consensus().servesWithAllOf(2));
    first.entries.note(Shards.MAP, "9;0;1;" + first.id() + "/0/x:6379;" + second.id + "/0/b:6379");
    net.run(200);
    assertThat(first.map().find(second.id).located()).isTrue();
    assertThat(first.map().first().nodes()).hasSize(2);
  }

  @Test
  void aLostMapIsTakenBackAndNoSlotIsServedUntilAllShardsHaveReplied() {
    ShardNode first = net.start("a").alone();
    first.call("SET a 1", "SET b 2");
    second.stop();
    second.map = new ShardMap(5, 0, true, List.of(first.listed(), second.listed())).encode();
    assertThat(second.join(first)).isEqualTo("OK");
    assertThat(first.served()).isEmpty();
    assertThat(first.map().version()).isEqualTo(6);
    PlayedShard unknown = newGroup("c");
    assertThat(unknown.join(first)).startsWith("TRYAGAIN");
    unknown.map = second.map;
    assertThat(unknown.join(first)).as("it may not have been removed").startsWith("TRYAGAIN");
    assertThat(first.storedKeys()).isEqualTo(2);
    second.restart();
    net.run(600);
    assertThat(first.served()).isEqualTo("0-8191");
    assertThat(first.storedKeys()).isEqualTo(1);
    assertThat(first.timesLogged("Keys of the shard at a:6379 are lost")).isEqualTo(1);
    assertThat(unknown.join(first)).isEqualTo(Joining.REMOVED);
  }

  @Test
  void aLaterMapInAReportIsTakenBackToo() {
    ShardNode first = net.start("a").leading(second);
    PlayedShard third = newGroup("c");
    third.stop();
    second.map =
        first.map().with(List.of(first.listed(), second.listed(), third.listed())).encode();
    net.run(600);
    assertThat(first.map().shards()).contains(third.listed());
    assertThat(first.shard(0)).contains("state=recovering");
    assertThat(first.served()).isEmpty();
  }
}
