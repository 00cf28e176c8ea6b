package io.vigil.core.consensus;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which positions a primary sends to its witness (ADR 39). {@link Leadership} counts the
 * witness's acknowledgements like any other.
 *
 * <p>A witness helps to elect no node that is behind its position. So it normally gets only what
 * has committed without it. While the data voters that keep up are no majority, it also gets each
 * position that they have stored and that lacks only its acknowledgement.
 */
final class WitnessFeed {
  /** No guarantee depends on how recent a committed position is, and each costs an fsync. */
  private static final long ROUTINE_MS = 1_000;

  /**
   * The end of a batch in the log.
   *
   * @param stored the end of the last write or view, which is the position that the witness keeps.
   *     A data node's files may end there, so it would return from a restart behind any later one.
   * @param message the end of the last Pub/Sub message
   */
  private record Batch(long offset, long stored, long message, String view) {}

  /** The link to a node that has attached as a witness, which need not be a voter yet. */
  private static final class Target {
    final ReplicaLink link;
    long sent;
    String sentView;
    long sentAtTick;

    /** What it has had a whole tick to acknowledge, or else the first position that it was sent. */
    long owed = Long.MAX_VALUE;

    Target(ReplicaLink link) {
      this.link = link;
    }
  }

  private final Consensus node;
  private final Leadership leadership;
  private final Map<String, Target> targets = new LinkedHashMap<>();
  private final Map<String, CatchUpRounds> rounds = new LinkedHashMap<>();

  /** Those that have not been offered, of which at most one has committed. */
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();

  private final List<View.Voter> dataVoters = new ArrayList<>();
  private long[] offsets = new long[0];

  /** The witness that has a vote; null unless it has attached. */
  private Target voting;

  private boolean needed;
  private Batch offered = new Batch(0, 0, 0, "");
  private long offeredMs;

  /**
   * The end of the latest view or attachment. Up to it, positions are sent at once instead of once
   * a second.
   */
  private long promptOffset;

  /** The last position that was sent before it had committed. */
  private long uncommittedOffer;

  WitnessFeed(Consensus node, Leadership leadership) {
    this.node = node;
    this.leadership = leadership;
  }

  void viewAppended(long offset) {
    promptOffset = offset;
  }

  void attached(AttachedReplica follower) {
    targets.values().removeIf(each -> !each.link.isOpen());
    if (follower.voter().isWitness()) {
      targets.put(follower.voter().id(), new Target(follower.link()));
      promptOffset = node.log.offset();
    }
  }

  /** Follows a change of the view or of a link. A node's handshake says what it is now. */
  void indexVoters() {
    dataVoters.clear();
    voting = null;
    for (View.Voter voter : node.view().voters()) {
      AttachedReplica follower = leadership.follower(voter.id());
      if (!(follower == null ? voter : follower.voter()).isWitness()) {
        dataVoters.add(voter);
      } else if (targets.containsKey(voter.id())) {
        voting = targets.get(voter.id());
      }
    }
    offsets = new long[dataVoters.size()];
    rounds.keySet().removeIf(id -> dataVoters.stream().noneMatch(each -> each.id().equals(id)));
    if (voting == null) {
      rounds.clear();
    }
  }

  /**
   * Ends a batch with a write if a message is to commit with the witness. Its position then covers
   * the message, so it helps to elect no node whose subscribers would miss that.
   */
  void coverMessages(long viewOffset) {
    if (needed
        && isUncovered(node.log.lastMessageOffset(), storedOffset(viewOffset))
        && !node.log.isBusy()) {
      node.log.appendEmptyWrite();
    }
  }

  private long storedOffset(long viewOffset) {
    return Math.max(node.log.lastWriteOffset(), viewOffset);
  }

  private boolean isUncovered(long message, long stored) {
    return message > Math.max(stored, leadership.replicatedOffset());
  }

  /** Runs at the end of each batch, and so after each acknowledgement and on each tick. */
  void step(long viewOffset) {
    if (targets.isEmpty()) {
      return;
    }
    long nowMs = node.nowMs();
    long committed = leadership.replicatedOffset();
    long held = voting == null ? 0 : lackingOnlyWitness();
    setNeeded(voting != null && countKeepingUp(held, nowMs) < node.view().majority());
    if (node.log.offset() > (batches.isEmpty() ? offered : batches.getLast()).offset) {
      long stored = storedOffset(viewOffset);
      long message = node.log.lastMessageOffset();
      batches.add(new Batch(node.log.offset(), stored, message, node.storedView()));
    }
    Batch reached = takeUpTo(needed ? Math.max(held, committed) : committed);
    if (reached != null && isUncovered(reached.message, reached.stored)) {
      batches.addFirst(reached);
    } else if (reached != null && reached.offset > committed) {
      uncommittedOffer = reached.offset;
      offer(reached, nowMs);
    } else if (reached != null && isRoutineDue(nowMs)) {
      offer(reached, nowMs);
    } else if (reached != null) {
      batches.addFirst(reached);
    }
    for (Target target : targets.values()) {
      if (target.sent < offered.offset && target.link.isOpen()) {
        send(target);
      }
    }
  }

