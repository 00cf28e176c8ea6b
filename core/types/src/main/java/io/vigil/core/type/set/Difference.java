package io.vigil.core.type.set;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import java.util.Arrays;

/**
 * Tells which members of a set or sorted set are in none of some others. The large ones are probed
 * for each member, and the small ones are read once. So none costs much more than its own size, or
 * than that of the first.
 */
public final class Difference {
  /** A source is small if the first has more than this many times its members. */
  private static final int SMALL_RATIO = 4;

  private final Database database;
  private final long first;
  private final long[] probed;
  private int probedCount;

  /** Where the members of the small sources are in the first, sorted. */
  private final long[] excluded;

  private int excludedCount;

  /** The first record must exist; among the others, 0 stands for a missing key. */
  public Difference(DataInvocation call, long[] records) {
    database = call.database();
    first = records[0];
    long[] others = Arrays.copyOfRange(records, 1, records.length);
    Arrays.sort(others);
    probed = new long[others.length];
    int smallCount = 0;
    long smallMembers = 0;
    long previous = 0;
    for (int i = 0; i < others.length; i++) {
      long record = others[i];
      if (record == previous) {
        continue;
      }
      previous = record;
      if (count(record) * SMALL_RATIO >= count(first)) {
        probed[probedCount++] = record;
      } else {
        others[smallCount++] = record;
        smallMembers += count(record);
      }
    }
    int capacity = Math.toIntExact(Math.min(smallMembers, 2 * count(first)));
    call.requireBuffer((long) capacity * Long.BYTES);
    excluded = new long[capacity];
    for (int i = 0; i < smallCount; i++) {
      values(others[i]).walk(others[i], ItemParts.FIRST, this::exclude);
    }
    compact();
  }

  /** Whether a member of the first source is in the difference. */
  public boolean keeps(Item member) {
    for (int i = 0; i < probedCount; i++) {
      if (locate(probed[i], member) != 0) {
        return false;
      }
    }
    return excludedCount == 0
        || Arrays.binarySearch(excluded, 0, excludedCount, locate(first, member)) < 0;
  }

  private void exclude(Item member) {
    long place = locate(first, member);
    if (place != 0) {
      if (excludedCount == excluded.length) {
        compact();
      }
      excluded[excludedCount++] = place;
    }
  }

  private void compact() {
    Arrays.sort(excluded, 0, excludedCount);
    int distinct = 0;
    for (int i = 0; i < excludedCount; i++) {
      if (i == 0 || excluded[i] != excluded[i - 1]) {
        excluded[distinct++] = excluded[i];
      }
    }
    excludedCount = distinct;
  }

  private long locate(long record, Item member) {
    return values(record).locate(record, member);
  }

  private long count(long record) {
    return values(record).count(record);
  }

  private CollectionValues values(long record) {
    return database.collections(database.type(record));
  }
}
