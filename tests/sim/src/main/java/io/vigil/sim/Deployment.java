package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.SentinelGroup.Addressing;

/** The configuration of the group in an {@link IncidentWorld}. */
record Deployment(
    int servers, Storage storage, Safety safety, Addressing addressing, long downAfterMs) {
  /** How the servers persist data. */
  enum Storage {
    NONE("save \"\""),
    RDB("save 3 1"),
    AOF("appendonly yes\nauto-aof-rewrite-min-size 4kb"),
    AOF_ALWAYS("appendonly yes\nappendfsync always");

    final String config;

    Storage(String config) {
      this.config = config;
    }

    boolean isAof() {
      return this == AOF || this == AOF_ALWAYS;
    }
  }

  /** The {@code vigil-min-*} settings. */
  enum Safety {
    DEFAULT(""),
    ASYNCHRONOUS("vigil-min-sentinels-to-write 0\nvigil-min-replicas-to-answer 0"),
    LEASE("vigil-min-sentinels-to-write 2\nvigil-min-replicas-to-answer 0"),
    LEASE_AND_ACK("vigil-min-sentinels-to-write 2\nvigil-min-replicas-to-answer 1");

    private final String config;

    Safety(String config) {
      this.config = config;
    }

    boolean needsLease() {
      return this == LEASE || this == LEASE_AND_ACK;
    }

    boolean waitsForReplicas() {
      return this == DEFAULT || this == LEASE_AND_ACK;
    }
  }

  static Deployment draw(Rng rng) {
    return new Deployment(
        2 + rng.nextInt(2),
        oneOf(rng, Storage.values()),
        oneOf(rng, Safety.values()),
        oneOf(rng, Addressing.values()),
        rng.nextInt(3) == 0 ? 3_000 : 1_000);
  }

  static <T> T oneOf(Rng rng, T[] values) {
    return values[rng.nextInt(values.length)];
  }

  String sentinelConfig() {
    return "sentinel down-after-milliseconds " + SentinelGroup.NAME + " " + downAfterMs;
  }

  String serverConfig() {
    return storage.config + "\n" + safety.config + "\n";
  }
}
