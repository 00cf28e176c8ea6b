package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.core.type.hash.HashValues;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Collections behave like those of java.util, whatever is written, moved, copied, renamed and
 * deleted, whatever deadlines fields are given and time takes; and a snapshot gives exactly what
 * was there when it began. A field with a deadline stands in the twins as {@code value@deadline}.
 */
class CollectionModelTest {
  private static final int DATABASES = 2;
  private static final int HASHES = 4;

  /** True when keys are kept by hash slot: {@link KeyspaceBySlotTest}. */
  boolean bySlot() {
    return false;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] array) {
    return new String(array, StandardCharsets.ISO_8859_1);
  }

  /** One random writer with a twin of all it has written. */
  private static final class World {
    final Keyspace keyspace;
    final Rng rng;
    final List<Map<String, Map<String, String>>> twins = new ArrayList<>();
    final int fields;

    World(long seed, int fields, boolean bySlot) {
      keyspace =
          new Keyspace(
              new Settings(new ManualEnv()),
              BuiltinTypes.ALL.valueTypes(),
              new Keyspace.Options(DATABASES, seed, Long.MAX_VALUE, true, bySlot));
      keyspace.setWallMs(1_700_000_000_000L);
      rng = new Rng(seed);
      this.fields = fields;
      for (int i = 0; i < DATABASES; i++) {
        twins.add(new TreeMap<>());
      }
    }

    String field() {
      int number = rng.nextInt(fields);
      return number % 50 == 0 ? "f" + number + "y".repeat(2500) : "f" + number;
    }

    String value() {
      return switch (rng.nextInt(30)) {
        case 0 -> "v".repeat(rng.nextInt(fields < 20 ? 300 : 40_000));
        case 1, 2, 3 -> Long.toString(rng.nextLong() >> rng.nextInt(60));
        default -> "w".repeat(rng.nextInt(20)) + rng.nextInt(100);
      };
    }

    void write() {
      int index = rng.nextInt(DATABASES);
      Database database = keyspace.database(index);
      Map<String, Map<String, String>> twin = twins.get(index);
      String key = "h" + rng.nextInt(HASHES);
      switch (rng.nextInt(40)) {
        case 0 -> rename(database, twin, key);
        case 1 -> copy(database, twin, key);
        case 2 ->
            database
                .expiry()
                .setDeadline(bytes(key), 0, key.length(), keyspace.wallMs() + 1_000_000);
        case 3 -> database.expiry().removeDeadline(bytes(key), 0, key.length());
        case 4 -> {
          if (rng.nextInt(4) == 0) {
            assertThat(database.delete(bytes(key), 0, key.length()))
                .isEqualTo(twin.remove(key) != null);
          }
        }
        case 5 -> keyspace.moveStep(500);
        case 6 -> keyspace.reclaimStep(50);
        case 7, 8, 9, 10, 11, 12, 13, 14, 15 -> remove(database, twin, key);
        case 16, 17, 18, 19 -> changeDeadline(database, twin, key);
        case 20 -> letTimePass();
        default -> put(database, twin, key);
      }
    }

    private void rename(Database database, Map<String, Map<String, String>> twin, String key) {
      String other = "h" + rng.nextInt(HASHES);
      if (!key.equals(other) && database.keys().rename(bytes(key), bytes(other))) {
        twin.put(other, twin.remove(key));
      }
    }

    private void copy(Database database, Map<String, Map<String, String>> twin, String key) {
      int target = rng.nextInt(DATABASES);
      String other = "h" + rng.nextInt(HASHES);
      if (target == database.index() && key.equals(other)) {
        return;
      }
      if (database.keys().copy(bytes(key), keyspace.database(target), bytes(other))) {
        twins.get(target).put(other, new TreeMap<>(twin.get(key)));
      }
    }

    private void put(Database database, Map<String, Map<String, String>> twin, String key) {
      HashValues hashes = HashValues.of(database);
      Arguments words = Arguments.of(key, field(), value());
      long record = database.lookupWrite(words, 0);
      if (record == 0) {
        record = hashes.create(words, 0);
      }
      record = hashes.put(record, words, 1, 2);
      String old =
          twin.computeIfAbsent(key, absent -> new TreeMap<>()).put(words.text(1), words.text(2));
      assertThat(hashes.added()).isEqualTo(old == null);
      assertThat(record).isEqualTo(database.peek(words, 0));
      assertThat(hashes.get(record, words, 1).bytes()).isEqualTo(bytes(words.text(2)));
    }

    private void changeDeadline(
        Database database, Map<String, Map<String, String>> twin, String key) {
      Arguments words = Arguments.of(key, field());
      long record = database.lookupWrite(words, 0);
      String old = twin.getOrDefault(key, Map.of()).get(words.text(1));
      if (old == null) {
        return;
      }
      HashValues hashes = HashValues.of(database);
      String value = old.split("@")[0];
      long deadlineMs =
          rng.nextInt(4) == 0 ? Database.NO_DEADLINE : keyspace.wallMs() + rng.nextInt(9000);
      record = hashes.setDeadline(record, words, 1, deadlineMs);
      assertThat(record).isEqualTo(database.peek(words, 0));
      assertThat(hashes.deadlineMs(record, words, 1)).isEqualTo(deadlineMs);
      assertThat(hashes.get(record, words, 1).bytes()).isEqualTo(bytes(value));
      twin.get(key).put(words.text(1), noted(value, deadlineMs));
    }

    private void letTimePass() {
      keyspace.setWallMs(keyspace.wallMs() + rng.nextInt(600));
      keyspace.expireStep(Long.MAX_VALUE);
      for (Map<String, Map<String, String>> twin : twins) {
        twin.values().forEach(fields -> fields.values().removeIf(this::isDue));
        twin.values().removeIf(Map::isEmpty);
      }
    }

    private boolean isDue(String value) {
      int at = value.indexOf('@');
      return at >= 0 && Long.parseLong(value.substring(at + 1)) < keyspace.wallMs();
    }

    private void remove(Database database, Map<String, Map<String, String>> twin, String key) {
      Arguments words = Arguments.of(key, field());
      long record = database.lookupWrite(words, 0);
      if (record == 0) {
        assertThat(twin).doesNotContainKey(key);
        return;
      }
      boolean removed = HashValues.of(database).remove(record, words, 1);
      assertThat(removed).isEqualTo(twin.get(key).remove(words.text(1)) != null);
      if (twin.get(key).isEmpty()) {
        twin.remove(key);
        assertThat(HashValues.of(database).record()).isZero();
      }
    }

    void check() {
      keyspace.verify();
      for (int i = 0; i < DATABASES; i++) {
        Database database = keyspace.database(i);
        Map<String, Map<String, String>> found = new TreeMap<>();
        database
            .keys()
            .forEach(record -> found.put(text(database.key(record)), fieldsOf(database, record)));
        assertThat(found).isEqualTo(twins.get(i));
      }
    }

    private static Map<String, String> fieldsOf(Database database, long record) {
      Map<String, String> fields = new TreeMap<>();
      HashValues.of(database)
          .forEachStored(
              record,
              (field, value, deadlineMs) ->
                  assertThat(
                          fields.put(text(field.bytes()), noted(text(value.bytes()), deadlineMs)))
                      .isNull());
      assertThat(HashValues.of(database).count(record)).isEqualTo(fields.size());
      return fields;
    }

    List<Map<String, Map<String, String>>> copyOfTwins() {
      List<Map<String, Map<String, String>>> copy = new ArrayList<>();
      for (Map<String, Map<String, String>> twin : twins) {
        Map<String, Map<String, String>> database = new TreeMap<>();
        twin.forEach((key, fields) -> database.put(key, new TreeMap<>(fields)));
        copy.add(database);
      }
      return copy;
    }
  }

  private static String noted(String value, long deadlineMs) {
    return deadlineMs == Database.NO_DEADLINE ? value : value + "@" + deadlineMs;
  }

  /** Puts images together as a reader of a snapshot does. */
  private static final class Reader {
    final List<Map<String, Map<String, String>>> found = new ArrayList<>();
    private final ByteArrayOutputStream items = new ByteArrayOutputStream();
    private String key;
    private int database;
    private long count;
    private long earliestMs;

    Reader() {
      for (int i = 0; i < DATABASES; i++) {
        found.add(new TreeMap<>());
      }
    }

    void read(ImageBuffer buffer) {
      while (buffer.next()) {
        if (buffer.isContinuation()) {
          items.write(buffer.array(), buffer.valueOffset(), buffer.pieceLength());
          continue;
        }
        finish();
        database = buffer.database();
        key =
            text(
                Arrays.copyOfRange(
                    buffer.array(), buffer.keyOffset(), buffer.keyOffset() + buffer.keyLength()));
        if (buffer.hasItems()) {
          count = buffer.valueLength();
          earliestMs = buffer.earliestFieldDeadlineMs();
        } else {
          small(buffer);
          key = null;
        }
      }
    }

    private void small(ImageBuffer buffer) {
      byte[] array = buffer.array();
      int offset = buffer.valueOffset();
      assertThat(Listpack.isIntact(array, offset, buffer.pieceLength())).isTrue();
      List<String> strings = new ArrayList<>();
      for (int entry = Listpack.first(array, offset);
          entry != Listpack.NONE;
          entry = Listpack.next(array, entry)) {
        strings.add(text(Listpack.element(array, entry)));
        if (buffer.packsDeadlines() && strings.size() % 2 == 0) {
          entry = Listpack.end(array, entry);
          long number = Listpack.integer(array, entry);
          String value = strings.removeLast();
          strings.add(noted(value, number == 0 ? Database.NO_DEADLINE : number));
        }
      }
      put(strings);
    }

    private void put(List<String> strings) {
      Map<String, String> fields = new TreeMap<>();
      for (int i = 0; i < strings.size(); i += 2) {
        assertThat(fields.put(strings.get(i), strings.get(i + 1))).isNull();
      }
      assertThat(found.get(database).put(key, fields)).isNull();
    }

    private static long number(byte[] stream, int at) {
      long number = 0;
      for (int i = 7; i >= 0; i--) {
        number = number << 8 | stream[at + i] & 0xFF;
      }
      return number;
    }

    void finish() {
      if (key == null) {
        return;
      }
      byte[] stream = items.toByteArray();
      items.reset();
      List<String> strings = new ArrayList<>();
      long deadlineMs = Database.NO_DEADLINE;
      int at = 0;
      while (at < stream.length) {
        if (earliestMs != Database.NO_DEADLINE && strings.size() % 2 == 0) {
          deadlineMs = number(stream, at + 8);
          assertThat(deadlineMs)
              .satisfiesAnyOf(
                  each -> assertThat(each).isEqualTo(Database.NO_DEADLINE),
                  each -> assertThat(each).isGreaterThanOrEqualTo(earliestMs));
          at += 16;
        }
        int length = (int) number(stream, at);
        at += 8;
        String item = text(Arrays.copyOfRange(stream, at, at + length));
        strings.add(strings.size() % 2 == 0 ? item : noted(item, deadlineMs));
        at += length;
      }
      assertThat(strings).hasSize((int) (2 * count));
      put(strings);
      key = null;
    }
  }

  @ParameterizedTest
  @CsvSource({"1,900", "2,40", "3,900", "4,40", "5,12", "6,12"})
  void hashesAreMapsAndSnapshotsAreWhole(long seed, int fields) {
    World world = new World(seed, fields, bySlot());
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 2500; i++) {
        world.write();
      }
      world.check();
      List<Map<String, Map<String, String>>> before = world.copyOfTwins();
      SnapshotCursor cursor = world.keyspace.openSnapshot();
      ImageBuffer buffer = new ImageBuffer(100_000);
      Reader reader = new Reader();
      boolean abandoned = round == 2;
      for (int steps = 0; !cursor.isDone(); steps++) {
        assertThat(steps).as("snapshot steps").isLessThan(1_000_000);
        cursor.step(1 + world.rng.nextInt(60), buffer);
        reader.read(buffer);
        buffer.clear();
        for (int i = world.rng.nextInt(12); i > 0; i--) {
          world.write();
        }
        if (world.rng.nextInt(40) == 0) {
          world.keyspace.verify();
        }
        if (abandoned && world.rng.nextInt(40) == 0) {
          break;
        }
      }
      boolean done = cursor.isDone();
      cursor.close();
      world.check();
      if (done) {
        reader.finish();
        assertThat(reader.found).isEqualTo(before);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300, 5000})
  void aFlushedOrDeletedHashGivesItsMemoryBack(int fields) {
    World world = new World(9, fields, bySlot());
    Database database = world.keyspace.database(0);
    long before = world.keyspace.memory().usedBytes();
    for (int i = 0; i < fields; i++) {
      Arguments words = Arguments.of("k", "field" + i, "value" + i);
      long record = database.lookupWrite(words, 0);
      HashValues.of(database)
          .put(record != 0 ? record : HashValues.of(database).create(words, 0), words, 1, 2);
    }
    assertThat(database.delete(bytes("k"), 0, 1)).isTrue();
    while (world.keyspace.isReclaiming()) {
      world.keyspace.reclaimStep(100);
    }
    world.keyspace.verify();
    assertThat(database.records().allocator.ownedBytes()).isEqualTo(before);
  }
}
