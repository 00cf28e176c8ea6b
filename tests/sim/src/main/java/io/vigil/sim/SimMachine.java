package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Address;
import io.vigil.core.base.Rng;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.env.Network.ListenAddress;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.Node;
import io.vigil.core.node.SentinelNode;
import io.vigil.core.persist.load.DefaultAof;
import io.vigil.core.proxy.Proxy;
import io.vigil.core.relay.Failures;
import io.vigil.core.resp.Reply;
import io.vigil.core.service.Served;
import io.vigil.core.service.ServedNode;
import io.vigil.core.service.ServedProxy;
import io.vigil.core.service.ServedSentinel;
import io.vigil.core.service.StartedFrom;
import io.vigil.core.service.Telemetry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A machine of a {@link Scenario}: a disk, an address and one restartable server, Sentinel or
 * proxy.
 */
final class SimMachine {
  /** A node without a primary closes no new connection sooner. */
  private static final long OUTAGE_CLOSE_MS = 250;

  static final int SERVER_PORT = 6379;
  static final int SENTINEL_PORT = 26379;
  private static final String CONFIG_FILE = "/vigil.conf";

  private final Scenario scenario;
  private final String id;
  private final boolean sentinel;
  private final Rng rng;
  private final List<String> log = new ArrayList<>();
  private SimDisk disk = new SimDisk();
  private SimProcess process;
  private Served served;
  private int port;
  private boolean lostPower;
  private ShutdownSequence shutdown;

  /** For a proxy, the nodes that it is given; otherwise null. */
  private List<Address> proxied;

  private Runnable onKill = () -> {};

  SimMachine(Scenario scenario, String id, boolean sentinel, String config) {
    this.scenario = scenario;
    this.id = id;
    this.sentinel = sentinel;
    this.rng = scenario.rng("disk of " + id);
    port = sentinel ? SENTINEL_PORT : SERVER_PORT;
    config("port " + port() + "\nprotected-mode no\n" + config + "\n");
  }

  /** Starts the process from the config file and the data on the disk. */
  SimMachine start() {
    requireStopped();
    scenario.print(id, "-- start at " + address());
    scenario.totals.restarts += process == null ? 0 : 1;
    process = scenario.newProcess(id, disk);
    lostPower = false;
    Env env = process.env();
    ConfigRegistry registry = new ConfigRegistry(new Settings(env.host()));
    ConfigLoader loader = new ConfigLoader(registry, disk, env.host(), env.log(), sentinel);
    try {
      loader.load(CONFIG_FILE, null, "");
      port = sentinel ? port : registry.settings().port.getInt();
      if (scenario.hasDefaultAof && !sentinel && proxied == null) {
        DefaultAof.apply(env, registry.settings(), loader);
      }
      StartedFrom from = new StartedFrom(registry, loader, CONFIG_FILE, "vigil", null);
      served = serve(env, from);
      listen(env, port(), served.acceptor());
      if (registry.settings().vigilShardsClusterPort.getInt() != 0) {
        listen(env, registry.settings().vigilShardsClusterPort.getInt(), served.acceptor());
      }
      if (registry.settings().vigilGroupReadPort.getInt() != 0) {
        listen(env, registry.settings().vigilGroupReadPort.getInt(), served.acceptor());
      }
      if (served.bus() != null) {
        listen(env, served.bus().port(), served.bus().acceptor());
      }
    } catch (ConfigError | IOException e) {
      throw new Violation(id + " does not start: " + e.getMessage(), e);
    }
    Runnable stopListening = () -> scenario.network.forget(process);
    shutdown = new ShutdownSequence(env, served.owner(stopListening));
    served.start(shutdown, () -> {});
    if (served instanceof ServedNode && registry.settings().vigilGroup.isSet()) {
      // The replica of a primary outside the group forwards no client.
      process.forbidDiskWaitsWhile(() -> !node().replication().followsOutsider());
      if (scenario.seed % 2 == 0) {
        SkippedStepCheck.install(this); // Odd seeds really skip the steps.
      }
    }
    return this;
  }

  private Served serve(Env env, StartedFrom from) throws ConfigError, IOException {
    if (proxied != null) {
      return new ServedProxy(env, from.registry().settings(), proxied);
    }
    return sentinel ? new ServedSentinel(env, from) : new ServedNode(env, from);
  }

  /** From its next start on, this machine runs a proxy. */
  SimMachine proxyFor(List<Address> nodes) {
    proxied = nodes;
    return this;
  }

  /** SIGTERM. */
  void terminate() {
    scenario.print(id, "-- terminate");
    ShutdownSequence.Options options = new ShutdownSequence.Options(false, false, false, false);
    process.env().timers().schedule(0, () -> shutdown.signal(options, null));
  }

  private void listen(Env env, int port, Acceptor acceptor) throws IOException {
    env.network().listen(new ListenAddress(address(), port, 511, null, 0), acceptor);
  }

  /** SIGKILL: the disk keeps everything that was written. */
  SimMachine kill() {
    scenario.print(id, "-- kill");
    scenario.totals.crashes += isAlive() ? 1 : 0;
    process.kill();
    onKill.run();
    return this;
  }

  void onKill(Runnable listener) {
    onKill = listener;
  }

  /** Power loss: what was not fsynced may be lost or torn. */
  SimMachine powerOff() {
    kill();
    disk.crash(rng);
    lostPower = true;
    return this;
  }

  /** True from a power cut until the next start. */
  boolean hasLostPower() {
    return lostPower;
  }

