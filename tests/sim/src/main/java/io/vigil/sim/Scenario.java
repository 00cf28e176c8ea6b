package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Servers and Sentinels in simulated time, driven step by step. Time passes only in {@link #run},
 * {@link #await} and calls that wait for a reply; these must not be used inside a callback.
 *
 * <pre>
 *   Scenario scenario = new Scenario(1);
 *   SentinelGroup group = SentinelGroup.start(scenario, 2, "appendonly yes", "");
 *   group.server(0).call("SET", "key", "value");
 *   group.server(0).kill();
 *   scenario.await("a failover", 5_000, () -> group.primary() == group.server(1));
 * </pre>
 *
 * <p>Set the environment variable {@code SIM_LOG} to print every log line.
 */
final class Scenario {
  /** The machine that all clients run on. */
  static final String CLIENT = "10.0.2.1";

  private static final long MS = 1_000_000;

  final Scheduler scheduler = new Scheduler();
  final Trace trace = new Trace();
  final GroupTotals totals = new GroupTotals();
  final SimNetwork network;

  /** The environment of the client machine. */
  final Env clients;

  /** The clock of each new process runs up to so much too fast or too slow. */
  int clockErrorPercent;

  /** Otherwise the wall clock of each new process is up to a second off. */
  boolean synchronizesClocks;

  /** The memory for data of each new process. */
  long dataLimitBytes = SimProcess.DATA_LIMIT_BYTES;

  /** Null unless the world runs with the near cache. Set it before the world is made. */
  CacheSeeds nearCache;

  /** True if the world's group has a witness. Set it before the world is made. */
  boolean hasWitness;

  /** True if servers get the default AOF, as real ones do. */
  boolean hasDefaultAof;

  /** Is given each new machine before its first start. */
  Consumer<SimMachine> onNewMachine = _ -> {};

  final long seed;

  /** By machine, in place of {@link #dataLimitBytes}. */
  final Map<String, Long> dataLimits = new LinkedHashMap<>();

  /** By machine, the rate of its clock in percent. */
  final Map<String, Integer> clockRates = new LinkedHashMap<>();

  private final Map<String, SimMachine> machines = new LinkedHashMap<>();
  private final List<BiConsumer<SimMachine, String>> logListeners = new ArrayList<>();
  private final List<SimMachine> outsiders = new ArrayList<>();
  private final boolean loud;
  private long processes;
  private int addresses;

  Scenario(long seed) {
    this(seed, false);
  }

  Scenario(long seed, boolean loud) {
    this.seed = seed;
    this.loud = loud || System.getenv("SIM_LOG") != null;
    network = new SimNetwork(scheduler, rng("network"), trace);
    clients = newProcess(CLIENT, new SimDisk()).env();
  }

  /** A random stream that depends only on the seed and on {@code purpose}. */
  Rng rng(String purpose) {
    return Rng.stream(seed, purpose);
  }

  /** Starts a server on port 6379 of a new machine, with these lines in its config file. */
  SimMachine server(String address, String... config) {
    return add(new SimMachine(this, address, false, String.join("\n", config)));
  }

  /** Starts a Sentinel on port 26379 of a new machine, with these lines in its config file. */
  SimMachine sentinel(String address, String... config) {
    return add(new SimMachine(this, address, true, String.join("\n", config)));
  }

  /** Starts a proxy for these nodes on port 6379 of a new machine. */
  SimMachine proxy(String address, List<Address> nodes, String... config) {
    return add(new SimMachine(this, address, false, String.join("\n", config)).proxyFor(nodes));
  }

  /** A new machine, not started yet, whose log lines reach no listener. */
  SimMachine outsider() {
    SimMachine machine = new SimMachine(this, newAddress(), false, "");
    machines.put(machine.id(), machine);
    outsiders.add(machine);
    return machine;
  }

  private SimMachine add(SimMachine machine) {
    if (machines.putIfAbsent(machine.id(), machine) != null) {
      throw new IllegalArgumentException(machine + " is taken: start elsewhere and move there");
    }
    onNewMachine.accept(machine);
    return machine.start();
  }

  /** An address that no machine has had. */
  String newAddress() {
    return "10.0.9." + ++addresses;
  }

  List<SimMachine> machines() {
    return List.copyOf(machines.values());
  }

  /** The machine that an address or DNS name leads to now, or null. */
  SimMachine machineAt(String host) {
    return machines.get(network.machineAt(host));
  }

  SimProcess newProcess(String machine, SimDisk disk) {
    Rng rng = rng(machine + "/" + processes++);
    SimProcess process =
        new SimProcess(
            machine, scheduler, network, disk, trace, rng, totals, (_, line) -> log(machine, line));
    process.dataLimitBytes = dataLimits.getOrDefault(machine, dataLimitBytes);
    if (synchronizesClocks) {
      process.synchronizeClock();
    }
    process.clockRate(clockRates.getOrDefault(machine, 100));
    if (clockErrorPercent > 0) {
      process.clockRate(100 - clockErrorPercent + rng.nextInt(2 * clockErrorPercent + 1));
    }
    return process;
  }

  /** Drops all traffic between the two sides for a while. Clients still reach both. */
  void partition(List<SimMachine> one, List<SimMachine> other, long durationMs) {
    network.cut(ways(one, other), durationMs);
  }

  /** Adds latency in both directions between the two sides for a while. */
  void delay(List<SimMachine> one, List<SimMachine> other, long latencyMs, long durationMs) {
    network.slow(ways(one, other), latencyMs * MS, durationMs);
  }

  static List<SimNetwork.Way> ways(List<SimMachine> one, List<SimMachine> other) {
    List<String> ids = other.stream().map(SimMachine::id).toList();
    return one.stream()
        .flatMap(machine -> SimNetwork.ways(machine.id(), ids, true, true).stream())
        .toList();
  }

  long nowMs() {
    return scheduler.nowNanos() / MS;
  }

  void after(long delayMs, Runnable action) {
    scheduler.after(delayMs * MS, action);
  }

  void run(long durationMs) {
    scheduler.runUntil(scheduler.nowNanos() + durationMs * MS);
  }

  /** Runs until the condition holds; false if it still does not after the timeout. */
  boolean runUntil(long timeoutMs, BooleanSupplier condition) {
    long startMs = nowMs();
    while (!condition.getAsBoolean()) {
      long elapsedMs = nowMs() - startMs;
      if (elapsedMs >= timeoutMs) {
        return false;
      }
      // Short waits stay exact, and long ones cheap.
      run(Math.min(1 + elapsedMs / 100, timeoutMs - elapsedMs));
    }
    return true;
  }

  /** Runs until the condition holds, and fails after the timeout. */
  void await(String what, long timeoutMs, BooleanSupplier condition) {
    awaitNoProblem(timeoutMs, () -> condition.getAsBoolean() ? null : "still waiting for " + what);
  }

  /** Runs until {@code problem} returns null, and fails with its text after the timeout. */
  void awaitNoProblem(long timeoutMs, Supplier<String> problem) {
    if (!runUntil(timeoutMs, () -> problem.get() == null)) {
      throw new Violation("After " + timeoutMs + " ms: " + problem.get());
    }
  }

  /** Runs until any process logs a line with this prefix. */
  void awaitLog(String prefix, long timeoutMs) {
    boolean[] seen = new boolean[1];
    BiConsumer<SimMachine, String> listener = (_, line) -> seen[0] |= line.startsWith(prefix);
    onLog(listener);
    await(prefix, timeoutMs, () -> seen[0]);
    logListeners.remove(listener);
  }

  /** Runs a whole simulation and reports what it did and violated. */
  Outcome<GroupTotals> outcomeOf(Violation.Run simulation) {
    String violation = Violation.foundBy(simulation);
    for (SimMachine machine : machines.values()) {
      totals.lostBytes += machine.disk().tornBytes();
      totals.refusedDiskWrites += machine.disk().refusedWrites();
    }
    totals.unresolvedNames = network.unresolved();
    return new Outcome<>(seed, trace.hash(), scheduler.executed(), totals, violation);
  }

  /** Calls the listener for every log line, from inside the process that logs it. */
  void onLog(BiConsumer<SimMachine, String> listener) {
    logListeners.add(listener);
  }

  private void log(String id, String line) {
    print(id, line);
    SimMachine machine = machines.get(id);
    machine.log().add(line);
    if (!outsiders.contains(machine)) {
      logListeners.forEach(listener -> listener.accept(machine, line));
    }
  }

  /** Adds a line to the printed log. */
  void print(String source, Object text) {
    if (loud) {
      System.out.printf("%9.3f %-8s %s%n", scheduler.nowNanos() / 1e9, source, text);
    }
  }
}
