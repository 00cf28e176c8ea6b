package io.vigil.core.role;

import io.vigil.core.env.Clock;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The right of a primary to take writes, lent by its Sentinels for a short time and over and over
 * again. Each lends it to one node of the group at a time, so if a majority must have lent it,
 * there is never more than one primary that takes writes, however the network is cut.
 *
 * <pre>
 *   Sentinel  REPLCONF LEASE me                                  ->  node
 *             [run id, 5000]: its clock stands at 5000           <-
 *             REPLCONF LEASE me RUN run-id SINCE 5000 FOR 900    ->  lent until 5900 of its clock
 *             [run id, 5250]                                     <-
 *             REPLCONF LEASE me RUN run-id SINCE 5250 FOR 900    ->  and so on; FOR 0 ends it now
 * </pre>
 *
 * <p>A loan is counted from a moment that the node itself has named, so it ends there before it
 * ends for the Sentinel, however long messages take and wherever the hands of their clocks stand.
 * Time that the machine has slept counts too, as the wall clock tells it. Only clocks that all
 * stand still can deceive it: those of a virtual machine that is frozen from outside.
 *
 * <p>The {@link ReplyGate} checks the lease again before it releases the reply to a write: a
 * process that was stopped in between learns there that its lease is over.
 */
public final class WriteLease {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final Clock clock;
  private final String runId;

  /** How far the wall clock was ahead of the monotonic one when this began. */
  private final long aheadMs;

  /**
   * How much further it has been since: the monotonic clock stands still while a machine sleeps.
   */
  private long sleptMs;

  private final Map<String, Loan> loans = new LinkedHashMap<>();
  private int needed;
  private long startedMs = NEVER;
  private long endsMs = NEVER;

  /**
   * What one Sentinel has lent.
   *
   * @param notBeforeMs what it lends counts only from a later moment than this: it has taken back
   *     everything before
   */
  private record Loan(long endsMs, long notBeforeMs) {}

  /**
   * @param runId of this life of the node: the moments that it names mean nothing to another
   */
  public WriteLease(Clock clock, String runId) {
    this.clock = clock;
    this.runId = runId;
    this.aheadMs = clock.wallMs() - clock.monotonicMs();
  }

  String runId() {
    return runId;
  }

  /** {@code vigil-min-sentinels-to-write}: how many must have lent it; 0 if none is needed. */
  public void needed(int sentinels) {
    needed = sentinels;
    reckon();
  }

  public int needed() {
    return needed;
  }

  /** The moment at which a loan may begin; never decreases. */
  public long nowMs() {
    long monotonicMs = clock.monotonicMs();
    sleptMs = Math.max(sleptMs, clock.wallMs() - monotonicMs - aheadMs);
    return monotonicMs + sleptMs;
  }

  /** True while enough Sentinels have lent it, or none is needed. */
  public boolean isHeld() {
    return needed == 0 || nowMs() < endsMs;
  }

  /** How many Sentinels lend it now. */
  public int lenders() {
    long nowMs = nowMs();
    return (int) loans.values().stream().filter(loan -> nowMs < loan.endsMs).count();
  }

  /** This node was a replica until now, or becomes one: what was lent to it before is void. */
  public void roleChanged() {
    startedMs = nowMs();
    loans.clear();
    reckon();
  }

  /**
   * {@code sentinel} lends it for {@code forMs} from {@code sinceMs} on, a moment that {@link
   * #nowMs} has named to it in the life {@code run} of this node. What came late, or was meant for
   * another life, is ignored.
   */
  public void lend(String sentinel, String run, long sinceMs, long forMs) {
    Loan before = loans.getOrDefault(sentinel, new Loan(NEVER, startedMs));
    boolean valid = run.equals(runId) && sinceMs > before.notBeforeMs && sinceMs <= nowMs();
    if (valid) {
      forgetEnded();
      loans.put(sentinel, new Loan(Math.max(before.endsMs, sinceMs + forMs), before.notBeforeMs));
      reckon();
    }
  }

  /** {@code sentinel} takes back what it has lent, also what is still on its way. */
  public void takeBack(String sentinel) {
    loans.put(sentinel, new Loan(NEVER, nowMs()));
    reckon();
  }

  /** A Sentinel that has gone for good is not remembered for ever. */
  private void forgetEnded() {
    long longAgoMs = nowMs() - 3_600_000;
    loans.values().removeIf(loan -> Math.max(loan.endsMs, loan.notBeforeMs) < longAgoMs);
  }

  /** The lease ends when the last but {@code needed - 1} of the loans does. */
  private void reckon() {
    endsMs =
        loans.values().stream()
            .map(Loan::endsMs)
            .sorted(java.util.Comparator.reverseOrder())
            .skip(Math.max(0, needed - 1))
            .findFirst()
            .orElse(NEVER);
  }
}
