package io.vigil.core.type.timeseries;

import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.Arrays;
import java.util.List;

/** The commands that add and delete samples. */
final class SampleCommands {
  private static final CommandError NOT_A_SERIES =
      new CommandError("ERR TSDB: the key is not a TSDB key");
  private static final CommandError BAD_VALUE = new CommandError("ERR TSDB: invalid value");
  private static final CommandError BAD_TIMESTAMP = new CommandError("ERR TSDB: invalid timestamp");
  private static final CommandError NEGATIVE_TIMESTAMP =
      new CommandError("ERR TSDB: invalid timestamp, must be a nonnegative integer");
  private static final CommandError TOO_OLD =
      new CommandError("ERR TSDB: Timestamp is older than retention");
  private static final CommandError DUPLICATE =
      new CommandError(
          "ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK"
              + " mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM");
  private static final CommandError OUT_OF_MEMORY = new CommandError(MemoryBudget.OOM);

  private static final byte[] TS_ADD = Ascii.bytes("TS.ADD");
  private static final byte[] TS_MADD = Ascii.bytes("TS.MADD");
  private static final byte[] TIMESTAMP = Ascii.bytes("TIMESTAMP");
  private static final byte[] ON_DUPLICATE = Ascii.bytes("ON_DUPLICATE");

  /** Admission reserves more than this for every write. */
  private static final int ADMITTED_BYTES = 32 << 10;

  /** What TS.MADD reserves per sample. It refuses single samples if it needs more than is left. */
  private static final int SAMPLE_BYTES = 64;

  /** With no more rules than these, one change is within the allowance for its series. */
  private static final int FEW_RULES = 16;

  private SampleCommands() {}

  static List<CommandSpec> all() {
    return List.of(ADD, MADD, INCRBY, DECRBY, DEL);
  }

  static final CommandSpec ADD =
      SeriesSyntax.writing("ts.add", "1.0.0", -4)
          .flags(CommandFlag.DENYOOM)
          .growth(1, SeriesCreation::growth)
          .keys(key(1).rw().insert().notes(""))
          .arguments(
              SeriesSyntax.withOptions(
                  true,
                  keyArg("key"),
                  SeriesSyntax.string("timestamp"),
                  SeriesSyntax.real("value"),
                  SeriesSyntax.policy("override").token("ON_DUPLICATE").optional()))
          .summary("Adds a sample to a time series, creating the series if necessary.")
          .complexity("O(M) where M is the number of rules. A late sample rewrites one chunk.")
          .handler((DataInvocation call) -> add(call));

  private static void add(DataInvocation call) {
    double value = value(call, 3);
    long timestamp = timestamp(call, 2);
    long record = call.database().lookupWrite(call.arguments(), 1);
    Series series = SeriesValues.of(call.database(), record);
    DuplicatePolicy override = null;
    if (record == 0) {
      series = new SeriesCreation(call, 4).create(true);
    } else if (series == null) {
      throw NOT_A_SERIES;
    } else {
      override = SeriesOptions.parsePolicy(call, call.arguments().find(4, "ON_DUPLICATE"), null);
      requireRoom(call, series);
      requireCheapRules(call, series, timestamp);
    }
    DuplicatePolicy policy = override == null ? policy(call, series) : override;
    long stored;
    try {
      stored = put(call, 1, series, timestamp, value, policy, null);
    } finally {
      // As in Redis, also for a refused sample.
      call.event(NotifyClass.MODULE, "ts.add", 1);
    }
    if (call.dirtyCount() > 0 && call.keepsEffects()) {
      if (record != 0 && override == null && isInherited(series, policy)) {
        call.rewrite(explicitAdd(call, 1, timestamp, policy));
      } else if (isNow(call, 2) || !isUpperCase(call.arguments())) {
        Arguments command = named(TS_ADD);
        addSample(command, call, 1, timestamp);
        addArguments(command, call, 4);
        call.rewrite(command);
      }
    }
    call.reply().integer(stored);
  }

  /** Redis propagates the name of TS.ADD in upper case. */
  private static boolean isUpperCase(Arguments arguments) {
    int offset = arguments.offset(0);
    return Arrays.equals(
        arguments.array(0), offset, offset + arguments.length(0), TS_ADD, 0, TS_ADD.length);
  }

