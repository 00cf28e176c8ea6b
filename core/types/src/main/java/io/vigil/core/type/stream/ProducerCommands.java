package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.stream.StreamProducers.Message;
import java.util.List;

/**
 * XCFGSET and XIDMPRECORD: what a stream knows of messages that its producers may send again.
 * Replicas get a {@link ValueNote}, because Redis 7.0 has neither command.
 */
final class ProducerCommands {
  private static final long UNSET = 0;

  private ProducerCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XCFGSET, XIDMPRECORD);
  }

  static final CommandSpec XCFGSET =
      command("xcfgset")
          .group(CommandGroup.STREAM)
          .since("8.6.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.STREAM)
          .keys(key(1).rw().update())
          .arguments(
              keyArg("key"),
              arg("idmp-duration", Type.INTEGER).token("IDMP-DURATION").optional(),
              arg("idmp-maxsize", Type.INTEGER).token("IDMP-MAXSIZE").optional())
          .summary("Sets the duration and size of a stream's idempotency history.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> configure(call));

  static void configure(DataInvocation call) {
    long record = Streams.record(call, 1);
    if (record == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    if (call.count() == 2) {
      throw new CommandError("ERR At least one parameter must be specified");
    }
    long seconds = UNSET;
    long most = UNSET;
    for (int i = 2; i < call.count(); i += 2) {
      boolean more = i + 1 < call.count();
      if (call.is(i, "IDMP-DURATION") && more) {
        seconds =
            limit(call, i + 1, seconds, "IDMP-DURATION", StreamProducers.MOST_SECONDS, "seconds");
      } else if (call.is(i, "IDMP-MAXSIZE") && more) {
        most = limit(call, i + 1, most, "IDMP-MAXSIZE", StreamProducers.MOST_MESSAGES, "entries");
      } else {
        throw CommandError.SYNTAX;
      }
    }
    StreamProducers known = Streams.values(call).change(record).changeProducers();
    known.limit(seconds == UNSET ? known.seconds() : seconds, most == UNSET ? known.most() : most);
    call.modified(1);
    call.dirty(1);
    propagate(call, known.note());
    call.reply().ok();
  }

  private static long limit(
      DataInvocation call, int index, long before, String name, long greatest, String unit) {
    if (before != UNSET) {
      throw new CommandError("ERR " + name + " specified multiple times");
    }
    long value = call.integer(index);
    if (value < 1 || value > greatest) {
      throw new CommandError("ERR " + name + " must be between 1 and " + greatest + " " + unit);
    }
    return value;
  }

  static final CommandSpec XIDMPRECORD =
      command("xidmprecord")
          .group(CommandGroup.STREAM)
          .since("8.6.2")
          .arity(5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .categories(AclCategory.STREAM)
          .keys(key(1).rw().update())
          .arguments(
              keyArg("key"),
              arg("pid", Type.STRING),
              arg("iid", Type.STRING),
              arg("stream-id", Type.STRING))
          .summary("Records an entry's idempotency ID. Used to load Redis 8 AOFs.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> record(call));

  static void record(DataInvocation call) {
    StreamId id = Streams.id(call, 4);
    if (call.arguments().length(2) == 0) {
      throw new CommandError("ERR producer ID must be non-empty");
    }
    if (call.arguments().length(3) == 0) {
      throw new CommandError("ERR idempotent ID must be non-empty");
    }
    long record = Streams.record(call, 1);
    if (record == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    if (!Streams.values(call).get(record).contains(id)) {
      throw new CommandError("ERR No such message in stream");
    }
    Stream stream = Streams.values(call).change(record);
    Message message = Message.named(call.arguments(), 2, 3);
    StreamId before = stream.changeProducers().find(message, call.nowMs());
    if (before == null) {
      stream.changeProducers().add(message, id, call.nowMs());
      call.modified(1);
      call.dirty(1);
      propagate(call, stream.producers().note(message, id));
    } else if (!before.equals(id)) {
      throw new CommandError("ERR IID already exists for this producer with a different stream ID");
    }
    call.reply().ok();
  }

  /** Propagates a note on the stream in place of the command. */
  static void propagate(DataInvocation call, byte[] content) {
    call.rewrite(new ValueNote(call.arguments().copy(1), content).command());
  }
}
