package io.vigil.core.group.health;

import io.vigil.core.group.health.Defect.Kind;
import io.vigil.core.group.health.Vitals.Delay;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Whether a group can lose any one node now. A voter is a spare only if it has lately shown all
 * that an election and the next commit would need from it: the data, a disk and an event loop that
 * work, and new connections that carry large packets.
 *
 * @param defects at most one for each voter, the gravest first
 */
public record SpareVerdict(Outcome outcome, List<Voter> voters, int needed, List<Defect> defects) {
  /** A node that lags by more is fit neither to take over nor to be copied. */
  public static final long MAX_LAG_MS = 2_000;

  /** A node is far slower than another by this factor. */
  static final long FACTOR = 10;

  // An election takes several fsyncs and round trips in a row.
  private static final long MAX_FSYNC_MS = 500;
  private static final long MAX_DELAY_MS = 250;

  // Below these, it does not matter that a peer is far faster.
  static final long NOTABLE_FSYNC_MS = 250;
  private static final long NOTABLE_DELAY_MS = 20;

  /** The answer. */
  public enum Outcome {
    YES,
    NO_MAJORITY,
    NO_PRIMARY,
    TOO_FEW_SPARES,
    NO_CANDIDATE
  }

  /** {@code needed} is the number of nodes that a write needs: a majority, or more. */
  public static SpareVerdict of(List<Voter> voters, int needed) {
    Voter primary = primaryOf(voters);
    List<Defect> defects = new ArrayList<>();
    List<Voter> sound = new ArrayList<>();
    for (Voter voter : voters) {
      Defect own = ofMachine(voter, voters);
      own = own == null ? ofLog(voter, primary) : own;
      Defect link = ofLinks(voter, voters);
      if (own == null) {
        sound.add(voter);
      }
      if (link != null && (own == null || link.kind().compareTo(own.kind()) < 0)) {
        defects.add(link);
      } else if (own != null) {
        defects.add(own);
      }
    }
    defects.sort(Comparator.comparing(Defect::kind));
    return new SpareVerdict(outcome(voters, sound, primary, needed), voters, needed, defects);
  }

  private static Outcome outcome(List<Voter> voters, List<Voter> sound, Voter primary, int needed) {
    if (2 * voters.stream().filter(Voter::canVote).count() <= voters.size()) {
      return Outcome.NO_MAJORITY;
    }
    if (primary == null || primary.state() != Voter.State.SERVING) {
      return Outcome.NO_PRIMARY;
    }
    for (Voter lost : voters) {
      List<Voter> rest = sound.stream().filter(each -> !each.key().equals(lost.key())).toList();
      List<Voter> hubs = hubs(rest, needed);
      if (hubs.stream().noneMatch(hub -> hub.mayLead() || hub.isPrimary())) {
        return hubs.isEmpty() ? Outcome.TOO_FEW_SPARES : Outcome.NO_CANDIDATE;
      }
    }
    return Outcome.YES;
  }

  /** The nodes that have working links with enough of the others. */
  private static List<Voter> hubs(List<Voter> nodes, int needed) {
    return nodes.stream()
        .filter(hub -> nodes.stream().filter(hub::isLinkedWith).count() >= needed)
        .toList();
  }

  /**
   * Those of these voters, which have the data, that could be elected and commit without others.
   */
  List<Voter> leadersAmong(List<Voter> some) {
    List<Voter> sound = some.stream().filter(each -> ofMachine(each, voters) == null).toList();
    return hubs(sound, needed).stream().filter(Voter::mayLead).toList();
  }

  private static Defect ofMachine(Voter voter, List<Voter> voters) {
    Vitals vitals = voter.vitals();
    if (voter.state() == Voter.State.SILENT) {
      return new Defect(voter, Kind.UNREACHABLE, 0, "");
    }
    if (vitals.has(Vitals.DISK_FAILS)) {
      return new Defect(voter, Kind.DISK_FAILING, 0, "");
    }
    long fsyncMs = vitals.fsync().sustainedMs();
    if (fsyncMs >= limitMs(voters, Vitals::fsync, NOTABLE_FSYNC_MS, MAX_FSYNC_MS)) {
      return new Defect(voter, Kind.SLOW_DISK, vitals.fsync().peakMs(), "");
    }
    long delayMs = vitals.delay().sustainedMs();
    return delayMs >= limitMs(voters, Vitals::delay, NOTABLE_DELAY_MS, MAX_DELAY_MS)
        ? new Defect(voter, Kind.STALLING, vitals.stallMs(), "")
        : null;
  }

  /** Far more than on the best node, within those bounds. */
  private static long limitMs(
      List<Voter> voters, Function<Vitals, Delay> figure, long leastMs, long mostMs) {
    long limitMs = mostMs;
    for (Voter each : voters) {
      if (each.canVote()) {
        limitMs = Math.min(limitMs, FACTOR * figure.apply(each.vitals()).peakMs());
      }
    }
    return Math.max(leastMs, limitMs);
  }

