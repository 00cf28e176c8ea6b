package io.vigil.core.type.stream;

import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.Item;

/**
 * A walk over entries of a stream within a range of IDs, in either direction. Good until entries
 * are added or removed.
 */
public final class StreamEntries {
  private final Stream stream;
  private final StreamId from;
  private final StreamId to;
  private final boolean backwards;
  private final StreamNode.Cursor cursor = new StreamNode.Cursor();
  private long place;
  private boolean open;

  StreamEntries(Stream stream, StreamId from, StreamId to, boolean backwards) {
    this.stream = stream;
    this.from = from;
    this.to = to;
    this.backwards = backwards;
    StreamId start = backwards ? to : from;
    this.place = stream.nodes().floor(start.ms(), start.seq());
    if (place == IdRow.NONE && !backwards) {
      place = stream.nodes().first();
    }
  }

  /** Goes to the next entry; false when there is none in the range any more. */
  public boolean next() {
    while (place != IdRow.NONE) {
      if (!open) {
        stream.open(place, cursor, backwards);
        open = true;
      }
      while (backwards ? cursor.previous() : cursor.next()) {
        if (cursor.isDeleted() || isBefore()) {
          continue;
        }
        if (isBehind()) {
          place = IdRow.NONE;
          return false;
        }
        return true;
      }
      place = backwards ? stream.nodes().previous(place) : stream.nodes().next(place);
      open = false;
    }
    return false;
  }

  private boolean isBefore() {
    return backwards ? compare(to) > 0 : compare(from) < 0;
  }

  private boolean isBehind() {
    return backwards ? compare(from) < 0 : compare(to) > 0;
  }

  private int compare(StreamId id) {
    return StreamId.compare(cursor.ms(), cursor.seq(), id.ms(), id.seq());
  }

  /** The ID of the entry. */
  public StreamId id() {
    return new StreamId(cursor.ms(), cursor.seq());
  }

  /** Number of fields of the entry. */
  public int fields() {
    return cursor.fields();
  }

  /** Goes to the next field of the entry; false when there is none. */
  public boolean nextField() {
    return cursor.nextField();
  }

  /** The name of the field. */
  public Item field(Item target) {
    return target.entry(cursor.array(), cursor.field());
  }

  /** The value of the field. */
  public Item value(Item target) {
    return target.entry(cursor.array(), cursor.value());
  }
}
