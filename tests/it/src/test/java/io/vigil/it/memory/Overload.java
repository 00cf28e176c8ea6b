package io.vigil.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.ServerProcess;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * One load of {@link OverloadIT}. Small writes must succeed. A client with large requests may also
 * get an OOM error or be disconnected, but never a wrong reply or none.
 */
final class Overload implements Callable<Void> {
  private static final int KIB = 1024;
  private static final int MIB = 1024 * KIB;
  private static final int PIPELINE = 25;
  private static final int HANG_SECONDS = 300;

  enum Kind {
    FULL_SYNC,
    STALLED_REPLICA,
    LARGE_WRITERS,
    MANY_ARGUMENTS,
    FAN_OUT,
    SLOW_READERS,
    HALF_REQUESTS,
    TRANSACTIONS,
    JSON,
    BIG_KEY,
    HUGE_VALUE,
    TIME_SERIES,
    SCRIPTS,
    SKETCHES,
    TABLES
  }

  @FunctionalInterface
  private interface Conversation {
    void run(Client client, int index) throws IOException;
  }

  /** Where the clients connect, and the output of that process. */
  record Entry(int port, Callable<String> output) {}

  private final Kind kind;
  private final Entry entry;
  private final Random random;
  private final DataNode primary;
  private final DataNode replica;
  private final DataNode target;
  private final String key;
  private final Queue<Client> clients = new ConcurrentLinkedQueue<>();

  Overload(
      Kind kind, Random random, Entry entry, DataNode primary, DataNode replica, DataNode target) {
    this.kind = kind;
    this.entry = entry;
    this.random = random;
    this.primary = primary;
    this.replica = replica;
    this.target = target;
    this.key = kind + ":" + random.nextInt() + ":";
  }

  static Void together(List<Callable<Void>> jobs) throws Exception {
    List<FutureTask<Void>> tasks = jobs.stream().map(FutureTask::new).toList();
    tasks.forEach(Thread.ofPlatform().daemon()::start);
    for (FutureTask<Void> task : tasks) {
      task.get(HANG_SECONDS, TimeUnit.SECONDS);
    }
    return null;
  }

  @Override
  public Void call() throws Exception {
    try {
      switch (kind) {
        case FULL_SYNC -> fullSync();
        case STALLED_REPLICA -> stalledReplica();
        case LARGE_WRITERS -> largeValues(100, MIB);
        case MANY_ARGUMENTS -> manyArguments();
        case FAN_OUT -> fanOut();
        case SLOW_READERS -> slowReaders();
        case HALF_REQUESTS -> halfRequests();
        case TRANSACTIONS -> transactions();
        case JSON -> documents();
        case BIG_KEY -> bigKey();
        case HUGE_VALUE -> largeValues(2, random.nextInt(4 * MIB, 30 * MIB));
        case TIME_SERIES -> timeSeries();
        case SCRIPTS -> scripts();
        case SKETCHES -> sketches();
        case TABLES -> tables();
      }
    } finally {
      for (Client client : clients) {
        client.close();
      }
    }
    return null;
  }

  private Client connect() throws IOException {
    Client client = new Client(entry.port());
    client.timeoutMs(HANG_SECONDS * 1000);
    clients.add(client);
    return client;
  }

