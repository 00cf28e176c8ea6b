package io.vigil.sim;

import java.util.EnumSet;
import java.util.Set;

/** What happened how often to a group of Sentinels. */
final class GroupTotals implements Totals<GroupTotals> {
  long acknowledgedWrites;
  long failedWrites;
  long lostWrites;

  /** Acknowledged operations of the {@link Workload}, and those lost where that is permitted. */
  long operations;

  long lostOperations;
  final Set<Incident> incidents = EnumSet.noneOf(Incident.class);

  /** The longest time between two acknowledged writes. */
  long longestSilenceMs;

  long failovers;
  long vainElections;
  long fullResynchronisations;
  long partialResynchronisations;
  long crashes;
  long restarts;
  long votes;
  long votesRefused;
  long faults;
  long stalls;
  long lostBytes;
  long confirmedWrites;
  long promisesKept;
  long writesWhileParted;
  long refusedDiskWrites;
  long unresolvedNames;
  long scripts;
  long scriptsFailed;

  @Override
  public void add(GroupTotals other) {
    acknowledgedWrites += other.acknowledgedWrites;
    failedWrites += other.failedWrites;
    lostWrites += other.lostWrites;
    longestSilenceMs = Math.max(longestSilenceMs, other.longestSilenceMs);
    operations += other.operations;
    lostOperations += other.lostOperations;
    incidents.addAll(other.incidents);
    failovers += other.failovers;
    vainElections += other.vainElections;
    fullResynchronisations += other.fullResynchronisations;
    partialResynchronisations += other.partialResynchronisations;
    crashes += other.crashes;
    restarts += other.restarts;
    votes += other.votes;
    votesRefused += other.votesRefused;
    faults += other.faults;
    stalls += other.stalls;
    lostBytes += other.lostBytes;
    confirmedWrites += other.confirmedWrites;
    promisesKept += other.promisesKept;
    writesWhileParted += other.writesWhileParted;
    refusedDiskWrites += other.refusedDiskWrites;
    unresolvedNames += other.unresolvedNames;
    scripts += other.scripts;
    scriptsFailed += other.scriptsFailed;
  }

  @Override
  public String missing() {
    return Totals.zeros(
        new Count("mixed operations", operations),
        new Count("every incident", incidents.size() == Incident.values().length ? 1 : 0),
        new Count("failovers", failovers),
        new Count("partial resynchronisations", partialResynchronisations),
        new Count("full resynchronisations", fullResynchronisations),
        new Count("crashes", crashes),
        new Count("restarts", restarts),
        new Count("stalls", stalls),
        new Count("votes refused", votesRefused),
        new Count("un-synced bytes lost", lostBytes),
        new Count("writes confirmed by WAIT", confirmedWrites),
        new Count("acknowledged writes looked for at a promotion", promisesKept),
        new Count("writes to a primary without its group", writesWhileParted),
        new Count("writes refused by a full disk", refusedDiskWrites),
        new Count("names not resolved", unresolvedNames),
        new Count("scripts that failed", scriptsFailed));
  }

  @Override
  public String toString() {
    return """
    writes %d acknowledged, %d failed, %d lost; %d confirmed by WAIT, %d found again at promotions; \
    %d taken by a primary without its group; \
    mixed operations %d acknowledged, %d lost; kinds of incident %d; \
    failovers %d, elections without a fit replica %d; resynchronisations %d full, %d partial; crashes %d, restarts %d; \
    votes %d given, %d refused; faults %d, stalls %d; un-synced bytes lost %d, disk writes refused %d; \
    names not resolved %d; scripts %d run, %d failed\
    """
        .formatted(
            acknowledgedWrites,
            failedWrites,
            lostWrites,
            confirmedWrites,
            promisesKept,
            writesWhileParted,
            operations,
            lostOperations,
            incidents.size(),
            failovers,
            vainElections,
            fullResynchronisations,
            partialResynchronisations,
            crashes,
            restarts,
            votes,
            votesRefused,
            faults,
            stalls,
            lostBytes,
            refusedDiskWrites,
            unresolvedNames,
            scripts,
            scriptsFailed);
  }
}
