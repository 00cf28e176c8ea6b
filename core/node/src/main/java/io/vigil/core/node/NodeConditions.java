package io.vigil.core.node;

import io.vigil.core.base.Arguments;
import io.vigil.core.cluster.ownership.Routing;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.eviction.MemoryAdmission;
import io.vigil.core.eviction.SnapshotThrottle;
import io.vigil.core.execution.Conditions;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.replication.Role;
import io.vigil.core.role.ServiceState;
import io.vigil.core.script.ScriptSlots;
import io.vigil.core.session.Exclusive;
import io.vigil.core.session.Session;
import io.vigil.core.shards.guard.SlotGuard;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Obstacle;
import io.vigil.core.spec.Refusal;

/** What the guards ask, answered by the parts of a server. */
final class NodeConditions implements Conditions {
  private final Exclusive exclusive;
  private final LoadState loading;
  private Role role;
  private ServiceState service;
  private Eviction eviction;
  private SnapshotThrottle throttle;
  private MemoryAdmission admission;
  private boolean lackedMemory;

  /** Null where this node is in no cluster. */
  private Routing routing;

  /** Null without {@code vigil-shards}. */
  private SlotGuard guard;

  NodeConditions(Exclusive exclusive, LoadState loading) {
    this.exclusive = exclusive;
    this.loading = loading;
  }

  /** Binds the parts that are made later, since they need the command table. */
  void bind(Node node, MemoryAdmission memoryAdmission) {
    role = node.role();
    service = node.replication.service;
    eviction = node.eviction;
    throttle = node.throttle;
    admission = memoryAdmission;
  }

  /** This node is one of a cluster. */
  void routing(Routing value) {
    routing = value;
  }

  void guard(SlotGuard value) {
    guard = value;
  }

  @Override
  public Refusal misplacement(Invocation in, long flags) {
    return routing != null ? routing.judge(in, flags) : guard == null ? null : guard.check(in);
  }

  @Override
  public Refusal misplacedRetry(Invocation in) {
    return guard == null ? null : guard.recheck(in);
  }

  @Override
  public ScriptSlots slotsOf(Invocation in, boolean anySlots) {
    if (guard != null && !in.origin().mustObey()) {
      return guard.slotsOf(in);
    }
    boolean free = routing == null || in.origin().mustObey();
    return free ? ScriptSlots.ANY : routing.slotsOf(in, anySlots);
  }

  @Override
  public boolean isLoading() {
    return service.isLoading();
  }

  @Override
  public boolean hasJustBegunToLoad() {
    return loading.isYoung();
  }

  @Override
  public boolean isLoadingBeside() {
    return loading.isAsync();
  }

  @Override
  public boolean lacksMemory() {
    lackedMemory = eviction.lacksMemory();
    return lackedMemory;
  }

  @Override
  public boolean isOutOfMemory() {
    return !eviction.canFree() && eviction.lacksMemory();
  }

  @Override
  public boolean lackedMemory() {
    return lackedMemory;
  }

  @Override
  public long entryBytes(Command command, Arguments arguments, int database) {
    return admission.entryBytes(command, arguments, database);
  }

  @Override
  public boolean isOccupied() {
    return exclusive.isActive();
  }

  @Override
  public String busyError() {
    return exclusive.busyError();
  }

  @Override
  public boolean isFull(Invocation in) {
    return admission.isFull(in);
  }

  @Override
  public boolean hasAmpleRoom(Arguments arguments, boolean writes) {
    return admission.hasAmpleRoom(arguments, writes);
  }

  @Override
  public Refusal reserveMemory(Invocation in, long flags) {
    return admission.check(in, flags);
  }

  @Override
  public boolean isSnapshotFull() {
    return throttle.isFull();
  }

  @Override
  public Obstacle.Source obstacles() {
    return service;
  }

  @Override
  public boolean pausesReadsInHandOver() {
    return service.pausesReadsInHandOver();
  }

  @Override
  public boolean awaitsQuorum() {
    return service.lacksQuorum();
  }

  @Override
  public Refusal quorumRefusal(Session session) {
    return service.quorumRefusal(session);
  }

  @Override
  public boolean isBehindReplica() {
    return service.isBehindReplica();
  }

  @Override
  public boolean lacksLease() {
    return service.lacksLease();
  }

  @Override
  public String primaryAddress() {
    return role.isReplica() ? role.primary().toString() : null;
  }

  @Override
  public boolean isStale() {
    return service.isStale();
  }

  @Override
  public boolean awaitsFirstSync() {
    return service.awaitsFirstSync();
  }

  @Override
  public boolean replacesCopiedFile() {
    return service.replacesCopiedFile();
  }

  @Override
  public Refusal importRefusal(Session session) {
    return service.importRefusal(session);
  }
}
