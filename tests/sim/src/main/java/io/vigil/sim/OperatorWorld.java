package io.vigil.sim;

import io.vigil.core.acl.User;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A random sequence of ordinary operations on a group, without faults. Like automation, the
 * operator waits only for what systemd reports. Each operation must end, keep the keys that the
 * durability level guarantees, and leave every node running the users and settings asked for.
 */
final class OperatorWorld {
  private static final int OPERATIONS = 8;
  private static final long START_MS = 60_000;
  private static final long STOP_MS = 300_000;

  /** The time in which a change must take effect, and in which a wrong one would. */
  private static final long SETTLE_MS = 2_000;

  /** The value of an item that the file does not mention. */
  private static final String UNSET = "0";

  /** What the operator configures. A user's value is its password. */
  private enum Item {
    TIMEOUT("timeout", false),
    THRESHOLD("latency-monitor-threshold", false),
    APP("app", true),
    BATCH("batch", true);

    private final String id;
    private final boolean isUser;

    Item(String id, boolean isUser) {
      this.id = id;
      this.isUser = isUser;
    }

    String line(String value) {
      return isUser ? "user " + id + " on >" + value + " ~* +@all" : id + " " + value;
    }

    boolean has(SimMachine node, String value) {
      if (!isUser) {
        return node.node().observed().config.directive(id).text().equals(value);
      }
      User user = node.node().services().access().user(id);
      return user == null
          ? value.equals(UNSET)
          : user.passwords().size() == 1 && user.accepts(value);
    }
  }

  private enum Step {
    /** All files get new values. */
    CHANGE(world -> world.rollOut(world.changed(world.anyItem(), world.anyItem()))),
    /** All files go back to the version before. */
    ROLL_BACK(world -> world.rollOut(world.formerFiles)),
    /** All nodes restart, or are replaced, with unchanged files. */
    REDEPLOY(world -> world.rollOut(world.files)),
    /** One node has an edit, which changes nothing and is then withdrawn. */
    CANARY(OperatorWorld::canary),
    /** One new machine has a wrong file. */
    STRAY(OperatorWorld::stray),
    /** CONFIG SET or ACL SETUSER changes a value. */
    COMMAND(OperatorWorld::command),
    /** From three nodes to five, or back. */
    SCALE(OperatorWorld::scale);

    private final Consumer<OperatorWorld> script;

    Step(Consumer<OperatorWorld> script) {
      this.script = script;
    }
  }

  private final Scenario scenario;
  private final Rng rng;
  private final Durability level;
  private final OneLineGroup group;
  private final Counts counts = new Counts();
  private final List<String> kept = new ArrayList<>();
  private final Set<String> retiredByCommand = new TreeSet<>();
  private final Map<Item, String> expected = new EnumMap<>(Item.class);
  private Map<Item, String> files;
  private Map<Item, String> formerFiles;
  private int size = 3;
  private int serial = 1_000;

  private OperatorWorld(Scenario scenario) {
    this.scenario = scenario;
    rng = scenario.rng("operator world");
    level = Deployment.oneOf(rng, Durability.values());
    group = new OneLineGroup(scenario);
    Stream.of(Item.values()).forEach(item -> expected.put(item, newValue()));
    files = new EnumMap<>(expected);
    formerFiles = files;
  }

  static Outcome<Counts> run(long seed, boolean loud) {
    Scenario scenario = new Scenario(seed, loud);
    OperatorWorld world = new OperatorWorld(scenario);
    String violation = Violation.foundBy(world::operate);
    return new Outcome<>(
        seed, scenario.trace.hash(), scenario.scheduler.executed(), world.counts, violation);
  }

  private void operate() {
    create();
    verify("the first start");
    for (int i = 0; i < OPERATIONS; i++) {
      Step step = i == 0 ? Step.CHANGE : Deployment.oneOf(rng, Step.values());
      scenario.print("operator", "-- " + step + " at " + level + " with the files " + files);
      step.script.accept(this);
      verify(step.name());
      counts.steps.merge(step, 1L, Long::sum);
    }
  }

  /** One machine at a time. Those that do not exist yet have no DNS name, or do not answer. */
  private void create() {
    if (rng.nextInt(2) == 0) {
      for (int i = 0; i < size; i++) {
        scenario.network.name(OneLineGroup.host(i), "10.0.0." + (i + 1));
      }
    }
    for (int i = 0; i < size; i++) {
      awaitStart(group.add(text(files)));
    }
  }

  private void rollOut(Map<Item, String> next) {
    int way = rng.nextInt(4);
    if (way == 0) {
      shuffled().forEach(this::stop);
      shuffled().forEach(node -> deploy(node, next, false));
      if (level == Durability.MEMORY) {
        kept.clear();
      }
    } else {
      for (SimMachine node : shuffled()) {
        write();
        deploy(node, next, way == 1 || (way == 2 && rng.nextInt(2) == 0));
      }
    }
    expectChange(files, next);
    if (!next.equals(files)) {
      formerFiles = files;
      files = next;
    }
  }

