package io.vigil.core.shards;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestClient;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Greeting;
import io.vigil.core.resp.Phrase;
import io.vigil.core.router.ShardMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/** How a group that is not the first calls that one, and when it counts as a member. */
class JoiningTest {
  private final ShardNet net = new ShardNet();
  private final PlayedShard first = net.play("a", "0-8191");

  private void answerCalls(String reply) {
    first.replies.put("JOIN", reply);
    net.run(400);
  }

  /** Why it is not ready for clients, as its readiness probe says; or empty. */
  private static String problem(ShardNode shard) {
    return Optional.ofNullable(shard.tester.node().replication().service.problem()).orElse("");
  }

  @Test
  void aNewGroupCallsUntilItHasAMapAndIsPolled() {
    ShardNode shard = net.start("b").elected();
    assertThat(first.order(shard, "POLL", "-").map()).isEmpty();
    net.run(700);
    assertThat(first.received("")).containsOnly("JOIN " + shard.id() + " 0 empty b:6379 - -");
    assertThat(first.gapsMs("JOIN").getLast()).isEqualTo(Joining.REPEAT_MS);
    int calls = first.received("JOIN").size();
    first.order(shard, "POLL", "-");
    first.order(shard, "POLL", "-");
    assertThat(first.received("JOIN")).as("other events bring no call forward").hasSize(calls);
    assertThat(shard.call("INFO replication"))
        .contains(
            "vigil_shard_is_first:0",
            "vigil_shard_is_empty:1",
            "vigil_shard_slots:0",
            "vigil_shards_spread:1");
    assertThat(shard.objectionToRelay(false, null)).contains("the first group to admit it");
    assertThat(shard.objectionToRelay(true, null)).contains("not a shard");
    assertThat(shard.receive("SITE").asText()).isEqualTo(shard.id() + "  -");
    assertThat(shard.call("ACL SETUSER ann")).as("its users are still its own").isEqualTo("+OK");

    SortedMap<String, String> values = shard.copied();
    values.put(
        "shards:map", new ShardMap(2, 0, true, List.of(first.listed(), shard.listed())).encode());
    byte[] state = PlayedShard.stateOf(values).whole();
    long version = first.order(shard, "COPY", new String(state, ISO_8859_1)).version();
    assertThat(problem(shard)).contains("to admit it");
    assertThat(shard.objectionToRelay(false, null)).isEmpty();
    first.order(shard, "GRANT", version + " ");
    assertThat(problem(shard) + shard.waitingFor()).isEmpty();
    assertThat(first.linkOf("JOIN").isClosed()).isTrue();
    first.forget();
    net.run(900);
    assertThat(first.received("JOIN")).isEmpty();
    net.run(200);
    assertThat(first.received("JOIN").getFirst()).endsWith(shard.map().encode() + " -");
  }

  @Test
  void aNewGroupSaysWhatItWaitsFor() {
    first.stop();
    ShardNode shard = net.start("b").elected();
    net.run(200);
    assertThat(shard.waitingFor()).contains("no node that this node reaches is the primary");
    first.restart();
    answerCalls("-TRYAGAIN starting\r\n");
    net.run(400);
    assertThat(shard.timesLogged("not a working shard")).isZero();
    answerCalls("-ERR too many\r\n");
    assertThat(problem(shard)).endsWith("which says: ERR too many");
    assertThat(shard.timesLogged("not a working shard")).isEqualTo(1);
    assertThat(shard.tester.node().mode().awaitsOthers(0)).isFalse();
    net.run(4_000);
    assertThat(shard.tester.node().mode().awaitsOthers(0)).as("systemd need not wait").isTrue();
  }

  @Test
  void aGroupWhoseNodesDisagreeDoesNotCallAndIsUnfit() {
    List<ShardNode> pair = net.startPair("b", "", "vigil-shards-database 1");
    net.run(400);
    assertThat(pair.getFirst().waitingFor()).contains("the same vigil-shards directives");
    assertThat(pair.getLast().waitingFor()).isEmpty();
    assertThat(first.received("JOIN")).isEmpty();
    assertThat(first.order(pair.getFirst(), "POLL", "-").fit()).isFalse();
  }

  @Test
  void aCallGoesToTheCurrentPrimaryAndIsGivenUpAfterThreeSeconds() {
    PlayedShard successor = first.replica("a2");
    first.replies.put("JOIN", PlayedShard.SILENCE);
    net.start("b").following(first);
    net.run(2_700);
    assertThat(first.received("JOIN")).hasSize(1);
    TestClient silent = first.linkOf("JOIN");
    net.run(600);
    assertThat(silent.isClosed()).isTrue();
    assertThat(first.received("JOIN")).hasSize(2);
    successor.epoch = 2;
    net.run(300);
    assertThat(successor.received("JOIN")).isNotEmpty();
  }

