package io.vigil.transport;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;

import io.vigil.core.env.Kernels;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * The kernels on the Vector API. An accumulator has eight lanes on every CPU, so one with 128-bit
 * registers makes two passes. The loops have no other branch, because a deoptimization would make
 * them hundreds of times slower for a while.
 */
final class SimdKernels implements Kernels {
  private static final boolean WIDE = ByteVector.SPECIES_PREFERRED.length() >= 32;
  private static final VectorSpecies<Byte> BYTES =
      WIDE ? ByteVector.SPECIES_256 : ByteVector.SPECIES_128;
  private static final VectorSpecies<Float> FLOATS = BYTES.withLanes(float.class);
  private static final VectorSpecies<Integer> INTS = BYTES.withLanes(int.class);

  @Override
  public float dot(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int whole = bytes & -STRIDE_BYTES;
    float sum = products(a, aAt, b, bAt, whole);
    if (!WIDE) {
      sum += products(a, aAt + 16, b, bAt + 16, whole);
    }
    return whole == bytes ? sum : sum + SCALAR.dot(a, aAt + whole, b, bAt + whole, bytes - whole);
  }

  @Override
  public float squaredDistance(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int whole = bytes & -STRIDE_BYTES;
    float sum = squares(a, aAt, b, bAt, whole);
    if (!WIDE) {
      sum += squares(a, aAt + 16, b, bAt + 16, whole);
    }
    return whole == bytes
        ? sum
        : sum + SCALAR.squaredDistance(a, aAt + whole, b, bAt + whole, bytes - whole);
  }

  @Override
  public int dotBytes(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    int whole = bytes & -BYTES.length();
    int sum = byteProducts(a, aAt, b, bAt, whole);
    return whole == bytes
        ? sum
        : sum + SCALAR.dotBytes(a, aAt + whole, b, bAt + whole, bytes - whole);
  }

  @Override
  public void batch(
      boolean squared, byte[] a, int aAt, byte[][] b, int[] bAt, int bytes, float[] sums) {
    int whole = bytes & -STRIDE_BYTES;
    for (int lane = 0; lane < LANES; lane += FLOATS.length()) {
      if (squared) {
        batchSquares(a, aAt, b, bAt, whole, lane, sums);
      } else {
        batchProducts(a, aAt, b, bAt, whole, lane, sums);
      }
    }
    for (int i = 0; i < BATCH; i++) {
      sums[i] = fourLanes(sums, i * LANES) + fourLanes(sums, i * LANES + 4);
      if (whole < bytes) {
        sums[i] +=
            squared
                ? SCALAR.squaredDistance(a, aAt + whole, b[i], bAt[i] + whole, bytes - whole)
                : SCALAR.dot(a, aAt + whole, b[i], bAt[i] + whole, bytes - whole);
      }
    }
  }

  private static float fourLanes(float[] lanes, int at) {
    return (lanes[at] + lanes[at + 1]) + (lanes[at + 2] + lanes[at + 3]);
  }

  private static float products(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    FloatVector s = FloatVector.zero(FLOATS);
    for (int i = 0; i < bytes; i += STRIDE_BYTES) {
      s = s.add(floats(a, aAt + i).mul(floats(b, bAt + i)));
    }
    // The order of reduceLanes is unspecified, and a helper that is not inlined would box the sum.
    float low = (s.lane(0) + s.lane(1)) + (s.lane(2) + s.lane(3));
    return WIDE ? low + ((s.lane(4) + s.lane(5)) + (s.lane(6) + s.lane(7))) : low;
  }

  private static float squares(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    FloatVector s = FloatVector.zero(FLOATS);
    for (int i = 0; i < bytes; i += STRIDE_BYTES) {
      FloatVector d = floats(a, aAt + i).sub(floats(b, bAt + i));
      s = s.add(d.mul(d));
    }
    float low = (s.lane(0) + s.lane(1)) + (s.lane(2) + s.lane(3));
    return WIDE ? low + ((s.lane(4) + s.lane(5)) + (s.lane(6) + s.lane(7))) : low;
  }

  private static void batchProducts(
      byte[] a, int aAt, byte[][] b, int[] bAt, int bytes, int lane, float[] lanes) {
    FloatVector s0 = FloatVector.zero(FLOATS);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int i = lane * Float.BYTES; i < bytes; i += STRIDE_BYTES) {
      FloatVector x = floats(a, aAt + i);
      s0 = s0.add(x.mul(floats(b[0], bAt[0] + i)));
      s1 = s1.add(x.mul(floats(b[1], bAt[1] + i)));
      s2 = s2.add(x.mul(floats(b[2], bAt[2] + i)));
      s3 = s3.add(x.mul(floats(b[3], bAt[3] + i)));
    }
    s0.intoArray(lanes, lane);
    s1.intoArray(lanes, lane + LANES);
    s2.intoArray(lanes, lane + 2 * LANES);
    s3.intoArray(lanes, lane + 3 * LANES);
  }

  private static void batchSquares(
      byte[] a, int aAt, byte[][] b, int[] bAt, int bytes, int lane, float[] lanes) {
    FloatVector s0 = FloatVector.zero(FLOATS);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int i = lane * Float.BYTES; i < bytes; i += STRIDE_BYTES) {
      FloatVector x = floats(a, aAt + i);
      FloatVector d0 = x.sub(floats(b[0], bAt[0] + i));
      FloatVector d1 = x.sub(floats(b[1], bAt[1] + i));
      FloatVector d2 = x.sub(floats(b[2], bAt[2] + i));
      FloatVector d3 = x.sub(floats(b[3], bAt[3] + i));
      s0 = s0.add(d0.mul(d0));
      s1 = s1.add(d1.mul(d1));
      s2 = s2.add(d2.mul(d2));
      s3 = s3.add(d3.mul(d3));
    }
    s0.intoArray(lanes, lane);
    s1.intoArray(lanes, lane + LANES);
    s2.intoArray(lanes, lane + 2 * LANES);
    s3.intoArray(lanes, lane + 3 * LANES);
  }

  private static FloatVector floats(byte[] array, int at) {
    return ByteVector.fromArray(BYTES, array, at).reinterpretAsFloats();
  }

  /**
   * Widens by shifts, which every vector size supports. With a bias, the sum of two products is an
   * unsigned short; two of those are accumulated as one int and separated at the end.
   */
  private static int byteProducts(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    IntVector both = IntVector.zero(INTS);
    IntVector upper = both;
    for (int i = 0; i < bytes; i += BYTES.length()) {
      ShortVector x = ByteVector.fromArray(BYTES, a, aAt + i).reinterpretAsShorts();
      ShortVector y = ByteVector.fromArray(BYTES, b, bAt + i).reinterpretAsShorts();
      ShortVector odd = x.lanewise(ASHR, 8).mul(y.lanewise(ASHR, 8));
      ShortVector even =
          x.lanewise(LSHL, 8).lanewise(ASHR, 8).mul(y.lanewise(LSHL, 8).lanewise(ASHR, 8));
      IntVector pairs = odd.add(even).add(Short.MAX_VALUE).reinterpretAsInts();
      both = both.add(pairs);
      upper = upper.add(pairs.lanewise(LSHR, 16));
    }
    return both.sub(upper.lanewise(LSHL, 16)).add(upper).reduceLanes(ADD)
        - bytes / 2 * Short.MAX_VALUE;
  }
}
