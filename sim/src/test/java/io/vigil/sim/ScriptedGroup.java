package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.env.Network.ListenAddress;
import io.vigil.core.link.RespLink;
import io.vigil.core.node.Node;
import io.vigil.core.node.ServedSentinel;
import io.vigil.core.node.StartedFrom;
import io.vigil.core.observe.config.ConfigError;
import io.vigil.core.observe.config.ConfigLoader;
import io.vigil.core.observe.config.ConfigRegistry;
import io.vigil.core.observe.config.Settings;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Simulated servers and Sentinels of the group "g", driven step by step. Host n is 10.0.0.n. */
final class ScriptedGroup {
  private static final int PORT = 6379;
  private static final String FILE = "node.conf";

  private final long seed;
  private final Scheduler scheduler = new Scheduler();
  private final Trace trace = new Trace();
  private final SimNetwork network;
  private final Map<Integer, SimDisk> disks = new HashMap<>();
  private final Map<Integer, SimProcess> processes = new HashMap<>();
  private final StringBuilder log = new StringBuilder();
  private final Env client;
  private int starts;

  ScriptedGroup(long seed) {
    this.seed = seed;
    network = new SimNetwork(scheduler, Rng.stream(seed, "network"), trace);
    client = process(250);
  }

  static String ip(int host) {
    return "10.0.0." + host;
  }

  SimDisk disk(int host) {
    return disks.computeIfAbsent(host, _ -> new SimDisk());
  }

  String file(int host) {
    return new String(disk(host).contentOf(FILE), ISO_8859_1);
  }

  String log() {
    return log.toString();
  }

  private Env process(int host) {
    SimProcess process =
        new SimProcess(
            ip(host),
            scheduler,
            network,
            disk(host),
            trace,
            Rng.stream(seed, "process " + starts++),
            new GroupTotals(),
            (_, line) ->
                log.append("%d [%d] %s%n".formatted(scheduler.nowNanos() / 1_000_000, host, line)));
    processes.put(host, process);
    return process.env();
  }

  /** Starts a server, or a Sentinel if the configuration monitors a group. */
  void start(int host, String configuration) throws IOException, ConfigError {
    boolean isSentinel = configuration.contains("sentinel monitor");
    disk(host).install(FILE, configuration.getBytes(ISO_8859_1));
    Env env = process(host);
    ConfigRegistry registry = new ConfigRegistry(new Settings(env.host()));
    ConfigLoader loader = new ConfigLoader(registry, env.disk(), env.host(), env.log(), isSentinel);
    loader.load("/" + FILE, null, "protected-mode no");
    ListenAddress address = new ListenAddress(ip(host), PORT, 511, null, 0);
    if (isSentinel) {
      var sentinel = new ServedSentinel(env, new StartedFrom(registry, loader, FILE, "", null));
      env.network().listen(address, sentinel.acceptor());
      sentinel.node().start();
    } else {
      Node node = new Node(env, registry, PlantedBug.NONE);
      env.network().listen(address, node.sessions()::accept);
      node.start(() -> {});
    }
  }

  /** Cuts the power. */
  void kill(int... hosts) {
    for (int host : hosts) {
      processes.get(host).kill();
      disk(host).crash(Rng.stream(seed, "crash " + starts));
    }
  }

  void restart(int... hosts) throws IOException, ConfigError {
    for (int host : hosts) {
      kill(host);
      start(host, file(host));
    }
  }

  void partition(List<Integer> side, List<Integer> otherSide, long durationMs) {
    List<String> others = otherSide.stream().map(ScriptedGroup::ip).toList();
    side.forEach(host -> network.cut(SimNetwork.ways(ip(host), others, true, true), durationMs));
  }

  void run(long ms) {
    scheduler.runUntil(scheduler.nowNanos() + ms * 1_000_000);
  }

  Reply call(int host, String command) {
    List<Reply> replies = new ArrayList<>();
    RespLink link =
        RespLink.connect(
            client.network(),
            new ConnectTarget(ip(host), PORT, null, 1_000, false),
            new NoEvents());
    run(50);
    link.send(replies::add, command.split(" "));
    for (int i = 0; i < 100 && replies.isEmpty(); i++) {
      run(20);
    }
    link.close();
    assertThat(replies).as("reply of host %d to %s", host, command).hasSize(1);
    return replies.getFirst();
  }

  String text(int host, String command) {
    Reply reply = call(host, command);
    return reply instanceof Reply.Failure failure ? failure.text() : reply.asText();
  }

  List<Reply> list(int host, String command) {
    return ((Reply.Array) call(host, command)).elements();
  }

  private static final class NoEvents implements RespLink.Events {
    @Override
    public void opened() {}

    @Override
    public void message(String channel, String payload) {}

    @Override
    public void closed(String reason) {}
  }
}
