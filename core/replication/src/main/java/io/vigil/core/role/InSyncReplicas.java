package io.vigil.core.role;

import io.vigil.core.env.Timers.Timer;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the {@link InSyncRule} under {@code vigil-min-replicas-to-answer auto}: it admits the
 * replicas that keep up, removes those that are late, and passes the set to the <em>managers</em>,
 * which are the Sentinels or the cluster's other primaries.
 *
 * <p>Its timers decide only when to ask the managers and when to refuse clients. None of them
 * releases a reply.
 */
public final class InSyncReplicas {

  /** How long a write waits for a replica once another has it. */
  private static final long LATE_MS = 250;

  /** The same while no replica has it: without any member, there is no failover. */
  private static final long ALL_LATE_MS = 400;

  /** The same where replicas fsync before they acknowledge, which slow disks must not rule out. */
  private static final long ALL_LATE_SYNCING_MS = 1_000;

  /** Waits are counted in ticks, so that a stall of this process makes no replica late. */
  private static final long TICK_MS = 50;

  /** An idle replica acknowledges this often, and one without a link dials this often. */
  private static final long PERIOD_MS = 1_000;

  /** Managers that can be reached have replied by then. */
  private static final long STUCK_MS = 2_000;

  private static final long NEVER = Long.MIN_VALUE / 2;

  private final class Follower implements InSyncRule.Copy {
    final String name;

    /** Its latest link, which may be closed. */
    Replica link;

    /** False if its configuration forbids its promotion. */
    boolean isCandidate;

    /** The offset that it is to acknowledge next: as a member, or to show that it keeps up. */
    long owed;

    long lateMs;
    long probedMs = NEVER;

    Follower(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public boolean has(long offset) {
      return link.acknowledgedOffset() >= offset
          && link.isOnline()
          && !link.takesFullSync()
          && node.stream.isActive();
    }
  }

  private final Replication node;
  private final InSyncRule rule = new InSyncRule();
  private final List<Follower> followers = new ArrayList<>();
  private Runnable announce = () -> {};
  private boolean managed;

  /** The next run of this node will know that it is bound, and will number its sets higher. */
  private boolean recorded;

  private long lastWrite;
  private long lastWriteMs = NEVER;
  private long beganMs;

  /** Above the epochs of the replicas that were refused because they may have been promoted. */
  private long leastEpoch;

  /** For how long writes have been impossible without the managers. */
  private long stuckMs;

  private Timer timer;

  // Fields, because every command asks.

  /** True if replies to writes wait for these replicas, or for a configured number. */
  boolean areAwaited;

  /** True while this primary refuses clients, because it may have been replaced. */
  boolean isCutOff;

  InSyncReplicas(Replication node) {
    this.node = node;
  }

  /** The data and the {@link EpochFile} are loaded. */
  void start() {
    rule.numberFrom(node.epochFile.firstVersion);
    node.sentinels.start();
    begin();
    if (managed || node.lineage.isClustered()) {
      record();
    }
  }

  /** Saves the {@link EpochFile}. The managers get no set before that has been done once. */
  void record() {
    node.epochFile.save(
        () -> {
          recorded = true;
          announce();
        });
  }

  // ---- for the managers

  /** {@code action} sends the set to the managers. It repeats until they have confirmed that. */
  public void onAnnounce(Runnable action) {
    announce = action;
  }

  private void announce() {
    if (rule.isPublished()) {
      node.env.timers().schedule(0, announce);
    }
    if (rule.awaitsManagers()) {
      startTicking();
    }
  }

  /** True if the directive and the mode leave the choice to this class. */
  boolean isAutomatic() {
    return node.settings.vigilMinReplicasToAnswer.isAutomatic()
        && !node.settings.vigilGroup.isSet()
        && !node.consensus().takesPart();
  }

  /** Says whether this node has managers, all of which observe an in-sync set. */
  public void managed(boolean value) {
    managed = value;
    refresh();
  }

  /** {@link InSyncSet#NONE} until this primary has a replica or a write. */
  public InSyncSet published() {
    return recorded || !rule.isBound() ? rule.published() : InSyncSet.NONE;
  }

