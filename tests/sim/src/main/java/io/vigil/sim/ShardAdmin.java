package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * An operator who sends any administrative command to any node, also of a spare group that has been
 * refused. It stores skewed slots and large values, of which none may be lost.
 */
final class ShardAdmin {
  private static final int TAGS = 5;
  private static final int LARGE_ELEMENTS = 300;
  private static final String PADDING = "x".repeat(1_000);

  private static final List<String> HARMLESS =
      List.of(
          "SHARDS PAUSE",
          "SHARDS RESUME",
          "SHARDS RESUME",
          "SHARDS KEEP %s",
          "SHARDS KEEP %s",
          "SHARDS REMOVE %s",
          "SHARDS REMOVE %s",
          "SHARDS ACCEPT-LOSS %s",
          "SHARDS SPREAD",
          "SHARDS STATUS",
          "SHARDS AWAIT",
          "SENTINEL FAILOVER mymaster",
          "BGSAVE",
          "BGREWRITEAOF",
          "MEMORY PURGE",
          "CONFIG REWRITE",
          "CONFIG RESETSTAT",
          "SCRIPT FLUSH",
          "FUNCTION FLUSH",
          "ACL SETUSER operator on");

  /** Only a group that is no member gets these. */
  private static final List<String> HARMFUL =
      List.of(
          "FLUSHALL",
          "FLUSHDB ASYNC",
          "SWAPDB 0 1",
          "DEL static0 static1 {tag0}text",
          "GET static0",
          "SHARDS REMOVE %s",
          "CONFIG SET maxmemory-policy allkeys-random",
          "ACL SETUSER default off");

  private final Scenario scenario;
  private final Rng rng;
  private final ShardedGroups groups;
  private final Consumer<List<SimMachine>> onDrain;

  /** The commands that read its data, with their replies. */
  private final Map<List<String>, String> expected = new LinkedHashMap<>();

  private List<SimMachine> spare = List.of();
  private boolean running = true;
  private int pending;
  long orders;

  /** {@code onDrain} hears of the nodes whose clients may be closed. */
  ShardAdmin(Scenario scenario, ShardedGroups groups, Consumer<List<SimMachine>> onDrain) {
    this.scenario = scenario;
    this.rng = scenario.rng("shard admin");
    this.groups = groups;
    this.onDrain = onDrain;
    for (int shard = 0; shard < ShardWorld.SHARDS; shard++) {
      groups.limit(shard, (12L + rng.nextInt(24)) << 20);
    }
  }

  void fill(SimClient client) {
    for (int tag = 0; tag < TAGS; tag++) {
      String key = "{tag" + tag + "}" + rng.nextInt(1_000);
      client.call("SET", "{tag" + tag + "}text", PADDING.repeat(1 + rng.nextInt(900)));
      expect(client, "STRLEN", "{tag" + tag + "}text");
      String type = any(List.of("RPUSH", "SADD", "HSET"));
      IntStream.range(0, LARGE_ELEMENTS).forEach(i -> client.send(type, key, i + PADDING, "" + i));
      IntStream.range(0, LARGE_ELEMENTS).forEach(i -> client.read());
      expect(client, Map.of("RPUSH", "LLEN", "SADD", "SCARD", "HSET", "HLEN").get(type), key);
    }
  }

  private void expect(SimClient client, String... command) {
    expected.put(List.of(command), client.call(command));
  }

  /** Call once all shards have been started. */
  void start() {
    act();
    // At the level memory, its key does not outlast a restart.
    spare = groups.addSpare("vigil-shards-database 2");
  }

  private void act() {
    if (!running) {
      return;
    }
    scenario.after(1 + rng.nextInt(300), this::act);
    boolean isSpare = !spare.isEmpty() && rng.nextInt(3) == 0;
    SimMachine node = any(isSpare ? spare : groups.shard(rng.nextInt(ShardWorld.SHARDS)));
    boolean harms = isSpare && rng.nextInt(3) > 0;
    int subject = rng.nextInt(ShardWorld.SHARDS);
    Address address = any(ShardedGroups.addresses(subject));
    String command = any(harms ? HARMFUL : HARMLESS).replace("%s", address.joined());
    if (!isSpare && command.startsWith("SHARDS REMOVE") && subject > 0) {
      onDrain.accept(groups.shard(subject));
    }
    if (node.isAlive()) {
      send(node, command, harms || command.contains("ACCEPT-LOSS"));
    }
  }

  private void send(SimMachine node, String command, boolean mustFail) {
    orders++;
    pending++;
    ClientLink[] link = new ClientLink[1];
    link[0] = new ClientLink(scenario.clients, node.address(), node.port(), () -> pending--);
    link[0].send(
        reply -> {
          String text = SimClient.text(reply);
          scenario.print("admin", command + " at " + node + " => " + PrivateKeys.abbreviate(text));
          Violation.check(
              !mustFail || reply instanceof Reply.Failure,
              command + " at " + node + " got " + text);
          pending--;
          link[0].close();
        },
        command.split(" ", -1));
  }

  /** Undoes what can be undone, and returns how many shards remain. */
  int finish(SimMachine endpoint, long timeoutMs) {
    running = false;
    spare.forEach(SimMachine::kill);
    scenario.await("the operator's replies", timeoutMs, () -> pending == 0);
    Violation.check(insist(endpoint, "SHARDS", "RESUME"), "SHARDS RESUME has failed");
    int shards = 1;
    for (int shard = 1; shard < ShardWorld.SHARDS; shard++) {
      String address = ShardedGroups.addresses(shard).getFirst().joined();
      shards += insist(endpoint, "SHARDS", "KEEP", address) ? 1 : 0;
    }
    return shards;
  }

  private boolean insist(SimMachine endpoint, String... command) {
    String reply = endpoint.call(command);
    while (reply.startsWith("TRYAGAIN")) {
      scenario.run(100);
      reply = endpoint.call(command);
    }
    return reply.equals("OK");
  }

  void verify(SimClient reader) {
    expected.forEach(
        (command, reply) -> {
          String found = reader.call(command.toArray(String[]::new));
          Violation.check(found.equals(reply), command + " is " + found + " instead of " + reply);
        });
  }

  private <T> T any(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }
}
