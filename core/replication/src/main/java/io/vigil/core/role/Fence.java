package io.vigil.core.role;

import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.replication.replica.ReplicaSide;

/**
 * This node's promise to the leader of a failover: it stops following its primary, so that its
 * offset is final and the old primary gets no more acknowledgements.
 *
 * <p>An epoch is granted to one leader only, and the grant is fsynced before the leader is
 * answered. The next role change lifts the fence. So does a timeout, since a group whose Sentinels
 * are all gone must go on replicating; the leader can then no longer use its epoch.
 */
final class Fence {
  private static final long TIMEOUT_MS = 30_000;

  private final Env env;
  private final EpochFile file;
  private final NodeRole role;
  private final ReplicaSide replica;

  private boolean active;
  private Timer timer;

  Fence(Env env, EpochFile file, NodeRole role, ReplicaSide replica) {
    this.env = env;
    this.file = file;
    this.role = role;
    this.replica = replica;
  }

  /** The highest epoch granted. */
  long epoch() {
    return file.epoch;
  }

  boolean isActive() {
    return active;
  }

  /** Takes up a fence of the last run. */
  void start() {
    long leftMs = file.expiryMs - env.clock().wallMs();
    if (leftMs > 0 && role.isReplica()) {
      activate(Math.min(leftMs, TIMEOUT_MS));
      replica.hold(ReplicaSide.Hold.SENTINEL_FENCE, true);
    }
  }

  boolean canGrant(long wanted, String candidate) {
    return wanted > epoch() || (wanted == epoch() && active && file.leader.equals(candidate));
  }

  /** Grants {@code wanted}; {@code fenced} runs once the offset is final. */
  void grant(long wanted, String candidate, Runnable fenced) {
    file.epoch = wanted;
    file.leader = candidate;
    activate(TIMEOUT_MS);
    env.log().notice("Fenced for the failover in epoch " + wanted + " by Sentinel " + candidate);
    save(
        () -> {
          if (active) {
            replica.hold(ReplicaSide.Hold.SENTINEL_FENCE, true);
          }
          fenced.run();
        });
  }

  private void activate(long forMs) {
    stop();
    active = true;
    timer = env.timers().schedule(forMs, this::timedOut);
  }

  private void timedOut() {
    env.log().warning("The failover in epoch " + epoch() + " did not finish: lifting its fence.");
    lift();
  }

  void lift() {
    if (active) {
      stop();
      active = false;
      replica.hold(ReplicaSide.Hold.SENTINEL_FENCE, false);
      save(() -> {});
    }
  }

  void stop() {
    Timer.cancelIfSet(timer);
  }

  private void save(Runnable then) {
    file.expiryMs = active ? env.clock().wallMs() + TIMEOUT_MS : 0;
    file.save(then);
  }
}
