package io.vigil.spring;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.redisson.client.NettyHook;
import org.redisson.client.RedisConnection;
import org.redisson.client.RedisConnectionException;
import org.redisson.client.RedisException;
import org.redisson.client.RedisTryAgainException;
import org.redisson.client.handler.CommandsQueue;
import org.redisson.client.handler.ErrorsLoggingHandler;
import org.redisson.client.handler.State;
import org.redisson.client.protocol.CommandData;
import org.redisson.client.protocol.CommandsData;
import org.redisson.client.protocol.QueueCommand;
import org.springframework.core.NestedExceptionUtils;

/**
 * Keeps Redisson from sending a write again after a timeout or a close. Setting {@code
 * retryAttempts} to 0 would also end the safe retries, and options of an object override it.
 */
final class RedissonReplayGuard implements NettyHook {
  private static final String NO_WATCH =
      "WATCH is refused, because Redisson may send EXEC on another connection, where the"
          + " transaction would run unprotected. Use a script, or Lettuce or Jedis.";

  private final NettyHook application;
  private final boolean hasClientTimeout;

  /** The error for a command's next attempt. All attempts share one array of arguments. */
  private final Map<Object, String> refusals = Collections.synchronizedMap(new WeakHashMap<>());

  /** With {@code hasClientTimeout}, MASTERDOWN is not retried either. */
  RedissonReplayGuard(NettyHook application, boolean hasClientTimeout) {
    this.application = application;
    this.hasClientTimeout = hasClientTimeout;
  }

  @Override
  public void afterBoostrapInitialization(Bootstrap bootstrap) {
    application.afterBoostrapInitialization(bootstrap);
  }

  @Override
  public void afterChannelInitialization(Channel channel) {
    if (channel.pipeline().get(CommandsQueue.class) != null) { // Not a subscriber's connection.
      install(channel, new Handler());
    }
    channel.closeFuture().addListener(unused -> failHandshake(channel));
    application.afterChannelInitialization(channel);
  }

  /**
   * Fails an unfinished handshake as soon as its connection closes. Redisson would wait for the
   * command timeout, and two such waits keep its whole pool from reconnecting.
   */
  private static void failHandshake(Channel channel) {
    RedisConnection connection = RedisConnection.getFrom(channel);
    // Redisson closes a refused connection itself, just before it reports the server's error.
    if (connection != null
        && !connection.isClosed()
        && !connection.getConnectionPromise().isDone()) {
      connection.closeAsync(); // Otherwise Redisson would reconnect it outside of any pool.
      connection
          .getConnectionPromise()
          .completeExceptionally(
              new RedisConnectionException("The connection closed during its handshake."));
    }
  }

  /** Guards a connection that was established before this hook was set. */
  void adopt(Channel channel) {
    if (channel.pipeline().get(CommandsQueue.class) != null
        && channel.pipeline().get(Handler.class) == null) {
      Handler handler = new Handler();
      handler.established = true;
      install(channel, handler);
    }
  }

  /** Redisson's last handler only logs an error, and does not pass it on. */
  private static void install(Channel channel, Handler handler) {
    String last = channel.pipeline().context(ErrorsLoggingHandler.class).name();
    channel.pipeline().addBefore(last, null, handler);
  }

  /** Redisson would send a blocking command again on its next connection. */
  @SuppressWarnings("unchecked")
  private static <R> void endPoll(String command, CommandData<?, R> poll) {
    if (Replay.endsEmpty(command)) {
      // Spring expects an empty list and RStream an empty map, which only the decoder knows.
      State outermost = new State();
      outermost.incLevel();
      var decoder = poll.getCommand().getReplayMultiDecoder();
      R empty = decoder == null ? null : (R) decoder.decode(new ArrayList<>(), outermost);
      if (poll.getPromise().complete(empty)) {
        Replay.warnOfEmptyPoll();
      }
    } else if (poll.tryFailure(new RedisException(Replay.inDoubt(command)))) {
      // Nobody sees that error after a cancellation, or in a listener of subscribeOnElements.
      Log.warn("The connection closed during " + command + ", which may have taken an element.");
    }
  }

  /** Redisson sends each step of a transaction as a batch, but awaits only its main command. */
  private static CompletableFuture<?> replyTo(CommandsData batch) {
    if (!batch.isQueued()) {
      return batch.getPromise();
    }
    List<CommandData<?, ?>> commands = batch.getCommands();
    return commands.stream()
        .filter(command -> command.getCommand().getName().equals("EXEC"))
        .findFirst()
        .orElse(commands.get(commands.size() - 1))
        .getPromise();
  }

  /** One attempt at a command or a batch. */
  private record Attempt(
      QueueCommand request,
      List<CommandData<?, ?>> commands,
      CompletableFuture<?> reply,
      ChannelPromise written) {
    boolean isInTransaction() {
      return request instanceof CommandsData batch && batch.isQueued();
    }

    /** The name of the first command that is not a read, or null if all may be sent again. */
    String firstWrite() {
      return commands.stream()
          .map(command -> command.getCommand().getName())
          .filter(name -> !Replay.isRead(name))
          .findFirst()
          .orElse(isInTransaction() ? "MULTI" : null);
    }
  }

