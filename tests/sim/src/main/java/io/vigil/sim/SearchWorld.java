package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Address;
import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import io.vigil.core.search.index.Catalog;
import io.vigil.core.search.index.GraphCopy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A group whose indexed keys are written, renamed, expired and evicted, while nodes fail, also in
 * the middle of a build. Answers must match a scan of the keys, and be the same on every node.
 *
 * <p>In a world that {@link #buildsApart}, nodes also fail while they copy the primary's graph.
 */
final class SearchWorld {
  private static final int KEYS = 900;
  private static final int ROUNDS = 4;
  private static final int LONGEST_TTL_MS = 200;
  private static final long TIMEOUT_MS = 60_000;

  /** So poor a graph that any difference in its links changes answers. */
  private static final String VECTOR =
      " VECTOR HNSW 10 TYPE FLOAT32 DIM 6 DISTANCE_METRIC L2 M 3 EF_CONSTRUCTION 6";

  private final Scenario scenario;
  private final Rng rng;
  private final Counts counts = new Counts();
  private OneLineGroup group;
  private SimClient client;
  private int unread;
  private boolean awaitsCopies;

  static final class Counts implements Totals<Counts> {
    long queries;
    long interruptedBuilds;
    long evicted;
    long disturbedCopies;

    @Override
    public void add(Counts other) {
      queries += other.queries;
      interruptedBuilds += other.interruptedBuilds;
      evicted += other.evicted;
      disturbedCopies += other.disturbedCopies;
    }

    @Override
    public String missing() {
      return Totals.zeros(
          new Count("queries", queries),
          new Count("interrupted builds", interruptedBuilds),
          new Count("evictions", evicted));
    }

    @Override
    public String toString() {
      return "%d queries checked, %d faults in builds, %d evictions"
          .formatted(queries, interruptedBuilds, evicted);
    }
  }

  SearchWorld(long seed, boolean loud) {
    scenario = new Scenario(seed, loud);
    rng = scenario.rng("search world");
  }

  /** Expects nodes that have built their own graphs, as the replicas of a Redis do, to copy one. */
  static SearchWorld buildsApart(long seed) {
    SearchWorld world = new SearchWorld(seed, false);
    world.awaitsCopies = true;
    return world;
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
            "maxmemory-policy allkeys-random",
            "aof-use-rdb-preamble " + any(List.of("yes", "no")),
            "vigil-group-durability " + any(List.of("always", "everysec", "memory")));
    List<Address> nodes =
        group.nodes().stream().map(node -> new Address(node.address(), node.port())).toList();
    client = scenario.proxy(scenario.newAddress(), nodes, timeout).connect();
    for (int round = 0; round < ROUNDS; round++) {
      write(round == 0 ? KEYS : KEYS / 6);
      readAll();
      changeIndex(round);
      write(30);
      scenario.run(rng.nextInt(8));
      SimMachine stopped = fault();
      write(60);
      // Sent during the fault, so it must also wait for the build.
      send("HSET probe t r" + round);
      client.send("FT.SEARCH", "i", "@t:{r" + round + "}", "NOCONTENT");
      if (stopped != null) {
        scenario.run(rng.nextInt(600));
        stopped.start();
      }
      readAll();
      String found = SimClient.text(client.read(TIMEOUT_MS));
      Violation.check(found.equals("[1, probe]"), "after an answered write, a query got " + found);
      scenario.run(1_000);
      group.awaitWhole();
      if (rng.nextInt(3) == 0) {
        evict(group.primary());
      }
      if (awaitsCopies) {
        disturbCopy();
      }
      check();
    }
    AvailabilityCheck.sample(scenario, group.nodes());
  }

  private void disturbCopy() {
    scenario.await("a copy", TIMEOUT_MS, () -> graphsAgree() || isCopying());
    counts.disturbedCopies += isCopying() ? 1 : 0;
    write(40);
    if (rng.nextInt(2) == 0) {
      any(group.nodes()).call("BGREWRITEAOF");
    }
    scenario.run(rng.nextInt(8));
    SimMachine stopped = rng.nextInt(2) == 0 ? fault() : null;
    write(40);
    if (stopped != null) {
      scenario.run(rng.nextInt(600));
      stopped.start();
    }
    readAll();
    scenario.run(1_000);
    group.awaitWhole();
    scenario.await("equal graphs", TIMEOUT_MS, this::graphsAgree);
  }

  private Stream<GraphCopy> graphs() {
    return group.nodes().stream()
        .map(node -> (Catalog) node.node().keyspace().indexes())
        .map(catalog -> catalog.named("i").graphCopies().getFirst());
  }

  private boolean isCopying() {
    return graphs().anyMatch(GraphCopy::isSending);
  }

  private boolean graphsAgree() {
    return graphs().map(copy -> ByteBuffer.wrap(copy.check())).distinct().count() == 1;
  }

  private <T> T any(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }

  private void send(String line, String... more) {
    client.send(Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new));
    unread++;
  }

  private void readAll() {
    for (; unread > 0; unread--) {
      if (client.read(TIMEOUT_MS) instanceof Reply.Failure failure) {
        Violation.check(failure.text().equals("ERR no such key"), "a write got " + failure.text());
      }
    }
  }

  private String vector() {
    ByteBuffer bytes = ByteBuffer.allocate(24).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      bytes.putFloat((float) rng.nextDouble());
    }
    return new String(bytes.array(), ISO_8859_1);
  }

  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      String key = " d" + rng.nextInt(KEYS) + " ";
      switch (rng.nextInt(24)) {
        case 0 -> send("DEL" + key);
        case 1 -> send("RENAME" + key + any(List.of("d", "outside")) + rng.nextInt(KEYS));
        case 2 -> send("PEXPIRE" + key + rng.nextInt(LONGEST_TTL_MS));
        case 3 -> send("HPEXPIRE" + key + rng.nextInt(LONGEST_TTL_MS) + " FIELDS 2 v t");
        case 4 -> send("HSET" + key + "n invalid");
        default -> {
          // Many words make a build take many steps.
          String words =
              IntStream.range(0, 20)
                  .mapToObj(_ -> "w" + rng.nextInt(100))
                  .collect(Collectors.joining(",", ",", ","));
          send(
              "HSET"
                  + key
                  + "t t"
                  + rng.nextInt(4)
                  + " n "
                  + rng.nextInt(100)
                  + " w "
                  + words
                  + " v",
              vector());
        }
      }
    }
  }

  private void changeIndex(int round) {
    String create = "FT.CREATE i PREFIX 2 d probe SCHEMA t TAG n NUMERIC w TEXT v" + VECTOR;
    switch (round == 0 ? -1 : rng.nextInt(round == ROUNDS - 1 ? 6 : 4)) {
      case -1 -> send(create);
      case 0 -> send("FT.ALTER i SCHEMA ADD x" + round + " TAG");
      case 1 -> List.of("FT.DROPINDEX i", create).forEach(this::send);
      case 2 -> List.of("SWAPDB 0 1", "SWAPDB 0 1").forEach(this::send);
      case 3 -> send("PING");
      default -> List.of("FT.DROPINDEX i DD", create).forEach(this::send);
    }
  }

  /** Returns a node that is to be started again, or null. */
  private SimMachine fault() {
    SimMachine primary = group.primary();
    SimMachine node = rng.nextInt(3) == 0 ? any(group.nodes()) : primary;
    if (rng.nextInt(2) == 0) {
      node.call("BGREWRITEAOF");
    }
    counts.interruptedBuilds += isComplete(primary) ? 0 : 1;
    int kind = rng.nextInt(5);
    if (kind == 0) {
      scenario.partition(List.of(node), group.others(node), 900);
    } else if (kind == 1) {
      node.pause(900);
    }
    return kind < 2
        ? null
        : kind == 2 ? node.kill() : kind == 3 ? node.powerOff() : node.kill().wipe();
  }

  private static boolean isComplete(SimMachine node) {
    return !(node.node().keyspace().indexes() instanceof Catalog catalog)
        || catalog.all().stream().allMatch(index -> index.build.isComplete());
  }

  private void evict(SimMachine primary) {
    long keys = primary.node().keyspace().size();
    long counted =
        Long.parseLong(primary.info("used_memory"))
            - Long.parseLong(primary.info("mem_not_counted_for_evict"));
    primary.require("CONFIG", "SET", "maxmemory", Long.toString(counted - 30_000));
    scenario.run(5);
    primary.require("CONFIG", "SET", "maxmemory", "0");
    counts.evicted += keys - primary.node().keyspace().size();
    scenario.run(300);
    group.awaitWhole();
  }

  // ---- Checks

  private void check() {
    List<Map<String, String>> scanned = scan();
    String tag = "t" + rng.nextInt(4);
    String word = "w" + rng.nextInt(100);
    int least = rng.nextInt(100);
    expect(scanned, "*", _ -> true);
    expect(
        scanned,
        "@t:{" + tag + "} @n:[" + least + " inf]",
        each -> tag.equals(each.get("t")) && Integer.parseInt(each.get("n")) >= least);
    expect(
        scanned,
        "(-@t:{" + tag + "}) | " + word,
        each -> !tag.equals(each.get("t")) || each.get("w").contains("," + word + ","));
    expect(
        scanned,
        "\"" + word + " w1\"",
        each -> each.getOrDefault("w", "").contains("," + word + ",w1,"));
    List<String[]> queries = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      queries.add(
          new String[] {
            "FT.SEARCH",
            "i",
            any(List.of("*", "@n:[20 inf]")) + "=>[KNN 4 @v $q EF_RUNTIME 4]",
            "PARAMS",
            "2",
            "q",
            vector(),
            "DIALECT",
            "2"
          });
    }
    queries.add(("FT.SEARCH i w1*|" + word + " WITHSCORES").split(" "));
    queries.add("FT.AGGREGATE i @n:[0\tinf] GROUPBY 1 @t REDUCE TOLIST 1 @n".split(" "));
    List<Reply> expected = ask(client, queries);
    for (SimMachine node : group.nodes()) {
      Violation.check(isComplete(node), node + " has caught up, but its index has not");
      node.node().keyspace().verify();
      try (SimClient local = node.connect()) {
        local.call("READONLY");
        Violation.check(ask(local, queries).equals(expected), node + " answers differently");
      }
    }
  }

  private List<Reply> ask(SimClient connection, List<String[]> queries) {
    queries.forEach(connection::send);
    List<Reply> replies = queries.stream().map(_ -> connection.read()).toList();
    replies.forEach(reply -> Violation.check(reply instanceof Reply.Array, "a query got " + reply));
    counts.queries += replies.size();
    return replies;
  }

  /** The documents, read without the index. */
  private List<Map<String, String>> scan() {
    List<String> keys =
        client.send("KEYS", "[dp]*").read().elements().stream()
            .map(Reply::asText)
            .sorted()
            .toList();
    keys.forEach(key -> client.send("HGETALL", key));
    List<Map<String, String>> documents = new ArrayList<>();
    for (String key : keys) {
      Map<String, String> fields = new HashMap<>(Map.of("key", key));
      List<Reply> pairs = client.read().elements();
      for (int i = 0; i < pairs.size(); i += 2) {
        fields.put(pairs.get(i).asText(), pairs.get(i + 1).asText());
      }
      if (!"invalid".equals(fields.get("n"))) {
        documents.add(fields);
      }
    }
    return documents;
  }

  private void expect(
      List<Map<String, String>> scanned, String query, Predicate<Map<String, String>> matches) {
    List<String> expected = scanned.stream().filter(matches).map(each -> each.get("key")).toList();
    List<Reply> reply =
        client.send("FT.SEARCH", "i", query, "NOCONTENT", "LIMIT", "0", "9999").read().elements();
    List<String> found = reply.stream().skip(1).map(Reply::asText).sorted().toList();
    Violation.check(
        found.equals(expected) && reply.getFirst().equals(new Reply.Int(found.size())),
        query + " finds " + found + " instead of " + expected);
    counts.queries++;
  }
}
