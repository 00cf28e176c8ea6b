package io.vigil.core.role;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.replica.ReplicaSide;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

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
  private static final int MAX_FILE_BYTES = 256;

  private final Env env;
  private final Settings settings;
  private final NodeRole role;
  private final ReplicaSide replica;
  private long epoch;
  private String leader = "";
  private boolean active;
  private Timer timer;

  Fence(Env env, Settings settings, NodeRole role, ReplicaSide replica) {
    this.env = env;
    this.settings = settings;
    this.role = role;
    this.replica = replica;
  }

  /** The highest epoch granted. */
  long epoch() {
    return epoch;
  }

  boolean isActive() {
    return active;
  }

  /** Several nodes may share a directory. */
  private String path() {
    return Sidecar.EPOCH.path(settings);
  }

  void load() {
    if (!env.disk().exists(path())) {
      return;
    }
    byte[] bytes = new byte[MAX_FILE_BYTES];
    try (DiskFile file = env.disk().open(path())) {
      int length = file.readFully(bytes, 0, bytes.length);
      String[] fields =
          new String(bytes, 0, length, StandardCharsets.ISO_8859_1).strip().split(" ", -1);
      if (fields.length < 3 || Position.number(fields[0]) < 0) {
        throw new IOException("expected an epoch, a leader and an expiry time");
      }
      epoch = Position.number(fields[0]);
      leader = fields[1];
      long leftMs = Position.number(fields[2]) - env.clock().wallMs();
      if (leftMs > 0 && role.isReplica()) {
        activate(Math.min(leftMs, TIMEOUT_MS));
        replica.hold(ReplicaSide.Hold.SENTINEL_FENCE, true);
      }
    } catch (IOException e) {
      env.log().warning("Ignoring " + path() + ": " + e.getMessage());
    }
  }

  boolean canGrant(long wanted, String candidate) {
    return wanted > epoch || (wanted == epoch && active && leader.equals(candidate));
  }

  /** Grants {@code wanted}; {@code fenced} runs once the offset is final. */
  void grant(long wanted, String candidate, Runnable fenced) {
    epoch = wanted;
    leader = candidate;
    activate(TIMEOUT_MS);
    env.log().notice("Fenced for the failover in epoch " + epoch + " by Sentinel " + leader);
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
    env.log().warning("The failover in epoch " + epoch + " did not finish: lifting its fence.");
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

  /** A full or read-only disk must not prevent a failover. */
  private void save(Runnable then) {
    String path = path();
    long expiryMs = active ? env.clock().wallMs() + TIMEOUT_MS : 0;
    byte[] line =
        (epoch + " " + leader + " " + expiryMs + "\n").getBytes(StandardCharsets.ISO_8859_1);
    env.offload()
        .run(
            "fence",
            () -> env.disk().replace(path, path + ".tmp", line),
            failure -> {
              if (failure != null) {
                env.log().warning("Cannot save " + path + ": " + failure.getMessage());
              }
              then.run();
            });
  }
}
