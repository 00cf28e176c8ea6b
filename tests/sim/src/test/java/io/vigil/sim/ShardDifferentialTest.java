package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same pipelines to one server and to shards, through their nodes and a proxy, while a
 * third shard joins and the second leaves. Only these differences of docs/operate/shards.md and
 * docs/reference/routing.md are allowed:
 *
 * <ul>
 *   <li>KEYS and SCAN have another order.
 *   <li>Messages keep their order only per channel, and keyspace events per key.
 *   <li>A move may invalidate a client's whole cache.
 *   <li>What that page lists as refused, and WATCH across a move, fail. They are not sent.
 * </ul>
 */
class ShardDifferentialTest {
  private static final String EVENTS = "notify-keyspace-events KEAnm";
  private static final long TIMEOUT_MS = 20_000;

  private Scenario scenario;
  private SimMachine server;
  private ShardedGroups groups;
  private Pipelines pipelines;
  private final List<Pair> writers = new ArrayList<>();
  private final List<Pair> subscribers = new ArrayList<>();
  private final List<Pair> trackers = new ArrayList<>();
  private final List<Pair> waiters = new ArrayList<>();
  private int steps;

  /** A connection, and what it has received. */
  private final class Client {
    final RawClient raw;
    final ReplyReader reader = new ReplyReader();
    final List<Reply> replies = new ArrayList<>();
    final Map<String, List<String>> messages = new TreeMap<>();
    final Set<String> cached = new HashSet<>();

    Client(SimMachine machine) {
      raw = new RawClient(scenario, machine);
    }

    void receive() {
      byte[] bytes = raw.readBytes(0).getBytes(StandardCharsets.ISO_8859_1);
      reader.feed(bytes, 0, bytes.length);
      try {
        for (Reply reply = reader.next(); reply != null; reply = reader.next()) {
          take(reply);
        }
      } catch (ReplyReader.MalformedReply wrong) {
        throw new AssertionError(wrong);
      }
      assertThat(raw.isClosed()).as("closed after %s", replies).isFalse();
    }

    private void take(Reply reply) {
      List<Reply> parts = reply.elements();
      switch (parts.isEmpty() ? "" : String.valueOf(parts.getFirst().utf8())) {
        case "invalidate" -> {
          if (parts.get(1) instanceof Reply.Nil) {
            cached.clear();
          }
          parts.get(1).elements().forEach(key -> cached.remove(key.asText()));
        }
        case "message", "smessage", "pmessage" -> {
          String channel = parts.get(parts.size() - 2).asText();
          String text = parts.getLast().asText();
          String subject = channel.startsWith("__keyevent") ? channel + " " + text : channel;
          messages.computeIfAbsent(subject, any -> new ArrayList<>()).add(text);
        }
        default -> replies.add(reply);
      }
    }

    Client send(List<String> commands) {
      raw.send(commands.toArray(String[]::new)).send("PING end");
      return this;
    }

    List<Reply> awaitReplies() {
      scenario.runUntil(
          TIMEOUT_MS,
          () -> {
            receive();
            return hasEnded();
          });
      assertThat(hasEnded()).as("more replies after %s", replies).isTrue();
      List<Reply> all = List.copyOf(replies);
      replies.clear();
      return all;
    }

    private boolean hasEnded() {
      return !replies.isEmpty() && replies.getLast().toString().contains("Bulk[end]");
    }

    Reply call(String command) {
      return send(List.of(command)).awaitReplies().getFirst();
    }

    List<String> keys() {
      return call("KEYS {*").elements().stream().map(Reply::asText).sorted().toList();
    }

    Set<String> scan() {
      Set<String> keys = new TreeSet<>();
      String cursor = "0";
      do {
        List<Reply> page = call("SCAN " + cursor + " MATCH {* COUNT 50").elements();
        page.get(1).elements().forEach(key -> keys.add(key.asText()));
        cursor = page.getFirst().asText();
      } while (!cursor.equals("0"));
      return keys;
    }
  }

  private record Pair(Client single, Client sharded) {
    void send(List<String> commands) {
      single.send(commands);
      sharded.send(commands);
    }

    void compareReplies(Object what) {
      assertThat(sharded.awaitReplies()).as("%s", what).isEqualTo(single.awaitReplies());
    }

