package io.vigil.core.group;

import static io.vigil.core.group.GroupSites.seconds;

import io.vigil.core.base.Address;
import io.vigil.core.base.ByteString;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.SteadyState;
import io.vigil.core.consensus.View;
import io.vigil.core.group.health.Defect;
import io.vigil.core.group.health.ResendingLibrary;
import io.vigil.core.group.health.SpareVerdict;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.group.health.Voter;
import io.vigil.core.observe.Metrics;
import io.vigil.core.replication.InfoLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Takes the snapshot for the {@link SpareVerdict}, and reports what that says of this node. */
public final class GroupHealth {
  /** Longer than a burst of writes, and shorter than the chart's {@code minReadySeconds}. */
  private static final long UNREADY_AFTER_MS = 30_000;

  private static final long LOG_AFTER_MS = 3_000;

  /** A node in a slow command signals that more often. */
  private static final long BUSY_MS = 200;

  private final Group group;
  private final OwnVitals own;
  private Vitals vitals = Vitals.NONE;
  private SpareVerdict verdict = SpareVerdict.of(List.of(), 1);
  private long measuredMs = Long.MIN_VALUE / 2;
  private long wellMs;
  private boolean wasSpare;
  private boolean unfitToLead;
  private Defect.Kind logged;
  private String problem;

  GroupHealth(Group group) {
    this.group = group;
    this.own = new OwnVitals(group);
    this.wellMs = group.nowMs();
  }

  /** Supplies for how long the primary has owed this node's relay a reply. */
  public void bindForwarding(LongSupplier delayMs) {
    own.forwardingDelayMs = delayMs;
  }

  /** Supplies the flags of {@link Vitals} that describe this node's Sentinel subscribers. */
  public void bindSentinelClients(Supplier<String> flags) {
    own.subscriberFlags = flags;
  }

  /** True if a client subscribes to the Sentinel events of any node. */
  public boolean hasSentinelClients() {
    return anyNodeHas(Vitals.SENTINEL_CLIENTS);
  }

  /** Tests a client's library name against the resending ones that now use a node as a Sentinel. */
  public Predicate<ByteString> resendingLibraries() {
    List<ResendingLibrary> inUse =
        Stream.of(ResendingLibrary.values()).filter(each -> anyNodeHas(each.flag())).toList();
    return name -> inUse.stream().anyMatch(library -> library.hasName(name));
  }

  private boolean anyNodeHas(char subscriberFlag) {
    return own.subscriberFlags.get().indexOf(subscriberFlag) >= 0
        || group.roster.peers().stream()
            .anyMatch(peer -> peer.isMember() && peer.heartbeat().vitals().has(subscriberFlag));
  }

  /** Whether the group can lose a node, by all that this node knows now. */
  public SpareVerdict verdict() {
    List<Voter> voters = voters();
    int needed = Math.max(voters.size() / 2, requiredReplicas(voters.size())) + 1;
    if (needed != verdict.needed() || !voters.equals(verdict.voters())) {
      verdict = SpareVerdict.of(voters, needed);
    }
    return verdict;
  }

  /** Members without a vote count for these directives too, and a witness does not. */
  private int requiredReplicas(int voters) {
    int toWrite =
        group.settings.minReplicasMaxLagSeconds.get() > 0
            ? group.settings.minReplicasToWrite.getInt()
            : 0;
    int required = Math.max(toWrite, group.settings.vigilMinReplicasToAnswer.getInt());
    int witnesses = group.witness.address() == null ? 0 : 1;
    return required == 0 ? 0 : required + witnesses - Math.max(0, group.members().size() - voters);
  }

  private List<Voter> voters() {
    View view = group.view();
    List<Voter> voters = new ArrayList<>();
    if (group.isLoading() || !view.isActive() || group.provenance.isApart()) {
      for (Member each : group.members()) {
        String name = each.address().joined();
        voters.add(absent(name, name, each.isReachable()));
      }
    } else {
      view.voters().forEach(each -> voters.add(voter(each)));
    }
    return voters;
  }

  Voter voter(View.Voter voter) {
    String key = Vitals.keyOf(voter.id());
    Address address = Address.parse(voter.name());
    String name = address == null ? voter.name() : address.joined();
    if (voter.id().equals(group.controls().id())) {
      Voter.State state =
          stateOf(group.controls().status(), group.consensus().leadership() != null);
      return new Voter(key, name, state, group.priority() != 0, false, vitals);
    }
    for (Peer peer : group.roster.peers()) {
      if (peer.id().equals(voter.id()) && peer.isReachable()) {
        Peer leader = group.watch.leader();
        return new Voter(
            key,
            name,
            stateOf(peer.status(), leader != null && leader.id().equals(voter.id())),
            peer.heartbeat().priority() != 0,
            group.nowMs() - group.controls().busyMs(voter.id()) < BUSY_MS,
            peer.heartbeat().vitals());
      }
    }
    Peer wiped = group.roster.at(address);
    return absent(
        key, name, Objects.equals(address, group.self()) || (wiped != null && wiped.isReachable()));
  }

  private static Voter absent(String key, String name, boolean replies) {
    Voter.State state = replies ? Voter.State.RECOVERING : Voter.State.SILENT;
    return new Voter(key, name, state, false, false, Vitals.NONE);
  }

  /** A node from before a forced election would not vote by this view. */
  private Voter.State stateOf(Status status, boolean leads) {
    if (leads) {
      return status.has(Status.SERVING) ? Voter.State.SERVING : Voter.State.LEADING;
    }
    boolean holdsShare = status.has(Status.COMPLETE) || status.has(Status.WITNESS);
    boolean whole = holdsShare && status.has(Status.ACTIVE) && !status.isAmnesic();
    return whole && status.position().epoch() >= group.view().loss().epoch()
        ? Voter.State.FOLLOWING
        : Voter.State.RECOVERING;
  }

