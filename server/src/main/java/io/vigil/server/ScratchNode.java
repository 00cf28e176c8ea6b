package io.vigil.server;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.rdb.ByteSink;
import io.vigil.core.service.Doors;
import io.vigil.core.service.ServedNode;
import io.vigil.core.service.StartedFrom;
import io.vigil.transport.GuestHost;
import io.vigil.transport.SystemText;
import io.vigil.transport.Transport;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A short-lived node that shares only the JVM with its host. It runs a server's code ahead of time,
 * or replays a backup.
 */
public final class ScratchNode implements Log {
  static final long MAX_MEMORY_BYTES = 32L << 20;

  private final GuestHost host = new GuestHost(status -> stop());
  private final Transport transport;
  private final CompletableFuture<byte[]> stopped = new CompletableFuture<>();
  private ServedNode served;
  private final UnaryOperator<Clock> clock;
  private final Consumer<String> warnings;
  private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();

  ScratchNode(Consumer<Throwable> onFailure) {
    this(MAX_MEMORY_BYTES, UnaryOperator.identity(), warning -> {}, onFailure);
  }

  /**
   * @param maxMemoryBytes 0 for the whole heap
   * @param clock makes the node's clock from the system's
   */
  public ScratchNode(
      long maxMemoryBytes,
      UnaryOperator<Clock> clock,
      Consumer<String> warnings,
      Consumer<Throwable> onFailure) {
    this.clock = clock;
    this.warnings = warnings;
    host.maxMemory(maxMemoryBytes);
    transport =
        new Transport(
            host,
            this,
            1,
            failure -> {
              onFailure.accept(failure);
              stop();
            });
  }

  /** Listens as {@code configuration} says. {@link #run} must follow even if this fails. */
  public void open(Path directory, String configuration, boolean allowsIoUring)
      throws IOException, ConfigError {
    host.changeDirectory(SystemText.encoded(directory.toString()));
    if (allowsIoUring) {
      transport.allowIoUring();
    }
    Env env = transport.env().withClock(clock.apply(transport.env().clock()));
    ConfigRegistry registry = new ConfigRegistry(new Settings(host));
    ConfigLoader loader = new ConfigLoader(registry, env.disk(), host, this, false);
    loader.load(null, null, configuration);
    served = new ServedNode(env, new StartedFrom(registry, loader, null, "", null));
    Doors doors = new Doors(registry, env, served);
    if (!doors.open()) {
      throw new IOException("the scratch node in " + directory + " cannot listen");
    }
    served.start(
        new ShutdownSequence(env, served.owner(doors::close)), () -> loaded.complete(true));
  }

  /** Serves until {@link #stop} or SHUTDOWN. Once stopped, it only cleans up. */
  public void run() {
    try {
      transport.run();
    } finally {
      loaded.complete(false);
      stopped.complete(null);
    }
  }

  /** Waits until the data are loaded; false if the node has stopped instead. */
  public boolean awaitLoaded() {
    return loaded.join();
  }

  /**
   * Writes the type and value of a key that exists, and returns their RDB version. Unlike DUMP, it
   * keeps links to other keys, such as the compaction rules of a time series.
   */
  public int serialize(int index, byte[] key, OutputStream out) throws IOException {

    Consumer<OutputBuffer> drain =
        buffer -> {
          try {
            buffer.writeTo(out::write);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          buffer.consume(buffer.pendingBytes());
        };
    return inCore(
        () -> {
          Database database = served.node().keyspace().database(index);
          long record = database.peekStored(key, 0, key.length);
          return DumpCommands.serialize(database, record, served.node().persistence(), drain);
        });
  }

  /** The contents of the notes of a collection that exists, which its serialized value lacks. */
  public List<byte[]> notes(int index, byte[] key) throws IOException {
    return inCore(
        () -> {
          Database database = served.node().keyspace().database(index);
          long record = database.peekStored(key, 0, key.length);
          return database.collections(database.type(record)).notes(record);
        });
  }

  /** Writes the records of the search indexes, each with one call. */
  public void saveIndexes(ByteSink out) throws IOException {
    KeyIndexes.Snapshot snapshot = inCore(() -> served.node().keyspace().openIndexes().snapshot());
    for (byte[] record = inCore(snapshot::next); record != null; record = inCore(snapshot::next)) {
      out.write(record, 0, record.length);
    }
    transport.execute(snapshot::close);
  }

  private <T> T inCore(Supplier<T> task) throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    transport.execute(
        () -> {
          try {
            result.complete(task.get());
          } catch (UncheckedIOException e) {
            result.completeExceptionally(e.getCause());
          }
        });
    try {
      CompletableFuture.anyOf(result, stopped).join();
      if (!result.isDone()) {
        throw new IOException("the scratch node has stopped");
      }
    } catch (CompletionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    }
    return result.join();
  }

  public void stop() {
    transport.stop();
  }

  @Override
  public boolean isEnabled(Level level) {
    return level == Level.WARNING;
  }

  @Override
  public void log(Level level, String message) {
    if (isEnabled(level)) {
      warnings.accept(message);
    }
  }
}
