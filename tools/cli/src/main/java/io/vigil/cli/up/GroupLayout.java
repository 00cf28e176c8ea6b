package io.vigil.cli.up;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Who belongs to a group, each with its port and folder: a primary, its replicas and Sentinels; or
 * the primaries of a cluster or of shards, and the replicas of each.
 */
final class GroupLayout {
  private static final int BUS_PORT_DISTANCE = 10_000;

  private final List<Member> nodes = new ArrayList<>();
  private final List<Member> sentinels = new ArrayList<>();
  private final int primaries;
  private final int standby;
  private final boolean sharded;

  /**
   * Counts the ports from the first node's on.
   *
   * @param primaries 1, or those of a cluster or of the shards
   * @param replicas of each primary
   * @param standby the further nodes of each self-managed group that form its second site
   * @throws UpException if they do not fit below 65536, or are too many
   */
  GroupLayout(
      Path directory,
      int firstPort,
      int primaries,
      int replicas,
      int standby,
      int sentinelCount,
      boolean sharded) {
    this.primaries = primaries;
    this.sharded = sharded;
    this.standby = standby;
    if (standby > 1 + replicas) {
      throw new UpException(
          "--standby %d is more than the %d nodes of the active site."
              .formatted(standby, 1 + replicas));
    }
    int count = primaries * (1 + replicas + standby);
    if (count > UpOptions.MAX_MEMBERS) {
      throw new UpException(
          (sharded ? "--shards " : "--cluster ")
              + primaries
              + " with --replicas "
              + replicas
              + (standby > 0 ? " and --standby " + standby : "")
              + " makes more than "
              + UpOptions.MAX_MEMBERS
              + " nodes.");
    }
    requireFit(firstPort, "node", count - 1);
    if (sentinelCount > 0) {
      requireFit(firstPort, "Sentinel", UpOptions.SENTINEL_PORT_DISTANCE + sentinelCount - 1);
    }
    if (isCluster()) {
      requireFit(firstPort, "cluster bus", BUS_PORT_DISTANCE + count - 1);
    }
    for (int i = 0; i < count; i++) {
      int port = firstPort + i;
      nodes.add(new Member(Member.Kind.NODE, port, directory.resolve("node-" + port)));
    }
    for (int i = 0; i < sentinelCount; i++) {
      int port = firstPort + UpOptions.SENTINEL_PORT_DISTANCE + i;
      sentinels.add(new Member(Member.Kind.SENTINEL, port, directory.resolve("sentinel-" + port)));
    }
  }

  private static void requireFit(int firstPort, String what, int distance) {
    int last = firstPort + distance;
    if (last > 65_535) {
      throw new UpException(
          "--port %d is too high: the last %s would listen on %d."
              .formatted(firstPort, what, last));
    }
  }

  boolean isCluster() {
    return primaries > 1 && !sharded;
  }

  /** True if the nodes have {@code vigil-shards}, even for one shard. */
  boolean isSharded() {
    return sharded;
  }

  /** The nodes of the self-managed group that {@code node} is in. */
  List<Member> groupOf(Member node) {
    int size = nodes.size() / primaries;
    int first = nodes.indexOf(node) / size * size;
    return nodes.subList(first, first + size);
  }

  /** The self-managed groups, in the order of their ports. */
  List<List<Member>> groups() {
    return nodes.stream().map(this::groupOf).distinct().toList();
  }

  /** The same groups as shards, with more or fewer at the end. */
  GroupLayout withShards(int shards) {
    Member first = nodes.getFirst();
    return new GroupLayout(
        first.directory().getParent(), first.port(), shards, replicas(), standby, 0, true);
  }

  /** How many primaries there are. */
  int primaries() {
    return primaries;
  }

  /** How many replicas each primary has at first, without a standby site. */
  int replicas() {
    return nodes.size() / primaries - 1 - standby;
  }

  /** The nodes of each group's second site; 0 without sites. */
  int standby() {
    return standby;
  }

  String siteOf(Member node) {
    return groupOf(node).indexOf(node) <= replicas() ? "east" : "west";
  }

  List<Member> nodes() {
    return nodes;
  }

  List<Member> sentinels() {
    return sentinels;
  }

  List<Member> all() {
    List<Member> all = new ArrayList<>(nodes);
    all.addAll(sentinels);
    return all;
  }

  /** The number of Sentinels that must agree that the primary is down: a majority. */
  int quorum() {
    return sentinels.size() / 2 + 1;
  }

  /** The ports at which somebody else listens already. */
  List<Integer> takenPorts() {
    List<Integer> taken = new ArrayList<>();
    for (Member member : all()) {
      if (isTaken(member.port())) {
        taken.add(member.port());
      }
    }
    return taken;
  }

  static boolean isTaken(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(
          true); // as servers do: connections of an earlier run that linger are no obstacle
      socket.bind(new InetSocketAddress(InetAddress.getByName(Member.HOST), port), 1);
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