  static final CommandSpec MADD =
      SeriesSyntax.writing("ts.madd", "1.0.0", -4)
          .routing(Routing.ONE_SLOT)
          .flags(CommandFlag.DENYOOM)
          .keys(key(1).range(-1, 3, 0).rw().insert())
          .arguments(
              block(
                      "samples",
                      keyArg("key"),
                      SeriesSyntax.string("timestamp"),
                      SeriesSyntax.real("value"))
                  .multiple())
          .summary("Adds samples to existing time series, with a result for each.")
          .complexity("O(N*M) where N is the number of samples and M the number of rules.")
          .handler((DataInvocation call) -> addMany(call));

  private static void addMany(DataInvocation call) {
    if (call.count() % 3 != 1) {
      throw call.wrongArity();
    }
    int samples = call.count() / 3;
    call.requireRoom((long) samples * SAMPLE_BYTES);
    Arguments accepted = call.keepsEffects() ? named(TS_MADD) : null;
    WorkLimit limit = new WorkLimit(call);
    limit.allow(estimateRules(call));
    call.reply().array(samples);
    try (Backfill backfill = new Backfill(limit, call.budget().availableBytes())) {
      for (int i = 1; i < call.count(); i += 3) {
        try {
          call.reply().integer(addOne(call, i, accepted, backfill));
        } catch (CommandError refusal) {
          call.reply().error(refusal.getMessage());
        }
      }
    }
    for (int i = 1; i < call.count(); i += 3) {
      call.event(NotifyClass.MODULE, "ts.add", i);
    }
    if (accepted != null && accepted.count() > 1) {
      call.rewrite(accepted);
    } else {
      call.preventPropagation();
    }
  }

  /** The steps that compactions will take. Refuses the command if they are too many. */
  private static long estimateRules(DataInvocation call) {
    Database database = call.database();
    if (call.origin().mustObey() || !LabelIndex.of(database.contents()).hasHadRules) {
      return 0;
    }
    CompactionCost cost = new CompactionCost(call);
    for (int i = 1; i < call.count(); i += 3) {
      Series series = SeriesValues.of(database, database.peek(call.arguments(), i));
      if (series != null && !series.rules().isEmpty()) {
        if (isNow(call, i + 1)) {
          cost.add(series, call.nowMs());
        } else if (call.isInteger(i + 1)) {
          cost.add(series, call.integer(i + 1));
        }
      }
    }
    return cost.steps();
  }

  private static void requireCheapRules(DataInvocation call, Series series, long timestamp) {
    if (series.rules().size() > FEW_RULES && timestamp <= series.lastTimestamp()) {
      new CompactionCost(call).add(series, timestamp);
    }
  }

  /** Adds the sample at argument {@code at}, and appends it to {@code accepted} unless null. */
  private static long addOne(DataInvocation call, int at, Arguments accepted, Backfill backfill) {
    double value = value(call, at + 2);
    long timestamp = timestamp(call, at + 1);
    Database database = call.database();
    Series series = SeriesValues.of(database, database.lookupWrite(call.arguments(), at));
    if (series == null) {
      throw NOT_A_SERIES;
    }
    if (!call.origin().mustObey() && !call.hasRoom(database, series.growthBytes())) {
      throw OUT_OF_MEMORY;
    }
    DuplicatePolicy policy = policy(call, series);
    long changes = call.dirtyCount();
    boolean late = !series.isEmpty() && timestamp <= series.lastTimestamp();
    if (late && backfill.limit.isExceeded()) {
      throw WorkLimit.EXCEEDED;
    }
    long stored;
    try {
      stored = put(call, at, series, timestamp, value, policy, backfill);
    } finally {
      // Only now, since opening a chunk does not pay for a single late sample.
      if (late) {
        series.join(backfill);
      }
    }
    if (accepted == null || call.dirtyCount() == changes) {
      return stored;
    }
    // All samples of such a series take this way, so they stay in order.
    if (isInherited(series, policy)) {
      call.alsoPropagate(explicitAdd(call, at, timestamp, policy));
    } else {
      addSample(accepted, call, at, timestamp);
    }
    return stored;
  }

  static final CommandSpec INCRBY = counter("ts.incrby", "Adds to", 1);
  static final CommandSpec DECRBY = counter("ts.decrby", "Subtracts from", -1);

