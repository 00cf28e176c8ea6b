package io.vigil.it.sentinel;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.Resp;
import io.vigil.it.SentinelProcess;
import io.vigil.it.ServerProcess;
import io.vigil.it.TestCluster;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary that lives is to be replaced: it hands over, and nothing it acknowledged is lost. */
@Tag("extended")
final class OrderedFailoverIT {
  private static final String GROUP = "mymaster";

  @TempDir Path directory;
  private final List<AutoCloseable> all = new ArrayList<>();

  @AfterEach
  void endAll() throws Exception {
    for (AutoCloseable each : all) {
      each.close();
    }
  }

  @Test
  void losesNothingOfOurs() throws IOException {
    assertNothingIsLost(DataNode.ours(directory), DataNode.ours(directory));
  }

  @Test
  @Tag("peer")
  @Tag("slow")
  void losesNothingOfStockServers() throws IOException {
    assertNothingIsLost(DataNode.stock(directory), DataNode.stock(directory));
  }

  /** Its Sentinel would not miss it for ten minutes. */
  @Test
  void aPrimaryThatIsShutDownHandsOverFirst() throws Exception {
    DataNode primary = DataNode.ours(directory, "--vigil-hand-over-at-shutdown", "yes");
    DataNode replica = DataNode.ours(directory);
    SentinelProcess sentinel = group(primary, replica, 600_000);
    long acknowledged = count(primary, 1000);
    ServerProcess.signal(primary.pid(), "TERM");
    acknowledged += count(primary, Long.MAX_VALUE);
    Await.until(
        "the replica is the primary",
        PATIENCE,
        () -> sentinel.primaryPort(GROUP) == replica.port() && !primary.process().isAlive());
    assertCounted(replica, acknowledged);
  }

  /** The others would not miss it for eight seconds. */
  @Test
  @Tag("slow")
  void aPrimaryOfAClusterThatIsShutDownHandsOverFirst() throws Exception {
    TestCluster cluster = TestCluster.ours(directory);
    all.add(cluster);
    DataNode primary = cluster.node(1);
    DataNode replica = cluster.node(3);
    cluster.follow(replica, primary);
    assertThat(primary.call("CONFIG", "SET", "vigil-hand-over-at-shutdown", "yes")).isEqualTo("OK");
    long acknowledged = count(primary, 1000);
    ServerProcess.signal(primary.pid(), "TERM");
    acknowledged += count(primary, Long.MAX_VALUE);
    assertThat(primary.process().waitFor(PATIENCE)).isTrue();
    cluster.awaitPrimary(replica);
    assertCounted(replica, acknowledged);
    assertThat(primary.output()).contains("Manual failover requested by replica");
    assertThat(replica.output()).doesNotContain("FAIL message");
  }

  /** A primary, its replica and the one Sentinel that watches them. */
  private SentinelProcess group(DataNode primary, DataNode replica, int downAfterMs)
      throws IOException {
    all.add(primary);
    all.add(replica);
    replica.follow(primary);
    SentinelProcess sentinel =
        SentinelProcess.ours(
            directory,
            "sentinel monitor " + GROUP + " 127.0.0.1 " + primary.port() + " 1",
            "sentinel down-after-milliseconds " + GROUP + " " + downAfterMs);
    all.add(sentinel);
    Await.until("the Sentinel knows the replica", PATIENCE, () -> knowsReplica(sentinel));
    return sentinel;
  }

  /** One client counts up without pause, at whoever takes it, while the role changes hands. */
  private void assertNothingIsLost(DataNode primary, DataNode replica) throws IOException {
    SentinelProcess sentinel = group(primary, replica, 20_000);
    long acknowledged = count(primary, 1000);
    assertThat(sentinel.call("SENTINEL", "FAILOVER", GROUP)).isEqualTo("OK");
    acknowledged += count(primary, Long.MAX_VALUE);
    Await.until(
        "the Sentinel names the replica",
        PATIENCE,
        () -> sentinel.primaryPort(GROUP) == replica.port());
    assertCounted(replica, acknowledged);
    assertThat(sentinel.output()).doesNotContain("does not hand over");
    Await.until(
        "the old primary follows the new one",
        PATIENCE,
        () -> primary.info("master_port").equals(Integer.toString(replica.port())));
  }

  /** One that was not acknowledged may have been carried out as well. */
  private static void assertCounted(DataNode node, long acknowledged) {
    AtomicLong counted = new AtomicLong();
    // A stock successor may close its clients just after the Sentinel has named it.
    Await.until(
        "the successor answers",
        PATIENCE,
        () -> {
          counted.set(Long.parseLong(node.call("GET", "counter")));
          return true;
        });
    assertThat(counted.get()).isBetween(acknowledged, acknowledged + 1);
  }

  private static boolean knowsReplica(SentinelProcess sentinel) throws IOException {
    return sentinel.ofPrimary(GROUP, "num-slaves").equals("1")
        && Resp.ask(sentinel.port(), "SENTINEL", "REPLICAS", GROUP).elements().size() == 1
        && TestGroup.value(
                Resp.ask(sentinel.port(), "SENTINEL", "REPLICAS", GROUP)
                    .elements()
                    .getFirst()
                    .elements(),
                "flags")
            .equals("slave");
  }

  /**
   * Counts up until {@code most} or until it is refused; returns how often that was acknowledged.
   */
  private static long count(DataNode node, long most) throws IOException {
    long acknowledged = 0;
    try (Client client = new Client(node.port())) {
      while (acknowledged < most) {
        if (client.call("INCR", "counter").startsWith("-")) {
          return acknowledged;
        }
        acknowledged++;
      }
    } catch (IOException closed) {
      // Clients of a primary that was one are sent away; whether the last INCR ran is unknown.
      return acknowledged;
    }
    return acknowledged;
  }
}
