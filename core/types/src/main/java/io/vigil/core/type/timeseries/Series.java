package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.Allocator;
import io.vigil.core.type.ModuleWriter;
import java.util.List;
import java.util.function.Consumer;

/**
 * A time series: its samples, options and compaction links.
 *
 * <p>Chunks fill, grow and split as in Redis. Clients see that in TS.INFO and DUMP, and it decides
 * which samples a longer retention period brings back.
 */
final class Series extends Structure {
  static final int OBJECT_BYTES = 448;

  /** A chunk is split before an update once it has grown beyond this multiple of its size. */
  private static final double SPLIT_FACTOR = 1.2;

  private final LabelIndex index;
  private final ChunkStore chunks;
  private ByteString key = ByteString.EMPTY;
  private SeriesOptions options;
  private List<Label> inheritedLabels = List.of();
  private ByteString source;
  private List<Rule> rules = List.of();
  private long sampleCount;
  private long lastTimestamp;
  private double lastValue;
  private long variableBytes;
  private boolean indexed;

  // What a snapshot has yet to read, or null.
  private SeriesHeader frozenHeader;
  private boolean headerRead;
  private IdRow.Shared frozenChunks;

  Series(Contents contents, SeriesOptions options) {
    super(contents);
    this.index = LabelIndex.of(contents);
    this.chunks = new ChunkStore(this, index.scratch);
    this.options = options;
  }

  ByteString key() {
    return key;
  }

  SeriesOptions options() {
    return options;
  }

  /**
   * The labels by which filters select the series. In Redis, the index keeps those of a series that
   * RENAME overwrites. Here they stand in only while the new series has none.
   */
  List<Label> indexedLabels() {
    return inheritedLabels.isEmpty() ? options.labels() : inheritedLabels;
  }

  List<Label> inheritedLabels() {
    return inheritedLabels;
  }

  /** The key whose rule feeds this series, or null; see {@link Links}. */
  ByteString source() {
    return source;
  }

  /** Call {@link #preserves} before changing the state of one. */
  List<Rule> rules() {
    return rules;
  }

  boolean isEmpty() {
    return sampleCount == 0;
  }

  long lastTimestamp() {
    return lastTimestamp;
  }

  double lastValue() {
    return lastValue;
  }

  /** The oldest timestamp within the retention period. */
  long retainedFrom() {
    return options.retention() == 0 ? 0 : Math.max(0, lastTimestamp - options.retention());
  }

  Samples samples(long from, long to, boolean reverse) {
    return new StoredSamples(chunks, from, to, reverse);
  }

  /** The number of samples within the retention period. */
  long retainedCount() {
    long from = retainedFrom();
    long count = sampleCount;
    IdRow row = chunks.row;
    for (long place = row.first(); place != IdRow.NONE; place = row.next(place)) {
      Chunk chunk = chunks.header(row.block(place));
      if (chunk.last >= from) {
        Samples hidden = samples(chunk.first, from - 1, false);
        while (hidden.next()) {
          count--;
        }
        break;
      }
      count -= chunk.count;
    }
    return count;
  }

  /** Like Redis, an empty series reports one empty chunk. */
  long chunkCount() {
    return Math.max(1, chunks.row.blockCount());
  }

  /** Visits {@link #chunkCount} chunks, with their streams only if {@code whole}. */
  void forEachChunk(boolean whole, Consumer<Chunk> visitor) {
    IdRow row = chunks.row;
    for (long place = row.first(); place != IdRow.NONE; place = row.next(place)) {
      visitor.accept(whole ? chunks.loadPadded(row.block(place)) : chunks.header(row.block(place)));
    }
    if (isEmpty()) {
      visitor.accept(options.newChunk());
    }
  }

  long memoryBytes() {
    return reportedObjectBytes() + blockBytes();
  }

  @Override
  public long reportedObjectBytes() {
    return OBJECT_BYTES + variableBytes;
  }

  /** The most that one sample can add: a chunk is copied when it grows or splits. */
  long growthBytes() {
    long copied = 2L * options.chunkSize();
    if (copied > Allocator.MAX_BLOCK_BYTES) {
      copied = Math.min(copied, blockBytes()); // A cache miss, worth it only for large chunks.
    }
    return 2 * copied + 512 + rules.size() * 4096L;
  }

  // ---- Name, options and links ----

