package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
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

/** XCLAIM and XAUTOCLAIM: pending entries go from one consumer to another. */
final class ClaimCommands {
  private static final long DEFAULT_COUNT = 100;
  private static final long ATTEMPTS_PER_ENTRY = 10;
  private static final long MAX_COUNT = Long.MAX_VALUE / 16;

  /** So many IDs Redis would not find room for. */
  private static final long IDS_WITH_ROOM = 1L << 36;

  private ClaimCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XCLAIM, XAUTOCLAIM);
  }

  static final CommandSpec XCLAIM =
      command("xclaim")
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-6)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.STREAM)
          .tips("nondeterministic_output")
          .keys(key(1).rw().update())
          .arguments(
              keyArg("key"),
              arg("group", Type.STRING),
              arg("consumer", Type.STRING),
              arg("min-idle-time", Type.STRING),
              arg("id", Type.STRING).multiple(),
              arg("ms", Type.INTEGER).token("IDLE").optional(),
              arg("unix-time-milliseconds", Type.UNIX_TIME).token("TIME").optional(),
              arg("count", Type.INTEGER).token("RETRYCOUNT").optional(),
              flag("force", "FORCE").optional(),
              flag("justid", "JUSTID").optional(),
              arg("id", Type.STRING).token("LASTID").optional())
          .summary("Transfers ownership of pending entries to a consumer.")
          .complexity("O(log N) per ID, for N pending entries")
          .handler((DataInvocation call) -> claim(call));

  private static Deliveries deliveries(DataInvocation call) {
    Stream stream = Streams.lookup(call, 1);
    StreamGroup group = stream == null ? null : stream.group(call.arguments().copy(2));
    if (group == null) {
      throw PendingCommands.noGroup(call);
    }
    return new Deliveries(call, 1, stream, group);
  }

  private static CommandError invalid(String what, String command) {
    return new CommandError("ERR Invalid " + what + " argument for " + command);
  }

  /** The IDs of XCLAIM and what stands behind them. */
  private static final class ClaimOptions {
    final List<StreamId> ids = new ArrayList<>();
    boolean force;
    boolean justIds;
    long deliveries = -1;
    StreamId lastId = StreamId.MIN;
    long deliveredAtMs = -1;

    ClaimOptions(DataInvocation call) {
      long nowMs = call.nowMs();
      int i = 5;
      for (StreamId id = idAt(call, i); id != null; id = idAt(call, ++i)) {
        ids.add(id);
      }
      for (; i < call.count(); i++) {
        boolean more = i + 1 < call.count();
        if (call.is(i, "FORCE")) {
          force = true;
        } else if (call.is(i, "JUSTID")) {
          justIds = true;
        } else if (call.is(i, "IDLE") && more) {
          deliveredAtMs = nowMs - call.integer(++i, invalid("IDLE option", "XCLAIM"));
        } else if (call.is(i, "TIME") && more) {
          deliveredAtMs = call.integer(++i, invalid("TIME option", "XCLAIM"));
        } else if (call.is(i, "RETRYCOUNT") && more) {
          deliveries = call.integer(++i, invalid("RETRYCOUNT option", "XCLAIM"));
        } else if (call.is(i, "LASTID") && more) {
          lastId = Streams.id(call, ++i);
        } else {
          throw new CommandError("ERR Unrecognized XCLAIM option '" + Streams.word(call, i) + "'");
        }
      }
      // A time that makes no sense, by a clock that is not this one, is taken for now.
      if (deliveredAtMs < 0 || deliveredAtMs > nowMs) {
        deliveredAtMs = nowMs;
      }
    }

    /** True for the form in which a rewritten AOF lists a pending entry. */
    boolean restoresEntry() {
      return force && justIds && deliveries >= 0 && ids.size() == 1 && lastId.isZero();
    }

    private static StreamId idAt(DataInvocation call, int index) {
      return index < call.count() ? Streams.idOrNull(call, index) : null;
    }
  }

  static void claim(DataInvocation call) {
    Deliveries to = deliveries(call);
    StreamGroup group = to.group;
    long minIdleMs = Math.max(0, call.integer(4, invalid("min-idle-time", "XCLAIM")));
    ClaimOptions options = new ClaimOptions(call);
    Deliveries.requireRoom(call, 1, 1, options.ids.size());
    boolean propagatesPlace = options.lastId.compareTo(group.lastId()) > 0;
    if (propagatesPlace && call.isReplayed() && options.ids.equals(List.of(options.lastId))) {
      // A replicated XREADGROUP. Older primaries and AOFs do not send the read count after it.
      to.readTo(options.lastId);
    } else if (propagatesPlace) {
      group.setLastId(options.lastId);
    }
    Claimer claimer = new Claimer(call, to, options.justIds);
    for (StreamId id : options.ids) {
      boolean pending = group.isPending(id);
      if (!to.stream.contains(id)) {
        if (pending) {
          to.forget(id);
        } else if (call.isReplayed() && options.restoresEntry()) {
          to.consumer(call.arguments().copy(3));
          to.restoreDeleted(id, options.deliveredAtMs, options.deliveries);
          call.dirty(1);
        }
        continue;
      }
      boolean due =
          pending
              ? minIdleMs == 0 || call.nowMs() - group.deliveredAtMs() >= minIdleMs
              : options.force;
      if (due) {
        long before = pending ? group.deliveries() : 1;
        long after = options.justIds ? before : Deliveries.oneMore(before);
        long deliveries = options.deliveries >= 0 ? options.deliveries : after;
        claimer.claim(id, options.deliveredAtMs, deliveries);
      }
    }
    if (propagatesPlace) {
      to.propagatePlace();
      call.dirty(1);
    }
    claimer.end();
    call.preventPropagation();
  }

  /** Gives entries to the consumer, and answers with them. */
  private static final class Claimer {
    private final DataInvocation call;
    private final Deliveries to;
    private final boolean justIds;
    private final Streams.EntryReply out;
    private final ReplyWriter.Deferred answer;
    private long claimed;

    Claimer(DataInvocation call, Deliveries to, boolean justIds) {
      this.call = call;
      this.to = to;
      this.justIds = justIds;
      this.out = new Streams.EntryReply(call.reply());
      this.answer = call.reply().deferred();
    }

    void claim(StreamId id, long deliveredAtMs, long deliveries) {
      if (claimed == 0) {
        to.consumer(call.arguments().copy(3));
      }
      to.deliver(id, deliveredAtMs, deliveries);
      if (justIds) {
        out.id(id);
      } else {
        out.entry(to.stream, id);
      }
      claimed++;
      call.dirty(1);
    }

    void end() {
      if (claimed == 0) {
        to.consumer(call.arguments().copy(3));
      }
      to.end();
      call.reply().setArray(answer, claimed);
    }
  }

  static final CommandSpec XAUTOCLAIM =
      command("xautoclaim")
          .group(CommandGroup.STREAM)
          .since("6.2.0")
          .arity(-6)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.STREAM)
          .tips("nondeterministic_output")
          .keys(key(1).rw().delete())
          .history(
              "7.0.0",
              "Returns the IDs of deleted entries that were removed from the pending list.")
          .arguments(
              keyArg("key"),
              arg("group", Type.STRING),
              arg("consumer", Type.STRING),
              arg("min-idle-time", Type.STRING),
              arg("start", Type.STRING),
              arg("count", Type.INTEGER).token("COUNT").optional(),
              flag("justid", "JUSTID").optional())
          .summary("Scans for idle pending entries and transfers them to a consumer.")
          .complexity("O(log N) per entry examined, for N pending entries; COUNT bounds how many")
          .handler((DataInvocation call) -> claimIdle(call));

  static void claimIdle(DataInvocation call) {
    long minIdleMs = Math.max(0, call.integer(4, invalid("min-idle-time", "XAUTOCLAIM")));
    StreamId from = Streams.rangeStart(call, 5);
    long count = DEFAULT_COUNT;
    boolean justIds = false;
    for (int i = 6; i < call.count(); i++) {
      if (call.is(i, "COUNT") && i + 1 < call.count()) {
        count = count(call, ++i);
      } else if (call.is(i, "JUSTID")) {
        justIds = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    Deliveries to = deliveries(call);
    if (count > IDS_WITH_ROOM) {
      throw new CommandError(
          "ERR Insufficient memory, failed allocating transient memory, COUNT too high.");
    }
    Deliveries.requireRoom(call, 1, 1, Math.min(count, to.group.pendingCount()));
    claimIdle(call, to, minIdleMs, from, count, justIds);
    call.preventPropagation();
  }

  private static long count(DataInvocation call, int index) {
    CommandError tooFew = new CommandError("ERR COUNT must be > 0");
    long count = call.integer(index, tooFew);
    if (count < 1 || count > MAX_COUNT) {
      throw tooFew;
    }
    return count;
  }

  private static void claimIdle(
      DataInvocation call,
      Deliveries to,
      long minIdleMs,
      StreamId from,
      long count,
      boolean justIds) {
    StreamGroup group = to.group;
    List<StreamId> gone = new ArrayList<>();
    call.reply().array(3);
    // Where to go on from is known only at the end, but stands first.
    List<Claim> claims = new ArrayList<>();
    long left = count;
    long attempts = count * ATTEMPTS_PER_ENTRY;
    StreamId at = group.pendingFrom(from);
    while (attempts-- > 0 && left > 0 && at != null) {
      if (!to.stream.contains(at)) {
        to.forget(at);
        gone.add(at);
        left--;
      } else if (minIdleMs == 0 || call.nowMs() - group.deliveredAtMs() >= minIdleMs) {
        long before = group.deliveries();
        claims.add(new Claim(at, justIds ? before : Deliveries.oneMore(before)));
        left--;
      }
      at = at.isMax() ? null : group.pendingFrom(at.next());
    }
    Streams.reply(call, at == null ? StreamId.MIN : at);
    Claimer claimer = new Claimer(call, to, justIds);
    for (Claim claim : claims) {
      claimer.claim(claim.id, call.nowMs(), claim.deliveries);
    }
    claimer.end();
    call.reply().array(gone.size());
    for (StreamId id : gone) {
      Streams.reply(call, id);
    }
  }

  /** An entry that is to be claimed. */
  private record Claim(StreamId id, long deliveries) {}
}
