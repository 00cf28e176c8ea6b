package io.vigil.it.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Applications;
import io.vigil.it.FaultDrill;
import io.vigil.it.FaultDrill.Row;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import io.vigil.it.SiteProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unchanged clients through failovers. The output has a row for each library; VIGIL_FAULT_ROUNDS
 * sets how often each fault occurs.
 */
@Tag("slow")
@Tag("peer")
@Tag("alone")
class AnyClientIT {
  private static final int ROUNDS =
      Integer.parseInt(System.getenv().getOrDefault("VIGIL_FAULT_ROUNDS", "1"));

  private static final List<String> LIBRARIES =
      List.of(
          "jedis",
          "lettuce",
          "redisson",
          "redisson-rlock",
          "ioredis",
          "node-redis",
          "redis-py",
          "glide",
          "glide-5s",
          "celery",
          "bullmq",
          "socket.io",
          "celery-results",
          "spring-session");

  @TempDir Path folder;

  @Test
  void aFailoverIsOnlyAPauseThroughAReplicaOrAProxy() throws IOException {
    int proxyPort = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder).with("--vigil-group-timeout", "1000")) {
      int replica = group.neverElectLast();
      group.start();
      try (ServerProcess proxy = group.startProxy(proxyPort);
          Applications atReplica = new Applications(folder, "replica", "", List.of(replica));
          Applications atProxy = new Applications(folder, "proxy", "", List.of(proxyPort))) {
        proxy.awaitReady();
        atReplica.start(LIBRARIES);
        atProxy.start(LIBRARIES);
        assertOnlyPauses(new FaultDrill(group, List.of(atReplica, atProxy)).run(ROUNDS));
      }
    }
  }

  /** The node is by turns a primary and a standby, and the proxy is in the other site. */
  @Test
  void aPlannedSwitchOfSitesIsOnlyAPause() throws IOException {
    try (SiteProcesses sites = new SiteProcesses(folder, 3).start();
        Applications atNode = new Applications(folder, "node", "", sites.east.subList(0, 1));
        Applications atProxy = new Applications(folder, "proxy", "", List.of(sites.startProxy()))) {
      atNode.start(LIBRARIES);
      atProxy.start(LIBRARIES);
      assertOnlyPauses(
          new FaultDrill(sites, List.of(atNode, atProxy))
              .run(Math.max(2, ROUNDS), FaultDrill.Fault.PLANNED));
    }
  }

  private static void assertOnlyPauses(List<Row> rows) {
    assertThat(rows).filteredOn(row -> row.lost() + row.duplicated() > 0).isEmpty();
    assertThat(rows).filteredOn(row -> row.excessMs() >= FaultDrill.STUCK.toMillis()).isEmpty();
    // By default GLIDE gives up on any call after 250 ms.
    assertThat(rows)
        .filteredOn(row -> row.errors() > 0 && !row.library().equals("glide"))
        .isEmpty();
  }

  /** The control: the same drill does find errors. GLIDE does not support Sentinel. */
  @Test
  void underValkeyWithSentinelApplicationsNotice() throws IOException {
    try (ValkeySentinels valkey = new ValkeySentinels(folder);
        Applications applications =
            new Applications(folder, "valkey", GroupProcesses.NAME, valkey.sentinels)) {
      valkey.start();
      applications.start(LIBRARIES.stream().filter(name -> !name.startsWith("glide")).toList());
      assertThat(new FaultDrill(valkey, List.of(applications)).run(ROUNDS))
          .anyMatch(row -> row.errors() > 0);
    }
  }
}