  /** Records the key that holds the series, which makes it visible to label queries. */
  void setKey(ByteString newKey) {
    preserves();
    key = newKey;
    if (!indexed) {
      indexed = true;
      index.add(this, indexedLabels());
    }
    recharge();
  }

  void setOptions(SeriesOptions newOptions) {
    relabel(newOptions, inheritedLabels);
  }

  /** Sets the labels that stand in if the series has none; see {@link #indexedLabels}. */
  void inherit(List<Label> labels) {
    relabel(options, labels);
  }

  private void relabel(SeriesOptions newOptions, List<Label> inherited) {
    preserves();
    index.remove(this, indexedLabels());
    options = newOptions;
    inheritedLabels = options.labels().isEmpty() ? inherited : List.of();
    if (indexed) {
      index.add(this, indexedLabels());
    }
    recharge();
  }

  void setLinks(ByteString newSource, List<Rule> newRules) {
    preserves();
    source = newSource;
    rules = List.copyOf(newRules);
    index.hasHadRules |= !rules.isEmpty();
    recharge();
  }

  private void recharge() {
    long bytes = options.heapBytes() + key.length() + (source == null ? 0 : source.length());
    for (Label label : inheritedLabels) {
      bytes += label.heapBytes();
    }
    for (Rule rule : rules) {
      bytes += rule.heapBytes();
    }
    chargeObjects(bytes - variableBytes);
    variableBytes = bytes;
  }

  @Override
  protected void renamed(Database database, byte[] newKey, Structure replaced) {
    Links.stored(database).rename(this, ByteString.wrap(newKey));
    if (options.labels().isEmpty()) {
      inherit(replaced instanceof Series old ? old.indexedLabels() : List.of());
    }
  }

  @Override
  protected void copied(byte[] newKey, boolean isClone) {
    if (isClone) {
      setLinks(null, List.of());
      inherit(List.of());
    }
    setKey(ByteString.wrap(newKey));
  }

  // ---- Samples ----

  /** Adds a sample, or overwrites the one with its timestamp. */
  void put(long timestamp, double value) {
    preserves();
    long bits = Double.doubleToLongBits(value);
    if (chunks.backfill != null && putInOpenChunk(timestamp, bits)) {
      lastTimestamp = Math.max(lastTimestamp, timestamp);
    } else if (isEmpty() || timestamp > lastTimestamp) {
      if (isEmpty() || !chunks.writeLast(timestamp, bits, false)) {
        dropExpiredChunks();
        Chunk chunk = options.newChunk();
        chunk.append(timestamp, bits);
        chunks.add(chunk);
      }
      sampleCount++;
      lastTimestamp = timestamp;
    } else if (timestamp < lastTimestamp || !chunks.writeLast(timestamp, bits, true)) {
      insert(timestamp, bits);
    }
    if (timestamp == lastTimestamp) {
      lastValue = Double.longBitsToDouble(bits);
    }
  }

  /** Returns false, with the chunk closed, where the sample may start or split a chunk. */
  private boolean putInOpenChunk(long timestamp, long value) {
    if (isEmpty()) {
      return false;
    }
    boolean late = timestamp < lastTimestamp;
    OpenChunk chunk =
        late ? chunks.open(timestamp) : chunks.opened(chunks.row.block(chunks.row.last()));
    if (chunk == null || (late ? isOvergrown(chunk.size()) : !chunk.hasRoomAtEnd())) {
      chunks.close(timestamp);
      return false;
    }
    sampleCount -= chunk.count();
    chunk.put(timestamp, value);
    sampleCount += chunk.count();
    return true;
  }

  private boolean isOvergrown(int size) {
    return size > SPLIT_FACTOR * options.chunkSize();
  }

  /** Until the backfill ends, the series keeps the chunks of its late samples open. */
  void join(Backfill backfill) {
    backfill.join(chunks, sampleCount);
  }

  /** A cursor over the sample with a timestamp, if there is one. */
  Samples sampleAt(long timestamp) {
    chunks.open(timestamp);
    return samples(timestamp, timestamp, false);
  }

  long sampleCount() {
    return sampleCount;
  }

