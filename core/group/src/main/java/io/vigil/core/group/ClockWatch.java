package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.group.GroupClock.Origin;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Feeds the clocks in the heartbeats to the {@link GroupClock}, and reports those that differ. */
final class ClockWatch {
  private static final long WARN_ABOVE_MS = 1_000;

  /** After a restart of the whole group, further nodes are usually back within this time. */
  private static final long TIE_BREAK_MS = 4_000;

  /** A smaller view is usually still growing, so all listed nodes count. */
  private static final int MIN_VOTERS = 3;

  private static final long JITTER_MS = 5;

  private final Group group;
  private final GroupClock clock;
  private final Set<Address> wrong = new LinkedHashSet<>();
  private boolean tied;
  private long tiedSinceMs;
  private long offsetMs;
  private boolean moved;

  ClockWatch(Group group, GroupClock clock) {
    this.group = group;
    this.clock = clock;
  }

  Heartbeat.Time reading() {
    return clock.reading();
  }

  void step() {
    View view = group.view();
    Map<String, Origin> votes = new LinkedHashMap<>();
    votes.put(group.controls().id(), clock.ownOrigin());
    for (Peer peer : peers()) {
      Heartbeat.Time time = peer.heartbeat().time();
      votes.put(peer.id(), originOf(peer, time.wallMs()));
      if (time.established() && (peer.status().has(Status.LEADING) || !clock.isEstablished())) {
        clock.adopt(originOf(peer, time.wallMs() - time.offsetMs()));
      }
    }
    int voters = view.voters().size();
    if (voters >= MIN_VOTERS) {
      votes.keySet().removeIf(id -> !view.contains(id));
    } else {
      voters = group.settings.vigilGroup.get().size();
    }
    int majority = Math.max(voters, votes.size()) / 2 + 1;
    clock.correct(List.copyOf(votes.values()), majority);
    tiedSinceMs = tied ? tiedSinceMs : group.nowMs();
    tied = !clock.isEstablished() && votes.size() >= majority;
    offsetsMs().forEach(this::report);
    moved = !isQuiet();
    offsetMs = reading().offsetMs();
  }

  boolean isSettled() {
    return clock.isEstablished() && !moved;
  }

  /** False if this node's clock or the group's time has been set since the last step. */
  boolean isQuiet() {
    return Math.abs(reading().offsetMs() - offsetMs) <= JITTER_MS;
  }

  /** What the fastest of the other nodes' clocks shows now, by its last reply; 0 without any. */
  long latestMs() {
    return group.roster.peers().stream()
        .filter(
            peer ->
                !peer.id().isEmpty() && peer.heartbeat() != null && peer.heartbeat().time() != null)
        .mapToLong(peer -> originOf(peer, peer.heartbeat().time().wallMs()).maxMs() + group.nowMs())
        .max()
        .orElse(0);
  }

  private List<Peer> peers() {
    return group.roster.peers().stream()
        .filter(peer -> peer.isMember() && peer.heartbeat().time() != null)
        .toList();
  }

  /** The peer has read its clock between request and reply. All three times are rounded down. */
  private static Origin originOf(Peer peer, long wallMs) {
    return new Origin(
        wallMs - peer.contact().reportHeardMs() - 1, wallMs - peer.contact().reportAskedMs() + 1);
  }

  /** True if an election should wait. TTLs set by a clock that is behind would end early. */
  boolean awaitsTieBreak() {
    return tied && group.nowMs() - tiedSinceMs < TIE_BREAK_MS;
  }

  /** How far the clocks of this node and of those that reply are ahead of the group's time. */
  Map<Address, Long> offsetsMs() {
    Map<Address, Long> offsets = new LinkedHashMap<>();
    if (group.self() != null) {
      offsets.put(group.self(), reading().offsetMs());
    }
    for (Peer peer : peers()) {
      offsets.put(Roster.addressOf(peer), peer.heartbeat().time().offsetMs());
    }
    return offsets;
  }

  private void report(Address node, long offsetMs) {
    if (Math.abs(offsetMs) > WARN_ABOVE_MS && wrong.add(node)) {
      group.log.warning(
          "The clock of %s is %.1f s %s the group's time, which TTLs follow. Check its time"
              + " synchronization.",
          node, Math.abs(offsetMs) / 1000.0, offsetMs > 0 ? "ahead of" : "behind");
    } else if (Math.abs(offsetMs) < WARN_ABOVE_MS / 2 && wrong.remove(node)) {
      group.log.notice("The clock of " + node + " agrees with the group's time again.");
    }
  }
}
