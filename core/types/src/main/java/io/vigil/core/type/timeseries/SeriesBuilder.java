package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.type.ModuleBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Loads what {@link SeriesWriter} or Redis wrote. Fields arrive one at a time, so each step names
 * the kinds of the next few ({@code i}nteger, {@code d}ouble, {@code s}tring) and their receiver.
 * Chunks are decoded and encoded again, and nothing derived from samples is taken on trust.
 */
final class SeriesBuilder extends ModuleBuilder {
  /** Well above the largest chunk size, which updates can exceed. */
  private static final int MAX_CHUNK_BYTES = 4 << 20;

  private static final int FIRST_VERSION_WITH_NAN = 9;

  @FunctionalInterface
  private interface Step {
    void run() throws RdbException;
  }

  private final List<Object> fields = new ArrayList<>();
  private String expected = "siiiidiii";
  private Step step = this::settings;
  private byte[] text;

  private SeriesOptions options;
  private ByteString source;
  private final List<Label> labels = new ArrayList<>();
  private final List<Rule> rules = new ArrayList<>();
  private Series series;
  private long heapBytes;

  /** The labels, rules or chunks that are yet to come. */
  private long left;

  SeriesBuilder(Database database) {
    super(database, SeriesValues.TYPE);
  }

  private static void require(boolean condition) throws RdbException {
    if (!condition) {
      throw RdbException.corrupt("Invalid time series");
    }
  }

  private void expect(String kinds, Step receiver) {
    fields.clear();
    expected = kinds;
    step = receiver;
  }

  private void accept(char kind, Object field) throws RdbException {
    require(fields.size() < expected.length() && expected.charAt(fields.size()) == kind);
    fields.add(field);
    if (fields.size() == expected.length()) {
      step.run();
    }
  }

  @Override
  public void integer(long value) throws RdbException {
    accept('i', value);
  }

  @Override
  public void real(double value) throws RdbException {
    accept('d', value);
  }

  @Override
  protected void string(byte[] array, int offset, int length, long position, long total)
      throws RdbException {
    if (position == 0) {
      require(total <= (series == null ? Integer.MAX_VALUE / 4 : MAX_CHUNK_BYTES));
      text = new byte[0];
    }
    // Grows with what has arrived, not with what a damaged length promises.
    if (position + length > text.length) {
      text = Arrays.copyOf(text, (int) Math.min(total, 2 * (position + length)));
    }
    System.arraycopy(array, offset, text, (int) position, length);
    if (position + length == total) {
      accept('s', ByteString.wrap(text));
    }
  }

  private long integerAt(int index) {
    return (Long) fields.get(index);
  }

  private long integerAt(int index, long least, long most) throws RdbException {
    require(least <= integerAt(index) && integerAt(index) <= most);
    return integerAt(index);
  }

  private long naturalAt(int index) throws RdbException {
    return integerAt(index, 0, Long.MAX_VALUE);
  }

  private double realAt(int index) {
    return (Double) fields.get(index);
  }

  private ByteString stringAt(int index) {
    return (ByteString) fields.get(index);
  }

  /** Labels and rules take far more memory than their fields. */
  private void reserve(long bytes) throws RdbException {
    heapBytes += bytes;
    if (!database.keyspace().canTake(database, heapBytes)) {
      throw new RdbException(
          RdbException.Kind.NO_ROOM, 0, "not enough memory for the labels and rules of a series");
    }
  }

  private void settings() throws RdbException {
    long retention = naturalAt(1);
    int chunkSize = (int) integerAt(2, Chunk.RAW_SAMPLE_BYTES, MAX_CHUNK_BYTES / 2);
    boolean compressed = (integerAt(3) & SeriesWriter.UNCOMPRESSED) == 0;
    DuplicatePolicy[] policies = DuplicatePolicy.values();
    DuplicatePolicy policy = policies[(int) integerAt(7, 0, policies.length - 1)];
    int sourceFields = integerAt(8) == 0 ? 0 : 1;
    expect(
        "s".repeat(sourceFields) + "idi",
        () -> {
          source = sourceFields == 0 ? null : stringAt(0);
          long ignoreTime = naturalAt(sourceFields);
          double ignoreValue = realAt(sourceFields + 1);
          options =
              new SeriesOptions(
                  retention, chunkSize, compressed, policy, ignoreTime, ignoreValue, List.of());
          left = naturalAt(sourceFields + 2);
          nextLabel();
        });
  }

  private void nextLabel() {
    if (left-- > 0) {
      expect("ss", this::label);
    } else {
      expect("i", this::ruleCount);
    }
  }

  private void label() throws RdbException {
    labels.add(new Label(stringAt(0), stringAt(1)));
    reserve(Sequences.last(labels).heapBytes());
    nextLabel();
  }

  private void ruleCount() throws RdbException {
    left = naturalAt(0);
    nextRule();
  }

  private void nextRule() {
    if (left-- > 0) {
      expect(version() >= FIRST_VERSION_WITH_NAN ? "siiiii" : "siiii", this::rule);
    } else {
      expect("i", this::chunkCount);
    }
  }

