package io.vigil.core.execution;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.script.ScriptConditions;
import io.vigil.core.script.ScriptSlots;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Obstacle;
import io.vigil.core.spec.Refusal;

/**
 * What the guards ask of the node before a command runs. The defaults are those of a healthy
 * primary; replication, persistence and memory give their own answers.
 */
public interface Conditions extends ScriptConditions {
  /** Why a command belongs to another node of a cluster, by its keys; null when it may run here. */
  default Refusal misplacement(Invocation in, long flags) {
    return null;
  }

  /** The same for a blocked command that is about to be served. */
  default Refusal misplacedRetry(Invocation in) {
    return null;
  }

  /** What a script may reach, by the slots of its keys. */
  @Override
  default ScriptSlots slotsOf(Invocation in, boolean anySlots) {
    return ScriptSlots.ANY;
  }

  /** A data file is being loaded and the data set is not complete. */
  default boolean isLoading() {
    return false;
  }

  /** The load has only begun, and may be over before anybody notices. */
  default boolean hasJustBegunToLoad() {
    return false;
  }

  /** A data set is being loaded beside the one that is served. */
  default boolean isLoadingBeside() {
    return false;
  }

  /** A script, or the like, has the core to itself. */
  default boolean isOccupied() {
    return false;
  }

  /** The error for commands while it runs too long; null while they wait for it. */
  default String busyError() {
    return null;
  }

  /**
   * More memory is in use than {@code maxmemory} allows, and no key may go: to be asked before
   * every command that is not part of a transaction or script. Lets keys go to find out.
   */
  default boolean lacksMemory() {
    return false;
  }

  /** True above {@code maxmemory} with no key left to evict. Evicts nothing. */
  default boolean isOutOfMemory() {
    return false;
  }

  /** What {@link #lacksMemory} was answered last: holds for the commands of a script. */
  @Override
  default boolean lackedMemory() {
    return false;
  }

  /** The open snapshot holds as much memory as it may. */
  default boolean isSnapshotFull() {
    return false;
  }

  /** The data have no room for the command, and eviction cannot make any. */
  default boolean isFull(Invocation in) {
    return false;
  }

  /** True only if neither {@link #isFull} nor {@link #reserveMemory} would stop a plain command. */
  default boolean hasAmpleRoom(Arguments arguments, boolean writes) {
    return true;
  }

  /** Null if the memory budget has room for the command; otherwise it waits or is refused. */
  default Refusal reserveMemory(Invocation in, long flags) {
    return null;
  }

  @Override
  default Obstacle.Source obstacles() {
    return obstacle -> false;
  }

  /** This primary restarted with less data than one of its replicas holds. */
  default boolean isBehindReplica() {
    return false;
  }

  /** This primary may have been replaced, so it serves neither writes nor reads. */
  default boolean lacksLease() {
    return false;
  }

  /** True if reads too must wait while the role changes hands. */
  default boolean pausesReadsInHandOver() {
    return false;
  }

  /** True while strong mode does not let this node serve data. */
  default boolean awaitsQuorum() {
    return false;
  }

  /** What a client gets meanwhile. */
  default Refusal quorumRefusal(Session session) {
    return null;
  }

  /** Host and port of the primary whose replica this node is, or null. */
  default String primaryAddress() {
    return null;
  }

  /** This node is a replica without its primary and must not serve old data. */
  @Override
  default boolean isStale() {
    return false;
  }

  /** It is stale only until its first sync has replaced a copied file. */
  default boolean replacesCopiedFile() {
    return false;
  }

  /** Why an import keeps this client from the data, or null. */
  default Refusal importRefusal(Session session) {
    return null;
  }
}
