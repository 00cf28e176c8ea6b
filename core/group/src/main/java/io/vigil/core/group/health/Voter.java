package io.vigil.core.group.health;

/**
 * One voter, as the verdicts see it.
 *
 * @param key see {@link Vitals#keyOf}
 * @param name its address
 * @param mayLead false with {@code replica-priority 0}
 * @param busy whether it is in a slow command, during which its vitals are outdated
 */
public record Voter(
    String key, String name, State state, boolean mayLead, boolean busy, Vitals vitals) {
  /** More than the few round trips that an echo takes between continents. */
  private static final long MAX_ECHO_MS = 1_000;

  /** What its heartbeats say. */
  public enum State {
    SILENT,
    /** It lacks data or promises that it once had, so its vote does not count. */
    RECOVERING,
    FOLLOWING,
    /** Elected, but it does not serve. */
    LEADING,
    SERVING
  }

  public boolean isPrimary() {
    return state == State.LEADING || state == State.SERVING;
  }

  boolean isStuck() {
    return vitals.has(Vitals.STUCK);
  }

  boolean canVote() {
    return state != State.SILENT && state != State.RECOVERING;
  }

  Path pathTo(Voter other) {
    return vitals.paths().getOrDefault(other.key, Path.UNTESTED);
  }

  /** A follower dials its primary, and a candidate the voter from which it catches up. */
  boolean isLinkedWith(Voter other) {
    return key.equals(other.key)
        || (pathTo(other).works() && other.pathTo(this).works() && !hasSlowLinkTo(other));
  }

  long echoMs(Voter other) {
    return Math.max(pathTo(other).echoMs(), other.pathTo(this).echoMs());
  }

  /** An echo waits for a few event-loop iterations at each end, which is no fault of the link. */
  boolean hasSlowLinkTo(Voter other) {
    return echoMs(other) > MAX_ECHO_MS + 4 * (vitals.stallMs() + other.vitals.stallMs());
  }

  boolean isCutOffFrom(Voter other) {
    return other.state != State.SILENT && (pathTo(other).fails() || other.pathTo(this).fails());
  }
}
