package io.vigil.core.eviction;

import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.MAY_REPLICATE;
import static io.vigil.core.spec.CommandFlag.NOT_QUEUED;
import static io.vigil.core.spec.CommandFlag.PUBSUB;
import static io.vigil.core.spec.CommandFlag.RUNS_QUEUE;
import static io.vigil.core.spec.CommandFlag.RUNS_SCRIPT;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.has;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.execution.EventStreams;
import io.vigil.core.execution.Guards;
import io.vigil.core.execution.NodeEffects;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.KeyspaceSettings;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.Pages;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.Session;
import io.vigil.core.session.Transaction;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Refusal;
import java.util.HashMap;
import java.util.Map;

/** Estimates the memory that a command needs, and lets it start only when that is free. */
public final class MemoryAdmission {
  /** Data that a command may add beyond its arguments. */
  static final long EXTRA_DATA_BYTES = 64 * 1024;

  /** The framing, object or table entry of one argument. */
  private static final int ARGUMENT_BYTES = 32;

  /** A subscription or watched key. */
  private static final int REGISTRATION_BYTES = 320;

  private static final int BUS_HEADER_BYTES = 2256;
  private static final long PROPAGATES = WRITE.mask() | MAY_REPLICATE.mask();

  private final MemoryBudget budget;
  private final MemoryReclaim reclaim;
  private final Eviction eviction;
  private final Propagation propagation;
  private final int databases;
  private final boolean clustered;
  private final MemoryUse memory;
  private final Keyspace keyspace;
  private final MemoryAccount account;
  private final KeyspaceSettings settings;
  private final NodeEffects effects;

  /** What buffers may hold beside a small write that takes a new page; negative if none fits. */
  private long creditBytes = -1;

  // What the credit was computed from.
  private long creditPageBytes;
  private long creditLimitBytes;

  public MemoryAdmission(
      Services services,
      Keyspace keyspace,
      Propagation propagation,
      MemoryUse memory,
      Eviction eviction,
      MemoryReclaim reclaim,
      NodeEffects effects) {
    this.effects = effects;
    this.settings = keyspace.settings();
    this.budget = services.sessions().budget();
    this.reclaim = reclaim;
    this.eviction = eviction;
    this.propagation = propagation;
    this.databases = services.role().databases();
    this.clustered = services.role().isClustered();
    this.memory = memory;
    this.keyspace = keyspace;
    this.account = keyspace.memory();
  }

  /**
   * A cheap test for a command that only reads or writes keys: true if it is small, and so far from
   * every limit that {@link #isFull} and {@link #check} need not be asked.
   */
  public boolean hasAmpleRoom(Arguments arguments, boolean writes) {
    long size = sizeOf(arguments);
    if (size > MemoryBudget.SMALL_BYTES || !writes) {
      return size <= MemoryBudget.SMALL_BYTES;
    }
    if (account.committedBytes() != creditPageBytes
        || account.writeLimitBytes() != creditLimitBytes) {
      renewCredit();
    }
    long entries = settings.hasEventStreams ? effects.streams().prices().roughly(size) : 0;
    return budget.bufferBytes() + size * propagation.copies() + entries <= creditBytes;
  }

  private void renewCredit() {
    creditPageBytes = account.committedBytes();
    creditLimitBytes = account.writeLimitBytes();
    // A small write takes at most one page, for which two floors must stay free, and part of a
    // third.
    creditBytes =
        creditPageBytes + Pages.PAGE_BYTES > creditLimitBytes
            ? -1
            : budget.capacityBytes() - Pages.PAGE_BYTES - 3 * budget.floorBytes();
  }

