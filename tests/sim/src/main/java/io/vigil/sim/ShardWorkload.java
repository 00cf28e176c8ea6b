package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Plain clients of a sharded deployment, which pipeline and never retry. Each can predict the
 * replies about its own keys. The counters that all share must be linearizable.
 */
final class ShardWorkload {
  static final int STATIC_KEYS = 60;
  private static final int OWN_KEYS = 8;
  private static final int SHARED_KEYS = 4;
  private static final int MOST_PENDING = 24;
  private static final String SCRIPT = "return redis.call('INCR', KEYS[1])";

  /** Together more than an output window, and less than a primary records for a failover. */
  private static final int LARGE_REPLIES = 20;

  private static final int LARGE_BYTES = 40_000;
  private static final String LARGE_SCRIPT =
      "return {redis.call('INCR', KEYS[1]), string.rep('x', " + LARGE_BYTES + ")}";

  private final Scenario scenario;
  private final Rng rng;
  private final List<Client> clients = new ArrayList<>();
  private final List<Counter> counters =
      IntStream.range(0, SHARED_KEYS).mapToObj(i -> new Counter()).toList();
  private boolean running = true;
  long answered;

  /** Until then, a primary may have just loaded its data, and so lack a subscriber's messages. */
  long lacksMessagesUntilMs = -1;

  /** The nodes of shards that may be drained, which closes their clients. */
  final List<SimMachine> draining = new ArrayList<>();

  private static final class Counter {
    final Set<Long> given = new TreeSet<>();
    long sent;
    long seen;
  }

  ShardWorkload(Scenario scenario) {
    this.scenario = scenario;
    this.rng = scenario.rng("shard workload");
  }

  /** Starts a client; its consumer and subscriber connect to {@code other}. */
  void connect(SimMachine endpoint, SimMachine other, boolean wholeDatabase) {
    clients.add(new Client("c" + clients.size(), endpoint, other, wholeDatabase));
  }

  /** The keys that all clients of the spread database change. */
  static List<String> sharedKeys() {
    return IntStream.range(0, SHARED_KEYS).mapToObj(i -> "shared" + i).toList();
  }

  /** Has every client write now, so that a fault meets unanswered commands. */
  void surge() {
    for (Client client : clients) {
      for (int i = 0; i < OWN_KEYS && running && !client.lost; i++) {
        String key = client.anyKey();
        client.expect(client.increment(key), "INCR", key);
      }
    }
  }

  /** Stops sending, and waits for all replies and messages. */
  void finish(long timeoutMs) {
    running = false;
    scenario.awaitNoProblem(
        timeoutMs,
        () ->
            clients.stream()
                .map(Client::problem)
                .filter(each -> each != null)
                .findFirst()
                .orElse(null));
    clients.forEach(Client::close);
  }

  /** Call on a new connection after {@link #finish}. */
  void verify(SimClient reader) {
    for (int i = 0; i < SHARED_KEYS; i++) {
      Counter counter = counters.get(i);
      long value = number(reader.call("GET", "shared" + i));
      Violation.check(
          counter.seen <= value && value <= counter.sent,
          "shared" + i + " is " + value + " after " + counter.sent + " increments");
    }
    for (Client client : clients) {
      if (!client.lost && !client.wholeDatabase) {
        client.values.forEach(
            (key, value) -> {
              String found = reader.call("GET", key);
              Violation.check(
                  number(found) == value, key + " is " + found + " instead of " + value);
            });
      }
    }
  }

  private static long number(String text) {
    Violation.check(text.matches("nil|\\d+"), "a number was expected: " + text);
    return text.equals("nil") ? 0 : Long.parseLong(text);
  }

  private final class Client {
    private final String name;
    private final boolean wholeDatabase;
    private final Map<String, Long> values = new TreeMap<>();
    private final long[] lastShared = new long[SHARED_KEYS];
    private final ClientLink link;
    private final ClientLink consumer;
    private final ClientLink subscriber;
    private final List<String> pending = new ArrayList<>();
    private long pushed;
    private long popped;
    private long published;
    private long heard;
    private boolean subscribed;
    private boolean scanning;

    /** One of its connections was rightly closed, so it no longer knows its keys. */
    private boolean lost;

    Client(String name, SimMachine endpoint, SimMachine other, boolean wholeDatabase) {
      this.name = name;
      this.wholeDatabase = wholeDatabase;
      link = dial(endpoint, "client");
      consumer = dial(other, "consumer");
      subscriber = dial(other, "subscriber");
      subscriber.onMessage(
          message ->
              check(
                  Long.parseLong(message) == ++heard,
                  "message " + message + " came as number " + heard));
      subscriber.send(reply -> subscribed = true, "SUBSCRIBE", name);
      if (wholeDatabase) {
        expect("OK", "SELECT", "1");
        consumer.send(reply -> {}, "SELECT", "1");
      }
      pop(other);
      scenario.after(1, this::burst);
    }

    private ClientLink dial(SimMachine endpoint, String role) {
      SimProcess process = endpoint.process();
      return new ClientLink(
          scenario.clients,
          endpoint.address(),
          endpoint.port(),
          () -> {
            check(
                !process.isAlive()
                    || draining.contains(endpoint)
                    || (!running
                        && role.equals("client")
                        && pending.isEmpty()) // It may have timed out.
                    || (role.equals("subscriber") && scenario.nowMs() <= lacksMessagesUntilMs),
                "its " + role + " at " + endpoint + " was closed with " + pending);
            lost = true;
            close();
          });
    }

    private void check(boolean condition, String otherwise) {
      Violation.check(condition, name + ": " + otherwise);
    }

