package io.vigil.core.keyspace;

import io.vigil.core.resp.UpcomingKeys;
import io.vigil.core.structure.KeyTable;
import java.util.Arrays;

/**
 * Loads scattered buckets and records into the CPU cache, so that their cache misses overlap. Java
 * has no prefetch instruction, and a CPU looks only a few hundred instructions ahead, so the reads
 * are made in loops that do nothing else.
 *
 * <p>Some reads go past the end of a block. They stay within its page, whose end is never used.
 * Each method returns a sum over the bytes read, which keeps the compiler from dropping the reads.
 */
final class Prefetcher {
  private static final int CACHE_LINE_BYTES = 64;

  /** A masked vector load waits for all of its bytes, even those past the end of the record. */
  private static final int VECTOR_BYTES = 32;

  /** Beyond this, the CPU recognizes a sequential copy and prefetches by itself. */
  private static final int MAX_RECORD_BYTES = 4 * CACHE_LINE_BYTES;

  private static final int MAX_LINES_PER_RECORD = MAX_RECORD_BYTES / CACHE_LINE_BYTES + 1;

  private final long[] hashes = new long[UpcomingKeys.MOST];
  private final long[] found = new long[UpcomingKeys.MOST];
  private final long[] lines = new long[UpcomingKeys.MOST * MAX_LINES_PER_RECORD];
  private final Structure[] structures = new Structure[UpcomingKeys.MOST];

  /** Prefetches the buckets and then the records of a pipeline's keys. */
  long keys(UpcomingKeys keys, KeyTable table, Records records) {
    int count = keys.count();
    for (int i = 0; i < count; i++) {
      hashes[i] = records.keyHash(keys.array(), keys.offset(i), keys.length(i));
    }
    // Where keys are kept by slot, each has a table of its own to be read.
    for (int i = 0; i < count; i++) {
      lines[i] = table.homeLine(hashes[i]);
    }
    // A key that is not in its home bucket is in the next one.
    long sum = records.pages.touch(lines, count, CACHE_LINE_BYTES);
    for (int i = 0; i < count; i++) {
      found[i] = table.likelyElement(hashes[i]);
    }
    sum += records(found, count, records);
    int steps = records.contents.structures.prefetchSteps;
    return steps == 0 ? sum : sum + structures(count, steps, records);
  }

  private long structures(int keyCount, int steps, Records records) {
    int count = 0;
    for (int i = 0; i < keyCount; i++) {
      if (found[i] != 0 && records.hasStructure(found[i])) {
        structures[count++] = CollectionHandler.structure(records, found[i]);
      }
    }
    long sum = 0;
    for (int step = 0; step < steps; step++) {
      for (int i = 0; i < count; i++) {
        sum += structures[i].prefetch(step);
      }
    }
    Arrays.fill(structures, 0, count, null);
    return sum;
  }

  /** Prefetches the records at the first {@code count} addresses that are not 0. */
  long records(long[] addresses, int count, Records records) {
    long sum = 0;
    int lineCount = 0;
    for (int i = 0; i < count; i++) {
      long record = addresses[i];
      if (record == 0) {
        continue;
      }
      if (lineCount > lines.length - MAX_LINES_PER_RECORD) {
        sum += records.pages.touch(lines, lineCount, 0);
        lineCount = 0;
      }
      int capacity = records.allocator.capacity(record);
      // Tiny records are often counters, which are not copied.
      int bytes = Math.min(capacity + Math.min(capacity / 4, VECTOR_BYTES), MAX_RECORD_BYTES);
      // The same number of reads whatever the alignment, so that this loop is predicted.
      for (int offset = 0; offset < bytes; offset += CACHE_LINE_BYTES) {
        lines[lineCount++] = record + offset;
      }
      lines[lineCount++] = record + bytes - 1;
    }
    return sum + records.pages.touch(lines, lineCount, 0);
  }
}
