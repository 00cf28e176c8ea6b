package io.vigil.spring;

import java.util.concurrent.CompletableFuture;
import org.redisson.client.protocol.CommandData;

/**
 * The reply to a blocking write, which the connection completes in place of Redisson's own future.
 * Redisson's timer completes that future with an empty result when the reply is 3 s late, so a
 * result that differs from the reply means that an element may be lost. The thread of a callback
 * cannot show this, because the loser of the race to complete a future also runs its callbacks.
 */
final class RedissonPollReply<R> extends CompletableFuture<R> {
  private final CompletableFuture<R> result;

  private RedissonPollReply(CompletableFuture<R> result) {
    this.result = result;
  }

  /** The command to send: a copy that warns if it is given up, or itself if it takes nothing. */
  static <T, R> CommandData<T, R> watch(CommandData<T, R> command) {
    String name = command.getCommand().getName();
    if (!command.isBlockingCommand() || Replay.isRead(name)) {
      return command;
    }
    var reply = new RedissonPollReply<>(command.getPromise());
    reply.result.thenAccept(value -> reply.warnUnlessItIs(value, name));
    return new CommandData<>(reply, command.getCodec(), command.getCommand(), command.getParams());
  }

  private void warnUnlessItIs(R value, String command) {
    if (!super.isDone() || isCompletedExceptionally() || join() != value) {
      Log.warn(
          "Redisson has given up waiting for the reply to "
              + command
              + ", and returns nothing. The command may have taken an element.");
    }
  }

  @Override
  public boolean complete(R value) {
    super.complete(value);
    return result.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    super.completeExceptionally(failure);
    return result.completeExceptionally(failure);
  }

  /** After a reconnect, Redisson sends a blocking command again unless it is done. */
  @Override
  public boolean isDone() {
    return result.isDone();
  }
}
