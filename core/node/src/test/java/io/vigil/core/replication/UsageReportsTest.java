package io.vigil.core.replication;

import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads on one node protect a key from eviction on the others. */
class UsageReportsTest {
  private static final String LRU = "maxmemory-policy allkeys-lru";

  private final ReplicationTester reader = start();
  private final ReplicationTester other = start();
  private final TestClient link = reader.replica(7001);
  private final UsageReports sender = reportsOf(reader);
  private final UsageReports receiver = reportsOf(other);

  private static ReplicationTester start() {
    ReplicationTester node = new ReplicationTester(LRU);
    node.call("MSET hot 1 cold 1", "SELECT 1", "SET hot 1");
    node.pass(10_000);
    return node;
  }

  private static UsageReports reportsOf(ReplicationTester tester) {
    return new UsageReports(tester.node.keyspace(), tester.node.propagation(), tester.world);
  }

  private List<String> reportsAt(long... timesMs) {
    for (long nowMs : timesMs) {
      sender.step(nowMs);
    }
    link.pump();
    List<String> reports = new ArrayList<>();
    while (link.next() instanceof Reply.Array ping) {
      reports.add(ping.elements().getLast().asText());
    }
    return reports;
  }

  private void readHotKeys() {
    reader.call("MGET" + " hot".repeat(50), "SELECT 1", "GET hot");
  }

  private String idleSeconds() {
    return other.call(
        "OBJECT IDLETIME hot", "OBJECT IDLETIME cold", "SELECT 1", "OBJECT IDLETIME hot");
  }

  @Test
  void thePrimaryReportsTheKeysThatWereReadAtMostOnceASecond() {
    assertThat(reportsAt(0)).as("no lookups").isEmpty();
    readHotKeys();
    assertThat(reportsAt(19)).isEmpty();
    reportsAt(20).forEach(receiver::received);
    assertThat(idleSeconds()).isEqualTo(":0 :10 +OK :0");
    readHotKeys();
    assertThat(reportsAt(1_000)).isEmpty();
    assertThat(reportsAt(1_020)).singleElement().asString().contains("hot").doesNotContain("cold");
  }

  @Test
  void aLargeReportIsSentInSmallPartsAndOnlyAsFarAsLookupsPayForIt() {
    String padding = "x".repeat(1_000);
    IntStream.range(0, 100)
        .forEach(i -> reader.call("SET " + padding + i + " 1", "TOUCH " + padding + i));
    read(link);
    reader.call("MGET" + " hot".repeat(500));
    List<String> reports = reportsAt(IntStream.range(0, 20).mapToLong(i -> 20L * i).toArray());
    assertThat(reports).hasSizeGreaterThan(2).allMatch(report -> report.length() < 48_000);
    assertThat(String.join("", reports).split(padding, -1)).hasSize(101);
  }

  @Test
  void aReplicasReadsReachItsPrimaryInOneReport() {
    List<List<String>> sent = new ArrayList<>();
    ReadReports reads = new ReadReports(reader.node.keyspace(), reader.world, sent::add);
    IntStream.range(0, 3).forEach(database -> reads.read(database, Latin1.bytes("hot"), 0));
    reader.pass(10);
    assertThat(sent).hasSize(1);
    other.node.replication().readReports(receiver::replicaRead);
    String report = "REPLCONF ACK 0 " + String.join(" ", sent.getFirst());
    TestClient replica = other.replica(7001);
    other.call(report);
    say(replica, report.replace(" lru ", " lfu "), report.replace("USAGE", "OTHER"));
    assertThat(idleSeconds()).isEqualTo(":10 :10 +OK :10");
    say(replica, report);
    assertThat(idleSeconds()).isEqualTo(":0 :10 +OK :0");

    assertThat(reads.accepts(4_096) && !reads.accepts(4_097)).isTrue();
    IntStream.range(0, 8).forEach(i -> reads.read(0, new byte[4_096], 0));
    assertThat(reads.accepts(1)).isFalse();
    reader.pass(10);
    assertThat(reads.accepts(1)).isTrue();
  }

  @Test
  void malformedReportsAreLoggedAndThoseOfAnotherPolicyIgnored() {
    readHotKeys();
    String report = reportsAt(0).getFirst();
    receiver.received(report.replace(" lru ", " lfu "));
    assertThat(idleSeconds()).isEqualTo(":10 :10 +OK :10");
    receiver.received(report.substring(0, report.length() - 2));
    receiver.replicaRead("lru", "not base64");
    assertThat(other.logged("Cannot read another node's report")).isEqualTo(2);
  }
}
