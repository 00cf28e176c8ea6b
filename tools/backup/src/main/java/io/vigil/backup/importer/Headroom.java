package io.vigil.backup.importer;

import io.vigil.backup.archive.Units;
import io.vigil.core.observe.InfoFields;
import java.util.List;

/**
 * A node's memory below its {@code maxmemory}. Unsent replies and the replication backlog count
 * toward that limit, so reading a node can make it evict keys.
 *
 * @param freeBytes {@link Long#MAX_VALUE} without a limit
 */
record Headroom(long freeBytes, long usedBytes, boolean evicts, long evictedKeys) {
  /** The size of a value that the node does not tell. */
  static final long UNKNOWN = -1;

  static final String REMEDY =
      "Raise its maxmemory, or set maxmemory-policy noeviction while its writers are stopped, or"
          + " import its RDB files";

  /** For the tool's connections, and the statistics that Redis allocates for each new command. */
  private static final long LEAST_BYTES = 512 << 10;

  private static final long MARGIN_BYTES = 64 << 10;
  private static final long MOST_BATCH_BYTES = 1 << 20;
  private static final long ASSUMED_VALUE_BYTES = 32 << 10;

  /** From INFO memory and stats. */
  static Headroom of(InfoFields info) {
    long used = info.number("used_memory") - info.number("mem_not_counted_for_evict");
    long limit = info.number("maxmemory");
    return new Headroom(
        limit == 0 ? Long.MAX_VALUE : Math.max(0, limit - used),
        used,
        !info.is("maxmemory_policy", "noeviction"),
        info.number("evicted_keys"));
  }

  boolean isTooFullToScan() {
    return evicts && freeBytes < LEAST_BYTES;
  }

  /** Whether one reply of this size is safe. Allocators round up by as much as a quarter. */
  boolean holds(long bytes) {
    return !evicts || bytes + bytes / 4 + MARGIN_BYTES <= freeBytes;
  }

  /** The most bytes of replies to request at once. */
  long batchBytes() {
    return evicts ? Math.min(MOST_BATCH_BYTES, freeBytes / 4) : MOST_BATCH_BYTES;
  }

  /** How many of these values to request at once; 0 if the first is too large even alone. */
  int batchLength(List<Long> sizes) {
    // A value of unknown size may be nearly all of the data.
    long unknownBytes = holds(usedBytes) ? ASSUMED_VALUE_BYTES : usedBytes;
    long bytes = 0;
    int count = 0;
    for (long size : sizes) {
      bytes += size == UNKNOWN ? unknownBytes : size;
      if (!holds(bytes) || (count > 0 && bytes > batchBytes())) {
        break;
      }
      count++;
    }
    return count;
  }

  /** The COUNT for a SCAN, whose reply takes memory too. */
  int pageKeys(int most, int longestKeyBytes) {
    return Math.clamp(batchBytes() / Math.max(1, longestKeyBytes), 1, most);
  }

  void requireNoEvictionSince(Headroom earlier, String node) throws Refused {
    if (evictedKeys > earlier.evictedKeys) {
      throw new Refused(
          "%s has evicted %s since the import began, which no later copy will have. %s"
              .formatted(node, Units.count(evictedKeys - earlier.evictedKeys, "key"), REMEDY));
    }
  }
}
