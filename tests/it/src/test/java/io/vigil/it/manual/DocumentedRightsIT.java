package io.vigil.it.manual;

import static io.vigil.it.Diagnosis.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Access;
import io.vigil.admin.discovery.Deployment;
import io.vigil.admin.doctor.Doctor;
import io.vigil.cli.verify.Verifier;
import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilNode;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Resp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/**
 * Gives a user exactly the rules in the manual's tables, and has it do its job in each mode. The
 * same deployments then run the examples of the backup page.
 */
@Tag("slow")
@Tag("peer")
class DocumentedRightsIT {
  private static final Pattern ROW = Pattern.compile("(?m)^\\| ([^|]+) \\| `(.+)` \\|$");
  private static final int PATIENT_MS = 20_000;
  private static final String EVERYTHING = "Restore everything, not only some keys";
  private static final String IDMP = "Restore the IDMP state of streams";
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 7 end)";

  @TempDir Path folder;
  private final Map<String, String> rules = new HashMap<>();
  private List<VigilServer> servers;

  /** The primary of the key {@code k}. */
  private int port;

  /** The node or Sentinel that the backup tool is given. */
  private int entry;

  @BeforeEach
  void readTables() throws IOException {
    for (String section :
        List.of(
            "docs/operate/security.md#rules-for-applications",
            "docs/reference/rights.md#backup-and-restore",
            "docs/reference/rights.md#doctor-and-verify")) {
      ROW.matcher(Page.read(section).text())
          .results()
          .forEach(row -> rules.put(row.group(1), " " + row.group(2).replace("\\|", "|")));
    }
  }

  private String row(String label) {
    assertThat(rules).containsKey(label);
    return rules.get(label);
  }

  private static void grant(List<? extends VigilNode> nodes, String rights) throws IOException {
    for (VigilNode node : nodes) {
      ok(node.port(), "ACL SETUSER u reset on >secret" + rights);
    }
  }

  @Test
  void applications() throws IOException {
    try (VigilServer server = VigilServer.start()) {
      servers = List.of(server);
      port = server.port();
      entry = port;
      assertLimit("", "SET k v", "REPLICAOF NO ONE");
      assertLimit(row("Add this to allow only reviewed functions"), "FCALL f 0", "EVAL x 0");
      assertLimit(row("Add this to allow only its own channels"), "PUBLISH app:a x", "PUBLISH b x");
      assertLimit(row("Add this to allow only databases 0 and 2"), "SELECT 2", "SELECT 1");
      followBackupPage(servers);
    }
  }

  private void followBackupPage(List<VigilServer> primaries) throws IOException {
    new ToolExamples(folder, entry, primaries.stream().map(VigilServer::port).toList())
        .backUpAndRestore();
  }

  private void assertLimit(String added, String allowed, String denied) throws IOException {
    grant(servers, row("An ordinary application") + added);
    ok(port, "ACL DRYRUN u " + allowed);
    assertThat(Resp.text(port, ("ACL DRYRUN u " + denied).split(" "))).contains("no permissions");
  }

  @Test
  void toolsUnderSentinel() throws IOException {
    try (VigilGroup group =
        VigilGroup.builder().sentinels(3).downAfterMs(PATIENT_MS).set("databases", "20").start()) {
      servers = group.servers();
      port = group.primary().port();
      entry = group.sentinels().getFirst().port();
      grant(group.sentinels(), row("On Sentinels"));
      try (Jedis jedis = new Jedis("127.0.0.1", port, Await.PATIENCE_MS)) {
        jedis.select(19);
        jedis.set("high", "v");
      }
      examine("");
      grant(group.sentinels(), row("Back up or restore, on Sentinels"));
      backUpAndRestore(row("Back up more than 16 databases"), "");
      assertThat(Resp.info(port, "db19")).startsWith("keys=1");

      followBackupPage(List.of(group.primary()));

      turnOnStrongMode();
      grant(group.sentinels(), row("On Sentinels"));
      examine("");
      followBackupPage(List.of(group.primary()));
    }
  }

  private void turnOnStrongMode() throws IOException {
    String lines = Page.read("docs/concepts/guarantees.md#strong-mode").blocks().getFirst().lines();
    for (VigilServer server : servers) {
      ok(server.port(), "CONFIG SET " + lines.strip().replace('\n', ' '));
    }
    Await.until("three voters", Await.PATIENCE, () -> Resp.info(port, "vigil_voters").equals("3"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void toolsInAGroup(boolean sharded) throws IOException {
    VigilGroup.Builder builder = VigilGroup.builder().selfManaged().downAfterMs(5_000);
    try (VigilGroup group = (sharded ? builder.shards(2) : builder).start()) {
      servers = List.of(group.primary());
      port = group.primaryOf("k").port();
      entry = port;
      if (!sharded) {
        ok(port, "FT.CREATE books SCHEMA title TEXT");
      }
      String restore =
          row("Restore into a group or shards") + (sharded ? "" : row("Restore search indexes"));
      assertAll(
          () ->
              examine(
                  row("On the nodes of a group") + (sharded ? row("On the nodes of shards") : "")),
          () -> {
            BackupTool tool = backUpAndRestore("", restore);
            for (String kind : List.of("scripts", "settings", "users")) {
              restore(
                  tool,
                  restore + row(EVERYTHING) + row(IDMP) + row("Restore with " + kind),
                  "--with",
                  kind);
            }
          });
      if (sharded) {
        followBackupPage(servers);
      } else {
        assertThat(Resp.ask(port, "FT._LIST").elements()).hasSize(1);
      }
    }
  }

  @Test
  void toolsInACluster() throws IOException {
    try (VigilCluster cluster = VigilCluster.builder().nodeTimeoutMs(PATIENT_MS).start()) {
      servers = cluster.servers();
      port = cluster.primaryOf("k").port();
      entry = port;
      assertAll(
          () -> examine(""),
          () -> backUpAndRestore(row("Back up a cluster"), row("Restore into a cluster")));
      followBackupPage(cluster.primaries());
    }
  }

  private void examine(String added) throws IOException {
    Access.Login login = new Access.Login("u", "secret".getBytes(UTF_8));
    Access access = new Access(login, login, null, null, null);
    Address address = new Address.Tcp("127.0.0.1", port);
    grant(servers, row("On data nodes") + added);
    assertThat(Doctor.examine(address, access).text())
        .contains("Guarantee for")
        .doesNotContain("unchecked", "unreachable", "NOPERM");

    grant(servers, row("On data nodes") + added + row("On data nodes, to verify"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int exitCode = Verifier.run(Deployment.discover(address, access), out, System.err::println);
    assertThat(exitCode).as(out.toString(UTF_8)).isZero();
  }

  private BackupTool backUpAndRestore(String toBackUp, String toRestore) throws IOException {
    ok(port, "SET k saved");
    for (VigilServer server : servers) {
      ok(server.port(), "ACL SETUSER other on");
    }
    Resp.ask(port, "FUNCTION", "LOAD", LIBRARY);
    Resp.ask(port, "SCRIPT", "LOAD", "return 1");
    Resp.ask(
        port,
        "EVAL",
        "for i = 1, 20000 do redis.call('RPUSH', KEYS[1], redis.sha1hex(i)) end",
        "1",
        "{k}large");
    ok(port, "XGROUP CREATE {k}stream g 0 MKSTREAM");
    ok(port, "XCFGSET {k}stream IDMP-DURATION 5000");
    String[] add = "XADD {k}stream IDMP p m * f v".split(" ");
    String id = Resp.text(port, add);
    grant(servers, row("Back up") + toBackUp);
    try (BackupTool tool = new BackupTool(folder)) {
      tool.environment.put("REDISCLI_AUTH", "secret");
      tool.start(entry, "--user", "u").stop();
      restore(tool, toRestore, "--keys", "k");
      restore(tool, toRestore + row(EVERYTHING) + row(IDMP));
      assertThat(Resp.text(port, add)).isEqualTo(id);
      restore(tool, toRestore + row("Restore values above 512 KiB in parts"), "--keys", "*k*");
      assertThat(Resp.text(port, "LINDEX", "{k}large", "19999")).hasSize(40);
      return tool;
    }
  }

  private void restore(BackupTool tool, String added, String... options) throws IOException {
    ok(port, "SET k changed");
    grant(servers, row("Restore") + added);
    Stream<Object> common = Stream.of("--at", "latest", "-p", entry, "--user", "u", "--yes");
    String output =
        tool.call("restore", Stream.concat(common, Stream.of(options)).toArray()).expect(0);
    assertThat(output).doesNotContain("NOPERM");
    assertThat(Resp.text(port, "GET", "k")).isEqualTo("saved");
  }
}
