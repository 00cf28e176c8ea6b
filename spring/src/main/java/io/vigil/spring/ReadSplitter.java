package io.vigil.spring;

import io.lettuce.core.CommandListenerWriter;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.CommandArgsAccessor;
import io.lettuce.core.protocol.CommandWrapper;
import io.lettuce.core.protocol.RedisCommand;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Moves reads from a shared Lettuce connection to {@link ReadConnections}, so that they do not
 * queue behind other threads' commits. Each thread's commands still run in its order. A hit in the
 * {@link LettuceNearCache} needs no connection.
 *
 * <p>It extends {@link CommandListenerWriter} because Lettuce looks through that type for the
 * writer that applies timeouts.
 *
 * <p>Reactive callers keep their one connection.
 */
final class ReadSplitter extends CommandListenerWriter {
  private static final int BUCKETS = 1021;
  private static final Set<String> STATEFUL =
      Set.of("AUTH", "HELLO", "SELECT", "RESET", "READONLY", "MULTI", "WATCH", "QUIT");
  private static final Pattern CLIENT_QUERY =
      Pattern.compile("(LIST|INFO|ID|GETNAME|SETNAME|SETINFO|KILL)\\b");

  private final ReadConnections readers;
  private final ThreadLocal<Caller> callers = ThreadLocal.withInitial(Caller::new);

  /** Null if the connection does not use it. */
  private final LettuceNearCache nearCache;

  /** The thread that used the shared connection last. */
  private volatile Caller latest = new Caller();

  /** Counts unanswered writes by first key. A read of such a key would stall its connection. */
  private final AtomicIntegerArray writes = new AtomicIntegerArray(BUCKETS);

  /** The connection has state that the others lack, so it keeps all commands from now on. */
  private volatile boolean pinned;

  /** What one thread's next command must follow. */
  private static final class Caller {
    /** Its last command until that is answered. One that has timed out may still run. */
    final AtomicReference<CompletableFuture<?>> last = new AtomicReference<>();

    /** Where that went; null for the shared connection. */
    ReadConnections.Reader reader;

    /** Completes when its commands that wait for an earlier read have been sent. */
    CompletableFuture<?> sent = CompletableFuture.completedFuture(null);

    /** Null if it has no such command. */
    CompletableFuture<?> unanswered() {
      CompletableFuture<?> reply = last.get();
      boolean over =
          reply == null
              || (reply.isDone() && (reader != null || !reply.isCompletedExceptionally()));
      return over ? null : reply;
    }

    void await(CompletableFuture<?> reply) {
      last.set(reply);
      reply.whenComplete(
          (value, failure) -> {
            if (failure == null || failure instanceof RedisCommandExecutionException) {
              last.compareAndSet(reply, null);
            }
          });
    }
  }

  ReadSplitter(RedisChannelWriter shared, ReadConnections readers, LettuceNearCache nearCache) {
    super(shared, List.of());
    this.readers = readers;
    this.nearCache = nearCache;
  }

  @Override
  public <K, V, T> RedisCommand<K, V, T> write(RedisCommand<K, V, T> command) {
    Caller caller = callers.get();
    CompletableFuture<?> reply = CommandWrapper.unwrap(command, AsyncCommand.class);
    if (nearCache != null
        && nearCache.mayAnswer(command)
        && !pinned
        && reply != null
        && caller.unanswered() == null
        && nearCache.answers(command, reply)) {
      return command;
    }
    String name = LettuceReplayGuard.name(command).toUpperCase(Locale.ROOT);
    boolean reads = Replay.KEY_READS.contains(name);
    if (pinned || reply == null || (!reads && changesState(name, command))) {
      pinned = true;
      sendShared(caller, () -> getDelegate().write(command));
      return command;
    }
    ReadConnections.Reader reader = reads ? readerFor(caller, command) : null;
    if (reader != null) {
      caller.reader = reader;
      reader.send(command, reply);
    } else {
      latest = caller;
      if (!reads) {
        countWrite(reply, bucket(command));
      }
      sendShared(caller, () -> getDelegate().write(command));
    }
    caller.await(reply);
    return command;
  }

  @Override
  public <K, V> Collection<RedisCommand<K, V, ?>> write(
      Collection<? extends RedisCommand<K, V, ?>> commands) {
    pinned = true;
    List<RedisCommand<K, V, ?>> batch = List.copyOf(commands);
    sendShared(callers.get(), () -> getDelegate().write(batch));
    return batch;
  }

  private ReadConnections.Reader readerFor(Caller caller, RedisCommand<?, ?, ?> read) {
    if (caller.unanswered() != null) {
      return caller.reader;
    }
    return writes.get(bucket(read)) > 0
        ? null
        : readers.choose(latest.last.get() != null && latest != caller);
  }

  private void countWrite(CompletableFuture<?> reply, int bucket) {
    writes.incrementAndGet(bucket);
    reply.whenComplete((value, failure) -> writes.decrementAndGet(bucket));
  }

  private void sendShared(Caller caller, Runnable write) {
    CompletableFuture<?> read = caller.reader == null ? null : caller.unanswered();
    caller.reader = null;
    if (read == null && caller.sent.isDone()) {
      write.run();
      return;
    }
    caller.sent =
        (read == null ? caller.sent : read)
            .handle(
                (value, failure) -> {
                  write.run();
                  flushCommands(); // The caller may have asked for that meanwhile.
                  return null;
                });
  }

  private static int bucket(RedisCommand<?, ?, ?> command) {
    ByteBuffer key =
        command.getArgs() == null ? null : CommandArgsAccessor.encodeFirstKey(command.getArgs());
    return Math.floorMod(Objects.hashCode(key), BUCKETS);
  }

  private static boolean changesState(String name, RedisCommand<?, ?, ?> command) {
    return name.equals("CLIENT") && command.getArgs() != null
        ? !CLIENT_QUERY.matcher(command.getArgs().toCommandString()).lookingAt()
        : STATEFUL.contains(name);
  }

  @Override
  public void setAutoFlushCommands(boolean autoFlush) {
    if (!autoFlush) {
      pinned = true;
    }
    super.setAutoFlushCommands(autoFlush);
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    pinned = true;
    return CompletableFuture.allOf(readers.close(), super.closeAsync());
  }
}
