package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/** XACK, XNACK and XPENDING: entries that were delivered and are not yet acknowledged. */
final class PendingCommands {
  private PendingCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XACK, XNACK, XPENDING);
  }

  static final CommandSpec XACK =
      command("xack")
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.STREAM)
          .keys(key(1).rw().update())
          .arguments(keyArg("key"), arg("group", Type.STRING), arg("id", Type.STRING).multiple())
          .summary("Acknowledges pending entries of a consumer group.")
          .complexity("O(log N) per ID, for N pending entries")
          .handler((DataInvocation call) -> acknowledge(call));

  static void acknowledge(DataInvocation call) {
    Stream stream = Streams.lookup(call, 1);
    StreamGroup group = stream == null ? null : stream.group(call.arguments().copy(2));
    if (group == null) {
      call.reply().integer(0);
      return;
    }
    int acknowledged = 0;
    for (StreamId id : Streams.ids(call, 3)) {
      acknowledged += group.acknowledge(id) ? 1 : 0;
    }
    call.dirty(acknowledged);
    call.reply().integer(acknowledged);
  }

  static final CommandSpec XNACK =
      command("xnack")
          .group(CommandGroup.STREAM)
          .since("8.8.0")
          .arity(-7)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.STREAM)
          .keys(key(1).rw().update())
          .arguments(
              keyArg("key"),
              arg("group", Type.STRING),
              oneOf("mode", flag("silent", "SILENT"), flag("fail", "FAIL"), flag("fatal", "FATAL")),
              block("ids", arg("numids", Type.INTEGER), arg("id", Type.STRING).multiple())
                  .token("IDS"),
              arg("count", Type.INTEGER).token("RETRYCOUNT").optional(),
              flag("force", "FORCE").optional())
          .summary("Releases pending entries so that other consumers can claim them immediately.")
          .complexity("O(log N) per ID, for N pending entries")
          .handler((DataInvocation call) -> release(call));

  /** What it says of an entry that it is given back, and so what becomes of its deliveries. */
  private enum Outcome {
    /** Nothing: the last delivery does not count. */
    SILENT,
    FAIL,
    /** Nobody will ever manage. */
    FATAL;

    long deliveries(long before) {
      return switch (this) {
        case SILENT -> Math.max(0, before - 1);
        case FAIL -> before;
        case FATAL -> Long.MAX_VALUE;
      };
    }
  }

  /**
   * The words behind key and group.
   *
   * @param firstId index of the first of {@code ids} IDs
   * @param deliveries -1 where the outcome says it
   */
  private record Release(Outcome outcome, int firstId, int ids, long deliveries, boolean force) {
    static Release of(DataInvocation call) {
      Outcome outcome = outcome(call);
      int firstId = 0;
      int ids = 0;
      long deliveries = -1;
      boolean force = false;
      for (int i = 4; i < call.count(); i++) {
        boolean more = i + 1 < call.count();
        if (call.is(i, "IDS") && more) {
          ids = idCount(call, i + 1);
          firstId = i + 2;
          i += 1 + ids;
        } else if (call.is(i, "RETRYCOUNT") && more) {
          deliveries = call.integer(++i);
          if (deliveries < 0) {
            throw new CommandError("ERR Invalid RETRYCOUNT value, must be >= 0");
          }
        } else if (call.is(i, "FORCE")) {
          force = true;
        } else {
          throw new CommandError("ERR Unrecognized XNACK option '" + Streams.word(call, i) + "'");
        }
      }
      if (ids == 0) {
        throw new CommandError("ERR syntax error, expected IDS keyword");
      }
      return new Release(outcome, firstId, ids, deliveries, force);
    }

    private static Outcome outcome(DataInvocation call) {
      for (Outcome each : Outcome.values()) {
        if (call.is(3, each.name())) {
          return each;
        }
      }
      throw new CommandError("ERR mode must be SILENT, FAIL, or FATAL");
    }

    private static int idCount(DataInvocation call, int index) {
      CommandError wrong = new CommandError("ERR numids must be a positive integer");
      long count = call.integer(index, wrong);
      if (count < 1 || count > Integer.MAX_VALUE) {
        throw wrong;
      }
      if (count > call.count() - index - 1) {
        throw new CommandError("ERR number of IDs doesn't match numids");
      }
      return (int) count;
    }

    List<StreamId> idsOf(DataInvocation call) {
      List<StreamId> result = new ArrayList<>();
      for (int i = firstId; i < firstId + ids; i++) {
        result.add(Streams.id(call, i));
      }
      return result;
    }
  }

  private static void release(DataInvocation call) {
    Stream stream = Streams.lookup(call, 1);
    StreamGroup group = stream == null ? null : stream.group(call.arguments().copy(2));
    if (group == null) {
      throw noGroup(call);
    }
    Release release = Release.of(call);
    List<StreamId> ids = release.idsOf(call);
    Deliveries.requireRoom(call, 1, 1, ids.size());
    Deliveries from = new Deliveries(call, 1, stream, group);
    int released = 0;
    for (StreamId id : ids) {
      boolean pending = group.isPending(id);
      if (stream.contains(id) ? pending || release.force : pending) {
        long before = pending ? group.deliveries() : 0;
        from.release(
            id, release.deliveries >= 0 ? release.deliveries : release.outcome.deliveries(before));
        released++;
      }
    }
    from.end();
    call.preventPropagation();
    call.dirty(released);
    call.reply().integer(released);
    if (released > 0) {
      Streams.values(call).signal(call.arguments(), 1);
    }
  }

  static final CommandSpec XPENDING =
      command("xpending")
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.STREAM)
          .tips("nondeterministic_output")
          .keys(key(1).ro().access())
          .history("6.2.0", "Accepts the option `IDLE` and exclusive ranges.")
          .arguments(
              keyArg("key"),
              arg("group", Type.STRING),
              block(
                      "filters",
                      arg("min-idle-time", Type.INTEGER).token("IDLE").since("6.2.0").optional(),
                      arg("start", Type.STRING),
                      arg("end", Type.STRING),
                      arg("count", Type.INTEGER),
                      arg("consumer", Type.STRING).optional())
                  .optional())
          .summary("Lists or summarizes a consumer group's pending entries.")
          .complexity("O(N) for N entries examined; the summary is O(M) for M consumers")
          .handler((DataInvocation call) -> pending(call));

  static void pending(DataInvocation call) {
    int words = call.count();
    if (words != 3 && (words < 6 || words > 9)) {
      throw CommandError.SYNTAX;
    }
    Range range = words == 3 ? null : Range.of(call);
    Stream stream = Streams.lookup(call, 1);
    StreamGroup group = stream == null ? null : stream.group(call.arguments().copy(2));
    if (group == null) {
      throw noGroup(call);
    }
    if (range == null) {
      summary(call, group);
    } else {
      range(call, group, range);
    }
  }

  static CommandError noGroup(DataInvocation call) {
    return new CommandError(
        "NOGROUP No such key '"
            + Streams.word(call, 1)
            + "' or consumer group '"
            + Streams.word(call, 2)
            + "'");
  }

  /**
   * What is asked for.
   *
   * @param consumer index of its name, 0 for all
   */
  private record Range(long minIdleMs, StreamId from, StreamId to, long count, int consumer) {
    static Range of(DataInvocation call) {
      long minIdleMs = 0;
      int start = 3;
      if (call.is(3, "IDLE")) {
        minIdleMs = call.integer(4);
        if (call.count() < 8) {
          throw CommandError.SYNTAX;
        }
        start = 5;
      }
      long count = Math.max(0, call.integer(start + 2));
      StreamId from = Streams.rangeStart(call, start);
      StreamId to = Streams.rangeEnd(call, start + 1);
      return new Range(minIdleMs, from, to, count, start + 3 < call.count() ? start + 3 : 0);
    }
  }

  private static void summary(DataInvocation call, StreamGroup group) {
    ReplyWriter reply = call.reply();
    reply.array(4);
    reply.integer(group.pendingCount());
    if (group.pendingCount() == 0) {
      reply.nil();
      reply.nil();
      reply.nullArray();
      return;
    }
    Streams.reply(call, group.pendingFrom(StreamId.MIN));
    Streams.reply(call, group.lastPending());
    ReplyWriter.Deferred consumers = reply.deferred();
    int told = 0;
    for (StreamConsumer consumer : group.consumers()) {
      if (consumer.pendingCount() > 0) {
        reply.array(2);
        reply.bulk(consumer.name());
        reply.bulkInteger(consumer.pendingCount());
        told++;
      }
    }
    reply.setArray(consumers, told);
  }

  private static void range(DataInvocation call, StreamGroup group, Range range) {
    ReplyWriter reply = call.reply();
    StreamConsumer consumer = null;
    if (range.consumer != 0) {
      consumer = group.consumer(call.arguments().copy(range.consumer));
      if (consumer == null) {
        reply.emptyArray();
        return;
      }
    }
    Streams.EntryReply out = new Streams.EntryReply(reply);
    ReplyWriter.Deferred answer = reply.deferred();
    long told = 0;
    StreamId id = next(group, consumer, range.from);
    while (told < range.count && id != null && id.compareTo(range.to) <= 0) {
      if (consumer != null) {
        group.isPending(id);
      }
      long idleMs = call.nowMs() - group.deliveredAtMs();
      if (range.minIdleMs == 0 || idleMs >= range.minIdleMs) {
        reply.array(4);
        out.id(id);
        reply.bulk(group.holder().name());
        reply.integer(Deliveries.isReleased(group) ? -1 : Math.max(0, idleMs));
        reply.integer(group.deliveries());
        told++;
      }
      id = id.isMax() ? null : next(group, consumer, id.next());
    }
    reply.setArray(answer, told);
  }

  /** The first pending ID from one on, of one consumer or of all. */
  private static StreamId next(StreamGroup group, StreamConsumer consumer, StreamId from) {
    return consumer == null ? group.pendingFrom(from) : consumer.pendingFrom(from);
  }
}
