package io.vigil.core.vector;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.env.Kernels;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Rows;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.DoubleBuffer;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** The vectors of a graph by node, and the distances between them. */
final class Vectors {
  /** Long vectors are cut into segments of a size for which the allocator wastes nothing. */
  private static final int SEGMENT_BYTES = 3072;

  private static final int PREFETCH_BYTES = 800;
  private static final int CACHE_LINE_BYTES = 64;

  private static final VarHandle FLOAT =
      MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final Pages pages;
  private final Kernels kernels;
  private final int dimension;
  private final Metric metric;
  private final Encoding encoding;
  private final int componentBytes;
  private final Rows[] segments;
  private long distances;

  /** Keeps the compiler from removing the reads that prefetch. */
  int prefetched;

  Vectors(Allocator allocator, Kernels kernels, int dimension, Metric metric, Encoding encoding) {
    this.pages = allocator.pages();
    this.kernels = kernels;
    this.dimension = dimension;
    this.metric = metric;
    this.encoding = encoding;
    this.componentBytes = encoding.componentBytes(dimension);
    this.segments = new Rows[Arithmetic.ceilDiv(componentBytes, SEGMENT_BYTES)];
    Arrays.setAll(segments, i -> new Rows(allocator, rowBytes(i)));
  }

  /** The same vectors in rows that are derived from these: a copy or a view. */
  Vectors derive(Allocator allocator, UnaryOperator<Rows> how) {
    Vectors derived = new Vectors(allocator, kernels, dimension, metric, encoding);
    Arrays.setAll(derived.segments, i -> how.apply(segments[i]));
    return derived;
  }

  List<Rows> rows() {
    return Arrays.asList(segments);
  }

  private int rowBytes(int segment) {
    return segment < segments.length - 1
        ? SEGMENT_BYTES
        : encoding.bytes(dimension) - segment * SEGMENT_BYTES;
  }

  Probe encode(byte[] components) {
    byte[] bytes = Arrays.copyOf(components, encoding.bytes(dimension));
    if (metric == Metric.COSINE) {
      ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      if (encoding.keepsNorm()) {
        buffer.putDouble(componentBytes, kernel(bytes, 0, bytes, 0, componentBytes));
      } else if (encoding == Encoding.FLOAT64) {
        normalize(buffer.asDoubleBuffer());
      } else {
        normalize(buffer.asFloatBuffer());
      }
    }
    return new Probe(bytes);
  }

  private void normalize(FloatBuffer components) {
    // A load runs this before it is optimized, when only a bulk copy is fast.
    float[] vector = new float[dimension];
    components.get(0, vector);
    double squares = 0;
    for (float component : vector) {
      squares += (double) component * component;
    }
    double scale = squares == 0 ? 1 : 1 / Math.sqrt(squares);
    for (int i = 0; i < dimension; i++) {
      vector[i] = (float) (vector[i] * scale);
    }
    components.put(0, vector);
  }

  /** Divides by the largest component first, because its square could overflow. */
  private void normalize(DoubleBuffer components) {
    double largest = 0;
    for (int i = 0; i < dimension; i++) {
      largest = Math.max(largest, Math.abs(components.get(i)));
    }
    double squares = 0;
    for (int i = 0; largest > 0 && i < dimension; i++) {
      double scaled = components.get(i) / largest;
      squares += scaled * scaled;
    }
    for (int i = 0; largest > 0 && i < dimension; i++) {
      components.put(i, components.get(i) / largest / Math.sqrt(squares));
    }
  }

  void addZero() {
    for (Rows segment : segments) {
      segment.add(0);
    }
  }

  void remove(int node) {
    for (Rows segment : segments) {
      segment.remove(node);
    }
  }

  void swap(int one, int other) {
    Probe vector = get(one);
    set(one, get(other));
    set(other, vector);
  }

  void set(int node, Probe vector) {
    for (int i = 0; i < segments.length; i++) {
      pages.copyIn(vector.bytes(), i * SEGMENT_BYTES, segments[i].writable(node), rowBytes(i));
    }
  }

