package io.vigil.it.consistency;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Injects one fault into a healthy deployment, waits until clients write again, and repairs it. */
final class Faults {
  enum Kind {
    /** Cuts a caching proxy off from the nodes, but not from its clients. */
    PROXY_PARTITION,
    KILL,
    /** SIGSTOP, and SIGCONT after the failover. */
    STOP,
    /** Isolates the primary with as many replicas and Sentinels as stay a minority, and a proxy. */
    PARTITION,
    /** Kills the primary and starts it at once. */
    RESTART,
    /** The primary keeps its replicas and loses only the managers. */
    PARTIAL_PARTITION,
    /** Isolates the primary after a replica has missed some writes. */
    LAGGING_REPLICA,
    /** SIGTERM. */
    SHUTDOWN,
    /** Kills all nodes of the shard; the primary returns last. */
    KILL_ALL,
    /** SENTINEL FAILOVER on a replica of a self-managed group. */
    HAND_OVER
  }

  private static final List<Kind> QUICK =
      List.of(
          Kind.STOP, Kind.PARTITION, Kind.PARTIAL_PARTITION, Kind.LAGGING_REPLICA, Kind.HAND_OVER);

  private static final List<Kind> PARTITIONS =
      List.of(Kind.PROXY_PARTITION, Kind.PARTITION, Kind.PARTIAL_PARTITION, Kind.LAGGING_REPLICA);

  private final Deployment deployment;
  private final Clients clients;
  private final Random random;

  Faults(Deployment deployment, Clients clients, Random random) {
    this.deployment = deployment;
    this.clients = clients;
    this.random = random;
  }

  /** Each kind runs once, then chance takes over. It prefers those that start no process. */
  Kind choose(int round) {
    List<Kind> kinds = applicable(List.of(Kind.values()));
    if (round < kinds.size()) {
      return kinds.get(round);
    }
    List<Kind> choices = random.nextBoolean() ? kinds : applicable(QUICK);
    return choices.get(random.nextInt(choices.size()));
  }

  private List<Kind> applicable(List<Kind> kinds) {
    Kind foreign = deployment.options.group() ? Kind.PARTIAL_PARTITION : Kind.HAND_OVER;
    return kinds.stream()
        .filter(kind -> kind != foreign)
        .filter(kind -> kind != Kind.PROXY_PARTITION || deployment.options.nearCache())
        .filter(kind -> deployment.canPartition || !PARTITIONS.contains(kind))
        .toList();
  }

  void run(Kind kind, Member primary) throws IOException {
    Member witness =
        deployment.options.group()
            ? Deployment.except(deployment.servers, primary).getLast()
            : deployment.managers.getFirst();
    inject(kind, primary);
    if (kind != Kind.RESTART && kind != Kind.PROXY_PARTITION) {
      Poll.until(
          "a failover from " + primary + " after " + kind,
          () -> deployment.primaryOf(witness) != primary);
    }
    clients.awaitWrites();
    switch (kind) {
      case KILL, SHUTDOWN, KILL_ALL -> primary.start();
      case STOP -> primary.signal("CONT");
      default -> deployment.network.heal();
    }
  }

  private void inject(Kind kind, Member primary) throws IOException {
    ProxyNetwork network = deployment.network;
    List<Member> replicas = Deployment.except(deployment.servers, primary);
    switch (kind) {
      case PROXY_PARTITION ->
          network.cut(List.of(deployment.proxies.getFirst()), deployment.servers);
      case KILL -> primary.kill();
      case STOP -> primary.signal("STOP");
      case PARTITION -> network.cut(minority(primary, replicas), deployment.members());
      case RESTART -> {
        primary.kill();
        primary.start();
      }
      case PARTIAL_PARTITION -> network.cut(List.of(primary), deployment.managers);
      case LAGGING_REPLICA -> {
        network.cut(List.of(primary), List.of(replicas.get(random.nextInt(replicas.size()))));
        clients.awaitWrites();
        network.cut(List.of(primary), deployment.members());
      }
      case SHUTDOWN -> primary.shutDown();
      case HAND_OVER ->
          Poll.until(
              "a hand-over to start",
              () ->
                  !(replicas.getFirst().call("SENTINEL", "FAILOVER", Deployment.NAME)
                      instanceof Reply.Failure));
      case KILL_ALL -> {
        deployment.servers.forEach(Member::kill);
        for (Member replica : replicas) {
          replica.start();
        }
      }
    }
  }

  private List<Member> minority(Member primary, List<Member> replicas) {
    List<Member> side = new ArrayList<>(replicas.subList(0, replicas.size() / 2 - 1));
    side.add(primary);
    if (!deployment.options.cluster() && !deployment.options.group()) {
      side.add(deployment.managers.getLast());
    }
    if (deployment.options.nearCache()) {
      side.add(deployment.proxies.getLast());
    }
    return side;
  }
}