  /** The number of samples between two timestamps, if each chunk's were evenly spaced. */
  long estimateCount(long from, long to) {
    long count = 0;
    IdRow row = chunks.row;
    long place = chunks.placeOf(from);
    for (; place != IdRow.NONE && row.ms(row.block(place)) <= to; place = row.next(place)) {
      Chunk chunk = chunks.header(row.block(place));
      count += share(chunk.count, chunk.first, chunk.last, from, to);
    }
    return count;
  }

  /**
   * How many of the samples from {@code first} to {@code last} lie in a range, if evenly spaced.
   */
  static long share(long count, long first, long last, long from, long to) {
    double overlap = Math.min(to, last) - Math.max(from, first) + 1.0;
    return (long) (count * Math.max(0, overlap) / (last - first + 1.0));
  }

  @Override
  protected int prefetchSteps() {
    return 3;
  }

  @Override
  protected long prefetch(int step) {
    return switch (step) {
      case 0 -> sampleCount + rules.size();
      case 1 -> options.retention() + options.policy().ordinal() + chunks.tailBytes();
      default -> chunks.touchTail();
    };
  }

  private void dropExpiredChunks() {
    long from = retainedFrom();
    long place = chunks.row.first();
    while (from > 0 && place != IdRow.NONE) {
      if (chunks.opened(chunks.row.block(place)) != null) {
        chunks.close(0);
        place = chunks.row.first();
      }
      Chunk chunk = chunks.header(chunks.row.block(place));
      if (chunk.last >= from) {
        return;
      }
      sampleCount -= chunk.count;
      place = chunks.remove(place);
    }
  }

  private void insert(long timestamp, long value) {
    long place = chunks.placeOf(timestamp);
    Chunk old = chunks.load(chunks.row.block(place));
    chunks.remove(place);
    if (isOvergrown(old.size) && old.count > 1) {
      ChunkDecoder samples = new ChunkDecoder(old);
      Chunk lower = take(samples, old.compressed, old.count - old.count / 2);
      Chunk upper = take(samples, old.compressed, old.count / 2);
      chunks.add(timestamp < upper.first ? upper : lower);
      old = timestamp < upper.first ? lower : upper;
    }
    Chunk updated = new Chunk(old.compressed, old.size);
    ChunkDecoder samples = new ChunkDecoder(old);
    boolean more = samples.next();
    for (; more && samples.timestamp < timestamp; more = samples.next()) {
      updated.append(samples.timestamp, samples.value);
    }
    updated.append(timestamp, value);
    for (; more; more = samples.next()) {
      if (samples.timestamp != timestamp) {
        updated.append(samples.timestamp, samples.value);
      }
    }
    sampleCount += updated.count - old.count;
    addGrown(updated);
  }

  /** A chunk of the next samples, with next to no room for more. */
  private static Chunk take(ChunkDecoder samples, boolean compressed, int count) {
    Chunk chunk = new Chunk(compressed, 0);
    while (chunk.count < count && samples.next()) {
      chunk.append(samples.timestamp, samples.value);
    }
    chunk.size = compressed ? (chunk.bytes() + 1) / 8 * 8 + 8 : chunk.bytes();
    return chunk;
  }

  private void addGrown(Chunk chunk) {
    chunk.growToFit();
    chunks.add(chunk);
  }

  /** Deletes the samples between two timestamps, inclusive, and returns their number. */
  long delete(long from, long to) {
    preserves();
    chunks.closeAll();
    long before = sampleCount;
    IdRow row = chunks.row;
    long place = from > to ? IdRow.NONE : chunks.placeOf(from);
    while (place != IdRow.NONE && row.ms(row.block(place)) <= to) {
      Chunk chunk = chunks.header(row.block(place));
      if (chunk.last < from) {
        place = row.next(place);
      } else if (from <= chunk.first && chunk.last <= to) {
        sampleCount -= chunk.count;
        place = chunks.remove(place);
      } else {
        place = deleteWithin(place, from, to);
      }
    }
    Chunk last = isEmpty() ? options.newChunk() : chunks.header(row.block(row.last()));
    lastTimestamp = last.last;
    lastValue = Double.longBitsToDouble(last.lastValue);
    return before - sampleCount;
  }

