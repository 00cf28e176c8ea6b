package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which keys go, by each policy. */
class EvictorTest {
  private static final long START_MS = 1_700_000_000_000L;
  private static final int KEYS = 4000;

  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(3, 5, Long.MAX_VALUE, true, bySlot()));
  private final List<String> evicted = new ArrayList<>();
  private long nowMs = START_MS;

  EvictorTest() {
    keyspace.setWallMs(nowMs);
    keyspace.bindEffects(
        new Effects() {
          @Override
          public void expired(int database, byte[] key) {
            throw new AssertionError("expired");
          }

          @Override
          public void evicted(int database, byte[] key, int offset, int length) {
            String name = new String(key, offset, length, StandardCharsets.ISO_8859_1);
            evicted.add(database + ":" + name);
          }
        });
  }

  /** True when keys are kept by hash slot: {@link KeyspaceBySlotTest}. */
  boolean bySlot() {
    return false;
  }

  private void policy(EvictionPolicy policy) {
    keyspace.settings().evictionPolicy = policy;
    keyspace.settings().lfu = policy.countsFrequency();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private void set(int database, String key, long deadlineMs) {
    byte[] bytes = bytes(key);
    keyspace.database(database).strings().set(bytes, 0, bytes.length, bytes, 0, 1, deadlineMs);
  }

  private void use(int database, String key) {
    assertThat(keyspace.database(database).lookupRead(bytes(key), 0, key.length())).isNotZero();
  }

  private void advanceSeconds(int seconds) {
    nowMs += 1000L * seconds;
    keyspace.setWallMs(nowMs);
  }

  private void evict(int keys) {
    int gone = 0;
    while (gone < keys) {
      Evictor.Outcome outcome = keyspace.evictor().evictOne();
      assertThat(outcome).isNotEqualTo(Evictor.Outcome.NOTHING_LEFT);
      gone += outcome == Evictor.Outcome.EVICTED ? 1 : 0;
    }
    keyspace.verify();
  }

  /** Of how many evicted keys the number is below {@code bound}. */
  private long evictedBelow(int bound) {
    return evicted.stream()
        .filter(name -> Integer.parseInt(name.substring(name.lastIndexOf(':') + 1)) < bound)
        .count();
  }

  @ParameterizedTest
  @EnumSource(EvictionPolicy.class)
  void lettingGoEndsWithTheLastKeyThatMayGo(EvictionPolicy policy) {
    policy(policy);
    for (int i = 0; i < 900; i++) {
      set(i % 3, "k:" + i, i % 2 == 0 ? Database.NO_DEADLINE : START_MS + 1_000_000 + i);
    }
    int expected = policy == EvictionPolicy.NOEVICTION ? 0 : policy.onlyWithDeadline() ? 450 : 900;
    evict(expected);
    for (int i = 0; i < 20; i++) {
      assertThat(keyspace.evictor().evictOne()).isEqualTo(Evictor.Outcome.NOTHING_LEFT);
    }
    assertThat(keyspace.size()).isEqualTo(900 - expected);
    assertThat(evicted).hasSize(expected).doesNotHaveDuplicates();
    assertThat(keyspace.stats().evictedKeys).isEqualTo(expected);
    for (String name : evicted) {
      boolean hadDeadline = Integer.parseInt(name.substring(4)) % 2 == 1;
      assertThat(hadDeadline || !policy.onlyWithDeadline()).as(name).isTrue();
    }
  }

  @Test
  void whatWasNotUsedForLongestGoesFirst() {
    policy(EvictionPolicy.ALLKEYS_LRU);
    for (int i = 0; i < KEYS; i++) {
      set(0, "k:" + i, Database.NO_DEADLINE);
      if (i % 10 == 9) {
        advanceSeconds(1);
      }
    }
    for (int i = 0; i < KEYS / 8; i++) {
      use(0, "k:" + i);
    }
    evict(KEYS / 4);
    // The first eighth was used again, so that those after it are the oldest.
    assertThat(evictedBelow(KEYS / 8)).isLessThan(KEYS / 100);
    assertThat(evictedBelow(KEYS / 2) - evictedBelow(KEYS / 8)).isGreaterThan(KEYS * 2 / 10);
  }

  /** The large database is sampled in batches, the small one for each eviction. */
  @Test
  void aSmallDatabaseOfNewerKeysOutlastsALargeOne() {
    policy(EvictionPolicy.ALLKEYS_LRU);
    for (int i = 0; i < KEYS; i++) {
      set(0, "k:" + i, Database.NO_DEADLINE);
      advanceSeconds(1);
    }
    for (int i = 0; i < 100; i++) {
      set(1, "k:" + i, Database.NO_DEADLINE);
    }
    evict(KEYS / 4);
    assertThat(keyspace.database(1).size()).isEqualTo(100);
  }

  @Test
  void moreSamplesComeCloserToTheTrueOrder() {
    policy(EvictionPolicy.ALLKEYS_LRU);
    keyspace.config().maxMemorySamples.adjust(200);
    for (int i = 0; i < KEYS; i++) {
      set(0, "k:" + i, Database.NO_DEADLINE);
      advanceSeconds(1);
    }
    evict(KEYS / 4);
    assertThat(evictedBelow(KEYS / 4 + KEYS / 20)).isGreaterThan(KEYS / 4 * 98 / 100);
  }

  @Test
  void aKeyUsedSinceItWasFoundIdleIsKept() {
    policy(EvictionPolicy.ALLKEYS_LRU);
    keyspace.config().maxMemorySamples.adjust(10);
    for (int i = 0; i < 20; i++) {
      set(0, "k:" + i, Database.NO_DEADLINE);
    }
    advanceSeconds(100);
    evict(1);
    // The pool now holds idle keys. All but one are used; that one must be next.
    String kept = null;
    for (int i = 0; i < 20; i++) {
      if (keyspace.database(0).peek(bytes("k:" + i), 0, ("k:" + i).length()) == 0) {
        continue;
      }
      if (kept == null) {
        kept = "k:" + i;
      } else {
        use(0, "k:" + i);
      }
    }
    keyspace.config().maxMemorySamples.adjust(100);
    evicted.clear();
    evict(1);
    assertThat(evicted).containsExactly("0:" + kept);
  }

  @Test
  void whatIsSeldomUsedGoesFirst() {
    policy(EvictionPolicy.ALLKEYS_LFU);
    for (int i = 0; i < 1000; i++) {
      set(i % 3, "k:" + i, Database.NO_DEADLINE);
    }
    for (int round = 0; round < 60; round++) {
      for (int i = 500; i < 1000; i++) {
        use(i % 3, "k:" + i);
      }
    }
    evict(400);
    assertThat(evictedBelow(500)).isGreaterThan(395);
  }

  @Test
  void ofKeysUsedEquallySeldomTheOlderGoes() {
    policy(EvictionPolicy.ALLKEYS_LFU);
    keyspace.config().lfuDecayMinutes.adjust(0);
    for (int i = 0; i < 600; i++) {
      set(0, "k:" + i, Database.NO_DEADLINE);
      advanceSeconds(60);
    }
    evict(100);
    assertThat(evictedBelow(300)).isGreaterThan(95);
  }

  @Test
  void whatEndsSoonestGoesFirst() {
    policy(EvictionPolicy.VOLATILE_TTL);
    for (int i = 0; i < KEYS; i++) {
      set(0, "k:" + i, START_MS + 1_000_000 + i);
      set(0, "stays:" + i, Database.NO_DEADLINE);
    }
    evict(KEYS / 4);
    assertThat(evictedBelow(KEYS / 2)).isGreaterThan(KEYS / 4 * 95 / 100);
    assertThat(evicted).allMatch(name -> name.startsWith("0:k:"));
  }

  @Test
  void chanceChoosesAmongAllDatabases() {
    policy(EvictionPolicy.ALLKEYS_RANDOM);
    for (int i = 0; i < 3000; i++) {
      set(i % 3, "k:" + i, Database.NO_DEADLINE);
    }
    evict(900);
    for (int i = 0; i < 3; i++) {
      assertThat(keyspace.database(i).size()).isEqualTo(700);
    }
    assertThat(evictedBelow(1500)).isBetween(380L, 520L);
  }

  /** Segments whose deadlines have gone are not looked at again and again. */
  @Test
  void aSingleKeyWithADeadlineIsFoundAmongMany() {
    policy(EvictionPolicy.VOLATILE_LRU);
    for (int i = 0; i < 50_000; i++) {
      set(0, "k:" + i, START_MS + 1_000_000);
    }
    for (int i = 0; i < 50_000; i++) {
      if (i != 31_415) {
        byte[] key = bytes("k:" + i);
        assertThat(keyspace.database(0).expiry().removeDeadline(key, 0, key.length)).isTrue();
      }
    }
    evict(1);
    assertThat(evicted).containsExactly("0:k:31415");
    assertThat(keyspace.evictor().evictOne()).isEqualTo(Evictor.Outcome.NOTHING_LEFT);
  }

  @Test
  void anotherPolicyBeginsAnew() {
    policy(EvictionPolicy.VOLATILE_TTL);
    for (int i = 0; i < 100; i++) {
      set(0, "k:" + i, START_MS + 1_000_000 + i);
    }
    evict(5);
    policy(EvictionPolicy.ALLKEYS_LRU);
    keyspace.config().maxMemorySamples.adjust(200);
    advanceSeconds(10);
    Set<String> used = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      String key = "k:" + i;
      if (i != 77 && keyspace.database(0).peek(bytes(key), 0, key.length()) != 0) {
        use(0, key);
        used.add(key);
      }
    }
    evicted.clear();
    evict(1);
    assertThat(used).hasSizeGreaterThan(50);
    assertThat(evicted).containsExactly("0:k:77");
  }

  /** Keys whose name is longer than what a record takes in have their names elsewhere. */
  @Test
  void longNamesAreToldWhole() {
    policy(EvictionPolicy.ALLKEYS_LRU);
    String name = "n".repeat(5000);
    set(1, name, Database.NO_DEADLINE);
    evict(1);
    assertThat(evicted).containsExactly("1:" + name);
  }
}
