package io.vigil.transport;

import io.vigil.core.env.Kernels;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts with the scalar kernels, and switches each to the Vector API once it is in demand and a
 * background thread has seen it run faster. Until the optimizing compiler is done with it, or
 * without that compiler, the Vector API is far slower. The results do not change.
 */
final class AdaptiveKernels implements Kernels {
  private static final String MODULE = "jdk.incubator.vector";

  /** Less use than this does not repay loading and compiling. */
  private static final long DEMAND_BYTES = 16 << 20;

  /** The trial takes a minute at most: a busy machine compiles late. */
  private static final int ROUNDS = 250;

  private final ThreadLocal<Kernels> scalars = ThreadLocal.withInitial(Kernels::newScalar);
  private final Choice dot = new Choice((k, a, bytes) -> k.dot(a, 0, a, 64, bytes));
  private final Choice squares = new Choice((k, a, bytes) -> k.squaredDistance(a, 0, a, 64, bytes));
  private final Choice dotBytes = new Choice((k, a, bytes) -> k.dotBytes(a, 0, a, 64, bytes));
  private final Choice dotBatch = new Choice((k, a, bytes) -> sampleBatch(k, false, a, bytes));
  private final Choice squaresBatch = new Choice((k, a, bytes) -> sampleBatch(k, true, a, bytes));

  private static float sampleBatch(Kernels kernels, boolean squared, byte[] a, int bytes) {
    float[] sums = new float[BATCH * LANES];
    kernels.batch(squared, a, 0, new byte[][] {a, a, a, a}, new int[BATCH], bytes, sums);
    return sums[0];
  }

  private interface Sample {
    double run(Kernels kernels, byte[] array, int bytes);
  }

  private final class Choice {
    private final Sample sample;
    private volatile Kernels faster;
    private long demand;

    /** Keeps the compiler from removing the trial's calls. */
    @SuppressWarnings("UnusedVariable")
    private double sink;

    Choice(Sample sample) {
      this.sample = sample;
    }

    Kernels scalar(int bytes) {
      if (demand < DEMAND_BYTES && demand + bytes >= DEMAND_BYTES) {
        Daemons.start("vigil-kernels", () -> loadSimd().ifPresent(this::tryOut));
      }
      demand += bytes;
      return scalars.get();
    }

    private void tryOut(Kernels simd) {
      long scalarNanos = Long.MAX_VALUE;
      for (int round = 0; round < ROUNDS; round++) {
        scalarNanos = Math.min(scalarNanos, time(scalars.get()));
        if (time(simd) < scalarNanos && round > 10) {
          faster = simd;
          return;
        }
        LockSupport.parkNanos(10_000L * round * round);
      }
    }

    /** Some lengths are odd or short, so that the compiled code covers every branch. */
    private long time(Kernels kernels) {
      byte[] array = new byte[2048];
      long start = System.nanoTime();
      for (int i = 0; i < 400; i++) {
        sink += sample.run(kernels, array, i < 40 ? 12 * i : 384 << i % 3);
      }
      return System.nanoTime() - start;
    }
  }

  /**
   * The Vector API's kernels, if the JVM has the module or lets it be loaded now. The launcher does
   * the latter, because {@code --add-modules} would print a warning and slow down every start.
   */
  static Optional<Kernels> loadSimd() {
    if (ByteOrder.nativeOrder() != ByteOrder.LITTLE_ENDIAN) {
      return Optional.empty();
    }
    try {
      if (ModuleLayer.boot().findModule(MODULE).isEmpty()) {
        Class.forName("jdk.internal.module.Modules")
            .getMethod("loadModule", String.class)
            .invoke(null, MODULE);
      }
      return Optional.of(
          Class.forName(AdaptiveKernels.class.getPackageName() + ".SimdKernels")
              .asSubclass(Kernels.class)
              .getDeclaredConstructor()
              .newInstance());
    } catch (ReflectiveOperationException | LinkageError unavailable) {
      return Optional.empty();
    }
  }

  @Override
  public float dot(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    Kernels simd = dot.faster;
    return simd != null
        ? simd.dot(a, aAt, b, bAt, bytes)
        : dot.scalar(bytes).dot(a, aAt, b, bAt, bytes);
  }

  @Override
  public float squaredDistance(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    Kernels simd = squares.faster;
    return simd != null
        ? simd.squaredDistance(a, aAt, b, bAt, bytes)
        : squares.scalar(bytes).squaredDistance(a, aAt, b, bAt, bytes);
  }

  @Override
  public void batch(
      boolean squared, byte[] a, int aAt, byte[][] b, int[] bAt, int bytes, float[] sums) {
    Choice choice = squared ? squaresBatch : dotBatch;
    Kernels simd = choice.faster;
    (simd != null ? simd : choice.scalar(BATCH * bytes))
        .batch(squared, a, aAt, b, bAt, bytes, sums);
  }

  @Override
  public int dotBytes(byte[] a, int aAt, byte[] b, int bAt, int bytes) {
    Kernels simd = dotBytes.faster;
    return simd != null
        ? simd.dotBytes(a, aAt, b, bAt, bytes)
        : dotBytes.scalar(bytes).dotBytes(a, aAt, b, bAt, bytes);
  }
}
