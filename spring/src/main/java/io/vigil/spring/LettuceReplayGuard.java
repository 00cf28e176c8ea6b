package io.vigil.spring;

import static io.netty.handler.flush.FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES;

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
import io.netty.channel.ChannelPipeline;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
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
  private static final Map<DefaultEndpoint, Set<Channel>> WATCHES =
      Collections.synchronizedMap(new WeakHashMap<>());

  @Override
  public void afterBootstrapInitialized(Bootstrap bootstrap) {
    application.afterBootstrapInitialized(bootstrap);
  }

  @Override
  public void afterChannelInitialized(Channel channel) {
    ChannelPipeline pipeline = channel.pipeline();
    CommandHandler commands = pipeline.get(CommandHandler.class);
    DefaultEndpoint endpoint = (DefaultEndpoint) commands.getEndpoint();
    var watches = WATCHES.computeIfAbsent(endpoint, unused -> ConcurrentHashMap.newKeySet());
    pipeline.addLast(new LettuceTransactionGuard(watches));
    // Lettuce would make a system call for each command.
    pipeline.addFirst(new FlushConsolidationHandler(DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
    pipeline.addFirst(new LettuceBuffers.Output());
    if (hasClientTimeout) {
      var handshake = pipeline.get(RedisHandshakeHandler.class).channelInitialized();
      handshake.whenComplete((unused, failure) -> failWaiting(endpoint, failure));
    }
    application.afterChannelInitialized(channel);
    var buffers = new LettuceBuffers(channel.alloc());
    channel.config().setAllocator(buffers);
    ChannelHandlerContext next = pipeline.context(commands);
    pipeline.addBefore(next.name(), null, new Input(commands, next, buffers));
  }

  /**
   * Closes the connection after any failure to read. Lettuce would drop the bytes in hand, fail its
   * oldest command and carry on, so that the next command would get the rest of that reply.
   */
  private static final class Input extends ChannelInboundHandlerAdapter {
    private final CommandHandler commands;
    private final ChannelHandlerContext next;
    private final LettuceBuffers buffers;

    Input(CommandHandler commands, ChannelHandlerContext next, LettuceBuffers buffers) {
      this.commands = commands;
      this.next = next;
      this.buffers = buffers;
    }

    /** A direct call, because Netty reports an error only to the handler that it has called. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      if (context.channel().isOpen()) {
        commands.channelRead(next, bytes);
        buffers.trim();
      } else {
        ReferenceCountUtil.release(bytes);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      RedisCommand<?, ?, ?> oldest = commands.getStack().peek();
      boolean isReset = cause instanceof IOException;
      try {
        // A read whose reply does not fit would be resent for ever.
        if (!isReset && oldest != null && Replay.isRead(name(oldest))) {
          oldest.completeExceptionally(cause);
        }
      } finally {
        context.close();
      }
      Log.LOGGER.log(isReset ? Level.DEBUG : Level.WARNING, "Lettuce lost a connection.", cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (!((DefaultEndpoint) commands.getEndpoint()).isClosed()) {
        failWrites(List.copyOf(commands.getStack()));
      }
      context.fireChannelInactive();
    }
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
