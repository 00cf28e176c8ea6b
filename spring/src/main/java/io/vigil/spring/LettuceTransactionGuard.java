package io.vigil.spring;

import io.lettuce.core.RedisException;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.CommandWrapper;
import io.lettuce.core.protocol.CompleteableCommand;
import io.lettuce.core.protocol.RedisCommand;
import io.lettuce.core.protocol.TransactionalCommand;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Set;

/** Fails a transaction whose MULTI or WATCH went to a connection that has closed since. */
final class LettuceTransactionGuard extends ChannelOutboundHandlerAdapter {
  private static final Set<String> CHANGES_WATCH = Set.of("WATCH", "UNWATCH", "EXEC", "DISCARD");

  /** The channels of this connection that have a WATCH, or had one when they closed. */
  private final Set<Channel> watches;

  private boolean sawMulti;
  private boolean lostWatch;

  LettuceTransactionGuard(Set<Channel> watches) {
    this.watches = watches;
  }

  static boolean isQueued(RedisCommand<?, ?, ?> command) {
    return CommandWrapper.unwrap(command, TransactionalCommand.class) != null;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    Channel channel = context.channel();
    context.write(
        message instanceof Collection<?> batch
            ? batch.stream().map(each -> check(each, channel)).toList()
            : check(message, channel),
        promise);
    if (promise.cause() instanceof Error) {
      context.close(); // Lettuce may still expect a reply to it, and would take the next command's.
    }
  }

  /** Returns what to send in place of {@code message}. Lettuce skips a completed command. */
  private Object check(Object message, Channel channel) {
    if (!(message instanceof RedisCommand<?, ?, ?> command)) {
      return message;
    }
    String name = command.getType().toString();
    if (CHANGES_WATCH.contains(name) && command instanceof CompleteableCommand<?> reply) {
      reply.onComplete((unused, failure) -> ended(name, channel, failure == null));
    }
    if (name.equals("MULTI")) {
      lostWatch = watches.removeIf(each -> !each.isActive());
      sawMulti = !lostWatch;
      if (lostWatch) {
        // If MULTI failed, Lettuce would send the commands that follow singly.
        skip(command);
      }
    } else if (lostWatch && (name.equals("EXEC") || name.equals("DISCARD"))) {
      lostWatch = false;
      if (name.equals("EXEC")) {
        command.completeExceptionally(new RedisException(Replay.DISCARDED));
      } else {
        skip(command);
      }
      // A WATCH since the reconnect would otherwise abort the next transaction.
      return new Command<>(CommandType.UNWATCH, new StatusOutput<>(StringCodec.UTF8));
    } else if (!sawMulti && isQueued(command)) {
      command.completeExceptionally(new RedisException(Replay.DISCARDED));
    }
    return command;
  }

  /** Not when it is written: after a failed write, Lettuce resends the whole transaction. */
  private void ended(String command, Channel channel, boolean succeeded) {
    if (!command.equals("WATCH")) {
      watches.removeIf(each -> each == channel || !each.isActive());
    } else if (succeeded && channel.isActive()) { // Otherwise it was resent on another channel.
      watches.add(channel);
    }
  }

  private static void skip(RedisCommand<?, ?, ?> command) {
    command.getOutput().set(StandardCharsets.US_ASCII.encode("OK"));
    command.complete();
  }
}
