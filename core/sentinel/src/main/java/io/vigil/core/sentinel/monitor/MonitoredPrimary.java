package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Address;
import io.vigil.core.sentinel.config.GroupOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A group under watch: the primary, its replicas, the other Sentinels, and the configuration of the
 * group.
 *
 * <pre>
 *   subjectively down --(quorum of Sentinels agrees)--> objectively down --> failover
 * </pre>
 */
public final class MonitoredPrimary extends DataNode {
  /** Time for the Sentinel that ordered a hand-over to announce it itself. */
  private static final long ANNOUNCE_MS = 300;

  private static final long CHANGING_INFO_PERIOD_MS = 200;

  final GroupOptions options;

  final Map<String, MonitoredReplica> replicas = new LinkedHashMap<>();
  private final Map<String, OtherSentinel> sentinels = new LinkedHashMap<>();

  boolean objectivelyDown;
  long objectivelyDownSinceMs;
  private boolean rebooting;
  private long rebootSinceMs;

  /** Epoch since which the address is the group's: the newest one wins everywhere. */
  long configEpoch;

  /** A node of the group takes writes only while Sentinels let it. */
  boolean lendsWrites;

  /** Identifies the group's data: 40 hex digits, or null while unknown. Persisted. */
  String groupId;

  private final StoredSet inSync = new StoredSet(this);

  final FormerPrimaries formerPrimaries = new FormerPrimaries(this);
  private final UnfitPrimary unfit = new UnfitPrimary(this);
  FailoverControl failover;
  GroupObserver observer;
  Function<DataNode, DataNode.LeaseRenewal> leaseRenewals;
  Function<OtherSentinel, OtherSentinel.MemberSync> memberSyncs;
  private long watchedSinceMs;

  /** Whom the primary says it follows; null while it follows nobody. */
  private Address reportedSuccessor;

  public MonitoredPrimary(LocalSentinel sentinel, String name, Address address, int quorum) {
    super(sentinel, name, address);
    this.options = new GroupOptions(sentinel.timings(), quorum);
    this.watchedSinceMs = sentinel.nowMs();
    connectLink();
  }

  public GroupOptions options() {
    return options;
  }

  public GroupObserver observer() {
    return observer;
  }

  public boolean objectivelyDown() {
    return objectivelyDown;
  }

  public boolean lendsWrites() {
    return lendsWrites;
  }

  public String groupId() {
    return groupId;
  }

  public StoredSet inSync() {
    return inSync;
  }

  public FormerPrimaries formerPrimaries() {
    return formerPrimaries;
  }

  public UnfitPrimary unfit() {
    return unfit;
  }

  public FailoverControl failover() {
    return failover;
  }

  public long configEpoch() {
    return configEpoch;
  }

  /** Connects the packages that build on monitoring. Called once, before any other method. */
  public void bind(
      FailoverControl failover,
      GroupObserver observer,
      Function<DataNode, DataNode.LeaseRenewal> leaseRenewals,
      Function<OtherSentinel, OtherSentinel.MemberSync> memberSyncs) {
    this.failover = failover;
    this.observer = observer;
    this.leaseRenewals = leaseRenewals;
    this.memberSyncs = memberSyncs;
  }

  public Collection<MonitoredReplica> replicas() {
    return Collections.unmodifiableCollection(replicas.values());
  }

  public Collection<OtherSentinel> sentinels() {
    return Collections.unmodifiableCollection(sentinels.values());
  }

  public Set<String> sentinelIds() {
    return Collections.unmodifiableSet(sentinels.keySet());
  }

  public OtherSentinel findSentinel(String runId) {
    return sentinels.get(runId);
  }

  public void configEpoch(long epoch) {
    configEpoch = epoch;
    inSync.outdateReport();
  }

  public void groupId(String id) {
    groupId = id;
  }

  /** The state as INFO and the metrics name it. */
  public String status() {
    return objectivelyDown ? "odown" : subjectivelyDown ? "sdown" : "ok";
  }

