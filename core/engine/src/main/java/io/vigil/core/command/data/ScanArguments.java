package io.vigil.core.command.data;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.Glob;
import io.vigil.core.base.RedisVersion.Message;
import io.vigil.core.keyspace.ElementTable;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemVisitor;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import java.util.function.ToLongFunction;

/**
 * The arguments of HSCAN, SSCAN and ZSCAN; the cursor of SCAN too.
 *
 * @param pattern null for none
 * @param withoutValues NOVALUES of HSCAN, or NOSCORES of ZSCAN
 */
public record ScanArguments(byte[] pattern, int count, boolean withoutValues) {
  private static final int DEFAULT_COUNT = 10;
  private static final CommandError INVALID_CURSOR = new CommandError("ERR invalid cursor");

  /** A table's cursor has this many bits. With a tag, it is still exact as a double. */
  private static final int CURSOR_BITS = 48;

  private static final long EPOCH_TAG_MASK = -1L << CURSOR_BITS;
  private static final int TAGS = 31;

  /**
   * The cursor at {@code index}. Each node orders its tables differently, so in a self-managed
   * group, where a connection outlives its primary, a cursor of another epoch or shard starts over.
   */
  public static long cursor(DataInvocation call, int index) {
    long cursor = parseCursor(call, index);
    long tag = tag(call);
    if (call.keyspace().isSharded()) {
      return (cursor & (EPOCH_TAG_MASK | ElementTable.SHARD_TAG_MASK)) == tag ? cursor ^ tag : 0;
    }
    return tag == 0 || (cursor & EPOCH_TAG_MASK) == tag ? cursor ^ tag : 0;
  }

  /** Writes the cursor with which to continue. */
  public static void replyCursor(DataInvocation call, long next) {
    call.reply().bulk(cursorText(call, next));
  }

  private static String cursorText(DataInvocation call, long next) {
    return Long.toUnsignedString(next == 0 ? 0 : next | tag(call));
  }

  /** Replies with the items that {@code step} visits, after the cursor that it returns. */
  public static void reply(DataInvocation call, ToLongFunction<ItemVisitor> step) {
    ReplyWriter reply = call.reply();
    reply.array(2);
    ReplyWriter.Deferred cursor = reply.deferred();
    ReplyWriter.Deferred items = reply.deferred();
    long[] count = {0};
    long next =
        step.applyAsLong(
            item -> {
              item.writeTo(reply);
              count[0]++;
            });
    reply.setBulk(cursor, cursorText(call, next));
    reply.setArray(items, count[0]);
  }

  private static long tag(DataInvocation call) {
    long epoch = call.services().role().groupEpoch();
    if (call.services().role().sharesScans()) {
      epoch += TAGS / 2; // Differs from the replicas' tag, and from those of nearby epochs.
    }
    if (call.keyspace().isSharded()) {
      // Shards often have equal epochs.
      return (call.services().role().groupId().hashCode() + epoch) & ElementTable.SHARD_TAG_MASK;
    }
    return epoch == 0 ? 0 : (epoch % TAGS + 1) << CURSOR_BITS;
  }

  /** As C's strtoul: no digits mean 0, a sign is taken, a zero byte ends the argument. */
  public static long parseCursor(DataInvocation call, int index) {
    String digits = Ascii.untilNul(call.text(index));
    if (call.redisVersion().validatesStrictly()) {
      if (digits.isEmpty() || call.isInteger(index) && call.integer(index) < 0) {
        throw INVALID_CURSOR;
      }
      digits = digits.isBlank() ? digits : digits.stripLeading();
    }
    if (digits.isEmpty()) {
      return 0;
    }
    boolean negative = digits.charAt(0) == '-';
    if (negative) {
      digits = digits.substring(1);
    }
    if (negative && digits.startsWith("+")) {
      throw INVALID_CURSOR;
    }
    try {
      long number = Long.parseUnsignedLong(digits);
      return negative ? -number : number;
    } catch (NumberFormatException malformed) {
      throw INVALID_CURSOR;
    }
  }

  /** The options from {@code first} on. */
  public static ScanArguments of(DataInvocation in, int first) {
    return of(in, first, null);
  }

  /** As {@link #of(DataInvocation, int)}, with the option that omits values, or null. */
  public static ScanArguments of(DataInvocation in, int first, String omitValues) {
    byte[] pattern = null;
    long count = DEFAULT_COUNT;
    boolean withoutValues = false;
    for (int i = first; i < in.count(); i++) {
      if (omitValues != null && in.is(i, omitValues)) {
        withoutValues = true;
      } else if (in.is(i, "NOVALUES")) {
        throw new CommandError(Message.MISPLACED_NOVALUES.in(in.redisVersion()));
      } else if (i + 1 >= in.count()) {
        throw CommandError.SYNTAX;
      } else if (in.is(i, "COUNT")) {
        count = in.integer(++i);
        if (count < 1) {
          throw CommandError.SYNTAX;
        }
      } else if (in.is(i, "MATCH")) {
        byte[] given = in.arguments().copy(++i);
        pattern = given.length == 1 && given[0] == '*' ? null : given;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return new ScanArguments(pattern, (int) Math.min(count, Integer.MAX_VALUE), withoutValues);
  }

  /** True when the item is to be shown. */
  public boolean matches(Item item) {
    if (pattern == null) {
      return true;
    }
    return item.root() == 0
        ? Glob.matches(
            pattern, 0, pattern.length, item.array(), item.offset(), (int) item.length(), false)
        : Glob.matches(pattern, item.bytes());
  }

  /** Answers that there is nothing to walk through. */
  public static void replyEmpty(DataInvocation in) {
    in.reply().array(2);
    in.reply().bulk("0");
    in.reply().emptyArray();
  }
}
