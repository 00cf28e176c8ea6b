package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A group with an event stream, whose keys are written, deleted, expired and evicted while nodes
 * fail.
 *
 * <ul>
 *   <li>The entries of commands are the answered changes, once each and in order.
 *   <li>Each key and field with a TTL ends with exactly one entry, which has its value.
 *   <li>A consumer that blocks in XREADGROUP gets exactly the stream.
 *   <li>No node's client sees an entry that a failover then takes back.
 * </ul>
 */
final class EventWorld {
  static final String DIFFERS = "The event stream differs from the changes";
  static final String TAKEN_BACK = "An entry that a client has seen is gone";
  private static final int ROUNDS = 5;
  private static final int LONGEST_TTL_MS = 900;
  private static final long TIMEOUT_MS = 60_000;
  private static final String SCRIPT =
      "redis.call('SET', KEYS[1], ARGV[1]) return redis.call('DEL', KEYS[1])";

  private final Scenario scenario;
  private final Rng rng;
  private final Counts counts = new Counts();
  private final Queue<Consumer<String>> unread = new ArrayDeque<>();
  private final List<String> expected = new ArrayList<>();

  /** The keys that must yet expire or be evicted. */
  private final Set<String> timed = new TreeSet<>();

  private final List<String> consumed = new ArrayList<>();
  private final Set<String> seen = new LinkedHashSet<>();
  private OneLineGroup group;
  private SimClient writer;
  private ClientLink consumer;
  private int keys;

  static final class Counts implements Totals<Counts> {
    long commands;
    long expired;
    long evicted;

    @Override
    public void add(Counts other) {
      commands += other.commands;
      expired += other.expired;
      evicted += other.evicted;
    }

    @Override
    public String missing() {
      return Totals.zeros(
          new Count("commands", commands),
          new Count("expiries", expired),
          new Count("evictions", evicted));
    }

    @Override
    public String toString() {
      return "entries of %d commands, %d expiries and %d evictions"
          .formatted(commands, expired, evicted);
    }
  }

  EventWorld(long seed, boolean loud) {
    scenario = new Scenario(seed, loud);
    rng = scenario.rng("event world");
  }

  Outcome<Counts> run() {
    Outcome<GroupTotals> outcome = scenario.outcomeOf(this::simulate);
    return new Outcome<>(
        outcome.seed(), outcome.traceHash(), outcome.events(), counts, outcome.violation());
  }

  private void simulate() {
    String timeout = "vigil-group-client-timeout " + TIMEOUT_MS;
    group =
        OneLineGroup.start(
            scenario,
            3,
            timeout,
            "vigil-group-timeout 300",
            "maxmemory-policy volatile-random",
            "aof-use-rdb-preamble " + (rng.nextInt(2) == 0 ? "yes" : "no"));
    List<Address> nodes =
        group.nodes().stream().map(node -> new Address(node.address(), node.port())).toList();
    SimMachine proxy = scenario.proxy(scenario.newAddress(), nodes, timeout);
    writer = proxy.connect();
    writer.call("CONFIG", "SET", "vigil-event-stream", "events set,del,expired,evicted k* values");
    writer.call("XGROUP", "CREATE", "events", "g", "0", "MKSTREAM");
    // Without this group, acknowledged entries would go before keys are evicted.
    writer.call("XGROUP", "CREATE", "events", "idle", "0");
    consumer = new ClientLink(scenario.clients, proxy.address(), proxy.port(), () -> {});
    consume();
    for (int round = 0; round < ROUNDS; round++) {
      write(60);
      scenario.run(rng.nextInt(2) == 0 ? rng.nextInt(8) : rng.nextInt(LONGEST_TTL_MS));
      write(30);
      List<SimMachine> stopped = fault();
      write(30);
      scenario.run(rng.nextInt(600));
      stopped.forEach(SimMachine::start);
      while (!unread.isEmpty()) {
        unread.remove().accept(SimClient.text(writer.read(TIMEOUT_MS)));
      }
      if (rng.nextInt(3) == 0) {
        evict();
      }
      scenario.run(1_000);
      group.awaitWhole();
    }
    scenario.run(2 * LONGEST_TTL_MS);
    check();
  }

  private void consume() {
    consumer.send(
        reply -> {
          Violation.check(reply instanceof Reply.Array, "The consumer got " + reply);
          for (Reply entry : reply.elements().getFirst().elements().get(1).elements()) {
            consumed.add(SimClient.text(entry));
            consumer.send(_ -> {}, "XACK", "events", "g", entry.elements().getFirst().asText());
          }
          consume();
        },
        "XREADGROUP GROUP g c COUNT 20 BLOCK 0 STREAMS events >".split(" "));
  }

