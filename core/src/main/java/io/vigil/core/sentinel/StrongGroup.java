package io.vigil.core.sentinel;

import io.vigil.core.consensus.ConsensusState;
import io.vigil.core.resp.Reply;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Sentinel's part in a group with {@code vigil-consistency strong}. The data nodes decide who may
 * serve. The Sentinel tells them where the others are, and nominates a replica when the primary is
 * down or has no majority.
 */
final class StrongGroup {
  /** A replica that lost its election lets the others try for this long. */
  private static final long REFUSED_MS = 10_000;

  private final MonitoredPrimary group;

  /** The data nodes have formed a group, so an empty primary must not form another. Persisted. */
  boolean formed;

  /** The latest view that a data node has reported; older ones say nothing about the mode. */
  private long viewVersion;

  StrongGroup(MonitoredPrimary group) {
    this.group = group;
  }

  /** True if a failover has to go through the data nodes' election. */
  boolean isActive() {
    return formed
        || group.replicas.values().stream()
            .anyMatch(
                each -> each.report.isStrongMember() && each.report.viewVersion >= viewVersion);
  }

  void reported(DataNode node) {
    InfoReport report = node.report;
    if (!node.identity.isMember()) {
      return;
    }
    boolean next = formed;
    if (report.viewVersion > 0
        && (report.viewVersion >= viewVersion || report.consensus == ConsensusState.SERVING)) {
      viewVersion = report.viewVersion;
      next = report.isStrongMember() || (formed && report.voters > 0);
    } else if (node == group
        && report.servesAsynchronously()
        && group.replicas.values().stream().noneMatch(each -> each.report.isStrongMember())) {
      // All nodes were restarted with another configuration.
      viewVersion = 0;
      next = false;
    }
    if (next != formed) {
      formed = next;
      group.sentinel.saveConfiguration();
    }
    if (report.consensus != ConsensusState.OFF) {
      sendPeers(node);
    }
  }

  private void sendPeers(DataNode node) {
    String peers =
        Stream.<DataNode>concat(Stream.of(group), group.replicas.values().stream())
            .filter(each -> each != node && !each.identity.isStranger())
            .map(each -> each.address.joined())
            .collect(Collectors.joining(","));
    // A refusal of REPLCONF is logged when the Sentinel introduces itself.
    node.link.send(
        reply -> {},
        node.command("REPLCONF"),
        "PEERS",
        peers,
        "SENTINEL",
        group.sentinel.myId(),
        "SELF",
        node.address.joined(),
        "PRIMARY",
        node.address.equals(group.currentAddress()) ? "1" : "0",
        "FORMED",
        formed ? "1" : "0",
        "MAJORITY",
        Integer.toString(group.votesNeeded()));
  }

  /** True if the primary answers but should be replaced. */
  boolean isPrimaryStuck() {
    InfoReport report = group.report;
    return report.consensus == ConsensusState.BEHIND
        || (report.consensus == ConsensusState.NO_QUORUM
            && report.unavailableMs > group.downAfterMs);
  }

  /** The replicas that can run for election, best first. Any of them catches up by itself. */
  List<MonitoredReplica> candidates(long nowMs) {
    return group.replicas.values().stream()
        .filter(
            each ->
                each.answers(nowMs)
                    && !each.isSameProcess(group)
                    && each.report.consensus != ConsensusState.OFF)
        .filter(each -> each.priority != 0 || each.report.consensus == ConsensusState.SERVING)
        .sorted(
            Comparator.comparingLong(
                    (MonitoredReplica each) -> Math.max(each.lostElectionMs, nowMs - REFUSED_MS))
                .thenComparing(each -> each.report.consensus != ConsensusState.SERVING)
                .thenComparing(each -> each.report.consensus != ConsensusState.SYNCING)
                .thenComparing(each -> !each.report.isVoter)
                .thenComparingInt(each -> each.priority)
                .thenComparingLong(each -> -each.report.epoch)
                .thenComparingLong(each -> -each.report.dataOffset()))
        .toList();
  }

  /**
   * Has {@code node} run for election while {@code wanted}; {@code outcome} hears whether it won.
   */
  void nominate(DataNode node, BooleanSupplier wanted, Consumer<Boolean> outcome) {
    sendPeers(node);
    poll(node, group.sentinel.myId() + "-" + group.sentinel.nowMs(), wanted, outcome);
  }

  private void poll(
      DataNode node, String token, BooleanSupplier wanted, Consumer<Boolean> outcome) {
    node.link.send(
        reply -> {
          if (!wanted.getAsBoolean()) {
            return;
          }
          if (!(reply instanceof Reply.Failure failure)) {
            outcome.accept(true);
          } else if (failure.code().equals("TRYAGAIN")) {
            poll(node, token, wanted, outcome);
          } else {
            group
                .sentinel
                .env()
                .log()
                .warning(node.describe() + " was not elected: " + failure.text());
            outcome.accept(false);
          }
        },
        node.command("REPLCONF"),
        "NOMINATE",
        token);
  }

  /** Why no failover could succeed without the primary, or null. */
  String obstacle(long nowMs) {
    long voters = group.report.voters;
    long left =
        group.replicas.values().stream()
            .filter(each -> each.answers(nowMs) && each.report.isVoter)
            .count();
    return voters == 0 || 2 * left > voters
        ? null
        : "But without the primary only "
            + left
            + " of "
            + voters
            + " voting data nodes are available, which is no majority";
  }
}