  /** True if the data have no room for the command and waiting will not make any. */
  public boolean isFull(Invocation in) {
    long bytes = EXTRA_DATA_BYTES + in.arguments().totalBytes();
    if (in.origin() == Origin.CLIENT) {
      return (reclaim.exceedsDataLimit(bytes) && !reclaim.canFreeData())
          || (eviction.isReserved(bytes - EXTRA_DATA_BYTES) && !eviction.isEnabled());
    }
    if (in.spec().has(RUNS_QUEUE) && in.session().inTransaction()) {
      bytes += in.session().transaction().argumentBytes();
    }
    if (bytes > 2 * EXTRA_DATA_BYTES || reclaim.newPageBytes(bytes) > 0) {
      reclaim.reclaimNow(bytes * propagation.copies(), bytes);
    }
    if (in.origin() == Origin.PRIMARY_LINK && in.services().role().forwards()) {
      reclaim.giveUpSnapshotFor(bytes);
    }
    return reclaim.exceedsDataLimit(bytes);
  }

  /** Null if the command may run now. Otherwise it waits, or is refused. */
  public Refusal check(Invocation in, long flags) {
    Session session = in.session();
    long size = sizeOf(in.arguments());
    boolean smallRead = (flags & PROPAGATES) == 0 && size <= MemoryBudget.SMALL_BYTES;
    if (smallRead && !session.inTransaction() || in.origin() != Origin.CLIENT) {
      return null;
    }
    CommandSpec spec = in.spec();
    if (session.inTransaction() && (!spec.has(NOT_QUEUED) || spec.has(RUNS_QUEUE))) {
      return checkTransaction(in, flags, size);
    }
    boolean probe =
        session.isNodeLink() && (flags & PROPAGATES) == 0 && size <= 2 * MemoryBudget.SMALL_BYTES;
    if (smallRead || probe || size <= MemoryBudget.SMALL_BYTES && isSentinelHello(in)) {
      return null;
    }
    long buffers = (flags & PROPAGATES) == 0 ? 0 : size * propagation.copies();
    if (size > MemoryBudget.SMALL_BYTES) {
      buffers += workingBytes(spec, in.arguments()) + budget.floorBytes();
    }
    if (settings.hasEventStreams) {
      buffers += entryBytes(in.command(), in.arguments(), session.database());
    }
    if (buffers > 0) {
      buffers += budget.floorBytes() / 4; // A flood of writes must not overdraw the budget.
    }
    if (has(flags, MAY_REPLICATE) || spec.has(RUNS_SCRIPT)) {
      buffers += 2 * budget.floorBytes(); // Messages and effects whose size is not known yet.
    }
    long data = has(flags, DENYOOM) ? EXTRA_DATA_BYTES + size : 0;
    if (data > 0 && keyspace.usesIndexes) {
      data += indexBytes(spec, size);
    }
    if (spec.has(RUNS_SCRIPT) && reclaim.canFreeData()) {
      data = budget.floorBytes() + size; // Nothing can be evicted in the middle of a script.
    }
    boolean toBus = clustered && spec.has(PUBSUB) && spec.has(MAY_REPLICATE);
    Refusal refusal = require(session, toBus ? buffers + 2 * size : buffers, data);
    if (toBus && refusal == null) {
      memory.publishedToBus(MemoryBudget.arrayBytes(size + BUS_HEADER_BYTES));
    }
    return refusal;
  }

  /** What the entries of a command's events take, unless that is negligible. */
  public long entryBytes(Command command, Arguments arguments, int database) {
    EventStreams streams = effects.streams();
    return streams == null || streams.prices().isNegligible(sizeOf(arguments))
        ? 0
        : streams.prices().of(command, arguments, database);
  }

  /** A usual figure. An index that needs more fails its queries until there is room. */
  private long indexBytes(CommandSpec spec, long size) {
    return keyspace.hasIndexes()
            && (spec.group() == CommandGroup.HASH || spec.module() == BundledModule.JSON)
        ? 2 * size
        : 0;
  }

  private static long sizeOf(Arguments arguments) {
    return arguments.totalBytes() + (long) ARGUMENT_BYTES * arguments.count();
  }

  private static boolean isSentinelHello(Invocation in) {
    return in.spec().has(PUBSUB) && in.count() == 3 && in.is(1, "__SENTINEL__:HELLO");
  }

