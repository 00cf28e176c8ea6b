package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandFlag.WRITE;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.BriefDouble;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.FilterSettings;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;

/** Declarations, lookups and replies that the commands of all five types share. */
final class Sketches {
  static final CommandError NOT_FOUND = new CommandError("ERR not found");
  static final CommandError EXISTS = new CommandError("ERR item exists");
  static final CommandError UNKNOWN_OPTION = new CommandError("Unknown argument received");

  /** The most items that a new filter may be sized for. */
  static final long MAX_CAPACITY = 1L << 30;

  static final long MAX_EXPANSION = 32_768;

  /** The longest reply of SCANDUMP. */
  static final long CHUNK_BYTES = 16L << 20;

  private Sketches() {}

  static CommandSpec.Builder writing(String name, AclCategory category, int arity) {
    return declare(name, category, arity).flags(WRITE, DENYOOM).keys(KeySpec.key(1).rw());
  }

  static CommandSpec.Builder reading(String name, AclCategory category, int arity) {
    return declare(name, category, arity).flags(READONLY).keys(KeySpec.key(1).ro());
  }

  static CommandSpec.Builder declare(String name, AclCategory category, int arity) {
    return CommandSpec.command(name)
        .module(BundledModule.BLOOM)
        .since("8.0.0")
        .categories(category)
        .arity(arity);
  }

  /** The growth of a command that creates a value whose size follows from its arguments. */
  static CommandSpec.Growth creates(ToLongBiFunction<Arguments, FilterSettings> size) {
    return (command, arguments, database, longestString) -> {
      if (database.peek(arguments, 1) != 0) {
        return 0;
      }
      try {
        return size.applyAsLong(arguments, database.keyspace().settings().filters);
      } catch (CommandError invalid) {
        return 0; // The command will fail with this error, and store nothing.
      }
    };
  }

  /**
   * The defaults for new filters. Replicated and logged commands use the built-in ones, so that
   * their result does not depend on the configuration of the node that replays them. A primary with
   * other defaults propagates the new filter's header.
   */
  static FilterSettings settings(DataInvocation call) {
    return call.origin().mustObey() ? FilterSettings.DEFAULT : call.keyspace().settings().filters;
  }

  /**
   * Propagates the header of a filter that was just created, if the settings may have shaped it.
   */
  static boolean propagateHeader(DataInvocation call, String command, Supplier<byte[]> header) {
    if (settings(call).equals(FilterSettings.DEFAULT)) {
      return false;
    }
    byte[] key = call.arguments().copy(1);
    call.alsoPropagate(Ascii.bytes(command), key, Ascii.bytes("1"), header.get());
    return true;
  }

  // ---- Keys ----

  /** The value of the first key, or null if the key is missing. */
  static Sketch forWriting(DataInvocation call, ValueType type) {
    return open(call, call.require(call.database().lookupWrite(call.arguments(), 1), type), type);
  }

  static Sketch forReading(DataInvocation call, int index, ValueType type) {
    long record = call.database().lookupRead(call.arguments(), index);
    return open(call, call.require(record, type), type);
  }

  /** As {@link #forReading}, but a key of another type counts as missing. */
  static Sketch ifPresent(DataInvocation call, long record, ValueType type) {
    return record != 0 && call.database().type(record).equals(type)
        ? open(call, record, type)
        : null;
  }

  /** A fresh view of a key that the command has already looked up. */
  static Sketch reopen(DataInvocation call, int index, ValueType type) {
    return open(call, call.database().peek(call.arguments(), index), type);
  }

  private static Sketch open(DataInvocation call, long record, ValueType type) {
    return record == 0 ? null : SketchValues.of(call.database(), type).open(record);
  }

  static Sketch require(Sketch sketch, CommandError ifMissing) {
    if (sketch == null) {
      throw ifMissing;
    }
    return sketch;
  }

  /** Sets the first key to {@code length} zero bytes, if they fit. It keeps its TTL. */
  static Sketch create(DataInvocation call, ValueType type, long length) {
    Arguments words = call.arguments();
    SketchValues values = SketchValues.of(call.database(), type);
    call.requireRoom(values.roomFor(length) + words.length(1));
    Sketch sketch =
        values.create(
            words.array(1), words.offset(1), words.length(1), length, Database.KEEP_DEADLINE);
    call.dirty(1);
    return sketch;
  }

  /** Reports a write to the first key. As in Redis, these types send no keyspace events. */
  static void changed(DataInvocation call) {
    call.modified(1);
    call.dirty(call.dirtyCount() == 0 ? 1 : 0);
  }

  // ---- Arguments ----

  static long integer(Arguments words, int index, String error) {
    byte[] array = words.array(index);
    if (!Numbers.isLong(array, words.offset(index), words.length(index))) {
      throw new CommandError(error);
    }
    return Numbers.parseLong(array, words.offset(index), words.length(index), 0);
  }

  static long integer(Arguments words, int index, long low, long high, String error) {
    return within(integer(words, index, error), low, high, error);
  }

  static long within(long value, long low, long high, String error) {
    if (value < low || value > high) {
      throw new CommandError(error);
    }
    return value;
  }

  static double real(Arguments words, int index, String error) {
    double value =
        Numbers.parseDouble(words.array(index), words.offset(index), words.length(index));
    if (Double.isNaN(value)) {
      throw new CommandError(error);
    }
    return value;
  }

  /** A number strictly between 0 and 1. */
  static double fraction(Arguments words, int index, String error) {
    double value = real(words, index, error);
    if (value <= 0 || value >= 1) {
      throw new CommandError(error);
    }
    return value;
  }

  /** True if an argument is an option or its abbreviation. */
  static boolean abbreviates(Arguments words, int index, String option) {
    int length = words.length(index);
    return length > 0 && length <= option.length() && words.is(index, option.substring(0, length));
  }

  // ---- Replies ----

  /**
   * Replies with an error for one item of a command that is propagated all the same. A replica must
   * not treat it as a failure to apply the stream.
   */
  static void itemError(DataInvocation call, String text) {
    if (call.origin().mustObey()) {
      call.reply().nil();
    } else {
      call.reply().error(text);
    }
  }

  static void replyDouble(ReplyWriter reply, double value) {
    reply.doubleText(BriefDouble.text(value));
  }
}