  /** A manager accepts only versions above this one. */
  public void seen(long version) {
    if (!node.role.isReplica() && !node.restart.isLoading() && rule.seen(version)) {
      announce();
    }
  }

  /**
   * A quorum of the managers has stored the {@link #published} set, and names this primary in the
   * configuration of {@code epoch}.
   */
  public void confirmed(long epoch) {
    if (!rule.awaitsManagers()) {
      return;
    }
    // A node that was promoted in vain must never pass for the one with the newer data.
    node.lineage.raiseEpoch(Math.max(leastEpoch, epoch > node.lineage.epoch() ? epoch + 1 : 0));
    for (Follower each : followers) {
      if (rule.awaits(each) && !rule.isMember(each)) {
        node.log().warning("Replica " + each.name + " is out of sync: writes go on without it.");
      }
    }
    rule.confirmed();
    stuckFor(0);
    node.gate.release();
  }

  /** Under Sentinel, the set's version has the epoch. */
  void confirmed() {
    confirmed(rule.epoch());
  }

  /** Another node may have been promoted: writes wait until the managers confirm this one. */
  public void doubt() {
    if (rule.isBound()) {
      rule.doubt();
      announce();
    }
  }

  /**
   * Refuses the PSYNC of a replica that may have writes of the true primary: one of a later epoch,
   * or one that would have to discard writes of this epoch. While this primary is unconfirmed, any
   * epoch counts. A restore is an order to replace those writes.
   */
  void checkRival(Position theirs) {
    if (!rule.isBound() || !theirs.has(Position.PROTECTED) || node.takeover.isWanted()) {
      return;
    }
    ReplicationStream stream = node.stream;
    boolean included =
        theirs.replicationId().equals(stream.id())
            || (theirs.replicationId().equals(stream.secondId())
                && theirs.offset() < stream.secondIdLimit());
    long epoch = node.lineage.epoch();
    boolean rivals =
        (theirs.epoch() == epoch || rule.isUnconfirmed()) && !node.restart.holdsClients();
    if (theirs.epoch() > epoch || (rivals && !included)) {
      if (theirs.epoch() >= leastEpoch || !rule.awaitsManagers()) {
        leastEpoch = Math.max(leastEpoch, theirs.epoch() + 1);
        doubt();
      }
      throw new CommandError("NOMASTERLINK Can't SYNC until the managers confirm this primary");
    }
  }

  /** CONSISTENCY ACCEPT-LOSS outside strong mode; false if this node waits for no manager. */
  boolean acceptLoss() {
    if (!managed || !isAutomatic()) {
      return false;
    }
    if (node.restart.isBehind()) {
      throw new CommandError(
          "ERR A replica has newer data than this node. Send REPLICAOF NO ONE to that replica, or"
              + " to this node to give them up");
    }
    boolean waited = rule.awaitsManagers();
    if (waited) {
      node.log().warning("By operator request, writes go on without the managers' confirmation.");
      confirmed();
    }
    return node.sentinels.forgetAbsent() || waited;
  }

  /** REPLICAOF NO ONE, where it makes a node serve, is an operator's order too. */
  void promotedByOperator() {
    if (rule.isBound()) {
      publish();
      acceptLoss();
    }
  }

  // ---- for the commit rule

  boolean isActive() {
    return rule.isBound();
  }

  int count() {
    return rule.memberCount();
  }

  /** True once writes have waited for the managers for longer than a confirmation takes. */
  boolean isStuck() {
    return stuckMs >= LATE_MS;
  }

  boolean mayAcknowledge(long offset) {
    return rule.mayAcknowledge(offset);
  }

  /** The reply to a write waits for {@code offset}. */
  void wrote(long offset, long nowMs) {
    if (rule.isBound()) {
      boolean wasIdle = nowMs - lastWriteMs > PERIOD_MS;
      lastWrite = offset;
      lastWriteMs = nowMs;
      if (!rule.isPublished()) {
        publish();
      }
      if ((timer == null || wasIdle) && !rule.mayAcknowledge(offset)) {
        beginWait(nowMs);
      }
    }
  }

