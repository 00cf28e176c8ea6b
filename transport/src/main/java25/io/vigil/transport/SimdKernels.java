package io.vigil.transport;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.LSHL;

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

  private static float products(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    FloatVector s0 = FloatVector.zero(FLOATS);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int i = 0; i < bytes; i += STRIDE_BYTES) {
      s0 = s0.add(floats(a, aAt + i).mul(floats(b, bAt + i)));
      s1 = s1.add(floats(a, aAt + i + 32).mul(floats(b, bAt + i + 32)));
      s2 = s2.add(floats(a, aAt + i + 64).mul(floats(b, bAt + i + 64)));
      s3 = s3.add(floats(a, aAt + i + 96).mul(floats(b, bAt + i + 96)));
    }
    // The order of reduceLanes is unspecified, and a helper that is not inlined would box the sum.
    FloatVector s = s0.add(s1).add(s2.add(s3));
    float low = (s.lane(0) + s.lane(1)) + (s.lane(2) + s.lane(3));
    return WIDE ? low + ((s.lane(4) + s.lane(5)) + (s.lane(6) + s.lane(7))) : low;
  }

  private static float squares(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    FloatVector s0 = FloatVector.zero(FLOATS);
    FloatVector s1 = s0;
    FloatVector s2 = s0;
    FloatVector s3 = s0;
    for (int i = 0; i < bytes; i += STRIDE_BYTES) {
      FloatVector d0 = floats(a, aAt + i).sub(floats(b, bAt + i));
      FloatVector d1 = floats(a, aAt + i + 32).sub(floats(b, bAt + i + 32));
      FloatVector d2 = floats(a, aAt + i + 64).sub(floats(b, bAt + i + 64));
      FloatVector d3 = floats(a, aAt + i + 96).sub(floats(b, bAt + i + 96));
      s0 = s0.add(d0.mul(d0));
      s1 = s1.add(d1.mul(d1));
      s2 = s2.add(d2.mul(d2));
      s3 = s3.add(d3.mul(d3));
    }
    FloatVector s = s0.add(s1).add(s2.add(s3));
    float low = (s.lane(0) + s.lane(1)) + (s.lane(2) + s.lane(3));
    return WIDE ? low + ((s.lane(4) + s.lane(5)) + (s.lane(6) + s.lane(7))) : low;
  }

  private static FloatVector floats(byte[] array, int at) {
    return ByteVector.fromArray(BYTES, array, at).reinterpretAsFloats();
  }

  /** Widens by shifts, which every vector size supports. Two products less one fit a short. */
  private static int byteProducts(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    IntVector sum = IntVector.zero(INTS);
    for (int i = 0; i < bytes; i += BYTES.length()) {
      ShortVector x = ByteVector.fromArray(BYTES, a, aAt + i).reinterpretAsShorts();
      ShortVector y = ByteVector.fromArray(BYTES, b, bAt + i).reinterpretAsShorts();
      ShortVector odd = x.lanewise(ASHR, 8).mul(y.lanewise(ASHR, 8));
      ShortVector even =
          x.lanewise(LSHL, 8).lanewise(ASHR, 8).mul(y.lanewise(LSHL, 8).lanewise(ASHR, 8));
      IntVector pairs = odd.add(even).sub((short) 1).reinterpretAsInts();
      sum = sum.add(pairs.lanewise(ASHR, 16).add(pairs.lanewise(LSHL, 16).lanewise(ASHR, 16)));
    }
    return sum.reduceLanes(ADD) + bytes / 2;
  }
}