    Pair run(List<String> commands) {
      send(commands);
      compareReplies(commands);
      return this;
    }

    void receive() {
      single.receive();
      sharded.receive();
    }
  }

  static LongStream moreSeeds() {
    return LongStream.rangeClosed(3, 6);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource
  void moreSeeds(long seed) {
    shardsBehaveAsOneServer(seed);
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void shardsBehaveAsOneServer(long seed) {
    scenario = new Scenario(seed);
    pipelines = new Pipelines(scenario.rng("pipelines"), seed % 2 == 0);
    server = scenario.server("10.0.2.1", EVENTS);
    groups = ShardedGroups.start(scenario, 2, EVENTS);
    connect(groups.shard(0).get((int) (seed % ShardedGroups.NODES)), seed / 2);
    connect(scenario.proxy("10.0.1.1", ShardedGroups.addresses(0)), seed / 2 + 1);
    writers.add(pair(groups.shard(1).getFirst(), 2));
    while (steps < 60) {
      step();
    }
    groups.add();
    groups.awaitPrimary(2);
    stepUntilBalanced(3);
    writers.removeLast();
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    stepUntilBalanced(2);
    writers.getFirst().run(pipelines.readAll());
    scenario.run(2_000);
    for (Pair pair : subscribers) {
      pair.receive();
      Set<String> subjects = new TreeSet<>(pair.single.messages.keySet());
      subjects.addAll(pair.sharded.messages.keySet());
      assertThat(subjects).hasSizeGreaterThan(100);
      for (String subject : subjects) {
        assertThat(pair.sharded.messages.get(subject))
            .as(subject)
            .isEqualTo(pair.single.messages.get(subject));
      }
    }
  }

  private Pair pair(SimMachine entry, long protocol) {
    Pair pair = new Pair(new Client(server), new Client(entry));
    pair.single.call("HELLO " + protocol);
    pair.sharded.call("HELLO " + protocol);
    return pair;
  }

  private void connect(SimMachine entry, long variant) {
    long protocol = 2 + variant % 2;
    writers.add(pair(entry, protocol));
    subscribers.add(
        pair(entry, protocol)
            .run(List.of("PSUBSCRIBE __key* once*", "SUBSCRIBE news", "SSUBSCRIBE local")));
    trackers.add(pair(entry, 3).run(List.of("CLIENT TRACKING ON")));
    waiters.add(pair(entry, protocol));
  }

  /** Two clients stay blocked throughout. */
  private void stepUntilBalanced(int shards) {
    List<String> queues = List.of(pipelines.tag() + "queue0", pipelines.tag() + "queue1");
    for (int i = 0; i < queues.size(); i++) {
      waiters.get(i).send(List.of("BLPOP " + queues.get(i) + " 0"));
    }
    long untilMs = scenario.nowMs() + 3 * TIMEOUT_MS;
    int duringMoves = 0;
    String status;
    do {
      step();
      status = groups.status();
      duringMoves += status.contains("state:moving") ? 1 : 0;
      assertThat(scenario.nowMs()).as(status).isLessThan(untilMs);
    } while (!status.contains("state:balanced") || !status.contains("shards:" + shards + "\r"));
    assertThat(duringMoves).as("pipelines during moves").isPositive();
    writers.getFirst().run(queues.stream().map(queue -> "RPUSH " + queue + " job").toList());
    waiters.forEach(pair -> pair.compareReplies(queues));
  }

  private void step() {
    Pair tracker = trackers.get(steps % trackers.size());
    Pair writer = writers.get(steps++ % writers.size());
    String key = pipelines.tag() + "s";
    tracker.single.cached.add(key);
    tracker.sharded.cached.add(key);
    tracker.run(List.of("GET " + key));
    writer.run(pipelines.next());
    for (Pair pair : trackers) {
      pair.single.call("PING");
      scenario.runUntil(
          TIMEOUT_MS,
          () -> {
            pair.receive();
            return pair.single.cached.containsAll(pair.sharded.cached);
          });
      assertThat(pair.sharded.cached).as("keys not invalidated").isSubsetOf(pair.single.cached);
    }
    if (steps % 7 == 0) {
      assertThat(writer.sharded.keys()).isEqualTo(writer.single.keys());
      assertThat(writer.sharded.scan()).isEqualTo(writer.single.scan());
    }
  }
}
