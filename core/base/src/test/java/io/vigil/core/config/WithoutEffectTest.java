package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WithoutEffectTest {
  private final TestWorld world = new TestWorld();
  private final Settings settings = new Settings(world);

  /** Returns the warnings. */
  private List<String> load(String lines) throws ConfigError {
    ConfigLoader loader =
        new ConfigLoader(new ConfigRegistry(settings), world, world, world, false);
    loader.load(null, null, lines);
    return loader.warnings();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "hash-min-template-entries 0",
        "hash-max-template-entries 0",
        "hash-rdb-load-min-template-entries 0",
        "hash-rdb-load-max-template-entries 0",
        "hash-rdb-load-template-disassembly-threshold 0",
        "bitmap-default-roaring no",
        "off-cpu-tracking yes",
        "stream-stats no",
        "repl-compression no",
        "repl-compression 3",
        "repl-throttling-enabled no",
        "forkless-policy prefer-forkless",
        "maxmemory-scripts 5%",
        "priority-subnets \"10.0.0.0/8 10.1.0.0/16\"",
        "tls-alt-key-file-pass secret",
        "lazyfree-lazy-expire yes",
        "rdbcompression lz4"
      })
  void aLineLoadsAndItsDirectiveIsNamed(String line) throws ConfigError {
    assertThat(load("port 7000\n" + line))
        .singleElement()
        .asString()
        .contains("no effect", line.substring(0, line.indexOf(' ')))
        .doesNotContain("port");
    assertThat(settings.rdbCompression.get()).isTrue();
  }

  @Test
  void ifEmptyAllowsAFailoverSinceAnUnsyncedReplicaNeverStartsOne() throws ConfigError {
    assertThat(load("cluster-replica-no-failover yes\ncluster-replica-no-failover if-empty"))
        .isEmpty();
    assertThat(settings.clusterReplicaNoFailover.get()).isFalse();
  }

  @Test
  void directivesWithAnEffectGetNoWarning() throws ConfigError {
    assertThat(
            load(
                "rdbcompression lzf\n"
                    + "rdb-version-check relaxed\n"
                    + "cluster-slot-migration-log-max-len 5"))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tls-expected-peer-name node.example.com",
        "tls-groups prime256v1",
        "json-auto-create-deep-paths yes",
        "cluster-enabled yes\ncluster-bus-port-protected-mode yes"
      })
  void whatWouldProtectOrChangeDataIsNotIgnored(String lines) {
    assertThatThrownBy(() -> load(lines)).hasMessageContaining(" needs ");
  }
}
