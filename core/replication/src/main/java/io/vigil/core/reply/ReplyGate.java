package io.vigil.core.reply;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides when output may leave the node. The transport calls {@link #beforeOutput} before it takes
 * any bytes, and takes only those that are not held here.
 *
 * <pre>
 *   begin(client) -> commands run, messages are published -> end(): held at the stream's offset
 *   beforeOutput: AOF written -> replicas fed -> fsynced, committed, lease valid? -> released
 * </pre>
 *
 * <p>A hold covers a connection's output from one byte position on, so earlier replies leave and
 * later commands keep executing. If output cannot be released, its connection is closed. A write
 * may still survive, so its reply becomes an {@code INDOUBT} error.
 */
public final class ReplyGate {

  /** A subscriber, and where in its output a message of the current scope starts. */
  private record Delivery(Session receiver, long position) {}

  private final Env env;
  private final Propagation propagation;
  private final ReplicationStream stream;
  private final Policy policy;
  private final LongSupplier commandNanos;
  private final HeldOutput held = new HeldOutput();
  private final ReplyCoalescing coalescing;

  // The scope between begin and end.
  private final List<Delivery> deliveries = new ArrayList<>();
  private int depth;
  private Session client;
  private long replyPosition;
  private long startOffset;
  private boolean removedKey;

  /** The rule under which the scope began. */
  private CommitRule rule;

  private Dependency dependency = Dependency.NONE;

  /** Stands for {@link Dependency#READ}, so that a read pays for no GC write barrier. */
  private boolean hasRead;

  private String abandonedBecause;

  /** Accumulated over a script or transaction that spans event-loop iterations. */
  private Dependency unitDependency = Dependency.NONE;

  /** Null unless clients are forwarded. */
  private Observer observer;

  private boolean relayedScope;

  private Timers.Timer timer;
  private long timeouts;
  private long expiredLeases;

  /** Keeps clients through a change of the primary, and sends the output of relayed ones. */
  public interface Observer {
    /** A command of a relayed client, or a part of one, is about to run. */
    void scopeBegins(Session relayedClient);

    void scopeEnds(boolean hadEffect, boolean wrote);

    /** A Pub/Sub message is about to be written. */
    void beforeMessage(Session receiver);

    /** Between commands, before the AOF is written and the replicas are fed. */
    void beforeFlush();

    void afterRelease();

    /** The connections that still have held output after this call are closed. */
    void abandons();
  }

  /** What the gate asks of the owner of the node's role. */
  public interface Policy {
    /** False if no rule applies, so that commands need not be classified. */
    boolean holdsOutput();

    CommitRule rule();

    /** Writes pending effects to the AOF and hands them to the replicas. */
    void flush();

    /** True if the AOF is not yet fsynced up to a mark of {@link CommitRule#requiredAofMark}. */
    boolean awaitsFsync(long aofMark);

    boolean isCommitted(long offset);

    /** Commits may have advanced, or all that waited has been abandoned. */
    void advance(boolean abandoned);

    boolean holdsLease();

    /** For how much longer output that was held at {@code sinceMs} may wait for that offset. */
    long leftMs(long sinceMs, long offset);
  }

  /** {@code commandNanos} supplies a monotonic time after the running command was received. */
  public ReplyGate(
      Env env,
      Propagation propagation,
      ReplicationStream stream,
      Policy policy,
      LongSupplier commandNanos) {
    this.env = env;
    this.coalescing = new ReplyCoalescing(env);
    this.propagation = propagation;
    this.stream = stream;
    this.policy = policy;
    this.commandNanos = commandNanos;
  }

  /** Once, before the first client. */
  public void observer(Observer value) {
    observer = value;
  }

  // ---- what output depends on

  /** Opens a scope in which a command of {@code session}, or a part of one, produces output. */
  public void begin(Session session) {
    if (depth > 0) {
      depth++;
    } else if ((policy.holdsOutput() || held.hasOpen())
        && session.type().isClient()
        && !session.origin().mustObey()) {
      open(session);
      replyPosition = session.connection().written().writtenBytes();
      if (session.isRelayed()) {
        relayedScope = true;
        observer.scopeBegins(session);
      }
    }
  }

  private void open(Session session) {
    depth = 1;
    if (client != session) { // A reference costs more to store than to compare.
      client = session;
    }
    CommitRule current = policy.rule();
    if (rule != current) {
      rule = current;
    }
    startOffset = stream.offset();
    removedKey = false;
  }

  /** Opens a scope in which a key expires or is evicted, with or without a command. */
  public void beginRemoval(byte[] key, int offset, int length) {
    CommitRule current = policy.rule();
    if (depth > 0) {
      depth++;
    } else if (current.coversRemovals()) {
      open(null);
    }
    if (current.coversRemovals()) {
      current.keyRemoved(key, offset, length);
      removedKey = true;
    }
  }

  /** Opens a scope between commands, whose Pub/Sub messages wait for all earlier writes. */
  public void beginReplay() {
    open(null);
    dependency = Dependency.EARLIER_WRITES;
  }

  /** Classifies a command that ran in the scope, directly or inside EXEC or a script. */
  public void executed(DataInvocation call) {
    if (depth > 0) {
      Dependency found = rule.classify(call, client);
      if (found == Dependency.READ) {
        hasRead = true;
      } else if (found.compareTo(dependency) > 0) {
        dependency = found;
      }
    }
  }

  /** Marks the scope as a write that completes outside a command handler. */
  public void wrote() {
    policy.rule().wroteUnknownKeys();
    confirm();
  }

  /** Makes the scope's output wait like that of a write. */
  public void confirm() {
    if (depth > 0) {
      dependency = Dependency.WRITE;
    }
  }

  /** Call before a Pub/Sub message is written: it waits with the reply of its publisher. */
  public void beforeMessage(Session receiver) {
    if (observer != null) {
      observer.beforeMessage(receiver);
    }
    if (depth > 0 && receiver != client) {
      deliveries.add(new Delivery(receiver, receiver.connection().written().writtenBytes()));
      if (removedKey || client == null || client.connection().written().isHeld()) {
        dependency = dependency.max(Dependency.EARLIER_WRITES);
      }
    }
  }

  /** Closes the scope and holds its output if it depends on anything. */
  public void end() {
    if (depth > 0 && --depth == 0) {
      if (observer != null && client != null) {
        reportScope();
      }
      if (propagation.isInUnit()) {
        suspendScope();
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

  private void reportScope() {
    boolean hadEffect = stream.offset() != startOffset;
    client.effectOffset(hadEffect ? stream.offset() : 0);
    if (relayedScope) {
      relayedScope = false;
      observer.scopeEnds(hadEffect, dependency == Dependency.WRITE);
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
    Dependency total = scopeDependency().max(unitDependency);
    if (total != Dependency.NONE || held.hasOpen()) {
      hold(total);
      if (abandonedBecause != null && rule.isLostWithRole(total)) {
        held.closeAll(abandonedBecause);
      }
    }
    if (unitDependency != Dependency.NONE) {
      unitDependency = Dependency.NONE;
    }
    abandonedBecause = null;
  }

  private void hold(Dependency total) {
    boolean write = total == Dependency.WRITE;
    long nowMs =
        (client == null ? env.clock().monotonicNanos() : commandNanos.getAsLong()) / 1_000_000;
    long offset = rule.requiredOffset(total, startOffset, nowMs, abandonedBecause != null);
    long aofMark = rule.requiredAofMark(total);
    boolean extended = false;
    if (aofMark != CommitRule.NO_MARK || rule.mustHold(total, offset)) {
      if (hasReplyToHold()) {
        if (write) {
          client.output().noteWrite();
        }
        extended = held.extend(client, offset, aofMark, write);
        if (!extended) {
          coalescing.beforeHold(client, replyPosition, held.size(), nowMs);
          held.open(client, replyPosition);
        }
      }
      holdDeliveries();
    }
    if (extended || held.hasOpen()) {
      held.seal(offset, aofMark, write, nowMs);
      rule.awaits(offset);
    }
  }

  private boolean hasReplyToHold() {
    return client != null
        && (rule.holdsBlockedClients()
            || !client.isBlocked()
            || client.connection().written().writtenBytes() > replyPosition);
  }

  private void holdDeliveries() {
    for (int i = 0; i < deliveries.size(); i++) {
      held.open(deliveries.get(i).receiver(), deliveries.get(i).position());
    }
  }

  /** Holds the output of {@code session} that has not left yet, whatever produced it. */
  public void holdUnsent(Session session) {
    OutputBuffer output = session.connection().written();
    if (output.isEmpty() || output.isHeld() || session.isClosing()) {
      return;
    }
    boolean sealedByUnit = held.hasOpen();
    session.output().noteUnsentHeld();
    held.open(session, output.consumedBytes());
    if (!sealedByUnit) {
      held.seal(CommitRule.NO_OFFSET, CommitRule.NO_MARK, true, env.clock().monotonicMs());
    }
  }

  // ---- when it leaves

  /** Runs each time before the transport takes output. */
  public void beforeOutput() {
    if (depth == 0) {
      client = null;
    }
    if (observer != null) {
      observer.beforeFlush();
    }
    policy.flush();
    release();
    if (observer != null) {
      observer.afterRelease();
    }
  }

  /** Releases committed output, and closes the connections whose output never will be released. */
  public void release() {
    policy.advance(false);
    if (!held.hasSealed()) {
      return;
    }
    held.endBatch();
    if (!policy.holdsLease() && held.closeWriters("the write lease has expired")) {
      expiredLeases++;
      env.log().warning("The write lease expired: closing the clients with unacknowledged writes.");
    }
    held.passSynced(policy::awaitsFsync);
    for (HeldOutput.Hold hold = held.oldest(); hold != null; hold = held.oldest()) {
      if (!hold.session.isClosing() && !policy.isCommitted(hold.offset)) {
        long leftMs = policy.leftMs(hold.sinceMs, hold.offset);
        if (leftMs > 0) {
          checkAgainIn(leftMs);
          return;
        }
        timeouts++;
        hold.session.close("too few replicas acknowledged its writes");
      }
      held.removeOldest();
      coalescing.released(hold.sinceMs);
    }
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
    if (observer != null) {
      observer.abandons();
    }
    if (depth > 0 || held.hasOpen()) {
      abandonedBecause = reason;
    }
    held.closeAll(reason);
    policy.advance(true);
  }

  /** Leaves the held output of these clients to the caller. */
  public void forget(Predicate<Session> which) {
    held.forget(which);
  }

  // ---- INFO

  /** Batches of replies that wait now. */
  public int heldCount() {
    return held.size();
  }

  /** Clients closed because replicas did not acknowledge in time. */
  public long timeouts() {
    return timeouts;
  }

  /** How often the lease expired while replies to writes were held. */
  public long expiredLeases() {
    return expiredLeases;
  }
}
