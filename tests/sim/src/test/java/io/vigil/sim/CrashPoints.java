package io.vigil.sim;

import io.vigil.core.env.FileKeeper;
import io.vigil.sim.SimDisk.Crash;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Tries every crash point of a scenario.
 *
 * <p>After each change on a watched disk, it notes the files that each kind of {@link Crash} would
 * leave, together with what the node has promised by then. It later starts a node on each distinct
 * set of files, without peers, so that nothing can repair them. That node must start, keep its
 * promises and set nothing aside, and after a kill it must do so twice.
 */
final class CrashPoints {
  private static final Pattern TEMPORARY =
      Pattern.compile("(.*/)?temp-.*|.*\\.(tmp.*|new|trial|probe)");

  private final Scenario scenario;
  private final Map<Image, Point> points = new LinkedHashMap<>();
  private final Map<SimMachine, Promises> promises = new LinkedHashMap<>();
  private String step = "first start";

  /** What a start can tell of a crash. It sees that a temporary file exists, but never reads it. */
  private record Image(SimMachine machine, int powerCuts, Map<String, String> readable) {}

  private record Point(
      String name,
      long timeMs,
      Map<String, String> files,
      Map<String, Predicate<SimMachine>> promised) {}

  /** Checks of a restarted node, by their names. */
  private record Promises(
      Map<String, Predicate<SimMachine>> afterKill, Map<String, Predicate<SimMachine>> afterCut) {}

  /** Watches the machines with these addresses, from their first start on. */
  CrashPoints(Scenario scenario, String... addresses) {
    this.scenario = scenario;
    scenario.hasDefaultAof = true;
    scenario.onNewMachine =
        machine -> {
          if (List.of(addresses).contains(machine.id())) {
            watch(machine);
          }
        };
  }

  void watch(SimMachine machine) {
    promises.putIfAbsent(machine, new Promises(new TreeMap<>(), new TreeMap<>()));
    machine.disk().onChange(change -> note(machine, change));
  }

  /** Names the points from now on. */
  void step(String name) {
    step = name;
  }

  /** From now on, {@code kept} must hold after a kill. It replaces a promise of the same name. */
  void promise(SimMachine machine, String name, Predicate<SimMachine> kept) {
    if (promises.containsKey(machine)) {
      promises.get(machine).afterKill.put(name, kept);
      note(machine, "a reply");
    }
  }

  /** From now on, {@code kept} must also hold after a power cut. */
  void promiseDurably(SimMachine machine, String name, Predicate<SimMachine> kept) {
    if (promises.containsKey(machine)) {
      promises.get(machine).afterCut.put(name, kept);
      promise(machine, name, kept);
    }
  }

  /** Promises only grow, so the last point with the same files stands for all of them. */
  private void note(SimMachine machine, String change) {
    Promises made = promises.get(machine);
    for (Crash crash : Crash.values()) {
      boolean cut = crash != Crash.KILL;
      Map<String, String> files = machine.disk().filesAfter(crash);
      Map<String, String> readable = new TreeMap<>(files);
      readable.replaceAll((path, text) -> TEMPORARY.matcher(path).matches() ? "" : text);
      points.put(
          new Image(machine, cut ? 1 : 0, readable),
          new Point(
              machine + ", " + step + ", " + crash + " after " + change,
              scenario.nowMs(),
              files,
              new TreeMap<>(cut ? made.afterCut : made.afterKill)));
    }
  }

  int count() {
    return points.size();
  }

  /** One line for each point after which the node fails. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    points.forEach(
        (image, point) -> {
          String problem = Violation.foundBy(() -> restart(image, point));
          if (problem != null) {
            problems.add(point.name + ": " + problem);
          }
        });
    return problems;
  }

  private static void restart(Image image, Point point) {
    Scenario after = new Scenario(3);
    after.hasDefaultAof = true;
    after.run(point.timeMs + 2_000);
    after.onNewMachine = machine -> machine.mount(SimDisk.of(point.files, image.powerCuts));
    String address = image.machine.id();
    SimMachine node = image.machine.isSentinel() ? after.sentinel(address) : after.server(address);
    check(after, node, point);
    if (image.powerCuts == 0) {
      check(after, node.kill().start(), point);
    }
  }

  private static void check(Scenario after, SimMachine node, Point point) {
    after.run(20);
    after.runUntil(
        1_000, () -> !node.isAlive() || node.isSentinel() || !node.node().loading().isActive());
    require(node.isAlive(), node, "the node stops");
    require(
        node.disk().paths().stream().noneMatch(path -> path.startsWith(FileKeeper.REPLACED)),
        node,
        "files are set aside");
    point.promised.forEach((name, kept) -> require(kept.test(node), node, "it has lost " + name));
  }

  private static void require(boolean holds, SimMachine node, String problem) {
    if (!holds) {
      throw new Violation(problem + "; files " + node.disk().paths() + "; log " + node.log());
    }
  }
}
