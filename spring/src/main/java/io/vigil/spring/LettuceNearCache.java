package io.vigil.spring;

import io.lettuce.core.ConnectionState;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.output.KeyValueListOutput;
import io.lettuce.core.output.MapOutput;
import io.lettuce.core.output.ValueOutput;
import io.lettuce.core.protocol.CommandArgsAccessor;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.protocol.RedisCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.vigil.embed.VigilNearCache;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Completes a Lettuce connection's reads from the near cache, on the caller's thread. */
final class LettuceNearCache {
  private final VigilNearCache cache;
  private final StatefulRedisConnectionImpl<?, ?> connection;
  private final VigilNearCache.Reader reader;

  /** The connection has finished its handshake, and its credentials are constant. */
  LettuceNearCache(VigilNearCache cache, StatefulRedisConnectionImpl<?, ?> connection) {
    this.cache = cache;
    this.connection = connection;
    ConnectionState state = connection.getConnectionState();
    RedisCredentials login = state.getCredentialsProvider().resolveCredentials().toFuture().join();
    reader =
        cache.reader(
            login.hasPassword() && login.hasUsername() ? login.getUsername() : "default",
            (int) Internals.get(state, "db"),
            state.getNegotiatedProtocolVersion() == ProtocolVersion.RESP3);
  }

  boolean mayAnswer(RedisCommand<?, ?, ?> command) {
    if (!cache.isActive() || !(command.getType() instanceof CommandType type)) {
      return false;
    }
    boolean hasUsualOutput =
        switch (type) {
          case GET, HGET -> command.getOutput() instanceof ValueOutput;
          case MGET, HMGET -> command.getOutput() instanceof KeyValueListOutput;
          case HGETALL -> command.getOutput() instanceof MapOutput;
          default -> false;
        };
    return hasUsualOutput && command.getArgs() != null && connection.isOpen();
  }

  /** Completes a command that passed {@link #mayAnswer}, or returns false if it must be sent. */
  boolean answers(RedisCommand<?, ?, ?> command, CompletableFuture<?> result) {
    byte[] reply = reader.find(words(command));
    if (reply == null) {
      result.thenRun(reader.verifier());
      return false;
    }
    CommandOutput<?, ?, ?> output = command.getOutput();
    ByteBuffer in = ByteBuffer.wrap(reply);
    if (reply[0] == '*' || reply[0] == '%') {
      output.multi(length(in) * (reply[0] == '%' ? 2 : 1));
    }
    while (in.hasRemaining()) {
      output.set(string(in));
    }
    command.complete();
    return true;
  }

  /** Lettuce shows all arguments but the first key only as RESP. */
  private static byte[][] words(RedisCommand<?, ?, ?> command) {
    ByteBuffer only =
        command.getArgs().count() == 1
            ? CommandArgsAccessor.encodeFirstKey(command.getArgs())
            : null;
    if (only != null) {
      byte[] key = new byte[only.remaining()];
      only.get(only.position(), key);
      return new byte[][] {command.getType().getBytes(), key};
    }
    ByteBuf encoded =
        new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 64, Integer.MAX_VALUE);
    command.getArgs().encode(encoded);
    ByteBuffer in = ByteBuffer.wrap(encoded.array());
    byte[][] words = new byte[1 + command.getArgs().count()][];
    words[0] = command.getType().getBytes();
    for (int i = 1; i < words.length; i++) {
      words[i] = new byte[length(in)];
      in.get(words[i]).position(in.position() + 2);
    }
    return words;
  }

  /** Reads a bulk string or a null. */
  private static ByteBuffer string(ByteBuffer in) {
    int length = length(in);
    if (length < 0) {
      return null;
    }
    ByteBuffer string = in.slice(in.position(), length);
    in.position(in.position() + length + 2);
    return string;
  }

  /** Reads a header line; -1 for the null of either protocol. */
  private static int length(ByteBuffer in) {
    boolean isNull = in.get() == '_' || in.get(in.position()) == '-';
    int length = 0;
    for (byte digit = in.get(); digit != '\r'; digit = in.get()) {
      length = 10 * length + digit - '0';
    }
    in.get();
    return isNull ? -1 : length;
  }
}
