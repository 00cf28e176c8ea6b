package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A group that loses its majority while a copy of its data survives. Seeds take turns through the
 * {@link Kind}s. The group must end with that copy, unless an operator or the time limit has given
 * it up; then its holder must have saved it.
 */
final class BestCopyWorld {
  private static final long RECOVERY_MS = 60_000;

  enum Kind {
    /** All voters lose their data, which a node without a vote still has. */
    NON_VOTER(BestCopyWorld::nonVoter),
    /** The only complete copy is behind a firewall that rejects, or for too long. */
    REJECTED(BestCopyWorld::rejected),
    /** The node with the best data has missed changes of users, scripts and settings. */
    LOGINS(BestCopyWorld::logins),
    /** The old majority returns after CONSISTENCY ACCEPT-LOSS, and one link heals first. */
    OVERRULED(BestCopyWorld::overruled),
    /** Fsynced data are damaged on all nodes, or on all but one. */
    DAMAGED(BestCopyWorld::damaged);

    private final Consumer<BestCopyWorld> script;

    Kind(Consumer<BestCopyWorld> script) {
      this.script = script;
    }
  }

  private final Scenario scenario;
  private final Rng rng;
  private final Counts counts = new Counts();
  private OneLineGroup group;

  private BestCopyWorld(Scenario scenario) {
    this.scenario = scenario;
    rng = scenario.rng("best copy world");
  }

  static Outcome<Counts> run(long seed, boolean loud) {
    Scenario scenario = new Scenario(seed, loud);
    BestCopyWorld world = new BestCopyWorld(scenario);
    Kind kind = Kind.values()[(int) (seed % Kind.values().length)];
    String violation =
        Violation.foundBy(
            () -> {
              kind.script.accept(world);
              // With all copies damaged, the group rightly stays down.
              if (world.group.primary() != null) {
                AvailabilityCheck.sample(scenario, world.group.nodes());
              }
            });
    return new Outcome<>(
        seed, scenario.trace.hash(), scenario.scheduler.executed(), world.counts, violation);
  }

  private SimMachine start(int size, Durability level) {
    group = OneLineGroup.start(scenario, size, "vigil-group-durability " + level.wireName());
    group.primary().require("SET", "early", "original");
    scenario.run(2_000);
    return group.primary();
  }

  private void nonVoter() {
    Durability level = oneOf(List.of(Durability.EVERYSEC, Durability.MEMORY));
    SimMachine primary = start(4, level);
    SimMachine spare = oneOf(group.others(primary));
    List<SimMachine> voters = group.others(spare);
    primary.require("CONSISTENCY", "REMOVE", spare.info("vigil_group_self"));
    scenario.run(1_000 + rng.nextInt(1_000));
    primary.require("SET", "late", "1");
    scenario.run(50);
    spare.slowDisk(rng.nextInt(8_000));
    scenario.partition(List.of(spare), voters, rng.nextInt(2) * rng.nextInt(20_000));
    for (SimMachine voter : voters) {
      voter.powerOff();
      if (rng.nextInt(4) == 0) {
        voter.wipe();
      }
    }
    startInAnyOrder(voters);
    verify("early", "late");
  }

  private void rejected() {
    SimMachine primary = start(3, Durability.MEMORY);
    List<SimMachine> replicas = group.others(primary);
    reject(List.of(primary), List.of(replicas.getFirst()));
    primary.require("SET", "late", "1");
    reject(List.of(primary), List.of(replicas.getLast()));
    List<SimMachine> restarted = replicas.subList(rng.nextInt(2), 2);
    restarted.forEach(SimMachine::kill);
    startInAnyOrder(restarted);
    if (rng.nextInt(3) > 0) {
      scenario.run(rng.nextInt(100_000));
      scenario.network.heal();
      verify("early", "late");
    } else {
      group.awaitSuccessor(primary, 130_000).require("SET", "after", "1");
      scenario.network.heal();
      verify("after");
      verifySaved(primary, "late");
    }
  }

  private void logins() {
    SimMachine primary = start(3, oneOf(List.of(Durability.EVERYSEC, Durability.MEMORY)));
    SimMachine behind = oneOf(group.others(primary));
    primary.require("ACL", "SETUSER", "revoked", "on", ">leaked");
    behind.require("CONFIG", "SET", "replica-priority", oneOf(List.of("0", "1", "200")));
    scenario.run(1_500);
    reject(List.of(behind), group.others(behind));
    String script = primary.call("SCRIPT", "LOAD", "return 7");
    primary.require("CONFIG", "SET", "maxmemory-policy", "volatile-ttl");
    primary.require("ACL", "SETUSER", "added", "on");
    primary.call("ACL", "DELUSER", "revoked");
    group.others(behind).forEach(SimMachine::powerOff);
    scenario.network.heal();
    startInAnyOrder(group.others(behind));
    if (rng.nextInt(2) == 0) {
      scenario.run(rng.nextInt(600));
      oneOf(group.others(behind)).kill().start();
    }
    verify("early");
    for (SimMachine node : group.nodes()) {
      String users = node.call("ACL", "USERS");
      Violation.check(users.equals("[added, default]"), node + " has the users " + users);
      Violation.check(node.call("EVALSHA", script, "0").equals("7"), node + " has lost a script");
      Violation.check(
          node.call("CONFIG", "GET", "maxmemory-policy").contains("volatile-ttl"),
          node + " has an old setting");
    }
  }

