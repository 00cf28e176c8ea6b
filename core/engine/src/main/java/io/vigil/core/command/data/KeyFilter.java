package io.vigil.core.command.data;

import io.vigil.core.base.Glob;
import io.vigil.core.keyspace.Database;

/**
 * Which keys a walk through a database shows.
 *
 * @param pattern null for any
 * @param type as TYPE names it, in any case; null for any
 */
public record KeyFilter(byte[] pattern, String type) {
  /**
   * False for a key that does not fit or that another node serves, and for one whose deadline has
   * passed: that is deleted here.
   */
  public boolean wants(Database database, byte[] key) {
    if (pattern != null && !Glob.matches(pattern, key) || !database.slotKeys().isServed(key)) {
      return false;
    }
    if (type == null && database.peek(key, 0, key.length) != 0) {
      return true; // Reads of keys are counted, but this is none.
    }
    long record = database.lookupUntold(key, 0, key.length);
    return record != 0
        && (type == null || database.type(record).redisName().equalsIgnoreCase(type));
  }
}
