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

  /** '#' becomes one of many numbers, '%' one of few, '?' a value, and '@' a digest. */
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

  private static final String LOCK =
      "if(redis.call('EXISTS',KEYS[1])==0)then"
          + "\tredis.call('SET',KEYS[1],1)redis.call('PEXPIRE',KEYS[1],ARGV[1])return(nil)end"
          + "\treturn(redis.call('PTTL',KEYS[1]))";

  /** ';' separates commands that are sent together. */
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
          "SETEX session:# 600 ?",
          "SET session:# ? PX 600000",
          "SETNX cache:# ?",
          "GETEX session:# EX 600",
          "GETDEL cache:#",
          "MSET cache:# ? cache:# ?",
          "INCRBY counter:# %",
          "DECR counter:#",
          "SETBIT seen:% # 1",
          "UNLINK recent:#",
          "PEXPIRE user:# 600000",
          "TTL session:#",
          "TYPE user:#",
          "HSET user:# name ? visits #",
          "HMGET user:# name visits",
          "HDEL users user:#",
          "HSET token:% field:% ?;HEXPIRE token:% 600 FIELDS 1 field:%",
          "LPUSH latest:% ?;LTRIM latest:% 0 19;LRANGE latest:% 0 -1",
          "RPUSH jobs ?;LMOVE jobs active LEFT RIGHT;BLPOP active 1",
          "LLEN queue",
          "SREM members member:#",
          "SMEMBERS tags:#",
          "sadd followers:# #",
          "sadd online:% #",
          "get lock:%",
          "ZINCRBY board 1 player:#",
          "ZSCORE board player:#",
          "ZREVRANGE board 0 9",
          "ZRANGEBYSCORE board % +inf LIMIT 0 5",
          "ZREMRANGEBYSCORE window:# 0 #",
          "XREVRANGE events + - COUNT 5",
          "XADD tasks MAXLEN 100 * job ?;XREADGROUP GROUP workers one COUNT 1 STREAMS tasks >"
              + ";XACK tasks workers #-0",
          "PFADD visitors:% #",
          "WATCH user:#;MULTI;HINCRBY user:# logins 1;PEXPIRE user:# 600000;EXEC",
          "EVALSHA @ 1 lock:# 1000",
          "MULTI;INCR counter:#;EXPIRE counter:# 600;EXEC",
          "EVAL return(redis.call('HSET',KEYS[1],'job',cjson.encode({tonumber(ARGV[1])+%})))"
              + " 1 user:# #");

  private final List<SocketChannel> clients = new ArrayList<>();
  private final List<InputStream> replies = new ArrayList<>();
  private final Random random = new Random(1);
  private final SocketAddress server;
  private String lockDigest;

  public SampleLoad(SocketAddress server) {
    this.server = server;
  }

  private void connect() throws IOException {
    while (clients.size() < CLIENTS) {
      clients.add(SocketChannel.open(server));
      replies.add(new BufferedInputStream(Channels.newInputStream(clients.getLast())));
    }
    InputStream in = replies.getFirst();
    skip(in, send(clients.getFirst(), "DEL tasks;XGROUP CREATE tasks workers 0 MKSTREAM", 1));
    send(clients.getFirst(), "SCRIPT LOAD " + LOCK, 1);
    String head = readLine(in);
    if (!head.startsWith("$")) {
      throw new IOException("the sample load got an error: " + head);
    }
    lockDigest = readLine(in);
  }

  /** Each round is a write with a TTL, a read, and any other command. Each waits for its reply. */
  public void runSingly(int rounds) throws IOException {
    connect();
    for (int round = 0; round < rounds; round++) {
      List<String> forms = random.nextInt(4) == 0 ? COMMON : OTHER;
      String other = forms.get(random.nextInt(forms.size()));
      for (String form : List.of("SET session:# ? EX 600", "GET session:#", other)) {
        int client = random.nextInt(CLIENTS);
        skip(replies.get(client), send(clients.get(client), form, 1));
      }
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
    if (argument.equals("@")) {
      return lockDigest;
    }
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