  private void overruled() {
    Durability level = Deployment.oneOf(rng, Durability.values());
    int size = oneOf(List.of(3, 5));
    SimMachine primary = start(size, level);
    List<SimMachine> survivors = group.others(primary).subList(0, size / 2);
    List<SimMachine> old = new ArrayList<>(group.nodes());
    old.removeAll(survivors);
    reject(old, survivors);
    primary.require("SET", "given up", "1");
    scenario.run(2_000);
    boolean restarts = level != Durability.MEMORY && rng.nextInt(2) == 0;
    if (restarts) {
      old.forEach(SimMachine::powerOff);
    }
    SimMachine promoted = oneOf(survivors);
    scenario.run(3_000);
    promoted.require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.run(2_000);
    promoted.require("SET", "after", "1");

    if (restarts) {
      startInAnyOrder(old);
    }
    String one = oneOf(old).id();
    String other = oneOf(survivors).id();
    scenario.network.admit(
        rng.nextInt(2) == 0 ? new SimNetwork.Way(one, other) : new SimNetwork.Way(other, one));
    oneOf(old).slowDisk(rng.nextInt(2) * 100);
    scenario.run(15_000);
    for (SimMachine node : old) {
      Violation.check(!consensus(node).isServing(), node + " overrules the operator");
    }
    Violation.check(consensus(promoted).isServing(), promoted + " was deposed by the old side");
    scenario.network.heal();
    verify("early", "after");
    old.forEach(node -> verifySaved(node, "given up"));
  }

  private void damaged() {
    SimMachine primary = start(3, Durability.EVERYSEC);
    primary.require("SET", "late", "the last");
    scenario.run(3_000);
    String value = oneOf(List.of("original", "the last"));
    group.nodes().forEach(SimMachine::powerOff);
    SimMachine intact = rng.nextInt(3) == 0 ? null : oneOf(group.nodes());
    for (SimMachine node : group.others(intact)) {
      for (String path : filesWith(node, value)) {
        String changed = text(node, path).replace(value, "oriGinal");
        node.disk().install(path, changed.getBytes(StandardCharsets.ISO_8859_1));
      }
    }
    startInAnyOrder(group.nodes());
    if (rng.nextInt(2) == 0) {
      group.others(intact).forEach(node -> node.kill().start());
    }
    if (intact != null) {
      verify("early", "late");
      return;
    }
    boolean serves = scenario.runUntil(130_000, () -> group.primary() != null);
    Violation.check(!serves, "Damaged nodes have started an empty group");
    for (SimMachine node : group.nodes()) {
      Violation.check(!filesWith(node, "oriGinal").isEmpty(), node + " has deleted its files");
    }
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }

  private void reject(List<SimMachine> one, List<SimMachine> other) {
    scenario.network.reject(Scenario.ways(one, other));
  }

  private void startInAnyOrder(List<SimMachine> nodes) {
    List<SimMachine> left = new ArrayList<>(nodes);
    while (!left.isEmpty()) {
      scenario.run(rng.nextInt(2) * rng.nextInt(8_000));
      left.remove(rng.nextInt(left.size())).start();
    }
  }

  private void verify(String... keys) {
    scenario.awaitNoProblem(
        RECOVERY_MS,
        () -> group.primary() != null ? null : group.node(0).info("vigil_group_waiting_for"));
    scenario.await("equal copies", RECOVERY_MS, this::areEqual);
    scenario.run(2_000);
    for (String key : keys) {
      Violation.check(group.primary().call("EXISTS", key).equals("1"), key + " is lost");
    }
  }

  private boolean areEqual() {
    SimMachine primary = group.primary();
    return primary != null
        && group.nodes().stream()
            .allMatch(
                each ->
                    consensus(each).view().epoch() == consensus(primary).view().epoch()
                        && Arrays.equals(
                            each.node().keyspace().digest(), primary.node().keyspace().digest()));
  }

  private void verifySaved(SimMachine node, String key) {
    Violation.check(!filesWith(node, key).isEmpty(), node + " has not saved " + key);
    Violation.check(
        node.log().stream().anyMatch(line -> line.startsWith("Discarding writes that may")),
        node + " has not reported its discard");
    Violation.check(consensus(node).view().loss().epoch() > 0, "The loss is not recorded");
    counts.saved++;
  }

  private static List<String> filesWith(SimMachine node, String content) {
    return node.disk().paths().stream().filter(path -> text(node, path).contains(content)).toList();
  }

  private static String text(SimMachine node, String path) {
    return new String(node.disk().contentOf(path), StandardCharsets.ISO_8859_1);
  }

  static final class Counts implements Totals<Counts> {
    private long saved;

    @Override
    public void add(Counts other) {
      saved += other.saved;
    }

    @Override
    public String missing() {
      return Totals.zeros(new Count("saved copies", saved));
    }

    @Override
    public String toString() {
      return saved + " copies were saved before they were given up";
    }
  }
}
