package io.vigil.core.sentinel.policy;

import io.vigil.core.sentinel.monitor.InfoReport;
import java.util.List;
import java.util.Objects;

/**
 * Compares the data of a group's nodes by their INFO.
 *
 * @param hasEpochs false under a stock primary
 * @param replicas those whose reports are current
 */
record Copies(InfoReport primary, boolean hasEpochs, List<InfoReport> replicas) {
  enum Verdict {
    CURRENT,
    NEVER_SYNCED,
    STALE,
    SUPERSEDED
  }

  Verdict judge(InfoReport replica) {
    boolean superseded =
        replicas.stream()
            .anyMatch(other -> judgeAlone(other) == Verdict.CURRENT && supersedes(other, replica));
    return superseded ? Verdict.SUPERSEDED : judgeAlone(replica);
  }

  private Verdict judgeAlone(InfoReport replica) {
    if (!replica.isSynced()) {
      return Verdict.NEVER_SYNCED;
    }
    boolean copiedStalePrimary =
        primary.isBehind() && Objects.equals(replica.replicationId(), primary.replicationId());
    return replica.isBehind() || copiedStalePrimary ? Verdict.STALE : Verdict.CURRENT;
  }

  boolean isAhead(InfoReport one, InfoReport other) {
    return supersedes(one, other)
        || (!supersedes(other, one) && one.dataOffset() > other.dataOffset());
  }

  /** Offsets of different epochs do not compare. */
  boolean supersedes(InfoReport newer, InfoReport older) {
    return hasEpochs
        && older.knowsPositions()
        && newer.epoch() > older.epoch()
        && !Objects.equals(newer.replicationId(), older.replicationId());
  }
}
