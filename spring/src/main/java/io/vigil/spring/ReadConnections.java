package io.vigil.spring;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.protocol.RedisCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Connections that carry only reads, opened on demand. One is used for as long as it keeps
 * replying, which batches system calls. It stalls when a read meets an uncommitted write.
 */
final class ReadConnections {
  private static final long STALL_NANOS = 1_000_000;
  private static final long RETRY_NANOS = 5_000_000_000L;

  private final Supplier<RedisChannelHandler<?, ?>> connector;
  private final int limit;
  private final List<Reader> readers = new CopyOnWriteArrayList<>();
  private final AtomicBoolean connecting = new AtomicBoolean();
  private volatile long nextAttemptNanos = System.nanoTime();
  private boolean closed;

  /** One of the connections. */
  static final class Reader {
    private final RedisChannelHandler<?, ?> connection;
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile long progressNanos;

    private Reader(RedisChannelHandler<?, ?> connection) {
      this.connection = connection;
    }

    void send(RedisCommand<?, ?, ?> command, CompletableFuture<?> reply) {
      if (unanswered.getAndIncrement() == 0) {
        progressNanos = System.nanoTime();
      }
      reply.whenComplete(
          (value, failure) -> {
            progressNanos = System.nanoTime();
            unanswered.decrementAndGet();
          });
      connection.getChannelWriter().write(command);
    }

    private boolean isStalled() {
      return unanswered.get() > 0 && System.nanoTime() - progressNanos > STALL_NANOS;
    }
  }

  /** {@code connector} may block. */
  ReadConnections(Supplier<RedisChannelHandler<?, ?>> connector, int limit) {
    this.connector = connector;
    this.limit = limit;
  }

  /** Null if none is open. The first is opened only once threads are {@code competing}. */
  Reader choose(boolean competing) {
    Reader stalled = null;
    for (Reader reader : readers) {
      if (reader.connection.isOpen()) {
        if (!reader.isStalled()) {
          return reader;
        }
        stalled = stalled == null ? reader : stalled;
      }
    }
    if ((competing || stalled != null)
        && readers.size() < limit
        && System.nanoTime() - nextAttemptNanos >= 0
        && connecting.compareAndSet(false, true)) {
      Thread thread = new Thread(this::connect, "vigil-read-connection");
      thread.setDaemon(true);
      thread.start();
    }
    return stalled;
  }

  private void connect() {
    try {
      add(connector.get());
    } catch (RuntimeException e) {
      nextAttemptNanos = System.nanoTime() + RETRY_NANOS;
      Log.LOGGER.log(System.Logger.Level.DEBUG, "Reads keep using the open connections.", e);
    } finally {
      connecting.set(false);
    }
  }

  private synchronized void add(RedisChannelHandler<?, ?> connection) {
    if (closed || readers.size() == limit) {
      connection.closeAsync();
    } else {
      readers.add(new Reader(connection));
    }
  }

  /** If the client shuts down before this completes, it closes them again and logs a warning. */
  synchronized CompletableFuture<Void> close() {
    closed = true;
    return CompletableFuture.allOf(
        readers.stream()
            .map(reader -> reader.connection)
            .filter(connection -> !connection.isClosed())
            .map(RedisChannelHandler::closeAsync)
            .toArray(CompletableFuture<?>[]::new));
  }
}
