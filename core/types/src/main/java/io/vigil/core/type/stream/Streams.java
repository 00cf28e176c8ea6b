package io.vigil.core.type.stream;

import static io.vigil.core.command.data.Words.ascii;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;

/** What the commands of streams have in common. */
final class Streams {
  static final byte[] XACK = ascii("XACK");
  static final byte[] XDEL = ascii("XDEL");

  static final CommandError INVALID_ID =
      new CommandError("ERR Invalid stream ID specified as stream command argument");
  private static final CommandError INVALID_START =
      new CommandError("ERR invalid start ID for the interval");
  private static final CommandError INVALID_END =
      new CommandError("ERR invalid end ID for the interval");

  private Streams() {}

  static StreamValues values(DataInvocation call) {
    return StreamValues.of(call.database());
  }

  // ---- Lookup ----

  /** The stream at the key at argument {@code index} for reading, or null. */
  static Stream lookup(DataInvocation call, int index) {
    long record = call.database().lookupRead(call.arguments(), index);
    return call.require(record, StreamValues.TYPE) == 0 ? null : values(call).get(record);
  }

  /** The record of the stream at the key at argument {@code index} for a change, or 0. */
  static long record(DataInvocation call, int index) {
    long record = call.database().lookupWrite(call.arguments(), index);
    return call.require(record, StreamValues.TYPE);
  }

  /** The stream at the key at argument {@code index} for any change, or null. */
  static Stream lookupWrite(DataInvocation call, int index) {
    long record = record(call, index);
    return record == 0 ? null : values(call).change(record);
  }

  // ---- Words ----

  /** A word as Redis prints it into errors, and compares it: it ends at a zero byte. */
  static String word(DataInvocation call, int index) {
    return Ascii.untilNul(call.text(index));
  }

  private static StreamId parse(DataInvocation call, int index, int skipped, long missingSeq) {
    Arguments words = call.arguments();
    return StreamId.parse(
        words.array(index),
        words.offset(index) + skipped,
        words.length(index) - skipped,
        missingSeq);
  }

  /** The word at {@code index} as an ID whose number may be missing, or null if it is none. */
  static StreamId idOrNull(DataInvocation call, int index) {
    return parse(call, index, 0, 0);
  }

  /** The word at {@code index} as an ID whose number may be missing. */
  static StreamId id(DataInvocation call, int index) {
    StreamId id = idOrNull(call, index);
    if (id == null) {
      throw INVALID_ID;
    }
    return id;
  }

  /** As {@link #id}; {@code -} and {@code +} are the least and the greatest. */
  static StreamId idOrEnd(DataInvocation call, int index, long missingSeq) {
    String word = word(call, index);
    if (word.equals("-")) {
      return StreamId.MIN;
    }
    if (word.equals("+")) {
      return StreamId.MAX;
    }
    StreamId id = parse(call, index, 0, missingSeq);
    if (id == null) {
      throw INVALID_ID;
    }
    return id;
  }

  private static boolean isOpen(DataInvocation call, int index) {
    Arguments words = call.arguments();
    return words.length(index) > 1 && words.byteAt(index, 0) == '(';
  }

  private static StreamId openEnd(DataInvocation call, int index, long missingSeq) {
    StreamId id = parse(call, index, 1, missingSeq);
    if (id == null) {
      throw INVALID_ID;
    }
    return id;
  }

  /** The word at {@code index} as the first ID of a range. */
  static StreamId rangeStart(DataInvocation call, int index) {
    if (!isOpen(call, index)) {
      return idOrEnd(call, index, 0);
    }
    StreamId id = openEnd(call, index, 0);
    if (id.isMax()) {
      throw INVALID_START;
    }
    return id.next();
  }

  /** The word at {@code index} as the last ID of a range. */
  static StreamId rangeEnd(DataInvocation call, int index) {
    if (!isOpen(call, index)) {
      return idOrEnd(call, index, -1);
    }
    StreamId id = openEnd(call, index, -1);
    if (id.isZero()) {
      throw INVALID_END;
    }
    return id.previous();
  }

  /** The words from {@code first} on as IDs. */
  static StreamId[] ids(DataInvocation call, int first) {
    StreamId[] ids = new StreamId[call.count() - first];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = id(call, first + i);
    }
    return ids;
  }

  /** A command to propagate: its first words and IDs behind them. */
  static byte[][] words(List<StreamId> ids, byte[]... first) {
    List<byte[]> words = new ArrayList<>(List.of(first));
    ids.forEach(id -> words.add(id.bytes()));
    return words.toArray(byte[][]::new);
  }

  // ---- Replies ----

  static void reply(DataInvocation call, StreamId id) {
    byte[] text = new byte[StreamId.MAX_CHARS];
    call.reply().bulk(text, 0, id.write(text, 0));
  }

  /** Answers with entries. */
  static final class EntryReply {
    private final ReplyWriter reply;
    private final byte[] text = new byte[StreamId.MAX_CHARS];
    private final Item item = new Item();

    EntryReply(ReplyWriter reply) {
      this.reply = reply;
    }

    /** An ID. */
    void id(StreamId id) {
      reply.bulk(text, 0, id.write(text, 0));
    }

    /** The entry at which a walk is. */
    void entry(StreamEntries entries) {
      reply.array(2);
      content(entries);
    }

    /** The entry at which a walk is, and what was known of its delivery before this one. */
    void entry(StreamEntries entries, long idleMs, long deliveries) {
      reply.array(4);
      content(entries);
      reply.integer(idleMs);
      reply.integer(deliveries);
    }

    private void content(StreamEntries entries) {
      id(entries.id());
      reply.array(2L * entries.fields());
      while (entries.nextField()) {
        entries.field(item).writeTo(reply);
        entries.value(item).writeTo(reply);
      }
    }

    /** The entry with an ID; false, and nothing, if there is none. */
    boolean entry(Stream stream, StreamId id) {
      StreamEntries entries = stream.entries(id, id, false);
      if (!entries.next()) {
        return false;
      }
      entry(entries);
      return true;
    }

    /** All entries of a walk, or the first so many if {@code most} is not 0. */
    void entries(StreamEntries entries, long most) {
      ReplyWriter.Deferred count = reply.deferred();
      long told = 0;
      while ((most == 0 || told < most) && entries.next()) {
        entry(entries);
        told++;
      }
      reply.setArray(count, told);
    }
  }
}
