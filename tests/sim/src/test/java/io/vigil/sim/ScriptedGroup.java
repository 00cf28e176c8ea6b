package io.vigil.sim;

import io.vigil.core.resp.Reply;
import java.util.List;

/** A {@link Scenario} whose machines are named by number: host n is 10.0.0.n. */
final class ScriptedGroup {
  private static final String SUBNET = "10.0.0.";

  private final Scenario scenario;
  private final StringBuilder log = new StringBuilder();

  ScriptedGroup(long seed) {
    scenario = new Scenario(seed);
    scenario.onLog(
        (machine, line) ->
            log.append(
                "%d [%s] %s%n"
                    .formatted(scenario.nowMs(), machine.id().substring(SUBNET.length()), line)));
  }

  private SimMachine machine(int host) {
    return scenario.machineAt(SUBNET + host);
  }

  SimDisk disk(int host) {
    return machine(host).disk();
  }

  String file(int host) {
    return machine(host).config();
  }

  String log() {
    return log.toString();
  }

  /** Starts a server or Sentinel from this configuration, in place of what ran there. */
  void start(int host, String configuration) {
    SimMachine used = machine(host);
    if (used != null) {
      used.kill().config("port " + used.port() + "\nprotected-mode no\n" + configuration).start();
    } else if (configuration.contains("sentinel monitor")) {
      scenario.sentinel(SUBNET + host, configuration);
    } else {
      scenario.server(SUBNET + host, configuration);
    }
  }

  void kill(int... hosts) {
    for (int host : hosts) {
      machine(host).powerOff();
    }
  }

  void restart(int... hosts) {
    for (int host : hosts) {
      machine(host).powerOff().start();
    }
  }

  /** Also applies to hosts that start later. */
  void partition(List<Integer> side, List<Integer> otherSide, long durationMs) {
    List<String> others = otherSide.stream().map(host -> SUBNET + host).toList();
    for (int host : side) {
      scenario.network.cut(SimNetwork.ways(SUBNET + host, others, true, true), durationMs);
    }
  }

  void run(long ms) {
    scenario.run(ms);
  }

  String text(int host, String command) {
    Reply reply = machine(host).reply(command.split(" "));
    return reply instanceof Reply.Failure failure ? failure.text() : reply.asText();
  }

  List<Reply> list(int host, String command) {
    return ((Reply.Array) machine(host).reply(command.split(" "))).elements();
  }
}