  private void expectChange(Map<Item, String> before, Map<Item, String> after) {
    after.forEach(
        (item, value) -> {
          if (!value.equals(before.get(item)) && !retiredByCommand.contains(value)) {
            expected.put(item, value);
          }
        });
  }

  private void canary() {
    SimMachine node = shuffled().getFirst();
    Map<Item, String> trial = changed(anyItem());
    deploy(node, trial, false);
    verify("one node's edit");
    deploy(node, files, rng.nextInt(2) == 0);
  }

  private void stray() {
    SimMachine node = shuffled().getFirst();
    deploy(node, changed(Item.values()), true);
    verify("a stray file");
    deploy(node, files, rng.nextInt(2) == 0);
  }

  private void command() {
    Item item = rng.nextInt(2) == 0 ? Item.APP : Item.TIMEOUT;
    String value = newValue();
    String former = expected.put(item, value);
    SimMachine node = shuffled().getFirst();
    if (!item.isUser) {
      node.require("CONFIG", "SET", item.id, value);
      return;
    }
    node.require("ACL", "SETUSER", item.id, "on", "resetpass", ">" + value);
    if (!former.equals(UNSET)) {
      retiredByCommand.add(former);
    }
  }

  private void scale() {
    size = size == 3 ? 5 : 3;
    for (int i = 3; i < 5; i++) {
      if (size == 3) {
        if (group.primary() == group.node(i)) {
          deploy(group.node(i), files, false);
        }
        String name = OneLineGroup.host(i) + ":" + SimMachine.SERVER_PORT;
        group.awaitWhole().primary().require("CONSISTENCY", "REMOVE", name);
        stop(group.node(i));
      } else if (i < group.nodes().size()) {
        deploy(group.node(i), files, true);
      } else {
        awaitStart(group.add(text(files)));
      }
    }
  }

  /** Restarts a node with these files, or replaces its machine. */
  private void deploy(SimMachine node, Map<Item, String> values, boolean replaces) {
    stop(node);
    scenario.print(node.id(), (replaces ? "-- replaced, with " : "-- edited to ") + values);
    awaitStart((replaces ? node.wipe() : node).config(text(values)).start());
  }

  private String text(Map<Item, String> values) {
    return "protected-mode no\n%s\nvigil-group-durability %s\n"
            .formatted(OneLineGroup.line(size), level.wireName())
        + Stream.of(Item.values())
            .filter(item -> !values.get(item).equals(UNSET))
            .map(item -> item.line(values.get(item)) + "\n")
            .collect(Collectors.joining());
  }

  private Map<Item, String> changed(Item... items) {
    Map<Item, String> next = new EnumMap<>(files);
    Stream.of(items).forEach(item -> next.put(item, rng.nextInt(4) == 0 ? UNSET : newValue()));
    return next;
  }

  private Item anyItem() {
    return Deployment.oneOf(rng, Item.values());
  }

  private String newValue() {
    return Integer.toString(serial++);
  }

  private List<SimMachine> shuffled() {
    List<SimMachine> order = new ArrayList<>();
    group.nodes().subList(0, size).forEach(node -> order.add(rng.nextInt(order.size() + 1), node));
    return order;
  }

  private void awaitStart(SimMachine node) {
    scenario.await("the readiness of " + node, START_MS, node::hasStarted);
  }

  private void stop(SimMachine node) {
    if (node.isAlive()) {
      node.terminate();
    }
    scenario.await("the end of " + node, STOP_MS, () -> !node.isAlive());
  }

  private void write() {
    scenario.await("a primary", START_MS, () -> group.primary() != null);
    kept.add("key" + newValue());
    group.primary().require("SET", kept.getLast(), "v");
  }

  private void verify(String after) {
    group.awaitWhole();
    write();
    scenario.run(SETTLE_MS);
    for (SimMachine node : group.nodes().subList(0, size)) {
      String where = "After " + after + ", " + node;
      long keys = node.node().keyspace().size();
      Violation.check(keys == kept.size(), where + " has " + keys + " of " + kept.size() + " keys");
      expected.forEach(
          (item, value) ->
              Violation.check(item.has(node, value), where + " lacks: " + item.line(value)));
    }
  }

  static final class Counts implements Totals<Counts> {
    private final Map<Step, Long> steps = new EnumMap<>(Step.class);

    @Override
    public void add(Counts other) {
      other.steps.forEach((step, count) -> steps.merge(step, count, Long::sum));
    }

    @Override
    public String missing() {
      return Totals.zeros(
          Stream.of(Step.values())
              .map(step -> new Count(step.name(), steps.getOrDefault(step, 0L)))
              .toArray(Count[]::new));
    }

    @Override
    public String toString() {
      return steps.toString();
    }
  }
}
