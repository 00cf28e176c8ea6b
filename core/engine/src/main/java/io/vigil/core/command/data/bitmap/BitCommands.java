package io.vigil.core.command.data.bitmap;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.CommandGrowth;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/** Single bits of strings, counted from the most significant bit of the first byte. */
public final class BitCommands {
  private static final byte[] SET = ascii("SET");
  private static final byte[] DEL = ascii("DEL");
  private static final CommandError BAD_BIT =
      new CommandError("ERR bit is not an integer or out of range");
  private static final CommandError BAD_OFFSET =
      new CommandError("ERR bit offset is not an integer or out of range");

  private BitCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(SETBIT, GETBIT, BITCOUNT, BITPOS, BITOP);
  }

  static final CommandSpec SETBIT =
      command("setbit")
          .group(CommandGroup.BITMAP)
          .since("2.2.0")
          .arity(4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.BITMAP)
          .keys(key(1).rw().access().update())
          .arguments(keyArg("key"), arg("offset", Type.INTEGER), arg("value", Type.INTEGER))
          .growth(1, CommandGrowth.TO_BIT)
          .summary("Sets or clears a bit in a string and returns its previous value.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> setBit(call));

  static void setBit(DataInvocation call) {
    long offset = bitOffset(call);
    long bit = call.integer(3, BAD_BIT);
    if (bit != 0 && bit != 1) {
      throw BAD_BIT;
    }
    Arguments words = call.arguments();
    long record = call.database().lookupWrite(words, 1);
    if (record != 0) {
      call.requireString(record);
    }
    int old = record == 0 ? 0 : call.strings().getBit(record, offset);
    long present = record == 0 ? 0 : call.strings().length(record);
    boolean grows = record == 0 || present <= offset >>> 3;
    if (grows || old != bit) {
      call.requireRoom((offset >>> 3) + 1 - present);
      call.strings().setBit(words, 1, offset, (int) bit);
      call.changed(1, NotifyClass.STRING, "setbit", 1);
    } else if (call.database().encoding(record) != Encoding.RAW) {
      call.strings().makeRaw(words, 1);
    }
    call.reply().integer(old);
  }

  static final CommandSpec GETBIT =
      command("getbit")
          .group(CommandGroup.BITMAP)
          .since("2.2.0")
          .arity(3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .categories(AclCategory.BITMAP)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("offset", Type.INTEGER))
          .summary("Returns one bit of a string.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> getBit(call));

  static void getBit(DataInvocation call) {
    long offset = bitOffset(call);
    long record = call.database().lookupRead(call.arguments(), 1);
    call.reply()
        .integer(record == 0 ? 0 : call.strings().getBit(call.requireString(record), offset));
  }

  private static long bitOffset(DataInvocation call) {
    long offset = call.integer(2, BAD_OFFSET);
    requireBitOffset(call, offset, BAD_OFFSET);
    return offset;
  }

  /** Refuses a bit below the first or beyond the longest string. */
  static void requireBitOffset(DataInvocation call, long offset, CommandError error) {
    if (offset < 0 || offset >>> 3 >= call.maxStringBytes() && !call.origin().mustObey()) {
      throw error;
    }
  }

  static final CommandSpec BITCOUNT =
      command("bitcount")
          .group(CommandGroup.BITMAP)
          .since("2.6.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.BITMAP)
          .keys(key(1).ro().access())
          .history("7.0.0", "Accepts `BYTE|BIT`.")
          .arguments(
              keyArg("key"),
              block(
                      "index",
                      arg("start", Type.INTEGER),
                      arg("end", Type.INTEGER),
                      oneOf("index_unit", flag("byte", "BYTE"), flag("bit", "BIT"))
                          .since("7.0.0")
                          .optional())
                  .optional())
          .summary("Counts the bits that are set in a string or a part of it.")
          .complexity("O(N)")
          .handler((DataInvocation call) -> bitCount(call));

  static void bitCount(DataInvocation call) {
    if (call.redisVersion().validatesStrictly() && call.count() > 2) {
      validateRange(call);
    }
    long record = call.database().lookupRead(call.arguments(), 1);
    if (record == 0) {
      call.reply().integer(0);
      return;
    }
    long length = call.strings().length(call.requireString(record));
    long start = 0;
    long end = -1;
    boolean inBits = false;
    if (call.count() >= 3 && call.count() <= 5) {
      start = call.integer(2);
      end = call.count() > 3 ? call.integer(3) : -1;
      if (start < 0 && end < 0 && start > end) {
        call.reply().integer(0);
        return;
      }
      inBits = call.count() == 5 && BitScan.inBits(call, 4);
    } else if (call.count() != 2) {
      throw CommandError.SYNTAX;
    }
    BitScan.Range range = BitScan.Range.of(start, end, inBits, length);
    call.reply().integer(range.isEmpty() ? 0 : new BitScan(call.strings(), record).count(range));
  }

  private static void validateRange(DataInvocation call) {
    if (call.count() > 5) {
      throw CommandError.SYNTAX;
    }
    call.integer(2);
    if (call.count() > 3) {
      call.integer(3);
    }
    if (call.count() == 5) {
      BitScan.inBits(call, 4);
    }
  }

  static final CommandSpec BITPOS =
      command("bitpos")
          .group(CommandGroup.BITMAP)
          .since("2.8.7")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.BITMAP)
          .keys(key(1).ro().access())
          .history("7.0.0", "Accepts `BYTE|BIT`.")
          .arguments(
              keyArg("key"),
              arg("bit", Type.INTEGER),
              block(
                      "index",
                      arg("start", Type.INTEGER),
                      block(
                              "end_index",
                              arg("end", Type.INTEGER),
                              oneOf("index_unit", flag("byte", "BYTE"), flag("bit", "BIT"))
                                  .since("7.0.0")
                                  .optional())
                          .optional())
                  .optional())
          .summary("Returns the position of the first 0 or 1 bit in a string or range.")
          .complexity("O(N)")
          .handler((DataInvocation call) -> bitPosition(call));

  static void bitPosition(DataInvocation call) {
    long bit = call.integer(2);
    if (bit != 0 && bit != 1) {
      throw new CommandError("ERR The bit argument must be 1 or 0.");
    }
    boolean strict = call.redisVersion().validatesStrictly();
    long record = strict ? 0 : call.database().lookupRead(call.arguments(), 1);
    if (!strict && call.require(record, ValueType.STRING) == 0) {
      call.reply().integer(-bit);
      return;
    }
    if (call.count() > 6) {
      throw CommandError.SYNTAX;
    }
    long start = call.count() > 3 ? call.integer(3) : 0;
    boolean inBits = call.count() > 5 && BitScan.inBits(call, 5);
    boolean hasEnd = call.count() > 4;
    long end = hasEnd ? call.integer(4) : -1;
    record = strict ? call.database().lookupRead(call.arguments(), 1) : record;
    if (record == 0) {
      call.reply().integer(-bit);
      return;
    }
    long length = call.strings().length(call.requireString(record));
    BitScan.Range range = BitScan.Range.of(start, end, inBits, length);
    long found = -1;
    if (!range.isEmpty()) {
      found = new BitScan(call.strings(), record).find(range, (int) bit);
      // A string whose end was not named goes on with zero bits.
      found = found < 0 && bit == 0 && !hasEnd ? length * 8 : found;
    }
    call.reply().integer(found);
  }

  static final CommandSpec BITOP =
      command("bitop")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.BITMAP)
          .since("2.6.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.BITMAP)
          .keys(key(2).ow().update(), key(3).range(-1, 1, 0).ro().access())
          .arguments(
              oneOf(
                  "operation",
                  flag("and", "AND"),
                  flag("or", "OR"),
                  flag("xor", "XOR"),
                  flag("not", "NOT"),
                  flag("diff", "DIFF").since("8.2.0"),
                  flag("diff1", "DIFF1").since("8.2.0"),
                  flag("andor", "ANDOR").since("8.2.0"),
                  flag("one", "ONE").since("8.2.0")),
              keyArg("destkey"),
              keyArg("key").keySpec(1).multiple())
          .growth(2, CommandGrowth.LARGEST_SOURCE)
          .summary("Applies a bitwise operation to strings and stores the result.")
          .complexity("O(N)")
          .history("8.2.0", "Accepts the operations DIFF, DIFF1, ANDOR and ONE.")
          .handler((DataInvocation call) -> bitOperation(call));

  static void bitOperation(DataInvocation call) {
    BitOperation operation = BitOperation.named(call, 1);
    if (operation == null) {
      throw CommandError.SYNTAX;
    }
    if (operation == BitOperation.NOT && call.count() != 4) {
      throw new CommandError("ERR BITOP NOT must be called with a single source key.");
    }
    if (call.count() < 3 + operation.leastSources()) {
      throw new CommandError(
          "ERR BITOP " + operation + " must be called with at least two source keys.");
    }
    Arguments words = call.arguments();
    long longest = 0;
    for (int key = 3; key < call.count(); key++) {
      long record = call.database().lookupRead(words, key);
      if (record != 0) {
        longest = Math.max(longest, call.strings().length(call.requireString(record)));
      }
    }
    if (longest > 0) {
      // Replicas are told the result of an operation that they may not know.
      call.requireRoom(operation.isNewer() && call.keepsEffects() ? 2 * longest : longest);
      call.strings().setRaw(words, 2, longest, operation.over(call, 3));
      if (operation.isNewer()) {
        call.rewrite(SET, words.copy(2), call.strings().bytes(call.database().peek(words, 2)));
      }
      call.changed(2, NotifyClass.STRING, "set", 1);
    } else if (call.database().delete(words, 2)) {
      if (operation.isNewer()) {
        call.rewrite(DEL, words.copy(2));
      }
      call.changed(2, NotifyClass.GENERIC, "del", 1);
    }
    call.reply().integer(longest);
  }
}
