package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.RecoveryVerdict.Plan;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.session.Session;
import java.util.List;
import java.util.Optional;

/**
 * What a group's {@link Manager} may see and do of {@link Consensus}, beyond its public methods.
 */
public final class Controls {
  private final Consensus node;

  public Controls(Consensus node) {
    this.node = node;
  }

  /** False while the data are loading, and after the end. */
  public boolean isRunning() {
    return node.isRunning();
  }

  /** This node's voter id. */
  public String id() {
    return node.id();
  }

  public Status status() {
    return node.status();
  }

  /** True if the process with this run id loads its files at the address of a peer. */
  public boolean isLoading(String runId) {
    return node.peers.isLoading(runId);
  }

  /** The epoch that this node had promised in its last run. Reads a file. */
  public long savedPromise() {
    return VoterState.savedPromise(node.env, node.storage.voterFile());
  }

  /** True if this node belonged to a group in its last run. Reads a file. */
  public boolean hasSavedGroup() {
    return VoterState.hasSavedGroup(node.env, node.storage.voterFile());
  }

  /** True if data at that position have all that this node's last run acknowledged. Reads files. */
  public boolean keepsVote(String storedView, long offset) {
    View view = View.parse(storedView);
    if (view == null) {
      return false;
    }
    VoterState trial = new VoterState(node.env, node.storage, () -> view, true);
    trial.load(view, new LogPosition(view.epoch(), offset), false);
    return !trial.id().isEmpty();
  }

  /** A node of this group that refuses this one's login has proved that it is in that epoch. */
  public void heardOfEpoch(long epoch) {
    node.forced.heard(epoch);
  }

  public List<Contact> contacts() {
    return node.peers.contacts();
  }

  /** A peer has sent a heartbeat on this session. */
  public void askedBy(Status peer, Session session) {
    if (!peer.note().isEmpty()) {
      session.connection().whileBusy(Peers.BUSY_SIGNAL);
    }
    node.peers.askedBy(peer);
  }

  /** See {@link Consensus#leftMs}. */
  public long leftMs(long timeoutMs, long sinceMs) {
    return node.leftMs(timeoutMs, sinceMs);
  }

  /** When the node of this id last signalled that it is busy; long ago if it never has. */
  public long busyMs(String id) {
    return node.peers.busyMs(id);
  }

  /** True if only the return of other nodes, or CONSISTENCY ACCEPT-LOSS, can restore service. */
  public boolean lacksMajority() {
    return node.view().isActive()
        && !node.manager.isApart()
        && !node.peers.anyRefuses()
        && (node.forced.overruleView()
            ? node.peers.furthestAhead() == null
            : !node.view().hasMajority(node::canVote))
        && !node.recovery.isWaiting();
  }

  /** The nodes whose votes a {@link Recovery} needs; empty unless this node may stand for one. */
  public List<String> recoverers() {
    return node.recovery.plan() instanceof Plan plan ? plan.participants() : List.of();
  }

  /** Why no node is elected although a majority may reply. */
  public Optional<Objection> recoveryObstacle() {
    if (node.recovery.isWaiting()) {
      return Optional.of(node.recovery.absent());
    }
    if (node.forced.overruleView()) {
      String explanation = node.forced.explanation();
      return Optional.of(() -> explanation);
    }
    boolean damaged = node.log.isDamaged() || node.peers.any(peer -> peer.has(Status.DAMAGED));
    return damaged
            && node.view().hasMajority(node::replies)
            && !node.view().hasMajority(node::canVote)
        ? Optional.of(
            () ->
                "files that were set aside as damaged may hold writes that no running node has."
                    + " Repair them, or restore a backup")
        : Optional.empty();
  }

  /** True if all nodes reply, and remember a group of which none has a view any more. */
  public boolean hasLostEveryCopy() {
    return !node.view().isActive()
        && node.lacksMajority()
        && node.peers.silent().isEmpty()
        && !node.peers.any(peer -> peer.has(Status.ACTIVE) && !peer.has(Status.WITNESS));
  }

