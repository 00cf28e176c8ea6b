package io.vigil.core.command.data.hll;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.structure.DenseRegisters;
import io.vigil.core.structure.HyperLogLog;
import io.vigil.core.structure.HyperLogLogUnion;
import java.util.List;
import java.util.Locale;

/** HyperLogLogs: strings that estimate how many different elements they have seen. */
public final class HyperLogLogCommands {
  private static final CommandError NO_HYPERLOGLOG =
      new CommandError("WRONGTYPE Key is not a valid HyperLogLog string value.");
  private static final CommandError CORRUPTED =
      new CommandError("INVALIDOBJ Corrupted HLL object detected");

  private HyperLogLogCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(PFADD, PFCOUNT, PFMERGE, PFDEBUG, PFSELFTEST);
  }

  /** The HyperLogLog in {@code record}, copied out of it, or an error. */
  private static HyperLogLog read(DataInvocation call, long record) {
    return HyperLogLog.of(view(call, record).bytes());
  }

  /** The same in place, for reading. */
  private static Item view(DataInvocation call, long record) {
    long length = call.strings().length(call.requireString(record));
    Item value = call.strings().piece(record, 0);
    if (!HyperLogLog.looksLike(value.array(), value.offset(), length)) {
      throw NO_HYPERLOGLOG;
    }
    if (length > HyperLogLog.MAX_BYTES) {
      throw CORRUPTED;
    }
    return value.length() == length
        ? value
        : value.text(call.strings().bytes(record), 0, (int) length);
  }

  /** Null if the key is missing or sparse. */
  private static Item denseView(DataInvocation call, long record) {
    Item value = record == 0 ? null : view(call, record);
    return value != null && HyperLogLog.isDense(value.array(), value.offset()) ? value : null;
  }

  /** Prepares the first key's dense value for a change of its registers. */
  private static Item beginChange(DataInvocation call) {
    Item value = call.strings().writable(call.arguments(), 1);
    HyperLogLog.forgetCount(value.array(), value.offset());
    return value;
  }

  /** Gives the key at argument {@code index} these bytes; its deadline stays. */
  private static void write(DataInvocation call, int index, HyperLogLog value) {
    long deadline = Database.KEEP_DEADLINE;
    call.strings().setRaw(call.arguments(), index, value.bytes(), value.length(), deadline);
  }

  private static int maxSparseBytes(DataInvocation call) {
    return (int) Math.min(call.keyspace().config().hllSparseMaxBytes.get(), Integer.MAX_VALUE);
  }

  static final CommandSpec PFADD =
      command("pfadd")
          .group(CommandGroup.HYPERLOGLOG)
          .since("2.8.9")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .categories(AclCategory.HYPERLOGLOG)
          .keys(key(1).rw().insert())
          .arguments(keyArg("key"), arg("element", Type.STRING).optional().multiple())
          .summary("Adds elements to a HyperLogLog, creating it if needed.")
          .complexity("O(1) per element")
          .handler((DataInvocation call) -> add(call));

  static void add(DataInvocation call) {
    long record = call.database().lookupWrite(call.arguments(), 1);
    Item dense = denseView(call, record);
    int changes = dense == null ? addToCopy(call, record) : addInPlace(call, dense);
    if (changes > 0) {
      call.changed(1, NotifyClass.STRING, "pfadd", changes);
    }
    call.reply().integer(changes > 0 ? 1 : 0);
  }

  private static int addInPlace(DataInvocation call, Item dense) {
    Arguments words = call.arguments();
    Item value = dense;
    int changes = 0;
    for (int i = 2; i < words.count(); i++) {
      int place = HyperLogLog.place(words.array(i), words.offset(i), words.length(i));
      if (DenseRegisters.get(value.array(), value.offset(), place / 64) < place % 64) {
        value = changes++ == 0 ? beginChange(call) : value;
        DenseRegisters.raise(value.array(), value.offset(), place / 64, place % 64);
      }
    }
    return changes;
  }

  private static int addToCopy(DataInvocation call, long record) {
    Arguments words = call.arguments();
    HyperLogLog value = record == 0 ? HyperLogLog.empty() : read(call, record);
    int before = record == 0 ? 0 : value.length();
    int changes = record == 0 ? 1 : 0;
    int maxSparseBytes = maxSparseBytes(call);
    try {
      for (int i = 2; i < words.count(); i++) {
        boolean changed =
            value.add(words.array(i), words.offset(i), words.length(i), maxSparseBytes);
        changes += changed ? 1 : 0;
      }
    } catch (HyperLogLog.Corrupted corrupted) {
      throw CORRUPTED;
    }
    if (changes > 0) {
      call.requireRoom(value.length() - before);
      value.forgetCount();
      write(call, 1, value);
    }
    return changes;
  }

  static final CommandSpec PFCOUNT =
      command("pfcount")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.HYPERLOGLOG)
          .since("2.8.9")
          .arity(-2)
          .flags(CommandFlag.READONLY, CommandFlag.MAY_REPLICATE)
          .categories(AclCategory.HYPERLOGLOG)
          .keys(
              key(1)
                  .range(-1, 1, 0)
                  .rw()
                  .access()
                  .notes("RW, since it may store and replicate the cached count"))
          .arguments(keyArg("key").multiple())
          .summary("Estimates the cardinality of the union of HyperLogLogs.")
          .complexity(
              "O(1) for one key, whose count is cached; several keys cost a pass over each one's"
                  + " registers")
          .handler((DataInvocation call) -> count(call));

  static void count(DataInvocation call) {
    try {
      long count = call.count() > 2 ? union(call).count() : countOfOne(call);
      call.reply().integer(count);
    } catch (HyperLogLog.Corrupted corrupted) {
      throw CORRUPTED;
    }
  }

  private static long countOfOne(DataInvocation call) {
    long record = call.database().lookupRead(call.arguments(), 1);
    if (record == 0) {
      return 0;
    }
    Item stored = view(call, record);
    long cached = HyperLogLog.cachedCount(stored.array(), stored.offset());
    if (cached >= 0) {
      return cached;
    }
    HyperLogLog value = HyperLogLog.of(stored.bytes());
    long count = value.count();
    write(call, 1, value);
    // The cached count is replicated, but what a replica's own readers cache stays out of its log.
    if (call.origin().mustObey() || call.keyspace().expiryMode() == ExpiryMode.DELETE) {
      call.modified(1);
      call.dirty(1);
    }
    return count;
  }

  /** Of all keys among the words; what is missing has seen nothing. */
  private static HyperLogLogUnion union(DataInvocation call) {
    HyperLogLogUnion union = call.keyspace().emptyUnion();
    for (int i = 1; i < call.count(); i++) {
      long record = call.database().lookupRead(call.arguments(), i);
      if (record != 0) {
        Item value = view(call, record);
        union.add(value.array(), value.offset(), (int) value.length());
      }
    }
    return union;
  }

  static final CommandSpec PFMERGE =
      command("pfmerge")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.HYPERLOGLOG)
          .since("2.8.9")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.HYPERLOGLOG)
          .keys(key(1).rw().access().insert(), key(2).range(-1, 1, 0).ro().access())
          .arguments(keyArg("destkey"), keyArg("sourcekey").keySpec(1).multiple())
          .summary("Merges HyperLogLogs into a destination key.")
          .complexity("O(N) for N keys, with a pass over each one's registers")
          .handler((DataInvocation call) -> merge(call));

  static void merge(DataInvocation call) {
    HyperLogLogUnion union;
    try {
      union = union(call);
    } catch (HyperLogLog.Corrupted corrupted) {
      throw CORRUPTED;
    }
    long record = call.database().lookupWrite(call.arguments(), 1);
    if (denseView(call, record) != null) {
      Item target = beginChange(call);
      union.copyTo(target.array(), target.offset());
    } else {
      HyperLogLog merged = record == 0 ? HyperLogLog.empty() : read(call, record);
      int before = record == 0 ? 0 : merged.length();
      union.raise(merged, maxSparseBytes(call));
      call.requireRoom(merged.length() - before);
      merged.forgetCount();
      write(call, 1, merged);
    }
    call.changed(1, NotifyClass.STRING, "pfadd", 1);
    call.reply().ok();
  }

  static final CommandSpec PFDEBUG =
      command("pfdebug")
          .group(CommandGroup.HYPERLOGLOG)
          .since("2.8.9")
          .arity(3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.ADMIN)
          .categories(AclCategory.HYPERLOGLOG)
          .keys(key(2).rw().access())
          .systemCommand()
          .arguments(arg("subcommand", Type.STRING), keyArg("key"))
          .summary("Inspects or converts a HyperLogLog's encoding. For debugging.")
          .complexity("N/A")
          .handler((DataInvocation call) -> debug(call));

  static void debug(DataInvocation call) {
    long record = call.database().lookupWrite(call.arguments(), 2);
    if (record == 0) {
      throw new CommandError("ERR The specified key does not exist");
    }
    HyperLogLog value = read(call, record);
    try {
      switch (call.text(1).toUpperCase(Locale.ROOT)) {
        case "GETREG" -> {
          makeDense(call, value);
          byte[] values = value.values();
          call.reply().array(values.length);
          for (byte each : values) {
            call.reply().integer(each);
          }
        }
        case "DECODE" -> {
          if (value.isDense()) {
            throw new CommandError("ERR HLL encoding is not sparse");
          }
          call.reply().bulk(value.describeRuns());
        }
        case "ENCODING" -> call.reply().simple(value.isDense() ? "dense" : "sparse");
        case "TODENSE" -> call.reply().integer(makeDense(call, value) ? 1 : 0);
        default -> throw new CommandError("ERR Unknown PFDEBUG subcommand '" + call.text(1) + "'");
      }
    } catch (HyperLogLog.Corrupted corrupted) {
      throw CORRUPTED;
    }
  }

  private static boolean makeDense(DataInvocation call, HyperLogLog value) {
    if (value.isDense()) {
      return false;
    }
    int before = value.length();
    value.makeDense();
    call.requireRoom(value.length() - before);
    write(call, 2, value);
    call.services().tracking().recallCaches(); // GET shows this change, though WATCH ignores it.
    call.dirty(1);
    return true;
  }

  static final CommandSpec PFSELFTEST =
      command("pfselftest")
          .routing(Routing.FIRST_GROUP)
          .group(CommandGroup.HYPERLOGLOG)
          .since("2.8.9")
          .arity(1)
          .flags(CommandFlag.ADMIN)
          .categories(AclCategory.HYPERLOGLOG)
          .systemCommand()
          .audit(Audit.NEVER)
          .summary("Runs the HyperLogLog self-test, which takes several seconds.")
          .complexity("N/A")
          .handler((DataInvocation call) -> selfTest(call));

  static void selfTest(DataInvocation call) {
    String failure = SelfTest.run(maxSparseBytes(call));
    if (failure != null) {
      throw new CommandError("TESTFAILED " + failure);
    }
    call.reply().ok();
  }
}