  private final class Handler extends ChannelDuplexHandler {
    private final Set<Attempt> unanswered = ConcurrentHashMap.newKeySet();
    private boolean established;
    private boolean sawMulti;

    /** The decoder completes a command before it removes it from the connection's queue. */
    private boolean decoding;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      context
          .pipeline()
          .addFirst(
              new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext first, Object bytes) {
                  decoding = true;
                  first.fireChannelRead(bytes);
                  decoding = false;
                }
              });
    }

    /** The poll that Redisson has given up, or null. It lends the connection before closing it. */
    private CommandData<?, ?> abandonedPoll(ChannelHandlerContext context) {
      RedisConnection connection = RedisConnection.getFrom(context.channel());
      CommandData<?, ?> oldest = connection == null ? null : connection.getCurrentCommand();
      return oldest != null && oldest.getPromise().isDone() && oldest.isBlockingCommand()
          ? oldest
          : null;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise written) {
      Attempt attempt =
          switch (message) {
            case CommandData<?, ?> one ->
                new Attempt(RedissonPollReply.watch(one), List.of(one), one.getPromise(), written);
            case CommandsData batch ->
                new Attempt(batch, List.copyOf(batch.getCommands()), replyTo(batch), written);
            default -> null;
          };
      // On a closed channel the write fails, and Redisson retries it after reconnecting. A refusal
      // would hand the closed connection to the next transaction, which would fail in turn.
      if (attempt != null && established && context.channel().isActive()) {
        String refusal = takeRefusal(attempt);
        if (refusal != null) {
          attempt.reply().completeExceptionally(new RedisException(refusal));
          written.trySuccess();
          return;
        }
        if (!decoding && abandonedPoll(context) != null) {
          context.close(); // The write then fails, and Redisson retries it.
        }
        unanswered.add(attempt);
        attempt.reply().whenComplete((unused, failure) -> ended(attempt, failure));
        if (attempt.commands().size() > 1 && context.channel().isActive()) {
          written.addListener(unused -> refuseIfPartlyWritten(attempt));
        }
      }
      context.write(attempt == null ? message : attempt.request(), written);
    }

    private String takeRefusal(Attempt attempt) {
      String refusal = null;
      for (CommandData<?, ?> command : attempt.commands()) {
        String own = refusals.remove(command.getParams());
        refusal = own != null ? own : refusal;
        sawMulti |= command.getCommand().getName().equals("MULTI");
        refusal = command.getCommand().getName().equals("WATCH") ? NO_WATCH : refusal;
      }
      if (refusal == null && attempt.isInTransaction() && !sawMulti) {
        return Replay.DISCARDED; // The rest of it would run singly.
      }
      return refusal;
    }

    private void ended(Attempt attempt, Throwable failure) {
      unanswered.remove(attempt);
      if (failure == null) {
        return;
      }
      // Redisson cancels an attempt that has timed out, and then retries it.
      if (failure instanceof CancellationException) {
        if (attempt.written().isSuccess() && !attempt.request().isBlockingCommand()) {
          refuseWrites(attempt);
        }
      } else if (hasClientTimeout
          && String.valueOf(failure.getMessage()).startsWith("MASTERDOWN")) {
        refuse(attempt, failure.getMessage());
      }
    }

    /** The first commands of a batch may have run although writing the rest failed. */
    private void refuseIfPartlyWritten(Attempt attempt) {
      if (!attempt.written().isSuccess()) {
        refuseWrites(attempt);
      }
    }

    private void refuseWrites(Attempt attempt) {
      String write = attempt.firstWrite();
      if (write != null) {
        refuse(attempt, Replay.inDoubt(write));
      }
    }

    private void refuse(Attempt attempt, String error) {
      attempt.commands().forEach(command -> refusals.put(command.getParams(), error));
    }

    /** Without memory, the decoder drops bytes and would give the rest to the wrong command. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (NestedExceptionUtils.getMostSpecificCause(cause) instanceof Error) {
        context.close();
      }
      context.fireExceptionCaught(cause);
    }

    /** Redisson fires this after its handshake, which has retries of its own. */
    @Override
    public void channelActive(ChannelHandlerContext context) {
      established = true;
      context.fireChannelActive();
    }

    /** Redisson itself would let these commands wait for their timeout. */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
      RedisConnection connection = RedisConnection.getFrom(context.channel());
      for (Attempt attempt : unanswered) {
        String write = attempt.firstWrite();
        if (attempt.request() instanceof CommandData<?, ?> one && one.isBlockingCommand()) {
          if (write != null && attempt.written().isSuccess() && !connection.isClosed()) {
            endPoll(write, one);
          }
        } else if (attempt.written().isSuccess()) {
          attempt
              .reply()
              .completeExceptionally(
                  write != null
                      ? new RedisException(Replay.inDoubt(write))
                      : new RedisTryAgainException("The connection closed."));
        }
      }
      context.fireChannelInactive();
    }
  }
}
