package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whose SLOWLOG, COMMANDLOG and HOTKEYS a client gets. */
class GroupDiagnosticsTest {
  private static final String CONFIG =
      "commandlog-request-larger-than 100000\nmaxmemory-policy allkeys-lfu\nlfu-log-factor 0";
  private static final String LARGE = "v".repeat(100_000);
  private static final String LENGTH = "COMMANDLOG LEN large-request";

  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;

  private String call(SimMachine node, String... commands) {
    return new RawClient(scenario, node).send(commands).read(200);
  }

  private SimMachine replicaAfterOneLargeRequest() {
    group = OneLineGroup.start(scenario, 3, CONFIG);
    SimMachine replica = group.others(group.primary()).getFirst();
    call(replica, "APPEND popular " + LARGE);
    call(replica, "READONLY", "COMMANDLOG RESET large-request");
    return replica;
  }

  @Test
  void everyNodeGivesThePrimarysAnswer() {
    SimMachine replica = replicaAfterOneLargeRequest();
    call(replica, "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 10000");
    call(replica, "INFO ALL", "HOTKEYS START METRICS 1 NET");
    call(replica, Collections.nCopies(50, "STRLEN popular").toArray(String[]::new));
    assertThat(call(group.others(replica).getLast(), "HOTKEYS STOP")).isEqualTo("+OK");
    String frequency = group.primary().call("OBJECT", "FREQ", "popular");

    for (SimMachine node : group.nodes()) {
      assertThat(call(node, "INFO", "SLOWLOG GET -1")).contains("STRLEN");
      assertThat(call(node, "HOTKEYS GET")).contains("popular");
      assertThat(call(node, LENGTH, "MULTI", LENGTH, "EXEC")).isEqualTo(":1 +OK +QUEUED *1 :1");
      assertThat(call(node, "READONLY", "OBJECT FREQ popular")).isEqualTo("+OK :" + frequency);
    }
    call(replica, "COMMANDLOG RESET large-request");
    assertThat(call(group.primary(), LENGTH)).isEqualTo(":0");
  }

  @Test
  void whoeverMonitorsEachNodeGetsItsOwnLog() {
    SimMachine replica = replicaAfterOneLargeRequest();
    for (String first :
        List.of("READONLY", "CLIENT SETNAME redis_exporter", "info all", "info everything")) {
      RawClient client = new RawClient(scenario, replica);
      client.call(first);
      assertThat(client.call(LENGTH)).as(first).isEqualTo(":0");
      assertThat(call(replica, first, LENGTH)).as("pipelined " + first).endsWith(" :0");
    }
    assertThat(call(replica, "INFO ALL", "RESET", LENGTH)).endsWith(" :1");
    replica.require("CONFIG", "SET", "vigil-group-own-view-for", "other def*");
    assertThat(call(replica, LENGTH)).isEqualTo(":0");
    replica.require("CONFIG", "SET", "vigil-group-own-view-for", "");
    assertThat(call(replica, LENGTH)).isEqualTo(":1");
  }

  @Test
  void aNodeWithoutAPrimaryAnswersForItself() {
    SimMachine replica = replicaAfterOneLargeRequest();
    SimMachine primary = group.primary();
    RawClient client = new RawClient(scenario, replica);
    assertThat(client.call(LENGTH)).isEqualTo(":1");
    group.nodes().forEach(node -> scenario.partition(List.of(node), group.others(node), 60_000));
    scenario.run(3_000);

    assertThat(client.call(LENGTH, "HOTKEYS GET")).isEqualTo(":0 $-1");
    assertThat(client.call("READONLY", "OBJECT FREQ popular")).startsWith("+OK :");
    assertThat(call(primary, LENGTH)).isEqualTo(":1");
  }

  @Test
  void aDiagnosticInFlightOutlastsTheMajority() {
    SimMachine replica = replicaAfterOneLargeRequest();
    RawClient client = new RawClient(scenario, replica);
    RawClient reader = new RawClient(scenario, replica);
    client.call("SELECT 1", "INCR n");
    group.nodes().forEach(node -> scenario.partition(List.of(node), group.others(node), 3_000));
    reader.send("READONLY", "OBJECT FREQ popular", "OBJECT FREQ none", "STRLEN popular");

    assertThat(client.send(LENGTH, "HOTKEYS GET", "INCR n").read(2_900)).isEqualTo(":0 $-1");
    assertThat(reader.read(1)).matches("\\+OK :\\d+ \\$-1 :100000");
    assertThat(client.send("INCR n").read(5_000)).isEqualTo(":2 :3");
  }