  /** SIGSTOP, and SIGCONT after the duration. */
  void pause(long durationMs) {
    scenario.print(id, "-- pause");
    scenario.totals.stalls++;
    process.stall(durationMs);
  }

  /** Pauses a virtual machine together with its clocks. */
  void freeze(long durationMs) {
    scenario.print(id, "-- freeze");
    process.freeze(durationMs);
  }

  /** Runs a command that takes so long. */
  void compute(long durationMs) {
    scenario.print(id, "-- a command takes " + durationMs + " ms");
    process.compute(durationMs);
  }

  /** Slows the background disk work of the running process; 0 ends that. */
  void slowDisk(long delayMs) {
    process.delayJobs(delayMs);
  }

  /** Every fsync takes this long, also after a restart, and blocks the thread that calls it. */
  void slowFsync(long latencyMs) {
    scenario.print(id, "-- fsync takes " + latencyMs + " ms");
    disk.syncLatency(latencyMs);
  }

  /** Each event-loop iteration of the running process takes up to this long; 0 ends that. */
  void slowCpu(long maxLagMs) {
    scenario.print(id, "-- an iteration takes up to " + maxLagMs + " ms");
    process.starve(maxLagMs);
  }

  /** Sets the wall clock forwards or backwards. */
  void jumpClock(long byMs) {
    process.jumpWallClock(byMs * 1_000);
  }

  /** Ends a pause early. */
  void resume() {
    scenario.print(id, "-- resume");
    process.resume();
  }

  /** Replaces all files but the config file with a backup made by {@code disk().copy()}. */
  SimMachine restore(SimDisk backup) {
    requireStopped();
    String config = config();
    disk = backup.copy();
    return config(config);
  }

  /** Replaces the disk, with its config file. */
  SimMachine mount(SimDisk other) {
    requireStopped();
    disk = other;
    return this;
  }

  /** Deletes all files but the config file. */
  SimMachine wipe() {
    return restore(new SimDisk());
  }

  /** Changes the address, as when a pod is rescheduled. DNS names follow. */
  SimMachine moveTo(String address) {
    requireStopped();
    scenario.network.move(id, address);
    return this;
  }

  private void requireStopped() {
    if (isAlive()) {
      throw new IllegalStateException(id + " is running");
    }
  }

  /** The current content of the config file. */
  String config() {
    return new String(disk.contentOf(CONFIG_FILE), ISO_8859_1);
  }

  /** Replaces the config file. */
  SimMachine config(String text) {
    disk.install(CONFIG_FILE, text.getBytes(ISO_8859_1));
    return this;
  }

  SimClient connect() {
    return new SimClient(scenario, address(), port());
  }

  /** Runs one command on a new connection; see {@link SimClient#call}. */
  String call(String... command) {
    long startMs = scenario.nowMs();
    String reply = SimClient.text(reply(command));
    if (!reply.equals(SimClient.CLOSED) || scenario.nowMs() - startMs < OUTAGE_CLOSE_MS) {
      return reply;
    }
    String why = SimClient.text(reply(Failures.WHY)); // As vigil-cli asks.
    return why.startsWith("MASTERDOWN") ? why : reply;
  }

  /** Runs a command that must reply OK. */
  void require(String... command) {
    String reply = call(command);
    Violation.check(reply.equals("OK"), List.of(command) + " on " + id + " returned " + reply);
  }

  /** Runs SAVE, waiting for any background save to end. */
  void save() {
    scenario.await("SAVE on " + id, 1_000, () -> call("SAVE").equals("OK"));
  }

  /** Like {@link #call}, with the reply's structure. */
  Reply reply(String... command) {
    try (SimClient client = connect()) {
      return client.send(command).read();
    }
  }

  /** The value of an INFO field, or null. */
  String info(String field) {
    return call("INFO", "everything")
        .lines()
        .filter(line -> line.startsWith(field + ":"))
        .map(line -> line.substring(field.length() + 1))
        .findFirst()
        .orElse(null);
  }

  /** The first address, which identifies the machine wherever it moves. */
  String id() {
    return id;
  }

  String address() {
    return scenario.network.addressOf(id);
  }

  int port() {
    return port;
  }

  /** The process that runs here, or ran last. */
  SimProcess process() {
    return process;
  }

  /** The other machines of its scenario. */
  List<SimMachine> others() {
    return scenario.machines().stream().filter(each -> each != this).toList();
  }

  SimDisk disk() {
    return disk;
  }

  /** The log lines of all processes that have run here. */
  List<String> log() {
    return log;
  }

  boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** What systemd and Docker are told. */
  boolean hasStarted() {
    return isAlive() && served.hasStarted();
  }

  String startProblem() {
    return served.startProblem();
  }

  boolean isPaused() {
    return process.isStalled();
  }

  boolean isSentinel() {
    return sentinel;
  }

  boolean isProxy() {
    return proxied != null;
  }

  boolean isPrimary() {
    return isAlive() && served.role() == 'M';
  }

  /** The server that runs here, or ran last. */
  Node node() {
    return ((ServedNode) served).node();
  }

  Telemetry telemetry() {
    return Telemetry.of(served);
  }

  /** The proxy that runs here, or ran last. */
  Proxy proxy() {
    return ((ServedProxy) served).proxy();
  }

  /** The Sentinel that runs here, or ran last. */
  SentinelNode sentinelNode() {
    return ((ServedSentinel) served).node();
  }

  @Override
  public String toString() {
    return id;
  }
}
