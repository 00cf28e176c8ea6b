package io.vigil.core.consensus;

import io.vigil.core.consensus.VoterState.Mode;

/** What a voter's last run has saved; {@code floor} is the furthest that it has acknowledged. */
record VoterFile(Mode mode, String group, LogPosition floor, boolean awaitedFirstSync) {
  /** What the node cannot have forgotten. With no proof, it must take a new id. */
  enum Proof {
    NONE,
    VOTES,
    VOTES_AND_WRITES
  }

  Proof proof(String loadedGroup, LogPosition loaded, boolean restored, boolean appendOnly) {
    if (restored) {
      return Proof.NONE;
    }
    if (mode == Mode.RELAXED) {
      return loadedGroup.isEmpty() || loadedGroup.equals(group) ? Proof.VOTES : Proof.NONE;
    }
    boolean complete =
        group.isEmpty()
            || (group.equals(loadedGroup) && !floor.isAfter(loaded))
            || (loadedGroup.isEmpty() && awaitedFirstSync);
    boolean kept = mode == Mode.STOPPED || (mode == Mode.DURABLE && appendOnly);
    return kept && complete ? Proof.VOTES_AND_WRITES : Proof.NONE;
  }
}
