package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.base.Numbers;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.group.health.SwitchVerdict;
import io.vigil.core.replication.InfoLines;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What this node knows of its group's active and standby sites (ADR 34). */
public final class GroupSites {

  private static final long WARN_EVERY_MS = 60_000;

  final LogTimeline timeline = new LogTimeline();
  private final Group group;
  private final LagFile file;
  private boolean restored;
  private boolean warned;
  private long nextRefusalWarningMs = Long.MIN_VALUE;

  /** The lag of a node whose position is unknown, or older than all samples, counts from here. */
  private long unknownMs;

  private String logged = "";

  GroupSites(Group group) {
    this.group = group;
    this.file = new LagFile(group.env, group.settings);
    this.unknownMs = group.nowMs();
  }

  /** This node's site; empty without {@code vigil-group-site}. */
  public String own() {
    return group.settings.vigilGroupSite.get();
  }

  /** Empty unless the group has two sites. It changes when a switch ends. */
  public String active() {
    return stored().active();
  }

  /** Empty unless the group has two sites. */
  public String standby() {
    return stored().otherThan(active());
  }

  /** The site to which the votes are moving, or empty. */
  public String switchingTo() {
    return group.view().isSwitching() ? stored().wanted() : "";
  }

  /** Empty if it is unknown. */
  public String siteOf(Member member) {
    Peer peer = group.roster.at(member.address());
    if (member.isSelf()) {
      return own();
    }
    return peer != null && peer.isReachable()
        ? peer.heartbeat().site()
        : stored().siteAt(member.address().toString());
  }

  public boolean isStandby(Member member) {
    return stored().exist() && !member.isVoter() && siteOf(member).equals(standby());
  }

  /** For how long the primary has had writes that this member is not known to have. */
  public long lagMs(Member member) {
    return lagMs(member.voterId());
  }

  /** The lag that a majority of the standby site stays within; 0 without one. */
  public long standbyLagMs() {
    long[] lags =
        stored().nodesOf(standby()).stream().mapToLong(each -> lagMs(each.id())).sorted().toArray();
    return lags.length == 0 ? 0 : lags[lags.length / 2];
  }

  /** Whether a planned switch to that site would work, by all that this node knows now. */
  public SwitchVerdict verdict(String site) {
    // Going back to the active site changes no clock.
    Map<Address, Long> offsetsMs =
        site.equals(active()) ? Collections.emptyMap() : group.clocks.offsetsMs();
    List<SwitchVerdict.Node> nodes = new ArrayList<>();
    for (View.Voter each : stored().nodesOf(site)) {
      long offsetMs = offsetsMs.getOrDefault(Address.parse(each.name()), 0L);
      nodes.add(
          new SwitchVerdict.Node(
              group.health.voter(each),
              lagMs(each.id()),
              offsetMs,
              group.memory.isTooSmall(each.id())));
    }
    return SwitchVerdict.of(site, nodes, group.health.verdict().primary());
  }

  /** True if the group has no primary, and only FORCE on this node's site could give it one now. */
  public boolean canForce() {
    return stored().exist() && group.primary() == null && group.consensus().promotion.isPossible();
  }

  /** It shows a forced promotion before this node has synchronized, or has loaded its files. */
  public long promised() {
    return group.isLoading() ? group.hearsay.promised() : group.controls().status().promised();
  }

  /** True if that member is this node, or answers its heartbeats. */
  boolean replies(String id) {
    return id.equals(group.controls().id()) || group.roster.anyMember(peer -> peer.id().equals(id));
  }

  long lagMs(String id) {
    long nowMs = group.nowMs();
    if (id.equals(group.controls().id())) {
      return group.consensus().isServing() ? 0 : nowMs - completeMs(group.controls().status());
    }
    long lagMs = nowMs - unknownMs;
    for (Peer peer : group.roster.peers()) {
      if (!id.isEmpty() && peer.id().equals(id)) {
        long repliedMs = (peer.contact().askedMs() + peer.contact().heardMs()) / 2;
        long completeMs = Math.min(repliedMs, completeMs(peer.status()));
        lagMs = Math.min(lagMs, (peer.isMember() ? repliedMs : nowMs) - completeMs);
      }
    }
    return lagMs;
  }

  private long completeMs(Status status) {
    return timeline.passedMs(
        status.has(Status.COMPLETE) ? status.position() : LogPosition.START, unknownMs);
  }

  /** True for a node of the other site, except while the votes move. */
  boolean isRemote(Peer peer) {
    return stored().exist()
        && peer.heartbeat() != null
        && !peer.heartbeat().site().equals(own())
        && !group.view().isSwitching();
  }