  /** This Sentinel's address as it announces it. */
  public String ownAddress() {
    // This runs during the first election, which a cold stream pipeline would delay.
    List<Instance> peers = new ArrayList<>(replicas.values());
    peers.add(this);
    peers.addAll(sentinels.values());
    String host = "";
    for (Instance peer : peers) {
      host = peer.link.isConnected() ? peer.link.localHost() : host;
    }
    return sentinel.helloFor(this, host).speaker().joined();
  }

  @Override
  public String typeWord() {
    return "master";
  }

  @Override
  boolean expectedPrimary() {
    return true;
  }

  @Override
  public MonitoredPrimary primary() {
    return this;
  }

  /**
   * A group just taken up is looked at closely, as its replicas are known only by the primary's
   * INFO; and so is a primary that says it is none.
   */
  @Override
  long infoPeriodMs() {
    boolean changing = failover.isHandingOver() || failover.isLeaderless() || hasLostSuccessor();
    return changing ? Math.min(usualInfoPeriodMs(), CHANGING_INFO_PERIOD_MS) : usualInfoPeriodMs();
  }

  private long usualInfoPeriodMs() {
    long calmMs = sentinel.timings().infoPeriodMs();
    boolean settling = !reportedPrimary || sentinel.nowMs() - watchedSinceMs < 2 * calmMs;
    return settling ? Math.min(calmMs, 1000) : calmMs;
  }

  /**
   * True when the primary is as it should be, by fresh knowledge: the condition for correcting
   * others.
   */
  public boolean looksSane(long nowMs) {
    return reportedPrimary
        && identity.isMember()
        && !subjectivelyDown
        && !objectivelyDown
        && nowMs - infoRefreshMs < sentinel.timings().infoPeriodMs() * 2;
  }

  /**
   * How long nobody may have served as primary: it is down, since its last answer, or answers that
   * it is none. Where this Sentinel was stopped meanwhile, that answer may be long ago.
   */
  public long absentForMs(long nowMs) {
    long sinceMs =
        subjectivelyDown ? Math.min(subjectivelyDownSinceMs, link.lastAvailableMs) : nowMs;
    return nowMs - (reportedPrimary ? sinceMs : Math.min(sinceMs, roleReportedSinceMs));
  }

  /** Where clients are sent: the promoted replica from the moment it is known to be a primary. */
  public Address currentAddress() {
    return hasSwitched() ? failover.promoted().address : address;
  }

  private boolean hasSwitched() {
    return failover.promoted() != null
        && failover.state().compareTo(FailoverState.RECONFIGURE_REPLICAS) >= 0;
  }

  /** True when the primary serves and can be asked to let a replica take its place. */
  public boolean canHandOver() {
    return reportedPrimary && !subjectivelyDown && takesOrders() && link.canSend();
  }

  /** True if an order would arrive now rather than wait in a socket until it is outdated. */
  public boolean isResponsive(long nowMs) {
    return nowMs - link.lastPongMs <= 2 * sentinel.timings().pingPeriodFor(options.downAfterMs());
  }

  /**
   * True if a leader fenced a replica at least {@code forMs} ago and has named no primary since.
   */
  public boolean hasUnresolvedFence(long forMs, long nowMs) {
    return replicas.values().stream().anyMatch(each -> each.unresolvedFenceMs(nowMs) >= forMs);
  }

  /**
   * Both have changed roles by themselves. This has them remember that, and their clients look
   * around.
   */
  public void confirmRoles(MonitoredReplica successor) {
    successor.sendReplicaOf(null);
    sendReplicaOf(successor.address);
  }

  /** The primary is about to end, and wants a replica to take its place. */
  void leaves() {
    sentinel.events().notice("+leaving", this, "");
    Address leaving = address;
    sentinel
        .env()
        .timers()
        .schedule(
            failover.turnMs(),
            () -> {
              if (!isReleased() && leaving.equals(address) && !sentinel.isTilted()) {
                failover.relieve(sentinel.nowMs());
              }
            });
  }