  private void converse(int count, Conversation conversation) throws Exception {
    List<Callable<Void>> jobs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Client client = connect();
      int index = i;
      jobs.add(
          () -> {
            try {
              conversation.run(client, index);
            } catch (EOFException | SocketException closed) {
              assertThat(primary.output() + entry.output().call())
                  .as(closed.toString())
                  .containsAnyOf("Evicting client", "output buffer limits");
            }
            return null;
          });
    }
    together(jobs);
  }

  private String value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static void expect(String reply, String... allowed) throws EOFException {
    if (reply.matches("-INDOUBT .*: evicted")) {
      throw new EOFException(reply); // The close follows, and must be an eviction in the log.
    }
    assertThat(reply.startsWith("-OOM ") || List.of(allowed).contains(reply))
        .as(reply.substring(0, Math.min(200, reply.length())))
        .isTrue();
  }

  /** A round trip through a loaded group takes far longer than these commands. */
  private static List<String> pipeline(Client client, int count, IntFunction<List<String>> command)
      throws IOException {
    List<String> replies = new ArrayList<>();
    for (int sent = 0; sent < count; ) {
      client.send(command.apply(sent++).toArray(String[]::new));
      while ((sent % PIPELINE == 0 || sent == count) && replies.size() < sent) {
        replies.add(Client.text(client.receive()));
      }
    }
    return replies;
  }

  private void smallWrites(int database, int bytes) throws IOException {
    Client client = connect();
    client.call("SELECT", "" + database);
    String prefix = key + random.nextInt() + ":";
    String value = value(random.nextInt(KIB, 12 * KIB));
    for (int first = 0; first < bytes / value.length(); first += 100) {
      for (int i = 0; i < 100; i++) {
        client.send("SET", prefix + (first + i), value);
      }
      for (int i = 0; i < 100; i++) {
        assertThat(Client.text(client.receive())).isEqualTo("OK");
      }
    }
  }

  private void fullSync() throws IOException {
    smallWrites(random.nextInt(3), 30 * MIB);
    assertThat(primary.call("DEBUG", "CHANGE-REPL-ID")).isEqualTo("OK");
    primary.call("CLIENT", "KILL", "TYPE", "replica");
    smallWrites(random.nextInt(3), 30 * MIB);
  }

  private void stalledReplica() throws Exception {
    ServerProcess.stop(replica.pid());
    try {
      smallWrites(0, 60 * MIB);
    } finally {
      ServerProcess.signal(replica.pid(), "CONT");
    }
  }

  private void largeValues(int count, int bytes) throws Exception {
    String value = value(bytes);
    converse(
        count,
        (client, i) -> {
          expect(client.call("SET", key + i, value), "OK");
          expect(client.call("GET", key + i), value, "(nil)");
        });
  }

  private void manyArguments() throws Exception {
    String[] request = new String[100_000];
    Arrays.fill(request, "absent");
    request[0] = "DEL";
    converse(20, (client, i) -> expect(client.call(request), "0"));
  }

  private void fanOut() throws Exception {
    for (int i = 0; i < 600; i++) {
      connect().send("SUBSCRIBE", key);
    }
    for (Client subscriber : clients) {
      subscriber.receive();
    }
    String message = value(500_000);
    converse(
        1, (client, i) -> assertThat(client.call("PUBLISH", key, message)).matches("600|-OOM .*"));
  }

  private void slowReaders() throws Exception {
    String value = value(random.nextInt(10 * KIB, 400 * KIB));
    converse(1, (client, i) -> expect(client.call("SET", key, value), "OK"));
    byte[] gets = ("GET " + key + "\r\n").repeat(1000).getBytes(StandardCharsets.ISO_8859_1);
    converse(60, (client, i) -> client.sendRaw(gets));
    smallWrites(0, 10 * MIB);
  }

  private void halfRequests() throws Exception {
    byte[] start =
        ("*2\r\n$4\r\nECHO\r\n$900000\r\n" + value(70 * KIB)).getBytes(StandardCharsets.ISO_8859_1);
    converse(200, (client, i) -> client.sendRaw(start));
    smallWrites(0, 2 * MIB);
  }

  private void transactions() throws Exception {
    String value = value(random.nextInt(KIB, 40 * KIB));
    converse(
        10,
        (client, i) -> {
          client.send("MULTI");
          for (int n = 0; n < 200; n++) {
            client.send("RPUSH", key + i, value);
          }
          for (int n = 0; n <= 200; n++) {
            expect(Client.text(client.receive()), "OK", "QUEUED");
          }
          assertThat(client.call("EXEC")).matches("\\[1, .*, 200]|-EXECABORT .*");
        });
    for (int i = 0; i < 10; i++) {
      assertThat(primary.call("LLEN", key + i)).isIn("0", "200");
    }
  }

  /** Large documents, writes that a wildcard multiplies, and replies larger than the document. */
  private void documents() throws Exception {
    int count = random.nextInt(10_000, 40_000);
    String element = "{\"id\":1,\"note\":\"\",\"values\":[0.1,2,null]}";
    String document = "[" + (element + ",").repeat(count - 1) + element + "]";
    String note = "\"" + "n".repeat(random.nextInt(100, 400)) + "\"";
    converse(
        6,
        (client, i) -> {
          expect(client.call("JSON.SET", key + i, "$", document), "OK");
          expect(client.call("JSON.GET", key + i), document, "(nil)");
          assertThat(client.call("JSON.GET", key + i, "$..*")).matches("\\[.*]|\\(nil\\)|-OOM .*");
          expect(client.call("JSON.SET", key + i, "$[*].note", note, "XX"), "OK", "(nil)");
          String first = client.call("JSON.GET", key + i, "[0].note");
          expect(first, note, "\"\"", "(nil)");
          if (!first.startsWith("-")) {
            expect(client.call("JSON.GET", key + i, "[-1].note"), first, "(nil)");
          }
        });
  }

  private void bigKey() throws Exception {
    String value = value(100 * KIB);
    int fields = random.nextInt(100, 400);
    target.call("FLUSHALL");
    converse(
        1,
        (client, i) -> {
          for (int n = 0; n < fields; n++) {
            expect(client.call("HSET", key, "f" + n, value), "1");
          }
          String payload = client.call("DUMP", key);
          if (payload.length() > KIB) {
            expect(client.call("RESTORE", key, "0", payload, "REPLACE"), "OK");
          }
          expect(
              client
                  .call("MIGRATE", "127.0.0.1", "" + target.port(), key, "0", "200000")
                  .replace("ERR Target instance replied with error: OOM", "OOM"),
              "OK",
              "NOKEY");
        });
  }

  /** Many labelled series, large chunks, a compaction, and queries with huge results. */
  private void timeSeries() throws Exception {
    String group = "g" + random.nextInt();
    converse(
        4,
        (client, i) -> {
          String series = key + i;
          for (String reply :
              pipeline(
                  client,
                  2000,
                  n -> List.of("TS.ADD", series + ":" + n, "1", "1", "LABELS", "g", group))) {
            expect(reply, "1");
          }
          client.call("TS.CREATE", series, "CHUNK_SIZE", "1048576", "LABELS", "g", group);
          client.call("TS.CREATERULE", series, series + ":0", "AGGREGATION", "avg", "10");
          for (long batch = 0; batch < 50; batch++) {
            List<String> request = new ArrayList<>(List.of("TS.MADD"));
            for (int n = 0; n < 5000; n++) {
              request.addAll(List.of(series, "" + (batch * 5000 + n), "" + random.nextDouble()));
            }
            assertThat(client.call(request.toArray(String[]::new))).doesNotStartWith("-ERR");
          }
          String query = "TS.MRANGE - + FILTER g=" + group;
          assertThat(client.call(query.split(" "))).doesNotStartWith("-ERR");
          assertThat(client.call((query + " GROUPBY g REDUCE sum").split(" ")))
              .doesNotStartWith("-ERR");
        });
  }

  private void scripts() throws Exception {
    String value = value(100 * KIB);
    converse(
        1,
        (client, i) -> {
          assertThat(
                  client.call(
                      "EVAL",
                      "for i=1,1e4 do redis.call('SET',KEYS[1],ARGV[1]) end",
                      "1",
                      key,
                      value))
              .contains("OOM");
          assertThat(
                  client.call("EVAL", "local t={} for i=1,1e4 do t[i]=ARGV[1]..i end", "0", value))
              .containsAnyOf("not enough memory", "OOM");
          for (int n = 0; n < 100; n++) {
            expect(client.call("EVAL", "return " + n + " --" + "x".repeat(100 * KIB), "0"), "" + n);
          }
        });
    primary.call("SCRIPT", "FLUSH");
  }

  /** Each probabilistic type, created at several megabytes or at a size that can never fit. */
  private void sketches() throws Exception {
    List<String> creations =
        List.of(
            "BF.RESERVE @ 0.001 #000000",
            "CF.RESERVE @ #000000 EXPANSION 2",
            "CMS.INITBYDIM @ #00000 5",
            "TOPK.RESERVE @ 50 #00000 3 0.9",
            "TDIGEST.CREATE @ COMPRESSION #0000");
    List<String> writes =
        List.of(
            "BF.INSERT @ NOCREATE ITEMS",
            "CF.INSERT @ NOCREATE ITEMS",
            "CMS.INCRBY @",
            "TOPK.ADD @",
            "TDIGEST.ADD @");
    converse(
        2 * creations.size(),
        (client, i) -> {
          String size = i % 2 == 0 ? "4" : "1000";
          expect(
              client.call(creations.get(i / 2).replace("#", size).replace("@", key + i).split(" ")),
              "OK");
          for (int batch = 0; batch < 10; batch++) {
            StringBuilder write = new StringBuilder(writes.get(i / 2).replace("@", key + i));
            random.ints(2000, 0, 100_000).forEach(item -> write.append(' ').append(item));
            // The key is missing if it was refused or has been evicted.
            assertThat(client.call(write.toString().split(" ")))
                .matches("(?s)OK|\\[.*|-OOM .*|-.*(not found|does not exist)");
          }
        });
  }

  private void tables() throws Exception {
    String name = value(12 * KIB);
    converse(
        3,
        (client, i) -> {
          client.call("CLIENT", "TRACKING", "ON");
          String command = List.of("GET", "WATCH", "SUBSCRIBE").get(i);
          assertThat(pipeline(client, 1500, n -> List.of(command, n + name)))
              .noneMatch(reply -> reply.startsWith("-ERR"));
        });
  }
}
