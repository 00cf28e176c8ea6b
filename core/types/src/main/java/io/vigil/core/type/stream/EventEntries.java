package io.vigil.core.type.stream;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.Database;
import io.vigil.core.propagation.EventStore;
import io.vigil.core.propagation.Propagation;

/** Writes key events into streams, as XADD and XTRIM would. */
public record EventEntries(Database database, Propagation propagation) implements EventStore {
  private static final byte[] XTRIM = Ascii.bytes("XTRIM");
  private static final byte[] MAXLEN = Ascii.bytes("MAXLEN");

  /** A trim copies a node, so it waits for this many entries, or for 1% of a short stream. */
  private static final long MAX_SURPLUS = 100;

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
    long unread = 0;
    StreamId readTo = readByAll(stream);
    if (!stream.groups().isEmpty()) {
      StreamEntries entries = stream.entries(StreamId.MIN, StreamId.MAX, false);
      for (long i = 0; i < surplus && entries.next(); i++) {
        unread += entries.id().compareTo(readTo) > 0 ? 1 : 0;
      }
    }
    cut(record, key, new Stream.Trim.ToLength(maxLength));
    return unread;
  }

  @Override
  public void shrink(long record, byte[] key) {
    Stream stream = streams().get(record);
    if (stream.groups().isEmpty()) {
      cut(record, key, new Stream.Trim.ToLength(stream.length() / 2));
      return;
    }
    StreamId needed = readByAll(stream);
    for (StreamGroup group : stream.groups()) {
      StreamId pending = group.pendingFrom(StreamId.MIN);
      needed = pending != null && pending.compareTo(needed) < 0 ? pending : needed;
    }
    cut(record, key, new Stream.Trim.ToId(needed));
  }

  private void cut(long record, byte[] key, Stream.Trim trim) {
    StreamValues streams = streams();
    if (streams.trim(record, trim, false, 0) > 0) {
      byte[] length = Numbers.longBytes(streams.get(streams.record()).length());
      propagation.also(database.index(), Arguments.of(XTRIM, key, MAXLEN, length));
    }
  }

  @Override
  public long unread(long record) {
    if (database.type(record) != StreamValues.TYPE) {
      return 0;
    }
    Stream stream = streams().get(record);
    long most = 0;
    for (StreamGroup group : stream.groups()) {
      if (group.lastId().compareTo(stream.lastId()) < 0) {
        most = Math.max(most, stream.lag(group).orElse(stream.length()));
      }
    }
    return most;
  }

  private static StreamId readByAll(Stream stream) {
    return stream.groups().stream()
        .map(StreamGroup::lastId)
        .min(StreamId::compareTo)
        .orElse(StreamId.MAX);
  }
}
