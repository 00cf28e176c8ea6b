package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.failover.Candidacy.Obstacle;
import io.vigil.core.cluster.failover.ElectionPolicy.Eligibility;

/**
 * Decides whether a replica's data let it stand for election.
 *
 * @param ahead whether they are newer than the primary's, however old they are
 */
record ReplicaData(
    boolean foreign, boolean synced, boolean ahead, boolean primaryStepsDown, Age age) {
  record Age(long silentMs, long timeoutMs, long pingMs, long validityFactor) {
    boolean isExcessive() {
      long ageMs = silentMs > timeoutMs ? silentMs - timeoutMs : silentMs;
      return validityFactor != 0 && ageMs > pingMs + timeoutMs * validityFactor;
    }
  }

  Obstacle obstacle(Eligibility eligibility, boolean ordered) {
    if (eligibility == Eligibility.NO_QUORUM) {
      return Obstacle.NO_QUORUM;
    }
    if (eligibility == Eligibility.ELIGIBLE || ordered) {
      return Obstacle.NONE;
    }
    if (foreign) {
      return Obstacle.OTHER_DATA;
    }
    if (!synced) {
      return Obstacle.NEVER_SYNCED;
    }
    if (ahead) {
      return Obstacle.NONE;
    }
    if (primaryStepsDown) {
      return Obstacle.NOT_AHEAD;
    }
    return age.isExcessive() ? Obstacle.OLD_DATA : Obstacle.NONE;
  }
}
