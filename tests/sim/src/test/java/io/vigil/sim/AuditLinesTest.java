package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.UserUsage;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A deployment logs a command once, however it has arrived, and nothing while it is idle. */
@Tag("extended")
class AuditLinesTest extends ShardFixture {
  private static final String ALICE = "user alice on >hunter2 ~* &* +@all";

  private static List<String> lines(List<SimMachine> machines) {
    return machines.stream()
        .flatMap(machine -> machine.log().stream())
        .filter(line -> line.contains("Audit: "))
        .map(line -> line.replaceFirst(".*?Audit: ", ""))
        .toList();
  }

  private static List<String> actions(List<SimMachine> machines) {
    return lines(machines).stream()
        .map(line -> line.replaceFirst(" addr=\\S+( via=\\S+)?( db=0)?", ""))
        .toList();
  }

  private static String status(SimMachine machine) {
    JsonObject out = new JsonObject();
    machine.telemetry().writeStatus(out, "");
    return out.toString();
  }

  @ParameterizedTest
  @EnumSource
  void shardsLogEachCommandOnce(Entry entry) {
    start(2, ALICE);
    SimMachine console = replica(1);
    console.require("CONFIG", "SET", "vigil-http-port", "9121");
    console.telemetry().requestSamples();
    groups.nodes().forEach(node -> node.log().clear());
    SimMachine target = at(entry);
    RawClient client = connect(target);
    call(client, "AUTH alice wrong");
    call(client, "AUTH alice hunter2");
    assertThat(call(client, "FLUSHDB", "FLUSHALL", "SLOWLOG RESET", "ACL SETUSER bob >hunter2"))
        .isEqualTo("+OK +OK +OK +OK");
    call(client, "MULTI", "FUNCTION FLUSH", "EXEC", "CONFIG SET maxmemory-policy allkeys-lru");
    call(client, "MONITOR");
    scenario.run(8_000);

    assertThat(actions(groups.nodes()))
        .containsExactlyInAnyOrder(
            "user=alice failed login",
            "user=alice cmd=FLUSHDB",
            "user=alice cmd=FLUSHALL",
            "user=alice cmd=SLOWLOG RESET",
            "user=alice cmd=ACL SETUSER bob >(redacted)",
            "user=alice cmd=FUNCTION FLUSH",
            "user=alice cmd=CONFIG SET maxmemory-policy allkeys-lru",
            "user=alice cmd=MONITOR");
    assertThat(lines(groups.nodes())).noneMatch(line -> line.contains("addr=" + target.address()));
    assertThat(lines(groups.shard(0)))
        .filteredOn(line -> line.contains("FLUSHALL"))
        .allMatch(
            line -> line.contains("via=" + target.address()) == (entry != Entry.FIRST_PRIMARY));
    status(console);
    scenario.run(8_000);
    assertThat(status(console)).containsOnlyOnce("cmd=FLUSHALL").containsOnlyOnce("failed login");
  }

  @ParameterizedTest
  @EnumSource
  void aUsersCommandsCountWhereTheyRun(Entry entry) {
    start(2, ALICE);
    RawClient client = connect(at(entry));
    call(client, "AUTH alice hunter2");
    call(client, "GET A", "GET B");
    groups.nodes().forEach(node -> node.require("CONFIG", "RESETSTAT"));
    call(client, "SET A 1", "INCR A", "INCR A");
    call(client, "INCR B", "INCR B");
    assertThat(groups.nodes().stream().mapToLong(node -> usage(node).commands).sum()).isEqualTo(5);
    assertThat(usage(groups.primary(0)).commands).isEqualTo(3);
  }

  private static UserUsage usage(SimMachine node) {
    return node.node().access().user("alice").usage();
  }

  @Test
  void aFailoverOrderToAReplicaIsLoggedThere() {
    start(1, ALICE);
    SimMachine former = groups.primary(0);
    String name = former.node().group().name();
    call(connect(replica(0)), "AUTH alice hunter2", "SENTINEL FAILOVER " + name);
    scenario.run(5_000);
    assertThat(groups.primary(0)).isNotSameAs(former);
    assertThat(actions(groups.nodes())).containsExactly("user=alice cmd=SENTINEL FAILOVER " + name);
  }

  @Test
  void aSentinelLogsOrdersButNoLookups() {
    SentinelGroup group = SentinelGroup.start(scenario, 3, "", "");
    List<SimMachine> sentinels = List.of(group.sentinel(0), group.sentinel(1), group.sentinel(2));
    scenario.run(30_000);
    assertThat(lines(sentinels)).isEmpty();
    assertThat(lines(List.of(group.primary()))).isEmpty();

    connect(group.sentinel(0))
        .call(
            "SENTINEL MASTERS",
            "SENTINEL CONFIG GET *",
            "SENTINEL FAILOVER mymaster",
            "SENTINEL CONFIG SET sentinel-pass hunter2",
            "SENTINEL SET mymaster auth-pass hunter2");
    scenario.run(5_000);
    assertThat(actions(sentinels))
        .containsExactly(
            "user=default cmd=SENTINEL FAILOVER mymaster",
            "user=default cmd=SENTINEL CONFIG SET sentinel-pass ...",
            "user=default cmd=SENTINEL SET mymaster ...");
    assertThat(status(group.sentinel(0))).contains("cmd=SENTINEL FAILOVER mymaster");
  }
}
