package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys of each slot, beside a map of sets; and walks and draws over all slots. */
class SlotKeysTest {
  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 5, Long.MAX_VALUE, true, true));
  private final Database database = keyspace.database(0);
  private final SlotKeys slotKeys = database.slotKeys();
  private final Map<Integer, Set<String>> twin = new TreeMap<>();
  private final List<String> disowned = new ArrayList<>();

  SlotKeysTest() {
    keyspace.bindEffects(
        new Effects() {
          @Override
          public void expired(int index, byte[] key) {
            throw new AssertionError("expired");
          }

          @Override
          public void disowned(int index, List<byte[]> keys) {
            keys.forEach(key -> disowned.add(text(key)));
          }
        });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static int slot(String key) {
    return KeySlot.of(bytes(key), 0, key.length());
  }

  private static List<String> texts(List<byte[]> keys) {
    return keys.stream().map(SlotKeysTest::text).toList();
  }

  /** Of so many tags, each a slot of its own; without tags where 0. */
  private static String key(int number, int tags) {
    return tags == 0 ? "key:" + number : "{" + number % tags + "}" + number;
  }

  private void set(String key) {
    byte[] bytes = bytes(key);
    database.strings().set(bytes, 0, bytes.length, bytes, 0, 1, Database.NO_DEADLINE);
    twin.computeIfAbsent(slot(key), slot -> new TreeSet<>()).add(key);
  }

  private void delete(String key) {
    assertThat(database.delete(bytes(key), 0, key.length())).isTrue();
    twin.get(slot(key)).remove(key);
  }

  private void checkSlots() {
    keyspace.verify();
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      Set<String> expected = twin.getOrDefault(slot, Set.of());
      assertThat(slotKeys.count(slot)).isEqualTo(expected.size());
      if (!expected.isEmpty()) {
        assertThat(texts(slotKeys.list(slot, Long.MAX_VALUE)).stream().sorted().toList())
            .isEqualTo(expected.stream().sorted().toList());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7, 300})
  void areTheKeysOfTheSlot(int tags) {
    Rng rng = new Rng(tags);
    int keys = 8000;
    boolean[] present = new boolean[keys];
    for (int i = 0; i < 60_000; i++) {
      int number = rng.nextInt(keys);
      boolean grows = i / 15_000 % 2 == 0;
      if (!present[number] && (grows || rng.nextInt(8) == 0)) {
        set(key(number, tags));
        present[number] = true;
      } else if (present[number] && (!grows || rng.nextInt(8) == 0)) {
        delete(key(number, tags));
        present[number] = false;
      }
      if (i % 10_000 == 9999) {
        checkSlots();
      }
    }
  }

  @Test
  void aListEndsAsWished() {
    for (int i = 0; i < 3000; i++) {
      set(key(i, 2));
    }
    int slot = slot("{1}");
    for (int most : new int[] {0, 1, 5, 100, 1500}) {
      assertThat(texts(slotKeys.list(slot, most)))
          .hasSize(most)
          .doesNotHaveDuplicates()
          .allMatch(key -> slot(key) == slot);
    }
    assertThat(slotKeys.list(slot, 1501)).hasSize(1500);
  }

  /** SCAN's promise, while the slots of other keys fill, or empty, or each in turn. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  @Tag("extended")
  void aWalkSeesAllThatStays(long seed) {
    Rng rng = new Rng(seed);
    int tags = seed % 2 == 0 ? 0 : 5;
    int stay = 2000;
    int passing = 6000;
    Set<String> expected = new HashSet<>();
    for (int i = 0; i < stay; i++) {
      set(key(i, tags));
      expected.add(key(i, tags));
    }
    boolean[] present = new boolean[passing];
    List<byte[]> seen = new ArrayList<>();
    long cursor = 0;
    do {
      cursor = database.keys().scan(cursor, 10, seen);
      assertThat(cursor).isBetween(0L, 1L << 53);
      for (int i = 0; i < 60; i++) {
        int number = rng.nextInt(passing);
        String key = key(stay + number, tags);
        boolean grows = seed % 3 == 0 || seed % 3 == 1 && (cursor >>> 45 & 1) == 0;
        if (grows && !present[number]) {
          set(key);
        } else if (!grows && present[number]) {
          delete(key);
        }
        present[number] = grows;
      }
    } while (cursor != 0);
    assertThat(texts(seen)).containsAll(expected);
    keyspace.verify();
  }

  @Test
  void aSlotIsDeletedStepByStepAndTheSnapshotKeepsIt() {
    for (int i = 0; i < 4000; i++) {
      set(key(i, 4));
    }
    int slot = slot("{2}");
    SnapshotCursor snapshot = keyspace.openSnapshot();
    ImageBuffer buffer = new ImageBuffer(4000);
    Set<String> images = new HashSet<>();
    int deleted = 0;
    while (slotKeys.count(slot) > 0) {
      int step = slotKeys.delete(slot, 30);
      deleted += step;
      assertThat(step).isEqualTo(Math.min(30, 1000 - deleted + step));
      assertThat(slotKeys.count(slot)).isEqualTo(1000 - deleted);
      snapshot.step(20, buffer);
      collect(buffer, images);
    }
    assertThat(slotKeys.delete(slot, 30)).isZero();
    assertThat(disowned).containsExactlyInAnyOrderElementsOf(twin.remove(slot));
    checkSlots();
    for (int steps = 0; !snapshot.isDone(); steps++) {
      assertThat(steps).as("snapshot steps").isLessThan(1_000_000);
      snapshot.step(1000, buffer);
      collect(buffer, images);
    }
    snapshot.close();
    assertThat(images).hasSize(4000);
    checkSlots();
    database.flush();
    twin.clear();
    checkSlots();
    assertThat(keyspace.memory().usedBytes()).isZero();
  }

  private static void collect(ImageBuffer buffer, Set<String> keys) {
    while (buffer.next()) {
      byte[] key = new byte[buffer.keyLength()];
      System.arraycopy(buffer.array(), buffer.keyOffset(), key, 0, key.length);
      assertThat(keys.add(text(key))).isTrue();
    }
    buffer.clear();
  }

  /** Slots of very different sizes: a key of a small one is drawn no more often than others. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 40})
  @Tag("extended")
  void keysAreDrawnFairly(int tags) {
    int keys = 1000;
    Map<String, Integer> drawn = new TreeMap<>();
    for (int i = 0; i < keys; i++) {
      String key = i % 2 == 0 ? key(i, tags) : "{big}" + i;
      set(key);
      drawn.put(key, 0);
    }
    int perKey = 200;
    for (int i = 0; i < keys * perKey; i++) {
      drawn.merge(text(database.keys().randomKey()), 1, Integer::sum);
    }
    double chiSquare = 0;
    for (int times : drawn.values()) {
      chiSquare += (double) (times - perKey) * (times - perKey) / perKey;
    }
    // Mean keys - 1, variance twice that: five deviations are never seen by chance.
    assertThat(chiSquare).isLessThan(keys - 1 + 5 * StrictMath.sqrt(2.0 * keys));
  }

  @Test
  void thereAreNoneWhereKeysAreNotKeptBySlot() {
    Keyspace plain =
        new Keyspace(
            new Settings(new ManualEnv()),
            BuiltinTypes.ALL.valueTypes(),
            new Keyspace.Options(1, 5, Long.MAX_VALUE, true));
    SlotKeys keys = plain.database(0).slotKeys();
    assertThatThrownBy(() -> keys.count(0)).hasMessageContaining("not kept by slot");
  }
}
