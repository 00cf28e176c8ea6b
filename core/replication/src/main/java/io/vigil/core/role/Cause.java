package io.vigil.core.role;

import static io.vigil.core.role.Cause.Step.ACCEPT_DATA;
import static io.vigil.core.role.Cause.Step.ACCEPT_LOSS;
import static io.vigil.core.role.Cause.Step.AWAIT_WRITABLE;
import static io.vigil.core.role.Cause.Step.CANCEL_RESTORE;
import static io.vigil.core.role.Cause.Step.CLOSE_BLOCKED;
import static io.vigil.core.role.Cause.Step.CLOSE_SENTINELS;
import static io.vigil.core.role.Cause.Step.END_HAND_OVER;
import static io.vigil.core.role.Cause.Step.FINISH_HAND_OVER;
import static io.vigil.core.role.Cause.Step.FINISH_ORDER;
import static io.vigil.core.role.Cause.Step.KEEP_RECORD;
import static io.vigil.core.role.Cause.Step.LIFT_FENCE;
import static io.vigil.core.role.Cause.Step.ONLY_IF_WATCHED;
import static io.vigil.core.role.Cause.Step.PAUSE_WRITERS;
import static io.vigil.core.role.Cause.Step.RECORD_ROLE;
import static io.vigil.core.role.Cause.Step.REDIAL;
import static io.vigil.core.role.Cause.Step.RELEASE_CLIENTS;
import static io.vigil.core.role.Cause.Step.RESUME_WRITERS;
import static io.vigil.core.role.NodeRole.State.CATCHING_UP;
import static io.vigil.core.role.NodeRole.State.FETCHING;
import static io.vigil.core.role.NodeRole.State.HANDING_OVER;
import static io.vigil.core.role.NodeRole.State.PRIMARY;
import static io.vigil.core.role.NodeRole.State.REPLICA;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Why a role changes: the state that it leads to, and the steps that go with it. */
public enum Cause {
  OPERATOR_REPLICAOF(REPLICA, CANCEL_RESTORE, LIFT_FENCE, ACCEPT_DATA),
  OPERATOR_PROMOTION(PRIMARY, ACCEPT_LOSS, RECORD_ROLE),

  SENTINEL_REPLICAOF(REPLICA, END_HAND_OVER, CLOSE_BLOCKED, LIFT_FENCE, FINISH_ORDER),
  SENTINEL_CATCH_UP(CATCHING_UP, REDIAL, END_HAND_OVER, CLOSE_BLOCKED),
  SENTINEL_PROMOTION(PRIMARY, END_HAND_OVER, LIFT_FENCE, FINISH_ORDER),

  /** FAILOVER, at the old primary. */
  HAND_OVER(HANDING_OVER, PAUSE_WRITERS, ONLY_IF_WATCHED, KEEP_RECORD),
  HAND_OVER_ABORTED(PRIMARY, RESUME_WRITERS, KEEP_RECORD),

  /** PSYNC FAILOVER, at the successor. */
  TAKE_OVER(PRIMARY, END_HAND_OVER, RELEASE_CLIENTS, ONLY_IF_WATCHED, RECORD_ROLE),

  /** A candidate in strong mode fetches what a voter has, or returns to its former primary. */
  ELECTION_REPLICAOF(REPLICA, END_HAND_OVER, CLOSE_BLOCKED),
  ELECTION_PROMOTION(PRIMARY, END_HAND_OVER),

  /** A replica hears of the winner of an election. */
  NEW_WINNER(REPLICA, END_HAND_OVER, CLOSE_BLOCKED, RELEASE_CLIENTS),

  /** So does a primary that has not served in this run. */
  NEVER_ELECTED(REPLICA, END_HAND_OVER, CLOSE_BLOCKED, RELEASE_CLIENTS, CLOSE_SENTINELS),

  /** So does a primary that has. */
  DEPOSED(REPLICA, END_HAND_OVER, PAUSE_WRITERS, FINISH_HAND_OVER),

  /** The cluster, or a program that embeds the node, names the primary or has it dialled again. */
  MANAGER_REPLICAOF(REPLICA, REDIAL),
  CLUSTER_PROMOTION(PRIMARY, AWAIT_WRITABLE),

  /** A restarted primary without a manager gets back what it has lost. */
  FETCH(FETCHING, REDIAL, CLOSE_BLOCKED, KEEP_RECORD),

  /** The node has done so, or started as a replica from an outdated configuration. */
  RESTART(PRIMARY, KEEP_RECORD),

  /** The node holds a restored backup that its primary lacks. */
  RESTORE(PRIMARY, RELEASE_CLIENTS, CLOSE_SENTINELS);

  /** In the order in which {@link NodeRole} takes them. */
  enum Step {
    // First, whether or not anything changes.
    CANCEL_RESTORE,
    ACCEPT_LOSS,

    // Before a change.
    END_HAND_OVER,
    PAUSE_WRITERS,
    CLOSE_BLOCKED,

    // Last, whether or not anything has changed.
    LIFT_FENCE,
    /** The primary's data are wanted, whatever they are. */
    ACCEPT_DATA,
    FINISH_ORDER,
    FINISH_HAND_OVER,
    RELEASE_CLIENTS,
    RESUME_WRITERS,
    AWAIT_WRITABLE,
    CLOSE_SENTINELS,

    // Modifiers.
    /** The same primary counts as a change. */
    REDIAL,
    /** The new role enters the {@link RoleRecord}, which other changes end. */
    RECORD_ROLE,
    /** The change is temporary, and leaves that record alone. */
    KEEP_RECORD,
    /** Clients are paused or released only if a Sentinel or their group can direct them. */
    ONLY_IF_WATCHED
  }

  private final NodeRole.State target;
  private final Set<Step> steps = EnumSet.noneOf(Step.class);

  Cause(NodeRole.State target, Step... steps) {
    this.target = target;
    this.steps.addAll(List.of(steps));
  }

  NodeRole.State target() {
    return target;
  }

  boolean has(Step step) {
    return steps.contains(step);
  }
}