    String problem() {
      return lost || (pending.isEmpty() && popped == pushed && heard == published)
          ? null
          : "%s awaits %s, %d elements and %d messages"
              .formatted(name, pending, pushed - popped, published - heard);
    }

    void close() {
      List.of(link, consumer, subscriber).forEach(ClientLink::close);
    }

    private void send(Consumer<Reply> handler, String... command) {
      pending.add(scenario.nowMs() + " ms: " + String.join(" ", command));
      link.send(
          reply -> {
            String asked = pending.removeFirst();
            scenario.print(name, asked + " => " + PrivateKeys.abbreviate(SimClient.text(reply)));
            check(!(reply instanceof Reply.Failure), asked + " got " + SimClient.text(reply));
            answered++;
            handler.accept(reply);
          },
          command);
    }

    private void expect(Object expected, String... command) {
      send(
          reply ->
              check(
                  SimClient.text(reply).equals(expected.toString()),
                  String.join(" ", command)
                      + " got "
                      + SimClient.text(reply)
                      + " instead of "
                      + expected),
          command);
    }

    private void pop(SimMachine endpoint) {
      consumer.send(
          reply -> {
            String text = SimClient.text(reply);
            // A shard that is removed just as it joins refuses the commands that have waited for
            // it.
            if (popped == 0 && draining.contains(endpoint) && text.startsWith("MASTERDOWN")) {
              lost = true;
              close();
              return;
            }
            check(
                text.equals("[" + name + "queue, " + ++popped + "]"),
                "element " + popped + " is " + text);
            pop(endpoint);
          },
          "BLPOP",
          name + "queue",
          "0");
    }

    private void burst() {
      if (running && !lost) {
        if (pending.isEmpty() && rng.nextInt(150) == 0) {
          readLargeRepliesLate();
        }
        for (int left = rng.nextInt(6); left >= 0 && pending.size() < MOST_PENDING; left--) {
          act();
        }
        scenario.after(1 + rng.nextInt(40), this::burst);
      }
    }

    private void readLargeRepliesLate() {
      List.of(link, subscriber).forEach(each -> each.stall(scenario, rng.nextInt(600)));
      for (int i = 0; i < LARGE_REPLIES; i++) {
        String key = anyKey();
        expect(List.of(increment(key), "x".repeat(LARGE_BYTES)), "EVAL", LARGE_SCRIPT, "1", key);
      }
    }

    private String anyKey() {
      return name + ":" + rng.nextInt(OWN_KEYS);
    }

    private long increment(String key) {
      return values.merge(key, 1L, Long::sum);
    }

    private String valueOf(String key) {
      return values.containsKey(key) ? values.get(key).toString() : "nil";
    }

    private void act() {
      String key = anyKey();
      String other = anyKey();
      switch (rng.nextInt(wholeDatabase ? 11 : 15)) {
        case 0, 1, 2 -> expect(increment(key), "INCR", key);
        case 3 -> expect(valueOf(key), "GET", key);
        case 4 -> expect(List.of(valueOf(key), valueOf(other)), "MGET", key, other);
        case 5 -> {
          long value = rng.nextInt(1_000);
          values.put(key, value);
          values.put(other, value);
          expect("OK", "MSET", key, "" + value, other, "" + value);
        }
        case 6 ->
            expect(
                (values.remove(key) == null ? 0 : 1) + (values.remove(other) == null ? 0 : 1),
                "DEL",
                key,
                other);
        case 7 -> {
          String second = wholeDatabase ? other : key;
          expect("OK", "MULTI");
          expect("QUEUED", "INCR", key);
          expect("QUEUED", "INCR", second);
          expect(List.of(increment(key), increment(second)), "EXEC");
        }
        case 8 -> expect(increment(key), "EVAL", SCRIPT, "1", key);
        case 9 -> send(reply -> {}, "RPUSH", name + "queue", "" + ++pushed);
        case 10 -> {
          if (subscribed) {
            send(reply -> {}, "PUBLISH", name, "" + ++published);
          }
        }
        case 11 -> {
          if (!scanning && rng.nextInt(4) == 0) {
            scanning = true;
            scan("0", new TreeSet<>());
          }
        }
        default -> useShared(rng.nextInt(SHARED_KEYS), rng.nextInt(3) > 0);
      }
    }

    private void scan(String cursor, Set<String> found) {
      send(
          reply -> {
            List<Reply> parts = ((Reply.Array) reply).elements();
            ((Reply.Array) parts.get(1)).elements().forEach(key -> found.add(key.asText()));
            if (parts.get(0).asText().equals("0")) {
              check(found.size() == STATIC_KEYS, "SCAN has found only " + found);
              send(
                  keys ->
                      check(
                          ((Reply.Array) keys).elements().size() == STATIC_KEYS,
                          "KEYS gives " + SimClient.text(keys)),
                  "KEYS",
                  "static*");
              scanning = false;
            } else {
              scan(parts.get(0).asText(), found);
            }
          },
          "SCAN",
          cursor,
          "MATCH",
          "static*",
          "COUNT",
          "30");
    }

    private void useShared(int index, boolean writes) {
      Counter counter = counters.get(index);
      long seenBefore = counter.seen;
      counter.sent += writes ? 1 : 0;
      send(
          reply -> {
            long value = number(SimClient.text(reply));
            long least = Math.max(seenBefore, lastShared[index]) + (writes ? 1 : 0);
            check(
                least <= value && value <= counter.sent && (!writes || counter.given.add(value)),
                "shared"
                    + index
                    + " is "
                    + value
                    + ", which is repeated or outside "
                    + least
                    + ".."
                    + counter.sent);
            lastShared[index] = value;
            counter.seen = Math.max(counter.seen, value);
          },
          writes ? "INCR" : "GET",
          "shared" + index);
    }
  }
}
