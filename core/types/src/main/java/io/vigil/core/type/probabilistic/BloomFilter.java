package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.structure.Murmur;
import java.util.ArrayList;
import java.util.List;

/**
 * A scalable Bloom filter: a chain of sub-filters, of which the newest takes new items.
 *
 * <pre>
 *   value  [items 8][newest 8][sub-filters 4][options 4][expansion 8] layer...
 *   layer  [previous 8][capacity 8][items 8][bits 8][hashes 4][power 4][error 8][bits per item 8]
 *          [bitmap bytes 8][reciprocal 8][bitmap, padded to 8]
 * </pre>
 */
final class BloomFilter {
  static final int HEADER_BYTES = 32;
  static final int LAYER_BYTES = 72;

  private static final long SEED = 0xc6a4a7935bd1e995L;

  private static final int ITEMS = 0;
  private static final int NEWEST = 8;
  private static final int LAYERS = 16;
  private static final int OPTIONS = 20;
  private static final int EXPANSION = 24;

  private static final int PREVIOUS = 0;
  private static final int CAPACITY = 8;
  private static final int LAYER_ITEMS = 16;
  private static final int BITS = 24;
  private static final int HASHES = 32;
  private static final int POWER = 36;
  private static final int ERROR = 40;
  private static final int BITS_PER_ITEM = 48;
  private static final int BITMAP_BYTES = 56;
  private static final int RECIPROCAL = 64;

  enum Outcome {
    ADDED,
    PRESENT,
    FULL
  }

  private final SketchBytes bytes;

  BloomFilter(SketchBytes bytes) {
    this.bytes = bytes;
  }

  static long size(BloomHeader header) {
    return HEADER_BYTES + header.layers().stream().mapToLong(BloomFilter::size).sum();
  }

  static long size(BloomLayer layer) {
    return LAYER_BYTES + (layer.bitmapBytes() + 7 & ~7L);
  }

  /** Initializes a value of zero bytes with the size of the header's filter. */
  void initialize(BloomHeader header) {
    initialize(header.items(), header.options(), header.expansion());
    long at = HEADER_BYTES;
    for (BloomLayer layer : header.layers()) {
      link(at, layer);
      at += size(layer);
    }
  }

  void initialize(long items, long options, long expansion) {
    bytes.putLong(ITEMS, items);
    bytes.putInt(OPTIONS, options);
    bytes.putLong(EXPANSION, expansion);
  }

  /** Makes the space at {@code at} the newest sub-filter. */
  void link(long at, BloomLayer layer) {
    bytes.putLong(at + PREVIOUS, newest());
    bytes.putLong(at + CAPACITY, layer.capacity());
    bytes.putLong(at + LAYER_ITEMS, layer.items());
    bytes.putLong(at + BITS, layer.bits());
    bytes.putInt(at + HASHES, layer.hashes());
    bytes.putInt(at + POWER, layer.power());
    bytes.putDouble(at + ERROR, layer.error());
    bytes.putDouble(at + BITS_PER_ITEM, layer.bitsPerItem());
    bytes.putLong(at + BITMAP_BYTES, layer.bitmapBytes());
    bytes.putLong(at + RECIPROCAL, Long.divideUnsigned(-1, modulus(at)));
    bytes.putLong(NEWEST, at);
    bytes.putInt(LAYERS, bytes.getInt(LAYERS) + 1L);
  }

  private BloomLayer layer(long at) {
    return new BloomLayer(
        bytes.getLong(at + CAPACITY),
        bytes.getDouble(at + ERROR),
        bytes.getInt(at + HASHES),
        bytes.getDouble(at + BITS_PER_ITEM),
        bytes.getLong(at + BITS),
        bytes.getInt(at + POWER),
        bytes.getLong(at + BITMAP_BYTES),
        bytes.getLong(at + LAYER_ITEMS));
  }

  BloomHeader header() {
    List<BloomLayer> layers = new ArrayList<>();
    for (long at = HEADER_BYTES; at < bytes.length(); at += size(Sequences.last(layers))) {
      layers.add(layer(at));
    }
    return new BloomHeader(items(), bytes.getInt(OPTIONS), bytes.getLong(EXPANSION), layers);
  }

  /** Where the bitmaps lie, oldest first. */
  List<FilterChunks.Span> bitmaps() {
    List<FilterChunks.Span> spans = new ArrayList<>();
    long at = HEADER_BYTES;
    for (BloomLayer layer : header().layers()) {
      spans.add(new FilterChunks.Span(at + LAYER_BYTES, layer.bitmapBytes()));
      at += size(layer);
    }
    return spans;
  }

  long items() {
    return bytes.getLong(ITEMS);
  }

  boolean scales() {
    return BloomHeader.scales(bytes.getInt(OPTIONS));
  }

  private long newest() {
    return bytes.getLong(NEWEST);
  }

  /** How many new items the newest sub-filter takes. */
  long vacancies() {
    long at = newest();
    return Math.max(0, bytes.getLong(at + CAPACITY) - bytes.getLong(at + LAYER_ITEMS));
  }

  /** The number of places that adding an item changes. */
  long writesPerItem() {
    return bytes.getInt(newest() + HASHES) + 2L;
  }

  /** The size of the sub-filters that so many new items would add. */
  long growthBytes(long newItems) {
    return scales()
        ? growthBytes(layer(newest()), bytes.getLong(EXPANSION), newItems - vacancies())
        : 0;
  }

