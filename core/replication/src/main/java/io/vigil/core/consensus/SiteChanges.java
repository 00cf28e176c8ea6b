package io.vigil.core.consensus;

import io.vigil.core.base.Sequences;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The part of {@link VoterPlanner} that concerns {@link Sites}. Each step follows from the view
 * alone, so any primary continues a switch.
 *
 * <pre>
 *   voters:  E1 e2 e3  ->  E1 e2 e3 w1 w2 w3  ->  E1 w1 w2 w3  ->  e1 W1 w2 w3  ->  W1 w2 w3
 *                     add singly          demote singly     hand over         demote
 * </pre>
 */
record SiteChanges(View view, Attendance nodes) {
  private Sites sites() {
    return view.sites();
  }

  /** Before the sites begin, the first node of a second site already gets no vote. */
  boolean mayVote(Attendance.Node follower) {
    if (view.contains(follower.voter().id())) {
      return true;
    }
    if (sites().exist()) {
      return sites().wants(follower.voter().id());
    }
    String own = nodes.self().site();
    return own.isEmpty()
        || follower.site().isEmpty()
        || follower.site().equals(own)
        || namesOf(votersAmong(online())).size() > 1;
  }

  /** The view that begins or ends the sites, or updates their members; null if none is due. */
  View roster() {
    if (nodes.self().site().isEmpty()) {
      return null;
    }
    Sites next = sites().exist() ? updated() : first();
    return next.equals(sites()) ? null : view.withSites(next);
  }

  /** Sites begin once every voter has reported its own. */
  private Sites first() {
    List<Sites.Member> online = online();
    List<Sites.Member> voters = votersAmong(online);
    List<String> names = namesOf(online);
    if (voters.size() < view.voters().size() || names.size() != 2) {
      return Sites.NONE;
    }

    long here = voters.stream().filter(each -> each.site().equals(names.get(0))).count();
    String larger = 2 * here >= voters.size() ? names.get(0) : Sequences.last(names);
    return new Sites(names.get(0), larger, 0, List.copyOf(online));
  }

  private Sites updated() {
    // A group that has moved without its standby has no addresses for it.
    Sites next =
        sites()
            .without(
                each ->
                    (view.isRemoved(each.id()) || each.name().isEmpty())
                        && !view.contains(each.id()));
    for (Sites.Member each : online()) {
      if (!next.members().contains(each) && sites().has(each.site()) && !isTaken(each.node())) {
        next = next.with(each);
      }
    }
    return namesOf(next.members()).size() < 2 ? Sites.NONE : next;
  }

  private boolean isTaken(View.Voter claim) {
    return sites().members().stream()
        .map(Sites.Member::node)
        .anyMatch(
            each ->
                each.name().equals(claim.name())
                    && !each.equals(claim)
                    && nodes.isOnline(each.id()));
  }

  /** The possible next steps of a switch, once no node is left to add. */
  List<View> steps() {
    if (!view.isSwitching()) {
      return List.of();
    }
    List<View.Voter> unwanted = view.voters().stream().filter(sites()::isUnwanted).toList();
    if (unwanted.isEmpty()) {
      return List.of(view.withSites(sites().switched()));
    }
    if (!sites().hasMajority(sites().wanted(), id -> view.contains(id) && nodes.isOnline(id))) {
      return List.of();
    }
    return unwanted.stream()
        .filter(each -> !nodes.isSelf(each.id()))
        .sorted(Comparator.comparing(each -> nodes.isOnline(each.id())))
        .map(view::without)
        .toList();
  }

  /** Outside a switch, a spare voter has been replaced, and does not stay as a standby. */
  View withoutSpare(View.Voter voter) {
    View next = view.without(voter);
    return sites().exist() && !view.isSwitching()
        ? next.withSites(sites().without(voter::equals))
        : next;
  }

  /** The nodes that report a site, this one first. */
  private List<Sites.Member> online() {
    List<Sites.Member> online = new ArrayList<>();
    online.add(new Sites.Member(nodes.self().voter(), nodes.self().site()));
    for (Attendance.Node each : nodes.followers()) {
      if (!each.site().isEmpty() && nodes.isOnline(each.voter().id())) {
        online.add(new Sites.Member(each.voter(), each.site()));
      }
    }
    online.removeIf(each -> view.isRemoved(each.node().id()) || each.node().name().isEmpty());
    return online;
  }

  private List<Sites.Member> votersAmong(List<Sites.Member> members) {
    return members.stream().filter(each -> view.contains(each.node().id())).toList();
  }

  private static List<String> namesOf(List<Sites.Member> members) {
    return members.stream().map(Sites.Member::site).distinct().toList();
  }
}
