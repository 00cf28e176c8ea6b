package io.vigil.it.upgrade;

import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Proxies of this and the previous release cache under a primary of either, and stay fresh. */
@Tag("slow")
class NearCacheUpgradeIT {
  private static final String KEY = "hot:price";
  private static final int HITS = 2_000;

  @TempDir Path folder;

  @Test
  void everyPairOfReleasesHitsAndInvalidates() throws IOException {
    String previous = PreviousRelease.of(PreviousRelease.LATEST).server();
    Path oldLauncher = Path.of(previous).resolveSibling("launch");
    int port = Ports.block(2);
    try (GroupProcesses group = new GroupProcesses(folder).withoutPassword()) {
      group.with("--vigil-group-near-cache", "hot:");
      for (int node : group.ports) {
        group.start(node, previous);
      }
      int primary = group.awaitWhole();
      try (ServerProcess _ = group.startProxy(oldLauncher, port).awaitReady();
          ServerProcess proxy = group.startProxy(port + 1).awaitReady();
          Client throughOld = new Client(port);
          Client throughNew = new Client(port + 1)) {
        assertFreshHits(primary, throughOld);
        assertFreshHits(primary, throughNew);

        for (int node : group.ports) {
          if (node != primary) {
            group.process(node).signal("TERM");
            group.restart(node);
            group.awaitWhole();
          }
        }
        group.process(primary).signal("KILL");
        int successor = group.awaitSuccessor(primary);
        assertFreshHits(successor, throughOld);
        assertFreshHits(successor, throughNew);
        assertThat(proxy.output()).doesNotContain("Protocol error");
      }
    }
  }

  private static void assertFreshHits(int primary, Client reader) throws IOException {
    long before = hits(primary);
    Await.until(
        "hits",
        Await.PATIENCE,
        () -> {
          String price = Client.text(ask(primary, "INCR", KEY));
          for (int i = 0; i < 100; i++) {
            assertThat(reader.call("GET", KEY)).isEqualTo(price);
          }
          return hits(primary) - before > HITS;
        });
  }

  private static long hits(int primary) throws IOException {
    return Long.parseLong(Resp.field(Resp.text(primary, "INFO"), "vigil_near_cache_hits"));
  }
}
