package io.vigil.spring;

import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.protocol.CommandHandler;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.DefaultEndpoint;
import io.lettuce.core.protocol.RedisCommand;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Fails the sent writes of a closed connection before Lettuce can queue them for the next one.
 * Lettuce's own {@code replayFilter} does not see those, and without {@code autoReconnect}
 * subscriptions would end.
 *
 * @param application the application's own customizer
 * @param hasClientTimeout whether MASTERDOWN also fails the commands that wait for a reconnect
 */
record LettuceReplayGuard(NettyCustomizer application, boolean hasClientTimeout)
    implements NettyCustomizer {
  /** An endpoint outlives its channels. */
  private static final Map<DefaultEndpoint, WatchedChannels> WATCHES =
      Collections.synchronizedMap(new WeakHashMap<>());

  @Override
  public void afterBootstrapInitialized(Bootstrap bootstrap) {
    application.afterBootstrapInitialized(bootstrap);
  }

  @Override
  public void afterChannelInitialized(Channel channel) {
    CommandHandler commands = channel.pipeline().get(CommandHandler.class);
    DefaultEndpoint endpoint = (DefaultEndpoint) commands.getEndpoint();
    WatchedChannels watches = WATCHES.computeIfAbsent(endpoint, unused -> new WatchedChannels());
    channel.pipeline().addLast(new LettuceTransactionGuard(watches));
    // Lettuce would make a system call for each command.
    channel
        .pipeline()
        .addFirst(
            new FlushConsolidationHandler(
                FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
    channel
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelInactive(ChannelHandlerContext context) {
                if (!endpoint.isClosed()) {
                  failWrites(List.copyOf(commands.getStack()));
                }
                context.fireChannelInactive();
              }

              /**
               * Treats a reset as a close. Lettuce would fail its oldest command, even a read, and
               * after a reset in its handshake every new command until it has reconnected.
               */
              @Override
              public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                if (cause instanceof IOException) {
                  System.getLogger("io.vigil")
                      .log(System.Logger.Level.DEBUG, "A connection of Lettuce failed.", cause);
                  context.close();
                } else {
                  context.fireExceptionCaught(cause);
                }
              }
            });
    if (hasClientTimeout) {
      channel
          .pipeline()
          .get(RedisHandshakeHandler.class)
          .channelInitialized()
          .whenComplete((unused, failure) -> failWaiting(endpoint, failure));
    }
    application.afterChannelInitialized(channel);
  }

  private static void failWrites(List<RedisCommand<?, ?, ?>> unanswered) {
    List<String> names = unanswered.stream().map(LettuceReplayGuard::name).toList();
    // A transaction without its EXEC has not run, and the rest of it needs the MULTI.
    int multi = names.lastIndexOf("MULTI");
    int end = multi > names.lastIndexOf("EXEC") ? multi : names.size();
    for (int i = 0; i < end; i++) {
      RedisCommand<?, ?, ?> command = unanswered.get(i);
      String name = names.get(i);
      if (LettuceTransactionGuard.isQueued(command)
          || !(Replay.isRead(name) || Replay.endsEmpty(name))) {
        command.completeExceptionally(new RedisCommandExecutionException(Replay.inDoubt(name)));
      } else if (Replay.endsEmpty(name) && !command.isDone()) {
        Replay.warnOfEmptyPoll();
        command.complete();
      }
    }
  }

  private static void failWaiting(DefaultEndpoint endpoint, Throwable handshakeFailure) {
    if (handshakeFailure == null) {
      return;
    }
    Throwable cause = NestedExceptionUtils.getMostSpecificCause(handshakeFailure);
    if (String.valueOf(cause.getMessage()).startsWith("MASTERDOWN")) {
      // Lettuce 7 has no public way to reach these commands.
      Method drain = ReflectionUtils.findMethod(DefaultEndpoint.class, "drainCommands");
      ReflectionUtils.makeAccessible(drain);
      for (Object command : (List<?>) ReflectionUtils.invokeMethod(drain, endpoint)) {
        ((RedisCommand<?, ?, ?>) command).completeExceptionally(cause);
      }
    }
  }

  static String name(RedisCommand<?, ?, ?> command) {
    return command.getType() instanceof CommandType type
        ? type.toString()
        : new String(command.getType().getBytes(), StandardCharsets.US_ASCII);
  }
}
