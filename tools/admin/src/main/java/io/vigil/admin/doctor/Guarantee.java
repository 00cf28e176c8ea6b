package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import java.util.List;

/** States which acknowledged writes a group can lose, following docs/concepts/guarantees.md. */
final class Guarantee {
  private static final String LINEARIZABLE =
      "Strong consistency: commands on the primary are linearizable.";

  static final String IN_SYNC = "vigil_in_sync_replicas";

  private Guarantee() {}

  static String of(Group group) {
    if (group.nodes().isEmpty()) {
      return "Unknown: no data node could be examined.";
    }
    Member node = group.nodes().getFirst();
    String files =
        switch (DurabilityChecks.level(node)) {
          case "everysec" ->
              "At vigil-group-durability everysec, crashed processes keep their state. A power cut"
                  + " of a majority loses about one second of writes.";
          case "memory" ->
              "At vigil-group-durability memory, a node keeps it only while it runs. If a majority"
                  + " restarts, the group goes on from the best copy left, or empty.";
          default -> powerLoss(group.nodes());
        };
    String sites =
        Sites.of(group.name(), group.nodes())
            .map(
                each ->
                    " A forced switch to "
                        + each.standby()
                        + " loses what that site has not received.")
            .orElse("");
    String failover = group.witnesses().isEmpty() ? failover(group) : withWitness(node);
    return failover + " " + files + sites;
  }

  /** A witness counts toward the majority, but keeps no write. */
  private static String withWitness(Member node) {
    return LINEARIZABLE
        + " No acknowledged write is lost while a data node that has it keeps its state."
        + (WitnessChecks.needsSeveralCopies(node)
            ? " While a site is away or cut off from the other, new writes are only in one site,"
                + " and are lost with it."
            : " While a data node is away, new writes have one copy, and are lost with its disk.");
  }

  private static String failover(Group group) {
    if (group.isStrong()) {
      return LINEARIZABLE
          + " No acknowledged write is lost while a majority of the voters keeps its state.";
    }
    if (group.replicas().isEmpty()) {
      return "One copy: losing this node's disk loses everything.";
    }
    String cause = whyAsynchronous(group);
    if (cause == null && group.primary().info.has(IN_SYNC)) {
      return "Synchronous replication: no acknowledged write is lost in a failover, because only a"
          + " replica that has them all is promoted. Replicas in sync: "
          + group.primary().info.text(IN_SYNC)
          + ". Reads can be stale.";
    }
    boolean leases =
        !group.watches().isEmpty()
            && 2 * group.weakest("vigil-min-sentinels-to-write") > group.knownSentinels();
    boolean fenced =
        group.isShard()
            || (leases && group.watches().stream().allMatch(each -> each.sentinel().isVigil()));
    if (fenced && group.weakest("vigil-min-replicas-to-answer") > 0) {
      return "Replica acknowledgements: no acknowledged write is lost if one node fails or is"
          + " isolated. If the primary and replicas fail together, writes that only they had"
          + " are lost. Reads can be stale.";
    }
    String restart =
        group.nodes().stream().anyMatch(Member::isStock)
            ? " A Redis or Valkey primary that restarts with older data overwrites its replicas."
            : "";
    return "Asynchronous replication: a failover loses the writes that the promoted replica has not"
        + " received. An isolated primary acknowledges writes that will be lost "
        + isolation(group, leases)
        + "."
        + restart
        + (cause == null ? "" : " It is asynchronous because " + cause + ".");
  }

  /** Why a failover under Sentinel or in a cluster can lose any recent write; null if it cannot. */
  static String whyAsynchronous(Group group) {
    Member primary = group.primary();
    if (!primary.isKnown()
        || primary.isReplica()
        || group.isStrong()
        || group.replicas().isEmpty()
        || (group.watches().isEmpty() && !group.isShard())) {
      return null;
    }
    if (primary.isStock()) {
      return "the primary runs Redis or Valkey";
    }
    for (String directive :
        List.of("vigil-min-replicas-to-answer", "vigil-min-sentinels-to-write")) {
      if (primary.config.is(directive, "0") && (!group.isShard() || directive.endsWith("answer"))) {
        return directive + " is 0";
      }
    }
    if (!primary.info.has(IN_SYNC)) {
      return !primary.info.has("vigil_min_replicas_to_answer")
          ? null
          : group.isShard()
              ? "a primary of the cluster runs Redis or Valkey"
              : "a Sentinel runs Redis or Valkey, or may not send REPLCONF";
    }
    List<Member> candidates = group.replicas().stream().filter(each -> !each.isBarred()).toList();
    return !candidates.isEmpty() && candidates.stream().allMatch(Member::isStock)
        ? "only replicas that run Redis or Valkey can take over"
        : null;
  }

  private static String isolation(Group group, boolean leases) {
    if (group.isShard()) {
      return "for about cluster-node-timeout";
    }
    if (leases) {
      return "until its lease expires";
    }
    if (group.weakest("vigil-min-replicas-to-answer") > 0) {
      return "only if replicas are isolated with it";
    }
    return group.weakest("min-replicas-to-write") > 0 && group.weakest("min-replicas-max-lag") > 0
        ? "for min-replicas-max-lag seconds, or longer if replicas are isolated with it"
        : "until the partition ends (split brain)";
  }

  /** A group's node acknowledges nothing while its AOF fails, so that costs no write. */
  private static boolean reliesOnLastSave(Member node) {
    return node.info.is("aof_enabled", "0")
        || (DurabilityChecks.cannotPersist(node) && !node.isSelfManaged());
  }

  /** The weakest node decides, since it may be the one that returns as the primary. */
  private static String powerLoss(List<Member> nodes) {
    if (!nodes.stream().allMatch(each -> each.config.has("save"))) {
      return "The persistence settings could not be read.";
    }
    String loss;
    if (nodes.stream().anyMatch(DurabilityChecks::hasNoPersistence)) {
      loss = "can lose everything";
    } else if (nodes.stream().anyMatch(Guarantee::reliesOnLastSave)) {
      loss = "can lose the writes since the last successful save";
    } else if (nodes.stream()
        .anyMatch(
            each ->
                each.config.is("appendfsync", "no")
                    || each.config.is("no-appendfsync-on-rewrite", "yes"))) {
      loss = "can lose what the kernel has not flushed";
    } else if (nodes.stream().anyMatch(each -> each.config.is("appendfsync", "everysec"))) {
      loss = "can lose about one second of writes";
    } else {
      loss = "loses nothing more";
    }
    return "A power cut of all nodes " + loss + ".";
  }
}
