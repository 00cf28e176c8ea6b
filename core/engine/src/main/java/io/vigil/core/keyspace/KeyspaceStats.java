package io.vigil.core.keyspace;

/** Counters of INFO that the keyspace keeps. Plain fields: one thread. */
public final class KeyspaceStats {
  /** {@code keyspace_hits}. */
  public long hits;

  /** {@code keyspace_misses}. */
  public long misses;

  /** The hits of near caches that have counted as use. {@link #hits} omits them. */
  public long cachedReads;

  /** {@code expired_keys}. */
  public long expiredKeys;

  /** {@code expired_subkeys}: fields of hashes whose time had come. */
  public long expiredFields;

  /** {@code expired_keys_active}: the expired keys that no command had looked up. */
  public long activelyExpiredKeys;

  /** {@code expired_subkeys_active}. */
  public long activelyExpiredFields;

  /** {@code evicted_keys}. */
  public long evictedKeys;

  /** {@code vigil_events_written}. */
  public long eventsWritten;

  /** {@code vigil_events_dropped}: events that their stream could not take. */
  public long eventsDropped;

  /** {@code vigil_events_removed_unread}: entries that went before a group acknowledged them. */
  public long eventsRemovedUnread;

  /** {@code lazyfreed_objects}: big collections whose memory was given back a step at a time. */
  public long reclaimed;

  /** {@code active_defrag_key_hits}: records moved out of a sparse slab. */
  public long moved;

  /** {@code active_defrag_key_misses}: records looked at on the way that stay where they are. */
  public long notMoved;

  /** Zeroes every counter, as CONFIG RESETSTAT does. */
  public void reset() {
    hits = 0;
    misses = 0;
    cachedReads = 0;
    expiredKeys = 0;
    expiredFields = 0;
    activelyExpiredKeys = 0;
    activelyExpiredFields = 0;
    evictedKeys = 0;
    eventsWritten = 0;
    eventsDropped = 0;
    eventsRemovedUnread = 0;
    reclaimed = 0;
    moved = 0;
    notMoved = 0;
  }
}
