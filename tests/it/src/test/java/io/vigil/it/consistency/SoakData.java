package io.vigil.it.consistency;

import static io.vigil.it.consistency.SoakClients.call;

import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import io.vigil.sim.history.History;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The verdicts of a {@link Soak} on what is stored. */
record SoakData(SoakDeployment deployment, Path directory) {
  private static final int LASTING_KEYS = 100;
  private static final String ARCHIVE = " --from ../backup/archive";

  private interface Task<T> {
    T run(RedisConnection connection) throws IOException;
  }

  private <T> T throughProxy(String what, Task<T> task) throws IOException {
    return Poll.patiently(
        what,
        () -> {
          try (RedisConnection connection = deployment.connect(deployment.proxy)) {
            return task.run(connection);
          }
        });
  }

  /** Writes keys that must outlast the run, and returns them as {@link #read} does. */
  Map<String, String> fill() throws IOException {
    return throughProxy(
        "the first writes",
        connection -> {
          for (int i = 0; i < LASTING_KEYS; i++) {
            call(connection, "SET", "lasting:" + i, "value" + i, "EX", "1000000");
          }
          return contents(connection, "lasting:*");
        });
  }

  /** The values and expiry times of the matching keys, except those that expire soon. */
  Map<String, String> read(String pattern) throws IOException {
    return throughProxy("the keys " + pattern, connection -> contents(connection, pattern));
  }

  private static Map<String, String> contents(RedisConnection connection, String pattern)
      throws IOException {
    Map<String, String> contents = new TreeMap<>();
    for (Reply each : call(connection, "KEYS", pattern).elements()) {
      String key = each.utf8();
      if (!key.startsWith("cache:") && !key.contains("LOCK")) {
        Reply value =
            switch (call(connection, "TYPE", key).utf8()) {
              case "list" -> call(connection, "LRANGE", key, "0", "-1");
              case "stream" -> call(connection, "XRANGE", key, "-", "+");
              default -> call(connection, "GET", key);
            };
        contents.put(
            key, SoakClients.text(value) + " until " + call(connection, "PEXPIRETIME", key).utf8());
      }
    }
    return contents;
  }

  static void requireEqual(String where, Map<String, String> expected, Map<String, String> found) {
    Set<String> keys = new TreeSet<>(expected.keySet());
    keys.addAll(found.keySet());
    for (String key : keys) {
      if (!Objects.equals(expected.get(key), found.get(key))) {
        throw new IllegalStateException(
            "In %s, %s is %s instead of %s"
                .formatted(where, key, found.get(key), expected.get(key)));
      }
    }
  }

  /** Reads every object of the window once more, and checks its history. */
  void checkHistory(History window) throws IOException {
    throughProxy(
        "the final reads",
        connection -> {
          for (String object : window.objects()) {
            SoakClients.execute(connection, window, window.invokeRead("final", object));
          }
          return true;
        });
    String violation = window.violation();
    if (violation != null) {
      throw new IllegalStateException(violation);
    }
  }

  void delete(History window) throws IOException {
    throughProxy(
        "the deletion of old keys",
        connection -> {
          for (String object : window.objects()) {
            call(connection, "DEL", object, object + ":b");
          }
          return true;
        });
  }

  /** A comparison that a failover interrupts is repeated, but a difference is final. */
  void checkReplicas() throws IOException {
    int replicas = deployment.shards.stream().mapToInt(shard -> shard.size() - 1).sum();
    Poll.patiently(
        "a comparison of " + replicas + " replicas",
        () -> {
          try {
            String output = deployment.vigil("cli --verify " + deployment.toolOptions());
            if (!output.contains("\n" + replicas + " identical")) {
              throw new IOException(output);
            }
            return output;
          } catch (IOException e) {
            if (e.getMessage().contains("DIFFERS")) {
              throw new IllegalStateException(e.getMessage(), e);
            }
            throw e;
          }
        });
  }

  String listBackup() throws IOException {
    return deployment.vigil("backup list" + ARCHIVE);
  }

  /** From the log, because the archive forgets a gap when it expires. */
  List<String> gaps() throws IOException {
    return Files.readAllLines(deployment.backup.log()).stream()
        .filter(line -> line.contains("The archive has a gap"))
        .toList();
  }

  void verifyBackup() throws IOException {
    deployment.vigil("backup verify --spool ." + ARCHIVE);
  }

  /** Waits until the present can be restored. */
  void awaitBackup() throws IOException {
    // Writes are dated by their arrival, and shards can differ by half a second.
    Instant wanted = Instant.now().plusSeconds(1);
    Poll.patiently(
        "the backup to reach " + wanted,
        () -> {
          Clients.pause(2_000);
          String list = listBackup();
          if (Pattern.compile("restorable .* to (\\S+Z)")
              .matcher(list)
              .results()
              .noneMatch(range -> Instant.parse(range.group(1)).isAfter(wanted))) {
            throw new IOException(list);
          }
          return list;
        });
  }

  /**
   * Restores into a new server, and compares the matching keys, which no client may be writing.
   * Returns their number.
   */
  int checkRestore(String pattern) throws IOException {
    awaitBackup(); // By then, the last commands of closed clients have run or been dropped.
    Map<String, String> expected = read(pattern);
    awaitBackup();
    verifyBackup();
    Member server = deployment.newMember("restored");
    deployment.vigil("backup restore --spool . --at latest --rdb ../restored/dump.rdb" + ARCHIVE);
    server.configure("appendonly no");
    deployment.launch(server, "server vigil.conf");
    Map<String, String> found =
        Poll.patiently(
            "the restored server",
            () -> {
              try (RedisConnection connection = SoakDeployment.connectPlainly(server)) {
                return contents(connection, pattern);
              }
            });
    requireEqual("the backup", expected, found);
    deployment.kill(server);
    Files.delete(server.directory.resolve("dump.rdb"));
    return found.size();
  }

  /** A server survives most exceptions by closing a client, which would simply reconnect. */
  void checkLogs() throws IOException {
    try (Stream<Path> homes = Files.list(directory)) {
      for (Path log : homes.map(home -> home.resolve("log")).filter(Files::exists).toList()) {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
          if (lines.anyMatch(line -> line.contains("at io.vigil."))) {
            throw new IllegalStateException("There is a stack trace in " + log);
          }
        }
      }
    }
  }
}
