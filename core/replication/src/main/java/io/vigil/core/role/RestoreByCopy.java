package io.vigil.core.role;

import io.vigil.core.persist.load.CopiedFile;
import io.vigil.core.persist.load.DataLoader.Origin;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.session.ClientPause;

/**
 * Data from an RDB file that somebody has copied into place. They replace the other nodes' data
 * only after a full stop. Beside a running deployment, the copy is more likely a seed or a mistake.
 * As on Redis, it loses to a primary that a failover has chosen. It only undoes this node's
 * hand-over at shutdown, if that was the first step of the full stop.
 */
final class RestoreByCopy {
  enum Verdict {
    /** The other node has this restore or a later one, so the copy is just an old snapshot. */
    OUTDATED,
    WINS,
    LOSES;

    /** {@code settled} is true once clients or another node have been given the copy. */
    static Verdict of(RestoreId own, Position other, boolean settled) {
      if (own.timeMs() <= other.restore().timeMs()) {
        return OUTDATED;
      }
      return settled || other.has(Position.COLD) ? WINS : LOSES;
    }
  }

  /** Running Sentinels and replicas dial a missing node at least once a second. */
  private static final long DISCOVERY_MS = 1_200;

  private final Replication node;
  private Origin origin = Origin.OWN_FILES;
  private String loadedId = "";
  private boolean fromVigil;
  private boolean settled;

  /** This replica's data come from a file that its primary will replace. */
  private boolean doomed;

  private boolean primaryReplies;

  RestoreByCopy(Replication node) {
    this.node = node;
  }

  void loaded(Position stored, Origin source) {
    origin = source;
    fromVigil = stored != null && !stored.group().isEmpty();
    loadedId = stored == null ? "" : stored.replicationId();
    // A replica's own file, as after an upgrade, says where its replication stopped.
    boolean foreign =
        source == Origin.UNKNOWN_FILE && (stored == null || !stored.has(Position.EXACT));
    doomed = node.role.isReplica() && (source == Origin.COPY || foreign);
  }

  /**
   * At the start, clients wait briefly for a sign of other nodes whose data would win. Returns for
   * how long a primary holds them.
   */
  long holdClients(long listenedMs) {
    boolean mayLose = !node.role.isReplica() && (origin == Origin.UNKNOWN_FILE || isUndecided());
    long leftMs = doomed || node.lineage.isWatched() ? DISCOVERY_MS : DISCOVERY_MS - listenedMs;
    if ((doomed || mayLose) && leftMs > 0 && !node.data.isEmpty()) {
      node.restart.pauseClients(leftMs);
      return mayLose ? leftMs : 0;
    }
    return 0;
  }

  void demoted() {
    boolean unserved =
        node.restart.isBehind() || node.sessions.pause().isActive(ClientPause.Purpose.RESTART);
    doomed = origin == Origin.UNKNOWN_FILE && unserved && !node.stall.isChecking();
    primaryReplies = true;
  }

  void primaryReplies(boolean replies) {
    primaryReplies = replies;
    if (doomed) {
      node.restart.resumeClients();
    }
  }

  /** Only a replica whose primary is unreachable serves such a file, as Redis does. */
  boolean awaitsReplacement() {
    return doomed && primaryReplies && !node.lineage.hasReplicated();
  }

  /** True until a primary's data have replaced or continued the copy. */
  boolean isHeld() {
    return origin == Origin.COPY && !node.lineage.hasReplicated();
  }

  /** True if the data still come from a file that this node has not written itself. */
  boolean isForeign() {
    boolean copied = origin == Origin.COPY || node.persistence.state().fileWasCopied;
    return (copied || origin == Origin.UNKNOWN_FILE) && !node.lineage.hasReplicated();
  }

  /** True if a replica must not serve these data, not even as stale. */
  boolean isWithheld() {
    return awaitsReplacement() || (isHeld() && !settled && node.lineage.wasManaged());
  }

  boolean isUndecided() {
    return isHeld() && !settled && !node.lineage.restore().equals(RestoreId.NONE);
  }

  /** A backup of the node's last save has the same content, so it is not recognized as a copy. */
  void warnIfProvisional() {
    if (origin == Origin.OWN_FILES && !node.settings.appendOnly.get() && !node.data.isEmpty()) {
      node.log()
          .warning(
              "The RDB file counts as this node's own, so a replica with newer data can still"
                  + " replace it."
                  + CopiedFile.ADVICE);
    }
  }

  /** The primary has begun to serve. */
  void served() {
    settled |= isUndecided();
  }

  /** A replica with a Vigil group's data shows that another server's file is no upgrade. */
  void identifyBy(Position replica) {
    // In an upgrade from a release that kept no records, the replicas have none either.
    boolean isNoUpgrade =
        fromVigil ? replica.has(Position.RECORDED) : !replica.replicationId().equals(loadedId);
    if (origin == Origin.UNKNOWN_FILE
        && !node.lineage.hasReplicated()
        && replica.has(Position.COLD)
        && replica.has(Position.ESTABLISHED)
        && isNoUpgrade
        && !replica.replicationId().equals(node.stream.id())) {
      origin = Origin.COPY;
      node.lineage.restoring(new RestoreId(node.env.clock().wallMs(), 0, true));
    }
  }

  boolean overridesReplica(Position replica) {
    return wins(replica, settled);
  }

  boolean overridesPrimary(Position primary) {
    long successorEpoch = node.lineage.restore().fingerprint();
    boolean unwritten = primary != null && primary.writtenEpoch() < successorEpoch;
    if (!wins(unwritten ? primary : null, false)) {
      return false;
    }
    // The operator may have taken long to check the data before starting the others.
    long nowMs = node.env.clock().wallMs();
    RestoreId own = node.lineage.restore();
    if (!own.isRecent(nowMs)) {
      node.lineage.restoring(new RestoreId(nowMs, own.fingerprint(), true));
    }
    return true;
  }

  /** {@code other} is null for a node that keeps its data in any case, such as Redis. */
  private boolean wins(Position other, boolean certain) {
    RestoreId own = node.lineage.restore();
    Verdict verdict = other == null ? Verdict.LOSES : Verdict.of(own, other, certain);
    if (verdict == Verdict.LOSES && !own.equals(RestoreId.NONE)) {
      node.lineage.forgetRestore();
      settled = false;
      node.log()
          .warning(
              "The copied RDB file is not restored, because other nodes have gone on with their own"
                  + " data."
                  + CopiedFile.ADVICE);
    }
    settled |= verdict == Verdict.WINS;
    return verdict == Verdict.WINS;
  }
}
