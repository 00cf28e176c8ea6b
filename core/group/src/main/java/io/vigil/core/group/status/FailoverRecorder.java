package io.vigil.core.group.status;

import io.vigil.core.base.Address;
import io.vigil.core.base.Sequences;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Log;
import io.vigil.core.group.GroupEvent;
import io.vigil.core.group.Member;
import io.vigil.core.observe.FailoverHistory;
import io.vigil.core.observe.FailoverTimeline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Builds failover timelines from what this node sees of its group. It influences no decision. */
final class FailoverRecorder {
  static final String HAND_OVER = "Hand-over";

  /** Of a longer timeline, the other nodes get the start and the end. */
  private static final int SHARED_STEPS = 32;

  final FailoverHistory history = new FailoverHistory();
  private final Supplier<List<Member>> members;
  private final Supplier<Address> witness;
  private final Clock clock;
  private final Log log;
  private final Supplier<Long> pausedMs;
  private final BiConsumer<Long, Map<String, Object>> finished;

  /** Null while the group forms or this node joins it, neither of which is a failover. */
  private Address primary;

  private FailoverTimeline open;

  /** The timeline of the latest election, until its winner serves. */
  private FailoverTimeline promoted;

  private long epoch;

  /** Taken at the first step: by the promotion, the offsets have converged. */
  private String candidates;

  private boolean contested;
  private boolean ownElection;

  /**
   * @param pausedMs since when this node has paused writes for a hand-over, or null
   * @param finished gets the start and the fields of each failover that has ended
   */
  FailoverRecorder(
      Supplier<List<Member>> members,
      Supplier<Address> witness,
      Clock clock,
      Log log,
      Supplier<Long> pausedMs,
      BiConsumer<Long, Map<String, Object>> finished) {
    this.pausedMs = pausedMs;
    this.finished = finished;
    this.members = members;
    this.witness = witness;
    this.clock = clock;
    this.log = log;
  }

  void happened(GroupEvent event) {
    if (primary == null && event.kind() != GroupEvent.Kind.PRIMARY_ELECTED) {
      return;
    }
    switch (event.kind()) {
      case MEMBER_DOWN, MEMBER_UP -> memberChanged(event);
      case PRIMARY_LOST -> add(FailoverTimeline.PRIMARY_LOST, withDetail(primary.joined(), event));
      case ELECTION_STARTED -> electionStarted(event);
      case PRIMARY_ELECTED -> elected(event.node(), event.epoch());
      case DATA_LOST -> dataLost(event);
      case PRIMARY_SERVING -> serving();
    }
  }

  private void memberChanged(GroupEvent event) {
    String label =
        event.kind() == GroupEvent.Kind.MEMBER_DOWN
            ? FailoverTimeline.NODE_DOWN
            : FailoverTimeline.NODE_UP;
    String detail = withDetail(name(event.node()), event);
    if (open != null && !primary.equals(event.node())) {
      add(label, detail);
    } else {
      log.failoverStep("", label, detail);
    }
  }

  private void electionStarted(GroupEvent event) {
    add(
        FailoverTimeline.ELECTION,
        withDetail(name(event.node()) + " requests votes in epoch " + event.epoch(), event));
    contested = true;
    endOwnElection(null);
    ownElection = isSelf(event.node());
  }

  private void elected(Address winner, long itsEpoch) {
    finish(false);
    epoch = itsEpoch;
    if (primary != null && !primary.equals(winner) && open == null && pausedMs.get() != null) {
      begin();
    }
    if (primary != null && !primary.equals(winner)) {
      FailoverTimeline timeline = open == null ? history.begin(primary.joined(), log) : open;
      timeline.reason(open == null ? "" : reason());
      history.promoted(timeline, name(winner), clock.monotonicMs());
      promoted = timeline;
    } else if (open != null) {
      add("Recovered", "The primary keeps its role");
      history.abandon(open, contested);
      promoted = contested ? open : null;
    }
    endOwnElection(winner);
    primary = winner;
    open = null;
    contested = false;
  }

  private void endOwnElection(Address winner) {
    if (ownElection && !isSelf(winner)) {
      history.attemptAborted();
    }
    ownElection = false;
  }

  /** After a restart of every node, none has seen a failover that this step could belong to. */
  private void dataLost(GroupEvent event) {
    boolean alone = promoted == null;
    if (alone && !isSelf(event.node())) {
      return;
    }
    if (alone) {
      promoted = history.begin(primary.joined(), log);
      history.abandon(promoted, true);
    }
    promoted.add(
        clock.monotonicMs(), FailoverTimeline.DATA_LOST, withDetail("Writes may be lost", event));
  }

  private void serving() {
    if (promoted != null) {
      promoted.add(
          clock.monotonicMs(), FailoverTimeline.SERVING, name(primary) + " accepts writes");
      finish(true);
    }
  }

  private void finish(boolean serves) {
    if (promoted == null) {
      return;
    }
    List<FailoverTimeline.Step> steps = new ArrayList<>(promoted.steps());
    if (steps.size() > SHARED_STEPS) {
      steps.subList(SHARED_STEPS / 2, steps.size() - SHARED_STEPS / 2).clear();
    }
    long startMs = steps.get(0).atMs();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("epoch", epoch);
    fields.put("from", promoted.from());
    if (promoted.to() != null) {
      fields.put("to", promoted.to());
      fields.put("reason", promoted.reason());
    }
    // A node that missed the start cannot say how long it took.
    if (serves && !steps.get(0).label().equals(FailoverTimeline.PROMOTED)) {
      fields.put("outageMs", Sequences.last(steps).atMs() - startMs);
    }
    for (int i = 0; i < steps.size(); i++) {
      fields.put("at" + i, steps.get(i).atMs() - startMs);
      fields.put("label" + i, steps.get(i).label());
      fields.put("detail" + i, steps.get(i).detail());
    }
    promoted = null;
    finished.accept(startMs, fields);
  }

  /** The failover that this node is in the middle of, or null. */
  FailoverTimeline unfinished() {
    return open == null ? promoted : open;
  }

  private void add(String label, String detail) {
    if (open == null) {
      begin();
    }
    open.add(clock.monotonicMs(), label, detail);
  }

  private void begin() {
    finish(false);
    open = history.begin(primary.joined(), log);
    if (pausedMs.get() != null) {
      open.add(pausedMs.get(), HAND_OVER, primary.joined() + " pauses writes");
    }
    List<Member> all = members.get();
    for (Member member : all) {
      if (member.address().equals(primary) && !member.isReachable()) {
        open.add(clock.monotonicMs() - member.silentMs(), "Last reply", "from " + primary.joined());
      }
    }
    candidates =
        all.stream()
            .filter(member -> !member.address().equals(primary))
            .filter(member -> !member.address().equals(witness.get()))
            .map(FailoverRecorder::describe)
            .collect(Collectors.joining("; "));
  }

  private static String describe(Member member) {
    String address = member.address().joined();
    if (!member.isReachable() || !member.isVoter()) {
      return address + (member.isReachable() ? " was not a voter" : " was down");
    }
    return address + " had priority " + member.priority() + " and offset " + member.offset();
  }

  private String reason() {
    return "A majority voted for it. As this node last heard, " + candidates + ".";
  }

  private boolean isSelf(Address node) {
    return members.get().stream().anyMatch(each -> each.isSelf() && each.address().equals(node));
  }

  private static String name(Address node) {
    return node == null ? "A node" : node.joined();
  }

  private static String withDetail(String text, GroupEvent event) {
    return event.detail().isEmpty() ? text : text + ": " + event.detail();
  }
}
