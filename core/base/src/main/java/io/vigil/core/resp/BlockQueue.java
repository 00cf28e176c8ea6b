package io.vigil.core.resp;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.OutputBuffer;
import java.util.function.Supplier;

/**
 * A window on a stream of output, like {@link ByteQueue}. Long contents lie in pooled blocks, so
 * that they leave no garbage and can move on without a copy. Short ones take no whole block.
 */
public final class BlockQueue {
  private final Supplier<OutputBuffer> poolOwner;

  /** The bytes before {@link #tail}; null until there have been any. */
  private OutputBuffer blocks;

  private final ByteQueue tail = new ByteQueue();

  /** Takes its blocks from the pool of that buffer. */
  public BlockQueue(Supplier<OutputBuffer> poolOwner) {
    this.poolOwner = poolOwner;
  }

  public long start() {
    return tail.start() - bytesInBlocks();
  }

  public long end() {
    return tail.end();
  }

  public long size() {
    return bytesInBlocks() + tail.size();
  }

  private long bytesInBlocks() {
    return blocks == null ? 0 : blocks.pendingBytes();
  }

  public long heapBytes() {
    return tail.heapBytes() + (blocks == null ? 0 : blocks.heldBytes());
  }

  public void append(byte[] source, int offset, int length) {
    if (size() + length < OutputBuffer.BLOCK_BYTES) {
      tail.append(source, offset, length);
    } else {
      blocksFor(length).write(source, offset, length);
    }
  }

  /** Appends pending bytes of {@code source}, after the first {@code skipped}. */
  public void append(OutputBuffer source, long skipped, int length) {
    if (size() + length < OutputBuffer.BLOCK_BYTES) {
      tail.append(source, skipped, length);
    } else {
      source.copyTo(blocksFor(length), skipped, length);
    }
  }

  /** Empties the tail into the blocks, to which the caller then writes {@code length} bytes. */
  private OutputBuffer blocksFor(int length) {
    blocks = blocks == null ? poolOwner.get().newStaging() : blocks;
    moveTailTo(blocks);
    tail.restartAt(end() + length);
    return blocks;
  }

  private void moveTailTo(OutputBuffer target) {
    target.write(tail.array(), tail.indexOf(tail.start()), tail.size());
    tail.restartAt(end());
  }

  /** Moves all bytes to the end of {@code target}. */
  public void moveTo(OutputBuffer target) {
    if (blocks != null) {
      blocks.moveTo(target);
    }
    moveTailTo(target);
  }

  /** Appends the bytes from {@code position} on to {@code target}. */
  public void copyTo(ByteQueue target, long position) {
    if (position < tail.start()) {
      target.append(blocks, position - start(), (int) (tail.start() - position));
    }
    target.append(tail, Math.max(position, tail.start()));
  }

  /** Forgets what precedes {@code position}, which may lie beyond the end. */
  public void dropTo(long position) {
    if (bytesInBlocks() > 0) {
      blocks.consume(Arithmetic.clamp(position - start(), 0, bytesInBlocks()));
    }
    tail.dropTo(position);
  }

  public void restartAt(long position) {
    dropTo(end());
    tail.restartAt(position);
  }

  /** Frees the memory that is kept for further bytes. */
  public void release() {
    tail.release();
    blocks = bytesInBlocks() == 0 ? null : blocks;
  }
}
