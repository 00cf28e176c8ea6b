package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Refused;
import io.vigil.core.sentinel.configfile.ConfigurationReader.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;

class SentinelStartTest {
  private final ManualEnv world = new ManualEnv();

  /** On a busy machine seconds may pass between reading the configuration and the first PING. */
  @Test
  void theTimeOfTheOwnStartIsNobodysSilence() throws Refused {
    String line = "sentinel monitor mymaster 10.0.0.1 6379 2";
    ConfigRegistry registry = new ConfigRegistry(new Settings(world));
    SentinelNode node =
        new SentinelNode(world.env(new MemoryDisk()), registry, "sentinel.conf", List.of(line));
    List<String> words = List.of("monitor", "mymaster", "10.0.0.1", "6379", "2");
    node.configure(List.of(new Statement(1, words)));
    world.passMs(60_000);
    node.start();
    world.advanceMs(29_000);
    assertThat(world.logged()).noneMatch(each -> each.contains("+sdown"));
    world.advanceMs(2_000);
    assertThat(world.logged()).anyMatch(each -> each.contains("+sdown master mymaster"));
  }
}
