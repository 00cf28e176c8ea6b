package io.vigil.core.group.health;

import io.vigil.core.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Whether a planned switch to a site would work now. Its nodes must be able to elect a primary and
 * commit among themselves, by the standard that {@link SpareVerdict} sets for voters.
 *
 * @param successors the nodes that could lead that site; empty unless the answer is yes
 * @param wrongClock null if the site's clocks agree with the group's time
 */
public record SwitchVerdict(
    Outcome outcome, String site, List<Voter> successors, List<Defect> defects, Node wrongClock) {
  private static final long MAX_CLOCK_OFFSET_MS = 1_000;

  /** The answer. */
  public enum Outcome {
    YES,
    NO_PRIMARY,
    NOT_IN_SYNC,
    NO_CANDIDATE,
    WRONG_CLOCK,
    TOO_SMALL,
    CANNOT_ELECT
  }

  /** A node of the site. */
  public record Node(Voter voter, long lagMs, long clockOffsetMs, boolean isTooSmall) {}

  public SwitchVerdict {
    Invariant.check(
        (outcome == Outcome.YES) != successors.isEmpty(),
        "a switch's successors belie its verdict");
  }

  /** {@code primary} is null if there is none. */
  public static SwitchVerdict of(String site, List<Node> nodes, Voter primary) {
    int majority = nodes.size() / 2 + 1;
    SpareVerdict health = SpareVerdict.of(nodes.stream().map(Node::voter).toList(), majority);
    List<Defect> defects = new ArrayList<>();
    List<Voter> inSync = new ArrayList<>();
    List<Voter> reached = new ArrayList<>();
    for (Node node : nodes) {
      Voter voter = node.voter;
      Defect defect = null;
      if (node.isTooSmall) {
        defect = new Defect(voter, Defect.Kind.TOO_SMALL, 0, "");
      } else if (voter.canVote() && node.lagMs > SpareVerdict.MAX_LAG_MS) {
        defect = new Defect(voter, Defect.Kind.LAGGING, node.lagMs, "");
      } else if (voter.canVote() && primary != null) {
        inSync.add(voter);
        defect = ofPathFrom(primary, voter);
        if (defect == null) {
          reached.add(voter);
        }
      }
      Defect own = health.defectOf(voter.key());
      if (own != null || defect != null) {
        defects.add(own == null || node.isTooSmall ? defect : own);
      }
    }
    List<Voter> successors = health.leadersAmong(reached);
    Node wrongClock =
        nodes.stream()
            .filter(each -> Math.abs(each.clockOffsetMs) > MAX_CLOCK_OFFSET_MS)
            .findFirst()
            .orElse(null);
    Outcome outcome = successors.isEmpty() ? Outcome.CANNOT_ELECT : Outcome.YES;
    if (primary == null || primary.state() != Voter.State.SERVING) {
      outcome = Outcome.NO_PRIMARY;
    } else if (nodes.stream().anyMatch(Node::isTooSmall)) {
      outcome = Outcome.TOO_SMALL;
    } else if (inSync.size() < majority) {
      outcome = Outcome.NOT_IN_SYNC;
    } else if (inSync.stream().noneMatch(Voter::mayLead)) {
      outcome = Outcome.NO_CANDIDATE;
    } else if (wrongClock != null) {
      outcome = Outcome.WRONG_CLOCK;
    }
    return new SwitchVerdict(
        outcome, site, outcome == Outcome.YES ? successors : List.of(), defects, wrongClock);
  }

  /** The primary dials its successor to hand over, and then to replicate and forward. */
  private static Defect ofPathFrom(Voter primary, Voter voter) {
    Defect.Kind kind =
        switch (primary.pathTo(voter).result()) {
          case PASSED, CONFIRMED -> null;
          case UNTESTED -> Defect.Kind.UNTESTED;
          case NO_CONNECTION -> Defect.Kind.TAKES_NO_CONNECTIONS;
          case REFUSED -> Defect.Kind.LOGIN_REFUSED;
          case NO_ECHO -> Defect.Kind.LOSES_PACKETS;
        };
    return kind == null || voter.isPrimary() ? null : new Defect(voter, kind, 0, primary.name());
  }

  public boolean canSwitch() {
    return outcome == Outcome.YES;
  }

  /** True if waiting will not help. */
  public boolean isMisconfigured() {
    return outcome == Outcome.NO_CANDIDATE
        || outcome == Outcome.WRONG_CLOCK
        || outcome == Outcome.TOO_SMALL;
  }

  /** Why the switch would not work, in words; empty if it would. */
  public String obstacle() {
    String causes = defects.stream().map(Defect::text).collect(Collectors.joining("; "));
    String because = causes.isEmpty() ? "" : ": " + causes;
    return switch (outcome) {
      case YES -> "";
      case NO_PRIMARY ->
          "This node hears no primary. If a site is lost, send SWITCH with FORCE to a node of the"
              + " one that is left";
      case NOT_IN_SYNC -> "No majority of the site " + site + " is online and in sync" + because;
      case NO_CANDIDATE -> "The nodes of the site " + site + " have replica-priority 0";
      case TOO_SMALL -> "The site " + site + " would evict keys or refuse writes" + because;
      case WRONG_CLOCK -> clockWarning();
      case CANNOT_ELECT -> "The site " + site + " could not elect a primary and commit" + because;
    };
  }

  /** Only if there is a {@link #wrongClock}. */
  public String clockWarning() {
    return String.format(
        Locale.ROOT,
        "The clock of %s is %.1f s off the group's time, and TTLs follow the active site's clocks",
        wrongClock.voter.name(),
        Math.abs(wrongClock.clockOffsetMs) / 1000.0);
  }
}
