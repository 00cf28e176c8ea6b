package io.vigil.core.type.probabilistic;

/**
 * A stored t-digest. It takes memory only for the centroids that it has.
 *
 * <pre>
 *   [compression 8][min 8][max 8][merged weight 8][total weight 8][compressions 8][merged 8]
 *   then [mean 8][weight 8] for each centroid
 * </pre>
 *
 * <p>Estimates depend on when the buffer is merged, and Redis merges it whenever a digest is read.
 * Here only writes change the bytes, so that replicas stay identical. A read merges a copy and sets
 * {@link SketchStructure#queried}; the next TDIGEST.ADD then merges the buffer first, and tells
 * replicas to do so.
 */
final class TDigest {
  static final int HEADER_BYTES = 56;
  static final int CENTROID_BYTES = 16;

  /** The capacity that follows from it must fit Redis's 32-bit field. */
  static final long MAX_COMPRESSION = (Integer.MAX_VALUE - 10) / 6;

  private static final int COMPRESSION = 0;
  private static final int MIN = 8;
  private static final int MAX = 16;
  private static final int MERGED_WEIGHT = 24;
  private static final int TOTAL_WEIGHT = 32;
  private static final int COMPRESSIONS = 40;
  private static final int MERGED = 48;

  private final SketchBytes bytes;

  TDigest(SketchBytes bytes) {
    this.bytes = bytes;
  }

  static long size(long centroids) {
    return HEADER_BYTES + centroids * CENTROID_BYTES;
  }

  int centroids() {
    return (int) ((bytes.length() - HEADER_BYTES) / CENTROID_BYTES);
  }

  int merged() {
    return (int) bytes.getLong(MERGED);
  }

  double compression() {
    return bytes.getDouble(COMPRESSION);
  }

  double totalWeight() {
    return bytes.getDouble(TOTAL_WEIGHT);
  }

  double min() {
    return bytes.getDouble(MIN);
  }

  double max() {
    return bytes.getDouble(MAX);
  }

  /** Appends an observation to the buffer, which must have room. */
  void buffer(int index, double value) {
    bytes.putDouble(size(index), value);
    bytes.putDouble(size(index) + Double.BYTES, 1);
    bytes.putDouble(TOTAL_WEIGHT, totalWeight() + 1);
    bytes.putDouble(MIN, value < min() ? value : min());
    bytes.putDouble(MAX, value > max() ? value : max());
  }

  Centroids load() {
    Centroids digest = new Centroids(compression(), centroids());
    digest.min = min();
    digest.max = max();
    digest.mergedWeight = bytes.getDouble(MERGED_WEIGHT);
    digest.totalWeight = totalWeight();
    digest.compressions = bytes.getLong(COMPRESSIONS);
    digest.merged = merged();
    digest.size = centroids();
    for (int i = 0; i < digest.size; i++) {
      digest.means[i] = bytes.getDouble(size(i));
      digest.weights[i] = bytes.getDouble(size(i) + Double.BYTES);
    }
    return digest;
  }

  static void store(Sketch sketch, Centroids digest) {
    sketch.resize(size(digest.size));
    SketchBytes bytes = sketch.bytes;
    bytes.putDouble(COMPRESSION, digest.compression);
    bytes.putDouble(MIN, digest.min);
    bytes.putDouble(MAX, digest.max);
    bytes.putDouble(MERGED_WEIGHT, digest.mergedWeight);
    bytes.putDouble(TOTAL_WEIGHT, digest.totalWeight);
    bytes.putLong(COMPRESSIONS, digest.compressions);
    bytes.putLong(MERGED, digest.merged);
    for (int i = 0; i < digest.size; i++) {
      bytes.putDouble(size(i), digest.means[i]);
      bytes.putDouble(size(i) + Double.BYTES, digest.weights[i]);
    }
    sketch.structure().queried = false;
  }
}