  private void rule() throws RdbException {
    Buckets buckets = new Buckets(integerAt(1, 1, Long.MAX_VALUE), naturalAt(2));
    Aggregator[] aggregators = Aggregator.values();
    Accumulator state = new Accumulator(aggregators[(int) integerAt(3, 1, aggregators.length) - 1]);
    long start = integerAt(4, Rule.NO_BUCKET, Long.MAX_VALUE);
    state.hasSamples =
        start != Rule.NO_BUCKET && (version() < FIRST_VERSION_WITH_NAN || integerAt(5) != 0);
    rules.add(new Rule(stringAt(0), buckets, state, start));
    reserve(Sequences.last(rules).heapBytes());
    String kinds =
        switch (state.aggregator) {
          case SUM, LAST, COUNT, COUNTNAN, COUNTALL -> "d";
          case FIRST -> "di";
          case MIN, MAX, RANGE -> "dd";
          case AVG, STD_P, STD_S, VAR_P, VAR_S -> "ddi";
          case TWA -> "didiiiiiii";
        };
    expect(kinds, () -> state(state));
  }

  private void state(Accumulator state) {
    switch (state.aggregator) {
      case SUM, FIRST, LAST, COUNT, COUNTNAN, COUNTALL -> state.value = realAt(0);
      case MIN, MAX, RANGE -> {
        state.max = realAt(0);
        state.min = realAt(1);
      }
      case AVG -> {
        state.value = realAt(0);
        state.count = (long) realAt(1);
        state.overflowed = integerAt(2) != 0;
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        state.value = realAt(0);
        state.squares = realAt(1);
        state.count = integerAt(2);
      }
      case TWA -> {
        state.value = realAt(0);
        state.previousTime = integerAt(1);
        state.previousValue = realAt(2);
        state.entry = integerAt(3);
        state.exit = integerAt(4);
        state.firstTime = integerAt(5);
        state.lastTime = integerAt(6);
        state.hasPrevious = integerAt(7) == 0;
        state.count = integerAt(8);
      }
    }
    nextRule();
  }

  private void chunkCount() throws RdbException {
    left = naturalAt(0);
    series = new Series(database.contents(), options.withLabels(List.copyOf(labels)));
    series.setLinks(source, Sequences.reversed(rules));
    nextChunk();
  }

  private void nextChunk() {
    if (left-- == 0) {
      expect("", null);
    } else if (options.compressed()) {
      expect("iiiiiiiiiis", this::compressedChunk);
    } else {
      expect("iiis", this::uncompressedChunk);
    }
  }

  private void compressedChunk() throws RdbException {
    byte[] data = stringAt(10).array();
    Chunk chunk = new Chunk(true, (int) integerAt(0, data.length, data.length));
    chunk.count = (int) integerAt(1, 0, Integer.MAX_VALUE);
    chunk.bits = (int) integerAt(2, 0, 8L * data.length);
    chunk.firstValue = integerAt(3);
    chunk.first = integerAt(4);
    load(chunk, data);
  }

  private void uncompressedChunk() throws RdbException {
    byte[] data = stringAt(3).array();
    Chunk chunk = new Chunk(false, (int) integerAt(2, data.length, data.length));
    chunk.count = (int) integerAt(1, 0, data.length / Chunk.RAW_SAMPLE_BYTES);
    chunk.bits = 8 * data.length;
    load(chunk, data);
  }

  private void load(Chunk stored, byte[] data) throws RdbException {
    stored.data = Arrays.copyOf(data, data.length + Chunk.PADDING);
    Chunk chunk = new Chunk(stored.compressed, stored.size);
    ChunkDecoder samples = new ChunkDecoder(stored);
    long previous = series.isEmpty() ? -1 : series.lastTimestamp();
    while (samples.next()) {
      require(samples.isIntact() && samples.timestamp > previous);
      previous = samples.timestamp;
      chunk.append(samples.timestamp, samples.value);
    }
    require(chunk.bytes() <= MAX_CHUNK_BYTES / 2 + MAX_CHUNK_BYTES / 4);
    if (chunk.count > 0) {
      series.load(chunk);
    }
    nextChunk();
  }

  @Override
  protected void supplement(byte[] data) throws RdbException {
    require(expected.isEmpty());
    List<Label> inherited = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(data); in.hasRemaining(); ) {
      inherited.add(new Label(sized(in), sized(in)));
      reserve(Sequences.last(inherited).heapBytes());
    }
    series.inherit(List.copyOf(inherited));
  }

  private static ByteString sized(ByteBuffer in) throws RdbException {
    int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
    require(length >= 0 && length <= in.remaining());
    byte[] bytes = new byte[length];
    in.get(bytes);
    return ByteString.wrap(bytes);
  }

  @Override
  public void end() throws RdbException {
    require(expected.isEmpty());
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    attachStructure(series, Encoding.RAW, key, offset, length, deadlineMs);
    series.setKey(ByteString.copyOf(key, offset, length));
  }

  @Override
  public void abandon() {
    if (series != null) {
      abandonStructure(series);
    }
  }
}
