package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps an asynchronous primary that was frozen, or busy with a script, from acknowledging writes
 * if it was replaced meanwhile. Clients wait in the pause of the {@link RestartCheck}, and replies
 * that were already produced wait in the reply gate.
 *
 * <p>The Sentinels' hello messages decide: they name the primary and show elections by their epoch.
 * Those that waited in a socket are outdated, so the node replies with an error, on which any
 * Sentinel sends a new one after 100 ms. This needs no credentials for the Sentinels.
 */
public final class StallCheck {
  /** Stock Sentinels do not tell their down-after, so a short one is assumed. */
  private static final long ASSUMED_STALL_MS = 1_000;

  private static final long MIN_STALL_MS = 50;

  /** Time to read what arrived during the stall. */
  private static final long DRAIN_MS = 100;

  private static final long FORGET_MS = 10_000;
  private static final long POLL_MS = 10;

  /** After so many event-loop iterations without a hello, a Sentinel's backlog has been read. */
  private static final int QUIET_POLLS = 3;

  private static final int MAX_SENTINELS = 64;

  /**
   * What a hello message says; {@code sender} identifies the Sentinel and its name for the group.
   */
  public record Hello(String sender, long currentEpoch, Address primary, long configEpoch) {}

  /** What a Sentinel has said since the stall. */
  enum Verdict {
    NONE,
    UNCHANGED,
    ELECTION,
    REPLACED
  }

  private static final class Sentinel {
    /** Its last hello before the stall. */
    Hello before;

    /** That hello has the configuration from before this node's promotion. */
    boolean namesPredecessor;

    Hello newest;
    int quietPolls;
    long heardMs;
    Verdict verdict = Verdict.NONE;
  }

  private final Replication node;
  private final Map<String, Sentinel> sentinels = new LinkedHashMap<>();
  private long stallMs = ASSUMED_STALL_MS;
  private long downAfterToldMs = Long.MIN_VALUE / 2;

  /** When this node could last have replied to a PING. */
  private long responsiveMs;

  private long offsetAtOutput;
  private int replicasBefore;
  private boolean checking;
  private boolean mustHoldOutput;
  private long resumedMs;
  private long replacedMs;
  private Timer timer;

  StallCheck(Replication node) {
    this.node = node;
  }

  /** True from a stall until the Sentinels have confirmed this primary, or cannot be reached. */
  boolean isChecking() {
    return checking;
  }

  /** True if a Sentinel has named another primary since the stall. */
  boolean isReplaced() {
    return checking && verdicts().contains(Verdict.REPLACED);
  }

  /** A Sentinel's down-after, which counts from a PONG that may be a quarter of it old. */
  void downAfter(long downAfterMs) {
    long toldMs = Math.max(MIN_STALL_MS, downAfterMs - downAfterMs / 4);
    if (toldMs <= stallMs || !knowsDownAfter()) {
      stallMs = toldMs;
      downAfterToldMs = nowMs();
    }
  }

  /** The silence after which a Sentinel may take a node for down; 0 if none has told. */
  long toldSilenceMs() {
    return knowsDownAfter() ? stallMs : 0;
  }

  /** Sentinels repeat their down-after, and the shortest recent one stands. */
  private boolean knowsDownAfter() {
    return nowMs() - downAfterToldMs <= 3 * FORGET_MS;
  }

  /** Counts time in which the machine was suspended too. */
  private long nowMs() {
    return node.lease.nowMs();
  }

  /** A Sentinel is about to publish {@code hello}; throws if this node wants a newer one. */
  public void received(Hello hello) {
    observe();
    if (!checking) {
      remember(hello);
      return;
    }
    Sentinel sender = sentinels.get(hello.sender);
    if (sender != null) {
      weigh(sender, hello);
    }
    if (!isReplaced()) {
      throw new CommandError("TRYAGAIN This primary was stalled and needs a newer hello message");
    }
  }

  /** Even an old hello proves an election, but only a new one shows that there was none. */
  private void weigh(Sentinel sender, Hello hello) {
    boolean isNew = sender.quietPolls >= QUIET_POLLS && nowMs() - resumedMs >= DRAIN_MS;
    sender.quietPolls = 0;
    sender.heardMs = nowMs();
    // A Sentinel that reconnected has several connections, which are read in any order.
    if (Long.compareUnsigned(hello.currentEpoch, sender.newest.currentEpoch) < 0
        || Long.compareUnsigned(hello.configEpoch, sender.newest.configEpoch) < 0) {
      return;
    }
    sender.newest = hello;
    Verdict verdict = verdict(sender, hello);
    if (isNew || verdict != Verdict.UNCHANGED) {
      sender.verdict = verdict;
    }
    if (verdict == Verdict.REPLACED) {
      replacedBy(hello.primary);
    }
  }

  private void remember(Hello hello) {
    if (timer == null) {
      responsiveMs = nowMs();
      timer = node.env.timers().schedule(POLL_MS, this::tick);
    }
    if (sentinels.size() >= MAX_SENTINELS && !sentinels.containsKey(hello.sender)) {
      return;
    }
    Sentinel sender = sentinels.computeIfAbsent(hello.sender, any -> new Sentinel());
    sender.namesPredecessor =
        node.role.isReplica()
            || (sender.namesPredecessor && sender.before.configEpoch == hello.configEpoch);
    sender.before = hello;
    sender.newest = hello;
    sender.heardMs = nowMs();
  }

