package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.keyword;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.RedisVersion.Message;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** XREAD and XREADGROUP: new entries of several streams, waited for if there are none. */
final class StreamReadCommands {
  /** Most entries for one who has waited and named no count: it may have named a low ID. */
  private static final long COUNT_AFTER_WAIT = 1000;

  private static final CommandError GROUP_IN_XREAD =
      new CommandError(
          "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.");
  private static final CommandError NOACK_IN_XREAD =
      new CommandError(
          "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.");
  private static final CommandError CLAIM_IN_XREAD =
      new CommandError(
          "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
  private static final CommandError BAD_IDLE_TIME =
      new CommandError("ERR min-idle-time is not an integer or out of range");
  private static final CommandError NEGATIVE_IDLE_TIME =
      new CommandError("ERR min-idle-time must be a positive integer");
  private static final CommandError NO_GROUP_OPTION =
      new CommandError("ERR Missing GROUP option for XREADGROUP");
  private static final CommandError LAST_IN_GROUP =
      new CommandError(
          "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history"
              + " of this consumer by specifying a proper ID, or use the > ID to get new messages."
              + " The $ ID would just return an empty result set.");
  private static final CommandError NEW_IN_XREAD =
      new CommandError(
          "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
              + " <consumer> option.");
  private static final CommandError BAD_TIMEOUT =
      new CommandError("ERR timeout is not an integer or out of range");
  private static final CommandError NEGATIVE_TIMEOUT = new CommandError("ERR timeout is negative");
  private static final CommandError KEY_GONE =
      new CommandError("UNBLOCKED the stream key no longer exists");
  private static final CommandError GROUP_GONE =
      new CommandError("NOGROUP the consumer group this client was blocked on no longer exists");

  private StreamReadCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XREAD, XREADGROUP);
  }

  static final CommandSpec XREAD =
      command("xread")
          .routing(Routing.blocking(new Routing.Timeout(StreamReadCommands::blockOption, true)))
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-4)
          .flags(CommandFlag.BLOCKING, CommandFlag.READONLY)
          .categories(AclCategory.STREAM)
          .keys(keyword("STREAMS", 1).range(-1, 1, 2).ro().access())
          .arguments(
              arg("count", Type.INTEGER).token("COUNT").optional(),
              arg("maxcount", Type.INTEGER).token("MAXCOUNT").since("8.10.0").optional(),
              arg("maxsize", Type.INTEGER).token("MAXSIZE").since("8.10.0").optional(),
              arg("milliseconds", Type.INTEGER).token("BLOCK").optional(),
              block("streams", keyArg("key").multiple(), arg("id", Type.STRING).multiple())
                  .token("STREAMS"))
          .history("7.4.0", "Accepts `+` for the last entry.")
          .history("8.10.0", "Accepts the options `MAXCOUNT` and `MAXSIZE`.")
          .summary("Reads stream entries after the given IDs, optionally blocking.")
          .complexity("O(N) for N entries returned; each waiting client adds O(1) to XADD")
          .handler((DataInvocation call) -> read(call, Query.of(call, false)));

  /** What stands behind STREAMS, which may also be the name of a group or consumer. */
  private static boolean findKeysOfGroupRead(Arguments words, int base, KeyPositions result) {
    int i = base + 1;
    while (i < words.count() && !words.is(i, "STREAMS")) {
      i += words.is(i, "GROUP") ? 3 : words.is(i, "NOACK") ? 1 : 2;
    }
    int keys = (words.count() - i - 1) / 2;
    for (int key = i + 1; key <= i + keys; key++) {
      result.add(key, KeyFlag.RO.mask() | KeyFlag.ACCESS.mask());
    }
    return keys > 0;
  }

  static final CommandSpec XREADGROUP =
      command("xreadgroup")
          .routing(Routing.blocking(new Routing.Timeout(StreamReadCommands::blockOption, true)))
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-7)
          .flags(CommandFlag.BLOCKING, CommandFlag.WRITE)
          .categories(AclCategory.STREAM)
          .keys(keyword("STREAMS", 4).range(-1, 1, 2).ro().access())
          .keyFinder(StreamReadCommands::findKeysOfGroupRead)
          .arguments(
              block("group_consumer", arg("group", Type.STRING), arg("consumer", Type.STRING))
                  .token("GROUP"),
              arg("count", Type.INTEGER).token("COUNT").optional(),
              arg("maxcount", Type.INTEGER).token("MAXCOUNT").since("8.10.0").optional(),
              arg("maxsize", Type.INTEGER).token("MAXSIZE").since("8.10.0").optional(),
              arg("milliseconds", Type.INTEGER).token("BLOCK").optional(),
              arg("min-idle-time", Type.INTEGER).token("CLAIM").since("8.4.0").optional(),
              flag("noack", "NOACK").optional(),
              block("streams", keyArg("key").multiple(), arg("id", Type.STRING).multiple())
                  .token("STREAMS"))
          .history("8.4.0", "Accepts the option `CLAIM`.")
          .history("8.10.0", "Accepts the options `MAXCOUNT` and `MAXSIZE`.")
          .summary("Reads new or pending entries as a consumer in a group, optionally blocking.")
          .complexity("O(N) for N entries returned; each waiting client adds O(1) to XADD")
          .handler((DataInvocation call) -> read(call, Query.of(call, true)));

  /**
   * What is asked for.
   *
   * @param timeoutMs -1 for not to wait
   * @param firstKey of {@code keys} keys, behind which as many IDs stand
   * @param group index of the group's name, the consumer's behind it; 0 for none
   * @param minIdleMs how long a pending entry was left alone that is claimed; -1 for none
   */
  private record Query(
      long timeoutMs,
      ReadLimits limits,
      int firstKey,
      int keys,
      int group,
      boolean acknowledged,
      long minIdleMs) {
    static Query of(DataInvocation call, boolean grouped) {
      long timeoutMs = -1;
      long count = 0;
      long maxCount = 0;
      long maxBytes = 0;
      int group = 0;
      boolean acknowledged = false;
      long minIdleMs = -1;
      for (int i = 1; i < call.count(); i++) {
        int more = call.count() - i - 1;
        if (call.is(i, "BLOCK") && more > 0) {
          timeoutMs = timeoutMs(call, ++i);
        } else if (call.is(i, "COUNT") && more > 0) {
          count = Math.max(0, call.integer(++i));
        } else if (call.is(i, "MAXCOUNT") && more > 0) {
          maxCount = positive(call.integer(++i), ReadLimits.BAD_MAX_COUNT);
        } else if (call.is(i, "MAXSIZE") && more > 0) {
          maxBytes = positive(call.integer(++i), ReadLimits.BAD_MAX_BYTES);
        } else if (call.is(i, "STREAMS") && more > 0) {
          if (more % 2 != 0) {
            Message error = grouped ? Message.UNBALANCED_XREADGROUP : Message.UNBALANCED_XREAD;
            throw new CommandError(error.in(call.redisVersion()));
          }
          if (grouped && group == 0) {
            throw NO_GROUP_OPTION;
          }
          ReadLimits limits = new ReadLimits(count, maxCount, maxBytes);
          return new Query(timeoutMs, limits, i + 1, more / 2, group, acknowledged, minIdleMs);
        } else if (call.is(i, "GROUP") && more >= 2) {
          if (!grouped) {
            throw GROUP_IN_XREAD;
          }
          group = i + 1;
          i += 2;
        } else if (call.is(i, "NOACK")) {
          if (!grouped) {
            throw NOACK_IN_XREAD;
          }
          acknowledged = true;
        } else if (call.is(i, "CLAIM") && more > 0) {
          if (!grouped) {
            throw CLAIM_IN_XREAD;
          }
          minIdleMs = call.integer(++i, BAD_IDLE_TIME);
          if (minIdleMs < 0) {
            throw NEGATIVE_IDLE_TIME;
          }
        } else {
          break;
        }
      }
      throw CommandError.SYNTAX;
    }

    private static long positive(long number, CommandError otherwise) {
      if (number < 1) {
        throw otherwise;
      }
      return number;
    }

    private static long timeoutMs(DataInvocation call, int index) {

      long timeoutMs = call.integer(index, BAD_TIMEOUT);
      if (timeoutMs < 0) {
        throw NEGATIVE_TIMEOUT;
      }
      boolean beyondTheClock = timeoutMs > Long.MAX_VALUE - call.nowMs();
      if (beyondTheClock && call.redisVersion().validatesStrictly()) {
        throw new CommandError(Message.HUGE_TIMEOUT.in(call.redisVersion()));
      }
      return beyondTheClock ? 0 : timeoutMs;
    }

    boolean grouped() {
      return group != 0;
    }

    boolean claims() {
      return minIdleMs >= 0;
    }

    /** The pending entries of a stream that are to be claimed, the longest idle first. */
    List<StreamId> claimed(DataInvocation call, Stream stream, StreamGroup reader) {
      long untilMs = call.nowMs() - minIdleMs;
      long most = limits.count() == 0 ? Long.MAX_VALUE : limits.count();
      return reader.deliveredUntil(untilMs, most, stream::contains);
    }

    /** How many entries of a stream can become pending at most. */
    long mostPending(Stream stream, StreamGroup reader, ReadLimits limits) {
      return acknowledged ? 0 : stream.mostEntriesBehind(reader.lastId(), limits.mostOfStream());
    }
  }

  /** Which of the streams are to be read from where. */
  private static final class Places {
    final DataInvocation call;
    final Query query;
    final StreamId[] after;
    final Stream[] streams;
    final StreamGroup[] groups;

    /** The IDs of groups that read on, not again. */
    final boolean[] onlyNew;

    /** With CLAIM, the pending entries to be claimed of each stream, before the first change. */
    private List<List<StreamId>> claimed = List.of();

    private final Set<StreamGroup> served = new HashSet<>();

    Places(DataInvocation call, Query query) {
      this.call = call;
      this.query = query;
      int count = query.keys;
      after = new StreamId[count];
      streams = new Stream[count];
      groups = new StreamGroup[count];
      onlyNew = new boolean[count];
    }

    static Places of(DataInvocation call, Query query) {
      Places places = new Places(call, query);
      byte[] group = query.grouped() ? call.arguments().copy(query.group) : null;
      for (int i = 0; i < query.keys; i++) {
        int keyIndex = query.firstKey + i;
        Stream stream = Streams.lookup(call, keyIndex);
        places.streams[i] = stream;
        if (query.grouped()) {
          places.groups[i] = stream == null ? null : stream.group(group);
          if (places.groups[i] == null) {
            throw noGroup(call, keyIndex, query.group);
          }
        }
        places.resolve(i);
      }
      if (query.claims()) {
        places.claimed = call.beside(places::findClaimed);
      }
      return places;
    }

    private void resolve(int i) {
      int index = query.firstKey + query.keys + i;
      switch (Streams.word(call, index)) {
        case "$" -> {
          if (query.grouped()) {
            throw LAST_IN_GROUP;
          }
          after[i] = streams[i] == null ? StreamId.MIN : streams[i].lastId();
        }
        case "+" -> {
          if (query.grouped()) {
            throw new CommandError(Message.LAST_ENTRY_IN_XREADGROUP.in(call.redisVersion()));
          }
          after[i] = beforeLast(streams[i]);
        }
        case ">" -> {
          if (!query.grouped()) {
            throw NEW_IN_XREAD;
          }
          onlyNew[i] = true;
        }
        default -> {
          after[i] = Streams.id(call, index);
          // Redis takes the greatest ID for a way to say ">".
          onlyNew[i] = query.grouped() && after[i].isMax();
        }
      }
    }

    /** The ID behind which the last entry alone stands; of an empty stream its last ID. */
    private static StreamId beforeLast(Stream stream) {
      if (stream == null) {
        return StreamId.MIN;
      }
      return stream.length() == 0 ? stream.lastId() : stream.lastEntryId().previous();
    }

    /** How many entries can become pending at most. */
    long mostPending() {
      long most = 0;
      for (List<StreamId> each : claimed) {
        most += each.size();
      }
      for (int i = 0; i < streams.length; i++) {
        if (isReady(i) && onlyNew[i]) {
          most += query.mostPending(streams[i], groups[i], query.limits);
        }
      }
      return most;
    }

    /** How many pending entries can be read again at most. */
    long mostReread() {
      long most = 0;
      for (int i = 0; i < streams.length; i++) {
        StreamConsumer consumer =
            onlyNew[i] ? null : groups[i].consumer(call.arguments().copy(query.group + 1));
        if (consumer != null) {
          most += Math.min(consumer.pendingCount(), query.limits.mostOfStream());
        }
      }
      return most;
    }

    /** The pending entries of a stream that are to be claimed. */
    List<StreamId> claimed(int i) {
      if (!query.claims()) {
        return List.of();
      }
      // A key may be named twice: what it was first asked for has changed them.
      boolean haveChanged = !served.add(groups[i]);
      return haveChanged ? findClaimed(i) : claimed.get(i);
    }

    private List<List<StreamId>> findClaimed() {
      return IntStream.range(0, streams.length).mapToObj(this::findClaimed).toList();
    }

    private List<StreamId> findClaimed(int i) {
      return onlyNew[i] ? query.claimed(call, streams[i], groups[i]) : List.of();
    }

    /** Has the command run again when the next entry may be claimed, one delivered now at last. */
    void waitForClaims() {
      for (int i = 0; i < streams.length; i++) {
        long oldestMs = Math.min(call.nowMs(), groups[i].deliveredFromMs());
        if (oldestMs <= Long.MAX_VALUE - query.minIdleMs) {
          call.waitUntil(query.firstKey + i, oldestMs + query.minIdleMs);
        }
      }
    }

    /** True when a stream has something to answer with besides what is claimed. */
    boolean isReady(int i) {
      if (streams[i] == null) {
        return false;
      }
      if (groups[i] != null) {
        return !onlyNew[i] || isBehind(streams[i], groups[i].lastId());
      }
      return isBehind(streams[i], after[i]);
    }

    private static boolean isBehind(Stream stream, StreamId id) {
      return stream.length() > 0 && stream.lastEntryId().compareTo(id) > 0;
    }
  }

  private static CommandError noGroup(DataInvocation call, int key, int group) {
    return new CommandError(
        "NOGROUP No such key '"
            + Streams.word(call, key)
            + "' or consumer group '"
            + Streams.word(call, group)
            + "' in XREADGROUP with GROUP option");
  }

  private static void read(DataInvocation call, Query query) {
    call.preventPropagation();
    if (call.isRunAgain() && !query.claims() && !call.redisVersion().retriesAllKeys()) {
      readAfterWait(call, query);
      return;
    }
    Places places = Places.of(call, query);
    if (query.grouped()) {
      Deliveries.requireRoom(call, query.firstKey, query.keys, places.mostPending());
      Deliveries.requireRereadRoom(call, places.mostReread());
    }
    ReplyWriter.Deferred answer = null;
    int answered = 0;
    ReadLimits.Left left = new ReadLimits.Left(query.limits, call.reply());
    for (int i = 0; i < query.keys && !left.isSpent(); i++) {
      List<StreamId> claimed = places.claimed(i);
      if (claimed.isEmpty() && !places.isReady(i)) {
        if (query.grouped() && !call.isRunAgain()) {
          Deliveries to =
              new Deliveries(call, query.firstKey + i, places.streams[i], places.groups[i]);
          to.consumer(call.arguments().copy(query.group + 1));
          to.end();
        }
        continue;
      }
      if (answered++ == 0) {
        answer = call.reply().deferred();
      }
      beginStream(call, query.firstKey + i);
      left.beginStream();
      if (query.grouped()) {
        Deliveries to =
            new Deliveries(call, query.firstKey + i, places.streams[i], places.groups[i]);
        if (places.onlyNew[i]) {
          deliver(call, query, to, claimed, left);
        } else {
          tellHistory(call, query, to, places.after[i], left);
        }
        call.dirty(1);
      } else {
        tell(call, places.streams[i], places.after[i], left);
      }
    }
    if (answered > 0) {
      endStreams(call, answer, answered);
    } else if (query.timeoutMs < 0 || !waits(call, query, places)) {
      call.reply().nullArray();
    } else if (query.claims()) {
      places.waitForClaims();
    }
  }

  private static boolean waits(DataInvocation call, Query query, Places places) {
    if (call.isRunAgain()) {
      call.keepWaiting();
      return true;
    }
    Arguments words = call.arguments();
    Arguments later = new Arguments();
    for (int i = 0; i < words.count(); i++) {
      int stream = i - query.firstKey - query.keys;
      if (stream >= 0 && !query.grouped()) {
        // What "$" means is settled now.
        byte[] id = places.after[stream].bytes();
        later.add(id, 0, id.length);
      } else {
        later.add(words.array(i), words.offset(i), words.length(i));
      }
    }
    return call.waitWithArguments(
        query.firstKey, query.keys, StreamValues.TYPE, later, query.timeoutMs, query.grouped());
  }

  private static void beginStream(DataInvocation call, int keyIndex) {
    ReplyWriter reply = call.reply();
    if (reply.protocol() == 2) {
      reply.array(2);
    }
    Arguments words = call.arguments();
    reply.bulk(words.array(keyIndex), words.offset(keyIndex), words.length(keyIndex));
  }

  private static void endStreams(DataInvocation call, ReplyWriter.Deferred answer, int streams) {
    if (call.reply().protocol() == 2) {
      call.reply().setArray(answer, streams);
    } else {
      call.reply().setMap(answer, streams);
    }
  }

  /** One of the keys waited for is ready, or will never be: that one alone is looked at. */
  private static void readAfterWait(DataInvocation call, Query query) {
    int keyIndex = query.firstKey;
    while (!call.mayTakeFrom(keyIndex)) {
      keyIndex++;
    }
    ReadLimits limits = query.limits.orCount(COUNT_AFTER_WAIT);
    if (!call.hasType(keyIndex, StreamValues.TYPE)) {
      if (query.grouped()) {
        throw KEY_GONE;
      }
      call.keepWaiting();
      return;
    }
    Stream stream = Streams.lookup(call, keyIndex);
    StreamGroup group = null;
    StreamId after;
    if (query.grouped()) {
      group = stream.group(call.arguments().copy(query.group));
      if (group == null) {
        throw GROUP_GONE;
      }
      after = group.lastId();
    } else {
      after = Streams.id(call, keyIndex + query.keys);
    }
    if (stream.lastId().compareTo(after) <= 0) {
      call.keepWaiting();
      return;
    }
    if (group != null) {
      Deliveries.requireRoom(call, keyIndex, 1, query.mostPending(stream, group, limits));
    }
    ReadLimits.Left left = new ReadLimits.Left(limits, call.reply());
    ReplyWriter.Deferred answer = call.reply().deferred();
    beginStream(call, keyIndex);
    left.beginStream();
    if (group != null) {
      deliver(call, query, new Deliveries(call, keyIndex, stream, group), List.of(), left);
    } else {
      tell(call, stream, after, left);
    }
    endStreams(call, answer, 1);
  }

  private static void tell(
      DataInvocation call, Stream stream, StreamId after, ReadLimits.Left left) {
    Streams.EntryReply out = new Streams.EntryReply(call.reply());
    StreamEntries entries = stream.entries(after.next(), StreamId.MAX, false);
    ReplyWriter.Deferred answer = call.reply().deferred();
    long told = 0;
    while (left.allowsEntry() && entries.next()) {
      out.entry(entries);
      left.entryTold();
      told++;
    }
    call.reply().setArray(answer, told);
  }

  /** Gives a consumer what it claims, and then what is new to its group. */
  private static void deliver(
      DataInvocation call,
      Query query,
      Deliveries to,
      List<StreamId> claimed,
      ReadLimits.Left left) {
    to.consumer(call.arguments().copy(query.group + 1));
    Streams.EntryReply out = new Streams.EntryReply(call.reply());
    ReplyWriter.Deferred answer = call.reply().deferred();
    long told = 0;
    for (StreamId id : claimed) {
      if (left.allowsEntry()) {
        claim(call, to, id, out);
        left.entryTold();
        told++;
      }
    }
    // Nothing stands behind the greatest ID, to which XGROUP SETID may set a group.
    boolean mayBeBehind = !to.group.lastId().isMax();
    StreamEntries entries = to.stream.entries(to.group.lastId().next(), StreamId.MAX, false);
    boolean anyNew = false;
    while (mayBeBehind && left.allowsEntry() && entries.next()) {
      StreamId id = entries.id();
      to.readTo(id);
      if (query.claims()) {
        out.entry(entries, 0, 0);
      } else {
        out.entry(entries);
      }
      if (!query.acknowledged) {
        to.deliver(id, 1);
      }
      left.entryTold();
      anyNew = true;
      told++;
    }
    to.end();
    if (anyNew) {
      to.propagatePlace();
    }
    call.reply().setArray(answer, told);
  }

  private static void claim(
      DataInvocation call, Deliveries to, StreamId id, Streams.EntryReply out) {
    StreamEntries entry = to.stream.entries(id, id, false);
    entry.next();
    to.group.isPending(id);
    long deliveries = to.group.deliveries();
    out.entry(entry, Math.max(0, call.nowMs() - to.group.deliveredAtMs()), deliveries);
    to.deliver(id, Deliveries.oneMore(deliveries));
  }

  /** Tells a consumer again what it has not acknowledged. */
  private static void tellHistory(
      DataInvocation call, Query query, Deliveries to, StreamId after, ReadLimits.Left left) {
    byte[] name = call.arguments().copy(query.group + 1);
    StreamConsumer consumer = to.consumer(name);
    Streams.EntryReply out = new Streams.EntryReply(call.reply());
    ReplyWriter.Deferred answer = call.reply().deferred();
    long told = 0;
    StreamId id = consumer.pendingFrom(after.next());
    while (id != null && left.allowsEntry()) {
      if (out.entry(to.stream, id)) {
        to.reread(id);
      } else {
        call.reply().array(2);
        out.id(id);
        call.reply().nullArray();
      }
      left.entryTold();
      told++;
      id = id.isMax() ? null : consumer.pendingFrom(id.next());
    }
    to.end();
    call.reply().setArray(answer, told);
  }

  /** Where the value of BLOCK is, or -1. */
  private static int blockOption(Arguments arguments) {
    int at = 1;
    while (at + 1 < arguments.count() && !arguments.is(at, "STREAMS")) {
      if (arguments.is(at, "BLOCK")) {
        return at + 1;
      }
      at += arguments.is(at, "GROUP") ? 3 : arguments.is(at, "NOACK") ? 1 : 2;
    }
    return -1;
  }
}