  private static CommandSpec counter(String name, String verb, int sign) {
    byte[] propagatedName = Ascii.bytes(name);
    return SeriesSyntax.writing(name, "1.0.0", -3)
        .flags(CommandFlag.DENYOOM)
        .growth(1, SeriesCreation::growth)
        .keys(key(1).rw())
        .arguments(
            SeriesSyntax.withOptions(
                true,
                keyArg("key"),
                SeriesSyntax.real("amount"),
                SeriesSyntax.string("timestamp").token("TIMESTAMP").optional()))
        .summary(verb + " the last value of a time series, and stores the result as a sample.")
        .complexity("O(M) where M is the number of rules.")
        .handler((DataInvocation call) -> increment(call, propagatedName, sign));
  }

  private static void increment(DataInvocation call, byte[] name, int sign) {
    long record = call.database().lookupWrite(call.arguments(), 1);
    Series series = SeriesValues.of(call.database(), record);
    if (series == null && record != 0) {
      throw SeriesValues.WRONG_TYPE;
    }
    SeriesCreation creation = series == null ? new SeriesCreation(call, 3) : null;
    double amount = SampleText.parse(call.arguments(), 2);
    if (!Double.isFinite(amount)) {
      throw new CommandError("ERR TSDB: invalid increase/decrease value");
    }
    int option = call.arguments().find(3, "TIMESTAMP");
    if (option == call.count() - 1) {
      throw BAD_TIMESTAMP;
    }
    long timestamp = option < 0 ? call.nowMs() : timestamp(call, option + 1);
    if (series == null) {
      series = creation.create(true);
    } else if (timestamp < series.lastTimestamp()) {
      throw new CommandError(
          "TSDB: timestamp must be equal to or higher than the maximum existing timestamp");
    } else if (Double.isNaN(series.lastValue())) {
      throw new CommandError("ERR TSDB: cannot increment/decrement NaN value");
    } else {
      requireRoom(call, series);
      requireCheapRules(call, series, timestamp);
    }
    double value = series.lastValue() + sign * amount;
    long stored = put(call, 1, series, timestamp, value, DuplicatePolicy.LAST, null);
    call.event(NotifyClass.MODULE, call.spec().name(), 1);
    if (call.keepsEffects()) {
      Arguments command = named(name);
      addArgument(command, call, 1);
      addArgument(command, call, 2);
      if (option < 0 || isNow(call, option + 1)) {
        // The first TIMESTAMP counts, so replicas do not read their own clocks.
        command.add(TIMESTAMP, 0, TIMESTAMP.length);
        addNumber(command, timestamp);
      }
      addArguments(command, call, 3);
      call.rewrite(command);
    }
    call.reply().integer(stored);
  }

  static final CommandSpec DEL =
      SeriesSyntax.writing("ts.del", "1.6.0", 4)
          .keys(key(1).rw())
          .arguments(keyArg("key"), SeriesSyntax.string("from"), SeriesSyntax.string("to"))
          .summary("Deletes the samples between two timestamps, and updates the compactions.")
          .complexity("O(N) where N is the number of chunks in the range.")
          .handler((DataInvocation call) -> delete(call));

  private static void delete(DataInvocation call) {
    long from = RangeQuery.from(call, 2);
    long to = RangeQuery.to(call, 3);
    Series series = SeriesValues.forWriting(call, 1);
    Links.requireLocal(call, series);
    for (Rule rule : Links.forWriting(call.database()).rules(series)) {
      if (rule.buckets.start(from) < series.retainedFrom()) {
        throw new CommandError(
            "ERR TSDB: When a series has compactions, deleting samples or compaction buckets"
                + " beyond the series retention period is not possible");
      }
    }
    long oldLast = series.lastTimestamp();
    requireCheapRules(call, series, Math.min(from, oldLast));
    requireCheapRules(call, series, Math.min(to, oldLast));
    long deleted = series.delete(from, to);
    call.dirty(1);
    if (deleted > 0) {
      new Compactions(call, series).deleted(from, to, oldLast);
    }
    call.modified(1);
    call.event(NotifyClass.MODULE, "ts.del", 1);
    call.reply().integer(deleted);
  }

  // ---- Adding ----