  /** Each key's value is its name. */
  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      String recent = "k" + Math.max(0, keys - 1 - rng.nextInt(40));
      String ttl = Integer.toString(1 + rng.nextInt(LONGEST_TTL_MS));
      int kind = rng.nextInt(7);
      String key = kind < 2 ? recent : (kind == 2 ? "kh" : "k") + keys++;
      switch (kind) {
        case 0 -> send(_ -> {}, "GET", key);
        case 1 -> send(reply -> deleted(key, reply), "DEL", key);
        case 2 -> send(_ -> timed.add(key), "HSETEX", key, "PX", ttl, "FIELDS", "1", "f", key);
        case 3 -> send(reply -> setAndDeleted(key, reply), "EVAL", SCRIPT, "1", key, key);
        default -> send(_ -> set(key), "SET", key, key, "PX", ttl);
      }
    }
  }

  private void send(Consumer<String> answered, String... command) {
    writer.send(command);
    unread.add(answered);
  }

  private void set(String key) {
    expected.add("set " + key);
    timed.add(key);
  }

  private void setAndDeleted(String key, String reply) {
    set(key);
    deleted(key, reply);
  }

  private void deleted(String key, String reply) {
    if (reply.equals("1")) {
      expected.add("del " + key + " " + key);
      timed.remove(key);
    }
  }

  /** Returns the nodes that are to be started again. */
  private List<SimMachine> fault() {
    SimMachine node = rng.nextInt(4) == 0 ? group.node(rng.nextInt(3)) : group.primary();
    if (rng.nextInt(2) == 0) {
      node.call("BGREWRITEAOF");
    }
    int kind = rng.nextInt(6);
    if (kind < 2) {
      scenario.partition(List.of(node), group.others(node), 900);
      watch(node);
    } else if (kind == 2) {
      node.pause(900);
    }
    return switch (kind) {
      case 3 -> List.of(node.kill());
      case 4 -> List.of(node.powerOff());
      case 5 -> group.nodes().stream().map(SimMachine::powerOff).toList();
      default -> List.of();
    };
  }

  /** Reads the stream's end on a node that is cut off, and may still expire keys. */
  private void watch(SimMachine node) {
    for (int delayMs = 0; delayMs < 300; delayMs += 10) {
      ClientLink link = new ClientLink(scenario.clients, node.address(), node.port(), () -> {});
      Consumer<Reply> note =
          reply -> {
            if (reply instanceof Reply.Array entries) {
              entries.elements().forEach(entry -> seen.add(SimClient.text(entry)));
            }
            link.close();
          };
      scenario.after(
          delayMs, () -> link.send(note::accept, "XREVRANGE events + - COUNT 3".split(" ")));
    }
  }

  private void evict() {
    group.awaitWhole();
    write(20);
    while (!unread.isEmpty()) {
      unread.remove().accept(SimClient.text(writer.read(TIMEOUT_MS)));
    }
    SimMachine primary = group.primary();
    primary.require("CONFIG", "SET", "maxmemory", "1");
    scenario.run(5);
    primary.require("CONFIG", "SET", "maxmemory", "0");
  }

  private void check() {
    List<Reply> entries = writer.send("XRANGE", "events", "-", "+").read(TIMEOUT_MS).elements();
    List<String> commands = new ArrayList<>();
    for (Reply entry : entries) {
      List<String> fields = entry.elements().get(1).elements().stream().map(Reply::asText).toList();
      String event = fields.get(1);
      String key = fields.get(3);
      String value = fields.contains("value") ? " " + fields.getLast() : "";
      if (fields.contains("user")) {
        commands.add(event + " " + key + value);
      } else if (event.equals("evicted")) {
        Violation.check(timed.remove(key), DIFFERS + ": it has another " + fields);
        counts.evicted++;
      } else if (!event.equals("del")) {
        Violation.check(timed.remove(key), DIFFERS + ": it has another " + fields);
        Violation.check(value.equals(" " + key), DIFFERS + ": it has " + fields);
        counts.expired++;
      }
    }
    counts.commands = commands.size();
    Violation.check(commands.equals(expected), DIFFERS + ": " + commands + " for " + expected);
    Violation.check(timed.isEmpty(), DIFFERS + ": it lacks the end of " + timed);
    List<String> all = entries.stream().map(SimClient::text).toList();
    Violation.check(consumed.equals(all), "The consumer got " + consumed + " of " + all);
    all.forEach(seen::remove);
    Violation.check(seen.isEmpty(), TAKEN_BACK + ": " + seen);
    for (SimMachine node : group.nodes()) {
      try (SimClient local = node.connect()) {
        local.call("READONLY");
        List<Reply> copy = local.send("XRANGE", "events", "-", "+").read().elements();
        Violation.check(
            copy.stream().map(SimClient::text).toList().equals(all), node + " has another stream");
      }
    }
  }
}
