package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads counters through caching proxies that freeze, restart and are cut off. No read may return
 * less than any client had seen before it began, and in the end most reads of a quiet key must hit.
 * It does nothing in a scenario without the near cache.
 */
final class CacheWorkload {
  static final String STALE = "A stale read";

  /** It also covers the keys of the other workloads, whose histories are checked as ever. */
  static final String CONFIG = "vigil-group-near-cache near: {b} shared c\n";

  // By counter.
  private static final List<String> WRITES =
      List.of("INCR near:0", "HINCRBY near:1 f 1", "INCR near:2", "HINCRBY near:3 f 1");
  private static final List<String> READS =
      List.of("GET near:0", "HGET near:1 f", "MGET near:2 near:none", "HGETALL near:3");

  private static final int PROXIES = 3;
  private static final int COUNTERS = READS.size();
  private static final int QUIET_READS = 50;
  private static final long GIVE_UP_MS = 1_000;

  /** Longer than the longest penalty of a late proxy. */
  private static final long RECOVERY_MS = 80_000;

  private final Scenario scenario;
  private final Rng rng;
  private final CacheSeeds totals;
  private final Supplier<List<SimMachine>> nodes;
  private final int database;
  private final List<SimMachine> proxies = new ArrayList<>();
  private final List<Client> readers = new ArrayList<>();
  private final List<Client> writers = new ArrayList<>();
  private final long[] sent = new long[COUNTERS];
  private final long[] seen = new long[COUNTERS];
  private boolean running;

  CacheWorkload(Scenario scenario, Supplier<List<SimMachine>> nodes, int database) {
    this.scenario = scenario;
    this.rng = scenario.rng("cache workload");
    this.totals = scenario.nearCache;
    this.nodes = nodes;
    this.database = database;
  }

  /** Call while the nodes are those of one group. */
  void start() {
    if (totals == null) {
      return;
    }
    running = true;
    List<Address> listed =
        nodes.get().stream().map(node -> new Address(node.address(), node.port())).toList();
    for (int i = 1; i <= PROXIES; i++) {
      SimMachine proxy = scenario.proxy("10.0.3." + i, listed);
      proxies.add(proxy);
      readers.add(new Client(() -> proxy));
      writers.add(new Client(() -> any(rng.nextInt(4) == 0 ? proxies : nodes.get())));
    }
    readers.add(new Client(() -> any(nodes.get())));
    repeat(20, () -> readEverywhere(rng.nextInt(COUNTERS)));
    repeat(200, this::write);
    repeat(800, this::strike);
    scenario.onLog((_, line) -> aimAt(line));
    scenario.run(700); // The first fault of the nodes meets full caches.
  }

  private void repeat(int maxGapMs, Runnable action) {
    scenario.after(
        1 + rng.nextInt(maxGapMs),
        () -> {
          if (running) {
            action.run();
            repeat(maxGapMs, action);
          }
        });
  }

  /** A lease matters most when its keys are about to get another primary. */
  private void aimAt(String line) {
    boolean moves = line.contains("FAILOVER") || line.endsWith("replicating");
    if (running && (moves || FaultStep.Moment.of(line) != null) && rng.nextInt(4) == 0) {
      scenario.after(0, () -> cutOff(any(proxies), 400));
    }
  }

  private void strike() {
    SimMachine proxy = any(proxies);
    long durationMs = 20 + rng.nextInt(600);
    switch (rng.nextInt(3)) {
      case 0 -> {
        totals.freezes++;
        proxy.pause(durationMs);
      }
      case 1 -> {
        totals.restarts++;
        totals.hits += hitsOf(proxy);
        proxy.kill().start();
      }
      default -> cutOff(proxy, durationMs);
    }
    write();
  }

  /** In one direction or both. */
  private void cutOff(SimMachine proxy, long durationMs) {
    totals.cuts++;
    int ways = rng.nextInt(4);
    scenario.print(proxy.id(), "-- cut off for " + durationMs + " ms");
    List<String> ids = nodes.get().stream().map(SimMachine::id).toList();
    scenario.network.cut(SimNetwork.ways(proxy.id(), ids, ways != 0, ways != 1), durationMs);
  }

  private void write() {
    int counter = rng.nextInt(COUNTERS);
    Client writer = any(writers);
    if (writer.isReady()) {
      sent[counter]++;
      totals.writes++;
      observe(writer, WRITES.get(counter), counter, seen[counter] + 1);
    }
  }

  private void readEverywhere(int counter) {
    for (Client reader : readers) {
      if (reader.isReady()) {
        totals.reads++;
        observe(reader, READS.get(counter), counter, seen[counter]);
      }
    }
  }

  private void observe(Client client, String command, int counter, long least) {
    client.send(
        command,
        reply -> {
          long value = Long.parseLong("0" + reply.replaceAll("\\D", ""));
          if (value < least || value > sent[counter]) {
            throw new Violation(
                "%s at %d ms: %s through %s got %s, outside %d..%d"
                    .formatted(
                        STALE,
                        scenario.nowMs(),
                        command,
                        client.endpoint,
                        reply,
                        least,
                        sent[counter]));
          }
          if (value > seen[counter]) {
            seen[counter] = value;
            readEverywhere(counter);
          }
        });
  }

  /** Call once the nodes are healthy. It stops the proxies. */
  void finish() {
    if (totals == null) {
      return;
    }
    running = false;
    readers.forEach(Client::close);
    writers.forEach(Client::close);
    proxies.forEach(proxy -> totals.hits += hitsOf(proxy));
    SimMachine proxy = any(proxies);
    scenario.await("hits of a quiet key on " + proxy, RECOVERY_MS, () -> mostReadsHit(proxy));
    proxies.forEach(SimMachine::kill);
  }

  private boolean mostReadsHit(SimMachine proxy) {
    long before = hitsOf(proxy);
    try (SimClient client = proxy.connect()) {
      for (int i = 0; i < QUIET_READS; i++) {
        client.call("GET", "near:quiet");
        scenario.run(10);
      }
    }
    return hitsOf(proxy) - before >= QUIET_READS * 9 / 10;
  }

  private static long hitsOf(SimMachine proxy) {
    return proxy.proxy().relay().cache().statistics().hits();
  }

  private <T> T any(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }

  /** Has one command under way at most, and reconnects after an error or a long wait. */
  private final class Client {
    private final Supplier<SimMachine> endpoints;
    private SimMachine endpoint;
    private ClientLink link;
    private boolean waiting;
    private long sentMs;

    Client(Supplier<SimMachine> endpoints) {
      this.endpoints = endpoints;
    }

    boolean isReady() {
      if (link == null || (waiting && scenario.nowMs() - sentMs > GIVE_UP_MS)) {
        close();
        endpoint = endpoints.get();
        link = new ClientLink(scenario.clients, endpoint.address(), endpoint.port(), this::close);
        send("SELECT " + database, _ -> {});
      }
      return !waiting;
    }

    void send(String command, Consumer<String> onSuccess) {
      waiting = true;
      sentMs = scenario.nowMs();
      link.send(
          reply -> {
            waiting = false;
            if (reply instanceof Reply.Failure) {
              close();
            } else {
              onSuccess.accept(SimClient.text(reply));
            }
          },
          command.split(" "));
    }

    void close() {
      if (link != null) {
        link.close();
      }
      link = null;
    }
  }
}