  /** Runs on each step of the group, and does its work about once per heartbeat. */
  void step(boolean mayAct) {
    long nowMs = group.nowMs();
    if (nowMs - measuredMs < group.manager.heartbeatMs() * 3 / 4) {
      return;
    }
    measuredMs = nowMs;
    vitals = own.measure(primaryVitals());
    SpareVerdict current = verdict();
    unfitToLead = current.isUnfitToLead(ownKey());
    review(current.defectOf(ownKey()), nowMs);
    group.sickPrimary.step(current, mayAct);
  }

  /** See {@link GroupManager#isSettled}. */
  boolean isSettled() {
    return verdict.defects().isEmpty()
        && vitals.flags().isEmpty()
        && vitals.alarms() == 0
        && !group.sickPrimary.hasTrouble();
  }

  boolean isQuiet() {
    return own.isQuiet();
  }

  /** Replies cause a step sooner, unless the node is alone. */
  boolean isStepDue() {
    return own.hasProbeDue() || group.nowMs() - measuredMs > 2 * SteadyState.REPORT_MS;
  }

  void stepSkipped() {
    wellMs = group.nowMs();
    own.sampleLog();
  }

  Vitals primaryVitals() {
    return group.watch.leader() == null ? vitals : group.watch.leader().heartbeat().vitals();
  }

  private void review(Defect defect, long nowMs) {
    boolean sick = defect != null && defect.kind().isSickness();
    wasSpare |= defect == null && group.consensus().isVoter() && group.primary() != null;
    wellMs = defect == null || (!wasSpare && !sick) ? nowMs : wellMs;
    if (sick && defect.kind() != logged && nowMs - wellMs >= LOG_AFTER_MS) {
      logged = defect.kind();
      group.log.warning("The group cannot rely on this node: " + defect.text() + ".");
    } else if (defect == null && logged != null) {
      logged = null;
      group.log.notice("The group can rely on this node again.");
    }
    boolean failsClients = vitals.has(Vitals.STUCK) && unfitToLead && !defect.kind().isSlowness();
    boolean unready =
        wasSpare
            ? nowMs - wellMs >= (failsClients ? LOG_AFTER_MS : UNREADY_AFTER_MS)
                && defect.equals(verdict.weakestReplica())
            : sick && !defect.voter().isPrimary() && !defect.kind().isSlowness();
    problem = unready ? defect.text() : null;
  }

  /**
   * Why this replica is not ready; null if it is. A restarted node must not let a rollout go on
   * while it is sick. Later, one unready node holds a rollout, so all others keep their clients.
   */
  public String problem() {
    if (!group.callers.any() && group.watch.leader() != null && group.consensus().isVoter()) {
      return "no other node has connected to this one";
    }
    return problem == null && isBehindWitness() ? "writes still commit without it" : problem;
  }

  /** Until the primary says so, a restarted data node cannot tell that it could be elected. */
  private boolean isBehindWitness() {
    return !wasSpare
        && group.view().witness() != null
        && group.watch.leader() != null
        && group.consensus().isVoter()
        && !primaryVitals().lagsMs().containsKey(ownKey());
  }

  private String ownKey() {
    return Vitals.keyOf(group.controls().id());
  }

  Vitals vitals() {
    return vitals;
  }

  boolean isUnfitToLead() {
    return unfitToLead;
  }

  /** On the primary: false for a voter that is far behind the commits. */
  boolean keepsUp(String id) {
    long lagMs = vitals.lagsMs().getOrDefault(Vitals.keyOf(id), 0L);
    return lagMs - vitals.commitDelayMs() <= SpareVerdict.MAX_LAG_MS;
  }

  void stop() {
    own.stop();
  }

  /** Beyond the numbers in INFO. Each node exports only its own state. */
  public void addMetrics(Metrics out) {
    out.counter(
        "vigil_group_stalled_seconds_total",
        "Sampled stalls of the event loop.",
        own.speed.stalledMs() / 1e3);
    SpareVerdict current = verdict();
    for (Voter each : current.voters()) {
      if (!group.isLoading() && each.key().equals(ownKey())) {
        Long lagMs = current.lagMs(each);
        Defect defect = current.defectOf(each.key());
        out.gauge(
            "vigil_group_lag_seconds",
            "The age of the oldest write that this voter has not acknowledged.",
            lagMs == null ? null : seconds(lagMs));
        out.gauge(
            "vigil_group_node_health",
            "1, with ok or the reason why this voter is no spare.",
            1,
            "state",
            stateOf(defect));
      }
    }
  }

  private static String stateOf(Defect defect) {
    return defect == null ? "ok" : defect.kind().code();
  }

  void writeInfo(InfoLines out) {
    SpareVerdict current = verdict();
    out.field("vigil_group_failover_obstacle", current.canLoseNode() ? "" : current.obstacle());
    out.field("vigil_group_spares", current.spares());
    out.field("vigil_group_fsync_seconds", seconds(vitals.fsync().peakMs()));
    out.field("vigil_group_stall_seconds", seconds(vitals.stallMs()));

    out.field("vigil_group_commit_delay_seconds", seconds(primaryVitals().commitDelayMs()));
    int index = 0;
    for (Voter each : current.voters()) {
      Defect defect = current.defectOf(each.key());
      Long lagMs = current.lagMs(each);
      out.field(
          "vigil_group_health" + index++,
          ("addr=" + each.name() + ",state=" + stateOf(defect))
              + (lagMs == null ? "" : ",lag_seconds=" + seconds(lagMs))
              + (defect == null ? "" : ",cause=" + defect.cause()));
    }
  }
}
