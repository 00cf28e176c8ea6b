package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SentinelLogLevelTest {
  private final ManualEnv world = new ManualEnv();
  private final MemoryDisk disk = new MemoryDisk();
  private final ConfigRegistry registry = new ConfigRegistry(new Settings(world));
  private final TestClient client = new TestClient(world, "127.0.0.1:40000");

  @BeforeEach
  void start() {
    SentinelNode node =
        new SentinelNode(world.env(disk), registry, "sentinel.conf", List.of("loglevel notice"));
    node.start();
    client.connect(node.sessions().accept(client));
  }

  private String config(String words) {
    return client.raw(("SENTINEL CONFIG " + words).split(" "));
  }

  @Test
  void aNewLevelTakesEffectAndIsSaved() {
    List<String> applied = new ArrayList<>();
    registry.follow(() -> applied.add(registry.settings().logLevel.get()));
    assertThat(config("SET LOGLEVEL Debug")).isEqualTo("+OK\r\n");
    assertThat(applied).endsWith("debug");
    assertThat(config("GET loglevel")).isEqualTo(TestClient.encode("loglevel", "debug"));
    assertThat(new String(disk.bytes("sentinel.conf"), ISO_8859_1))
        .startsWith("loglevel debug\n")
        .containsOnlyOnce("loglevel");
  }

  @Test
  void aRefusedCallChangesNothing() {
    assertThat(config("SET announce-port 7 loglevel loud")).startsWith("-ERR Invalid value 'loud'");
    assertThat(config("SET loglevel debug announce-port x")).startsWith("-ERR Invalid value 'x'");
    assertThat(config("GET announce-port loglevel"))
        .isEqualTo(TestClient.encode("announce-port", "0", "loglevel", "notice"));
  }

  @Test
  void aPatternFindsTheLevelOnlyAsRedis8() {
    assertThat(config("GET *")).contains("loglevel");
    registry.set(List.of("vigil-redis-version", "7"), new ConfigRegistry.SetContext(false, false));
    assertThat(config("GET *")).contains("announce-ip").doesNotContain("loglevel");
  }
}
