package io.vigil.core.execution;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Keyspace;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Keys with a deadline that clients of a writable replica made. Its primary knows nothing of them,
 * so no deletion of them ever arrives: the replica expires them itself, and no others.
 */
public final class LocalDeadlines {
  private static final int KEYS_PER_RUN = 200;

  private final Keyspace keyspace;
  private final Set<Place> places = new LinkedHashSet<>();

  private boolean active;

  private record Place(int database, ByteString key) {}

  LocalDeadlines(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Says whether this node is a replica; on a primary nothing is kept. */
  public void active(boolean value) {
    active = value;
  }

  /** A key was written; only what clients of a writable replica write is kept. */
  void written(int database, byte[] key, int offset, int length) {
    if (!active || keyspace.expiryMode() != ExpiryMode.HIDE_UNLESS_WRITTEN) {
      return;
    }
    Database keys = keyspace.database(database);
    long record = keys.peekStored(key, offset, length); // its deadline may have passed already
    if (record != 0 && keys.deadlineMs(record) != Database.NO_DEADLINE) {
      places.add(new Place(database, ByteString.copyOf(key, offset, length)));
    }
  }

  /** How many keys these are. */
  public int count() {
    return places.size();
  }

  /** The node is no writable replica any more, or its data are others. */
  public void clear() {
    places.clear();
  }

  /**
   * Looks at some keys, each in its turn: deletes those that are due, and forgets those that have
   * no deadline any more.
   */
  public void expire() {
    ExpiryMode mode = keyspace.expiryMode();
    keyspace.setExpiryMode(ExpiryMode.DELETE);
    for (int i = Math.min(KEYS_PER_RUN, places.size()); i > 0; i--) {
      Place place = Sequences.removeFirst(places);
      Database keys = keyspace.database(place.database);
      byte[] key = place.key.array();
      long record = keys.peekStored(key, 0, key.length);
      if (record != 0 && keys.isExpired(record)) {
        keys.lookupWrite(key, 0, key.length);
      } else if (record != 0 && keys.deadlineMs(record) != Database.NO_DEADLINE) {
        places.add(place);
      }
    }
    keyspace.setExpiryMode(mode);
  }
}
