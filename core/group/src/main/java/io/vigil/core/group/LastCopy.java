package io.vigil.core.group;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.consensus.Controls;
import io.vigil.core.consensus.LogPosition;
import io.vigil.core.consensus.Status;
import io.vigil.core.env.Env;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.role.GroupMember;
import io.vigil.core.role.Replication;
import io.vigil.core.spec.Obstacle;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Postpones one shutdown while the other nodes need this node's data. There is no time limit while
 * a copy makes progress, or while other nodes run without data that only this one has, in memory.
 * Those nodes end at once, so a whole group can still be stopped.
 */
public final class LastCopy {
  private static final String REASON = "other nodes have yet to confirm that they have the data";

  private static final String REPLACED =
      "this node has the only copy of the data, and the other machines may have been replaced by"
          + " ones that cannot reach it. It waits for them for "
          + ShutdownVerdict.REPLACEMENT_MS / 60_000
          + " minutes";

  /** Less than a new machine that reaches nobody keeps its supervisor waiting. */
  private static final long ROLLOUT_STEP_MS = 12_000;

  /** A copy that keeps starting over makes no progress. */
  private static final int MAX_LINKS_PER_PEER = 4;

  private final Env env;
  private final Replication replication;
  private final Settings settings;
  private final Controls controls;
  private final Roster roster;
  private final Callers callers;
  private final BooleanSupplier hasData;
  private final LastShutdown lastShutdown;

  /** The last acknowledged offset of each link that has carried a copy, by session id. */
  private final Map<Long, Long> links = new LinkedHashMap<>();

  /** Later writes are left to the hand-over and the wait for replicas. */
  private LogPosition goal;

  private long beganMs;
  private long progressMs;
  private boolean sentFullSync;
  private boolean gaveUp;

  LastCopy(
      Env env,
      Settings settings,
      Replication replication,
      Roster roster,
      Callers callers,
      BooleanSupplier hasData,
      LastShutdown lastShutdown) {
    this.env = env;
    this.replication = replication;
    this.settings = settings;
    this.controls = new Controls(replication.consensus());
    this.roster = roster;
    this.callers = callers;
    this.hasData = hasData;
    this.lastShutdown = lastShutdown;
  }

  /** Why this node must not end yet; null if it may. */
  public String objection() {
    lastShutdown.record();
    if (gaveUp || !holdsData()) {
      return null;
    }
    long nowMs = env.clock().monotonicMs();
    if (goal == null) {
      goal = controls.status().position();
      beganMs = nowMs;
      progressMs = nowMs;
    }
    ShutdownVerdict verdict = ShutdownVerdict.of(snapshot(nowMs));
    switch (verdict) {
      case NEEDED -> progressMs = nowMs;
      case END_LEAVING_ONE_COPY -> lastShutdown.leavesOneCopy(beganMs);
      case END_WITH_THE_DATA -> {
        lastShutdown.endsAlone(beganMs);
        gaveUp = true;
        env.log().warning("No other node is known to have the data, which end with this one.");
      }
      case MAY_BE_REPLACED -> {
        return REPLACED;
      }
      case END, MAY_BE_NEEDED -> {}
    }
    return verdict.waits() ? REASON : null;
  }

  private ShutdownVerdict.Snapshot snapshot(long nowMs) {
    List<Peer> members =
        roster.peers().stream()
            .filter(peer -> peer.isMember() && isOther(peer) && !peer.status().has(Status.WITNESS))
            .toList();
    List<String> lacking = members.stream().filter(peer -> !hasCopy(peer)).map(Peer::id).toList();
    int holders = members.size() - lacking.size();
    if (holders == 0) {
      progressMs = Math.max(progressMs, callers.lastMs());
    }
    return new ShutdownVerdict.Snapshot(
        isUnsaved(),
        holders,
        lacking.size(),
        sendsCopy(lacking),
        roster.any(this::runs),
        othersMayBeReplaced(),
        nowMs - progressMs,
        timeoutMs());
  }

  /**
   * True if the others have left at the pace of a rollout, and the last one's machine has gone,
   * even if another has taken its address. Nodes that all vanish at once and unannounced are behind
   * a partition, and keep their data.
   */
  private boolean othersMayBeReplaced() {
    List<Peer> left =
        roster.peers().stream()
            .filter(peer -> isOther(peer) && !peer.id().isEmpty())
            .sorted(Comparator.comparingLong(peer -> peer.contact().heardMs()))
            .toList();
    if (left.isEmpty() || !roster.hasVanished(Sequences.last(left))) {
      return false;
    }
    long lastMs = Sequences.last(left).contact().heardMs();
    return beganMs - lastMs >= ROLLOUT_STEP_MS
        && (!callers.lastHolderMayRun()
            || lastMs - left.get(0).contact().heardMs() >= ROLLOUT_STEP_MS);
  }

  private boolean isUnsaved() {
    return settings.isMemoryOnly() || replication.service.applies(Obstacle.DISK_ERROR);
  }

  /** A node that cannot rejoin, as with a wrong certificate or password, counts too. */
  private boolean runs(Peer peer) {
    return Presence.of(peer).runs() && !peer.address().equals(roster.self()) && isOther(peer);
  }

  private boolean holdsData() {
    return controls.isRunning()
        && replication.consensus().view().isActive()
        && replication.lineage.isSynced()
        && hasData.getAsBoolean()
        && !roster.peers().isEmpty();
  }

  /**
   * With no other node running, this is more likely a stop of the group than their restart. It then
   * ends before Docker would kill it.
   */
  private long timeoutMs() {
    boolean interrupted = sentFullSync && roster.any(peer -> !peer.contact().isGone());
    return interrupted ? settings.replTimeoutSeconds.get() * 1000 : aloneMs(settings);
  }

  /** How long the last holder stays when the whole group is stopped. */
  static long aloneMs(Settings settings) {
    return settings.shutdownTimeoutSeconds.get() * 1000 * 4 / 5;
  }

  /** A removed node is about to be stopped, so it neither needs the data nor keeps them. */
  private boolean isOther(Peer peer) {
    return !peer.id().equals(controls.id()) && !replication.consensus().view().isRemoved(peer.id());
  }

  private boolean hasCopy(Peer peer) {
    Status status = peer.status();
    // An earlier reply may come from a process that has ended since.
    boolean confirmed = peer.contact().askedMs() > beganMs && !goal.isAfter(status.position());
    return status.has(Status.ACTIVE)
        && status.has(Status.COMPLETE)
        && !status.isAmnesic()
        && (confirmed || !isUnsaved());
  }

  /** True if a copy from this node has advanced since the last call, as far as it can tell. */
  private boolean sendsCopy(List<String> lacking) {
    boolean advances = false;
    for (Replica replica : replication.primary.replicas()) {
      String id = GroupMember.voterId(replica);
      long link = replica.session().id();
      // A full sync may saturate the network, so that its receiver's heartbeats are late.
      boolean copies = !id.isEmpty() && (replica.takesFullSync() || lacking.contains(id));
      if (copies
          && (links.containsKey(link)
              || links.size() < MAX_LINKS_PER_PEER * roster.peers().size())) {
        sentFullSync |= replica.takesFullSync();
        Long before = links.put(link, replica.acknowledgedOffset());
        advances |=
            replica.takesFullSync() || before == null || before < replica.acknowledgedOffset();
      }
    }
    return advances;
  }
}
