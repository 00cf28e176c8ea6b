package io.vigil.it.monitoring;

import static io.vigil.it.Diagnosis.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Access;
import io.vigil.admin.discovery.Deployment;
import io.vigil.cli.verify.Verifier;
import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import io.vigil.it.Await;
import io.vigil.it.Resp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code vigil-cli --verify} on embedded deployments of every kind. */
@Tag("slow")
class VerifyIT {
  private static String verify(int port, int exitCode) throws IOException {
    Access.Login nobody = new Access.Login(null, null);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Deployment deployment =
        Deployment.discover(
            new Address.Tcp("127.0.0.1", port), new Access(nobody, nobody, null, null, null));
    int actual = Verifier.run(deployment, out, System.err::println);
    String report = out.toString(StandardCharsets.UTF_8);
    assertThat(actual).as(report).isEqualTo(exitCode);
    return report;
  }

  private static void eval(VigilServer server, String script) throws IOException {
    assertThat(Resp.text(server.port(), "EVAL", script + " return 'done'", "0")).isEqualTo("done");
  }

  /** Runs a script on one replica alone, once it has caught up. */
  private static void plant(VigilServer primary, VigilServer replica, String script)
      throws IOException {
    long offset = Long.parseLong(Resp.info(primary.port(), "master_repl_offset"));
    Await.until(
        "the replica to catch up",
        Await.PATIENCE,
        () -> Long.parseLong(Resp.info(replica.port(), "master_repl_offset")) >= offset);
    ok(replica.port(), "CONFIG SET replica-read-only no");
    eval(replica, script);
  }

  @Test
  void namesTheKeysThatDifferAmongTooManyToList() throws IOException {
    try (VigilGroup group = VigilGroup.builder().downAfterMs(20_000).start()) {
      VigilServer primary = group.primary();
      eval(primary, "for i = 1, 30000 do redis.call('SET', 'key:' .. i, i) end");
      plant(
          primary,
          group.replicas().getFirst(),
          """
          redis.call('SET', 'key:1', 'x') redis.call('DEL', 'key:2', 'key:3')
          redis.call('SADD', 'key:3', 3) redis.call('EXPIREAT', 'key:4', 4102444800)
          redis.call('SELECT', 2) redis.call('SET', 'a\\n\\255', 1)
          """);
      assertThat(verify(group.sentinels().getFirst().port(), Verifier.DIFFERENT))
          .contains(
              """
                  db0 "key:1": value differs
                  db0 "key:2": missing on the replica
                  db0 "key:3": type differs: string on the primary, set on the replica
                  db0 "key:4": TTL differs: none on the primary, until 2100-01-01T00:00:00Z on the replica
                  db2 "a\\n\\xff": missing on the primary
              """)
          .containsPattern(group.replicas().getLast().port() + ": identical .* \\(30000 keys\\)")
          .endsWith("1 identical, 1 different, 0 not compared\n");
    }
  }

  @Test
  void aReplicaThatLostEverythingDoesNotHideAnother() throws IOException {
    try (VigilGroup group = VigilGroup.builder().downAfterMs(20_000).start()) {
      VigilServer primary = group.primary();
      eval(primary, "for i = 1, 20000 do redis.call('SET', string.rep('k', 900) .. i, i) end");
      plant(primary, group.replicas().getFirst(), "redis.call('FLUSHALL')");
      plant(primary, group.replicas().getLast(), "redis.call('SET', 'extra', 1)");
      assertThat(verify(primary.port(), Verifier.DIFFERENT))
          .contains("\"extra\": missing on the primary", "missing on the replica")
          .containsOnlyOnce("more keys were not named");
    }
  }

  @Test
  void comparesASelfManagedGroupAndReportsADeadNode() throws IOException {
    try (VigilGroup group = VigilGroup.builder().selfManaged().start()) {
      ok(group.primary().port(), "SET a 1");
      List<VigilServer> replicas = group.replicas();
      assertThat(verify(replicas.getFirst().port(), 0)).contains("2 identical");
      replicas.getLast().kill();
      assertThat(verify(replicas.getFirst().port(), Verifier.INCOMPLETE))
          .contains(replicas.getLast().port() + ": not compared: Connection refused")
          .endsWith("1 identical, 0 different, 1 not compared\n");
    }
  }

  @Test
  void comparesEveryShard() throws IOException {
    try (VigilCluster cluster = VigilCluster.builder().primaries(3).replicas(1).start()) {
      ok(cluster.primaryOf("a").port(), "SET a 1");
      assertThat(verify(cluster.servers().getLast().port(), 0))
          .containsOnlyOnce("(1 keys)")
          .endsWith("3 identical, 0 different, 0 not compared\n");
    }
  }

  @Test
  void nothingToCompareIsNotASuccess() throws IOException {
    try (VigilServer alone = VigilServer.builder().set("requirepass", "secret").start()) {
      assertThat(verify(alone.port(), Verifier.INCOMPLETE)).contains("NOAUTH");
      Resp.askWith("secret", alone.port(), "CONFIG", "SET", "requirepass", "");
      assertThat(verify(alone.port(), Verifier.INCOMPLETE)).contains("has no reachable replica");
    }
  }
}
