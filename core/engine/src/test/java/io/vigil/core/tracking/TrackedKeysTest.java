package io.vigil.core.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TrackedKeysTest {
  private final TrackedKeys keys = new TrackedKeys(7);
  private final Map<String, TreeSet<Long>> twin = new HashMap<>();

  @Test
  void itHoldsWhatAMapOfSetsHolds() {
    Rng rng = new Rng(20261120);
    for (int range : new int[] {50, 6000, 50, 9000, 20}) {
      for (int i = 0; i < 30_000; i++) {
        String key = "key:" + rng.nextInt(range);
        if (rng.nextInt(3) > 0) {
          long id = rng.nextInt(40);
          add(key, id);
          twin.computeIfAbsent(key, absent -> new TreeSet<>()).add(id);
        } else {
          assertThat(remove(key)).isEqualTo(twin.remove(key));
        }
        assertThat(keys.size()).isEqualTo(twin.size());
      }
      assertThat(keys.holders()).isEqualTo(twin.values().stream().mapToLong(Set::size).sum());
    }
    for (String key : Set.copyOf(twin.keySet())) {
      assertThat(remove(key)).isEqualTo(twin.remove(key));
    }
    assertThat(keys.size()).isZero();
    assertThat(keys.holders()).isZero();
  }

  @Test
  void onePassOfTheSweepDropsExactlyTheExpiredCopies() {
    Rng rng = new Rng(3);
    for (int i = 0; i < 30_000; i++) {
      String key = "key:" + rng.nextInt(9000);
      byte[] name = key.getBytes(StandardCharsets.ISO_8859_1);
      long id = rng.nextInt(30) == 0 ? 1 : -1 - rng.nextInt(3);
      long endMs = id > 0 ? TrackedKeys.NEVER : 70 + rng.nextInt(32);
      keys.add(name, 0, name.length, id, endMs);
      if (endMs > 100) {
        twin.computeIfAbsent(key, absent -> new TreeSet<>()).add(id);
      }
    }
    int steps = 1;
    while (!keys.sweep((id, endMs) -> endMs <= 100, 100)) {
      steps++;
    }
    assertThat(steps).isGreaterThan(10);
    assertThat(keys.size()).isEqualTo(twin.size());
    twin.forEach((key, ids) -> assertThat(remove(key)).isEqualTo(ids));
    assertThat(keys.heapBytes()).isZero();
  }

  @Test
  void anyKeyCanBeTheOneThatIsChosen() {
    for (int i = 0; i < 200; i++) {
      add("k" + i, 1);
    }
    Set<String> chosen = new HashSet<>();
    for (int i = 0; i < 20_000; i++) {
      chosen.add(new String(keys.any(), StandardCharsets.ISO_8859_1));
    }
    assertThat(chosen).hasSize(200);
  }

  @Test
  void clearedItIsEmptyAndUsable() {
    for (int i = 0; i < 5000; i++) {
      add("k" + i, i);
    }
    keys.clear();
    assertThat(keys.size()).isZero();
    assertThat(keys.holders()).isZero();
    assertThat(remove("k1")).isNull();
    add("k1", 3);
    assertThat(remove("k1")).containsExactly(3L);
  }

  private void add(String key, long id) {
    byte[] bytes = ("#" + key + "#").getBytes(StandardCharsets.ISO_8859_1);
    keys.add(bytes, 1, bytes.length - 2, id);
  }

  private TreeSet<Long> remove(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
    TrackedKeys.Entry entry = keys.remove(bytes, 0, bytes.length);
    if (entry == null) {
      return null;
    }
    TreeSet<Long> ids = new TreeSet<>();
    for (int i = 0; i < entry.holders(); i++) {
      ids.add(entry.holder(i));
    }
    return ids;
  }
}
