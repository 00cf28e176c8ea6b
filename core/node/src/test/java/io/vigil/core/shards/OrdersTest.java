package io.vigil.core.shards;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Generations;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard with the slots from 8192 on, under a scripted first group. The key "a" is in 15495. */
class OrdersTest {
  static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 7 end)";

  private static final long FORCED = Generations.FIRST << Generations.LOW_BITS;

  private final ShardNet net = new ShardNet();
  private final PlayedShard first = net.play("a", "0-8191");
  private ShardNode shard;

  private void start() {
    shard = net.start("b").following(first);
  }

  private ShardReport poll() {
    return first.order(shard, "POLL", "-");
  }

  /** Sends the shard's own state with one entry changed; true if it reports that state. */
  private boolean copy(String name, String value, String... libraries) {
    SortedMap<String, String> values = shard.copied();
    values.put(name, value);
    for (String source : libraries) {
      values.put(CopiedState.nameOfLibrary(Latin1.bytes(source)), source);
    }
    CopiedState state = PlayedShard.stateOf(values);
    return first
        .order(shard, "COPY", new String(state.whole(), ISO_8859_1))
        .digest()
        .equals(state.digest());
  }

  @Test
  void itReportsItsLedgerAndMeasuresItsSlotsOnlyOnRequest() {
    start();
    shard.call("SET {a}key " + "x".repeat(1000), "SET d 1");
    ShardReport report = poll();
    assertThat(report.ledger()).isEqualTo(shard.ledger());
    assertThat(report.map()).isEqualTo(shard.map().encode());
    assertThat(report.settled() && report.fit() && !report.isBusy()).isTrue();
    assertThat(report.stored().isEmpty()).isTrue();
    assertThat(report.sizes()).isNull();
    assertThat(report.sites()).isEqualTo(new SiteReport("", false, 0, ""));
    SizeReport sizes = first.order(shard, "POLL", "sizes").sizes();
    assertThat(sizes.largest()).isEqualTo("tag {a}");
    assertThat(sizes.bytes()[15495 - 8192]).isBetween(1000L, 2000L);
  }

  @Test
  void aLargeSlotIsMeasuredCompletelyBeforeItIsReportedOrMoved() {
    start();
    shard.call("EVAL \"for i=1,5000 do redis.call('set','{a}'..i,'') end\" 1 a");
    assertThat(first.order(shard, "POLL", "sizes").sizes()).isNull();
    net.run(20);
    long bytes = first.order(shard, "POLL", "sizes").sizes().bytes()[15495 - 8192];
    first.replies.put("ESTABLISH", PlayedShard.SILENCE);
    first.order(shard, "MOVE", first.id + " 15495-15495");
    assertThat(first.received("ESTABLISH").getFirst())
        .endsWith("FACTS bytes=" + bytes + ",observed=0");
  }

  @Test
  void aDeposedCoordinatorIsNotObeyed() {
    start();
    first.epoch = 5;
    poll();
    String grant = " " + poll().version() + " 9000-9001";
    assertThat(shard.receive("GRANT " + first.id + " 4" + grant).asText())
        .endsWith("has a later primary");
    assertThat(shard.receive("POLL successor 1 -"))
        .as("a new group counts anew")
        .isInstanceOf(Reply.Bulk.class);
    shard.entries.note("forced-" + first.id, "" + FORCED);
    assertThat(shard.receive("GRANT " + first.id + " 6" + grant).asText())
        .endsWith("has a later primary");
    assertThat(shard.served()).isEqualTo("8192-16383");
  }

  @Test
  void onlyWellFormedMessagesFromNodesAreTaken() {
    start();
    String establish = first.establish("0-9", "bytes=0");
    for (String message :
        List.of(
            "POLL x 1",
            "POLL x one -",
            "POLL x 1 - -",
            "HALT x 1 -",
            "MOVE x 1 y 9-1",
            "OUTCOME x",
            "FORCED x",
            "CAN-SWITCH",
            "SWITCH x y",
            establish + " more",
            establish.replace(" 0 9", ""),
            establish.replace("NAME ", "NAME x"))) {
      assertThat(shard.receive(message).asText()).as(message).isEqualTo("ERR syntax error");
    }
    assertThat(shard.receive("COPY x 1 cut").asText()).isEqualTo("ERR a field is cut short");
    assertThat(first.join(shard)).contains("vigil-shards must list the first group");
    assertThat(shard.call("SHARDS STATUS")).contains("a node of the first group");
    assertThat(shard.call("MULTI", "REPLCONF SHARD SITE", "EXEC")).doesNotContain(shard.id());
    shard.call("CONFIG SET slowlog-log-slower-than 0");
    assertThat(shard.tester.text("REPLCONF", "SHARD", "secret")).startsWith("-NOPERM");
    assertThat(shard.call("SLOWLOG GET")).doesNotContain("secret");
    shard.call("CLIENT PAUSE 100 WRITE");
    assertThat(shard.receive("POLL x 1 -").asText()).startsWith("TRYAGAIN");
  }

  @Test
  void aCopyAppliesUnlessItsMapIsOlderOrLacksThisShard() {
    start();
    String map = shard.map().encode();
    assertThat(copy("shards:map", map.replaceFirst("5", "4"))).isFalse();
    assertThat(copy("shards:map", map.replace(shard.id(), "other"))).isFalse();
    assertThat(copy("shards:map", "damaged")).isFalse();
    String before = poll().digest();
    String fromOtherState =
        new String(first.state.changesFrom(first.state, first.state.digest()), ISO_8859_1);
    assertThat(first.order(shard, "COPY", fromOtherState).digest()).isEqualTo(before);
    assertThatThrownBy(() -> copy("shards:note", "1", "no library")).hasMessageStartingWith("ERR");
    assertThat(poll().digest()).isEqualTo(before);

    assertThat(copy("config:maxmemory-policy", "volatile-ttl", LIBRARY)).isTrue();
    assertThat(shard.call("CONFIG GET maxmemory-policy", "FCALL f 0")).endsWith("volatile-ttl :7");
    assertThat(copy("shards:note", "1")).isTrue();
    assertThat(shard.timesLogged("changed in this shard's files")).isZero();
    shard.entries.note("note", "edited");
    assertThat(copy("shards:note", "1")).isTrue();
    assertThat(shard.timesLogged("changed in this shard's files")).isEqualTo(1);
  }

  @Test
  void itReportsSumsOnlyToAPrimaryThatHasAskedForThem() {
    start();
    CopiedState state = PlayedShard.stateOf(shard.copied());
    assertThat(poll().digest()).isEqualTo(state.digest());
    assertThat(first.order(shard, "POLL", Orders.SUMS).digest()).isEqualTo(state.sum());
    assertThat(first.order(shard, "POLL", Orders.SIZES).digest()).isEqualTo(state.sum());
    first.epoch++;
    assertThat(poll().digest()).isEqualTo(state.digest());
  }

  @Test
  void aCopyReplacesAndRemovesSingleLibraries() {
    start();
    String other = "#!lua name=other\nredis.register_function('g', function() return 1 end)";
    assertThat(copy("shards:note", "1", LIBRARY, other)).isTrue();
    assertThat(copy("shards:note", "1", LIBRARY, other.replace("1", "2"))).isTrue();
    assertThat(shard.call("FCALL f 0", "FCALL g 0")).isEqualTo(":7 :2");
    assertThatThrownBy(() -> copy("shards:note", "1", LIBRARY, other.replace("'g'", "'f'")))
        .hasMessageContaining("already exists");
    assertThat(shard.call("FCALL f 0", "FCALL g 0")).isEqualTo(":7 :2");
    assertThat(copy("shards:note", "1", other)).isTrue();
    assertThat(shard.call("FCALL g 0", "FCALL f 0")).startsWith(":1 -ERR Function not found");
  }

  @Test
  void clientsCannotChangeWhatTheFirstGroupWouldReplace() {
    shard = net.start("b", "slowlog-log-slower-than 0").following(first);
    for (String command :
        List.of(
            "ACL SETUSER ann >secret",
            "ACL DELUSER ann",
            "FT.CONFIG SET TIMEOUT 1",
            "FUNCTION LOAD x",
            "FUNCTION DELETE x",
            "FUNCTION FLUSH",
            "FUNCTION RESTORE x",
            "CONFIG SET loglevel debug maxmemory-policy volatile-ttl")) {
      assertThat(shard.call(command)).as(command).endsWith("a node of the first group: a:6379");
    }
    shard.receive("secret");
    assertThat(shard.call("SLOWLOG GET 99")).contains("SETUSER").doesNotContain("secret");
    assertThat(
            shard.call(
                "CONFIG SET maxmemory-policy noeviction",
                "CONFIG SET replica-priority 9",
                "CONFIG SET unknown 1",
                "CONFIG SET maxmemory-policy noeviction maxmemory-policy"))
        .startsWith("+OK")
        .doesNotContain("first group");
    String digest = poll().digest();
    String sha = shard.call("SCRIPT LOAD 'return 1'").substring("$40 ".length());
    assertThat(shard.call("EVALSHA " + sha + " 0", "SCRIPT LOAD ("))
        .startsWith(":1 -ERR Error compiling");
    assertThat(poll().digest()).isEqualTo(digest);
    shard.refused();
    assertThat(shard.call("SCRIPT LOAD 'return 2'")).startsWith("-MASTERDOWN");
  }

  @Test
  void aGrantAppliesOnlyToTheReportedLedgerAndAfterItsKeysAreSaved() {
    start();
    shard.call("MSET a 1 d 1");
    shard.receive("GRANT stranger 1 " + poll().version() + " 0-16383");
    first.order(shard, "GRANT", (poll().version() - 1) + " 0-16383");
    assertThat(shard.served()).isEqualTo("8192-16383");
    assertThat(first.order(shard, "GRANT", poll().version() + " 10000-16383").slots())
        .isEqualTo(6384);

    long version = poll().version();
    shard.tester.world().holdJobs(true);
    shard.receive("GRANT " + first.id + " 1 " + version + " 10000-14999");
    shard.receive("GRANT " + first.id + " 1 " + version + " 0-16383");
    net.run(100);
    assertThat(shard.ledger().owned().cardinality()).isEqualTo(6384);
    shard.tester.world().holdJobs(false);
    net.run(20);
    assertThat(shard.served()).isEqualTo("10000-14999");
    assertThat(shard.storedKeys()).isEqualTo(1);
    assertThat(shard.timesLogged("gives up keys")).isEqualTo(1);
    assertThat(first.order(shard, "GRANT", poll().version() + " 0-9").move())
        .isEqualTo("11298-11298");
  }

  @Test
  void aGrantLapsesIfTheLedgerChangesDuringTheSave() {
    start();
    shard.call("SET a 1");
    String grant = "GRANT " + first.id + " 1 " + poll().version() + " 0-9";
    shard.tester.world().holdJobs(true);
    shard.receive(grant);
    shard.owning("9000-16383").tester.world().holdJobs(false);
    net.run(200);
    assertThat(shard.served()).isEqualTo("9000-16383");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.-1@8192,9000", "0.0@damaged,9000"})
  void aLedgerInDoubtServesNothingAndDeletesNothing(String ledger) {
    start();
    shard.call("SET a 1");
    shard.consensus().changeSlots(ledger);
    net.run(200);
    assertThat(shard.served() + shard.announced().slots()).isEmpty();
    assertThat(SlotRanges.text(poll().stored())).isEqualTo("15495-15495");
    assertThat(shard.waitingFor()).contains("to confirm this shard's slots");
    assertThat(shard.timesLogged("are damaged")).isLessThan(2);
    first.order(shard, "GRANT", poll().version() + " 8192-16383");
    assertThat(shard.call("INCR a")).isEqualTo(":2");
  }

  @Test
  void anExportIsReportedWhileItRunsAndAfterItHasFailed() {
    start();
    shard.call("SET a 1");
    assertThat(first.order(shard, "MOVE", "unknown 9000-9001").move()).isEmpty();
    assertThat(first.order(shard, "MOVE", first.id + " 0-1").move()).isEmpty();
    first.holdSlotsOf(shard, "15000-16383");
    assertThat(first.order(shard, "MOVE", first.id + " 9000-9001").move()).isEqualTo("15000-16383");
    String outcome =
        "OUTCOME " + shard.id() + " " + first.received("ESTABLISH").getFirst().split(" ")[4];
    assertThat(shard.receive(outcome).asText()).isEqualTo("pending");
    first.linkOf("PAUSED").arrives("-ERR The key 'a' in slot 15495 does not fit\r\n");
    assertThat(poll().failure()).startsWith("The key 'a'");
    assertThat(poll().failedSlot()).isEqualTo(15495);
    assertThat(shard.receive(outcome).asText()).isEqualTo("unknown");
    assertThat(shard.receive("OUTCOME other name").asText()).contains("not the serving primary");

    first.holdSlotsOf(shard, "15000-16383");
    first.endHold(true);
    assertThat(poll().move() + poll().failure()).isEmpty();
    assertThat(shard.ledger().encode()).isEqualTo("0.0@8192,14999");
    assertThat(shard.storedKeys()).isZero();
    first.epoch = 0;
    net.run(0);
    first.epoch = 1;
    assertThat(first.order(shard, "MOVE", first.id + " 9000-9001").move())
        .as("no primary")
        .isEmpty();
  }

  @Test
  void anExportToASilentTargetTimesOut() {
    shard = net.start("b", "repl-timeout 1").following(first);
    first.replies.put("ESTABLISH", PlayedShard.SILENCE);
    first.order(shard, "MOVE", first.id + " 9000-9001");
    net.run(1_020);
    assertThat(poll().failure()).isEqualTo("The target timed out");
  }

  @Test
  void aPauseCancelsAMoveExceptInItsLastStep() {
    start();
    first.holdSlotsOf(shard, "15000-16383");
    shard.entries.note("paused", "1");
    net.run(50);
    assertThat(shard.info("vigil_shard_held_ranges")).isEqualTo("15000-16383");
    first.endHold(true);
    first.replies.put("SNAPSHOT-EOF", PlayedShard.SILENCE);
    first.order(shard, "MOVE", first.id + " 9000-9001");
    assertThat(poll().move() + poll().failure()).isEmpty();
    assertThat(shard.served()).isEqualTo("8192-14999");
  }

  @Test
  void anImportTakesOnlyForeignSlotsAndItsFailureIsTheSourcesToReport() {
    start();
    assertThat(shard.receive(first.establish("8000-8192", "bytes=0")).asText())
        .contains("cannot take these slots");
    assertThat(shard.receive(first.establish("0-9", "bytes=2000000000")).asText())
        .startsWith("OOM");
    assertThat(poll().failure()).isEmpty();
    assertThat(shard.receive(first.establish("0-9", "sites=east/west")).asText())
        .contains("would lose their standby");
    first.replies.put("REQUEST-PAUSE", PlayedShard.SILENCE);
    first.give(shard.id(), "0-9,3300-3300");
    assertThat(first.order(shard, "POLL", "sizes").sizes()).isNull();
    net.await(() -> !first.received("REQUEST-PAUSE").isEmpty());
    first
        .linkOf("REQUEST-PAUSE")
        .arrives(TestClient.encode("SET", "b", "1") + PlayedShard.moveStep("PAUSED"));
    net.run(50);
    assertThat(shard.served()).isEqualTo("0-9,3300-3300,8192-16383");
    assertThat(shard.call("INCR b")).isEqualTo(":2");
    assertThat(first.order(shard, "POLL", "sizes").sizes().largest()).isEqualTo("key b");
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # own slots, a backup follows the source, and this shard, the wait in ms
          '',          1, false, 2000
          '',          1, true,  1500
          '',          0, false, 0
          9000-9001,   1, false, 0
          """)
  void aShardsFirstSlotsWaitForTheBackupUpToHalfTheReplicationTimeout(
      String slots, int observed, boolean followed, long waitMs) {
    shard =
        net.start("b", "repl-timeout 4", "repl-diskless-sync-delay 0")
            .following(first)
            .owning(slots);
    if (followed) {
      TestClient backup = shard.tester.connect();
      shard.call(backup, "REPLCONF capa eof capa vigil-observer", "PSYNC ? -1");
      backup.pump();
      shard.call(
          shard.tester.connect(), "REPLCONF capa eof capa vigil-observer rdb-only 1", "SYNC");
    }
    TestClient link =
        shard.nodeLink().send("REPLCONF", "SHARD", first.establish("0-9", "observed=" + observed));
    long startMs = net.nowMs;
    net.await(() -> link.takeText().startsWith("+OK"));
    assertThat(net.nowMs - startMs).isEqualTo(waitMs);
  }

  @ParameterizedTest
  @CsvSource({"outgoing, 0-16383", "unknown, 8192-16383"})
  void anInterruptedImportAsksTheSourceUntilThatDecides(String outcome, String served) {
    start();
    shard.owning("8192-16383", first.undecided(true, "0-8191"));
    first.replies.put("OUTCOME", "-ERR not now\r\n");
    net.run(400);
    assertThat(first.gapsMs("OUTCOME").getLast()).isEqualTo(100);
    assertThat(first.linkOf("OUTCOME").isClosed()).isTrue();
    first.replies.put("OUTCOME", PlayedShard.SILENCE);
    net.run(200);
    TestClient silent = first.linkOf("OUTCOME");
    first.replies.put("OUTCOME", PlayedShard.bulk(outcome));
    net.run(1_200);
    assertThat(shard.info("vigil_shard_held_ranges")).isEqualTo("0-8191");
    net.run(400);
    assertThat(silent.isClosed()).isTrue();
    assertThat(shard.served()).isEqualTo(served);
    assertThat(shard.ledger().transfers()).isEmpty();
  }

  @Test
  void anImportFromAShardThatIsGivenUpCompletesButNotDuringAClientPause() {
    start();
    shard.call("CLIENT PAUSE 100 WRITE");
    shard.owning("8192-16383", net.play("c", "").undecided(true, "0-9"));
    assertThat(shard.served()).isEqualTo("8192-16383");
    net.run(300);
    assertThat(shard.served()).isEqualTo("0-9,8192-16383");
  }

  @Test
  void nothingIsReportedBeforeItHasCommitted() {
    List<ShardNode> pair = net.startPair("b", "", "");
    shard = pair.getFirst().following(first);
    shard.call("SET a 1");
    first.holdSlotsOf(shard, "15000-16383");
    pair.getLast().cutOff = true;
    first.endHold(true);
    assertThat(shard.receive("POLL " + first.id + " 1 -")).isNull();
    assertThat(shard.receive("OUTCOME " + shard.id() + " name")).isNull();
    assertThat(first.slots()).isEqualTo("0-8191");
    assertThat(shard.storedKeys()).isEqualTo(1);
    pair.getLast().cutOff = false;
    net.run(200);
    assertThat(first.slots()).isEqualTo("0-8191,15000-16383");
    assertThat(pair.getLast().served()).isEqualTo("8192-14999");
  }

  @Test
  void aFailoverEndsTheMoveAndTheCallsAndKeepsTheCopiedState() {
    List<ShardNode> pair = net.startPair("b", "", "");
    shard = pair.getFirst().following(first);
    copy("shards:note", "1", LIBRARY);
    first.holdSlotsOf(shard, "15000-16383");
    net.run(1_200);
    List<TestClient> links = List.of(first.linkOf("PAUSED"), first.linkOf("JOIN"));
    shard.call("FAILOVER");
    pair.getLast().elected();
    assertThat(links).allMatch(TestClient::isClosed);
    assertThat(shard.receive("POLL " + first.id + " 1 -").asText()).startsWith("TRYAGAIN");
    assertThat(pair.getLast().call("FCALL f 1 a")).isEqualTo(":7");
  }
}
