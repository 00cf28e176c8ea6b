package io.vigil.core.type.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.DisturbedSnapshot;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.SnapshotCursor;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Streams behave like sorted maps of java.util, with nodes of every size, and a snapshot gives
 * exactly what was there when it began.
 */
class StreamModelTest {
  private static final byte[] GROUP = {'g'};
  private static final Arguments KEY = Arguments.of("s");

  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 7, Long.MAX_VALUE, true));
  private final Database database = keyspace.database(0);
  private final TreeMap<StreamId, List<String>> twin = new TreeMap<>();

  /** Pending IDs of the group, and whose they are. */
  private final TreeMap<StreamId, String> pending = new TreeMap<>();

  private Rng rng;
  private long ms;

  private Stream stream() {
    return StreamValues.of(database).change(database.lookupWrite(KEY, 0));
  }

  private String word() {
    return switch (rng.nextInt(60)) {
      case 0 -> "L".repeat(rng.nextInt(40_000));
      case 1, 2, 3 -> Long.toString(rng.nextLong() >> rng.nextInt(60));
      case 4 -> "m".repeat(rng.nextInt(3000));
      default -> "v" + rng.nextInt(1000);
    };
  }

  private void add() {
    StreamId id = nextId(stream().lastId());
    List<String> words = words();
    stream().append(id, Arguments.of(words.toArray(String[]::new)), 0, words.size() / 2);
    twin.put(id, words);
  }

  private StreamId nextId(StreamId last) {
    ms += rng.nextInt(3);
    return ms > last.ms() ? new StreamId(ms, rng.nextInt(3)) : last.next();
  }

  private List<String> words() {
    List<String> words = new ArrayList<>();
    int fields = 1 + (rng.nextInt(4) == 0 ? rng.nextInt(3) : 0);
    for (int i = 0; i < fields; i++) {
      words.add(rng.nextInt(8) == 0 ? word() : "field" + i);
      words.add(word());
    }
    return words;
  }

  private StreamId some(TreeMap<StreamId, ?> map) {
    StreamId from = new StreamId(rng.nextInt((int) ms + 2), 0);
    StreamId found = map.ceilingKey(from);
    return found != null && rng.nextInt(10) > 0 ? found : from;
  }

  private void write() {
    switch (rng.nextInt(22)) {
      case 0 -> keyspace.moveStep(400);
      case 1 -> keyspace.reclaimStep(30);
      case 2 -> trim();
      case 3 -> copy();
      case 4, 5, 6 -> {
        StreamId id = some(twin);
        assertThat(stream().contains(id)).isEqualTo(twin.containsKey(id));
        assertThat(stream().delete(id)).isEqualTo(twin.remove(id) != null);
      }
      case 7, 8, 9, 10 -> deliver();
      case 11, 12 -> {
        StreamId id = some(pending);
        assertThat(group().acknowledge(id)).isEqualTo(pending.remove(id) != null);
      }
      case 13 -> {
        if (rng.nextInt(20) == 0) {
          StreamConsumer gone = consumer("c" + rng.nextInt(4));
          group().removeConsumer(gone);
          String name = new String(gone.name(), StandardCharsets.ISO_8859_1);
          pending.values().removeIf(name::equals);
        }
      }
      default -> add();
    }
  }

  private void trim() {
    boolean whole = rng.nextInt(2) == 0;
    if (rng.nextInt(2) == 0) {
      long left = Math.max(0, twin.size() - rng.nextInt(60));
      stream().trim(new Stream.Trim.ToLength(left), whole, 0);
      if (!whole) {
        assertThat(stream().length()).isEqualTo(left);
      }
    } else {
      StreamId least = some(twin);
      stream().trim(new Stream.Trim.ToId(least), whole || rng.nextInt(3) == 0, 0);
    }
    // What was left by whole nodes only is told by the first one.
    twin.headMap(stream().length() == 0 ? StreamId.MAX : stream().firstId()).clear();
  }

  /** The copy takes the place of the original. */
  private void copy() {
    if (rng.nextInt(10) == 0) {
      byte[] key = {'s'};
      byte[] other = {'t'};
      database.keys().copy(key, database, other);
      database.delete(key, 0, 1);
      database.keys().rename(other, key);
    }
  }

  private StreamGroup group() {
    StreamGroup group = stream().group(GROUP);
    return group != null ? group : stream().addGroup(GROUP, StreamId.MIN, 0);
  }

  private StreamConsumer consumer(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.ISO_8859_1);
    StreamConsumer consumer = group().consumer(bytes);
    return consumer != null ? consumer : group().addConsumer(bytes, 5);
  }

  private void deliver() {
    String name = "c" + rng.nextInt(4);
    StreamId id = some(twin);
    group().deliver(id, consumer(name), rng.nextInt(1000), 1);
    pending.put(id, name);
  }

  private void compare() {
    database.verify();
    TreeMap<StreamId, List<String>> found = new TreeMap<>();
    Item item = new Item();
    StreamEntries entries = stream().entries(StreamId.MIN, StreamId.MAX, rng.nextInt(2) == 0);
    while (entries.next()) {
      List<String> words = new ArrayList<>();
      while (entries.nextField()) {
        words.add(new String(entries.field(item).bytes(), StandardCharsets.ISO_8859_1));
        words.add(new String(entries.value(item).bytes(), StandardCharsets.ISO_8859_1));
      }
      found.put(entries.id(), words);
    }
    assertThat(found).isEqualTo(twin);
    TreeMap<StreamId, String> waiting = new TreeMap<>();
    for (StreamId id = group().pendingFrom(StreamId.MIN);
        id != null;
        id = group().pendingFrom(id.next())) {
      waiting.put(id, new String(group().holder().name(), StandardCharsets.ISO_8859_1));
    }
    assertThat(waiting).isEqualTo(pending);
  }

  private void begin(long seed) {
    rng = Rng.stream(seed, "streams");
    database.lookupWrite(KEY, 0);
    StreamValues.of(database).create(KEY, 0);
    keyspace
        .config()
        .streamNodeMaxBytes
        .adjust(List.of(4096L, 0L, 300L, 100_000L).get((int) seed % 4));
    keyspace.config().streamNodeMaxEntries.adjust(List.of(100L, 7L, 0L).get((int) seed % 3));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void behavesAsASortedMap(long seed) {
    begin(seed);
    for (int i = 0; i < 4000; i++) {
      write();
      if (i % 100 == 0) {
        compare();
      }
    }
    compare();
    database.delete(new byte[] {'s'}, 0, 1);
    database.verify();
  }

  /** The parts of a stream, as a snapshot frames them. */
  private static byte[] parts(Stream stream) {
    ItemStream items = new ItemStream();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StreamImage image = new StreamImage(stream, false);
    boolean more = true;
    while (more) {
      more = image.tell(items) || image.tellTimes(items::note);
      while (!items.drain() || items.staged() > 0) {
        out.write(items.stage(), 0, items.staged());
        items.clearStage();
      }
    }
    return out.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aSnapshotIsOfTheMomentItBegan(long seed) {
    begin(seed);
    for (int round = 0; round < 12; round++) {
      for (int i = 0; i < 300; i++) {
        write();
      }
      byte[] expected = parts(stream());
      boolean abandoned = round % 4 == 3;
      byte[] found =
          DisturbedSnapshot.read(keyspace, rng, abandoned, this::write, _ -> new byte[0]);
      if (!abandoned) {
        assertThat(found).isEqualTo(expected);
      }
      compare();
    }
  }

  /** What {@link #parts} gives of a small stream, from the bytes of its record. */
  private static byte[] partsOfSmall(byte[] array, int offset) {
    ItemStream nodes = new ItemStream();
    nodes.length(1);
    int nodeCountBytes = nodes.staged();
    ItemStream items = new ItemStream();
    StreamImage.tellSmall(array, offset, items);
    return Arrays.copyOfRange(items.stage(), nodeCountBytes, items.staged());
  }

  /** Adds an entry to one of some streams, now and then in other ways than XADD does. */
  private void addToOne(StreamValues streams, String key) {
    Arguments words = Arguments.of(key);
    long record = database.lookupWrite(words, 0);
    StreamId id = nextId(record == 0 ? StreamId.MIN : streams.lastId(record));
    List<String> entry = words();
    entry.forEach(word -> words.add(word.getBytes(StandardCharsets.ISO_8859_1), 0, word.length()));
    streams.append(record, 0, id, words, 1, entry.size() / 2);
    assertThat(streams.lastId(streams.record())).isEqualTo(id);
    if (rng.nextInt(20) == 0) {
      long left = rng.nextInt(30);
      boolean whole = rng.nextInt(2) == 0;
      streams.trim(streams.record(), new Stream.Trim.ToLength(left), whole, 0);
    }
  }

  /**
   * Small ones lie in their records, and nothing tells them from big ones with the same entries.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aSmallStreamIsWhatABigOneIs(long seed) {
    begin(seed);
    StreamValues streams = StreamValues.of(database);
    Map<String, byte[]> expected = new TreeMap<>();
    for (int i = 0; i < 600; i++) {
      addToOne(streams, "k" + rng.nextInt(60));
    }
    int small = 0;
    for (int i = 0; i < 60; i++) {
      byte[] key = ("k" + i).getBytes(StandardCharsets.ISO_8859_1);
      long record = database.lookupWrite(key, 0, key.length);
      byte[] parts = parts(streams.get(record));
      if (streams.isSmall(record)) {
        small++;
        assertThat(partsOfSmall(streams.smallBytes(record), 0)).isEqualTo(parts);
        database.keys().copy(key, database, KEY.copy(0));
        assertThat(parts(stream())).isEqualTo(parts);
        record = database.lookupWrite(key, 0, key.length);
        assertThat(streams.isSmall(record)).isTrue();
      }
      expected.put("k" + i, parts);
    }
    assertThat(small).isGreaterThan(5);
    database.delete(KEY, 0);
    SnapshotCursor snapshot = keyspace.openSnapshot();
    ImageBuffer buffer = new ImageBuffer(1000);
    for (int steps = 0; !snapshot.isDone(); steps++) {
      assertThat(steps).as("snapshot steps").isLessThan(1_000_000);
      addToOne(streams, "k" + rng.nextInt(60));
      buffer.clear();
      snapshot.step(20, buffer);
      while (buffer.next()) {
        if (!buffer.isContinuation() && !buffer.hasItems()) {
          String key =
              new String(
                  buffer.array(),
                  buffer.keyOffset(),
                  buffer.keyLength(),
                  StandardCharsets.ISO_8859_1);
          assertThat(partsOfSmall(buffer.array(), buffer.valueOffset()))
              .isEqualTo(expected.get(key));
          small--;
        }
      }
    }
    assertThat(small).isZero();
    snapshot.close();
    database.verify();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void countsTheNodesOfARadixTree(long seed) {
    Rng chance = Rng.stream(seed, "radix");
    for (int round = 0; round < 200; round++) {
      TreeMap<StreamId, Boolean> keys = new TreeMap<>();
      int spread = 1 + chance.nextInt(60);
      for (int i = chance.nextInt(12); i > 0; i--) {
        keys.put(new StreamId(chance.nextLong() >>> spread, chance.nextInt(3)), true);
      }
      RadixShape shape = new RadixShape();
      keys.keySet().forEach(id -> shape.add(id.ms(), id.seq()));
      List<String> texts = new ArrayList<>();
      keys.keySet().forEach(id -> texts.add(bytesOf(id)));
      assertThat(shape.nodes()).as("%s", texts).isEqualTo(keys.isEmpty() ? 1 : nodes(texts, 0));
    }
  }

  private static String bytesOf(StreamId id) {
    StringBuilder text = new StringBuilder();
    for (long part : new long[] {id.ms(), id.seq()}) {
      for (int shift = 56; shift >= 0; shift -= 8) {
        text.append((char) (part >>> shift & 0xFF));
      }
    }
    return text.toString();
  }

  /** Nodes below a prefix, by the definition. */
  private static long nodes(List<String> keys, int depth) {
    int common = depth;
    String first = keys.getFirst();
    while (common < first.length() && sameAt(keys, common)) {
      common++;
    }
    long run = common > depth ? 1 : 0;
    if (common == first.length()) {
      return run + 1;
    }
    Map<Character, List<String>> parted = new TreeMap<>();
    for (String key : keys) {
      parted.computeIfAbsent(key.charAt(common), absent -> new ArrayList<>()).add(key);
    }
    long sum = run + 1;
    for (List<String> part : parted.values()) {
      sum += nodes(part, common + 1);
    }
    return sum;
  }

  private static boolean sameAt(List<String> keys, int at) {
    return keys.stream().allMatch(key -> key.charAt(at) == keys.getFirst().charAt(at));
  }
}
