package io.vigil.it.consistency;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Injects one fault into a healthy deployment, waits until clients write again, and repairs it. */
final class Faults {
  enum Kind {
    /** Cuts a caching proxy off from the nodes, but not from its clients. */
    PROXY_PARTITION,
    KILL_REPLICA,
    STOP_REPLICA,
    CUT_REPLICA,
    WIPE_REPLICA,
    KILL_WITNESS,
    STOP_WITNESS,
    WIPE_WITNESS,
    /**
     * Kills the nodes with the latest writes, which the witness has committed, and brings them
     * back.
     */
    KILL_CURRENT_COPY,
    /** Kills the primary, and starts it with an empty directory after the failover. */
    WIPE,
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
      List.of(
          Kind.PROXY_PARTITION,
          Kind.CUT_REPLICA,
          Kind.PARTITION,
          Kind.PARTIAL_PARTITION,
          Kind.LAGGING_REPLICA);

  private static final Set<Kind> ONLY_WITH_WITNESS = EnumSet.range(Kind.KILL_REPLICA, Kind.WIPE);
  private static final Set<Kind> OF_OTHERS = EnumSet.range(Kind.KILL_REPLICA, Kind.WIPE_WITNESS);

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
        // With a witness, a lagging replica and a lost primary are two failures.
        .filter(
            kind ->
                deployment.options.witness()
                    ? kind != Kind.LAGGING_REPLICA
                    : !ONLY_WITH_WITNESS.contains(kind))
        .filter(kind -> deployment.canPartition || !PARTITIONS.contains(kind))
        .toList();
  }

  void run(Kind kind, Member primary) throws IOException {
    if (OF_OTHERS.contains(kind)) {
      runOnOther(kind, primary);
    } else if (kind == Kind.KILL_CURRENT_COPY) {
      killCurrentCopy(primary);
    } else {
      runOnPrimary(kind, primary);
    }
  }

  private void runOnOther(Kind kind, Member primary) throws IOException {
    List<Member> others = Deployment.except(deployment.servers, primary);
    Member victim = kind.compareTo(Kind.KILL_WITNESS) < 0 ? others.getFirst() : others.getLast();
    switch (kind) {
      case STOP_REPLICA, STOP_WITNESS -> victim.signal("STOP");
      case CUT_REPLICA -> deployment.network.cut(List.of(primary), List.of(victim));
      default -> victim.kill();
    }
    Poll.until(
        "the primary to miss " + victim,
        () ->
            Integer.parseInt(primary.info().getOrDefault("vigil_voters_online", "0"))
                == others.size());
    clients.awaitWrites();
    switch (kind) {
      case STOP_REPLICA, STOP_WITNESS -> victim.signal("CONT");
      case CUT_REPLICA -> deployment.network.heal();
      case WIPE_REPLICA, WIPE_WITNESS -> victim.startEmpty();
      default -> victim.start();
    }
  }

  /** The stale nodes and the witness are a majority, and must not elect a primary. */
  private void killCurrentCopy(Member primary) throws IOException {
    List<Member> data = new ArrayList<>(Deployment.except(deployment.servers, primary));
    data.removeLast();
    List<Member> stale = data.subList(0, (data.size() + 1) / 2);
    List<Member> current = new ArrayList<>(data.subList(stale.size(), data.size()));
    current.add(primary);
    stale.forEach(Member::kill); // Behind a cut, they would get the writes when it heals.
    Poll.until(
        "the primary to miss " + stale,
        () ->
            Integer.parseInt(primary.info().getOrDefault("vigil_voters_online", "0"))
                == current.size() + 1);
    clients.awaitWrites();
    current.forEach(Member::kill);
    for (Member member : stale) {
      member.start();
    }
    Poll.until(
        stale + " to wait for the current copy",
        () -> {
          Map<String, String> info = stale.getFirst().info();
          return info.get("vigil_group_primary").isEmpty()
              && info.get("vigil_group_single_copy").equals("1");
        });
    for (Member member : current) {
      member.start();
    }
  }

  private void runOnPrimary(Kind kind, Member primary) throws IOException {
    Member observer =
        deployment.options.group()
            ? Deployment.except(deployment.servers, primary).getLast()
            : deployment.managers.getFirst();
    inject(kind, primary);
    if (kind != Kind.RESTART && kind != Kind.PROXY_PARTITION) {
      Poll.until(
          "a failover from " + primary + " after " + kind,
          () -> deployment.primaryOf(observer) != primary);
    }
    clients.awaitWrites();
    switch (kind) {
      case KILL, SHUTDOWN, KILL_ALL -> primary.start();
      case WIPE -> primary.startEmpty();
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
      case KILL, WIPE -> primary.kill();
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
        primary.kill(); // First, or it could still commit with a witness alone.
        replicas.forEach(Member::kill);
        for (Member replica : replicas) {
          replica.start();
        }
      }
      default -> throw new IllegalArgumentException(kind + " is no fault of the primary");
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
