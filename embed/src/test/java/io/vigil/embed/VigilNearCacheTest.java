package io.vigil.embed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

@Tag("extended")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class VigilNearCacheTest {
  private static final byte[][] GET = {"GET".getBytes(UTF_8), "c:k".getBytes(UTF_8)};
  private static VigilGroup group;

  @BeforeAll
  static void start() {
    group = VigilGroup.builder().selfManaged().set("vigil-group-near-cache", "c:").start();
  }

  @AfterAll
  static void stop() {
    group.close();
  }

  private static VigilProxy newProxy() {
    return VigilProxy.builder(group.sentinelAddresses()).start();
  }

  private static Jedis connect(VigilProxy proxy) {
    return new Jedis(proxy.host(), proxy.port(), 30_000);
  }

  private static VigilNearCache.Reader fill(VigilProxy proxy) {
    VigilNearCache.Reader reader = proxy.nearCache().reader("default", 0, false);
    try (Jedis jedis = connect(proxy)) {
      jedis.set("c:k", "v");
      jedis.expire("c:k", 600);
      while (reader.find(GET) == null) {
        Runnable verifier = reader.verifier();
        assertThat(jedis.get("c:k")).isEqualTo("v");
        verifier.run();
      }
    }
    return reader;
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "suspended", "killed"})
  void noEntryOutlivesAnAdvanceOfTheClock(String state) {
    try (VigilProxy proxy = newProxy()) {
      VigilServer primary = group.primary();
      VigilNearCache.Reader reader = fill(proxy);
      if (state.equals("suspended")) {
        primary.suspend();
      } else if (state.equals("killed")) {
        primary.kill();
      }
      group.advanceClock(Duration.ofHours(1));
      assertThat(reader.find(GET)).isNull();
      group.heal(Duration.ofSeconds(30));
      try (Jedis jedis = connect(proxy)) {
        assertThat(jedis.get("c:k")).isNull();
      }
      reader = fill(proxy);
      primary.resetClock();
      assertThat(reader.find(GET)).isNull();
    }
  }

  @Test
  void lookupsAndTotalsContinueAfterARestart() {
    try (VigilProxy proxy = newProxy()) {
      VigilNearCache.Reader reader = fill(proxy);
      long hits = proxy.nearCache().statistics().hits();
      proxy.supervisor.life().kill();
      assertThat(reader.find(GET)).isNull();
      proxy.awaitPrimaries(Duration.ofSeconds(30));
      assertThat(proxy.nearCache().statistics().hits()).isEqualTo(hits);
      fill(proxy);
      assertThat(proxy.nearCache().statistics().hits()).isGreaterThan(hits);
    }
  }

  @Test
  void aClosedProxyDelaysNoWrite() {
    try (Jedis direct = new Jedis(group.primary().host(), group.primary().port(), 30_000)) {
      for (int i = 0; i < 5; i++) {
        VigilProxy proxy = newProxy();
        try (proxy) {
          fill(proxy);
        }
        direct.configResetStat();
        direct.set("c:k", "new");
        assertThat(direct.info("stats")).contains("vigil_near_cache_delayed_writes:0");
        assertThat(proxy.nearCache().isActive()).isFalse();
        assertThat(proxy.nearCache().statistics().entries()).isZero();
      }
    }
  }
}