  /** Stores a sample and returns its timestamp, or the last one if IGNORE applies. */
  private static long put(
      DataInvocation call,
      int key,
      Series series,
      long timestamp,
      double value,
      DuplicatePolicy policy,
      Backfill backfill) {
    if (timestamp < series.retainedFrom()) {
      throw TOO_OLD;
    }
    boolean hasRules = !series.rules().isEmpty();
    if (hasRules) {
      Links.requireLocal(call, series);
    }
    if (policy == DuplicatePolicy.LAST && isIgnored(call, series, timestamp, value)) {
      return series.lastTimestamp();
    }
    boolean appends = series.isEmpty() || timestamp > series.lastTimestamp();
    double stored = appends ? value : merged(series, timestamp, value, policy);
    call.dirty(1);
    series.put(timestamp, stored);
    if (hasRules && appends) {
      new Compactions(call, series).appended(timestamp, stored);
    } else if (hasRules) {
      new Compactions(call, series).updated(timestamp, backfill);
    }
    call.modified(key);
    return timestamp;
  }

  private static boolean isIgnored(
      DataInvocation call, Series series, long timestamp, double value) {
    long elapsed = timestamp - series.lastTimestamp();
    return elapsed >= 0
        && elapsed <= series.options().ignoreTime()
        && !series.isEmpty()
        && Math.abs(value - series.lastValue()) <= series.options().ignoreValue()
        && (series.source() == null || Links.forWriting(call.database()).source(series) == null);
  }

  private static double merged(
      Series series, long timestamp, double value, DuplicatePolicy policy) {
    double old = series.lastValue();
    if (timestamp < series.lastTimestamp()) {
      Samples existing = series.sampleAt(timestamp);
      if (!existing.next()) {
        return value;
      }
      old = existing.value;
    }
    if (!policy.accepts(old, value)) {
      throw DUPLICATE;
    }
    return policy.merge(old, value);
  }

  private static void requireRoom(DataInvocation call, Series series) {
    long bytes = series.growthBytes();
    if (bytes > ADMITTED_BYTES) {
      call.requireRoom(bytes);
    }
  }

  private static DuplicatePolicy policy(DataInvocation call, Series series) {
    DuplicatePolicy own = series.options().policy();
    return own != DuplicatePolicy.NONE
        ? own
        : DuplicatePolicy.valueOf(SeriesCreation.defaults(call).duplicatePolicy());
  }

  /** True if a policy comes from this server's configuration, which replicas do not apply. */
  private static boolean isInherited(Series series, DuplicatePolicy policy) {
    return series.options().policy() == DuplicatePolicy.NONE && policy != DuplicatePolicy.BLOCK;
  }

  // ---- Arguments ----

  private static double value(DataInvocation call, int index) {
    double value = SampleText.parse(call.arguments(), index);
    if (Double.isInfinite(value)) {
      throw BAD_VALUE;
    }
    return value;
  }

  private static boolean isNow(DataInvocation call, int index) {
    return call.arguments().length(index) == 1 && call.arguments().byteAt(index, 0) == '*';
  }

  private static long timestamp(DataInvocation call, int index) {
    long timestamp = isNow(call, index) ? call.nowMs() : call.integer(index, BAD_TIMESTAMP);
    if (timestamp < 0) {
      throw NEGATIVE_TIMESTAMP;
    }
    return timestamp;
  }

  // ---- Propagation ----

  private static byte[][] explicitAdd(
      DataInvocation call, int at, long timestamp, DuplicatePolicy policy) {
    return new byte[][] {
      TS_ADD,
      call.arguments().copy(at),
      Numbers.longBytes(timestamp),
      call.arguments().copy(at + 2),
      ON_DUPLICATE,
      Ascii.bytes(policy.name())
    };
  }

  private static Arguments named(byte[] name) {
    Arguments command = new Arguments();
    command.add(name, 0, name.length);
    return command;
  }

  /** Appends the key, timestamp and value at argument {@code at}, with {@code *} resolved. */
  private static void addSample(Arguments command, DataInvocation call, int at, long timestamp) {
    addArgument(command, call, at);
    if (isNow(call, at + 1)) {
      addNumber(command, timestamp);
    } else {
      addArgument(command, call, at + 1);
    }
    addArgument(command, call, at + 2);
  }

  private static void addNumber(Arguments command, long number) {
    byte[] digits = Numbers.longBytes(number);
    command.add(digits, 0, digits.length);
  }

  private static void addArguments(Arguments command, DataInvocation call, int first) {
    for (int i = first; i < call.count(); i++) {
      addArgument(command, call, i);
    }
  }

  private static void addArgument(Arguments command, DataInvocation call, int index) {
    Arguments arguments = call.arguments();
    command.add(arguments.array(index), arguments.offset(index), arguments.length(index));
  }
}
