package io.vigil.server;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Typical traffic: caches, counters, queues, leaderboards and scripts. The build records which
 * methods it makes hot, so that a server compiles those as it starts, and {@link WarmUp} replays
 * it.
 */
public final class SampleLoad implements AutoCloseable {
  private static final int CLIENTS = 8;
  private static final int KEYS = 20_000;

  /** '#' becomes one of many numbers, '%' one of few, and '?' a value. */
  private static final List<String> COMMON =
      List.of(
          "SET cache:# ?",
          "GET cache:#",
          "GET session:#",
          "SET session:# ? EX 600",
          "INCR counter:#",
          "HSET user:# field:% ?",
          "HSET users user:# ?",
          "LPUSH queue ?",
          "SADD members member:#",
          "ZADD board % player:#");

  private static final List<String> OTHER =
      List.of(
          "MGET cache:# cache:# cache:#",
          "DEL cache:#",
          "EXISTS cache:#",
          "EXPIRE counter:# 600",
          "SET lock:% ? NX PX 5",
          "HGET users user:#",
          "HGETALL user:#",
          "HINCRBY totals field:% 1",
          "RPUSH recent:# ?",
          "LRANGE recent:# 0 9",
          "RPOP queue",
          "SADD tags:# tag:%",
          "SISMEMBER members member:#",
          "ZADD window:# # event:%",
          "ZRANGE board 0 9 WITHSCORES",
          "ZREM board player:#",
          "XADD events MAXLEN ~ 1000 * job ?",
          "PUBLISH news ?",
          "PING",
          "MULTI;INCR counter:#;EXPIRE counter:# 600;EXEC",
          "EVAL return(redis.call('HSET',KEYS[1],'job',cjson.encode({tonumber(ARGV[1])+%})))"
              + " 1 user:# #");

  private final List<SocketChannel> clients = new ArrayList<>();
  private final List<InputStream> replies = new ArrayList<>();
  private final Random random = new Random(1);
  private final SocketAddress server;

  public SampleLoad(SocketAddress server) {
    this.server = server;
  }

  private void connect() throws IOException {
    while (clients.size() < CLIENTS) {
      clients.add(SocketChannel.open(server));
      replies.add(new BufferedInputStream(Channels.newInputStream(clients.getLast())));
    }
  }

  /** Each round is a write and a read, and each command waits for its reply. */
  public void runSingly(int rounds) throws IOException {
    connect();
    for (int i = 0; i < 2 * rounds; i++) {
      String form = i % 2 == 0 ? "SET session:# ? EX 600" : "GET session:#";
      int client = random.nextInt(CLIENTS);
      skip(replies.get(client), send(clients.get(client), form, 1));
    }
  }

  /** Each round sends about 100 commands: most in pipelines, some alone. */
  public void run(int rounds) throws IOException {
    connect();
    int[] sent = new int[CLIENTS];
    for (int round = 0; round < rounds; round++) {
      for (int client = 0; client < CLIENTS; client++) {
        List<String> forms = random.nextInt(6) == 0 ? OTHER : COMMON;
        String form = forms.get(random.nextInt(forms.size()));
        sent[client] = send(clients.get(client), form, client < 2 ? 1 : 16);
      }
      for (int client = 0; client < CLIENTS; client++) {
        skip(replies.get(client), sent[client]);
      }
    }
  }

  private int send(SocketChannel client, String form, int times) throws IOException {
    StringBuilder text = new StringBuilder();
    String[] commands = form.split(";", -1);
    for (int i = 0; i < times * commands.length; i++) {
      String[] arguments = commands[i % commands.length].split(" ", -1);
      text.append('*').append(arguments.length).append("\r\n");
      for (String each : arguments) {
        String argument = fill(each);
        text.append('$').append(argument.length()).append("\r\n").append(argument).append("\r\n");
      }
    }
    client.write(ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.ISO_8859_1)));
    return times * commands.length;
  }

  private String fill(String argument) {
    if (argument.equals("?")) {
      int bytes = random.nextInt(5_000) == 0 ? 70_000 : random.nextBoolean() ? 100 : 20;
      return "v".repeat(bytes);
    }
    return argument.contains("#")
        ? argument.replace("#", Integer.toString(random.nextInt(KEYS)))
        : argument.replace("%", Integer.toString(random.nextInt(20)));
  }

  private static void skip(InputStream in, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      int type = in.read();
      String line = readLine(in);
      if (type == '-') {
        throw new IOException("the sample load got an error: " + line);
      } else if (type == '*') {
        skip(in, Integer.parseInt(line));
      } else if (type == '$' && !line.equals("-1")) {
        in.skipNBytes(Integer.parseInt(line) + 2L);
      }
    }
  }

  private static String readLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int octet = in.read(); octet != '\r'; octet = in.read()) {
      if (octet < 0) {
        throw new EOFException("the connection ended before the last reply");
      }
      line.append((char) octet);
    }
    in.skipNBytes(1);
    return line.toString();
  }

  @Override
  public void close() throws IOException {
    for (SocketChannel client : clients) {
      client.close();
    }
  }
}
