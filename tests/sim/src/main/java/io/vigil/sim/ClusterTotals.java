package io.vigil.sim;

/** What happened how often to a cluster. */
final class ClusterTotals implements Totals<ClusterTotals> {
  long acknowledgedWrites;
  long settledWrites;
  long lostWrites;
  long redirections;
  long asked;
  long faults;
  long kills;
  long elections;
  long takeovers;
  long votes;
  long votesDenied;
  long movedSlots;
  long brokenMoves;
  long migratedSlots;
  long brokenMigrations;
  long migratedReplicas;
  long writesWhileParted;
  long refusedDiskWrites;

  /** The longest time from healing to agreement. */
  long longestHealingMs;

  @Override
  public void add(ClusterTotals other) {
    acknowledgedWrites += other.acknowledgedWrites;
    settledWrites += other.settledWrites;
    lostWrites += other.lostWrites;
    redirections += other.redirections;
    asked += other.asked;
    faults += other.faults;
    kills += other.kills;
    elections += other.elections;
    takeovers += other.takeovers;
    votes += other.votes;
    votesDenied += other.votesDenied;
    movedSlots += other.movedSlots;
    brokenMoves += other.brokenMoves;
    migratedSlots += other.migratedSlots;
    brokenMigrations += other.brokenMigrations;
    migratedReplicas += other.migratedReplicas;
    writesWhileParted += other.writesWhileParted;
    refusedDiskWrites += other.refusedDiskWrites;
    longestHealingMs = Math.max(longestHealingMs, other.longestHealingMs);
  }

  @Override
  public String missing() {
    return Totals.zeros(
        new Count("writes that must be found again", settledWrites),
        new Count("acknowledged writes lost", lostWrites),
        new Count("redirections", redirections),
        new Count("redirections for once", asked),
        new Count("kills", kills),
        new Count("elections", elections),
        new Count("takeovers", takeovers),
        new Count("votes denied", votesDenied),
        new Count("slots moved", movedSlots),
        new Count("moves broken off", brokenMoves),
        new Count("slots migrated", migratedSlots),
        new Count("migrations broken off", brokenMigrations),
        new Count("replicas migrated", migratedReplicas),
        new Count("writes to a primary without its cluster", writesWhileParted),
        new Count("writes refused by a full disk", refusedDiskWrites));
  }

  @Override
  public String toString() {
    return """
    writes %d acknowledged, %d settled, %d others lost, %d taken by a primary without its cluster; \
    redirected %d for good, %d once; faults %d, kills %d; elections won %d, takeovers %d; \
    votes %d given, %d denied; slots moved %d, moves broken off %d; slots migrated %d, migrations broken off %d; replicas migrated %d; \
    disk writes refused %d; agreement %d ms after healing at the latest\
    """
        .formatted(
            acknowledgedWrites,
            settledWrites,
            lostWrites,
            writesWhileParted,
            redirections,
            asked,
            faults,
            kills,
            elections,
            takeovers,
            votes,
            votesDenied,
            movedSlots,
            brokenMoves,
            migratedSlots,
            brokenMigrations,
            migratedReplicas,
            refusedDiskWrites,
            longestHealingMs);
  }
}
