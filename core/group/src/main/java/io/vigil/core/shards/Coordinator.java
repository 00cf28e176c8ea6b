package io.vigil.core.shards;

import io.vigil.core.command.common.Deferred;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The first group's primary, for one epoch. All that must outlast it is in the shared state. */
final class Coordinator {
  /** For so long a change of the shared state waits for a shard that seems to work. */
  private static final long COPY_TIMEOUT_MS = 2_000;

  private static final long NOT_REQUESTED = Long.MAX_VALUE;

  final Leadership leadership;
  final Admission admission;
  final Succession succession;
  final Rebalancer rebalancer;
  final Reconciler reconciler;

  /** In the order of the map. */
  final Map<String, ShardLink> links = new LinkedHashMap<>();

  /**
   * Counts orders and changes. Reports that were all asked for after the last change are a
   * snapshot.
   */
  long clock;

  long changedAt;

  /** The latest that has committed; null at first. */
  CopiedState state;

  private final Shards node;
  private final SwitchRollback rollback;
  private final List<Waiting> waiting = new ArrayList<>();
  private CopiedState uncommitted;

  /** The offset whose commit proves that this node still led after the last step and report. */
  private long confirmation = NOT_REQUESTED;

  private record Waiting(Deferred reply, long serial, long untilMs) {}

  Coordinator(Shards node, Leadership leadership) {
    this.node = node;
    this.leadership = leadership;
    succession = new Succession(node);
    admission = new Admission(node, succession);
    reconciler = new Reconciler(node, this);
    rebalancer = new Rebalancer(node, this);
    rollback = new SwitchRollback(node, this);
  }

  /** Call while the view is final and the shared state may change. */
  void step() {
    admission.step();
    ShardMap map = node.map();
    if (map != null && map.spread()) {
      node.directory.offer(map);
      match(map);
      refreshState();
      if (confirmLeadership()) {
        rollback.step();
        links.values().forEach(ShardLink::step);
        if (!learnFromReports(map)) {
          rebalancer.step(map);
        }
      } else {
        node.soon(Shards.BUSY_MS);
      }
    } else {
      links.clear(); // Only this group's own can be left.
    }
    waiting.removeIf(this::answer);
  }

  /**
   * True if no other primary had changed this group's ledger when the latest report came. A lease
   * has expired by the time that a slow commit grants it, so each commit also allows one step.
   */
  private boolean confirmLeadership() {
    if (leadership.holdsLease(node.nowMs()) || leadership.committedOffset() >= confirmation) {
      confirmation = NOT_REQUESTED;
      return true;
    }
    if (confirmation == NOT_REQUESTED) {
      confirmation = leadership.confirmation(node.log.offset());
    }
    return false;
  }

  /** A report may show the work of a later primary, which no earlier confirmation rules out. */
  void reportArrived() {
    confirmation = NOT_REQUESTED;
  }

  private void match(ShardMap map) {
    for (ShardLink link : List.copyOf(links.values())) {
      if (map.find(link.id) == null) {
        links.remove(link.id).close();
        changedAt = ++clock;
      }
    }
    map.shards()
        .forEach(shard -> links.computeIfAbsent(shard.id(), id -> new ShardLink(this, node, id)));
  }

  private void refreshState() {
    if (uncommitted == null && state != node.state()) {
      uncommitted = node.state();
    }
    if (uncommitted != null && node.replication.isCommitted(uncommitted.offset())) {
      state = uncommitted;
      uncommitted = null;
    }
    if (state != node.state()) {
      node.soon(1);
    }
  }

  /** True if the map has changed. */
  private boolean learnFromReports(ShardMap map) {
    Map<String, String> keys = new TreeMap<>();
    List<Shard> shards = new ArrayList<>();
    for (Shard shard : map.shards()) {
      ShardLink link = links.get(shard.id());
      ShardReport report = link.report;
      if (report != null && admission.recall(ShardMap.parse(report.map()))) {
        return true;
      }
      if (report != null) {
        node.generations.record(report);
      }
      // A silent shard may have called from new addresses since its last report.
      boolean same = !link.problem.isEmpty() || shard.consistsOf(report.nodes());
      shards.add(same ? shard : new Shard(shard.id(), report.nodes(), shard.leaving()));
      keys.putAll(report == null ? new TreeMap<>() : report.voterKeys());
    }
    node.entries.trust(keys, links.values().stream().allMatch(link -> link.report != null));
    if (!shards.equals(map.shards())) {
      admission.publish(map.with(shards));
    }
    return !shards.equals(map.shards());
  }

  /** Replies once all shards have the shared state as it is now. */
  void awaitCopies(Deferred reply) {
    waiting.add(new Waiting(reply, node.state().serial(), node.nowMs() + COPY_TIMEOUT_MS));
    node.soon(0);
  }

  private boolean answer(Waiting each) {
    List<ShardLink> behind =
        links.values().stream()
            .filter(link -> !link.id.equals(node.own.groupId()))
            .filter(
                link ->
                    !link.has(node.state())
                        && (link.copied == null || link.copied.serial() < each.serial))
            // One that has no slots yet gets none before it has caught up.
            .filter(link -> link.report == null || link.report.settled())
            .toList();
    if (behind.isEmpty()) {
      each.reply.complete(ReplyWriter::ok);
    } else if (node.nowMs() >= each.untilMs) {
      String names = behind.stream().map(ShardLink::name).collect(Collectors.joining("; "));
      each.reply.complete(
          out ->
              out.error(
                  "ERR The change is in effect, except on these shards, which get it when they"
                      + " reply again: "
                      + names));
    }
    return behind.isEmpty() || node.nowMs() >= each.untilMs;
  }

  String nameOf(String id) {
    Shard shard = node.map().find(id);
    return shard == null ? id : shard.name();
  }

  /** Empty while nothing keeps the shards from getting their shares. */
  String waitingFor() {
    return admission.waitingFor().isEmpty() ? rebalancer.waitingFor() : admission.waitingFor();
  }

  void close() {
    links.values().forEach(ShardLink::close);
    waiting.forEach(
        each ->
            each.reply.complete(
                out ->
                    out.error(
                        "ERR The change is in effect on the first group, which has just lost its"
                            + " primary. The other shards get it from the next one")));
  }
}