  private static Defect ofLog(Voter voter, Voter primary) {
    if (voter.state() == Voter.State.RECOVERING) {
      return new Defect(voter, Kind.CATCHING_UP, 0, "");
    }
    if (primary == null) {
      return null;
    }
    long commitDelayMs = primary.vitals().commitDelayMs();
    if (voter.isPrimary()) {
      return commitDelayMs > MAX_LAG_MS
          ? new Defect(voter, Kind.NOT_COMMITTING, commitDelayMs, "")
          : null;
    }
    Long lagMs = primary.vitals().lagsMs().get(voter.key());
    if (lagMs == null) {
      return new Defect(voter, Kind.CATCHING_UP, 0, "");
    }
    // What has not committed is no voter's fault.
    return lagMs - commitDelayMs > MAX_LAG_MS ? new Defect(voter, Kind.LAGGING, lagMs, "") : null;
  }

  /** A broken link counts against the end that has more of them, or against both. */
  private static Defect ofLinks(Voter voter, List<Voter> voters) {
    Defect untested = null;
    for (Voter other : voters) {
      // A test that is about to fail looks slow until it times out.
      if (voter.hasSlowLinkTo(other)
          && slowLinks(voter, voters) >= slowLinks(other, voters)
          && brokenLinks(voter, voters) >= brokenLinks(other, voters)) {
        return new Defect(voter, Kind.SLOW_LINK, voter.echoMs(other), other.name());
      }
      if (other.state() == Voter.State.SILENT || voter.isLinkedWith(other)) {
        continue;
      }
      Path out = voter.pathTo(other);
      if (voter.isCutOffFrom(other) && brokenLinks(voter, voters) >= brokenLinks(other, voters)) {
        Kind kind =
            switch ((out.fails() ? out : other.pathTo(voter)).result()) {
              case NO_ECHO -> Kind.LOSES_PACKETS;
              case REFUSED -> Kind.LOGIN_REFUSED;
              default -> out.fails() ? Kind.CANNOT_CONNECT : Kind.TAKES_NO_CONNECTIONS;
            };
        return new Defect(voter, kind, 0, other.name());
      }
      if (out.result() == Path.Result.UNTESTED) {
        untested = new Defect(voter, Kind.UNTESTED, 0, other.name());
      }
    }
    return untested;
  }

  private static long slowLinks(Voter voter, List<Voter> voters) {
    return voters.stream().filter(voter::hasSlowLinkTo).count();
  }

  private static long brokenLinks(Voter voter, List<Voter> voters) {
    return voters.stream().filter(voter::isCutOffFrom).count();
  }

  public boolean canLoseNode() {
    return outcome == Outcome.YES;
  }

  /** Null for a spare, and for a node that is no voter. */
  public Defect defectOf(String key) {
    return defects.stream().filter(each -> each.voter().key().equals(key)).findFirst().orElse(null);
  }

  /** Null if no replica has a defect. */
  public Defect weakestReplica() {
    return defects.stream().filter(each -> !each.voter().isPrimary()).findFirst().orElse(null);
  }

  /** Null if there is none. */
  public Voter primary() {
    return primaryOf(voters);
  }

  private static Voter primaryOf(List<Voter> voters) {
    return voters.stream().filter(Voter::isPrimary).findFirst().orElse(null);
  }

  /** Null if it is unknown. */
  public Long lagMs(Voter voter) {
    return primary() == null ? null : primary().vitals().lagsMs().get(voter.key());
  }

  public int majority() {
    return voters.size() / 2 + 1;
  }

  public int spares() {
    return voters.size() - defects.size();
  }

  /** The voters that reply and could vote, however sick they are. */
  public int reachable() {
    return (int) voters.stream().filter(Voter::canVote).count();
  }

  /** True if that voter's machine or links would make it a bad primary. */
  public boolean isUnfitToLead(String key) {
    Defect defect = defectOf(key);
    if (defect == null) {
      return false;
    }
    return switch (defect.kind()) {
      case DISK_FAILING, SLOW_DISK, STALLING -> true;
      case CANNOT_CONNECT, TAKES_NO_CONNECTIONS, LOGIN_REFUSED, LOSES_PACKETS ->
          2 * (reachable() - brokenLinks(defect.voter(), voters)) <= voters.size();
      default -> false;
    };
  }

  /** Why the group cannot lose a node, in words; null if it can. */
  public String obstacle() {
    String causes = defects.stream().map(Defect::text).collect(Collectors.joining("; "));
    String because = causes.isEmpty() ? "" : ": " + causes;
    return switch (outcome) {
      case YES -> null;
      case NO_MAJORITY ->
          "Only "
              + reachable()
              + " of "
              + voters.size()
              + " voters reply, and "
              + majority()
              + " must";
      case NO_PRIMARY -> "No primary serves" + because;
      case TOO_FEW_SPARES ->
          "Losing a node would leave fewer than the " + needed + " that a write needs" + because;
      case NO_CANDIDATE -> "No replica can be promoted" + because;
    };
  }
}
