package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.replication.Role;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.role.Cause.Step;

/**
 * Holds the node's role and has its only transition. The {@link Cause} says which state follows and
 * what else happens. Whether a primary may serve is a separate question, for {@link ServiceState}.
 */
public final class NodeRole implements Role {
  enum State {
    PRIMARY,
    /** A former primary has asked its successor to take over, and leads again if that refuses. */
    HANDING_OVER,
    REPLICA,
    /** It follows a peer only until a Sentinel's next order, which finishes the change. */
    CATCHING_UP,
    /** A restarted primary follows its own replica until it has the data that it has lost. */
    FETCHING
  }

  private final Replication node;
  private State state = State.PRIMARY;
  private Address primary;
  private Runnable listener = () -> {};
  private Runnable confirmed = () -> {};

  NodeRole(Replication node) {
    this.node = node;
  }

  /** Binds the layers above; {@code action} runs within each change. */
  public void onChange(Runnable action) {
    listener = action;
  }

  /** {@code action} runs when the primary has accepted PSYNC, before its stream is applied. */
  public void onPrimaryConfirmed(Runnable action) {
    confirmed = action;
  }

  void primaryConfirmed() {
    confirmed.run();
  }

  /** True while {@link #primary} names a successor that has not taken over yet. */
  public boolean isHandingOver() {
    return state == State.HANDING_OVER;
  }

  /** True while {@link #primary} names the replica from which this primary fetches its data. */
  public boolean isFetching() {
    return state == State.FETCHING;
  }

  @Override
  public boolean isReplica() {
    return state != State.PRIMARY;
  }

  @Override
  public Address primary() {
    return primary;
  }

  boolean follows(Address other) {
    return isReplica()
        && !isFetching()
        && primary.host().equalsIgnoreCase(other.host())
        && primary.port() == other.port();
  }

  /** Sets the role that the node starts in, before its data are loaded. */
  public void startAsReplica(Address source) {
    Invariant.check(node.restart.isLoading(), "the initial role is set after the start");
    enter(State.REPLICA, source);
    node.replica.configured();
  }

  /** Becomes a replica; false if it already follows that primary. Its data stay until a sync. */
  public boolean follow(Cause cause, Address source) {
    Invariant.check(cause.target() != State.PRIMARY, "a promotion names a primary");
    return transition(cause, source, 0);
  }

  /** Becomes the primary in an epoch of at least {@code leastEpoch}; false if it is one. */
  public boolean lead(Cause cause, long leastEpoch) {
    Invariant.check(cause.target() == State.PRIMARY, "a demotion names no primary");
    return transition(cause, null, leastEpoch);
  }

  /** An election has named this primary again: its replicas reconnect to learn the epoch. */
  void renewEpoch(long leastEpoch) {
    node.lineage.promoted(leastEpoch);
    node.primary.disconnectAll("the epoch has changed");
  }

  /** The hand-over is no longer this node's to take back. */
  void settle() {
    state = state == State.HANDING_OVER ? State.REPLICA : state;
  }

  private boolean transition(Cause cause, Address source, long leastEpoch) {
    boolean leads = cause.target() == State.PRIMARY;
    boolean changes = leads ? isReplica() : cause.has(Step.REDIAL) || !follows(source);
    boolean unfinished = state == State.CATCHING_UP && !leads;
    boolean ordered = cause.has(Step.ACCEPT_LOSS) && (changes || node.restart.isBehind());
    if (cause.has(Step.CANCEL_RESTORE)) {
      node.takeover.cancel();
    }
    if (cause.has(Step.ACCEPT_LOSS)) {
      node.restart.acceptLoss();
    }
    if (changes) {
      prepare(cause);
      long offset = node.stream.offset();
      long epoch = node.lineage.epoch();
      boolean hadView = node.consensus().view().isActive();
      if (leads) {
        becomePrimary(leastEpoch);
      } else {
        becomeReplica(cause.target(), source);
      }
      Invariant.check(node.stream.offset() >= offset, "a role change has set the offset back");
      // An asynchronous primary leaves the strong group whose epochs it has only overheard.
      boolean leftGroup = hadView && !node.consensus().view().isActive();
      Invariant.check(
          leftGroup || node.lineage.epoch() >= epoch, "a role change has set the epoch back");
      updateRecord(cause);

    } else if (unfinished && cause.has(Step.FINISH_ORDER)) {
      state = State.REPLICA;
    }
    if (ordered) {
      node.inSync.promotedByOperator();
    }
    finish(cause, changes || unfinished);
    checkInvariants();
    return changes;
  }

