package io.vigil.embed;

import io.vigil.core.base.Address;
import io.vigil.core.group.GroupSites;
import io.vigil.core.node.Node;
import io.vigil.embed.Waiting.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs a group whose servers elect their primary without Sentinels. */
final class SelfManager implements GroupManager {
  private record Elected(long epoch, VigilServer primary) {}

  private final GroupPlan plan;
  private final Faults faults;
  private final List<VigilServer> servers;

  /** The latest election seen. Servers name no primary during the next one. */
  private Elected latest;

  SelfManager(GroupPlan plan, Faults faults, List<VigilServer> servers) {
    this.plan = plan;
    this.faults = faults;
    this.servers = servers;
  }

  @Override
  public void start(Deadline deadline) {
    begin(0);
    awaitWhole(deadline);
  }

  void begin(int shard) {
    for (Blueprint blueprint : plan.selfManagedServers(shard)) {
      servers.add(new VigilServer(blueprint, Life.begin(blueprint, faults)));
    }
  }

  List<VigilServer> servers() {
    return servers;
  }

  void awaitWhole(Deadline deadline) {
    servers.forEach(server -> server.life().awaitReady());
    Waiting.all(
        List.of(servers.get(0).when(node -> node.group().primary() != null)),
        deadline,
        "the first election in " + plan.name());
    heal(deadline);
  }

  @Override
  public VigilServer primary() {
    // A forced switch can elect a primary on either side of a partition.
    for (VigilServer server : plan.standby() > 0 ? running() : responsive()) {
      note(Waiting.answer(server.ask(this::elected)));
    }
    return note(null);
  }

  private Elected elected(Node node) {
    return servers.stream()
        .filter(server -> names(node, server))
        .map(server -> new Elected(node.group().epoch(), server))
        .findFirst()
        .orElse(null);
  }

  /** Takes an election, or null, and returns the primary of the latest one. */
  private synchronized VigilServer note(Elected seen) {
    if (seen != null && (latest == null || seen.epoch >= latest.epoch)) {
      latest = seen;
    }
    return latest == null ? servers.get(0) : latest.primary;
  }

  private static boolean names(Node node, VigilServer server) {
    Address primary = node.group().primary();
    return primary != null && primary.port() == server.port();
  }

  private List<VigilServer> running() {
    return servers.stream().filter(each -> each.isRunning() && !each.life().isSuspended()).toList();
  }

  /** The running servers on the side that has the most voters. */
  List<VigilServer> responsive() {
    List<VigilServer> running = running();
    List<VigilServer> voters = faults.largestSide(inSiteOf(note(null), running));
    return voters.isEmpty()
        ? faults.largestSide(running)
        : running.stream()
            .filter(each -> !faults.isPartitioned(each.port(), voters.get(0).port()))
            .toList();
  }

  private List<VigilServer> inSiteOf(VigilServer server, List<VigilServer> among) {
    return plan.inSite(plan.siteOf(server.port()), among);
  }

  @Override
  public VigilServer awaitFailover(VigilServer former, Deadline deadline) {
    return awaitPrimary(
        primary -> {
          List<CompletableFuture<Void>> replaced =
              new ArrayList<>(whenAllNameAnother(responsive(), former));
          replaced.add(primary.whenPrimary());
          return replaced;
        },
        former,
        deadline,
        "a failover of " + plan.name() + " from " + former);
  }

  @Override
  public void requestFailover(VigilServer primary, Deadline deadline) {
    List<VigilServer> others = primary.othersIn(inSiteOf(primary, plan.withData(responsive())));
    if (!responsive().contains(primary) || others.isEmpty()) {
      throw new VigilException("a planned failover needs a reachable primary and replica");
    }
    Waiting.all(primary.whenFollowedBy(others), deadline, "a replica that can take over");
    String refusal = Waiting.answer(primary.ask(node -> node.group().plannedFailover().request()));
    if (refusal != null) {
      throw new VigilException("the failover of " + plan.name() + " was refused: " + refusal);
    }
  }

  @Override
  public void clear(List<VigilServer> cleared) {
    GroupManager.super.clear(plan.withData(cleared));
  }

  @Override
  public void heal(Deadline deadline) {
    VigilNode.revive(servers);
    awaitPrimary(this::whenWhole, null, deadline, "all servers of " + plan.name() + " to vote");
  }

  private List<CompletableFuture<Void>> whenWhole(VigilServer primary) {
    List<VigilServer> voters = inSiteOf(primary, servers);
    List<VigilServer> standbys = servers.stream().filter(each -> !voters.contains(each)).toList();
    List<CompletableFuture<Void>> whole =
        new ArrayList<>(primary.whenAllVote(primary.othersIn(voters)));
    if (plan.witness()) {
      // A replica that votes can still be behind the witness, and could then not be elected.
      whole.add(primary.when(node -> !node.group().witness().hasSingleCopy()));
    }
    if (!standbys.isEmpty()) {
      whole.addAll(primary.whenFollowedBy(standbys));
      servers.forEach(each -> whole.add(each.when(node -> hasStandbys(node, standbys.size()))));
    }
    return whole;
  }

  private static boolean hasStandbys(Node node, int count) {
    GroupSites sites = node.group().sites();
    return sites.switchingTo().isEmpty()
        && node.group().members().stream()
                .filter(each -> sites.isStandby(each) && each.isReachable())
                .count()
            == count;
  }

  /** Waits for a reachable primary other than {@code excluded} that meets its conditions. */
  private VigilServer awaitPrimary(
      Function<VigilServer, List<CompletableFuture<Void>>> conditions,
      VigilServer excluded,
      Deadline deadline,
      String what) {
    do {
      VigilServer primary = primary();
      List<VigilServer> reachable = responsive();
      if (reachable.isEmpty()) {
        throw new VigilException("no server of " + plan.name() + " is running");
      }
      if (primary == excluded || !reachable.contains(primary)) {
        Waiting.allWithin(whenAllNameAnother(reachable, primary), RECHECK);
      } else if (Waiting.allWithin(conditions.apply(primary), RECHECK)) {
        return primary;
      }
    } while (!deadline.left().isZero());
    throw new VigilException("timed out waiting for " + what);
  }

  private static List<CompletableFuture<Void>> whenAllNameAnother(
      List<VigilServer> nodes, VigilServer former) {
    return nodes.stream()
        .map(each -> each.when(node -> node.group().primary() != null && !names(node, former)))
        .toList();
  }
}
