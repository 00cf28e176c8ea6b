package io.vigil.it.sites;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Client;
import io.vigil.it.PreviousRelease;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.SiteProcesses;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Planned and forced switches between two distant sites of real processes. */
@Tag("extended")
class SitesIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"always, 3", "memory, 1"})
  void anIsolatedSiteSavesItsWritesAtTheOtherLevels(String level, int standbys) throws Exception {
    anIsolatedSiteSavesItsWritesAndBecomesTheStandby(level, standbys);
  }

  @ParameterizedTest
  @CsvSource("everysec, 1")
  void anIsolatedSiteSavesItsWritesAndBecomesTheStandby(String level, int standbys)
      throws Exception {
    try (SiteProcesses sites = new SiteProcesses(folder, standbys).at(level).start()) {
      int west = sites.west.getLast();
      assertThat(sites.ask(west, "SET early 1")).isEqualTo("OK");
      assertThat(sites.ask(west, "CONSISTENCY SWITCH west FORCE")).contains("ERR", "primary");
      int old = sites.awaitWhole();

      sites.partition();
      assertThat(sites.ask(old, "SET owner given-up")).isEqualTo("OK");
      Instant lost = Instant.now();
      String report = sites.force(west);
      assertThat(Instant.parse(report.replaceAll(".* before (\\S+) .*", "$1"))).isBefore(lost);
      assertThat(sites.ask(west, "SET owner west NX")).isEqualTo("OK");

      sites.heal();
      assertThat(sites.awaitWhole()).isIn(sites.west);
      try (var tails = Files.newDirectoryStream(sites.directory(old), "vigil-tail-*")) {
        Path tail = tails.iterator().next();
        assertThat(Files.readString(tail, StandardCharsets.ISO_8859_1)).contains("given-up");
      }
      countThroughSwitch(sites, old, PASSWORD);
      assertThat(sites.ask(old, "GET early") + sites.ask(old, "GET owner")).isEqualTo("1west");
      assertThat(
              Tool.run(
                      folder,
                      ServerProcess.script("vigil-cli"),
                      "-p",
                      west,
                      "-a",
                      PASSWORD,
                      "--verify")
                  .expect(0))
          .contains((2 + standbys) + " identical, 0 different, 0 not compared");
    }
  }

  @Test
  @Tag("slow")
  @Tag("peer")
  void aProxyAndABackupFollowBothSwitchesOverTlsWithAChangedPassword() throws Exception {
    try (SiteProcesses sites = new SiteProcesses(folder, 1, true).start();
        BackupTool backup = new BackupTool(folder)) {
      int proxy = sites.startProxy();
      int east = sites.east.getFirst();
      assertThat(sites.ask(proxy, "ACL SETUSER backup on >own ~* &* +@all")).isEqualTo("OK");
      sites.changePassword(proxy, "changed");
      sites.awaitWhole();
      Path cert = folder.resolve("sites.crt");
      backup.start(
          sites.listedPort(east),
          "-h",
          sites.host(east).getHostAddress(),
          "--user",
          "backup",
          "-a",
          "own",
          "--tls",
          "--cacert",
          cert,
          "--cert",
          cert,
          "--key",
          folder.resolve("sites.key"));
      countThroughSwitch(sites, proxy, "changed");
      long count = countThroughSwitch(sites, proxy, "changed");
      long planned = backup.awaitNow();
      assertThat(backup.ranges()).as(backup.log()).hasSize(1);

      // The backup reaches both sides, of which the old one is larger.
      sites.partition();
      assertThat(sites.ask(east, "SET given-up 1")).isEqualTo("OK");
      long isolated = backup.awaitNow();
      sites.force(sites.west.getFirst());
      assertThat(sites.ask(proxy, "SET promoted 1")).isEqualTo("OK");
      Await.until(
          () -> "the promoted site in the backup:\n" + backup.log(),
          Await.PATIENCE,
          () -> restored(backup, backup.awaitNow()).equals(List.of(count, 0L, 1L)));
      assertThat(restored(backup, planned)).containsExactly(count, 0L, 0L);
      assertThat(restored(backup, isolated)).containsExactly(count, 0L, 0L);
      assertThat(restored(backup, isolated, "--include-discarded")).containsExactly(count, 1L, 0L);

      for (int port : sites.east) {
        sites.process(port).process().destroyForcibly();
      }
      sites.changePassword(proxy, "changed-again");
      sites.heal();
      for (int port : sites.east) {
        sites.restart(port);
      }
      assertThat(sites.awaitWhole()).isIn(sites.west);
      long last = countThroughSwitch(sites, proxy, "changed-again");
      assertThat(restored(backup, backup.awaitNow())).containsExactly(last, 0L, 1L);
    }
  }

  private static List<Long> restored(BackupTool backup, long ms, Object... options)
      throws IOException {
    try (VigilServer target = VigilServer.start()) {
      Stream<Object> usual =
          Stream.of("--at", Instant.ofEpochMilli(ms), "-p", target.port(), "--yes");
      backup.call("restore", Stream.concat(usual, Stream.of(options)).toArray()).expect(0);
      return Resp.ask(target.port(), "MGET", "count", "given-up", "promoted").elements().stream()
          .map(each -> each instanceof Reply.Bulk ? Long.parseLong(each.utf8()) : 0)
          .toList();
    }
  }

  @Test
  @Tag("slow")
  @Tag("peer")
  void aGroupWithoutSitesIsUpgradedAndGetsAStandby() throws Exception {
    try (SiteProcesses sites = new SiteProcesses(folder, 3)) {
      for (int port : sites.east) {
        sites.startWithoutSite(port, PreviousRelease.of(PreviousRelease.LATEST).server());
      }
      int count = 0;
      for (int port : sites.east) {
        awaitThreeVoters(sites);
        assertThat(sites.ask(port, "INCR restarts")).isEqualTo(Integer.toString(++count));
        sites.process(port).signal("TERM");
        sites.restart(port);
        Await.until(
            port + " to be ready", Await.PATIENCE, () -> sites.info(port).is("vigil_ready", "1"));
      }
      for (int port : sites.west) {
        sites.start(port);
      }
      countThroughSwitch(sites, sites.east.getLast(), PASSWORD);
      assertThat(sites.awaitWhole()).isIn(sites.west);
      assertThat(sites.ask(sites.west.getFirst(), "GET restarts")).isEqualTo("3");
    }
  }

  private static void awaitThreeVoters(SiteProcesses sites) {
    Await.until(
        "three voters",
        Await.PATIENCE,
        () -> {
          long online = 0;
          for (int port : sites.east) {
            online += sites.info(port).number("vigil_voters_online");
          }
          return online == 3;
        });
  }

  /** Requires each increment and each message exactly once, and returns the last count. */
  private static long countThroughSwitch(SiteProcesses sites, int entry, String password)
      throws Exception {
    int old = sites.awaitWhole();
    try (Client client = new Client(entry);
        Client subscriber = new Client(entry)) {
      client.call("AUTH", password);
      subscriber.call("AUTH", password);
      subscriber.call("SUBSCRIBE", "counts");
      long count = Long.parseLong(client.call("INCR", "count"));
      FutureTask<Integer> switched =
          new FutureTask<>(
              () -> {
                sites.handOver(old);
                return sites.awaitWhole();
              });
      Thread.startVirtualThread(switched);
      do {
        String next = Long.toString(++count);
        assertThat(client.call("INCR", "count")).isEqualTo(next);
        client.call("PUBLISH", "counts", next);
        assertThat(subscriber.receive().elements().getLast().utf8()).isEqualTo(next);
      } while (!switched.isDone());
      assertThat(sites.host(switched.get())).isNotEqualTo(sites.host(old));
      return count;
    }
  }
}