  /** Returns the place of the next chunk. */
  private long deleteWithin(long place, long from, long to) {
    Chunk old = chunks.load(chunks.row.block(place));
    Chunk kept = new Chunk(old.compressed, old.size);
    ChunkDecoder samples = new ChunkDecoder(old);
    while (samples.next()) {
      if (samples.timestamp < from || samples.timestamp > to) {
        kept.append(samples.timestamp, samples.value);
      }
    }
    if (kept.count == old.count) {
      return chunks.row.next(place);
    }
    sampleCount -= old.count - kept.count;
    chunks.remove(place);
    addGrown(kept);
    return chunks.row.next(chunks.placeOf(kept.first));
  }

  /** Adds a chunk that is not empty and follows all samples. */
  void load(Chunk chunk) {
    addGrown(chunk);
    sampleCount += chunk.count;
    lastTimestamp = chunk.last;
    lastValue = Double.longBitsToDouble(chunk.lastValue);
  }

  // ---- Snapshots ----

  /** Everything but the chunks, as it is now. */
  SeriesHeader header(boolean withLinks) {
    return new SeriesHeader(
        key,
        options,
        inheritedLabels,
        lastTimestamp,
        lastValue,
        sampleCount,
        withLinks ? source : null,
        withLinks ? copyOfRules() : List.of(),
        chunkCount());
  }

  private List<Rule> copyOfRules() {
    return rules.stream().map(rule -> rule.copyTo(rule.destination)).toList();
  }

  @Override
  public void freeze() {
    frozenHeader = header(true);
    headerRead = false;
    frozenChunks = chunks.row.share();
  }

  @Override
  public long frozenCount() {
    return frozenChunks.blockCount() + 1;
  }

  @Override
  public boolean read(ItemStream items) {
    ModuleWriter out = new ModuleWriter(items);
    if (!headerRead) {
      SeriesWriter.header(out, frozenHeader);
      if (!frozenChunks.hasNext()) {
        SeriesWriter.chunk(out, frozenHeader.options().newChunk());
      }
      headerRead = true;
    } else {
      SeriesWriter.chunk(out, chunks.loadPadded(frozenChunks.peek()));
      frozenChunks.read();
    }
    if (!frozenChunks.hasNext()) {
      out.end();
      SeriesWriter.supplement(out, frozenHeader.inheritedLabels());
    }
    return frozenChunks.hasNext();
  }

  @Override
  public void thaw() {
    if (frozenChunks != null) {
      frozenChunks.abandon();
    }
    frozenChunks = null;
    frozenHeader = null;
  }

  @Override
  public void forgetPartEpochs() {
    chunks.row.forgetEpochs();
  }

  // ---- Memory ----

  /** Counts chunks, the unit of work, and the header: a series without samples still exists. */
  @Override
  public long count() {
    return chunks.row.blockCount() + 1;
  }

  @Override
  public long blockBytes() {
    return chunks.row.blockBytes();
  }

  @Override
  public long fixedObjectBytes() {
    return OBJECT_BYTES;
  }

  @Override
  public Series copyTo(Contents other) {
    Series copy = new Series(other, options);
    chunks.copyTo(copy.chunks);
    copy.sampleCount = sampleCount;
    copy.lastTimestamp = lastTimestamp;
    copy.lastValue = lastValue;
    copy.inheritedLabels = inheritedLabels;
    copy.setLinks(source, copyOfRules());
    return copy;
  }

  @Override
  public long moveStep(long segment) {
    // A snapshot knows its blocks by their addresses.
    if (frozenChunks != null || segment >= chunks.row.segmentCount()) {
      return 0;
    }
    chunks.moveSegment((int) segment);
    return segment + 1;
  }

  @Override
  public long reclaim(long workUnits) {
    thaw();
    if (indexed) {
      indexed = false;
      index.remove(this, indexedLabels());
    }
    return chunks.row.reclaim(workUnits);
  }

  @Override
  public void dropViews() {
    // Chunks are read through copies.
  }

  @Override
  public void verify() {
    chunks.row.verify();
    Samples samples = samples(0, Long.MAX_VALUE, false);
    long count = 0;
    long previous = -1;
    while (samples.next()) {
      Invariant.check(samples.timestamp > previous, "samples out of order");
      previous = samples.timestamp;
      count++;
    }
    Invariant.check(count == sampleCount, "samples miscounted");
    Invariant.check(
        samples.timestamp == lastTimestamp && Double.compare(samples.value, lastValue) == 0,
        "the last sample is not the one stored");
    for (Label label : indexedLabels()) {
      Invariant.check(index.with(label).contains(this) == indexed, "label missing from the index");
    }
  }
}
