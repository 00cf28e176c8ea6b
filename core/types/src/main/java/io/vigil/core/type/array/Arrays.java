package io.vigil.core.type.array;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.UnsignedText;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.NewerCommand;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** What the commands of arrays have in common. Indices are numbers without a sign. */
final class Arrays {
  static final CommandError INVALID_INDEX = new CommandError("ERR invalid array index");

  /** What a script can be given to call a command with. */
  private static final int MOST_WORDS_IN_SCRIPT = 4000;

  private Arrays() {}

  static ArrayValues values(DataInvocation call) {
    return ArrayValues.of(call.database());
  }

  /** The array at the key for reading, or 0. */
  static long lookup(DataInvocation call) {
    return call.require(call.database().lookupRead(call.arguments(), 1), ArrayValues.TYPE);
  }

  /** The array at the key for a change, or 0. */
  static long lookupWrite(DataInvocation call) {
    return call.require(call.database().lookupWrite(call.arguments(), 1), ArrayValues.TYPE);
  }

  /** The same; a missing one is made, and must be given an element at once. */
  static long lookupOrCreate(DataInvocation call) {
    long record = lookupWrite(call);
    return record == 0 ? values(call).create(call.arguments(), 1) : record;
  }

  // ---- Words ----

  /** The word at {@code position} as an index. */
  static long index(DataInvocation call, int position) {
    long index = anyNumber(call, position);
    if (index == ArrayValues.EXHAUSTED) {
      throw INVALID_INDEX;
    }
    return index;
  }

  /** The same, the number behind the greatest index included. */
  static long anyNumber(DataInvocation call, int position) {
    Arguments words = call.arguments();
    int offset = words.offset(position);
    UnsignedText number =
        UnsignedText.of(words.array(position), offset, offset + words.length(position));
    if (number == null) {
      throw INVALID_INDEX;
    }
    return number.value();
  }

  /** The words at {@code position} and after it as the ends of a range. */
  static IndexRange range(DataInvocation call, int position) {
    return IndexRange.between(index(call, position), index(call, position + 1));
  }

  /** The word at {@code position} as the most elements that are wanted. */
  static long limit(DataInvocation call, int position) {
    long limit = call.integer(position);
    if (limit <= 0) {
      throw new CommandError("ERR LIMIT must be positive");
    }
    return limit;
  }

  // ---- Changes ----

  /** Puts the word at {@code position} at an index; true when there was no element. */
  static boolean set(DataInvocation call, long record, long index, int position) {
    Arguments words = call.arguments();
    return values(call)
        .set(record, index, words.array(position), words.offset(position), words.length(position));
  }

  /**
   * Says that {@code changes} elements were changed, or removed; the array may be gone. Replicas
   * that know no arrays pass over a command about one, but would drop a transaction that has one.
   */
  static void changed(DataInvocation call, String event, long changes) {
    boolean inUnit = call.inTransaction() || call.origin() == Origin.SCRIPT;
    if (inUnit && call.keepsEffects() && call.count() <= MOST_WORDS_IN_SCRIPT) {
      List<byte[]> words = new ArrayList<>();
      for (int i = 0; i < call.count(); i++) {
        words.add(call.arguments().copy(i));
      }
      call.preventPropagation();
      NewerCommand.propagate(call, words.get(1), words);
    }
    call.modified(1);
    call.event(NotifyClass.ARRAY, event, 1);
    if (values(call).record() == 0) {
      call.event(NotifyClass.GENERIC, "del", 1);
    }
    call.dirty(changes);
  }

  // ---- Replies ----

  /** Which elements of a range are answered: at most so many, with the elements or without. */
  record Found(long limit, boolean withValues) {}

  /** Answers the indices in a range whose elements pass a test; none where there is no array. */
  static void replyFound(
      DataInvocation call, long record, IndexRange range, Found found, Predicate<Item> test) {
    if (record == 0) {
      call.reply().emptyArray();
      return;
    }
    ReplyWriter reply = call.reply();
    ReplyWriter.Deferred length = reply.deferred();
    long[] count = {0};
    values(call)
        .visit(
            record,
            range,
            (index, element) -> {
              if (!test.test(element)) {
                return true;
              }
              if (found.withValues) {
                reply.array(2);
              }
              reply(reply, index);
              if (found.withValues) {
                element.writeTo(reply);
              }
              count[0]++;
              return count[0] < found.limit;
            });
    reply.setArray(length, count[0]);
  }

  /** A number that may not fit into an integer of the protocol. */
  static void reply(ReplyWriter reply, long number) {
    if (number >= 0) {
      reply.integer(number);
    } else {
      reply.bigNumber(Long.toUnsignedString(number));
    }
  }

  /** The elements of a range, with nil for each place that has none. */
  static void replyAll(DataInvocation call, long record, IndexRange range) {
    ReplyWriter reply = call.reply();
    long step = range.backwards() ? -1 : 1;
    long[] expected = {range.first()};
    values(call)
        .visit(
            record,
            range,
            (index, element) -> {
              nils(reply, (index - expected[0]) * step);
              element.writeTo(reply);
              expected[0] = index + step;
              return true;
            });
    nils(reply, (range.last() - expected[0]) * step + 1);
  }

  static void nils(ReplyWriter reply, long count) {
    for (long i = 0; i < count; i++) {
      reply.nil();
    }
  }
}