  /** A replica that went silent while nothing was written has already had its time. */
  private void beginWait(long nowMs) {
    for (Follower each : followers) {
      if (rule.isMember(each)) {
        each.owed = lastWrite;
        each.lateMs = Math.max(0, nowMs - each.link.lastHeardMs() - PERIOD_MS);
      }
    }
    removeLate();
    startTicking();
  }

  // ---- replicas come and go

  private boolean isWanted() {
    return managed && isAutomatic() && !node.role.isReplica();
  }

  /** Call after a change of the directive or the mode. */
  public void refresh() {
    if (isWanted() != rule.isBound()) {
      String verb = isWanted() ? "now" : "no longer";
      node.log().notice("Replies to writes " + verb + " wait for the replicas that are in sync.");
      begin();
      if (!rule.isBound()) {
        publish();
        node.gate.release();
      }
    }
    areAwaited = rule.isBound() || node.settings.vigilMinReplicasToAnswer.getInt() > 0;
  }

  /** The node starts, or has a new role. */
  void begin() {
    rule.begin(isWanted());
    followers.clear();
    stuckFor(0);
    leastEpoch = 0;
    lastWrite = node.stream.offset();
    lastWriteMs = NEVER;
    beganMs = node.nowMs();
    Timer.cancelIfSet(timer);
    timer = null;
    node.primary.replicas().forEach(this::attached);
    refresh();
  }

  /** A replica's PSYNC was accepted. Redis and Valkey send no position, and are never members. */
  void attached(Replica link) {
    String name = node.lineage.isClustered() ? link.clusterNodeId() : link.name();
    if (!rule.isBound()
        || link.isObserver()
        || link.position() == null
        || name == null
        || !InSyncSet.isName(name)) {
      return;
    }
    followers.removeIf(each -> !rule.awaits(each) && each.link.session().isClosing());
    Follower follower =
        followers.stream().filter(each -> each.name.equals(name)).findFirst().orElse(null);
    if (follower == null) {
      follower = new Follower(name);
      followers.add(follower);
    }
    follower.link = link;
    follower.isCandidate = link.position().has(Position.CANDIDATE);
    follower.probedMs = NEVER;
    // While nothing is written it joins at once, so that it can take over as soon as it has synced.
    // Not if its offset is still that of other data.
    boolean comparable = link.isOnline() || !link.position().has(Position.SYNCED);
    if (isOutside(follower) && comparable && node.nowMs() - lastWriteMs > LATE_MS) {
      admit(follower);
    }
  }

  private boolean isOutside(Follower follower) {
    return follower.isCandidate && !rule.isMember(follower);
  }

  /** Once a second, each replica says whether its configuration lets it be promoted. */
  void reported(Replica link, boolean isCandidate) {
    for (Follower each : followers) {
      if (each.link == link) {
        each.isCandidate = isCandidate;
      }
    }
    removeLate();
    acknowledged();
  }

  /** Some replica has sent an acknowledgement. */
  void acknowledged() {
    for (int i = 0; i < followers.size(); i++) {
      Follower each = followers.get(i);
      if (isOutside(each) && !each.link.session().isClosing() && each.has(0)) {
        probe(each);
      }
    }
    if (!rule.isPublished() && count() > 0 && isSettled()) {
      publish();
    }
  }

  /** An earlier first set would needlessly rule out the replicas that are about to attach. */
  private boolean isSettled() {
    return node.nowMs() - beganMs >= PERIOD_MS && !node.restart.holdsClients();
  }

  /** Admits a replica that has all writes, or has acknowledged the last probe in time. */
  private void probe(Follower follower) {
    boolean replied = follower.probedMs != NEVER && follower.has(follower.owed);
    long allowedMs = allowedMs(count() > 0);
    if (follower.has(lastWrite) || (replied && node.nowMs() - follower.probedMs < allowedMs)) {
      admit(follower);
    } else if (replied || follower.probedMs == NEVER) {
      follower.owed = node.stream.offset();
      follower.probedMs = node.nowMs();
      node.primary.wantAcknowledgements();
    }
  }

