package io.vigil.core.search.aggregate;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Sequences;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Keys with payloads, packed into chunks. A chunk goes when all its records have been freed.
 * Addresses are above 0 and rise with each record.
 */
final class Records {
  private static final int CHUNK_BYTES = 32 * 1024;
  private static final int HEADER_BYTES = Integer.BYTES;

  private final Meter meter;
  private final List<ByteBuffer> chunks = new ArrayList<>();
  private final Longs liveCounts;

  Records(Meter meter) {
    this.meter = meter;
    this.liveCounts = new Longs(meter);
  }

  /** The first {@code keyLength} bytes are the key. */
  long add(Encoder record, int keyLength) {
    int bytes = HEADER_BYTES + record.length();
    if (chunks.isEmpty()
        || Sequences.last(chunks) == null
        || Sequences.last(chunks).remaining() < bytes) {
      int capacity = Math.max(bytes, CHUNK_BYTES >> Math.max(0, 6 - chunks.size()));
      meter.memory(MemoryBudget.arrayBytes(capacity));
      chunks.add(ByteBuffer.allocate(capacity));
      liveCounts.add(0);
    }
    int last = chunks.size() - 1;
    liveCounts.set(last, liveCounts.get(last) + 1);
    ByteBuffer chunk = chunks.get(last);
    int at = chunk.position() + HEADER_BYTES;
    chunk.putInt(keyLength).put(record.array(), 0, record.length());
    return (long) last << Integer.SIZE | at;
  }

  void free(long address) {
    int chunk = (int) (address >>> Integer.SIZE);
    liveCounts.set(chunk, liveCounts.get(chunk) - 1);
    if (liveCounts.get(chunk) == 0) {
      meter.memory(-MemoryBudget.arrayBytes(chunks.set(chunk, null).capacity()));
    }
  }

  private ByteBuffer chunk(long address) {
    return chunks.get((int) (address >>> Integer.SIZE));
  }

  private int keyLength(long address) {
    return chunk(address).getInt((int) address - HEADER_BYTES);
  }

  ByteBuffer key(long address) {
    return ByteBuffer.wrap(chunk(address).array()).position((int) address);
  }

  ByteBuffer payload(long address) {
    return key(address).position((int) address + keyLength(address));
  }

  /** Compares a record's key with all that {@code key} holds. */
  int compare(long address, Encoder key) {
    return compare(address, key.array(), 0, key.length());
  }

  int compare(long one, long other) {
    return compare(one, chunk(other).array(), (int) other, keyLength(other));
  }

  private int compare(long address, byte[] key, int from, int length) {
    int at = (int) address;
    int ownLength = keyLength(address);
    meter.work(1 + Math.min(length, ownLength) / 512);
    return Arrays.compareUnsigned(
        chunk(address).array(), at, at + ownLength, key, from, from + length);
  }
}