  /** Removes the batches up to that offset, and returns the last one or null. */
  private Batch takeUpTo(long offset) {
    Batch last = null;
    while (!batches.isEmpty() && batches.element().offset <= offset) {
      last = batches.remove();
    }
    return last;
  }

  private boolean isRoutineDue(long nowMs) {
    return offered.offset < promptOffset || nowMs - offeredMs >= ROUTINE_MS;
  }

  private void offer(Batch batch, long nowMs) {
    offered = batch;
    offeredMs = nowMs;
  }

  private void send(Target target) {
    String view = offered.view.equals(target.sentView) ? null : offered.view;
    target.link.sendPosition(offered.offset, offered.stored, view);
    target.sent = offered.offset;
    target.sentView = offered.view;
    target.owed = Math.min(target.owed, offered.offset);
  }

  /** The offset that one voter less than a majority has stored, all of them data nodes. */
  private long lackingOnlyWitness() {
    for (int i = 0; i < offsets.length; i++) {
      offsets[i] = leadership.acknowledgedOffset(dataVoters.get(i).id());
    }
    Arrays.sort(offsets);
    int holders = Math.max(1, node.view().majority() - 1);
    return Math.min(offsets[offsets.length - holders], node.log.offset());
  }

  private int countKeepingUp(long held, long nowMs) {
    int count = 0;
    for (View.Voter voter : dataVoters) {
      String id = voter.id();
      CatchUpRounds own = rounds.computeIfAbsent(id, any -> new CatchUpRounds(nowMs));
      // A node that still replies is about to attach, as after every election.
      boolean isThere = leadership.isPresent(id) || (!own.isAway() && node.replies(id));
      if (isThere && !node.manager.isShuttingDown(id)) {
        long timeoutMs = node.manager.timeoutMs();
        long tookMs = timeoutMs - node.leftMs(timeoutMs, own.beganMs());
        own.observe(leadership.acknowledgedOffset(id), held, tookMs, timeoutMs, nowMs);
      } else {
        own.observeAbsence(held, nowMs);
      }
      count += own.isAway() ? 0 : 1;
    }
    return count;
  }

  private void setNeeded(boolean wanted) {
    if (wanted && !needed) {
      // If it is this node that loses large packets, the witness must stay behind its successor.
      voting.link.sendPadding();
      List<String> away =
          dataVoters.stream().filter(each -> isAway(each.id())).map(View.Voter::name).toList();
      String reason = away.isEmpty() ? "no other data node votes" : String.join(" and ", away);
      node.env
          .log()
          .warning(
              "Writes now commit with the witness, and have fewer copies. Away: " + reason + ".");
    } else if (needed && !wanted && voting != null) {
      node.env.log().notice("Writes commit on the data nodes again.");
    }
    if (needed != wanted) {
      needed = wanted;
      node.stepSoon();
    }
  }

  void tick() {
    for (Target target : targets.values()) {
      target.owed = target.sentAtTick == 0 ? target.owed : target.sentAtTick;
      target.sentAtTick = target.sent;
    }
  }

  /** True while commits wait for the witness. */
  boolean isNeeded() {
    return needed;
  }

  private boolean isAway(String id) {
    return rounds.containsKey(id) && rounds.get(id).isAway();
  }

  /**
   * False for a data voter that the witness might not help to elect, now or after the next write.
   */
  boolean isCurrent(String id) {
    return !isAway(id) && leadership.acknowledgedOffset(id) >= uncommittedOffer;
  }

  /** True if the witness has acknowledged more than every data voter except the primary. */
  boolean isAheadOfReplicas() {
    return voting != null
        && dataVoters.stream()
            .map(View.Voter::id)
            .filter(id -> !id.equals(node.id()))
            .allMatch(
                id ->
                    leadership.acknowledgedOffset(id)
                        < Math.min(offered.stored, voting.link.acknowledgedOffset()));
  }

  /** True if that follower is a witness, and has acknowledged what it has had the time for. */
  boolean owesNothing(String id) {
    Target target = targets.get(id);
    return target != null
        && target.link.isOpen()
        && target.link.acknowledgedOffset() >= target.owed;
  }
}