  private void admit(Follower follower) {
    if (!rule.awaits(follower)) {
      node.log().notice("Replica " + follower.name + " is in sync: writes wait for it.");
    }
    rule.admit(follower, lastWrite);
    expectLastWrite(follower);
    if (rule.isPublished() || isSettled()) {
      publish();
    }
    if (node.gate.heldCount() > 0) {
      node.primary.wantAcknowledgements();
      startTicking();
    }
  }

  private void expectLastWrite(Follower member) {
    member.owed = lastWrite;
    member.lateMs = 0;
  }

  private void publish() {
    rule.publish();
    announce();
  }

  // ---- late replicas

  /** Once a second. A primary that takes no writes must also notice that it is cut off. */
  void review() {
    refresh();
    if (node.epochFile.hasFailed) {
      record();
    }
    if (managed && isAutomatic() && !node.lineage.isClustered()) {
      node.lineage.sentinelIntroduced();
      if (rule.isBound() && node.sentinels.haveEndedLeases()) {
        if (!rule.isPublished() && isSettled()) {
          publish();
        }
        startTicking();
      }
    }
  }

  private void startTicking() {
    if (timer == null) {
      timer = node.env.timers().schedule(TICK_MS, this::tick);
    }
  }

  private void tick() {
    timer = null;
    boolean anyLate = false;
    boolean stuck = rule.isUnconfirmed() && rule.isPublished();
    for (Follower each : followers) {
      if (rule.awaits(each)) {
        countLateness(each);
        anyLate |= each.lateMs > 0;
        stuck |= each.lateMs > 0 && !rule.isMember(each);
      }
    }
    removeLate();
    stuckFor(stuck ? stuckMs + TICK_MS : 0);
    if (rule.awaitsManagers() && stuckMs % (stuckMs < STUCK_MS ? 2 * TICK_MS : PERIOD_MS) == 0) {
      announce.run();
    }
    node.gate.release();
    if (anyLate || stuck || (lastWriteMs != NEVER && !rule.mayAcknowledge(lastWrite))) {
      startTicking();
    }
  }

  private void countLateness(Follower follower) {
    boolean lost =
        node.nowMs() - follower.link.lastHeardMs() > STUCK_MS && node.sentinels.haveEndedLeases();
    if (follower.has(follower.owed) && !lost) {
      expectLastWrite(follower);
    } else if (lost || lastWriteMs != NEVER) {
      follower.lateMs += TICK_MS;
    }
  }

  private void stuckFor(long durationMs) {
    stuckMs = durationMs;
    long limitMs = node.sentinels.haveEndedLeases() ? STUCK_MS : node.replyTimeoutMs();
    if (stuckMs >= limitMs && !isCutOff) {
      node.log().warning("This primary serves no data: " + problem() + ". " + remedy() + ".");
    }
    isCutOff = stuckMs >= limitMs || (isCutOff && stuckMs > 0);
  }

  /** Why a primary that {@link #isCutOff} serves no data. */
  String problem() {
    return "it may have been replaced, and too few "
        + (node.lineage.isClustered() ? "other primaries" : "Sentinels")
        + " confirm its replicas";
  }

  /** What the operator can do about that. */
  String remedy() {
    return "Bring them back, or accept the risk of losing writes with CONSISTENCY ACCEPT-LOSS"
        + (node.lineage.isClustered()
            ? ". If most primaries are gone, send their replicas CLUSTER FAILOVER TAKEOVER instead"
            : "");
  }

  private void removeLate() {
    for (Follower each : followers.stream().filter(this::mustLeave).toList()) {
      rule.remove(each);
      each.probedMs = NEVER;
      announce();
    }
  }

  private boolean mustLeave(Follower member) {
    boolean anotherHasIt =
        followers.stream().anyMatch(each -> rule.isMember(each) && each.has(member.owed));
    return rule.isMember(member)
        && (!member.isCandidate
            || (member.link.takesFullSync() && node.gate.heldCount() > 0)
            || member.lateMs >= allowedMs(anotherHasIt));
  }

  private long allowedMs(boolean anotherHasIt) {
    if (anotherHasIt) {
      return LATE_MS;
    }
    return node.settings.appendFsync.is("always") ? ALL_LATE_SYNCING_MS : ALL_LATE_MS;
  }
}