  /** The group that this node is in, or was in before it lost its data; empty if none. */
  public String rememberedGroup() {
    // Data keep the empty view of a strong group that has returned to asynchronous replication.
    boolean ended = !node.view().isActive() && !node.view().group().isEmpty();
    return ended ? "" : node.voter.group();
  }

  /** The id of the other node that has this node's vote and may still win; empty if none. */
  public String pendingVote() {
    return node.ballot.isPendingForRival() ? node.ballot.votedFor() : "";
  }

  /** When this node last voted, for itself or another. */
  public long votedMs() {
    return node.ballot.savedMs();
  }

  /** True if this node is nominated or requests votes. */
  public boolean isElecting() {
    return node.isElecting();
  }

  /** How long saving a vote has lately taken. */
  public long voteSaveMs() {
    return Math.max(node.ballot.recentSaveMs(), node.voter.saveMs());
  }

  /** How long a candidate of this rank leaves to those before it. */
  public long turnMs(int rank) {
    return rank == 0 ? 0 : node.timing.turnMs(node.random(), rank);
  }

  /** Replicates from the primary that has sent this status, unless this node already does. */
  public void follow(Status primary, Address address) {
    node.learnOfGroup(primary);
    node.follow(primary, address);
  }

  /** Connects and authenticates to another node of the group. */
  public RespLink connect(Address peer, LinkPolicy policy, RespLink.Events events) {
    return node.log.connect(peer, policy, events);
  }

  /** Has the voter with that id send {@code text} back; any other node replies with its status. */
  public void echo(RespLink link, String id, String text, RespLink.ReplyHandler handler) {
    String status = node.manager.annotate(node.status(), null).encode();
    link.send(handler, "REPLCONF", "VOTER", status, "ECHO", id, "TEXT", text);
  }

  /** True if this node takes part in commits, and has yet to store its log up to that offset. */
  public boolean owesAcknowledgement(long offset) {
    return node.leadership() != null
        ? node.leadership().acknowledgedOffset(id()) < offset
        : node.handshakes().isVoting() && node.handshakes().acknowledgedOffset() < offset;
  }

  /** Where this node saves its votes; null if it takes part without a disk. */
  public String voterFile() {
    return node.voter.hasNoFile() ? null : node.storage.voterFile();
  }

  public void stepDown(String reason) {
    node.stepDown(reason);
    node.refresh();
  }

  /** False during a script. */
  public boolean mayChangeRole() {
    return !node.log.isBusy();
  }

  /** Stops leading or replicating. */
  public void detach(String reason) {
    stepDown(reason);
    if (node.log.source() != null) {
      node.changeSource(null);
    }
  }

  /** Gives up this node's group and data for those of the primary that has sent this status. */
  public void joinFork(Status primary) {
    node.leave();
    node.log.disown();
    node.learnOfGroup(primary);
  }

  /** The furthest position that this run has acknowledged. */
  public LogPosition acknowledged() {
    return node.voter.acknowledged();
  }

  /** A peer remembers that this voter has acknowledged {@code position}. */
  public void recall(LogPosition position, Address witness) {
    if (node.voter.recall(position)) {
      node.env
          .log()
          .warning(
              "The files of this node have been rolled back: "
                  + witness
                  + " has seen it acknowledge later writes. It helps to elect no primary that lacks"
                  + " them.");
      stepDown("its files have been rolled back");
      node.log.reconnect();
      node.peers.promptAll();
    }
  }

  /** The status from that voter's replication handshake; null unless it replicates from here. */
  public Status replicating(String id) {
    AttachedReplica follower = node.leadership() == null ? null : node.leadership().follower(id);
    return follower != null && follower.link().isOpen() ? follower.status() : null;
  }

  /** Repeats the handshake with the primary, which learns this node's name from it. */
  public void renamed() {
    node.log.reconnect();
  }

  /** Begins a planned switch; only while {@link Consensus#isViewFinal}, and in no hand-over. */
  public void wantSite(String site) {
    View view = node.view();
    node.leadership().changeVoters(view.withSites(view.sites().wanting(site)));
  }
}
