package io.vigil.it.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.cli.StatusMain;
import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Diagnosis;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.TestGroup;
import io.vigil.it.Tool;
import io.vigil.it.manual.ToolExamples;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.json.JSONObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code vigil status} on each kind of deployment. */
@Tag("extended")
class StatusIT {
  private static final String MEASURES = " +\\d.* \\w?i?B.* [+-]?[\\d.]+ m?s +[\\d.]+ m?s ago";

  private static Tool status(int port, String options) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    String[] words = ("-p " + port + " --no-auth-warning " + options).strip().split(" ", -1);
    int code =
        StatusMain.run(
            RedisConnection.words(words), Map.of(), InputStream.nullInputStream(), out, out);
    return new Tool(code, output.toString(UTF_8));
  }

  static String await(int code, int port, String options) {
    AtomicReference<Tool> last = new AtomicReference<>();
    Await.until(
        () -> "exit status " + code + " instead of " + last.get(),
        Await.PATIENCE,
        () -> {
          last.set(status(port, options));
          return last.get().exitCode() == code;
        });
    return last.get().output();
  }

  @Test
  void aGroupThatLosesItsNodes() {
    try (VigilGroup group =
        VigilGroup.builder()
            .selfManaged()
            .downAfterMs(TestGroup.DOWN_AFTER_MS)
            .set("availability-zone", "west")
            .start()) {
      VigilServer primary = group.primary();
      VigilServer first = group.replicas().getFirst();
      VigilServer second = group.replicas().getLast();
      assertThat(await(0, first.port(), ""))
          .containsPattern(primary.address() + " +primary +yes +west +Vigil \\S+ +-" + MEASURES)
          .containsPattern(second.address() + " +replica +yes +west +Vigil \\S+" + MEASURES)
          .endsWith("Can lose a node now: yes\n");

      first.kill();
      assertThat(await(1, second.port(), ""))
          .containsPattern(first.address() + " +unreachable +yes .* ago")
          .contains("Can lose a node now: no\n", "1 of 3 voters remain");
      assertThat(status(second.port(), "--wait 3").expect(1)).contains("Can lose a node now: no");
      first.restart();
      assertThat(status(first.port(), "--wait --json").expect(0)).contains("\"canLoseNode\":true");

      first.kill();
      second.kill();
      JSONObject json = new JSONObject(await(2, primary.port(), "--json"));
      assertThat(json.toMap()).containsEntry("status", "down").containsEntry("canLoseNode", false);
      assertThat(json.getJSONArray("members")).hasSize(3);
    }
  }

  @Test
  @Tag("slow")
  void twoSitesThroughAPartitionAndAForcedSwitch() throws IOException {
    try (VigilGroup group =
        VigilGroup.builder().standby(3).downAfterMs(TestGroup.DOWN_AFTER_MS).start()) {
      VigilServer old = group.primary();
      VigilServer west = group.site("west").getFirst();
      assertThat(await(0, west.port(), ""))
          .containsPattern(old.address() + " +primary +yes .* east")
          .containsPattern(west.address() + " +replica +no .* west")
          .containsPattern(
              "Sites: east is active; west is the standby, [\\d.]+ s behind, with 3 of 3")
          .contains("Can switch sites now: ");
      assertThat(Diagnosis.expect(west.port())).contains("A forced switch to west loses");
      assertThat(Client.text(Resp.ask(west.port(), "SENTINEL", "REPLICAS", group.name())))
          .as("a standby without a read port")
          .contains("slave")
          .doesNotContain(west.address(), "err");
      assertThat(Client.text(Resp.ask(old.port(), "SENTINEL", "REPLICAS", group.name())))
          .doesNotContain(west.address());

      group.partition(group.site("west").toArray(VigilServer[]::new));
      awaitFinding(old.port(), "WARNING standby-down");
      assertThat(new JSONObject(await(0, old.port(), "--json")).query("/sites/0/standbysOnline"))
          .isEqualTo(0);

      Await.until(
          "a forced switch",
          Await.PATIENCE,
          () -> Resp.text(west.port(), "CONSISTENCY", "SWITCH", "west", "FORCE").startsWith("OK"));
      assertThat(group.awaitFailover(old, Await.PATIENCE)).isIn(group.site("west"));
      assertThat(await(1, old.port(), ""))
          .contains("west is active", old.address() + ": It still serves");

      group.heal(Await.PATIENCE);
      assertThat(group.activeSite()).isEqualTo("west");
      Diagnosis.expect(old.port(), "WARNING writes-lost");

      group.site("west").forEach(VigilServer::kill);
      awaitFinding(old.port(), "CRITICAL active-site-down");
      assertThat(await(2, old.port(), ""))
          .containsPattern(west.address() + " +unreachable +yes .* west");
    }
  }

  private static void awaitFinding(int port, String finding) {
    Await.until(finding, Await.PATIENCE, () -> Diagnosis.of(port, null).text().contains(finding));
  }

  @Test
  @Tag("slow")
  @Tag("peer")
  void shardsSwitchSitesTogether(@TempDir Path folder) throws IOException {
    try (VigilGroup group =
        VigilGroup.builder().shards(2).standby(3).downAfterMs(TestGroup.DOWN_AFTER_MS).start()) {
      int port = group.site("west").getLast().port();
      new ToolExamples(folder, port, List.of(port)).backUpAndRestore();
      Await.until(
          "a fit standby",
          Await.PATIENCE,
          () ->
              status(port, "")
                  .output()
                  .endsWith("Can switch sites now: yes\nCan lose a node now: yes\n"));
      for (VigilServer primary : group.primaries()) {
        assertThat(Resp.info(primary.port(), "vigil_group_standby_lag_seconds")).matches("[\\d.]+");
      }
      Diagnosis.ok(port, "SET a 1");
      Diagnosis.ok(port, "SET b 2");
      Diagnosis.ok(port, "CONSISTENCY SWITCH west");
      assertThat(group.primaries()).isSubsetOf(group.site("west"));
      Diagnosis.expect(port);
      assertThat(await(0, port, "").lines())
          .filteredOn(line -> line.matches("Sites of shard \\S+: west is active.*"))
          .hasSize(2);

      group.site("west").forEach(VigilServer::kill);
      int east = group.site("east").getFirst().port();
      awaitFinding(east, "CRITICAL active-site-down");
      Await.until(
          "a forced switch",
          Await.PATIENCE,
          () -> Resp.text(east, "CONSISTENCY", "SWITCH", "east", "FORCE").startsWith("OK"));
      assertThat(Resp.text(east, "GET", "a") + Resp.text(east, "GET", "b")).isEqualTo("12");
      assertThat(await(0, east, ""))
          .contains("with 0 of 3 nodes online")
          .containsPattern("Can switch sites now: no\n  shard \\S+: No majority of the site west");
    }
  }

  @Test
  void whatCannotBeExaminedIsUnknown() throws IOException {
    assertThat(status(Ports.block(1), "").expect(3)).contains("unknown", "Connection refused");
    assertThat(status(1, "--jsn").expect(3)).contains("--jsn");
    assertThat(status(1, "--wait soon").expect(3)).contains("--wait requires a number");
    assertThat(status(1, "db1").expect(3)).contains("-h and -p");
    assertThat(status(1, "--help").expect(0)).startsWith("Usage: vigil status");
    try (VigilServer server = VigilServer.builder().set("requirepass", "right").start()) {
      assertThat(status(server.port(), "").expect(3)).contains("It needs a password");
      assertThat(status(server.port(), "-a wrong").expect(3)).contains("It refused the login");
      assertThat(Diagnosis.of(server.port(), null).text())
          .contains("It needs a password", "Nothing could be examined")
          .doesNotContain("would fail");
    }
  }

  @Test
  @Tag("slow")
  void aSentinelDeployment() {
    try (VigilGroup group = VigilGroup.builder().downAfterMs(20_000).start()) {
      assertThat(await(0, group.replicas().getFirst().port(), ""))
          .containsPattern(group.primary().address() + " +primary +no .*" + MEASURES)
          .containsPattern(group.sentinels().getLast().address() + " +sentinel +yes .* ago");
      group.sentinels().get(1).kill();
      group.sentinels().get(2).kill();
      assertThat(await(1, group.sentinels().getFirst().port(), ""))
          .containsPattern("unreachable +yes")
          .contains("1 of 3 Sentinels can vote");
    }
  }

  @Test
  @Tag("slow")
  void shardsOfWhichOneIsLost() throws IOException {
    try (VigilGroup group =
        VigilGroup.builder().shards(2).downAfterMs(TestGroup.DOWN_AFTER_MS).start()) {
      int first = group.primary().port();
      VigilServer second = group.primaries().getLast();
      assertThat(await(0, second.port(), ""))
          .containsPattern(group.primary().address() + " +primary +yes .* shard ")
          .containsPattern("shard \\S+ +" + second.address() + " +serving +8192 +8192 +0 ")
          .contains("Shards: balanced\n");
      Diagnosis.expect(first);

      group.servers().subList(3, 6).forEach(VigilServer::kill);
      JSONObject shards = new JSONObject(await(2, first, "--json")).getJSONObject("shards");
      assertThat(shards.getJSONArray("members")).hasSize(2);
      Diagnosis.expect(
          first, "CRITICAL shard-unreachable", "WARNING shard-waiting", "WARNING unreachable");
      // The doctor reports the outage at once, but a shard is given up only after a silence.
      Await.until(
          "the loss to be accepted",
          Await.PATIENCE,
          () -> {
            String reply = Resp.text(first, "SHARDS", "ACCEPT-LOSS", second.address());
            assertThat(reply).matches("OK|TRYAGAIN That shard has replied .*");
            return reply.equals("OK");
          });
      Diagnosis.expect(first, "WARNING shard-lost");
    }
  }

  @Test
  @Tag("slow")
  void aRemovedShardSaysWhyItIsNotReady() throws IOException {
    try (VigilGroup group =
        VigilGroup.builder().shards(2).downAfterMs(TestGroup.DOWN_AFTER_MS).start()) {
      VigilServer second = group.primaries().getLast();
      Diagnosis.ok(group.primary().port(), "SHARDS REMOVE " + second.address());
      Await.until(
          "the removal as the reason",
          Await.PATIENCE,
          () ->
              status(second.port(), "")
                  .output()
                  .contains("not ready. Its shard waits for nothing: this shard has been removed"));
    }
  }

  @Test
  @Tag("slow")
  void aFirstGroupThatHasSeenCrossSlotCommands() throws IOException {
    try (VigilGroup group =
        VigilGroup.builder().shards(1).downAfterMs(TestGroup.DOWN_AFTER_MS).start()) {
      int port = group.replicas().getFirst().port();
      Diagnosis.ok(port, "SET a 1");
      Diagnosis.ok(port, "SET c 2");
      Diagnosis.expect(port);
      Diagnosis.ok(port, "RENAME a b");
      assertThat(Diagnosis.expect(port, "WARNING cross-slot-commands")).contains(": rename.");
    }
  }

  @Test
  @Tag("slow")
  void aCluster() {
    try (VigilCluster cluster =
        VigilCluster.builder().primaries(3).replicas(1).nodeTimeoutMs(20_000).start()) {
      VigilServer first = cluster.primaryOf("");
      VigilServer other = cluster.primaryOf("a");
      assertThat(await(0, first.port(), ""))
          .containsPattern(other.address() + " +primary +yes .*" + MEASURES)
          .containsPattern("replica +no .* ago +shard " + first.address());
      other.kill();
      assertThat(await(2, first.port(), "")).contains("No reachable primary serves slots");
    }
  }

  @Test
  @Tag("slow")
  void aProxyLeadsToTheNodes(@TempDir Path folder) throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder)) {
      group.start();
      int port = Ports.block(1);
      try (ServerProcess proxy = group.startProxy(port)) {
        proxy.awaitReady();
        await(0, port, "-a " + GroupProcesses.PASSWORD);
        String text =
            Tool.run(
                    folder,
                    Programs.root().resolve("vigil"),
                    "status",
                    "-p",
                    port,
                    "-a",
                    GroupProcesses.PASSWORD)
                .expect(0);
        group.ports.forEach(each -> assertThat(text).contains("127.0.0.1:" + each));
        assertThat(text).doesNotContain(":" + port);
      }
    }
  }
}
