package io.vigil.embed;

import io.vigil.core.sentinel.SentinelService.GroupView;
import io.vigil.embed.Waiting.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Runs a group whose primary the Sentinels choose or, in strong mode, nominate. */
final class SentinelManager implements GroupManager {
  private final GroupPlan plan;
  private final String name;
  private final boolean strong;
  private final Faults faults;
  private final List<VigilServer> servers;
  private final List<VigilSentinel> sentinels;

  SentinelManager(
      GroupPlan plan, Faults faults, List<VigilServer> servers, List<VigilSentinel> sentinels) {
    this.plan = plan;
    this.name = plan.name();
    this.strong = plan.members().directives.areStrong();
    this.faults = faults;
    this.servers = servers;
    this.sentinels = sentinels;
  }

  @Override
  public void start(Deadline deadline) {
    for (int i = 0; i <= plan.replicas(); i++) {
      Blueprint blueprint = plan.server(i);
      servers.add(new VigilServer(blueprint, Life.begin(blueprint, faults)));
      if (i == 0) {
        servers.get(0).life().awaitReady(); // Else the replicas would look for it in vain.
      }
    }
    servers.forEach(server -> server.life().awaitReady());
    servers.get(0).awaitReplicas(servers.subList(1, servers.size()), deadline);
    for (Blueprint blueprint : plan.sentinelNodes()) {
      sentinels.add(new VigilSentinel(blueprint, Life.begin(blueprint, faults), name));
    }
    sentinels.forEach(sentinel -> sentinel.life().awaitReady());
    if (strong) {
      awaitVoters(deadline);
    } else {
      awaitSentinels(view -> isWhole(view, servers.get(0)), deadline);
    }
  }

  /** In strong mode the servers find their primary by themselves, and take no orders. */
  private void awaitVoters(Deadline deadline) {
    while (!deadline.left().isZero()) {
      VigilServer primary = primary();
      List<CompletableFuture<Void>> ready =
          new ArrayList<>(primary.whenAllVote(primary.othersIn(servers)));
      for (VigilSentinel sentinel : sentinels) {
        sentinel.tell(node -> node.sentinel().lookNow(name));
        ready.add(sentinel.when(view -> isWhole(view, primary)));
      }
      if (Waiting.allWithin(ready, RECHECK)) {
        return;
      }
    }
    throw new VigilException("timed out waiting for all servers of " + name + " to vote");
  }

  @Override
  public VigilServer primary() {
    Map<String, Integer> votes = new HashMap<>();
    String most = null;
    for (VigilSentinel sentinel : responsive()) {
      String named = Waiting.answer(sentinel.ask(node -> node.sentinel().primaryAddress(name)));
      if (votes.merge(named, 1, Integer::sum) > votes.getOrDefault(most, 0)) {
        most = named;
      }
    }
    for (VigilServer server : servers) {
      if (server.address().equals(most)) {
        return server;
      }
    }
    throw new VigilException("the Sentinels of " + name + " report an unknown primary: " + most);
  }

  private List<VigilSentinel> responsive() {
    List<VigilSentinel> found =
        sentinels.stream().filter(each -> each.isRunning() && !each.life().isSuspended()).toList();
    if (found.isEmpty()) {
      throw new VigilException("no Sentinel of " + name + " is running");
    }
    return faults.largestSide(found);
  }

  @Override
  public VigilServer awaitFailover(VigilServer former, Deadline deadline) {
    String old = former.address();
    String what = "a failover of " + name + " from " + old;
    List<CompletableFuture<Void>> switched = new ArrayList<>();
    for (VigilSentinel sentinel : responsive()) {
      switched.add(sentinel.when(view -> !view.primary().equals(old)));
    }
    Waiting.all(switched, deadline, what);
    VigilServer next = primary();
    Waiting.all(List.of(next.whenPrimary()), deadline, what);
    return next;
  }

  @Override
  public void requestFailover(VigilServer primary, Deadline deadline) {
    VigilSentinel leader = responsive().get(0);
    Waiting.all(
        List.of(leader.when(view -> view.fitReplicas() > 0 && !view.changing())),
        deadline,
        "a replica that can take over");
    leader.tell(node -> Calls.run(node, "SENTINEL", "FAILOVER", name));
  }

  @Override
  public void heal(Deadline deadline) {
    VigilNode.revive(sentinels);
    if (strong) {
      VigilNode.revive(servers);
      awaitVoters(deadline);
      return;
    }
    servers.forEach(server -> server.life().resume());
    VigilServer last = primary();
    if (!last.isRunning() && servers.stream().anyMatch(VigilNode::isRunning)) {
      awaitFailover(last, deadline);
    }
    VigilNode.revive(servers);
    awaitSentinels(view -> view.primaryAnswers() && !view.changing(), deadline);
    VigilServer primary = primary();
    for (VigilServer server : primary.othersIn(servers)) {
      // The Sentinels would tell them whom to follow, in the course of ten seconds.
      server.tell(primary::takeIn);
    }
    primary.awaitReplicas(primary.othersIn(servers), deadline);
    awaitSentinels(view -> isWhole(view, primary), deadline);
  }

  private void awaitSentinels(Predicate<GroupView> condition, Deadline deadline) {
    List<CompletableFuture<Void>> agreed = new ArrayList<>();
    for (VigilSentinel sentinel : sentinels) {
      sentinel.tell(node -> node.sentinel().lookNow(name));
      agreed.add(sentinel.when(condition));
    }
    Waiting.all(agreed, deadline, "the Sentinels of " + name);
  }

  private boolean isWhole(GroupView view, VigilServer primary) {
    return view.primary().equals(primary.address())
        && view.primaryAnswers()
        && view.fitReplicas() == servers.size() - 1
        && view.reachableSentinels() == sentinels.size() - 1
        && !view.changing();
  }
}
