package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes and reads back data by commands alone, since DEBUG DIGEST differs between products. */
public final class SampleData {
  public static final String EXPIRY_MS = "4000000000000";

  private SampleData() {}

  /** Writes a small and a large value of each type, all in slot 3300. */
  public static void write(int port) throws IOException {
    try (Client client = new Client(port)) {
      for (int size : new int[] {3, 600}) {
        String prefix = "{b}" + size + ":";
        for (int i = 1; i <= size; i++) {
          run(
              client,
              """
              APPEND @string #
              RPUSH @list item#
              SADD @set member#
              SADD @numbers #
              ZADD @zset #.5 member#
              HSET @hash f# #
              HSET @volatile plain# #
              HSETEX @volatile PXAT 40000000000# FIELDS 1 f# #
              XADD @stream #-1 field #
              """
                  .replace("40000000000#", Long.toString(Long.parseLong(EXPIRY_MS) + i))
                  .replace("@", prefix)
                  .replace("#", Integer.toString(i)));
        }
        run(
            client,
            """
            PEXPIREAT @list 4000000000000
            XGROUP CREATE @stream group 0
            XREADGROUP GROUP group consumer COUNT 2 STREAMS @stream >
            """
                .replace("@", prefix));
      }
    }
  }

  /** Runs one command per line; none may fail. */
  public static void run(Client client, String commands) throws IOException {
    List<String> lines = commands.lines().toList();
    for (String line : lines) {
      client.send(line.split(" "));
    }
    for (String line : lines) {
      assertThat(client.receive()).as(line).isNotInstanceOf(Reply.Failure.class);
    }
  }

  /** Every key with its expiry time and value. */
  public static Map<String, String> read(int port) throws IOException {
    Map<String, String> data = new TreeMap<>();
    try (Client client = new Client(port)) {
      if (client.call("INFO", "cluster").contains("cluster_enabled:1")) {
        client.call("READONLY");
      }
      for (String key : sorted(client, "KEYS", "*")) {
        data.put(key, client.call("PEXPIRETIME", key) + " " + value(client, key));
      }
    }
    return data;
  }

  private static String value(Client client, String key) throws IOException {
    String type = client.call("TYPE", key);
    return switch (type) {
      case "string" -> client.call("GET", key);
      case "list" -> client.call("LRANGE", key, "0", "-1");
      case "set" -> sorted(client, "SMEMBERS", key).toString();
      case "zset" -> client.call("ZRANGE", key, "0", "-1", "WITHSCORES");
      case "hash" -> hash(client, key);
      case "stream" -> client.call("XRANGE", key, "-", "+") + client.call("XPENDING", key, "group");
      case "array" -> client.call("ARSCAN", key, "0", "1000000") + client.call("ARNEXT", key);
      default -> throw new IOException(key + ": " + type);
    };
  }

  private static String hash(Client client, String key) throws IOException {
    List<String> fields = sorted(client, "HKEYS", key);
    List<String> values = new ArrayList<>(List.of("HMGET", key));
    List<String> times =
        new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "" + fields.size()));
    values.addAll(fields);
    times.addAll(fields);
    return fields
        + client.call(values.toArray(String[]::new))
        + client.call(times.toArray(String[]::new));
  }

  private static List<String> sorted(Client client, String... command) throws IOException {
    client.send(command);
    return ((Reply.Array) client.receive()).elements().stream().map(Client::text).sorted().toList();
  }
}