  Probe get(int node) {
    byte[] bytes = new byte[encoding.bytes(dimension)];
    for (int i = 0; i < segments.length; i++) {
      pages.copyOut(segments[i].address(node), bytes, i * SEGMENT_BYTES, rowBytes(i));
    }
    return new Probe(bytes);
  }

  boolean holds(int node, Probe vector) {
    for (int i = 0; i < segments.length; i++) {
      if (!pages.equal(segments[i].address(node), vector.bytes(), i * SEGMENT_BYTES, rowBytes(i))) {
        return false;
      }
    }
    return true;
  }

  boolean areTwins(int one, int other) {
    for (int i = 0; i < segments.length; i++) {
      long at = segments[i].address(other);
      if (!pages.equal(segments[i].address(one), pages.array(at), Pages.index(at), rowBytes(i))) {
        return false;
      }
    }
    return true;
  }

  long distances() {
    return distances;
  }

  /** A cautious estimate that is the same on every machine. */
  int nanosPerDistance() {
    return 100 + (encoding.keepsNorm() ? dimension * Float.BYTES : componentBytes) / 3;
  }

  /**
   * Reads each vector's cache lines, so that the misses overlap. For a long one the first line is
   * enough: the CPU fetches the others faster by itself.
   */
  private void prefetch(int[] nodes, int count) {
    int last = rowBytes(0) <= PREFETCH_BYTES ? rowBytes(0) - 1 : 0;
    int sum = 0;
    for (int i = 0; i < count; i++) {
      long address = segments[0].address(nodes[i]);
      byte[] page = pages.array(address);
      for (int offset = 0; offset < last; offset += CACHE_LINE_BYTES) {
        sum += page[Pages.index(address) + offset];
      }
      sum += page[Pages.index(address) + last];
    }
    prefetched = sum;
  }

  /** Without a branch on any result in between, the CPU overlaps one distance with the next. */
  void measure(Probe probe, int[] nodes, int count, float[] into, Batch batch) {
    // A batch of long floats overlaps its cache misses by itself.
    if (encoding != Encoding.FLOAT32 || componentBytes <= PREFETCH_BYTES) {
      prefetch(nodes, count);
    }
    if (encoding == Encoding.Q8 && segments.length == 1) {
      measureQuantized(probe.bytes(), nodes, count, into);
      return;
    }
    int i = 0;
    if (encoding == Encoding.FLOAT32 && componentBytes >= CACHE_LINE_BYTES) {
      for (; i < count - 1; i += Kernels.BATCH) {
        measureBatch(probe, nodes, i, Math.min(Kernels.BATCH, count - i), into, batch);
      }
    }
    for (; i < count; i++) {
      into[i] = (float) distance(probe, nodes[i]);
    }
  }

  /**
   * The default of vector sets, whose kernel is so short that finding each row twice would show.
   */
  private void measureQuantized(byte[] probe, int[] nodes, int count, float[] into) {
    float range = (float) FLOAT.get(probe, dimension);
    for (int i = 0; i < count; i++) {
      long address = segments[0].address(nodes[i]);
      byte[] page = pages.array(address);
      int at = Pages.index(address);
      into[i] =
          quantizedDistance(
              (float) kernels.dotBytes(probe, 0, page, at, dimension),
              range,
              (float) FLOAT.get(page, at + dimension));
    }
    distances += count;
  }

  /** Working space for {@link #measure}. It refers to pages, so it must not outlive a search. */
  static final class Batch {
    private final byte[][] arrays = new byte[Kernels.BATCH][];
    private final int[] offsets = new int[Kernels.BATCH];
    private final float[] partials = new float[Kernels.BATCH * Kernels.LANES];
    private final double[] sums = new double[Kernels.BATCH];
  }

