package io.vigil.core.consensus;

import io.vigil.core.consensus.Attendance.Link;
import io.vigil.core.consensus.Attendance.Node;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Takes a primary's {@link Attendance}, and asks {@link VoterPlanner} for the next view. */
final class Membership {

  private final Consensus node;
  private final Leadership leadership;

  /** The commit offset of the last tick, which a newcomer under load can reach. */
  private long caughtUpOffset;

  /** The same for one whose fsync outlasts a tick; it is renewed once per period of silence. */
  private long roundOffset;

  private long roundEndsMs = Long.MIN_VALUE;

  private final Set<String> rejoining = new LinkedHashSet<>();

  public Membership(Consensus node, Leadership leadership) {
    this.node = node;
    this.leadership = leadership;
  }

  void tick() {
    caughtUpOffset = leadership.replicatedOffset();
    if (node.nowMs() >= roundEndsMs) {
      roundOffset = caughtUpOffset;
      roundEndsMs = node.nowMs() + node.timing.silenceMs();
    }
  }

  Optional<View> next() {
    View view = node.view();
    rejoining.removeIf(view::contains);
    long electedMs = leadership.electedMs;
    var self =
        new Node(
            node.asVoter(), node.manager.site(), linkTo(node.id()), true, electedMs, electedMs);
    List<Node> followers = leadership.followers().stream().map(this::snapshot).toList();
    var planner =
        new VoterPlanner(
            view,
            new Attendance(self, followers, node.nowMs()),
            node.timing.silenceMs(),
            rejoining,
            view.voters().stream().filter(each -> node.manager.hasLeft(each.name())).toList(),
            node.manager.keepsMembersInView());
    planner.restarted().forEach(each -> rejoining.add(each.id()));
    return planner.next();
  }

  private Node snapshot(AttachedReplica replica) {
    boolean hasWaited = node.nowMs() - replica.attachedMs() > node.timing.silenceMs();
    boolean caughtUp =
        leadership.progress(replica.voter().id()) >= (hasWaited ? roundOffset : caughtUpOffset);
    Link link = linkTo(replica.voter().id());
    return new Node(
        replica.voter(),
        replica.site(),
        link == Link.ONLINE && caughtUp ? Link.CAUGHT_UP : link,
        replica.wantsToVote(),
        replica.attachedMs(),
        replica.link().lastHeardMs());
  }

  private Link linkTo(String id) {
    if (leadership.isOnline(id)) {
      return Link.ONLINE;
    }
    return leadership.isOnItsWay(id) ? Link.ON_ITS_WAY : Link.ABSENT;
  }
}