  private static Verdict verdict(Sentinel sender, Hello hello) {
    Hello before = sender.before;
    if (Long.compareUnsigned(hello.configEpoch, before.configEpoch) > 0
        && !hello.primary.equals(before.primary)) {
      if (!sender.namesPredecessor) {
        return Verdict.REPLACED;
      }
      sender.namesPredecessor = false;
      sender.before = hello;
    }
    return hello.currentEpoch == before.currentEpoch || hello.currentEpoch == hello.configEpoch
        ? Verdict.UNCHANGED
        : Verdict.ELECTION;
  }

  private void replacedBy(Address successor) {
    if (replacedMs == 0) {
      node.log().warning("This primary was replaced by " + successor + " while it was stalled.");
    }
    replacedMs = nowMs();
    // A stock Sentinel demotes it only after 8 s; waiting clients can move on now.
    String reason = "this primary was replaced while it was stalled";
    node.gate.abandon(reason);
    node.roleSwitch.closeBlocked();
    node.sessions.forEach(
        session -> {
          if (session.blockedReason() == BlockedReason.POSTPONED && !session.isSentinel()) {
            session.dismiss(reason);
          }
        });
  }

  private List<Verdict> verdicts() {
    return sentinels.values().stream().map(each -> each.verdict).toList();
  }

  /** Runs each time before output leaves. */
  void beforeOutput() {
    if (timer == null) {
      return;
    }
    observe();
    boolean wrote = node.stream.offset() != offsetAtOutput;
    offsetAtOutput = node.stream.offset();
    if (mustHoldOutput) {
      mustHoldOutput = false;
      node.sessions.forEach(
          session -> {
            boolean isClient = session.type() == ClientType.NORMAL && !session.isSentinel();
            if (isClient && (wrote || endsWithWrite(session))) {
              node.gate.holdUnsent(session);
            }
          });
    }
  }

  /** Its write may have reached the stream in another thread's iteration. */
  private static boolean endsWithWrite(Session session) {
    Command last = session.lastCommand();
    return last != null && last.spec().has(CommandFlag.WRITE);
  }

  private void observe() {
    if (timer == null) {
      return;
    }
    long nowMs = nowMs();
    boolean busy = node.sessions.exclusive().isActive();
    // One script can follow another at once; otherwise the check begins when the script ends.
    boolean due = !busy || node.stream.offset() != offsetAtOutput;
    if (nowMs - responsiveMs >= stallMs && due && couldBeReplaced()) {
      begin(nowMs, busy);
    }
    if (!busy) {
      responsiveMs = nowMs;
    }
  }

  /** A lease or an election protects a primary already. */
  private boolean couldBeReplaced() {
    return !node.role.isReplica()
        && node.stream.isActive()
        && node.lease.needed() == 0
        && !node.safeguards().electsPrimary();
  }

  private void begin(long nowMs, boolean busy) {
    if (!checking) {
      node.log()
          .warning(
              "Stalled for "
                  + (nowMs - responsiveMs)
                  + " ms: clients wait until the Sentinels confirm that this is the primary.");
      checking = true;
      replacedMs = 0;
      timer.cancel();
      timer = node.env.timers().schedule(POLL_MS, this::tick);
    }
    resumedMs = nowMs;
    mustHoldOutput = true;
    sentinels.values().forEach(each -> each.quietPolls = 0);
    if (!isReplaced()) {
      sentinels.values().forEach(each -> each.verdict = Verdict.NONE);
    }
    if (!busy) {
      node.restart.pauseClients(Long.MAX_VALUE);
    }
  }

  /** Also wakes an idle event loop, whose sleep would look like a stall. */
  private void tick() {
    observe();
    if (!node.sessions.exclusive().isActive()) {
      if (checking) {
        sentinels.values().forEach(each -> each.quietPolls++);
        decide(nowMs() - resumedMs);
      } else {
        replicasBefore = node.primary.replicaCount();
        sentinels.values().removeIf(each -> nowMs() - each.heardMs > FORGET_MS + stallMs);
        stallMs = knowsDownAfter() ? stallMs : ASSUMED_STALL_MS;
      }
    }
    stop();
    if (!sentinels.isEmpty()) {
      long periodMs = checking ? POLL_MS : Math.min(stallMs / 4, ASSUMED_STALL_MS / 4);
      timer = node.env.timers().schedule(periodMs, this::tick);
    }
  }

  private void decide(long waitedMs) {
    boolean attached = node.primary.replicaCount() >= replicasBefore;
    StallOutcome outcome = StallOutcome.of(verdicts(), attached, waitedMs, nowMs() - replacedMs);
    if (outcome != StallOutcome.WAIT) {
      node.log().notice(outcome.reason + ": serving clients again.");
      end();
    }
  }

  /** Also for a role change, which settles the question. */
  void end() {
    if (checking) {
      checking = false;
      mustHoldOutput = false;
      for (Sentinel each : sentinels.values()) {
        each.heardMs = nowMs();
        each.verdict = Verdict.NONE;
      }
      node.restart.resumeClients();
    }
  }

  void stop() {
    Timer.cancelIfSet(timer);
    timer = null;
  }
}