  /** True when every other Sentinel has said later than {@code sinceMs} whom it follows. */
  boolean haveAllSpokenSince(long sinceMs) {
    return sentinels.values().stream().allMatch(other -> other.lastHelloMs > sinceMs);
  }

  /** The node that may write, as far as this Sentinel knows; null while that changes. */
  public DataNode writer() {
    // A primary that hands over pauses its writers itself, and needs its lease until then.
    if (failover.promoted() == null || (failover.isHandingOver() && reportedPrimary)) {
      return this;
    }
    return hasSwitched() ? failover.promoted() : null;
  }

  @Override
  void rebooted(long nowMs) {
    replicas.values().forEach(DataNode::requestInfo); // Their offsets decide about a long load.
    if (options.rebootDownAfterMs() != 0) {
      rebooting = true;
      rebootSinceMs = nowMs;
    }
  }

  @Override
  void answeredReady() {
    unfit.ready();
    rebooting = false;
  }

  @Override
  void takeReport(InfoReport report, boolean roleChanged, long nowMs) {
    inSync.reported(report);
    boolean learnt = false;
    for (Address replica : report.replicas) {
      boolean isNew =
          sentinel.canBeReached(replica)
              && findReplica(replica) == null
              && !sentinel.names().areSame(address, replica);
      if (isNew) {
        MonitoredReplica added = addReplica(replica);
        sentinel.events().notice("+slave", added, "");
        learnt = true;
      }
    }
    if (learnt) {
      sentinel.saveConfiguration();
    }
    reportedSuccessor =
        report.isPrimary || report.primaryHost == null
            ? null
            : new Address(report.primaryHost, report.primaryPort);
    MonitoredReplica successor = reportedSuccessor == null ? null : findReplica(reportedSuccessor);
    if (successor != null && !successor.reportedPrimary) {
      successor.requestInfo();
    }
  }

  /**
   * The replica to which the primary has handed its role, by an administrator's FAILOVER or one
   * that a Sentinel ordered and did not live to tell of: both must say so, and for long enough that
   * whoever was behind it could have told. Null when there is none.
   */
  public MonitoredReplica successor(long nowMs, Deadline deadline) {
    // A primary that an outdated Sentinel has pointed at its predecessor gets no link there.
    boolean unproven = inSync.binds() && !(inSync.hasCurrentReport() && report.linkUp);
    if (reportedPrimary || reportedSuccessor == null || report.awaitsQuorum() || unproven) {
      return null;
    }
    MonitoredReplica successor = findReplica(reportedSuccessor);
    if (successor == null) {
      return null;
    }
    boolean leads = successor.reportedPrimary && successor.answers(nowMs);
    HandOverEvidence evidence = HandOverEvidence.of(report, successor.report, leads);
    if (evidence == HandOverEvidence.NONE) {
      return null;
    }
    boolean proven = evidence == HandOverEvidence.PROVEN;
    long waitMs = proven ? ANNOUNCE_MS + failover.turnMs() : sentinel.timings().publishPeriodMs();
    long dueMs = Math.max(roleReportedSinceMs, successor.roleReportedSinceMs) + waitMs;
    deadline.at(dueMs);
    return nowMs < dueMs ? null : successor;
  }

  public MonitoredReplica findReplica(Address replica) {
    for (MonitoredReplica known : replicas.values()) {
      if (sentinel.names().areSame(known.address, replica)) {
        return known;
      }
    }
    return null;
  }

  private static String replicaKey(Address replica) {
    return replica.host().toLowerCase(Locale.ROOT) + ":" + replica.port();
  }

  public MonitoredReplica addReplica(Address replica) {
    MonitoredReplica added = new MonitoredReplica(sentinel, this, replica);
    replicas.put(replicaKey(replica), added);
    if (sentinel.isRunning()) {
      added.start();
    }
    return added;
  }