  /** The size of the sub-filters after {@code newest} that hold {@code overflow} items. */
  static long growthBytes(BloomLayer newest, long expansion, long overflow) {
    long size = 0;
    BloomLayer layer = newest;
    for (long left = overflow; left > 0; left -= layer.capacity()) {
      layer = layer.next(expansion);
      if (layer == null) {
        break;
      }
      size += size(layer);
    }
    return size;
  }

  /**
   * Spends the steps of testing the arguments from {@code first} on. They are only counted if the
   * worst case exceeds the limit, since most tests end after a few bits of each sub-filter.
   */
  void spendOnTests(WorkLimit limit, Arguments words, int first) {
    long worst = 0;
    for (long at = newest(); at != 0; at = bytes.getLong(at + PREVIOUS)) {
      worst += steps(bytes.getInt(at + HASHES));
    }
    if (limit.covers(worst * (words.count() - first))) {
      return;
    }
    for (int i = first; i < words.count(); i++) {
      long hash = hash(words, i, SEED);
      long step = hash(words, i, hash);
      boolean found = false;
      for (long at = newest(); at != 0 && !found; at = bytes.getLong(at + PREVIOUS)) {
        int set = setProbes(at, hash, step);
        limit.spend(steps(set));
        found = set == bytes.getInt(at + HASHES);
      }
    }
  }

  /** The steps of adding so many new items, beyond {@link #spendOnTests}. */
  long additionSteps(long newItems) {
    long at = newest();
    long fitting = Math.min(newItems, vacancies());
    long steps = fitting * steps(bytes.getInt(at + HASHES));
    return fitting < newItems && scales()
        ? steps + growthSteps(layer(at), bytes.getLong(EXPANSION), newItems - fitting)
        : steps;
  }

  /** The same for {@code overflow} items in the sub-filters after {@code newest}. */
  static long growthSteps(BloomLayer newest, long expansion, long overflow) {
    long steps = 0;
    long left = overflow;
    BloomLayer layer = left > 0 ? newest.next(expansion) : null;
    for (int older = 1; left > 0 && layer != null; older++) {
      steps += Math.min(left, layer.capacity()) * (older + steps(layer.hashes()));
      left -= layer.capacity();
      layer = layer.next(expansion);
    }
    return steps;
  }

  /** The {@link WorkLimit} steps of probing so many bits of one sub-filter. */
  static long steps(long probes) {
    return 1 + probes / 2;
  }

  boolean contains(Arguments words, int index) {
    long first = hash(words, index, SEED);
    return contains(newest(), first, hash(words, index, first));
  }

  /** Adds an argument. {@code owner} holds this filter's bytes and may grow. */
  Outcome add(Sketch owner, Arguments words, int index) {
    long first = hash(words, index, SEED);
    long step = hash(words, index, first);
    long at = newest();
    boolean full = vacancies() == 0;
    if (contains(full ? at : bytes.getLong(at + PREVIOUS), first, step)) {
      return Outcome.PRESENT;
    }
    if (full) {
      if (!grow(owner)) {
        return Outcome.FULL;
      }
      at = newest();
    }
    int hashes = bytes.getInt(at + HASHES);
    long reciprocal = bytes.getLong(at + RECIPROCAL);
    if (!bytes.setBits(at + LAYER_BYTES, hashes, first, step, modulus(at), reciprocal)) {
      return Outcome.PRESENT;
    }
    bytes.putLong(at + LAYER_ITEMS, bytes.getLong(at + LAYER_ITEMS) + 1);
    bytes.putLong(ITEMS, items() + 1);
    return Outcome.ADDED;
  }

  private boolean grow(Sketch owner) {
    boolean mayGrow = scales() && bytes.getInt(LAYERS) < BloomHeader.MAX_LAYERS;
    BloomLayer next = mayGrow ? layer(newest()).next(bytes.getLong(EXPANSION)) : null;
    if (next != null) {
      link(owner.append(size(next)), next);
    }
    return next != null;
  }

  /** Tests the sub-filter at {@code from} and the older ones. */
  private boolean contains(long from, long first, long step) {
    for (long at = from; at != 0; at = bytes.getLong(at + PREVIOUS)) {
      if (setProbes(at, first, step) == bytes.getInt(at + HASHES)) {
        return true;
      }
    }
    return false;
  }

  /** How many of an item's bits are set in a sub-filter before the first that is not. */
  private int setProbes(long at, long first, long step) {
    long modulus = modulus(at);
    long reciprocal = bytes.getLong(at + RECIPROCAL);
    int hashes = bytes.getInt(at + HASHES);
    long probe = first;
    for (int set = 0; set < hashes; set++, probe += step) {
      long bit = SketchBytes.remainder(probe, modulus, reciprocal);
      if ((bytes.getByte(at + LAYER_BYTES + (bit >>> 3)) & 1 << (bit & 7)) == 0) {
        return set;
      }
    }
    return hashes;
  }

  private long modulus(long at) {
    int power = bytes.getInt(at + POWER);
    return power == 0 ? bytes.getLong(at + BITS) : 1L << power;
  }

  private static long hash(Arguments words, int index, long seed) {
    return Murmur.hash64A(words.array(index), words.offset(index), words.length(index), seed);
  }
}
