package io.vigil.core.role;

import io.vigil.core.env.Timers.Timer;
import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.session.ClientPause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The replicas that a write waits for under {@code vigil-min-replicas-to-answer auto}: all that
 * could take over. The <em>managers</em>, which are the Sentinels or the cluster's other primaries,
 * promote only members of the published {@link InSyncSet}.
 *
 * <pre>
 *   OUTSIDE --keeps up--> MEMBER --late--> LEAVING --the managers have recorded that--> OUTSIDE
 *                           ^-----keeps up-----'
 * </pre>
 *
 * <p>Writes wait for a replica from before it is published as a member until after its removal is
 * recorded. So a primary that a partition has isolated acknowledges nothing, and one that has only
 * lost a replica pauses briefly.
 */
public final class InSyncReplicas {
  /** How long a write waits for a replica once another has it. */
  private static final long LATE_MS = 250;

  /** The same while no replica has it: without any member, there is no failover. */
  private static final long ALL_LATE_MS = 1_000;

  /** Waits are counted in ticks, so that a stall of this process makes no replica late. */
  private static final long TICK_MS = 50;

  private static final long IDLE_ACK_PERIOD_MS = 1_000;
  private static final long REPEAT_MS = 250;

  /** Managers that can be reached have replied by then. */
  private static final long STUCK_MS = 2_000;

  private static final long NEVER = Long.MIN_VALUE / 2;

  private enum State {
    OUTSIDE,
    MEMBER,
    LEAVING
  }

  private final class Follower {
    final String name;

    /** Its latest link, which may be closed; null for the replicas that have never attached. */
    Replica link;

    State state = State.OUTSIDE;
    long joinedAt;

    /** The first version of the set that lacks it. */
    long leftIn;

    /** The offset that it is to acknowledge next: as a member, or to show that it keeps up. */
    long owed;

    long lateMs;
    long probedMs = NEVER;

    Follower(String name) {
      this.name = name;
    }

    boolean has(long offset) {
      return link != null
          && link.acknowledgedOffset() >= offset
          && link.isOnline()
          && !link.takesFullSync()
          && node.stream.isActive();
    }
  }

  private final Replication node;
  private final List<Follower> followers = new ArrayList<>();
  private Runnable announce = () -> {};

  /** Null until the managers have said. */
  private Boolean managed;

  private boolean active;
  private InSyncSet published = InSyncSet.NONE;
  private long highestVersion;
  private long lastWrite;
  private long lastWriteMs = NEVER;
  private long roleChangedMs = NEVER;

  /** For how long some replica has been leaving. */
  private long leavingMs;

  private Timer timer;

  // Fields, because every command asks.

  /** True if replies to writes wait for these replicas, or for a configured number. */
  boolean areAwaited;

  /** True once a removal has taken so long that this primary is probably cut off. */
  boolean isStuck;

  InSyncReplicas(Replication node) {
    this.node = node;
  }

  // ---- for the managers

  /** {@code action} sends the set to the managers. It repeats while a removal is not recorded. */
  public void onAnnounce(Runnable action) {
    announce = action;
  }

  /** True if the directive and the mode leave the choice to this class. */
  boolean isAutomatic() {
    return node.settings.vigilMinReplicasToAnswer.isAutomatic()
        && !node.settings.vigilGroup.isSet()
        && !node.consensus().takesPart();
  }

  /** Says whether all managers, and all nodes that they know, observe an in-sync set. */
  public void managed(boolean value) {
    managed = value;
    refresh();
  }

  /** {@link InSyncSet#NONE} until this primary has a replica or a write. */
  public InSyncSet published() {
    return published;
  }

  /** A manager has this version. One from an earlier run stands until it is outdated. */
  public void seen(long version) {
    highestVersion = Math.max(highestVersion, version);
    boolean outdated = published.version() > 0 || (managed != null && !active);
    if (version > published.version() && outdated && !node.role.isReplica()) {
      publish();
      followers.forEach(each -> each.leftIn = published.version());
    }
  }

  /** No election can succeed any more without a manager that has at least this version. */
  public void recorded(long version) {
    boolean changed = false;
    for (Follower each : followers) {
      if (each.state == State.LEAVING && each.leftIn <= version) {
        each.state = State.OUTSIDE;
        changed = true;
        if (each.link != null) {
          node.log().warning("Replica " + each.name + " is out of sync: writes go on without it.");
        }
      }
    }
    if (changed) {
      followers.removeIf(each -> each.state == State.OUTSIDE && !isAttached(each));
      leavingFor(leavingMs);
      node.gate.release();
    }
  }

