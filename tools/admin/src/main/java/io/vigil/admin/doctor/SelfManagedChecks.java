package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What only a {@code vigil-group} needs: an elected primary, and nodes that reach each other. */
record SelfManagedChecks(Discovery found, Report report) {
  private static final String WAITING = "vigil_group_waiting_for";
  private static final String READ_PORT = "vigil_group_read_port";
  private static final List<String> SAME_EVERYWHERE =
      List.of("vigil-group-name", "vigil-group-timeout");

  /** Leaves out nodes that still replicate from a server outside the group, on their way in. */
  List<Member> nodes() {
    return found.dataNodes().stream()
        .filter(each -> each.isSelfManaged() && !followsOutsider(each))
        .toList();
  }

  private boolean followsOutsider(Member node) {
    return node.isReplica()
        && found.at(node.source()).isDataNode()
        && !found.at(node.source()).isSelfManaged();
  }

  /** Returns the groups for the checks that all groups get, without those that have no primary. */
  List<Group> run() {
    List<Member> nodes = nodes();
    if (nodes.stream().noneMatch(Member::isOneOfSeveralShards)) {
      return check(nodes.getFirst().groupName(), nodes);
    }
    List<Group> groups = new ArrayList<>();
    for (Set<Member> shard : shards(nodes)) {
      String name = ShardChecks.name(shard.stream().map(each -> each.address).toList());
      groups.addAll(check(name, nodes.stream().filter(shard::contains).toList()));
    }
    groups.forEach(shard -> SiteChecks.requireStandby(shard, report));
    SiteChecks.acrossShards(report);
    return groups;
  }

  /** By who names whom, since a node that is new or has lost its files has no shard id. */
  private List<Set<Member>> shards(List<Member> nodes) {
    List<Set<Member>> shards = new ArrayList<>();
    for (Member node : nodes) {
      Set<Member> shard = new HashSet<>(Set.of(node));
      node.peers.forEach(peer -> shard.add(found.at(peer)));
      node.voters().forEach(voter -> shard.add(found.at(voter)));
      if (node.peers.isEmpty()) {
        node.listed().forEach(listed -> shard.add(found.at(listed)));
      }
      shards.stream().filter(other -> !Collections.disjoint(other, shard)).forEach(shard::addAll);
      shards.removeIf(shard::containsAll);
      shards.add(shard);
    }
    return shards;
  }

  private List<Group> check(String name, List<Member> nodes) {
    new SiteChecks(name, nodes, report).run();
    Member primary = primary(nodes);
    new WitnessChecks(name, nodes, primary, report).run();
    for (Member node : nodes) {
      if (!node.info.is(WAITING, "")) {
        report.warning(
            Check.GROUP_WAITING, node, "It is not ready: " + node.info.text(WAITING) + ".");
      }
      links(node);
      seeds(node);
      nearCache(node);
    }
    SAME_EVERYWHERE.forEach(directive -> compare(directive, name, nodes));
    // The numbers may differ, but the readers of a node without one load the primary.
    if (nodes.stream().anyMatch(each -> each.info.number(READ_PORT) > 0 && !each.isWitness())) {
      nodes.stream()
          .filter(each -> each.info.number(READ_PORT) <= 0 && !each.isWitness())
          .forEach(
              each ->
                  report.warning(
                      Check.NO_READ_PORT,
                      each,
                      "It has no vigil-group-read-port, unlike other nodes."));
    }
    for (Watch watch : found.watches()) {
      report.warning(
          Check.NEEDLESS_SENTINEL,
          watch.sentinel(),
          "It monitors a group that elects its own primary, and may name the wrong one.");
    }
    if (primary == null) {
      report.critical(Check.NO_PRIMARY, name, "No node knows of an elected primary.");
      return List.of();
    }
    for (Member node : nodes) {
      Member forced =
          Stream.concat(Stream.of(primary), nodes.stream())
              .filter(each -> each.overrules(node))
              .findFirst()
              .orElse(null);
      if (node.isPrimary() && forced != null) {
        report.critical(
            Check.TWO_PRIMARIES,
            node,
            "It still serves, although "
                + (forced == primary ? "" : "the side of ")
                + forced
                + " was promoted by force. Its writes will be discarded.");
      }
    }
    Map<Boolean, List<Member>> byIsWitness =
        Stream.concat(
                nodes.stream(), nodes.stream().flatMap(each -> each.peers.stream()).map(found::at))
            .filter(each -> each != primary)
            .distinct()
            .collect(Collectors.partitioningBy(found::isWitness));
    return List.of(
        new Group(name, primary, byIsWitness.get(false), List.of(), byIsWitness.get(true)));
  }

  /** The node that serves, or else the one that the most advanced replica follows. */
  private Member primary(List<Member> nodes) {
    return nodes.stream()
        .filter(each -> each.info.is("vigil_consensus_state", "serving"))
        .max(Comparator.comparingLong(Member::lossEpoch))
        .or(
            () ->
                nodes.stream()
                    .filter(each -> each.isReplica() && !each.info.is("vigil_group_primary", ""))
                    .max(Comparator.comparingLong(Member::offset))
                    .map(each -> found.at(each.source())))
        .orElse(null);
  }

  /** A primary names the replica that turns the caches off, and that replica names its client. */
  private void nearCache(Member node) {
    String reason = node.info.text("vigil_near_cache_off_reason");
    if (!reason.isEmpty()) {
      report.warning(Check.NEAR_CACHE_OFF, node, "The near cache is off because " + reason + ".");
    }
    String proxies = node.info.text("vigil_near_cache_suspended_addresses");
    if (!proxies.isEmpty()) {
      report.warning(
          Check.NEAR_CACHE_SUSPENDED,
          node,
          "The near cache is off in the proxies that have delayed writes: "
              + proxies.replace(" ", ", ")
              + ".");
    }
  }

  /** Two replicas that cannot reach each other replicate well, but cannot elect a primary. */
  private void links(Member node) {
    for (InfoFields peer : node.peers) {
      if (Watch.isDown(peer) && found.at(peer).hasReplied()) {
        boolean ofStandby = report.isStandby(node) || report.isStandby(found.at(peer));
        report.warning(
            ofStandby ? Check.STANDBY_LINK_DOWN : Check.GROUP_LINK_DOWN,
            node,
            "It gets no reply from " + found.at(peer) + ", which the doctor can reach.");
      }
    }
  }

  /**
   * The voters are stored with the data, so after the loss of its disk a node has only its list.
   */
  private void seeds(Member node) {
    boolean namesPeer = node.peers.stream().map(Address::of).anyMatch(node.listed()::contains);
    if (!node.listed().isEmpty() && !node.peers.isEmpty() && !namesPeer) {
      report.warning(
          Check.STALE_GROUP_LIST,
          node,
          "Its vigil-group has no current address of another node, so it may be unable to"
              + " rejoin without its disk.");
    }
  }

  private void compare(String directive, String group, List<Member> nodes) {
    List<Member> readable = nodes.stream().filter(each -> each.config.has(directive)).toList();
    if (readable.stream().map(each -> each.config.text(directive)).distinct().count() > 1) {
      report.warning(
          Check.SETTINGS_DIFFER,
          group,
          readable.stream()
              .map(each -> each + " has " + each.config.text(directive))
              .sorted()
              .collect(Collectors.joining(", ", "The nodes differ on " + directive + ": ", ".")));
    }
  }
}
