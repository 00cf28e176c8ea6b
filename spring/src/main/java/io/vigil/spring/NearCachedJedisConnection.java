package io.vigil.spring;

import io.vigil.embed.VigilNearCache;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.CommandObject;
import redis.clients.jedis.Connection;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.args.Rawable;
import redis.clients.jedis.util.RedisInputStream;

/** A Jedis connection that answers reads from the near cache while it is in its initial state. */
final class NearCachedJedisConnection extends Connection {
  private static final Set<Command> READS =
      EnumSet.of(Command.GET, Command.MGET, Command.HGET, Command.HMGET, Command.HGETALL);

  /** Half of the shortest {@code timeout}, after which the proxy closes a silent connection. */
  private static final long MAX_SILENCE_NANOS = 500_000_000;

  private final VigilNearCache cache;
  private final VigilNearCache.Reader reader;
  private final String database;

  // No initializers: the superclass's constructor runs the handshake, which sets these.
  private String user;
  private int unanswered;
  private long sentNanos;
  private boolean queueing;
  private boolean watching;

  /** Its state may differ from the reader's, so it sends all commands from now on. */
  private boolean pinned;

  NearCachedJedisConnection(
      VigilNearCache cache, JedisSocketFactory sockets, JedisClientConfig config) {
    super(sockets, config);
    this.cache = cache;
    pinned = false;
    sentNanos = System.nanoTime();
    database = Integer.toString(config.getDatabase());
    reader =
        cache.reader(
            user == null ? "default" : user,
            config.getDatabase(),
            getRedisProtocol() == RedisProtocol.RESP3);
  }

  @Override
  public <T> T executeCommand(CommandObject<T> command) {
    if (cache == null || !cache.isActive() || !mayAnswer(command.getArguments())) {
      return super.executeCommand(command);
    }
    boolean looksIdle = System.nanoTime() - sentNanos > MAX_SILENCE_NANOS;
    byte[] reply = looksIdle ? null : reader.find(words(command.getArguments()));
    if (reply != null) {
      var in = new RedisInputStream(new ByteArrayInputStream(reply), reply.length);
      return command.getBuilder().build(Protocol.read(in));
    }
    Runnable verifier = reader.verifier();
    T result = super.executeCommand(command);
    verifier.run();
    return result;
  }

  private boolean mayAnswer(CommandArguments command) {
    return command.getCommand() instanceof Command name
        && READS.contains(name)
        && unanswered == 0
        && !(pinned || queueing || watching || isBroken());
  }

  @Override
  public void sendCommand(CommandArguments command) {
    String name =
        command.getCommand() instanceof Command known
            ? known.name()
            : word(command, 0).toUpperCase(Locale.ROOT);
    switch (name) {
      case "MULTI" -> queueing = true;
      case "WATCH" -> watching = true;
      case "UNWATCH" -> watching = false;
      case "EXEC", "DISCARD" -> {
        watching &= !queueing;
        queueing = false;
      }
      case "AUTH", "HELLO" -> {
        pinned = true;
        if (command.size() > 2) { // In a handshake, both end with the user and the password.
          user = word(command, command.size() - 2);
        }
      }
      case "SELECT" -> pinned |= !word(command, 1).equals(database);
      case "CLIENT" -> pinned |= word(command, 1).matches("(?i)TRACKING|REPLY");
      case "RESET", "QUIT", "MONITOR", "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE" -> pinned = true;
      default -> {}
    }
    unanswered++;
    if (cache != null && cache.isActive()) {
      sentNanos = System.nanoTime();
    }
    try {
      super.sendCommand(command);
    } catch (Error e) {
      setBroken();
      throw e;
    }
  }

  @Override
  protected Object readProtocolWithCheckingBroken() {
    unanswered--;
    try {
      return super.readProtocolWithCheckingBroken();
    } catch (Error e) {
      setBroken(); // Otherwise the next caller would read the rest of this reply.
      throw e;
    }
  }

  /** Jedis would reconnect without a handshake. */
  @Override
  public void disconnect() {
    pinned = true;
    super.disconnect();
  }

  private static String word(CommandArguments command, int index) {
    return index < command.size() ? new String(words(command)[index], StandardCharsets.UTF_8) : "";
  }

  private static byte[][] words(CommandArguments command) {
    byte[][] words = new byte[command.size()][];
    int index = 0;
    for (Rawable word : command) {
      words[index++] = word.getRaw();
    }
    return words;
  }
}
