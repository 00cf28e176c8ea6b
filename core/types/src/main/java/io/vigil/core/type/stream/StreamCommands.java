package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.stream.StreamProducers.Message;
import java.util.List;

/** Commands on the entries of a stream. */
final class StreamCommands {
  private static final CommandError LEAST_ID =
      new CommandError("ERR The ID specified in XADD must be greater than 0-0");
  private static final CommandError EXHAUSTED =
      new CommandError(
          "ERR The stream has exhausted the last possible ID, unable to add more items");
  private static final CommandError TOO_SMALL =
      new CommandError(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
  private static final CommandError TOO_LARGE =
      new CommandError("ERR Elements are too large to be stored");

  private StreamCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XADD, XLEN, XRANGE, XREVRANGE, XDEL, XTRIM, XSETID);
  }

  // ---- Adding ----

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.STREAM).categories(AclCategory.STREAM);
  }

  static final CommandSpec XADD =
      declare("xadd")
          .since("5.0.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .tips("nondeterministic_output")
          .keys(key(1).rw().update().notes("UPDATE, since trimming removes entries"))
          .history("6.2.0", "Accepts the options `NOMKSTREAM`, `MINID` and `LIMIT`.")
          .history("7.0.0", "Accepts IDs of the form `<ms>-*`.")
          .history("8.2.0", "Accepts the options `KEEPREF`, `DELREF` and `ACKED`.")
          .history("8.6.0", "Accepts the options `IDMP` and `IDMPAUTO`.")
          .arguments(
              keyArg("key"),
              flag("nomkstream", "NOMKSTREAM").since("6.2.0").optional(),
              References.grammar(),
              Sending.grammar(),
              TrimOptions.grammar().optional(),
              oneOf("id_or_auto", flag("auto_id", "*"), arg("id", Type.STRING)),
              block("field_value", arg("field", Type.STRING), arg("value", Type.STRING)).multiple())
          .summary("Appends an entry to a stream, with optional trimming.")
          .complexity("O(1), plus O(1) per entry trimmed")
          .handler((DataInvocation call) -> add(call));

  static void add(DataInvocation call) {
    TrimOptions options = TrimOptions.of(call, true);
    int first = options.idIndex() + 1;
    int words = call.count() - first;
    if (words < 2 || words % 2 != 0) {
      throw call.wrongArity();
    }
    StreamId.Parsed given = options.id();
    if (given != null && given.hasSeq() && given.id().isZero()) {
      throw LEAST_ID;
    }
    requireSize(call, first);
    StreamValues streams = Streams.values(call);
    long record = Streams.record(call, 1);
    if (record == 0 && !options.createsKey()) {
      call.reply().nil();
      return;
    }
    Message message = options.sending() == null ? null : options.sending().message(call, first);
    if (message != null && Sending.isRepeated(call, record, message, given != null)) {
      return;
    }
    StreamId last = record == 0 ? StreamId.MIN : streams.lastId(record);
    StreamId id = newId(call, last, given);
    streams.append(record, 1, id, call.arguments(), first, words / 2);
    if (message != null) {
      streams.change(streams.record()).changeProducers().add(message, id, call.nowMs());
    }
    Streams.reply(call, id);
    call.changed(1, NotifyClass.STREAM, "xadd", 1);
    if (options.trim() != null && options.apply(call, streams.record(), last) > 0) {
      call.event(NotifyClass.STREAM, "xtrim", 1);
    }
    if (message == null) {
      propagateAdded(call, options, id);
    } else {
      call.alsoPropagate(options.olderWords(call.arguments(), changed(call).length(), id));
      ProducerCommands.propagate(call, changed(call).producers().note(message, id));
    }
    streams.signal(call.arguments(), 1);
  }

  /** What replicas are told depends neither on their clock nor on their nodes. */
  private static void propagateAdded(DataInvocation call, TrimOptions options, StreamId id) {
    if (!call.keepsEffects()) {
      return;
    }
    boolean makesId = options.id() == null || !options.id().hasSeq();
    if (options.references() != null) {
      call.rewrite(options.olderWords(call.arguments(), changed(call).length(), id));
    } else if (makesId || options.approximate()) {
      byte[][] replaced = new byte[options.idIndex() + 1][];
      replaced[options.idIndex()] = id.bytes();
      if (options.approximate()) {
        options.makeExact(changed(call), replaced);
      }
      call.rewrite(withReplaced(call.arguments(), replaced));
    }
  }

  /** The stream that this command has changed. */
  private static Stream changed(DataInvocation call) {
    StreamValues streams = Streams.values(call);
    return streams.get(streams.record());
  }

  private static void requireSize(DataInvocation call, int first) {
    long bytes = 0;
    for (int i = first; i < call.count(); i++) {
      bytes += call.arguments().length(i);
    }
    if (bytes > Stream.MAX_ENTRY_BYTES) {
      throw TOO_LARGE;
    }
  }

  /** The words with some of them replaced by others. */
  private static Arguments withReplaced(Arguments words, byte[][] replaced) {
    Arguments result = new Arguments();
    for (int i = 0; i < words.count(); i++) {
      if (i < replaced.length && replaced[i] != null) {
        result.add(replaced[i], 0, replaced[i].length);
      } else {
        result.add(words.array(i), words.offset(i), words.length(i));
      }
    }
    return result;
  }

  /** The ID of a new entry; one that is not greater than the last is an error. */
  private static StreamId newId(DataInvocation call, StreamId last, StreamId.Parsed given) {
    if (last.isMax()) {
      throw EXHAUSTED;
    }
    StreamId id;
    if (given == null) {
      id = last.nextAt(call.nowMs());
    } else if (given.hasSeq() || given.id().ms() != last.ms()) {
      id = given.id();
    } else if (last.seq() == -1) {
      throw TOO_SMALL;
    } else {
      id = last.next();
    }
    if (id.compareTo(last) <= 0) {
      throw TOO_SMALL;
    }
    return id;
  }

  // ---- Reading ----

  static final CommandSpec XLEN =
      declare("xlen")
          .since("5.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"))
          .summary("Returns the number of entries in a stream.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> length(call));

  static void length(DataInvocation call) {
    Stream stream = Streams.lookup(call, 1);
    call.reply().integer(stream == null ? 0 : stream.length());
  }

  static final CommandSpec XRANGE =
      declare("xrange")
          .since("5.0.0")
          .arity(-4)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .history("6.2.0", "Accepts exclusive ranges.")
          .arguments(
              keyArg("key"),
              arg("start", Type.STRING),
              arg("end", Type.STRING),
              arg("count", Type.INTEGER).token("COUNT").optional())
          .summary("Returns the stream entries in an ID range.")
          .complexity("O(N) for N entries returned")
          .handler((DataInvocation call) -> range(call, false));

  static final CommandSpec XREVRANGE =
      declare("xrevrange")
          .since("5.0.0")
          .arity(-4)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .history("6.2.0", "Accepts exclusive ranges.")
          .arguments(
              keyArg("key"),
              arg("end", Type.STRING),
              arg("start", Type.STRING),
              arg("count", Type.INTEGER).token("COUNT").optional())
          .summary("Returns the stream entries in an ID range, newest first.")
          .complexity("O(N) for N entries returned")
          .handler((DataInvocation call) -> range(call, true));

  static void range(DataInvocation call, boolean backwards) {
    StreamId from = Streams.rangeStart(call, backwards ? 3 : 2);
    StreamId to = Streams.rangeEnd(call, backwards ? 2 : 3);
    long count = -1;
    for (int i = 4; i < call.count(); i += 2) {
      if (!call.is(i, "COUNT") || i + 1 == call.count()) {
        throw CommandError.SYNTAX;
      }
      count = Math.max(0, call.integer(i + 1));
    }
    Stream stream = Streams.lookup(call, 1);
    if (stream == null) {
      call.reply().emptyArray();
    } else if (count == 0) {
      call.reply().nullArray();
    } else {
      new Streams.EntryReply(call.reply())
          .entries(stream.entries(from, to, backwards), Math.max(0, count));
    }
  }

  // ---- Removing ----

  static final CommandSpec XDEL =
      declare("xdel")
          .since("5.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().delete())
          .arguments(keyArg("key"), arg("id", Type.STRING).multiple())
          .summary("Removes entries of a stream by their IDs.")
          .complexity("O(1) per ID")
          .handler((DataInvocation call) -> delete(call));

  static void delete(DataInvocation call) {
    Stream stream = Streams.lookupWrite(call, 1);
    if (stream == null) {
      call.reply().integer(0);
      return;
    }
    int deleted = 0;
    for (StreamId id : Streams.ids(call, 2)) {
      EventEntries.deleting(call, stream, id);
      deleted += stream.delete(id) ? 1 : 0;
    }
    if (deleted > 0) {
      call.changed(1, NotifyClass.STREAM, "xdel", deleted);
    }
    call.reply().integer(deleted);
  }

  static final CommandSpec XTRIM =
      declare("xtrim")
          .since("5.0.0")
          .arity(-4)
          .flags(CommandFlag.WRITE)
          .tips("nondeterministic_output")
          .keys(key(1).rw().delete())
          .history("6.2.0", "Accepts the options `MINID` and `LIMIT`.")
          .history("8.2.0", "Accepts the options `KEEPREF`, `DELREF` and `ACKED`.")
          .arguments(keyArg("key"), TrimOptions.grammar(References.grammar()))
          .summary("Removes the oldest entries of a stream, down to a length or up to an ID.")
          .complexity("O(N) for N entries removed")
          .handler((DataInvocation call) -> trim(call));

  static void trim(DataInvocation call) {
    TrimOptions options = TrimOptions.of(call, false);
    long record = Streams.record(call, 1);
    if (record == 0) {
      call.reply().integer(0);
      return;
    }
    long removed = options.apply(call, record, Streams.values(call).lastId(record));
    if (removed > 0) {
      call.event(NotifyClass.STREAM, "xtrim", 1);
      if (options.references() != null) {
        call.rewrite(options.olderWords(call.arguments(), changed(call).length(), null));
      } else if (options.approximate()) {
        byte[][] replaced = new byte[call.count()][];
        options.makeExact(changed(call), replaced);
        call.rewrite(withReplaced(call.arguments(), replaced));
      }
      call.modified(1);
      call.dirty(removed);
    }
    call.reply().integer(removed);
  }

  // ---- Facts ----

  static final CommandSpec XSETID =
      declare("xsetid")
          .since("5.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().update())
          .history("7.0.0", "Accepts the options `ENTRIESADDED` and `MAXDELETEDID`.")
          .arguments(
              keyArg("key"),
              arg("last-id", Type.STRING),
              arg("entries_added", Type.INTEGER).token("ENTRIESADDED").since("7.0.0").optional(),
              arg("max_deleted_entry_id", Type.STRING)
                  .token("MAXDELETEDID")
                  .since("7.0.0")
                  .optional())
          .summary("Sets a stream's last ID and counters. Used by replication.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> setId(call));

  static void setId(DataInvocation call) {
    StreamId id = Streams.id(call, 2);
    long entriesAdded = -1;
    StreamId maxDeleted = StreamId.MIN;
    for (int i = 3; i < call.count(); i += 2) {
      boolean more = i + 1 < call.count();
      if (call.is(i, "ENTRIESADDED") && more) {
        entriesAdded = call.integer(i + 1);
        if (entriesAdded < 0) {
          throw new CommandError("ERR entries_added must be positive");
        }
      } else if (call.is(i, "MAXDELETEDID") && more) {
        maxDeleted = Streams.id(call, i + 1);
        if (id.compareTo(maxDeleted) < 0) {
          throw new CommandError(
              "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
        }
      } else {
        throw CommandError.SYNTAX;
      }
    }
    long record = Streams.record(call, 1);
    if (record == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    Stream stream = Streams.values(call).get(record);
    boolean reusesIds = id.compareTo(stream.maxDeletedId()) < 0 && !call.isReplayed();
    if (!reusesIds || !call.redisVersion().validatesStrictly()) {
      requireFit(stream, id, entriesAdded);
    }
    if (reusesIds) {
      throw new CommandError(
          "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
    }
    // A rewritten AOF ends every stream with this command; a small one must stay small.
    boolean sameCount = entriesAdded == -1 || entriesAdded == stream.entriesAdded();
    if (!id.equals(stream.lastId()) || !sameCount || !maxDeleted.isZero()) {
      stream = Streams.values(call).change(record);
      stream.setLastId(id);
      if (entriesAdded != -1) {
        stream.setEntriesAdded(entriesAdded);
      }
      if (!maxDeleted.isZero()) {
        stream.setMaxDeletedId(maxDeleted);
      }
    }
    call.reply().ok();
    call.dirty(1);
    call.event(NotifyClass.STREAM, "xsetid", 1);
  }

  private static void requireFit(Stream stream, StreamId id, long entriesAdded) {
    if (stream.length() == 0) {
      return;
    }
    if (id.compareTo(stream.lastEntryId()) < 0) {
      throw new CommandError(
          "ERR The ID specified in XSETID is smaller than the target stream top item");
    }
    if (entriesAdded != -1 && stream.length() > entriesAdded) {
      throw new CommandError(
          "ERR The entries_added specified in XSETID is smaller than the target stream length");
    }
  }
}