  @Test
  void aShardSendsItsStateOnlyOnRequestAndServesUnlessItIsDisowned() {
    ShardNode shard = net.start("b").following(first);
    shard.call("SET a 1");
    answerCalls(PlayedShard.bulk(Joining.SEND_STATE));
    assertThat(first.received("JOIN").getLast()).contains(" data ", "user:default");
    answerCalls("-ERR it waits for the operator\r\n");
    assertThat(first.received("JOIN").getLast()).endsWith(" -");
    assertThat(shard.waitingFor()).endsWith("it waits for the operator");
    assertThat(shard.call("INCR a")).isEqualTo(":2");
    answerCalls("-ERR " + Phrase.FOREIGN_SHARD.text + "\r\n");
    assertThat(shard.call("INCR a")).startsWith("-MASTERDOWN").endsWith(Phrase.FOREIGN_SHARD.text);
  }

  @Test
  void aShardStopsServingIfTheFirstGroupRunsWithoutShards() {
    ShardNode shard = net.start("b").following(first);
    first.hasLine = false;
    net.run(400);
    assertThat(shard.call("GET a")).contains("-MASTERDOWN", "runs alone without vigil-shards");
  }

  @Test
  void aRemovedShardKeepsItsKeysServesNobodyAndCallsNoMore() {
    ShardNode shard = net.start("b").following(first);
    shard.call("SET a 1");
    assertThat(shard.announced().map()).isEqualTo(shard.map().encode());
    TestClient proxy = shard.tester.connect();
    proxy.send(
        "AUTH", Greeting.USER, new Greeting("proxy", 0, false, Frame.REVISION, null).encode());
    answerCalls(PlayedShard.bulk(Joining.REMOVED));
    assertThat(proxy.isClosed()).isTrue();
    first.forget();
    net.run(600);
    assertThat(first.received("")).isEmpty();
    assertThat(shard.served() + shard.announced().map()).isEmpty();
    assertThat(
            List.of(
                shard.waitingFor(),
                shard.call("FLUSHALL"),
                shard.objectionToRelay(false, null),
                shard.call(shard.tester.connect(), "GET b")))
        .allMatch(text -> text.contains("shard has been removed"));
    assertThat(shard.storedKeys()).isEqualTo(1);
  }

  @Test
  void aLeavingShardIsAMemberWhileItMayHaveSlots() {
    ShardNode shard = net.start("b").following(first);
    shard.entries.note(Shards.MAP, "6;0;1;" + first.id + "/0/a:6379;" + shard.id() + "/1/b:6379");
    assertThat(problem(shard)).isEmpty();
    assertThat(problem(shard.owning("", first.undecided(true, "0-9")))).isEmpty();
    shard.consensus().changeSlots("0.-1@");
    assertThat(problem(shard)).isEmpty();
    assertThat(problem(shard.owning(""))).contains("has been drained");
    assertThat(shard.call(shard.clusterClient(), "GET b")).isEqualTo("-MOVED 3300 a:7000");
  }

  @Test
  void aCopyOfAShardServesNothingAndLeavesTheOriginalsAlone() {
    PlayedShard original = net.play("x", "8192-16383");
    ShardNode shard = net.start("b").elected().owning("8192-16383");
    shard.entries.note(Shards.MAP, "5;0;1;" + first.id + "/0/a:6379;" + shard.id() + "/0/x:6379");
    net.run(300);
    assertThat(shard.call("GET a")).contains("-MASTERDOWN", "at other addresses");
    assertThat(original.watchers()).isZero();
    assertThat(first.received("TOTALS")).isEmpty();
    shard.entries.note(Shards.MAP, "5;0;1;" + first.id + "/0/a:6379;" + original.id + "/0/b:6379");
    assertThat(problem(shard)).as("another group's map").contains("to admit it");
  }

  @Test
  void theOriginalStopsOnceTheFirstGroupHasFollowedItsCopy() {
    ShardNode shard = net.start("b").following(first);
    first.map = shard.map().encode().replace("b:6379", "x:6379");
    net.run(0);
    assertThat(shard.call("GET a")).contains("-MASTERDOWN", "at other addresses");
  }

  @Test
  void onlyGroupsInTheMapMayForward() {
    ShardNode shard = net.start("b").following(first);
    assertThat(shard.objectionToRelay(true, first.id)).isEmpty();
    assertThat(shard.objectionToRelay(true, null)).as("a new node of this group").isEmpty();
    assertThat(shard.objectionToRelay(true, "stranger")).contains("not a shard");
  }

  @Test
  void totalsArePolledAndExpireAfterThreeSeconds() {
    first.replies.put("TOTALS", PlayedShard.bulk("vigil_shards_keys:42\r\n"));
    ShardNode shard = net.start("b").following(first);
    net.await(() -> first.received("TOTALS").size() == 3);
    assertThat(first.gapsMs("TOTALS").getLast()).isEqualTo(500);
    first.replies.put("TOTALS", "-ERR syntax error\r\n");
    net.run(2_999);
    assertThat(first.gapsMs("TOTALS").getLast()).isEqualTo(2_000);
    assertThat(shard.info("vigil_shards_keys")).isEqualTo("42");
    net.run(1);
    assertThat(shard.info("vigil_shards_keys")).isEmpty();
  }
}