  /** Runs on each step of the group. */
  void step() {
    if (own().isEmpty()) {
      return;
    }
    keepAcrossRestarts();
    warnOfThirdName();
    warnOfRefusal();
    if (group.consensus().isServing()) {
      timeline.add(new LogPosition(group.view().epoch(), group.offset()), group.nowMs());
    }
    for (Peer peer : group.roster.peers()) {
      if (peer.isMember()
          && peer.status().has(Status.SERVING)
          && peer.status().position().epoch() >= group.epoch()) {
        timeline.add(peer.status().position(), peer.contact().askedMs());
      }
    }
    String state =
        !stored().exist()
            ? ""
            : group.view().isSwitching()
                ? "Switching to the site " + stored().wanted() + "."
                : "The site " + active() + " is active, and " + standby() + " is the standby.";
    if (!state.equals(logged)) {
      logged = state;
      group.log.notice(state.isEmpty() ? "The group no longer has a standby site." : state);
    }
  }

  private void warnOfThirdName() {
    if (warned || stored().exist()) {
      return;
    }
    Set<String> names = new TreeSet<>(sitesOfPeers());
    names.add(own());
    names.remove("");
    warned = names.size() > 2;
    if (warned) {
      group.log.warning(
          "This group has no standby site, because vigil-group-site has more than two names: "
              + names
              + ". Correct them, or remove the line if all sites should vote.");
    }
  }

  /**
   * A refusal without a signed notice of a promotion proves nothing, and must not stop this site.
   */
  private void warnOfRefusal() {
    if (group.nowMs() >= nextRefusalWarningMs
        && group.consensus().isServing()
        && stored().hasMajority(standby(), this::refusesLogin)) {
      nextRefusalWarningMs = group.nowMs() + WARN_EVERY_MS;
      group.log.warning(
          "The site %s refuses this node's login. If it was promoted and has removed this "
              + "site, both serve, and neither can stop the other. Stop the site whose writes you"
              + " give up.",
          standby());
    }
  }

  private boolean refusesLogin(String id) {
    Address address = group.view().addressOf(id);
    return group.roster.any(
        peer -> peer.address().equals(address) && peer.contact().failedWith("WRONGPASS"));
  }

  private List<String> sitesOfPeers() {
    return group.roster.peers().stream()
        .filter(Peer::isMember)
        .map(peer -> peer.heartbeat().site())
        .distinct()
        .toList();
  }

  private void keepAcrossRestarts() {
    LagFile.Content saved = restored ? null : file.read(group.view().group());
    restored = true;
    if (saved != null) {
      timeline.add(saved.own().position(), saved.own().atMs());
      unknownMs = Math.min(saved.standbyMs(), saved.own().atMs());
    }
    if (file.isDue() && stored().exist()) {
      Status own = group.controls().status();
      LogTimeline.Sample sample =
          own.has(Status.COMPLETE) ? timeline.latestWithin(own.position()) : null;
      if (sample != null) {
        file.save(
            group.view().group(), new LagFile.Content(sample, group.nowMs() - standbyLagMs()));
      }
    }
  }

  /** Why this node must not run with its data, or null. */
  public String objectionToData() {
    return objectionTo(own()).map(Objection::text).orElse(null);
  }

  /** Why a node with this {@code vigil-group-site} must stay out. */
  Optional<Objection> objectionTo(String site) {
    if (!stored().exist() || stored().has(site)) {
      return Optional.empty();
    }
    String names = active() + " or " + standby();
    return Optional.of(
        () -> "The group has two sites, so its nodes need vigil-group-site " + names + ".");
  }

  /** For a node that has no view yet, and so cannot tell why the primary refuses it. */
  String hint() {
    List<String> others = sitesOfPeers();
    return group.view().isActive()
            || others.contains(own())
            || (!own().isEmpty() && others.size() < 2)
        ? ""
        : ". Check vigil-group-site, which on the other nodes is " + String.join(" or ", others);
  }

  void writeInfo(InfoLines out) {
    if (own().isEmpty()) {
      return;
    }
    out.field("vigil_group_site", own());
    out.field("vigil_group_active_site", active());
    out.field("vigil_group_standby_site", standby());
    out.field("vigil_group_switching_to", switchingTo());
    if (!stored().exist() || group.isLoading()) {
      return;
    }
    List<Member> members = group.members();
    List<Member> standbys =
        members.stream()
            .filter(
                each -> siteOf(each).equals(standby()) && !group.view().isRemoved(each.voterId()))
            .toList();
    out.field("vigil_group_standby_lag_seconds", seconds(standbyLagMs()));
    out.field("vigil_group_standbys", standbys.size());
    out.field("vigil_group_standbys_online", standbys.stream().filter(Member::isReachable).count());
    SwitchVerdict verdict = verdict(standby());
    out.field("vigil_group_can_switch", verdict.canSwitch() ? 1 : 0);
    out.field("vigil_group_switch_obstacle", verdict.obstacle());
    int index = 0;
    for (Member each : members) {
      out.field(
          "vigil_group_site_member" + index++,
          String.format(
              Locale.ROOT,
              "addr=%s,site=%s,voter=%d,online=%d,lag_seconds=%s",
              each.address().joined(),
              siteOf(each),
              each.isVoter() ? 1 : 0,
              each.isReachable() ? 1 : 0,
              seconds(lagMs(each))));
    }
  }

  static String seconds(long ms) {
    return Numbers.fixed(ms / 1000.0, 3);
  }

  Sites stored() {
    return group.view().sites();
  }
}