  /** Adds a Sentinel. It shares the link that any of {@code groups} has to the same process. */
  public OtherSentinel addSentinel(String runId, Address address, List<MonitoredPrimary> groups) {
    OtherSentinel added = new OtherSentinel(sentinel, this, runId, address, groups);
    sentinels.put(runId, added);
    if (sentinel.isRunning()) {
      added.start();
    }
    return added;
  }

  /** Stops monitoring a replica or a Sentinel. */
  public void forget(Instance instance) {
    instance.release();
    if (instance instanceof MonitoredReplica replica) {
      replicas.values().remove(replica);
    } else {
      sentinels.remove(instance.runId);
    }
  }

  @Override
  boolean isWrong(long nowMs, Deadline deadline) {
    long wrongRoleMs = options.downAfterMs() + usualInfoPeriodMs() * 2;
    boolean catchesUp = report.isCatchingUp();
    boolean wrongRole =
        !reportedPrimary
            && !catchesUp
            && (nowMs - roleReportedSinceMs > wrongRoleMs || hasLostSuccessor());
    boolean rebootedTooLong = rebooting && nowMs - rebootSinceMs > options.rebootDownAfterMs();
    if (rebooting) {
      deadline.at(rebootSinceMs + options.rebootDownAfterMs() + 1);
    }
    return wrongRole
        || rebootedTooLong
        || unfit.isDown(nowMs, deadline)
        || report.isStuck(options.downAfterMs())
        || report.isBehind()
        || super.isWrong(nowMs, deadline);
  }

  /** It has given up its role for a node that is down now, or has restarted with less data. */
  public boolean hasLostSuccessor() {
    MonitoredReplica successor = reportedSuccessor == null ? null : findReplica(reportedSuccessor);
    return successor != null && (successor.subjectivelyDown || successor.report.isBehind());
  }

  @Override
  boolean noDownFor(long periodMs, long nowMs) {
    return super.noDownFor(periodMs, nowMs)
        && (objectivelyDownSinceMs == 0 || nowMs - objectivelyDownSinceMs > periodMs);
  }

  @Override
  void act(long nowMs, Deadline deadline) {
    // Under an in-sync set, even this change of the configuration needs an election.
    MonitoredReplica successor =
        inSync.binds() || failover.inProgress() ? null : successor(nowMs, deadline);
    if (successor != null) {
      failover.follow(successor);
      return;
    }
    checkObjectivelyDown(nowMs);
    failover.act(nowMs, deadline);
    askOthers(nowMs, deadline);
  }

  private void checkObjectivelyDown(long nowMs) {
    int agree = 0;
    if (subjectivelyDown) {
      agree = 1;
      for (OtherSentinel other : sentinels.values()) {
        agree += other.saysPrimaryDown ? 1 : 0;
      }
    }
    boolean down = agree >= options.quorum();
    if (down && !objectivelyDown) {
      objectivelyDown = true;
      objectivelyDownSinceMs = nowMs;
      failover.resetStandDelay();
      sentinel.events().warning("+odown", this, " #quorum " + agree + "/" + options.quorum());
      replicas.values().forEach(DataNode::requestInfo); // a leader will choose by it
    } else if (!down && objectivelyDown) {
      objectivelyDown = false;
      sentinel.events().warning("-odown", this, "");
    }
  }

  /**
   * While the primary is down, the others are asked again and again: for their view, and for a vote
   * while standing.
   */
  private void askOthers(long nowMs, Deadline deadline) {
    if (!subjectivelyDown && !failover.isStanding()) {
      return;
    }
    long periodMs = sentinel.timings().askPeriodFor(options.downAfterMs());
    for (OtherSentinel other : sentinels.values()) {
      if (other.link.isConnected() && nowMs - other.lastAskMs >= periodMs) {
        other.ask(nowMs, failover.isStanding());
      }
    }
    deadline.at(nowMs + periodMs);
  }