  /** A short batch repeats its last node. */
  private void measureBatch(
      Probe probe, int[] nodes, int from, int count, float[] into, Batch batch) {
    for (int segment = 0; segment < segments.length; segment++) {
      for (int i = 0; i < Kernels.BATCH; i++) {
        long address = segments[segment].address(nodes[from + Math.min(i, count - 1)]);
        batch.arrays[i] = pages.array(address);
        batch.offsets[i] = Pages.index(address);
      }
      kernels.batch(
          metric == Metric.L2,
          probe.bytes(),
          segment * SEGMENT_BYTES,
          batch.arrays,
          batch.offsets,
          rowBytes(segment),
          batch.partials);
      for (int i = 0; i < Kernels.BATCH; i++) {
        batch.sums[i] = (segment == 0 ? 0 : batch.sums[i]) + batch.partials[i];
      }
    }
    for (int i = 0; i < count; i++) {
      into[from + i] = (float) finish(batch.sums[i], 0, nodes[from + i]);
    }
  }

  double distance(Probe probe, int node) {
    double sum = partial(probe.bytes(), 0, 0, node);
    for (int i = 1; i < segments.length; i++) {
      sum += partial(probe.bytes(), i * SEGMENT_BYTES, i, node);
    }
    return finish(sum, trailer(probe.bytes(), componentBytes), node);
  }

  float distance(int one, int other) {
    double sum = 0;
    for (int i = 0; i < segments.length; i++) {
      long address = segments[i].address(one);
      sum += partial(pages.array(address), Pages.index(address), i, other);
    }
    return (float) finish(sum, encoding == Encoding.FLOAT32 ? 0 : trailer(one), other);
  }

  private double partial(byte[] a, int aAt, int segment, int node) {
    long address = segments[segment].address(node);
    int bytes = Math.min(SEGMENT_BYTES, componentBytes - segment * SEGMENT_BYTES);
    return kernel(a, aAt, pages.array(address), Pages.index(address), bytes);
  }

  private double kernel(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    if (encoding == Encoding.FLOAT32) {
      return metric == Metric.L2
          ? kernels.squaredDistance(a, aAt, b, bAt, bytes)
          : kernels.dot(a, aAt, b, bAt, bytes);
    }
    if (encoding == Encoding.Q8) {
      return kernels.dotBytes(a, aAt, b, bAt, bytes);
    }
    return encoding == Encoding.BINARY
        ? differingBits(a, aAt, b, bAt, bytes)
        : FieldKernels.sum(encoding, metric == Metric.L2, a, aAt, b, bAt, bytes);
  }

  private static int differingBits(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int count = 0;
    for (int i = 0; i < bytes; i += Long.BYTES) {
      count += Long.bitCount((long) LONG.get(a, aAt + i) ^ (long) LONG.get(b, bAt + i));
    }
    return count;
  }

  /** Only FLOAT64 has more than a float's precision. */
  private double finish(double sum, double otherTrailer, int node) {
    distances++;
    double distance;
    if (encoding == Encoding.Q8) {
      return quantizedDistance((float) sum, (float) otherTrailer, (float) trailer(node));
    } else if (encoding == Encoding.BINARY) {
      distance = (float) sum * 2 / dimension;
    } else if (encoding == Encoding.FLOAT64) {
      distance = metric == Metric.L2 ? sum : 1 - sum;
    } else if (metric == Metric.COSINE && encoding.keepsNorm()) {
      distance = sum == 0 ? 1 : (float) (1 - sum / Math.sqrt(otherTrailer * trailer(node)));
    } else {
      distance = metric == Metric.L2 ? (float) sum : 1 - (float) sum;
    }
    return Double.isNaN(distance) ? Double.POSITIVE_INFINITY : distance;
  }

  private static float quantizedDistance(float dot, float range, float otherRange) {
    float cosine = dot * (range / 127 * (otherRange / 127));
    if (Float.isNaN(cosine)) {
      return Float.POSITIVE_INFINITY;
    }
    return cosine > 1 ? 0 : cosine < -1 ? 2 : 1 - cosine;
  }

  private double trailer(int node) {
    int last = segments.length - 1;
    long address = segments[last].address(node);
    return trailer(
        pages.array(address), Pages.index(address) + componentBytes - last * SEGMENT_BYTES);
  }

  /** The number that follows the components, or 0 if there is none. */
  private double trailer(byte[] bytes, int at) {
    if (encoding == Encoding.Q8) {
      return (float) FLOAT.get(bytes, at);
    }
    return encoding.keepsNorm() ? Double.longBitsToDouble((long) LONG.get(bytes, at)) : 0;
  }
}
