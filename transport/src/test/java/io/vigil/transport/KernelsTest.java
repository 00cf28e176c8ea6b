package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Kernels;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the Vector API's kernels with the scalar ones, in JVMs that imitate other CPUs. */
@Tag("extended")
class KernelsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED",
        "--add-modules=jdk.incubator.vector -XX:MaxVectorSize=16"
      })
  void giveTheSameBits(String flags) throws Exception {
    List<String> command = new ArrayList<>(List.of(flags.split(" ")));
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // The child waits for the compiler, so that the later rounds run optimized code.
    command.addAll(
        List.of(
            "-XX:CompileCommand=BackgroundCompilation,*SimdKernels::*,false",
            "-cp",
            System.getProperty("java.class.path"),
            Comparison.class.getName()));
    Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(child.waitFor()).as(output).isZero();
  }

  @Test
  void areMissingWithoutAFlag() {
    assertThat(AdaptiveKernels.loadSimd()).isEmpty();
  }

  static final class Comparison {
    public static void main(String[] arguments) {
      Kernels simd = AdaptiveKernels.loadSimd().orElseThrow();
      Kernels scalar = Kernels.newScalar();
      Rng rng = new Rng(1);
      byte[] data = new byte[1 << 16];
      ByteBuffer floats = ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
      while (floats.hasRemaining()) {
        floats.putFloat((float) rng.nextDouble() - 0.5f);
      }
      // The largest products of bytes, and floats whose products underflow.
      Arrays.fill(data, 0, 8192, Byte.MIN_VALUE);
      for (int round = 0; round < 20_000; round++) {
        int a = 4 * rng.nextInt(15_000);
        int b = 4 * rng.nextInt(15_000);
        int bytes = rng.nextInt(1700);
        if (!results(simd, data, a, b, bytes).equals(results(scalar, data, a, b, bytes))) {
          throw new AssertionError("differs in round " + round);
        }
      }
    }

    private static List<Number> results(Kernels kernels, byte[] data, int a, int b, int bytes) {
      float[] sums = new float[Kernels.BATCH * Kernels.LANES];
      int[] offsets = {b, b + 4, b + 40, a};
      kernels.batch(
          bytes % 2 == 0,
          data,
          a,
          new byte[][] {data, data, data, data},
          offsets,
          bytes & -4,
          sums);
      return List.of(
          sums[0],
          sums[1],
          sums[2],
          sums[3],
          kernels.dot(data, a, data, b, bytes & -4),
          kernels.squaredDistance(data, a, data, b, bytes & -4),
          kernels.dotBytes(data, a, data, b, bytes));
    }
  }
}
