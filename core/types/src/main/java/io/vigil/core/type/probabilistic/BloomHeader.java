package io.vigil.core.type.probabilistic;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** All of a Bloom filter but its bitmaps: the first chunk of BF.SCANDUMP. */
record BloomHeader(long items, long options, long expansion, List<BloomLayer> layers) {
  /** Each sub-filter halves the error rate, which a double allows fewer times than this. */
  static final int MAX_LAYERS = 1100;

  private static final int EXACT_SIZE = 1;
  private static final int WIDE_HASH = 4;
  private static final int NOT_SCALING = 8;
  private static final int FIXED_BYTES = 20;
  private static final double MAX_ERROR = 0.25;

  /** An empty filter. */
  static BloomHeader sized(long capacity, double error, long expansion, boolean scales) {
    double capped = Math.min(error, MAX_ERROR);
    double first = Math.max(scales ? capped / 2 : capped, Double.MIN_VALUE);
    int options = EXACT_SIZE | WIDE_HASH | (scales ? 0 : NOT_SCALING);
    return new BloomHeader(0, options, expansion, List.of(BloomLayer.sized(capacity, first)));
  }

  static boolean scales(long options) {
    return (options & NOT_SCALING) == 0;
  }

  /** Filters from before 64-bit hashing are refused: they would give wrong answers. */
  static boolean isValid(long items, long layers, long options, long expansion) {
    return items >= 0
        && layers > 0
        && layers <= MAX_LAYERS
        && (options & WIDE_HASH) != 0
        && options >>> 4 == 0
        && expansion >= (scales(options) ? 1 : 0)
        && expansion <= Integer.MAX_VALUE;
  }

  /** Returns null for an invalid header. */
  static BloomHeader parse(byte[] array, int offset, int length) {
    if (length < FIXED_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(array, offset, length).order(ByteOrder.LITTLE_ENDIAN);
    long items = in.getLong();
    int count = in.getInt();
    BloomHeader header = new BloomHeader(items, in.getInt(), in.getInt(), new ArrayList<>());
    if (!isValid(items, count, header.options, header.expansion)
        || in.remaining() != count * BloomLayer.DUMP_BYTES) {
      return null;
    }
    while (in.hasRemaining()) {
      header.layers.add(BloomLayer.read(in));
    }
    return header.isConsistent() ? header : null;
  }

  boolean isConsistent() {
    return layers.stream().allMatch(BloomLayer::isValid)
        && layers.stream().mapToLong(BloomLayer::items).sum() == items;
  }

  byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + layers.size() * BloomLayer.DUMP_BYTES);
    out.order(ByteOrder.LITTLE_ENDIAN).putLong(items).putInt(layers.size());
    out.putInt((int) options).putInt((int) expansion);
    layers.forEach(layer -> layer.write(out));
    return out.array();
  }
}