  /** The copies that a handler makes of its arguments. */
  private static long workingBytes(CommandSpec spec, Arguments arguments) {
    if (spec.has(PUBSUB) || spec.group() == CommandGroup.TRANSACTIONS) {
      return arguments.retainedBytes() + (long) REGISTRATION_BYTES * arguments.count();
    }
    // A plain SET copies its value straight from the query buffer into the data.
    long direct =
        spec.name().equals("set") && arguments.count() == 3
            ? MemoryBudget.arrayBytes(arguments.length(2))
            : 0;
    return arguments.retainedBytes() - direct;
  }

  /** A transaction is admitted as a whole at EXEC, so that it never stops halfway. */
  private Refusal checkTransaction(Invocation in, long flags, long size) {
    Session session = in.session();
    Transaction transaction = session.transaction();
    boolean small = transaction.heapBytes() + size <= MemoryBudget.SMALL_BYTES;
    if (transaction.failed() || session.isDirty() || small && (flags & PROPAGATES) == 0) {
      return null;
    }
    long floor = small ? 0 : budget.floorBytes();
    if (!in.spec().has(RUNS_QUEUE)) {
      return require(session, in.arguments().retainedBytes() + floor, 0);
    }
    long data = has(flags, DENYOOM) ? EXTRA_DATA_BYTES : 0;
    long buffers = floor;
    boolean scripts = false;
    // Many commands may pad or replace one key, which then grows only once.
    Map<ByteString, Long> growth = new HashMap<>();
    int database = session.database();
    EventStreams streams = effects.streams();
    boolean makesEntries =
        streams != null && !streams.prices().isNegligible(transaction.heapBytes());
    for (Transaction.Queued queued : transaction.commands()) {
      CommandSpec spec = queued.command().spec();
      long bytes = sizeOf(queued.arguments());
      database = selectedBy(queued, database);
      if (spec.has(DENYOOM)) {
        data += bytes + indexBytes(spec, bytes) + furtherGrowth(in, queued, database, growth);
      }
      if (makesEntries) {
        buffers += streams.prices().of(queued.command(), queued.arguments(), database);
      }
      scripts |= spec.has(RUNS_SCRIPT);
      if ((spec.flags() & PROPAGATES) != 0 && propagation.copies() > 0) {
        buffers += bytes * propagation.copies() + queued.arguments().retainedBytes();
      }
    }
    if (scripts) {
      buffers += 2 * budget.floorBytes();
      data += reclaim.canFreeData() ? budget.floorBytes() : 0;
    }
    return require(session, buffers, data);
  }

  private long furtherGrowth(
      Invocation in, Transaction.Queued queued, int database, Map<ByteString, Long> growth) {
    CommandSpec spec = queued.command().spec();
    if (spec.growth() == null) {
      return 0;
    }
    long longest = in.services().sessions().settings().protoMaxBulkBytes.get();
    long bytes =
        spec.growth()
            .bytes(queued.command(), queued.arguments(), keyspace.database(database), longest);
    if (bytes == 0) {
      return 0;
    }
    ByteString key = ByteString.copyOf(queued.arguments(), spec.growingKey());
    long before = growth.getOrDefault(key, 0L);
    return growth.merge(key, bytes, Math::max) - before;
  }

  /** The database that a queued SELECT names; {@code otherwise} for any other command. */
  private int selectedBy(Transaction.Queued queued, int otherwise) {
    if (!queued.command().spec().name().equals("select")) {
      return otherwise;
    }
    Arguments select = queued.arguments();
    long index = Numbers.parseLong(select.array(1), select.offset(1), select.length(1), -1);
    return index >= 0 && index < databases ? (int) index : otherwise;
  }

  private Refusal require(Session session, long bufferBytes, long dataBytes) {
    if (bufferBytes + dataBytes == 0 || reclaim.shortfall(bufferBytes, dataBytes) <= 0) {
      return null;
    }
    boolean waits = session.memory().retryWith(new MemoryDemand(bufferBytes, dataBytes));
    if (waits) {
      return Refusal.DROP;
    }
    boolean dataFull = reclaim.exceedsDataLimit(dataBytes);
    return dataFull ? Guards.OUT_OF_MEMORY : Refusal.error(budget.refusal());
  }
}
