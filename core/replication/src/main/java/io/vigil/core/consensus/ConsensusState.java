package io.vigil.core.consensus;

import java.util.Arrays;
import java.util.Locale;

/** The values of {@code vigil_consensus_state} in INFO. */
public enum ConsensusState {
  /** The node takes no part, or is a cluster primary that never had slots. */
  OFF,
  FOLLOWING,
  /** A primary waits until it may form a new group. */
  FORMING,
  /** Too few voters reply, vote or acknowledge. */
  NO_QUORUM,
  /** Another node has newer data, so this primary should be replaced. */
  BEHIND,
  /** Enough voters are connected, but one of them or this node is still copying data. */
  SYNCING,
  SERVING;

  public String wireName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** {@link #OFF} for an unknown name. */
  public static ConsensusState named(String wireName) {
    return Arrays.stream(values())
        .filter(state -> state.wireName().equals(wireName))
        .findFirst()
        .orElse(OFF);
  }
}
