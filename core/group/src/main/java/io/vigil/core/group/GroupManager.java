package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Manager;
import io.vigil.core.consensus.Objection;
import io.vigil.core.consensus.Renewal;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.env.IoError;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.replication.Standby;
import io.vigil.core.replication.replica.ReplicaSide.RefusedSync;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs a group's parts on each step of {@link Consensus}, and answers its questions. */
final class GroupManager implements Manager {
  private static final long MAX_HEARTBEAT_MS = 100;

  /** Ordinary elections and start-up races end before their state is worth a line. */
  private static final long LOG_AFTER_MS = 500;

  /** Advice that can lose data waits until the peers are not merely restarting. */
  private static final long ADVISE_AFTER_MS = 10_000;

  private static final long LOG_AGAIN_MS = 60_000;

  private static final String TLS_HINT =
      ". If the other nodes do not use TLS yet, undo this node's edit. First add a separate"
          + " tls-port on every node, and only then list those ports in vigil-group";

  private final Group group;
  private final ReleaseCheck releases;
  private Timer timer;
  private long dueMs = Long.MAX_VALUE;

  private String waitingFor = "";
  private long waitingSinceMs;
  private String logged = "";
  private long loggedMs;

  GroupManager(Group group) {
    this.group = group;
    this.releases = new ReleaseCheck(group);
  }

  @Override
  public void step(boolean mayAct) {
    long nowMs = group.nowMs();
    group.roster.refresh();
    group.clocks.step();
    group.roster.reportChanges();
    if (mayAct) {
      group.watch.requireMajority();
    }
    group.watch.observe();
    group.unlisted.step();
    group.formerAddresses.step();
    group.outside.step();
    group.copy.step();
    group.sites.step();
    group.health.step(mayAct);
    if (mayAct) {
      if (!group.donors.step()) {
        group.watch.follow();
      }
      group.siteSwitch.step();
      group.switchDriver.step();
      group.nomination.step();
      group.planned.step();
    }
    group.memory.step.run();
    logWaiting(nowMs);
    long untilMs = Math.min(heartbeatMs(), group.watch.leftMs());
    long wakeMs = Math.min(nowMs + untilMs, group.nomination.dueMs());
    wakeAt(wakeMs > nowMs ? wakeMs : nowMs + heartbeatMs(), nowMs);
  }

  /**
   * Sites measure their lag by the whole heartbeats, and a short timeout needs steps of its own.
   */
  @Override
  public boolean isSettled() {
    View view = group.view();
    return heartbeatMs() == Consensus.TICK_MS
        && site().isEmpty()
        && group.self() != null
        && group.primary() != null
        && group.consensus().isVoter()
        && !group.provenance.isApart()
        && !group.roster.any(peer -> !peer.isMember() || !view.contains(peer.id()))
        && group.clocks.isSettled()
        && group.health.isSettled()
        && group.planned.isSettled();
  }

  @Override
  public boolean isQuiet() {
    return !group.replication.service.isShuttingDown()
        && !group.planned.isUnderWay()
        && group.clocks.isQuiet()
        && group.health.isQuiet();
  }

  @Override
  public boolean isStepDue() {
    return group.health.isStepDue();
  }

  @Override
  public void stepSkipped() {
    group.copy.step();
    group.health.stepSkipped();
    group.memory.step.run();
    group.sharding.review.run();
  }

  @Override
  public void renewed(Address from, Renewal renewal) {
    group.roster.heard(from, renewal.offset());
    group.identities.renewed(from, renewal.acknowledged());
  }

  private void wakeAt(long wakeMs, long nowMs) {
    if (wakeMs - nowMs >= Consensus.TICK_MS) {
      Timer.cancelIfSet(timer); // The next tick comes first.
      dueMs = wakeMs;
    } else if (wakeMs < dueMs || dueMs <= nowMs) {
      Timer.cancelIfSet(timer);
      dueMs = wakeMs;
      timer = group.env.timers().schedule(wakeMs - nowMs, this::wake);
    }
  }

  private void wake() {
    dueMs = Math.min(dueMs, group.nowMs());
    group.consensus().stepSoon();
  }

  @Override
  public void stop() {
    group.health.stop();
    Timer.cancelIfSet(timer);
  }

  @Override
  public void elected() {
    group.watch.observe();
  }

  @Override
  public void review() {
    // A primary stops naming itself the moment that it steps down.
    if (group.consensus().leadership() != null || namesThisNode()) {
      group.watch.observe();
    }
    group.sharding.review.run();
  }

  /** See {@link Group#waitingFor}. */
  String waitingFor() {
    return obstacle() + (failsAtTls() ? TLS_HINT : "");
  }

  /** True if this node may be outside the group because it alone has moved to TLS. */
  private boolean failsAtTls() {
    return group.settings.tlsReplication.get()
        && group.consensus().leadership() == null
        && !group.consensus().handshakes().isVoting()
        && (group.formerAddresses.objection() != null
            || group.roster.any(peer -> peer.contact().dialError() == IoError.TLS));
  }

