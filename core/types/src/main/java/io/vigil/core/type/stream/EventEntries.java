package io.vigil.core.type.stream;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.propagation.EventStore;
import io.vigil.core.propagation.Propagation;

/** Writes key events into streams, as XADD and XTRIM would. */
public record EventEntries(Database database, Propagation propagation) implements EventStore {
  private static final byte[] XTRIM = Ascii.bytes("XTRIM");
  private static final byte[] MAXLEN = Ascii.bytes("MAXLEN");

  /** A trim copies a node, so it waits for this many entries, or for 1% of a short stream. */
  private static final long MAX_SURPLUS = 100;

  /** What a stream without groups keeps when memory is short, for readers that it does not know. */
  private static final long KEPT_BYTES = 1 << 20;

  private StreamValues streams() {
    return StreamValues.of(database);
  }

  @Override
  public String obstacle(long record) {
    if (database.type(record) != StreamValues.TYPE) {
      return "its key holds a " + database.type(record).redisName();
    }
    return streams().lastId(record).isMax() ? "it has used the last possible ID" : null;
  }

  @Override
  public long append(long record, byte[][] xadd) {
    StreamValues streams = streams();
    StreamId last = record == 0 ? StreamId.MIN : streams.lastId(record);
    StreamId id = last.nextAt(database.keyspace().wallMs());
    xadd[2] = id.bytes();
    Arguments words = Arguments.of(xadd);
    streams.append(record, 1, id, words, 3, (xadd.length - 3) / 2);
    streams.signal(words, 1);
    propagation.also(database.index(), words);
    return database.peekStored(xadd[1], 0, xadd[1].length);
  }

  @Override
  public long trim(long record, byte[] key, long maxLength) {
    Stream stream = streams().get(record);
    long surplus = stream.length() - maxLength;
    if (surplus <= Math.min(MAX_SURPLUS, maxLength / 100)) {
      return 0;
    }
    long lost = 0;
    StreamId needed = firstNeeded(stream);
    if (needed.compareTo(stream.lastId()) <= 0) {
      StreamEntries entries = stream.entries(StreamId.MIN, StreamId.MAX, false);
      for (long i = 0; i < surplus && entries.next(); i++) {
        StreamId id = entries.id();
        lost += id.compareTo(needed) >= 0 && References.isReferredTo(stream, id) ? 1 : 0;
      }
    }
    cut(record, key, new Stream.Trim.ToLength(maxLength), false, 0);
    return lost;
  }

  @Override
  public void shrink(long record, byte[] key) {
    Stream stream = streams().get(record);
    cut(record, key, spare(stream, stream.length() / 2), false, 0);
  }

  @Override
  public boolean hasSpare(long record) {
    return bytes(record) > 0 && streams().get(record).losesNode(spare(record));
  }

  @Override
  public void removeSpare(long record, byte[] key) {
    long nodeEntries = database.keyspace().config().streamNodeMaxEntries.get();
    cut(record, key, spare(record), true, nodeEntries);
  }

  private Stream.Trim spare(long record) {
    Stream stream = streams().get(record);
    return spare(stream, Math.max(1, stream.length() * KEPT_BYTES / bytes(record)));
  }

  /** Keeps what a group needs, or without groups the newest {@code kept} entries. */
  private static Stream.Trim spare(Stream stream, long kept) {
    return stream.groups().isEmpty()
        ? new Stream.Trim.ToLength(kept)
        : new Stream.Trim.ToId(firstNeeded(stream));
  }

  private void cut(long record, byte[] key, Stream.Trim trim, boolean whole, long limit) {
    StreamValues streams = streams();
    if (streams.trim(record, trim, whole, limit) > 0) {
      byte[] length = Numbers.longBytes(streams.get(streams.record()).length());
      propagation.also(database.index(), Arguments.of(XTRIM, key, MAXLEN, length));
    }
  }

  @Override
  public long bytes(long record) {
    boolean isStream = database.type(record) == StreamValues.TYPE;
    return isStream ? streams().get(record).nodes().blockBytes() : 0;
  }

  @Override
  public long unacknowledged(long record) {
    if (database.type(record) != StreamValues.TYPE) {
      return 0;
    }
    Stream stream = streams().get(record);
    long most = 0;
    for (StreamGroup group : stream.groups()) {
      boolean lags = group.lastId().compareTo(stream.lastId()) < 0;
      long unread = lags ? stream.lag(group).orElse(stream.length()) : 0;
      most = Math.max(most, unread + group.pendingCount());
    }
    return Math.min(most, stream.length()); // Pending entries may be gone already.
  }

  /** All groups have acknowledged the entries before this ID. */
  private static StreamId firstNeeded(Stream stream) {
    StreamId needed = StreamId.MAX;
    for (StreamGroup group : stream.groups()) {
      StreamId unread = group.lastId().isMax() ? StreamId.MAX : group.lastId().next();
      StreamId pending = group.pendingFrom(stream.firstId());
      needed = unread.compareTo(needed) < 0 ? unread : needed;
      needed = pending != null && pending.compareTo(needed) < 0 ? pending : needed;
    }
    return needed;
  }

  // ---- for the commands of clients

  /** True if the argument at {@code index} names an event stream. */
  static boolean isNamed(DataInvocation call, int index) {
    Arguments words = call.arguments();
    return call.databaseIndex() == 0
        && call.keyspace()
            .settings()
            .isEventStream(words.array(index), words.offset(index), words.length(index));
  }

  /** Call before a command removes an entry from its first key, so that a loss is counted. */
  static void removing(DataInvocation call, Stream stream, StreamId id) {
    if (isNamed(call, 1) && References.isReferredTo(stream, id)) {
      call.keyspace().effects().entriesLost(call.arguments().copy(1), 1);
    }
  }

  /** As {@link #removing}, for an ID that may have no entry. */
  static void deleting(DataInvocation call, Stream stream, StreamId id) {
    if (isNamed(call, 1) && stream.contains(id)) {
      removing(call, stream, id);
    }
  }
}