  @Test
  void aScriptMayStartAndStopHotKeysOnEachNode() {
    SimMachine replica = replicaAfterOneLargeRequest();
    String start = "HOTKEYS START METRICS 1 NET";
    for (SimMachine node : group.nodes()) {
      assertThat(call(node, start, start)).matches("\\+OK -ERR .* in progress");
    }
    call(replica, "STRLEN popular");
    for (SimMachine node : group.nodes()) {
      assertThat(call(node, "HOTKEYS STOP", "HOTKEYS STOP", "HOTKEYS GET"))
          .startsWith("+OK $-1 *1")
          .contains("popular");
    }
    call(group.primary(), start);
    assertThat(call(replica, start + " COUNT 3", "HOTKEYS STOP")).endsWith("in progress +OK");
    assertThat(call(group.primary(), "HOTKEYS STOP")).isEqualTo("$-1");
  }

  @Test
  void infoCountsAForwardedCommandApart() {
    SimMachine replica = replicaAfterOneLargeRequest();
    call(replica, "CONFIG RESETSTAT", "STRLEN popular", "STRLEN popular");
    assertThat(replica.info("vigil_forwarded_commands")).isEqualTo("2");
    assertThat(replica.info("keyspace_hits")).isEqualTo("0");
    assertThat(group.primary().info("keyspace_hits")).isEqualTo("2");
  }

  @Test
  @Tag("extended")
  void allShardsThatHaveAPrimaryAreMerged() {
    ShardedGroups groups = ShardedGroups.start(scenario, 2, CONFIG);
    List<SimMachine> entries = new ArrayList<>(groups.nodes());
    entries.add(scenario.proxy(scenario.newAddress(), ShardedGroups.addresses(0)));
    SimMachine first = groups.primary(0);
    assertThat(call(first, "HOTKEYS GET", "HOTKEYS START METRICS 1 NET")).isEqualTo("$-1 +OK");
    call(first, "COMMANDLOG RESET large-request", "SET {b}older " + LARGE);
    scenario.run(2_000);
    call(first, "SET {a}newer " + LARGE, "HOTKEYS STOP");
    String hot = call(first, "HOTKEYS GET");
    assertThat(hot).startsWith("*2 ").contains("older", "newer");

    for (SimMachine node : entries) {
      assertThat(call(node, LENGTH, "HOTKEYS GET")).isEqualTo(":2 " + hot);
      assertThat(call(node, "COMMANDLOG GET -1 large-request")).matches("\\*2 .*newer.*older.*");
      assertThat(call(node, "COMMANDLOG GET 1 large-request")).matches("\\*1 .*newer.*");
      assertThat(call(node, "HELLO 3", "HOTKEYS GET")).contains("*2 %", "older", "newer");
      assertThat(call(node, "SLOWLOG GET x", "SLOWLOG", "SLOWLOG HELP"))
          .matches("-ERR count.* -ERR wrong.*")
          .containsOnlyOnce("Count the entries");
    }
    for (String own : List.of("READONLY", "CLIENT SETNAME redis_exporter", "INFO ALL")) {
      assertThat(call(first, own, LENGTH)).as(own).endsWith(" :1");
    }
    groups.shard(1).forEach(SimMachine::kill);
    scenario.run(1_000);
    assertThat(call(first, LENGTH)).isEqualTo(":1");
    assertThat(call(entries.getLast(), LENGTH)).isEqualTo(":1");
    String omitted = "$20 vigil-omitted-shards $41 10.1.2.1:6379 10.1.2.2:6379 10.1.2.3:6379";
    for (SimMachine node : List.of(first, entries.getLast())) {
      assertThat(call(node, "COMMANDLOG GET 2 large-request"))
          .startsWith("*2 ")
          .containsSubsequence("older", omitted);
      assertThat(call(node, "COMMANDLOG GET 1 large-request")).doesNotContain(omitted);
      assertThat(call(node, "HOTKEYS GET")).endsWith(omitted);
    }

    SimMachine survivor =
        groups.shard(0).stream().filter(each -> each != first).findFirst().orElseThrow();
    scenario.partition(
        List.of(survivor),
        groups.shard(0).stream().filter(each -> each != survivor).toList(),
        60_000);
    assertThat(new RawClient(scenario, survivor).send("SLOWLOG GET").read(3_000))
        .containsSubsequence("vigil-omitted-shards", "10.1.1.1", "10.1.2.1");
  }
}
