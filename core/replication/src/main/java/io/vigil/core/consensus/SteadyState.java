package io.vigil.core.consensus;

import java.util.function.Consumer;

/**
 * Lets a healthy group do next to nothing (ADR 37).
 *
 * <p>A node is <em>settled</em> once its steps have found nothing to do for a while, and its status
 * says so. It is <em>steady</em> while all of its peers are settled too. Most of its heartbeats are
 * then {@link Renewal}s, and a tick skips the step unless an input has changed or a deadline has
 * come. Commits, leases and votes do not depend on any of this.
 */
public final class SteadyState {
  /** How often a steady node exchanges the whole status, and so how often it steps at least. */
  public static final long REPORT_MS = 1_000;

  private static final long SETTLE_MS = 2_000;

  private final Consensus node;
  private long disturbedMs;
  private boolean settled;
  private boolean steady;
  private boolean hasInput;

  // As of the last step.
  private Status status;
  private String view = "";

  private long tickOffset;
  private long owedOffset;
  private Consumer<Runnable> audit = step -> {};

  SteadyState(Consensus node) {
    this.node = node;
  }

  /** All peers are asked in the same round, so that one step reads their replies. */
  static boolean isNewRound(long lastMs, long nowMs) {
    return lastMs / REPORT_MS != nowMs / REPORT_MS;
  }

  boolean isSettled() {
    return settled;
  }

  public boolean isSteady() {
    return steady;
  }

  /** Something has changed that the peers or the next steps must see. */
  public void disturb() {
    disturbedMs = node.nowMs();
    steady = false;
    settled = false;
  }

  /** Makes the next tick step. */
  void inputChanged() {
    hasInput = true;
  }

  /** Gives the simulator each skipped step, so that it can check that the step decides nothing. */
  public void audit(Consumer<Runnable> auditor) {
    audit = auditor;
  }

  /** Ends each step of a node with heartbeats. */
  void stepped() {
    Status own = node.status();
    // A peer that does not reply can still show that it lives, but only by whole heartbeats.
    if (!isQuiet(own) || !node.manager.isSettled() || node.peers.anyIsOverdue()) {
      disturb();
    }
    status = own;
    view = node.storedView();
    hasInput = false;
    settled = node.nowMs() - disturbedMs >= SETTLE_MS;
    steady = settled && node.peers.areSettled();
  }

  /** Call on each tick. */
  boolean maySkipStep() {
    owedOffset = tickOffset;
    tickOffset = node.log.offset();
    return steady
        && !hasInput
        && !node.manager.isStepDue()
        && node.peers.areSettled()
        && isQuiet(node.status());
  }

  void offerToAudit(Runnable step) {
    audit.accept(step);
  }

  /** Looks at everything that can change without a call of {@link Consensus#stepSoon}. */
  private boolean isQuiet(Status own) {
    Leadership leadership = node.leadership();
    Handshakes link = node.handshakes();
    boolean keepsUp =
        leadership != null
            ? node.isViewFinal() && leadership.allHave(owedOffset)
            : link.isVoting() && link.acknowledgedOffset() >= owedOffset && !node.isElecting();
    return keepsUp
        && status != null
        && own.continues(status)
        && view.equals(node.storedView())
        && !node.log.isBusy()
        && node.manager.isQuiet();
  }
}
