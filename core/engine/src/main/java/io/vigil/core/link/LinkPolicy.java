package io.vigil.core.link;

/**
 * The timeouts, liveness and redial interval of each kind of link. A policy is derived from the
 * current settings whenever it is applied, so that a change reaches open links too.
 *
 * @param silenceMs a link that has been silent for longer is stale: its owner closes it
 * @param graceMs a link is not stale until it is older than this
 * @param redialMs the interval between attempts; 0 where the owner dials on demand or on its
 *     periodic tick. {@link Backoff} adds to it after a failed sync.
 * @param probeMs the interval between probes of an {@link OutageWatch}; 0 for a link that is not
 *     worth redialing
 */
public record LinkPolicy(
    long connectTimeoutMs, long silenceMs, long graceMs, long redialMs, long probeMs) {
  private static final long NO_GRACE = -1;
  private static final long PROBE_MS = 250;

  /** Limits a node to 100 probes a second when all of a large cluster is unreachable. */
  private static final long PROBE_MS_PER_NODE = 10;

  /** The shortest time allowed for a connection or an exchange on the cluster bus. */
  public static final long MIN_BUS_TIMEOUT_MS = 1_000;

  /** Asks another shard for the outcome of a slot migration. */
  public static final LinkPolicy SLOT_OUTCOME = new LinkPolicy(1_000, 1_500, NO_GRACE, 100);

  /** From a relay to the primary. Heartbeats notice a failed primary sooner. */
  public static final LinkPolicy RELAY = new LinkPolicy(1_000, 3_000, NO_GRACE, 0);

  private static final long SENTINEL_CONNECT_TIMEOUT_MS = 5_000;

  /** Checks whether a former primary is back. */
  public static final LinkPolicy SENTINEL_PROBE = timeout(SENTINEL_CONNECT_TIMEOUT_MS);

  public LinkPolicy(long connectTimeoutMs, long silenceMs, long graceMs, long redialMs) {
    this(connectTimeoutMs, silenceMs, graceMs, redialMs, PROBE_MS);
  }

  /** One timeout for connecting and for silence: MIGRATE and slot migration. */
  public static LinkPolicy timeout(long timeoutMs) {
    return new LinkPolicy(timeoutMs, timeoutMs, NO_GRACE, 0, 0);
  }

  /**
   * From a replica to its primary. Under Sentinel or Cluster a restarted primary holds its clients
   * briefly until its replicas are back, so they give up on an old address and redial sooner.
   */
  public static LinkPolicy replication(long timeoutMs, boolean managed) {
    return managed
        ? new LinkPolicy(Math.min(timeoutMs, 4_000), timeoutMs, NO_GRACE, 100)
        : new LinkPolicy(timeoutMs, timeoutMs, NO_GRACE, 0);
  }

  /** Between the data nodes of a group in strong mode. */
  public static LinkPolicy consensus(long pollPeriodMs, long replyTimeoutMs) {
    return new LinkPolicy(1_000, replyTimeoutMs, NO_GRACE, pollPeriodMs);
  }

  public static LinkPolicy clusterBus(long nodeTimeoutMs, int nodes) {
    return new LinkPolicy(
        Math.max(nodeTimeoutMs, MIN_BUS_TIMEOUT_MS),
        nodeTimeoutMs / 2,
        nodeTimeoutMs,
        0,
        Math.max(PROBE_MS, nodes * PROBE_MS_PER_NODE));
  }

  public static LinkPolicy sentinelCommands(long downAfterMs, long graceMs, long pingPeriodMs) {
    // A busy node serves a known connection sooner than a new one, so the redial comes late.
    long silenceMs = downAfterMs - downAfterMs / 4;
    return new LinkPolicy(SENTINEL_CONNECT_TIMEOUT_MS, silenceMs, graceMs, pingPeriodMs);
  }

  /** It is redialed together with the command link. */
  public static LinkPolicy sentinelSubscription(long helloPeriodMs, long graceMs) {
    return new LinkPolicy(SENTINEL_CONNECT_TIMEOUT_MS, 3 * helloPeriodMs, graceMs, 0);
  }
}
