package io.vigil.core.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.BlockPool;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.Rng;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class BlockQueueTest {
  private final BlockPool pool = new BlockPool();
  private final OutputBuffer output = new OutputBuffer(pool);
  private final BlockQueue queue = new BlockQueue(() -> output);

  private static byte[] take(OutputBuffer buffer) {
    byte[] bytes = new byte[(int) buffer.pendingBytes()];
    buffer.consume(buffer.peek(bytes, 0, bytes.length));
    return bytes;
  }

  @Test
  void itHoldsWhatAByteQueueWould() {
    Rng rng = new Rng(1);
    byte[] source = new byte[100_000];
    for (int i = 0; i < source.length; i++) {
      source[i] = (byte) rng.nextInt(256);
    }
    ByteQueue model = new ByteQueue();
    for (int step = 0; step < 2_000; step++) {
      change(rng, source, model);
      assertThat(queue.start()).isEqualTo(model.start());
      assertThat(queue.end()).isEqualTo(model.end());
      int skipped = rng.nextInt(model.size() + 1);
      ByteQueue copy = new ByteQueue();
      queue.copyTo(copy, queue.start() + skipped);
      byte[] expected = Arrays.copyOfRange(model.copy(), skipped, model.size());
      assertThat(Arrays.mismatch(copy.copy(), expected)).isEqualTo(-1);
    }
  }

  private void change(Rng rng, byte[] source, ByteQueue model) {
    int offset = rng.nextInt(50_000);
    int length = rng.nextInt(rng.nextInt(2) == 0 ? 100 : 50_000);
    switch (rng.nextInt(10)) {
      case 0, 1, 2 -> {
        queue.append(source, offset, length);
        model.append(source, offset, length);
      }
      case 3, 4 -> {
        output.write(source);
        queue.append(output, offset, length);
        output.clear();
        model.append(source, offset, length);
      }
      case 5, 6 -> {
        queue.dropTo(queue.start() + length - 10);
        model.dropTo(model.start() + length - 10);
      }
      case 7 -> {
        queue.moveTo(output);
        assertThat(Arrays.mismatch(take(output), model.copy())).isEqualTo(-1);
        model.dropTo(model.end());
      }
      case 8 -> {
        queue.restartAt(offset);
        model.restartAt(offset);
      }
      default -> queue.release();
    }
  }

  @Test
  void onlyLongContentsTakeBlocksAndTheyReturnToThePool() {
    queue.append(new byte[100], 0, 100);
    assertThat(queue.heapBytes()).isLessThan(200);
    byte[] rest = new byte[10 * OutputBuffer.BLOCK_BYTES - 100];
    queue.append(rest, 0, rest.length);
    assertThat(queue.heapBytes()).isGreaterThanOrEqualTo(queue.size());
    queue.dropTo(queue.end());
    assertThat(pool.freeBlocks()).isEqualTo(10);
    queue.release();
    assertThat(queue.heapBytes()).isZero();
  }
}
