package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientPauseMode;

/** Each method has its effect, or says that it has none. */
class EffectsTest {
  private static Jedis client(VigilServer server) {
    return new Jedis(URI.create(server.uriWithPassword()), 60_000);
  }

  @ParameterizedTest
  @CsvSource({"WRITE, 3600000", "ALL, 300"})
  void aPausedServerIsCleared(ClientPauseMode mode, long pauseMs) {
    try (VigilServer server = VigilServer.start();
        Jedis client = client(server)) {
      client.set("name", "vigil");
      client.clientPause(pauseMs, mode);
      server.clear();
      assertThat(client.dbSize()).isZero();
    }
  }

  @Test
  void aGroupIsClearedThroughAReplicaAndGetsItsSettingsBack() {
    try (VigilGroup group =
            VigilGroup.builder()
                .selfManaged()
                .password("first")
                .set("user", "app", "on", ">x", "~a*", "+get", "(~b*", "+set)")
                .start();
        Jedis client = client(group.primary())) {
      try (Jedis replica = client(group.replicas().getFirst())) {
        replica.configRewrite();
      }
      List<String> users = client.aclList();
      client.set("name", "vigil");
      client.configSet("maxmemory-policy", "allkeys-lru");
      client.configSet("requirepass", "second");
      client.aclDelUser("app");
      client.aclSetUser("extra");

      group.replicas().getFirst().clear();
      assertThat(client.dbSize()).isZero();
      group.reset();

      try (Jedis next = client(group.primary())) {
        assertThat(next.dbSize()).isZero();
        assertThat(next.configGet("maxmemory-policy")).containsValue("noeviction");
        assertThat(next.aclList()).isEqualTo(users);
      }
    }
  }

  @Test
  @Tag("extended")
  void aResetUndoesFailovers() {
    try (VigilGroup group = VigilGroup.start();
        VigilCluster cluster = VigilCluster.start()) {
      VigilServer first = group.primary();
      group.failover();
      List<VigilServer> primaries = cluster.primaries();
      primaries.getFirst().kill();
      cluster.heal(Duration.ofMinutes(1));
      group.reset();
      cluster.reset();
      assertThat(cluster.primaries()).isEqualTo(primaries);
      try (Jedis client = client(first)) {
        assertThat(client.incr("n")).isOne();
      }
      assertThatThrownBy(group::proxy).hasMessageContaining("selfManaged()");
    }
  }

  @Test
  void aResetSkipsRenamedCommandsAndRestoresSavedUsers(@TempDir Path folder) throws Exception {
    Path users = Files.writeString(folder.resolve("users.acl"), "user app on >x\n");
    try (VigilServer server =
            VigilServer.builder()
                .set("rename-command", "CONFIG", "")
                .set("aclfile", users.toString())
                .start();
        Jedis client = client(server)) {
      client.aclDelUser("app");
      client.aclSave();
      server.reset();
      client.aclLoad();
      assertThat(client.aclUsers()).contains("app");
    }
  }

  @Test
  void aCallWithoutEffectIsLogged() {
    try (Logged logged = new Logged();
        VigilServer server = VigilServer.start()) {
      server.kill();
      VigilGroup.builder().shards(2).standby(1);
      assertThat(logged.text()).isEmpty();
      server.kill();
      server.suspend();
      server.resume();
      server.advanceClock(Duration.ofNanos(1));
      VigilGroup.builder()
          .shards(2)
          .sentinels(3)
          .selfManaged()
          .set("vigil-http-port", "1")
          .maxMemoryBytes(0);
      assertThat(logged.text().lines()).hasSize(8).allMatch(line -> line.contains("has no effect"));
    }
  }
}