  private String obstacle() {
    Consensus consensus = group.consensus();
    if (!group.controls().isRunning()) {
      return "loading the dataset";
    }
    if (consensus.leadership() != null || group.controls().isElecting()) {
      return consensus.problem();
    }
    if (group.primary() != null && group.self() != null) {
      return consensus.handshakes().isVoting()
          ? ""
          : "synchronizing with " + group.primary() + syncHint();
    }
    if (group.formerAddresses.objection() != null) {
      return group.formerAddresses.objection().text();
    }
    Founders founders = group.founding.founders();
    FoundingVerdict setUp = group.self() == null ? founders.verdict() : founders.conflict();
    Optional<String> reason =
        setUp.objection().or(group.nomination::objection).map(Objection::text);
    return reason.orElseGet(() -> group.nomination.preVote().abstention(consensus.isVoter()).text);
  }

  private String syncHint() {
    return group.replication.replica.refusedSync() == RefusedSync.OTHER_GROUP
        ? ", which has started over without this node's data. To give them up, restart this node"
            + " with an empty data directory"
        : group.witness.hint() + group.sites.hint();
  }

  private void logWaiting(long nowMs) {
    boolean settled = group.primary() != null && group.self() != null && !failsAtTls();
    String reason = settled ? "" : waitingFor();
    if (!reason.equals(waitingFor)) {
      waitingFor = reason;
      waitingSinceMs = nowMs;
    }
    if (settled) {
      logged = "";
      return;
    }
    if (group.watch.isLooking() || nowMs - waitingSinceMs < LOG_AFTER_MS) {
      return;
    }
    String line = "This node has no primary: " + reason + ".";
    if (nowMs - waitingSinceMs >= ADVISE_AFTER_MS && group.sites.canForce()) {
      line += " If the other site is lost, run CONSISTENCY SWITCH " + site() + " FORCE here.";
    } else if (nowMs - waitingSinceMs >= ADVISE_AFTER_MS && group.witness.awaitsCurrentCopy()) {
      line +=
          " If its data are gone for good, run CONSISTENCY ACCEPT-LOSS on a remaining data node,"
              + " which gives those writes up.";
    } else if (nowMs - waitingSinceMs >= ADVISE_AFTER_MS && group.controls().lacksMajority()) {
      line +=
          " If the missing nodes are gone for good, run CONSISTENCY ACCEPT-LOSS on the node with"
              + " the newest data.";
    } else if (nowMs - waitingSinceMs >= ADVISE_AFTER_MS && group.controls().hasLostEveryCopy()) {
      line +=
          " No listed node has them. Restore a backup, or run CONSISTENCY ACCEPT-LOSS on a data"
              + " node to go on with the data that it has.";
    }
    if (!line.equals(logged) || nowMs - loggedMs >= LOG_AGAIN_MS) {
      logged = line;
      loggedMs = nowMs;
      group.log.warning(line);
    }
  }

  // ---- heartbeats

  Heartbeat heartbeat() {
    boolean inGroup = group.view().isActive();
    return new Heartbeat(
        group.runId,
        group.priority(),
        group.offset(),
        Math.max(group.fsyncMs.getAsLong(), group.controls().voteSaveMs()),
        group.founding.listDigest(),
        group.primary(),
        inGroup ? group.founding.history() : group.founding.ownData(),
        group.outside.address(),
        group.clocks.reading(),
        // The primary evicts for the smallest node, which a witness must never be taken for.
        group.settings.vigilGroupWitness.mayBeThisNode()
            ? MemoryLimits.NONE
            : group.memory.own.get(),
        group.sharding.line(),
        group.readPort(),
        site(),
        group.siteSwitch.requested(),
        group.health.vitals(),
        group.isAnnounced(),
        group.replication.service.isShuttingDown());
  }

  @Override
  public Status annotate(Status own, Status asker) {
    boolean ignores = asker != null && group.provenance.isBystander(asker);
    Status told = ignores ? own.without(Status.GIVES_WAY) : own;
    return told.withNote(heartbeat().encode(), group.identities.introduction(asker));
  }

  @Override
  public long heartbeatMs() {
    return Math.min(MAX_HEARTBEAT_MS, group.timeoutMs() / 5);
  }

  @Override
  public long timeoutMs() {
    return group.timeoutMs();
  }

  @Override
  public boolean isWitness() {
    return group.witness.isThisNode();
  }

  @Override
  public boolean isShuttingDown(String id) {
    return group.roster.any(peer -> peer.isShuttingDown() && peer.id().equals(id));
  }

  @Override
  public long patienceMs(Status peer) {
    return group.roster.patienceMs(group.roster.heartbeatOf(peer));
  }

  private boolean accepts(Status peer) {
    Heartbeat said = group.roster.heartbeatOf(peer);
    return said != null
        && group.founding.mayJoin(peer, said)
        && !group.provenance.isBystander(peer);
  }