  /** Asks every other Sentinel at once. */
  public void askOthersNow(long nowMs) {
    for (OtherSentinel other : sentinels.values()) {
      if (other.link.isConnected()) {
        other.ask(nowMs, failover.isStanding());
      }
    }
  }

  /**
   * Sends a hello through every instance at the next step: a newer configuration should travel
   * fast.
   */
  public void publishSoon() {
    lastPublishMs = 0;
    replicas.values().forEach(replica -> replica.lastPublishMs = 0);
    sentinels.values().forEach(other -> other.lastPublishMs = 0);
    replicas.values().forEach(Instance::step);
    sentinels.values().forEach(Instance::step);
  }

  /**
   * Takes the group up anew under {@code newAddress}, with the replicas at {@code addresses}; what
   * the other Sentinels are stays known.
   */
  public void restart(Address newAddress, List<Address> addresses) {
    MonitoredReplica successor = findReplica(newAddress);
    boolean wasPromoted = successor != null && successor.isPromoted();
    if (!sentinel.names().areSame(newAddress, currentAddress())) {
      inSync.inherit();
    }
    replicas.values().forEach(Instance::release);
    replicas.clear();
    link.release(this);
    address = newAddress;
    runId = null;
    subjectivelyDown = false;
    subjectivelyDownSinceMs = 0;
    scriptKillSent = false;
    objectivelyDown = false;
    objectivelyDownSinceMs = 0;
    rebooting = false;
    unfit.reset();

    info = null;
    infoRefreshMs = 0;
    reportedPrimary = true;
    reportedSuccessor = null;
    long nowMs = sentinel.nowMs();
    roleReportedSinceMs = nowMs;
    watchedSinceMs = nowMs;
    lastPublishMs = 0;
    forgetInfoRequests();
    failover.reset(nowMs);
    sentinels.values().forEach(other -> other.saysPrimaryDown = false);
    connectLink();
    if (wasPromoted && successor.subjectivelyDown) {
      // It does not get another down-after for having a new role.
      link.lastAvailableMs = successor.link.lastAvailableMs;
      link.activePingMs = successor.link.activePingMs;
    }
    for (Address replica : addresses) {
      sentinel.events().notice("+slave", addReplica(replica), "");
    }
  }

  /** Starts this group and all that was known of it from the configuration. */
  public void startAll() {

    start();
    replicas.values().forEach(Instance::start);
    sentinels.values().forEach(Instance::start);
  }

  /** Drops the links to the primary and its replicas: what to log in with has changed. */
  public void reconnect() {
    link.drop();
    step();
    for (MonitoredReplica replica : replicas.values()) {
      replica.link.drop();
      replica.step();
    }
  }

  /** Drops the links to the other Sentinels, whose credentials have changed. */
  public void reconnectSentinels() {
    for (OtherSentinel other : sentinels.values()) {
      other.link.drop();
      other.step();
    }
  }

  /** True if enough Sentinels for an election can be reached. */
  public boolean canElect() {
    return sentinels.values().stream().filter(OtherSentinel::isReachable).count() + 1
        >= votesNeeded();
  }

  /** Votes needed to lead: the majority of all known Sentinels, and at least the quorum. */
  public int votesNeeded() {
    int voters = sentinels.size() + 1;
    return Math.max(voters / 2 + 1, options.quorum());
  }

  @Override
  public void release() {
    super.release();
    formerPrimaries.clear();
    replicas.values().forEach(Instance::release);
    sentinels.values().forEach(Instance::release);
  }

  @Override
  void appendDownFlags(StringBuilder flags) {
    appendFlag(flags, objectivelyDown, "o_down");
  }

  @Override
  void appendRoleFlags(StringBuilder flags) {
    appendFlag(flags, failover.inProgress(), "failover_in_progress");
    appendFlag(flags, failover.isForced(), "force_failover");
  }
}
