package io.vigil.core.group.health;

import static io.vigil.core.group.health.SpareVerdict.FACTOR;

import io.vigil.core.base.Invariant;
import java.util.List;

/**
 * Whether other nodes would do the primary's job better. Every case needs evidence about them, so
 * trouble that all nodes share moves no role.
 *
 * @param successors the nodes that would; empty if there is no trouble
 */
public record PrimaryVerdict(Trouble trouble, List<Voter> successors) {
  public static final PrimaryVerdict FIT = new PrimaryVerdict(Trouble.NONE, List.of());

  /** Keepalives and repeated handshakes stay below this many bytes per second. */
  private static final long TRICKLE = 4_000;

  private static final long SLOW_ECHO_MS = 250;

  /** Why the primary should give way. */
  public enum Trouble {
    NONE(""),
    BLOCKED("its links carry no writes, and the other nodes could commit them"),
    NARROW_LINKS("its links are far slower than those between the other nodes"),
    FAILING_DISK("its disk is full or failing"),
    SLOW_DISK("its disk is far slower than those of the other nodes"),
    SLOW_CPU("it gets far less CPU than the other nodes"),
    CUT_OFF("the other nodes cannot open new connections to it");

    public final String text;

    Trouble(String text) {
      this.text = text;
    }

    /** A hand-over needs a successor that has the whole log, which these links cannot deliver. */
    public boolean needsElection() {
      return this == BLOCKED || this == NARROW_LINKS;
    }

    /** The load that comes with the role may be the cause, and would then follow it. */
    public boolean isSlowness() {
      return this == NARROW_LINKS || this == SLOW_DISK || this == SLOW_CPU;
    }
  }

  public static PrimaryVerdict of(Voter primary, SpareVerdict group) {
    Invariant.check(primary.isPrimary(), "a replica is judged as the primary");
    if (group.defects().isEmpty() && group.voters().stream().noneMatch(Voter::isStuck)) {
      return FIT;
    }
    List<Voter> candidates =
        group.voters().stream()
            .filter(each -> each.state() == Voter.State.FOLLOWING && each.mayLead())
            .toList();
    for (Trouble trouble : troublesOf(primary, group)) {
      List<Voter> successors =
          candidates.stream()
              .filter(each -> !(trouble.isSlowness() && each.vitals().has(Vitals.QUARANTINED)))
              .filter(each -> doesBetter(each, trouble, primary, group))
              .toList();
      if (!successors.isEmpty()) {
        return new PrimaryVerdict(trouble, successors);
      }
    }
    return FIT;
  }

  private static List<Trouble> troublesOf(Voter primary, SpareVerdict group) {
    Trouble own = Trouble.NONE;
    if (group.isUnfitToLead(primary.key())) {
      own =
          switch (group.defectOf(primary.key()).kind()) {
            case DISK_FAILING -> Trouble.FAILING_DISK;
            case SLOW_DISK -> Trouble.SLOW_DISK;
            case STALLING -> Trouble.SLOW_CPU;
            default -> Trouble.CUT_OFF;
          };
    }
    return List.of(Trouble.BLOCKED, Trouble.NARROW_LINKS, own);
  }

  private static boolean doesBetter(
      Voter candidate, Trouble trouble, Voter primary, SpareVerdict group) {
    Vitals own = primary.vitals();
    Vitals its = candidate.vitals();
    boolean fit =
        !group.isUnfitToLead(candidate.key())

            // The probes of a node that hardly runs time out by themselves.
            && (trouble == Trouble.SLOW_CPU || primary.pathTo(candidate).works())
            && hasMajorityWithout(primary, candidate, group);
    return switch (trouble) {
      case NONE -> false;
      case BLOCKED, NARROW_LINKS ->
          (primary.isStuck() && couldCommit(candidate, trouble, primary, group.voters()))
              || isEasierToReach(candidate, trouble, primary, group.voters());
      case FAILING_DISK -> !its.has(Vitals.DISK_FAILS);
      case SLOW_DISK -> fit && FACTOR * its.fsync().peakMs() <= own.fsync().sustainedMs();
      case SLOW_CPU -> fit && FACTOR * its.delay().peakMs() <= own.delay().sustainedMs();
      case CUT_OFF -> fit;
    };
  }