  @Override
  public boolean competesWith(Status peer) {
    Heartbeat said = group.roster.heartbeatOf(peer);
    Introduction told = Introduction.of(peer);
    return said != null
        && (told == null || told.name().equals(group.name()))
        && group.provenance.mayBeFormerPeer(peer, said)
        && (said.primary() != null || Manager.super.competesWith(peer));
  }

  @Override
  public boolean hasOtherList(Status peer) {
    Heartbeat said = group.roster.heartbeatOf(peer);
    return said != null && !said.listDigest().equals(group.founding.listDigest());
  }

  @Override
  public boolean replied(Address from, Status reply) {
    group.roster.reported(from, reply);
    return releases.objectionTo(reply).isEmpty()
        && group.identities.replied(from, reply)
        && accepts(reply);
  }

  @Override
  public boolean askedBy(Status peer, Session session) {
    boolean admitted = objectionTo(peer).isEmpty();
    if (admitted) {
      group.provenance.askedBy(peer);
    }
    boolean accepted = admitted && accepts(peer);
    session.markGroupPeer();
    if (admitted) {
      group.callers.heard(peer, group.controls().id(), group.view(), group.nowMs());
      group.roster.askedBy(peer);
      group.exitNotice.askedBy(peer);
      group.founding.askedBy(peer);
    }
    if (accepted && session.identity().mayActAsSentinel()) {
      group.unlisted.askedBy(peer);
    }
    group.controls().askedBy(peer, session);
    return accepted;
  }

  @Override
  public boolean missesPrimary() {
    return group.primary() == null;
  }

  @Override
  public Optional<Objection> objectionTo(Status peer) {
    return releases
        .objectionTo(peer)
        .or(() -> group.identities.objectionTo(peer))
        .or(() -> group.witness.objectionTo(peer))
        .or(() -> group.sites.objectionTo(siteOf(peer)))
        .or(() -> group.sharding.objectionTo(peer));
  }

  @Override
  public void askedWhileLoading(Status peer) {
    group.hearsay.received(peer);
  }

  // ---- elections

  @Override
  public boolean nominatesItself() {
    return true;
  }

  @Override
  public String flags() {
    return (group.watch.withholdsVote() ? "" + Status.WITHHOLDS : "")
        + (group.consensus().isServing() ? Status.SERVING : "")
        + (group.health.isUnfitToLead() ? Status.UNFIT : "")
        + (group.siteSwitch.asksToOverrule() ? Status.OVERRULES : "")
        + (group.sickPrimary.hasAbdicated() ? Status.ABDICATED : "");
  }

  @Override
  public boolean isApart() {
    return group.provenance.isApart();
  }

  @Override
  public View relocated(View view) {
    return group.provenance.relocated(view);
  }

  @Override
  public Optional<Objection> objectionToStanding() {
    return group.nomination.isContested()
        ? Optional.of(() -> "another node is requesting votes")
        : group.nomination.objection();
  }

  @Override
  public Optional<Objection> objectionToForming(boolean requested) {
    return group.founding.founders().verdict().objection();
  }

  @Override
  public boolean namesThisNode() {
    return group.self() != null && group.self().equals(group.primary());
  }

  // ---- members

  @Override
  public boolean keepsUp(String id) {
    return group.health.keepsUp(id);
  }

  @Override
  public List<Address> peers() {
    return group.roster.addressesToDial();
  }

  @Override
  public boolean knowsAllPeers() {
    return true;
  }

  @Override
  public Address ownAddress() {
    return group.self();
  }

  @Override
  public String ownName() {
    return group.roster.selfName();
  }

  /** The listed address, so that the view keeps a DNS name rather than what it resolves to. */
  @Override
  public String nodeId() {
    return ownName();
  }

  @Override
  public boolean needsAnnouncements() {
    return false;
  }

  @Override
  public String origin() {
    return "";
  }

  @Override
  public boolean mayDissolve() {
    return false;
  }

  @Override
  public boolean keepsMembersInView() {
    return true;
  }

  // ---- sites

  @Override
  public String site() {
    return group.sites.own();
  }

  @Override
  public Standby standby(Status peer) {
    return new StandbyLink(group, peer.id(), group.roster.heartbeatOf(peer));
  }

  @Override
  public String siteOf(Status peer) {
    Heartbeat said = group.roster.heartbeatOf(peer);
    return said == null ? "" : said.site();
  }

  @Override
  public void switchSite(Invocation in, String site, boolean force) {
    group.siteSwitch.command(in, site, force);
  }

  @Override
  public boolean mayOverruleOtherSite() {
    return group.sites.stored().exist() && group.siteSwitch.mayOverrule(site());
  }

  // ---- clients

  @Override
  public Refusal refusal(String reason) {
    String waiting = waitingFor();
    return Refusal.error("MASTERDOWN " + (waiting.isEmpty() ? reason : "No primary: " + waiting));
  }

  @Override
  public Consumer<Invocation> requestHandler(Consensus node) {
    return in -> {
      throw new CommandError("ERR This node has vigil-group and takes no orders from Sentinels");
    };
  }
}