  /** True while writes wait for the managers to record a removal. */
  boolean isLeaving() {
    return followers.stream().anyMatch(each -> each.state == State.LEAVING);
  }

  private void leavingFor(long durationMs) {
    leavingMs = isLeaving() ? durationMs : 0;
    isStuck = leavingMs >= STUCK_MS;
  }

  // ---- for the commit rule

  boolean isActive() {
    return active;
  }

  int count() {
    return (int) followers.stream().filter(each -> each.state == State.MEMBER).count();
  }

  /** The reply to a write waits for {@code offset}. */
  void wrote(long offset, long nowMs) {
    if (active) {
      boolean wasIdle = nowMs - lastWriteMs > ALL_LATE_MS;
      lastWrite = offset;
      lastWriteMs = nowMs;
      if (published.isAsynchronous()) {
        publish();
      }
      if ((timer == null || wasIdle) && !allHave(offset)) {
        beginWait(nowMs);
      }
    }
  }

  /** A replica that went silent while nothing was written has already had its time. */
  private void beginWait(long nowMs) {
    for (Follower each : followers) {
      if (each.state == State.MEMBER) {
        each.owed = lastWrite;
        each.lateMs = Math.max(0, nowMs - each.link.lastHeardMs() - IDLE_ACK_PERIOD_MS);
      }
    }
    removeLate();
    startTicking();
  }

  boolean allHave(long offset) {
    for (int i = 0; i < followers.size(); i++) {
      Follower each = followers.get(i);
      if (each.state != State.OUTSIDE && !each.has(offset) && !isExcused(each)) {
        return false;
      }
    }
    return true;
  }

  /** The managers record nothing during a planned failover, whose successor gets every write. */
  private boolean isExcused(Follower follower) {
    return follower.state == State.LEAVING
        && node.sessions.pause().isActive(ClientPause.Purpose.FAILOVER)
        && count() > 0;
  }

  // ---- replicas come and go

  /** Call after a change of the directive or the mode. */
  public void refresh() {
    boolean wanted =
        Boolean.TRUE.equals(managed)
            && isAutomatic()
            && !node.role.isReplica()
            && node.primary.replicas().stream().noneMatch(InSyncReplicas::isStock);
    areAwaited = wanted || node.settings.vigilMinReplicasToAnswer.getInt() > 0;
    if (wanted == active) {
      return;
    }
    clear();
    active = wanted;
    if (active) {
      node.log().notice("Replies to writes now wait for the replicas that are in sync.");
      lastWrite = node.stream.offset();
      node.primary.replicas().forEach(this::follow);
    } else {
      node.log().notice("Replies to writes no longer wait for the replicas that are in sync.");
      publish();
      node.gate.release();
    }
  }

  /** A tool that reads the stream names no port, and is no node of the deployment. */
  private static boolean isStock(Replica link) {
    return link.position() == null && link.listeningPort() != 0;
  }

  void roleChanged() {
    clear();
    active = false;
    published = InSyncSet.NONE;
    roleChangedMs = node.nowMs();
    refresh();
  }

  private void clear() {
    followers.clear();
    leavingFor(0);
    lastWriteMs = NEVER;
    Timer.cancelIfSet(timer);
    timer = null;
  }

  /** A replica's PSYNC was accepted. */
  void attached(Replica link) {
    refresh();
    if (active && !link.isObserver()) {
      follow(link);
    }
  }

  private void follow(Replica link) {
    String name = node.lineage.isClustered() ? link.clusterNodeId() : link.name();
    if (link.position() == null || name == null || !InSyncSet.isName(name)) {
      return;
    }
    followers.removeIf(each -> each.state == State.OUTSIDE && !isAttached(each));
    Follower follower =
        followers.stream().filter(each -> each.name.equals(name)).findFirst().orElse(null);
    if (follower == null) {
      follower = new Follower(name);
      followers.add(follower);
    }
    follower.link = link;
    follower.probedMs = NEVER;
    // While nothing is written it joins at once, so that it can take over as soon as it has synced.
    // Not if its offset is still that of other data.
    boolean comparable = link.isOnline() || !link.position().has(Position.SYNCED);
    if (follower.state != State.MEMBER && comparable && node.nowMs() - lastWriteMs > LATE_MS) {
      admit(follower);
    }
  }

