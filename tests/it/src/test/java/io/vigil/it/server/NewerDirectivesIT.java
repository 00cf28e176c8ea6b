package io.vigil.it.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.DataNode;
import io.vigil.it.Peer;
import io.vigil.it.Ports;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directives from Redis 8 and Valkey that need real processes. */
@Tag("slow")
class NewerDirectivesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path directory;

  @Test
  void userDataStaysOutOfTheLog() throws Exception {
    try (DataNode node = DataNode.ours(directory, "--loglevel", "verbose");
        Socket client = new Socket("127.0.0.1", node.port())) {
      client
          .getOutputStream()
          .write("CLIENT SETNAME alice\r\nSET alice \"\r\n".getBytes(StandardCharsets.UTF_8));
      node.awaitOutput("Protocol error");
      assertThat(node.output()).contains("name=*redacted*").doesNotContain("alice");
    }
  }

  @Test
  void aSafeShutdownNeedsAFailover() throws Exception {
    int bus = Ports.block(2);
    try (DataNode primary = DataNode.ours(directory, member(bus));
        DataNode replica = DataNode.ours(directory, member(bus + 1))) {
      primary.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      assertThat(primary.call("SHUTDOWN", "SAFE", "FAILOVER"))
          .contains("Errors trying to SHUTDOWN");
      replica.call("CLUSTER", "MEET", "127.0.0.1", "" + primary.port(), "" + bus);
      String id = primary.call("CLUSTER", "MYID").replaceAll("(?s).*(\\w{40}).*", "$1");
      Await.until(
          "the replica joins",
          PATIENCE,
          () -> replica.call("CLUSTER", "REPLICATE", id).contains("OK"));
      replica.awaitLink();
      Await.until(
          "the primary knows it",
          PATIENCE,
          () -> primary.call("CLUSTER", "NODES").contains("slave"));
      Await.until(
          "the cluster is up", PATIENCE, () -> primary.call("SET", "k", "v").contains("OK"));
      replica.awaitEqualTo(primary);
      primary.process().destroy();
      primary.awaitOutput("ready to exit");
      assertThat(replica.info("role")).isEqualTo("master");
    }
  }

  @Test
  @Tag("peer")
  void clientAddressesAreSharedWithValkey() throws Exception {
    int bus = Ports.block(2);
    try (DataNode ours = DataNode.ours(directory, member(bus));
        DataNode valkey = DataNode.of(Peer.VALKEY_9, directory, member(bus + 1))) {
      ours.call("CLUSTER", "ADDSLOTSRANGE", "0", "8000");
      valkey.call("CLUSTER", "ADDSLOTSRANGE", "8001", "16383");
      ours.call("CLUSTER", "MEET", "127.0.0.1", "" + valkey.port(), "" + (bus + 1));
      assertAnnounces(ours, valkey, "bar", "east");
      assertAnnounces(valkey, ours, "foo", "west");
    }
  }

  private static void assertAnnounces(DataNode owner, DataNode other, String key, String zone)
      throws Exception {
    owner.call(
        "CONFIG",
        "SET",
        "cluster-announce-client-ipv4",
        "127.0.0.9",
        "cluster-announce-client-port",
        "81",
        "availability-zone",
        zone);
    Await.until(
        "the redirect changes", PATIENCE, () -> other.call("GET", key).contains("127.0.0.9:81"));
    assertThat(other.call("CLUSTER", "SLOTS")).contains(zone);
    assertThat(other.call("CLUSTER", "SHARDS")).contains(zone);
  }

  private static String[] member(int busPort) {
    return new String[] {
      "--cluster-enabled",
      "yes",
      "--cluster-port",
      "" + busPort,
      "--shutdown-on-sigterm",
      "safe failover"
    };
  }
}
