package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OutputBufferTest {
  private static byte[] bytes(Rng rng, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) rng.nextInt(256);
    }
    return bytes;
  }

  @Test
  void wideBlockServesOneLongReplyAtATime() {
    BlockPool pool = new BlockPool();
    pool.offerWideBlock();
    OutputBuffer first = new OutputBuffer(pool);
    OutputBuffer second = new OutputBuffer(pool);
    byte[] value = bytes(new Rng(1), 65_536);
    for (OutputBuffer buffer : List.of(first, second)) {
      buffer.expect(value.length);
      buffer.write(value);
    }
    byte[] wide = first.headArray();

    assertThat(first.blockCount()).isEqualTo(1);
    assertThat(second.blockCount()).isEqualTo(4);
    assertThat(take(first, value.length)).isEqualTo(value);
    assertThat(take(second, value.length)).isEqualTo(value);

    second.expect(value.length);
    second.write(value);
    assertThat(second.headArray()).isSameAs(wide);
  }

  @Test
  void fullBlocksMoveWithoutACopyAndEachPoolKeepsItsNumber() {
    BlockPool sourcePool = new BlockPool();
    BlockPool targetPool = new BlockPool();
    MemoryBudget budget = new MemoryBudget();
    OutputBuffer source = new OutputBuffer(sourcePool);
    OutputBuffer target = new OutputBuffer(targetPool);
    source.budget(budget);
    target.budget(budget);
    byte[] value = bytes(new Rng(2), 3 * OutputBuffer.BLOCK_BYTES + 100);
    source.write(value);
    byte[] first = source.headArray();

    source.moveTo(target, 10);
    source.moveTo(target);
    source.write(new byte[value.length]); // It must not reach the blocks that have moved.
    source.clear();

    assertThat(take(target, 10)).isEqualTo(Arrays.copyOf(value, 10));
    assertThat(target.headArray()).isSameAs(first);
    assertThat(take(target, value.length - 10))
        .isEqualTo(Arrays.copyOfRange(value, 10, value.length));
    assertThat(sourcePool.freeBlocks()).isEqualTo(4);
    assertThat(budget.chargedBytes()).isZero();
  }

  @Test
  void movedBlocksCountTowardTheBound() {
    OutputBuffer source = new OutputBuffer();
    OutputBuffer target = new OutputBuffer();
    target.bound(() -> 3 * OutputBuffer.BLOCK_BYTES);
    source.write(new byte[10 * OutputBuffer.BLOCK_BYTES]);
    source.moveTo(target);
    assertThat(target.isOverflown()).isTrue();
    assertThat(target.isEmpty()).isTrue();
    assertThat(target.droppedBytes()).isEqualTo(10 * OutputBuffer.BLOCK_BYTES);
  }

  @Test
  void aLongQueueGetsNoHalfEmptyBlocksFromMoves() {
    OutputBuffer target = new OutputBuffer();
    OutputBuffer source = target.newStaging();
    while (target.pendingBytes() < 10 * OutputBuffer.LARGE_FROM_BYTES) {
      source.write(new byte[OutputBuffer.BLOCK_BYTES + 1]);
      source.moveTo(target);
    }
    assertThat(target.heldBytes()).isLessThan(target.pendingBytes() / 4 * 5);
  }

  private static byte[] take(OutputBuffer buffer, int length) {
    byte[] out = new byte[length];
    assertThat(buffer.peek(out, 0, length)).isEqualTo(length);
    int slice = Math.min(length, buffer.headLength());
    for (int i = 0; i < slice; i++) {
      assertThat(buffer.headArray()[buffer.headOffset() + i]).isEqualTo(out[i]);
    }
    buffer.consume(length);
    return out;
  }

  /** Random writes, shared slices and gaps come out in order, whatever the sizes of the reads. */
  @Test
  @Tag("extended")
  void bytesComeOutInOrder() {
    for (int seed = 0; seed < 200; seed++) {
      Rng rng = new Rng(seed);
      BlockPool pool = new BlockPool(4);
      OutputBuffer buffer = new OutputBuffer(pool);
      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      int read = 0;
      for (int step = 0; step < 60; step++) {
        write(rng, buffer, expected);
        assertThat(buffer.pendingBytes()).isEqualTo(expected.size() - read);
        if (rng.nextInt(3) == 0 && !buffer.isEmpty()) {
          int length = 1 + rng.nextInt((int) Math.min(buffer.pendingBytes(), 70_000));
          byte[] part = take(buffer, length);
          assertThat(part)
              .isEqualTo(Arrays.copyOfRange(expected.toByteArray(), read, read + length));
          read += length;
        }
      }
      buffer.consume(buffer.pendingBytes());
      assertIdle(buffer);
    }
  }

  /**
   * What piles up goes into few large blocks, gaps and shared slices among it, and comes out whole.
   */
  @Test
  @Tag("extended")
  void aPileIsKeptInLargeBlocks() {
    Rng rng = new Rng(5);
    BlockPool pool = new BlockPool(4);
    OutputBuffer buffer = new OutputBuffer(pool);
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    byte[] part = bytes(rng, 300_000);
    while (expected.size() < 30_000_000) {
      OutputBuffer.Gap gap = rng.nextInt(10) == 0 ? buffer.gap() : null;
      if (gap != null) {
        buffer.fill(gap, new byte[] {1, 2, 3});
        expected.writeBytes(new byte[] {1, 2, 3});
      }
      buffer.write(part);
      expected.writeBytes(part);
    }
    assertThat(buffer.blockCount()).isLessThan(150);
    assertThat(buffer.heldBytes() - buffer.pendingBytes()).isLessThan(BlockPool.LARGE_BLOCK_BYTES);
    byte[] out = new byte[expected.size()];
    for (int at = 0; at < out.length; ) {
      byte[] next = take(buffer, Math.min(70_000, out.length - at));
      System.arraycopy(next, 0, out, at, next.length);
      at += next.length;
    }
    assertThat(out).isEqualTo(expected.toByteArray());
    assertIdle(buffer);
    buffer.write(part, 0, 100);
    assertThat(buffer.heldBytes()).isEqualTo(OutputBuffer.BLOCK_BYTES);
  }

  /** Clients that let much pile up one after the other do not each take fresh memory. */
  @Test
  void largeBlocksServeAgain() {
    BlockPool pool = new BlockPool(4);
    OutputBuffer first = new OutputBuffer(pool);
    first.write(new byte[3 * BlockPool.LARGE_BLOCK_BYTES]);
    byte[] kept = first.reserve(1);
    first.clear();
    OutputBuffer second = new OutputBuffer(pool);
    second.write(new byte[OutputBuffer.LARGE_FROM_BYTES]);
    assertThat(kept).hasSize(BlockPool.LARGE_BLOCK_BYTES).isSameAs(second.reserve(1));
    second.clear();
    pool.releaseLarge(); // They were in use just now,
    pool.releaseLarge(); // and then no more.
    second.write(new byte[OutputBuffer.LARGE_FROM_BYTES]);
    assertThat(kept).isNotSameAs(second.reserve(1));
  }

  private static void write(Rng rng, OutputBuffer buffer, ByteArrayOutputStream expected) {
    int kind = rng.nextInt(5);
    byte[] bytes = bytes(rng, kind == 0 ? rng.nextInt(50_000) : rng.nextInt(100));
    if (kind == 1) {
      buffer.writeShared(bytes, 0, bytes.length);
      expected.writeBytes(bytes);
    } else if (kind == 2) {
      List<OutputBuffer.Gap> gaps = new ArrayList<>();
      ByteArrayOutputStream inside = new ByteArrayOutputStream();
      for (int i = 0; i < 3; i++) {
        gaps.add(buffer.gap());
        byte[] more = bytes(rng, rng.nextInt(20_000));
        buffer.write(more);
        inside.writeBytes(bytes);
        inside.writeBytes(more);
      }
      for (OutputBuffer.Gap gap : gaps.reversed()) {
        buffer.fill(gap, bytes);
      }
      expected.writeBytes(inside.toByteArray());
    } else {
      buffer.write(bytes);
      expected.writeBytes(bytes);
    }
  }

  private static void assertIdle(OutputBuffer buffer) {
    assertThat(buffer.isEmpty()).isTrue();
    assertThat(buffer.heldBytes()).isZero();
    assertThat(buffer.blockCount()).isZero();
  }

  @Test
  void blocksGoBackToThePool() {
    BlockPool pool = new BlockPool(2);
    OutputBuffer first = new OutputBuffer(pool);
    OutputBuffer second = new OutputBuffer(pool);
    first.write(new byte[3 * OutputBuffer.BLOCK_BYTES]);
    assertThat(first.heldBytes()).isEqualTo(3L * OutputBuffer.BLOCK_BYTES);
    first.consume(first.pendingBytes());
    assertIdle(first);
    assertThat(pool.freeBlocks()).isEqualTo(2);
    second.write((byte) 1);
    assertThat(pool.freeBlocks()).isEqualTo(1);
    second.clear();
    assertIdle(second);
    assertThat(pool.freeBlocks()).isEqualTo(2);
  }

  @Test
  void blockCutByGapsGoesBackOnce() {
    BlockPool pool = new BlockPool(8);
    OutputBuffer buffer = new OutputBuffer(pool);
    buffer.write((byte) 'a');
    OutputBuffer.Gap one = buffer.gap();
    buffer.write((byte) 'b');
    OutputBuffer.Gap two = buffer.gap();
    buffer.write((byte) 'c');
    buffer.fill(two, new byte[] {'2'});
    buffer.fill(one, new byte[] {'1'});
    assertThat(take(buffer, 5)).containsExactly('a', '1', 'b', '2', 'c');
    assertThat(pool.freeBlocks()).isEqualTo(1);
    assertIdle(buffer);
  }

  @Test
  void fillAfterClearDoesNothing() {
    OutputBuffer buffer = new OutputBuffer();
    OutputBuffer.Gap gap = buffer.gap();
    buffer.clear();
    buffer.fill(gap, new byte[] {1});
    assertIdle(buffer);
  }

  @Test
  void discardingStaysEmpty() {
    OutputBuffer buffer = OutputBuffer.discarding();
    for (int i = 0; i < 10_000; i++) {
      buffer.write((byte) i);
      buffer.write(new byte[20_000]);
      buffer.writeShared(new byte[10], 0, 10);
      buffer.fill(buffer.gap(), new byte[] {1});
    }
    assertThat(buffer.pendingBytes()).isZero();
    assertThat(buffer.heldBytes()).isLessThanOrEqualTo(OutputBuffer.BLOCK_BYTES);
  }

  @Test
  void consumeBeyondTheEndIsAnError() {
    OutputBuffer buffer = new OutputBuffer();
    buffer.write((byte) 1);
    assertThatThrownBy(() -> buffer.consume(2)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void whatOverflowsMakesItsTargetOverflowUnlessThatForgetsAll() {
    OutputBuffer full = new OutputBuffer();
    full.bound(() -> 1);
    byte[] block = new byte[OutputBuffer.LARGE_FROM_BYTES];
    full.write(block);
    full.write(block);
    OutputBuffer target = new OutputBuffer();
    OutputBuffer discarding = OutputBuffer.discarding();
    full.moveTo(target);
    full.moveTo(discarding);
    assertThat(target.isOverflown()).isTrue();
    assertThat(discarding.isOverflown()).isFalse();
  }

  @Test
  void whatThereIsNoRoomForMakesItOverflow() {
    byte[] piece = new byte[100_000];
    OutputBuffer buffer = new OutputBuffer();
    buffer.bound(() -> 10_000_000);
    for (int i = 0; i < 50; i++) {
      buffer.write(piece);
    }
    assertThat(buffer.isOverflown()).isFalse();
    assertThat(buffer.pendingBytes()).isEqualTo(5_000_000);
    for (int i = 0; i < 100; i++) {
      buffer.write(piece);
    }
    assertThat(buffer.isOverflown()).isTrue();
    assertThat(buffer.pendingBytes()).isZero();
    buffer.write(piece);
    assertThat(buffer.isEmpty()).isTrue();
  }
}
