package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.replication.Standby;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The Sentinels, the cluster or a group, which know where the data nodes are and nominate a
 * primary. Every difference between them is a method here.
 */
public interface Manager {
  /** The other data nodes that may belong to this group. */
  List<Address> peers();

  /** False if {@link #peers} can be incomplete, so that nodes which connect count as peers too. */
  boolean knowsAllPeers();

  /** This node's {@link View.Voter#name}, or empty while that is unknown. */
  String ownName();

  /** Where to reach the voter of this name, or null if {@link #peers} is all there is to try. */
  default Address addressOf(String name) {
    return Address.parse(name);
  }

  /** False if the manager itself makes replicas follow a new primary, and FOLLOW is not used. */
  boolean needsAnnouncements();

  /**
   * The reply to a client while this primary cannot serve. After an {@link Refusal.Kind#ERROR} the
   * client is disconnected, so that it looks for the primary again.
   */
  Refusal refusal(String reason);

  /** Creates the handler of REPLCONF PEERS and NOMINATE for {@code node}. */
  Consumer<Invocation> requestHandler(Consensus node);

  /** This node's cluster node id, or empty under Sentinel. */
  String nodeId();

  /** See {@link Status#origin}. */
  String origin();

  /** The address under which others reach this node, or null if that is unknown. */
  Address ownAddress();

  /** False for an empty cluster primary, which may be about to become a replica. */
  default boolean needsGroup() {
    return true;
  }

  /**
   * Why this primary may not form a new group yet.
   *
   * @param requested whether the operator has switched the running node to strong mode
   */
  Optional<Objection> objectionToForming(boolean requested);

  /** True if it knows of a group that this node may have forgotten. */
  default boolean remembersGroup() {
    return false;
  }

  /** False while something under way depends on strong mode. */
  boolean mayDissolve();

  /** True if clients are being sent to this node. */
  boolean namesThisNode();

  /** True if the operator has taken the voter of this name out of the group. */
  default boolean hasLeft(String name) {
    return false;
  }

  /**
   * True if the view is the only record of who belongs to the group. Silence then does not shrink
   * it, and CONSISTENCY REMOVE also keeps a running node out.
   */
  default boolean keepsMembersInView() {
    return false;
  }

  /** {@link View#slots} for a group that is formed or forced now. */
  default String initialSlots() {
    return "";
  }

  /** For CONSISTENCY ACCEPT-LOSS, unless the manager adopts whichever node leads the last epoch. */
  default void takeOver() {}

  /** The view, its commit or this node's leadership may have changed. */
  default void review() {}

  // ---- for a manager inside the data nodes; the defaults suit one outside

  /** True if Raft's election timer replaces nominations from outside. */
  default boolean nominatesItself() {
    return false;
  }

  /** True if heartbeats show no primary, which they do long before a replication link times out. */
  default boolean missesPrimary() {
    return false;
  }

  /** The pre-vote: why a node that has nominated itself must not request votes now. */
  default Optional<Objection> objectionToStanding() {
    return Optional.empty();
  }

  /** How often each peer is asked for its status; 0 if only when an election needs it. */
  default long heartbeatMs() {
    return 0;
  }

  /** The silence after which a node counts as failed. */
  default long timeoutMs() {
    return 0;
  }

  /** True if another voter, of this id, has announced its shutdown. */
  default boolean isShuttingDown(String id) {
    return false;
  }

  /** True if this node is a {@linkplain Status#WITNESS witness}. */
  default boolean isWitness() {
    return false;
  }

  /** For how long the sender of this heartbeat may be silent before it counts as failed. */
  default long patienceMs(Status peer) {
    return 0;
  }

  /** {@link Status#WITHHOLDS} and {@link Status#SERVING}, as far as they apply. */
  default String flags() {
    return "";
  }

  /** This node's status as it is sent to a peer; {@code asker} is null in a request. */
  default Status annotate(Status own, Status asker) {
    return own;
  }

  /** A peer has sent its status. False if it must not get a vote. */
  default boolean askedBy(Status peer, Session session) {
    return true;
  }

  /** A peer has sent a heartbeat that this node cannot answer yet. */
  default void askedWhileLoading(Status peer) {}

  /** True if that node of another group has or elects a primary for this node's clients. */
  default boolean competesWith(Status peer) {
    return peer.has(Status.LEADING) || peer.has(Status.REQUESTING);
  }

  /** True if that node lists other members, so that its majority need not overlap this one's. */
  default boolean hasOtherList(Status peer) {
    return false;
  }

  /** A peer has replied. False if this node must neither copy from it nor count it. */
  default boolean replied(Address from, Status reply) {
    return true;
  }

  /** Why that node must not replicate from this one. */
  default Optional<Objection> objectionTo(Status replica) {
    return Optional.empty();
  }

  /** True if this node must not contact the voters that its view names. */
  default boolean isApart() {
    return false;
  }

  /** The view with which this node, having won an election, begins its epoch. */
  default View relocated(View view) {
    return view;
  }

  /** Runs before each step of {@link Consensus}; during a script it must not change the role. */
  default void step(boolean mayAct) {}

  /** True if the last step has found all in order, and has left nothing under way. */
  default boolean isSettled() {
    return false;
  }

  /** False if this node's own state calls for steps. Each tick asks, so it must be cheap. */
  default boolean isQuiet() {
    return false;
  }

  /** True if routine work waits for a step; see {@link SteadyState}. */
  default boolean isStepDue() {
    return true;
  }

  /** Runs in place of a skipped {@link #step}. */
  default void stepSkipped() {}

  /** The peer there has renewed the status that {@link #replied} has accepted last. */
  default void renewed(Address from, Renewal renewal) {}

  /** This node has won an election. Its clients are still connected. */
  default void elected() {}

  /** Cancels the timers. */
  default void stop() {}

  /** This node's {@code vigil-group-site}, or empty. */
  default String site() {
    return "";
  }

  /** About a peer that begins to replicate. It is consulted only while that is in another site. */
  default Standby standby(Status peer) {
    return Standby.NONE;
  }

  /** The site that a peer reports, or empty. */
  default String siteOf(Status peer) {
    return "";
  }

  /** Runs CONSISTENCY SWITCH. */
  default void switchSite(Invocation in, String site, boolean force) {
    throw new CommandError("ERR This node has no vigil-group");
  }

  /** On the primary: false for a voter that is known to be far behind. */
  default boolean keepsUp(String id) {
    return true;
  }

  /** True if this node's site serves, and cannot tell whether the other has been promoted. */
  default boolean mayOverruleOtherSite() {
    return false;
  }
}
