package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.SimNetwork.DialFailure;
import io.vigil.sim.SimNetwork.Way;
import java.util.List;
import java.util.stream.Stream;

/** A fault under which nodes still answer heartbeats, and where it strikes. */
record Sickness(Kind kind, Target target) {
  private static final int NARROW_BYTES_PER_SECOND = 20_000;
  private static final long SLOW_FSYNC_MS = 2_000;

  /**
   * The alarm, the peers' reports and the abdication each queue behind a write on a narrow link.
   */
  private static final long NARROW_NEWS_MS =
      3 * AvailabilityCheck.VALUE_BYTES * 1000L / NARROW_BYTES_PER_SECOND;

  enum Kind {
    BLACK_HOLE,
    NARROW_LINK,
    NO_NEW_CONNECTIONS,
    FULL_DISK,
    SLOW_DISK,
    SLOW_CPU;

    boolean canStrike(Target target) {
      return switch (target) {
        case BETWEEN_REPLICAS ->
            this == BLACK_HOLE || this == NARROW_LINK || this == NO_NEW_CONNECTIONS;
        case ALL -> this == SLOW_DISK || this == SLOW_CPU || this == NO_NEW_CONNECTIONS;
        default -> true;
      };
    }
  }

  enum Target {
    PRIMARY,
    REPLICA,
    /** As many voters as the group can spare. */
    MINORITY,
    /** The links that carry no data until the primary fails. */
    BETWEEN_REPLICAS,
    ALL
  }

  static List<Sickness> all() {
    return Stream.of(Kind.values())
        .flatMap(
            kind ->
                Stream.of(Target.values())
                    .filter(kind::canStrike)
                    .map(target -> new Sickness(kind, target)))
        .toList();
  }

  /** A network fault strikes the links between {@code sick} and {@code peers}, one way or both. */
  void inject(Scenario scenario, List<SimMachine> sick, List<SimMachine> peers, long timeoutMs) {
    Rng rng = scenario.rng("sickness");
    int direction = rng.nextInt(3);
    List<String> ids = peers.stream().map(SimMachine::id).toList();
    DialFailure failure = Deployment.oneOf(rng, DialFailure.values());
    for (SimMachine node : sick) {
      List<Way> ways = SimNetwork.ways(node.id(), ids, direction != 0, direction != 1);
      scenario.print(
          node.id(), "-- " + this + ", " + List.of("in", "out", "both ways").get(direction));
      switch (kind) {
        case BLACK_HOLE -> scenario.network.dropLargePackets(ways);
        case NARROW_LINK -> scenario.network.narrow(ways, NARROW_BYTES_PER_SECOND);
        case NO_NEW_CONNECTIONS -> scenario.network.failNewConnections(ways, failure);
        case FULL_DISK -> node.disk().full(true);
        case SLOW_DISK -> node.slowFsync(fsyncMs(timeoutMs));
        case SLOW_CPU -> node.slowCpu(lagMs(timeoutMs));
      }
    }
  }

  /** What a write or an election may take longer, because it cannot avoid the slow part. */
  long allowanceMs(long timeoutMs) {
    if (kind == Kind.NARROW_LINK) {
      return NARROW_NEWS_MS;
    }
    return target == Target.ALL ? LivenessPlan.slownessMs(fsyncMs(timeoutMs), lagMs(timeoutMs)) : 0;
  }

  private long fsyncMs(long timeoutMs) {
    return kind == Kind.SLOW_DISK ? Math.min(SLOW_FSYNC_MS, 2 * timeoutMs) : 0;
  }

  /** A node that stalls for about as long as the timeout is rightly taken for dead. */
  private long lagMs(long timeoutMs) {
    return kind == Kind.SLOW_CPU ? timeoutMs / (target == Target.ALL ? 5 : 3) : 0;
  }

  /** Ends every such fault, and starts the nodes that have stopped. */
  static void cure(Scenario scenario, List<SimMachine> nodes) {
    scenario.network.heal();
    for (SimMachine node : nodes) {
      node.disk().full(false);
      node.slowFsync(0);
      node.slowDisk(0);
      node.slowCpu(0);
      if (!node.isAlive()) {
        node.start();
      }
    }
  }

  @Override
  public String toString() {
    return kind + " at " + target;
  }
}