  /** Otherwise the election, and every commit after it, would wait for a sick node all the same. */
  private static boolean hasMajorityWithout(Voter primary, Voter candidate, SpareVerdict group) {
    long followers =
        group.voters().stream()
            .filter(each -> each.state() == Voter.State.FOLLOWING && each.isLinkedWith(candidate))
            .filter(each -> !group.isUnfitToLead(each.key()))
            .filter(each -> lagMs(each, primary) <= SpareVerdict.MAX_LAG_MS)
            .count();
    return 2 * followers > group.voters().size();
  }

  /** True if a majority waits for nothing but data, which it would get from this candidate. */
  private static boolean couldCommit(
      Voter candidate, Trouble trouble, Voter primary, List<Voter> voters) {
    // A majority that keeps up includes a witness, which the primary can call on by itself.
    long keepingUp = voters.stream().filter(each -> keepsUp(each, primary)).count();
    if (keepsUp(candidate, primary) && 2 * keepingUp > voters.size()) {
      return false;
    }
    int followers = 0;
    long slowestRate = Long.MAX_VALUE;
    for (Voter each : voters) {
      Path path = each.pathTo(candidate);
      // The primary's vote helps only a candidate that can get its whole log.
      boolean helps =
          each.isPrimary()
              ? keepsUp(candidate, primary)
              : isStarved(each, trouble, primary, path.rate());
      if (path.result() == Path.Result.CONFIRMED && isIdle(each) && helps) {
        followers++;
        slowestRate = Math.min(slowestRate, path.rate());
      }
    }
    return 2 * (followers + 1) > voters.size()
        && isIdle(candidate)
        && isStarved(candidate, trouble, primary, slowestRate);
  }

  /** Commands that never reach the primary leave its commits undisturbed, so only probes tell. */
  private static boolean isEasierToReach(
      Voter candidate, Trouble trouble, Voter primary, List<Voter> voters) {
    List<Voter> followers =
        voters.stream().filter(each -> each.state() == Voter.State.FOLLOWING).toList();
    boolean clientsWait = followers.stream().anyMatch(Voter::isStuck);
    List<Voter> gainers =
        followers.stream()
            .filter(
                each ->
                    each.equals(candidate)
                        || each.pathTo(candidate).result() == Path.Result.CONFIRMED)
            .filter(each -> !each.vitals().has(Vitals.DISK_FAILS))
            .filter(
                each -> {
                  Path path = each.pathTo(primary);
                  long usualMs =
                      Math.max(each.pathTo(candidate).echoMs(), primary.vitals().stallMs());
                  boolean slow =
                      trouble == Trouble.NARROW_LINKS
                          && path.echoMs() >= Math.max(SLOW_ECHO_MS, FACTOR * usualMs);
                  return path.result() == Path.Result.NO_ECHO
                      || (clientsWait && (path.fails() || slow));
                })
            .toList();
    return gainers.contains(candidate) && 2 * gainers.size() > voters.size();
  }

  private static boolean isIdle(Voter voter) {
    return voter.canVote()
        && !voter.busy()
        && !voter.vitals().has(Vitals.OCCUPIED)
        && !voter.vitals().has(Vitals.DISK_FAILS);
  }

  /** False for a voter that receives what it lacks about as fast as another path could send it. */
  private static boolean isStarved(Voter voter, Trouble trouble, Voter primary, long otherRate) {
    long limit = trouble == Trouble.BLOCKED ? TRICKLE : Long.MAX_VALUE;
    return keepsUp(voter, primary)
        || voter.vitals().receiveRate() < Math.min(limit, otherRate / FACTOR);
  }

  private static boolean keepsUp(Voter voter, Voter primary) {
    return lagMs(voter, primary) < primary.vitals().commitDelayMs() / 2;
  }

  private static long lagMs(Voter voter, Voter primary) {
    return primary.vitals().lagsMs().getOrDefault(voter.key(), Long.MAX_VALUE);
  }
}
