package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cache that fills its heap serves every entry point alike, at no cost in keys or clients. */
@Tag("slow")
class FullCacheTest implements GroupFixture {
  private static final int MIB = 1 << 20;
  private static final String OK = "+OK\r\n";

  private final Scenario scenario = new Scenario(1);
  private final List<String> harm = new ArrayList<>();
  private final OneLineGroup group;
  private final SimMachine primary;
  private int keys;

  enum Entry {
    PRIMARY,
    REPLICA,
    PROXY
  }

  FullCacheTest() {
    scenario.dataLimitBytes = 64 * MIB;
    scenario.network.honorsReadLimits = true;
    group =
        startGroup(
            scenario,
            "vigil-group-durability memory",
            "vigil-group-timeout 5000",
            "vigil-group-client-timeout 20000",
            "repl-backlog-size 32mb",
            "maxmemory-policy allkeys-lru");
    primary = group.primary();
    scenario.onLog(
        (node, line) -> {
          if (line.contains("Evicting client") || line.contains("output buffer limits")) {
            harm.add(node + ": " + line);
          }
        });
  }

  @AfterEach
  void noClientWasEvictedAndNoReplicaFellOut() {
    assertThat(harm.stream().limit(3)).isEmpty();
    group
        .others(primary)
        .forEach(node -> assertThat(node.info("vigil_stream_failures")).isEqualTo("0"));
  }

  private List<RawClient> connect(Entry entry, int count) {
    scenario.dataLimitBytes = 16 * MIB;
    SimMachine machine =
        switch (entry) {
          case PRIMARY -> primary;
          case REPLICA -> group.others(primary).getFirst();
          case PROXY ->
              scenario.proxy(
                  "10.0.1.1",
                  group.nodes().stream()
                      .map(node -> new Address(node.address(), node.port()))
                      .toList(),
                  "vigil-group-client-timeout 20000");
        };
    scenario.run(300);
    return Stream.generate(() -> new RawClient(scenario, machine)).limit(count).toList();
  }

  /** With short commands, which cost the simulator little. */
  private void fill() {
    try (SimClient client = primary.connect()) {
      while (primary.node().keyspace().size() == keys) {
        assertThat(client.call("SETRANGE", "k" + keys++, "15999", "x")).isEqualTo("16000");
      }
    }
  }

  private void write(List<RawClient> clients, int depth, int bytes) {
    String value = "x".repeat(bytes);
    for (RawClient client : clients) {
      for (int i = 0; i < depth; i++) {
        client.write(RawClient.encode("SET", "k" + keys++, value));
      }
    }
    clients.forEach(client -> assertReads(client, OK.repeat(depth)));
  }

  private static void assertReads(RawClient client, String expected) {
    String read = client.readAll(expected.length());
    assertThat(read.equals(expected))
        .as("%d of %d bytes: %.200s", read.length(), expected.length(), read)
        .isTrue();
  }

  private static String bulk(String value) {
    return "$" + value.length() + "\r\n" + value + "\r\n";
  }

  private void assertStillFull() {
    assertThat(primary.node().keyspace().memory().usedBytes()).isGreaterThan(48 * MIB);
  }

  @Test
  void theBacklogMakesWayForTheData() {
    List<RawClient> clients = connect(Entry.REPLICA, 30);
    for (int round = 0; round < 35; round++) {
      write(clients, 8, 8_000);
    }
    assertStillFull();
  }

  @ParameterizedTest
  @CsvSource({
    "PRIMARY, 100, 16, 8000",
    "REPLICA, 100, 16, 8000",
    "PROXY, 100, 16, 8000",
    "REPLICA, 30, 1, 500000",
    "PROXY, 30, 1, 500000"
  })
  void writersWaitForAStalledGroup(Entry entry, int count, int depth, int bytes) {
    fill();
    List<RawClient> clients = connect(entry, count);
    (entry == Entry.REPLICA ? List.of(primary) : group.others(primary))
        .forEach(node -> node.pause(2_500));
    write(clients, depth, bytes);
    assertStillFull();
  }

  /** At the replica's sizes, it lacks about as much memory for the write as its client holds. */
  @ParameterizedTest
  @CsvSource({"PRIMARY, 7168", "PROXY, 7168", "REPLICA, 6000", "REPLICA, 7168", "REPLICA, 7300"})
  void aValueMayExceedWhatItsEntryPointCanKeep(Entry entry, int kib) {
    fill();
    RawClient client = connect(entry, 1).getFirst();
    String value = "0123456".repeat(2 * MIB).substring(0, kib << 10);
    client.send("INCR n", "SET large " + value, "INCR n", "GET large");
    assertReads(client, ":1\r\n" + OK + ":2\r\n" + bulk(value));
    client.send("MULTI", "SET large " + value.substring(0, 4 * MIB), "STRLEN large", "EXEC");
    assertReads(client, OK + "+QUEUED\r\n+QUEUED\r\n*2\r\n" + OK + ":" + 4 * MIB + "\r\n");
  }

  @ParameterizedTest
  @CsvSource({"leaves", "errs", "fails over"})
  void halfOfALargeRequestNeverRuns(String end) {
    RawClient client = connect(Entry.PROXY, 1).getFirst();
    client.write("*4\r\n" + bulk("RPUSH") + bulk("list") + bulk("x".repeat(4 * MIB)));
    scenario.run(1_000);
    switch (end) {
      case "leaves" -> client.shutdownOutput();
      case "errs" -> client.write("PING\r\n");
      default -> primary.require("FAILOVER");
    }
    if (end.equals("fails over") && this instanceof Routed) {
      assertThat(client.readAll(9)).startsWith("-TRYAGAIN");
      client.read(100);
      client.write(bulk("last"));
      assertThat(client.call("LLEN list")).isEqualTo(":0");
      client.shutdownOutput();
    }
    assertThat(client.readAll(1)).isEmpty();
    RelayMemoryCheck.awaitNoConnections(scenario, group.nodes());
    assertThat(group.primary().call("DBSIZE")).isEqualTo("0");
  }

  @Test
  void manyLargeValuesFillTheCacheThroughAReplica() {
    write(connect(Entry.REPLICA, 70), 1, MIB);
  }

  @Test
  void writesBetweenLongRepliesSurviveFailovers() {
    String page = "x".repeat(400_000);
    primary.require("SET", "{n}page", page);
    RawClient client = connect(Entry.PROXY, 1).getFirst();
    StringBuilder expected = new StringBuilder();
    for (int i = 1; i <= 8; i++) {
      client.send("INCR n", "GET {n}page", "GET {n}page", "GET {n}page");
      expected.append(":" + i + "\r\n" + bulk(page).repeat(3));
    }
    String first = client.readAll(1_500_000);
    primary.kill();
    assertReads(client, expected.substring(first.length()));
  }
}
