package io.vigil.it.consistency;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

/** The command line. */
record Options(
    boolean cluster,
    boolean group,
    boolean shards,
    boolean nearCache,
    boolean witness,
    int nodes,
    int failovers,
    int downAfterMs,
    boolean strong,
    long seed,
    int soakMinutes,
    boolean sites,
    boolean saturate,
    boolean leak) {
  static final String USAGE =
      """
      Usage: ./vigil check-consistency [OPTIONS]
        Starts servers on loopback and runs Jedis and Lettuce against them while it kills, stops, restarts and
        partitions the primary. Then it checks that the clients' history is linearizable.

        --failovers N     end after the primary has changed N times (default 10)
        --cluster         use a cluster instead of Sentinels
        --group           use a self-managed group (vigil-group) instead of Sentinels
        --shards          grow one group to three shards and shrink them to two, and kill a primary in each step
        --near-cache      as --group, with clients that mostly read, through two caching proxies; fails without hits
        --witness         as --group, with the last node as a witness; also kills, freezes, cuts off and wipes each other node
        --nodes N         nodes of the group, or of the tested shard (3 to 9, default 3)
        --down-after MS   down-after-milliseconds, cluster-node-timeout or vigil-group-timeout (default 500; 2000 with --soak)
        --async           run without strong consistency, to see the check fail
        --seed N          seed for the order of faults
        --soak MINUTES    run the soak test instead, and finish the round that is running after that time
        --sites           with --soak: give each shard a standby in a second site, and switch sites in each round
        --saturate        with --soak: run one group and its proxy at full load instead
        --leak            with --saturate: plant a leak of 16 bytes per request and one object per failover, to see it fail

      The soak test needs Linux, openssl and 3 GB of memory. Two shards, a proxy and a backup, all with TLS, carry
      queues, locks, Pub/Sub and a cache with TTLs, while clients come and go. In each round of a few minutes,
      nodes are killed, frozen, wiped and restarted, a shard joins and leaves, and the password changes. It checks that:
        - the history is linearizable, jobs and messages arrive once and in order, and keys expire on time;
        - the proxy's clients get no error, except that one with an old password may be closed while shards change;
        - the replicas are equal, and the backup has no gap and restores the same data, several times in each round;
        - heap after collection, resident memory, descriptors, threads, disk use and log volume per round level off
          in the proxy, the backup and the nodes that are never ended. After a warm-up, the run has three equal parts.
          A resource fails if its minimum rises from each part to the next by more than the printed tolerance, or
          ends above twice the peak from before the second part.
          Under 15 minutes is too short to judge this; longer runs have at least 4 rounds.
      With --saturate, clients of the proxy and of one node send pipelines, jobs and values of up to 1 MB to a cache that
      fills its heap, and 200 subscribers listen. Each round has hand-overs, slow links, and a kill or restart of the primary.
      Findings are printed as they occur. It fails if:
        - a client gets an error or a wrong reply, misses a message or is closed, or the cache shrinks by a fifth;
        - the replicas differ, or the backup has a gap or restores other data;
        - in three of four rounds, the heap at rest grows by more than 1 byte per request plus 32 KiB per failover, or
          descriptors, threads or the objects of one class grow by more than one for every two failovers.
          Under 10 minutes is too short to judge this.
      Run ./vigil build first, so that nodes start cheaply, and edit nothing meanwhile: a node that restarts would rebuild.

      Exit status: 0 if the check passes, 1 if it fails, 2 for bad options. A failed run keeps its logs.
      """;

  Options {
    if (nearCache && (cluster || shards || !strong || soakMinutes > 0)) {
      throw new IllegalArgumentException(
          "--near-cache does not go with --cluster, --shards, --async or --soak");
    }
    if (witness && (cluster || shards || !strong || soakMinutes > 0)) {
      throw new IllegalArgumentException(
          "--witness does not go with --cluster, --shards, --async or --soak");
    }
    if ((sites || saturate) && soakMinutes == 0) {
      throw new IllegalArgumentException((sites ? "--sites" : "--saturate") + " requires --soak");
    }
    if (saturate ? sites : leak) {
      throw new IllegalArgumentException(
          saturate ? "--saturate does not go with --sites" : "--leak requires --saturate");
    }
    if (soakMinutes > 0 && !Files.exists(Path.of("/proc/self/status"))) {
      throw new IllegalArgumentException("--soak needs Linux");
    }
  }

  static Options parse(String... arguments) {
    boolean cluster = false;
    boolean group = false;
    boolean shards = false;
    boolean nearCache = false;
    boolean witness = false;
    boolean strong = true;
    int nodes = 3;
    int failovers = 0;
    int downAfterMs = 0;
    int soakMinutes = 0;
    boolean sites = false;
    boolean saturate = false;
    boolean leak = false;
    long seed = System.currentTimeMillis() % 1_000_000;
    for (Iterator<String> rest = List.of(arguments).iterator(); rest.hasNext(); ) {
      String name = rest.next();
      switch (name) {
        case "--cluster" -> cluster = true;
        case "--group" -> group = true;
        case "--shards" -> shards = true;
        case "--near-cache" -> nearCache = true;
        case "--witness" -> witness = true;
        case "--soak" -> soakMinutes = number(name, rest, 1, 1_440);
        case "--sites" -> sites = true;
        case "--saturate" -> saturate = true;
        case "--leak" -> leak = true;
        case "--async" -> strong = false;
        case "--nodes" -> nodes = number(name, rest, 3, 9);
        case "--failovers" -> failovers = number(name, rest, 1, 10_000);
        case "--down-after" -> downAfterMs = number(name, rest, 100, 10_000);
        case "--seed" -> seed = number(name, rest, 0, 999_999_999);
        default -> throw new IllegalArgumentException("unknown option '" + name + "'; see --help");
      }
    }

    if (soakMinutes > 0 && (cluster || group || shards || !strong || failovers != 0)) {
      throw new IllegalArgumentException(
          "--soak goes only with --sites, --saturate, --nodes, --down-after and --seed");
    }
    if (downAfterMs == 0) {
      downAfterMs = soakMinutes > 0 ? 2_000 : 500;
    }
    if ((group || shards) && (cluster || !strong)) {
      throw new IllegalArgumentException(
          (shards ? "--shards" : "--group") + " goes with neither --cluster nor --async");
    }
    if (shards && failovers != 0) {
      throw new IllegalArgumentException("--shards has a fixed number of failovers");
    }
    if (failovers == 0) {
      failovers = shards ? Resharding.FAILOVERS : 10;
    }
    return new Options(
        cluster,
        group || shards || nearCache || witness,
        shards,
        nearCache,
        witness,
        nodes,
        failovers,
        downAfterMs,
        strong,
        seed,
        soakMinutes,
        sites,
        saturate,
        leak);
  }

  private static int number(String name, Iterator<String> rest, int min, int max) {
    String text = rest.hasNext() ? rest.next() : "";
    int number = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    if (number < min || number > max) {
      throw new IllegalArgumentException(
          "%s requires a number from %d to %d, not '%s'".formatted(name, min, max, text));
    }
    return number;
  }
}