  private void updateRecord(Cause cause) {
    if (cause.has(Step.RECORD_ROLE)) {
      node.roleRecord.save(cause == Cause.OPERATOR_PROMOTION);
    } else if (!cause.has(Step.KEEP_RECORD)) {
      node.roleRecord.clear();
    }
  }

  private void prepare(Cause cause) {
    if (cause.has(Step.END_HAND_OVER)) {
      node.handOver.overrule();
    }
    if (cause.has(Step.PAUSE_WRITERS) && movesClients(cause)) {
      node.roleSwitch.handOverBegins();
    }
    if (cause.has(Step.CLOSE_BLOCKED)) {
      node.roleSwitch.closeBlocked();
    }
  }

  private void becomeReplica(State next, Address source) {
    boolean wasPrimary = !isReplica();
    node.replica.detach("REPLICAOF");
    enter(next, source);
    if (wasPrimary) {
      node.fitness.reset();
      node.replica.demoted();
      node.copied.demoted();
      node.restart.restoreLoadedId();
    }
    node.restart.roleChanged();
    announce();
    node.replica.attach();
  }

  private void becomePrimary(long leastEpoch) {
    node.replica.detach("REPLICAOF NO ONE");
    enter(State.PRIMARY, null);
    // In strong mode the history changes hands only when the node has been elected.
    node.replica.promoted(!node.safeguards().electsPrimary(), leastEpoch);
    node.fence.lift();
    announce();
  }

  private void enter(State next, Address source) {
    state = next;
    primary = source;
    node.propagation.primary(next == State.PRIMARY);
  }

  private void announce() {
    node.lease.roleChanged();
    node.gate.abandon("the role changed before its writes were acknowledged");
    node.inSync.begin();
    node.stall.end();
    listener.run();
    node.consensus().roleChanged();
  }

  private void finish(Cause cause, boolean changed) {
    RoleSwitch clients = node.roleSwitch;
    if (cause.has(Step.LIFT_FENCE)) {
      node.fence.lift();
    }
    if (cause.has(Step.ACCEPT_DATA)) {
      node.replica.acceptAnyData();
    }
    if (cause.has(Step.FINISH_ORDER)) {
      clients.ordered(changed);
    }
    if (cause.has(Step.FINISH_HAND_OVER)) {
      clients.handedOver(false);
    }
    if (cause.has(Step.RELEASE_CLIENTS) && movesClients(cause)) {
      clients.switched();
    }
    if (cause.has(Step.RESUME_WRITERS)) {
      clients.cancel();
    }
    if (cause.has(Step.AWAIT_WRITABLE)) {
      clients.promoted();
    }
    if (cause.has(Step.CLOSE_SENTINELS)) {
      clients.closeSentinels();
    }
  }

  private boolean movesClients(Cause cause) {
    return !cause.has(Step.ONLY_IF_WATCHED) || node.entry.hasGroup() || node.lineage.isWatched();
  }

  private void checkInvariants() {
    Invariant.check(
        isReplica() == (primary != null), "the role and the primary's address disagree");
    Invariant.check(
        isReplica() == (node.replica.state() != ReplicaSide.LinkState.NONE),
        "the role and the replication link disagree");
    Invariant.check(isReplica() != node.propagation.isPrimary(), "two sources feed the stream");
    Invariant.check(
        !isReplica() || node.consensus().leadership() == null, "a replica leads an epoch");
    Invariant.check(isReplica() || !node.replica.isSuspended(), "a primary is fenced");
  }
}
