package io.vigil.sim;

import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A primary, its replicas and three Sentinels with quorum 2 and a down-after of one second. Servers
 * start at 10.0.0.N with the DNS name dataN.sim, Sentinels at 10.0.1.N as sentinelN.sim.
 */
final class SentinelGroup {
  static final String NAME = "mymaster";
  static final int SENTINELS = 3;

  private static final long RECOVERY_MS = 60_000;
  private static final String SENTINEL_DEFAULTS =
      """
      sentinel resolve-hostnames yes
      sentinel monitor mymaster %s 6379 2
      sentinel down-after-milliseconds mymaster 1000
      sentinel failover-timeout mymaster 10000
      """;

  private final Scenario scenario;
  private final List<SimMachine> servers = new ArrayList<>();
  private final List<SimMachine> sentinels = new ArrayList<>();
  private int lookups;

  /** How the members refer to each other. */
  enum Addressing {
    IP,
    /**
     * The replicas and one Sentinel know the first primary's address by name; all else is by IP.
     */
    MIXED,
    /** Every member announces its DNS name. */
    HOSTNAMES
  }

  /** Starts the processes. The config lines are appended to the defaults. */
  SentinelGroup(
      Scenario scenario,
      int size,
      Addressing addressing,
      String serverConfig,
      String sentinelConfig) {
    this.scenario = scenario;
    boolean announce = addressing == Addressing.HOSTNAMES;
    String first = addressing == Addressing.IP ? "10.0.0.1" : "data1.sim";
    for (int i = 1; i <= size; i++) {
      String name = "data" + i + ".sim";
      if (addressing == Addressing.MIXED) {
        scenario.network.staticName(name, "10.0.0." + i);
      } else {
        scenario.network.name(name, "10.0.0." + i);
      }
      servers.add(
          scenario.server(
              "10.0.0." + i,
              "repl-diskless-sync-delay 0",
              i == 1 ? "" : "replicaof " + first + " 6379",
              announce ? "replica-announce-ip " + name : "",
              serverConfig));
    }
    // Replicas that miss a Sentinel's first INFO would be discovered only ten seconds later.
    scenario.run(100);
    for (int i = 1; i <= SENTINELS; i++) {
      String name = "sentinel" + i + ".sim";
      scenario.network.name(name, "10.0.1." + i);
      sentinels.add(
          scenario.sentinel(
              "10.0.1." + i,
              SENTINEL_DEFAULTS.formatted(announce || i == 1 ? first : "10.0.0.1"),
              announce ? "sentinel announce-hostnames yes\nsentinel announce-ip " + name : "",
              sentinelConfig));
    }
  }

  /**
   * Starts a group of {@code size} servers that use IP addresses, and waits until it is healthy.
   */
  static SentinelGroup start(
      Scenario scenario, int size, String serverConfig, String sentinelConfig) {
    return new SentinelGroup(scenario, size, Addressing.IP, serverConfig, sentinelConfig)
        .awaitHealthy();
  }

  List<SimMachine> servers() {
    return servers;
  }

  SimMachine server(int index) {
    return servers.get(index);
  }

  List<SimMachine> sentinels() {
    return sentinels;
  }

  SimMachine sentinel(int index) {
    return sentinels.get(index);
  }

  /** Runs SENTINEL SET on every Sentinel. */
  void set(String option, long value) {
    sentinels.forEach(each -> each.require("SENTINEL", "SET", NAME, option, Long.toString(value)));
  }

  /** The primary that all running Sentinels name; null if they differ or it is not a primary. */
  SimMachine primary() {
    List<SimMachine> named =
        sentinels.stream().filter(SimMachine::isAlive).map(this::namedBy).distinct().toList();
    SimMachine only = named.size() == 1 ? named.getFirst() : null;
    return only != null && only.isPrimary() ? only : null;
  }

  private SimMachine namedBy(SimMachine sentinel) {
    String address = sentinel.sentinelNode().sentinel().primaryAddress(NAME);
    return scenario.machineAt(address.substring(0, address.lastIndexOf(':')));
  }

  /** Asks the next Sentinel for the primary's host, as a client library does. It may not reply. */
  void locate(Consumer<String> found) {
    locate(scenario, sentinel(lookups++ % sentinels.size()).address(), found);
  }

  static void locate(Scenario scenario, String host, Consumer<String> found) {
    ClientLink link = new ClientLink(scenario.clients, host, SimMachine.SENTINEL_PORT, () -> {});
    link.send(
        reply -> {
          link.close();
          found.accept(((Reply.Array) reply).elements().getFirst().asText());
        },
        "SENTINEL",
        "GET-MASTER-ADDR-BY-NAME",
        NAME);
  }

  /** Waits until the group has converged and every Sentinel sees every member up. */
  SentinelGroup awaitHealthy() {
    scenario.awaitNoProblem(
        RECOVERY_MS,
        () -> {
          String problem = divergence();
          if (problem == null) {
            problem = unseenMember();
            if (problem != null) {
              scenario.run(250); // Asking the Sentinels is costly.
            }
          }
          return problem == null ? divergence() : problem;
        });
    return this;
  }

  /** A new group gets its id after two seconds, and cannot recognize strangers before that. */
  void awaitGroupId() {
    scenario.await(
        "a group id",
        15_000,
        () -> sentinels.stream().allMatch(each -> each.config().contains("group-id")));
    scenario.run(100);
  }

  /** Null if there is one agreed, writable primary and all replicas are at its position. */
  String divergence() {
    SimMachine primary = primary();
    List<SimMachine> primaries = servers.stream().filter(SimMachine::isPrimary).toList();
    if (primaries.size() != 1 || primaries.getFirst() != primary) {
      List<SimMachine> named = sentinels.stream().map(this::namedBy).toList();
      return "the primaries are " + primaries + ", the Sentinels name " + named;
    }
    for (SimMachine server : servers) {
      if (server != primary && !(server.isAlive() && server.node().replica().isConnected())) {
        return server + " has no link to the primary " + primary;
      }
      if (!position(server).equals(position(primary))) {
        return server + " is at " + position(server) + ", the primary at " + position(primary);
      }
    }
    return primary.node().replication().service.isAuthorized()
        ? null
        : "the primary " + primary + " refuses writes";
  }

  private static String position(SimMachine server) {
    ReplicationStream stream = server.node().stream();
    return stream.id() + ":" + stream.offset();
  }

  private String unseenMember() {
    for (SimMachine sentinel : sentinels) {
      if (countUp(sentinel, "MASTERS", "master") < 1
          || countUp(sentinel, "SENTINELS " + NAME, "sentinel") < sentinels.size() - 1
          || countUp(sentinel, "REPLICAS " + NAME, "slave") < servers.size() - 1) {
        return "the Sentinel " + sentinel + " does not see every member up";
      }
    }
    return null;
  }

  private static long countUp(SimMachine sentinel, String subcommand, String flags) {
    return sentinel.reply(("SENTINEL " + subcommand).split(" ")) instanceof Reply.Array members
        ? members.elements().stream()
            .map(SimClient::text)
            .filter(member -> member.contains("flags, " + flags + ", "))
            .filter(member -> !member.contains("master-link-status, err"))
            .count()
        : 0;
  }
}
