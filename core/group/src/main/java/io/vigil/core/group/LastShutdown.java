package io.vigil.core.group;

import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.propagation.Position;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * What this node left behind when it last shut down, until it has a primary again. A firewall makes
 * running nodes look like stopped ones, so a starting node cannot see that for itself.
 */
final class LastShutdown {
  private static final String GROUP_STOPPED = "group";
  private static final String NODE_STOPPED = "node";

  /** No supervisor has waited for the return of a node that stopped so recently. */
  private static final long JUST_NOW_MS = 1_000;

  private static final long MAX_ROLLOUT_STEP_MS = 600_000;

  private final Group group;

  /**
   * The markers' texts. The last holder's is the Unix time until which a start counts as part of a
   * rollout. A file that 0.6.0 has stored is empty.
   */
  private final Map<Sidecar, String> marks = new EnumMap<>(Sidecar.class);

  private final long startMs;
  private boolean holderRecorded;

  LastShutdown(Group group) {
    this.group = group;
    List.of(Sidecar.STOPPED, Sidecar.LAST_HOLDER)
        .forEach(each -> marks.put(each, file(each).read()));
    startMs = group.env.clock().wallMs();
    group.onPrimaryChange(
        (before, now) -> {
          set(Sidecar.STOPPED, null);
          set(Sidecar.LAST_HOLDER, null);
          holderRecorded = false;
        });
  }

  private MarkerFile file(Sidecar mark) {
    return new MarkerFile(group.env, mark.path(group.settings));
  }

  private void set(Sidecar mark, String text) {
    if (!Objects.equals(marks.put(mark, text), text)) {
      file(mark).set(text);
    }
  }

  /** At the level memory: false after a crash, and in the clone of a running node. */
  boolean isKnown() {
    return marks.get(Sidecar.STOPPED) != null || marks.get(Sidecar.LAST_HOLDER) != null;
  }

  /** True if too few nodes were left to serve. */
  boolean endedService() {
    return GROUP_STOPPED.equals(marks.get(Sidecar.STOPPED));
  }

  /** True if another node may have had the only copy, and a rollout would restart it next. */
  boolean leftOneCopy() {
    String untilMs = marks.get(Sidecar.LAST_HOLDER);
    return untilMs != null && (untilMs.isEmpty() || startMs < Position.number(untilMs));
  }

  /** Call it when a shutdown begins, and again while it goes on. */
  void record() {
    if (leftOneCopy()) {
      recordHolder(0); // A rollout that is tried again must stop here again.
    }
    if (group.isLoading()
        || !group.view().isActive()
        || !group.callers.any()
        || group.provenance.isApart()) {
      return;
    }
    if (group.view().hasMajority(this::mayKeepRunning)) {
      set(Sidecar.STOPPED, group.settings.isMemoryOnly() ? NODE_STOPPED : null);
    } else {
      set(Sidecar.STOPPED, GROUP_STOPPED);
    }
  }

  private boolean mayKeepRunning(String id) {
    return !id.equals(group.controls().id())
        && !group.roster.any(
            peer -> peer.id().equals(id) && (peer.contact().isGone() || peer.isShuttingDown()));
  }

  /** Records that a shutdown, which began at that time, leaves one node with the data. */
  void leavesOneCopy(long beganMs) {
    long stepMs = absencesMs(beganMs).min().orElse(JUST_NOW_MS);
    if (stepMs >= JUST_NOW_MS && !group.roster.anyMember(Peer::isShuttingDown)) {
      recordHolder(stepMs);
    }
  }

  /** Records a shutdown without contact, if a firewall may be hiding nodes that have the data. */
  void endsAlone(long beganMs) {
    if (group.callers.lastHolderMayRun()) {
      recordHolder(absencesMs(beganMs).max().orElse(0));
    }
  }

  private LongStream absencesMs(long atMs) {
    return group.roster.peers().stream()
        .filter(peer -> !peer.isMember() && group.view().hasMember(peer.id()))
        .mapToLong(peer -> atMs - peer.contact().heardMs());
  }

  /**
   * A rollout starts this node again within the time that it spent on the previous one. A stop of
   * the group takes longer, because the last holder delays its own exit.
   */
  private void recordHolder(long stepMs) {
    if (group.settings.isMemoryOnly() && !holderRecorded) {
      holderRecorded = true;
      long withinMs =
          Math.max(LastCopy.aloneMs(group.settings), Math.min(stepMs, MAX_ROLLOUT_STEP_MS));
      set(Sidecar.LAST_HOLDER, Long.toString(group.env.clock().wallMs() + withinMs));
    }
  }
}
