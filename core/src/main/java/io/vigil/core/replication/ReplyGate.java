package io.vigil.core.replication;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Decides when output may leave the node. The transport calls {@link #beforeOutput} before it takes
 * any bytes, and takes only those that are not held here.
 *
 * <pre>
 *   begin(client) -> commands run, messages are published -> end(): held at the stream's offset
 *   beforeOutput: AOF written -> replicas fed -> offset committed and lease valid? -> released
 * </pre>
 *
 * <p>A hold covers a connection's output from one byte position on, so earlier replies leave and
 * later commands keep executing. Output that cannot be released is never replaced by an error,
 * because the write may survive: the connection is closed, as by a crash.
 */
public final class ReplyGate {
  /** The offset of output that waits for no replica. */
  private static final long NO_OFFSET = -1;

  private static final long MAY_WRITE = CommandFlag.WRITE.mask() | CommandFlag.MAY_REPLICATE.mask();

  /** A subscriber, and where in its output a message of the current scope starts. */
  private record Delivery(Session receiver, long position) {}

  private final Env env;
  private final PrimarySide primary;
  private final Propagation propagation;
  private final ReplicationSettings settings;
  private final WriteLease lease;
  private final Runnable writeAof;
  private final LongSupplier commandNanos;
  private final HeldOutput held = new HeldOutput();

  // The scope between begin and end.
  private final List<Delivery> deliveries = new ArrayList<>();
  private int depth;
  private Session client;
  private long replyPosition;
  private long startOffset;
  private boolean removedKey;

  /** The epoch in which the scope began; null outside strong mode. */
  private Leadership leadership;

  private Dependency dependency = Dependency.NONE;

  /** Stands for {@link Dependency#READ}, so that a read pays for no GC write barrier. */
  private boolean hasRead;

  private String abandonedBecause;

  /** Accumulated over a script or transaction that spans event-loop iterations. */
  private Dependency unitDependency = Dependency.NONE;

  private long uncommittedWriteOffset = NO_OFFSET;
  private Timers.Timer timer;
  private long timeouts;
  private long expiredLeases;

  /**
   * @param writeAof writes pending effects to the AOF, and fsyncs them if the policy says so
   * @param commandNanos a monotonic time after the running command was received
   */
  public ReplyGate(
      Env env,
      PrimarySide primary,
      Propagation propagation,
      ReplicationSettings settings,
      WriteLease lease,
      Runnable writeAof,
      LongSupplier commandNanos) {
    this.commandNanos = commandNanos;
    this.env = env;
    this.primary = primary;
    this.propagation = propagation;
    this.settings = settings;
    this.lease = lease;
    this.writeAof = writeAof;
  }

  // ---- what output depends on

  /** Opens a scope in which a command of {@code session}, or a part of one, produces output. */
  public void begin(Session session) {
    if (depth > 0) {
      depth++;
    } else if (isEnabled() && session.type().isClient() && !session.origin().mustObey()) {
      open(session);
      replyPosition = session.connection().written().writtenBytes();
    }
  }

  private void open(Session session) {
    depth = 1;
    if (client != session) { // A reference costs more to store than to compare.
      client = session;
    }
    Leadership current = primary.consensus().leadership();
    if (leadership != current) {
      leadership = current;
    }
    startOffset = primary.stream().offset();
    removedKey = false;
  }

  /** Opens a scope in which a key expires or is evicted, with or without a command. */
  public void beginRemoval(byte[] key, int offset, int length) {
    Leadership current = primary.consensus().leadership();
    if (depth > 0) {
      depth++;
    } else if (current != null) {
      open(null);
    }
    if (current != null) {
      current.uncommitted().add(key, offset, length);
      removedKey = true;
    }
  }

  private boolean isEnabled() {
    boolean configured = settings.minReplicasToAnswer > 0 || lease.needed() > 0;
    return (configured && propagation.isPrimary())
        || held.hasOpen()
        || primary.consensus().leadership() != null;
  }

  /** Classifies a command that ran in the scope, directly or inside EXEC or a script. */
  public void executed(DataInvocation call) {
    if (depth > 0 && leadership != null) {
      Dependency strong = Dependency.of(call, leadership.uncommitted());
      boolean ignored =
          strong == Dependency.EARLIER_WRITES && env.hasBug(PlantedBug.STRONG_DIRTY_READ);
      if (ignored || strong == Dependency.READ) {
        hasRead = true;
      } else {
        dependency = dependency.max(strong);
      }
    } else if (depth > 0 && dependency != Dependency.WRITE) {
      dependency = dependency.max(dependencyOf(call));
    }
  }

  private Dependency dependencyOf(DataInvocation call) {
    if (env.hasBug(PlantedBug.NO_OP_WRITE_NOT_HELD) && call.dirtyCount() == 0) {
      return Dependency.NONE;
    }
    CommandSpec spec = call.spec();
    if (spec.has(CommandFlag.WRITE)) {
      return Dependency.WRITE;
    }
    // A retried script may find its work done and call no write command.
    boolean mayWrite =
        spec.has(CommandFlag.RUNS_SCRIPT) && (spec.flagsOf(call.arguments()) & MAY_WRITE) != 0;
    boolean wokenByWrite = client.blockedReason() == BlockedReason.KEYS;
    return mayWrite || wokenByWrite ? Dependency.EARLIER_WRITES : Dependency.NONE;
  }

  /** Marks the scope as a write that completes outside a command handler. */
  void wrote() {
    Leadership current = primary.consensus().leadership();
    if (current != null) {
      current.uncommitted().addAll();
    }
    confirm();
  }

  /** Makes the scope's output wait like that of a write. */
  void confirm() {
    if (depth > 0) {
      dependency = Dependency.WRITE;
    }
  }

  /** Call before a Pub/Sub message is written: it waits with the reply of its publisher. */
  public void beforeMessage(Session receiver) {
    if (depth > 0 && receiver != client) {
      deliveries.add(new Delivery(receiver, receiver.connection().written().writtenBytes()));
      if (removedKey || client.connection().written().isHeld()) {
        dependency = dependency.max(Dependency.EARLIER_WRITES);
      }
    }
  }

  /** Closes the scope and holds its output if it depends on anything. */
  public void end() {
    if (depth > 0 && --depth == 0) {
      if (propagation.isInUnit()) {
        suspendScope();
      } else if (leadership != null) {
        completeStrongScope();
      } else {
        completeScope();
      }
      if (dependency != Dependency.NONE) {
        dependency = Dependency.NONE;
      }
      hasRead = false;
      deliveries.clear();
    }
  }

  private Dependency scopeDependency() {
    return hasRead ? dependency.max(Dependency.READ) : dependency;
  }

  /** The effects are not in the stream yet, so their offset is unknown. */
  private void suspendScope() {
    unitDependency = unitDependency.max(scopeDependency());
    boolean partOfUnit =
        client != null
            && (scopeDependency() != Dependency.NONE
                || client.blockedReason() == BlockedReason.RUNNING);
    // The Lua debugger must be able to prompt in the middle of a script.
    if (partOfUnit && !client.input().hasDialog()) {
      held.open(client, replyPosition);
    }
    holdDeliveries();
  }

  private void completeScope() {
    Dependency total = dependency.max(unitDependency);
    boolean write = total == Dependency.WRITE;
    if (write && settings.minReplicasToAnswer > 0 && abandonedBecause == null) {
      uncommittedWriteOffset = primary.stream().offset();
    }
    long offset = total == Dependency.NONE ? NO_OFFSET : uncommittedWriteOffset;
    if (write || offset != NO_OFFSET) {
      if (!client.isBlocked() || client.connection().written().writtenBytes() > replyPosition) {
        held.open(client, replyPosition);
      }
      holdDeliveries();
    }
    if (held.hasOpen()) {
      held.seal(offset, write, env.clock().monotonicMs());
      if (!isCommitted(offset)) {
        primary.wantAcknowledgements();
      }
    }
    if (write && abandonedBecause != null) {
      held.closeAll(abandonedBecause);
    }
    unitDependency = Dependency.NONE;
    abandonedBecause = null;
  }

  /** Even a blocked client is held, since its timeout will show that its keys were empty. */
  private void completeStrongScope() {
    Dependency total = scopeDependency().max(unitDependency);
    if (total != Dependency.NONE || held.hasOpen()) {
      long nowMs =
          (client == null ? env.clock().monotonicNanos() : commandNanos.getAsLong()) / 1_000_000;
      long offset = strongOffset(total, nowMs);
      if (offset > leadership.committedOffset()) {
        if (client != null && !held.extend(client, offset, total == Dependency.WRITE)) {
          held.open(client, replyPosition);
        }
        holdDeliveries();
      }
      if (held.hasOpen()) {
        held.seal(offset, total == Dependency.WRITE, nowMs);
      }
      if (abandonedBecause != null && total != Dependency.NONE) {
        held.closeAll(abandonedBecause);
      }
    }
    if (unitDependency != Dependency.NONE) {
      unitDependency = Dependency.NONE;
    }
    abandonedBecause = null;
  }

  /** A write never relies on the lease, even if it changed nothing, so it depends on no clock. */
  private long strongOffset(Dependency total, long nowMs) {
    if (total == Dependency.NONE) {
      return NO_OFFSET;
    }
    if (total == Dependency.WRITE || !leadership.holdsLease(nowMs)) {
      return leadership.confirmation(startOffset);
    }
    return total == Dependency.READ ? NO_OFFSET : primary.stream().offset();
  }

  private void holdDeliveries() {
    for (int i = 0; i < deliveries.size(); i++) {
      held.open(deliveries.get(i).receiver(), deliveries.get(i).position());
    }
  }

  // ---- when it leaves

  /** Runs each time before the transport takes output. */
  public void beforeOutput() {
    if (depth == 0) {
      client = null;
    }
    writeAof.run();
    primary.consensus().beforeOutput();
    primary.beforeOutput();
    release();
  }

  /** The commit rule. */
  private boolean isCommitted(long offset) {
    if (offset == NO_OFFSET) {
      return true;
    }
    Leadership current = primary.consensus().leadership();
    int replicas = settings.minReplicasToAnswer;
    return (current == null || offset <= current.committedOffset())
        && (replicas == 0 || primary.acknowledgedBy(offset) >= replicas);
  }

  /** Releases committed output, and closes the connections whose output never will be released. */
  void release() {
    if (isCommitted(uncommittedWriteOffset)) {
      uncommittedWriteOffset = NO_OFFSET;
    }
    if (held.oldest() == null) {
      return;
    }
    held.endBatch();
    if (!lease.isHeld() && held.closeWriters("the write lease has expired")) {
      expiredLeases++;
      env.log().warning("The write lease expired: closing the clients with unacknowledged writes.");
    }
    for (HeldOutput.Hold hold = held.oldest(); hold != null; hold = held.oldest()) {
      if (!hold.session.isClosing() && !isCommitted(hold.offset)) {
        long leftMs = hold.sinceMs + timeoutMs() - env.clock().monotonicMs();
        if (leftMs > 0) {
          checkAgainIn(leftMs);
          return;
        }
        timeouts++;
        hold.session.close("too few replicas acknowledged its writes");
      }
      held.removeOldest();
    }
  }

  private long timeoutMs() {
    return 1000L * Math.max(1, settings.minReplicasMaxLagSeconds);
  }

  private void checkAgainIn(long delayMs) {
    if (timer == null) {
      timer = env.timers().schedule(delayMs, this::timerFired);
    }
  }

  private void timerFired() {
    timer = null;
    release();
  }

  /**
   * Closes every connection with held output, including that of a write still running. Call when
   * another primary decides from now on which writes survive.
   */
  public void abandon(String reason) {
    if (depth > 0 || held.hasOpen()) {
      abandonedBecause = reason;
    }
    held.closeAll(reason);
    uncommittedWriteOffset = NO_OFFSET;
  }

  // ---- INFO

  /** Batches of replies that wait now. */
  int heldCount() {
    return held.size();
  }

  /** Clients closed because replicas did not acknowledge in time. */
  long timeouts() {
    return timeouts;
  }

  /** How often the lease expired while replies to writes were held. */
  long expiredLeases() {
    return expiredLeases;
  }
}