  private static boolean isAttached(Follower follower) {
    return follower.link != null && !follower.link.session().isClosing();
  }

  /** Some replica has sent an acknowledgement. */
  void acknowledged() {
    for (int i = 0; i < followers.size(); i++) {
      Follower each = followers.get(i);
      if (each.state != State.MEMBER && isAttached(each) && each.has(0)) {
        probe(each);
      }
    }
    if (active && published.isAsynchronous() && isSettled() && count() > 0) {
      publish();
    }
  }

  /** After a promotion, a set would needlessly rule out the replicas that are about to attach. */
  private boolean isSettled() {
    return node.nowMs() - roleChangedMs >= ALL_LATE_MS;
  }

  /** Admits a replica that has all writes, or has acknowledged the last probe in time. */
  private void probe(Follower follower) {
    boolean replied = follower.probedMs != NEVER && follower.has(follower.owed);
    long allowedMs = count() > 0 ? LATE_MS : ALL_LATE_MS;
    if (follower.has(lastWrite) || (replied && node.nowMs() - follower.probedMs < allowedMs)) {
      admit(follower);
    } else if (replied || follower.probedMs == NEVER) {
      follower.owed = node.stream.offset();
      follower.probedMs = node.nowMs();
      node.primary.wantAcknowledgements();
    }
  }

  private void admit(Follower follower) {
    if (follower.state == State.OUTSIDE) {
      follower.joinedAt = lastWrite;
      node.log().notice("Replica " + follower.name + " is in sync: writes wait for it.");
    }
    follower.state = State.MEMBER;
    expectLastWrite(follower);
    leavingFor(leavingMs);
    if (!published.isAsynchronous() || isSettled()) {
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

  // ---- late replicas

  private void startTicking() {
    if (timer == null) {
      timer = node.env.timers().schedule(TICK_MS, this::tick);
    }
  }

  private void tick() {
    timer = null;
    for (Follower each : followers) {
      if (each.state == State.MEMBER && each.has(each.owed)) {
        expectLastWrite(each);
      } else if (each.state == State.MEMBER && isAwaited(each)) {
        each.lateMs += TICK_MS;
      }
    }
    removeLate();
    if (isLeaving()) {
      leavingFor(leavingMs + TICK_MS);
      if (leavingMs % REPEAT_MS == 0) {
        announce.run();
      }
    }
    node.gate.release();
    if (active && (isLeaving() || !allHave(lastWrite))) {
      startTicking();
    }
  }

  /** False for a replica that is still syncing the data of an idle primary. */
  private boolean isAwaited(Follower member) {
    return lastWrite > member.joinedAt || (lastWriteMs != NEVER && node.gate.heldCount() > 0);
  }

  private void removeLate() {
    List<Follower> late =
        followers.stream().filter(each -> each.state == State.MEMBER && isLate(each)).toList();
    if (!late.isEmpty()) {
      late.forEach(each -> each.state = State.LEAVING);
      publish();
      late.forEach(this::markLeaving);
    }
  }

  private boolean isLate(Follower member) {
    boolean anotherHasIt =
        followers.stream().anyMatch(each -> each.state == State.MEMBER && each.has(member.owed));
    return (member.link.takesFullSync() && isAwaited(member))
        || member.lateMs >= (anotherHasIt ? LATE_MS : ALL_LATE_MS);
  }

  private void markLeaving(Follower follower) {
    follower.state = State.LEAVING;
    follower.leftIn = published.version();
    follower.probedMs = NEVER;
  }

  private void publish() {
    boolean first = active && published.isAsynchronous();
    Map<String, Long> members = new LinkedHashMap<>();
    for (Follower each : followers) {
      if (each.state == State.MEMBER) {
        members.put(each.name, each.joinedAt);
      }
    }
    highestVersion = Math.max(highestVersion + 1, node.env.clock().wallMs());
    published = new InSyncSet(highestVersion, active ? Collections.unmodifiableMap(members) : null);
    if (first) {
      // Until the managers have a set, they would promote a replica that has never attached here.
      Follower unknown = new Follower("");
      followers.add(unknown);
      markLeaving(unknown);
      startTicking();
    }
    node.env.timers().schedule(0, announce);
  }
}
