package io.vigil.server;

import io.vigil.core.base.Quote;
import io.vigil.core.config.ConfigError;
import io.vigil.core.env.Log;
import io.vigil.core.env.Timers;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Runs typical commands once on a scratch node, so that a replica does not load and link a
 * primary's code under full load after its promotion. The scratch node shares only the JVM with the
 * real one, and listens only on a Unix socket in a private directory. Its failure is just logged.
 *
 * <p>It waits for an idle CPU instead of running at a low priority. Every garbage collection stops
 * the real node until all threads have reached a safepoint, which a starved thread does late.
 */
final class WarmUp {
  /** Until then, the compilers are busy with the code that the node itself runs. */
  private static final long START_MS = 10_000;

  // Random intervals keep replicas that start together from always probing the CPU together.
  private static final int MIN_CHECK_INTERVAL_MS = 2_000;
  private static final int MAX_CHECK_INTERVAL_MS = 8_000;

  /** About 30,000 commands. More cost CPU and gain nothing measurable. */
  private static final int ROUNDS = 300;

  /** The scratch node is outside the memory budget, so the heap must have plenty to spare. */
  private static final long MIN_FREE_HEAP_BYTES = 8 * ScratchNode.MAX_MEMORY_BYTES;

  private final Log log;
  private final Path temporaryDirectory;
  private final boolean allowsIoUring;
  private final BooleanSupplier hasIdleCpu;
  private final AtomicBoolean attempted = new AtomicBoolean();

  /** {@code hasIdleCpu} may be slow: it is not called on the event loop. */
  WarmUp(Log log, Path temporaryDirectory, boolean allowsIoUring, BooleanSupplier hasIdleCpu) {
    this.log = log;
    this.temporaryDirectory = temporaryDirectory;
    this.allowsIoUring = allowsIoUring;
    this.hasIdleCpu = hasIdleCpu;
  }

  /** Starts the warm-up in the background at the first check that finds an idle replica. */
  void scheduleFor(Timers timers, BooleanSupplier isReplica) {
    checkAfter(START_MS, timers, isReplica);
  }

  private void checkAfter(long delayMs, Timers timers, BooleanSupplier isReplica) {
    timers.schedule(
        delayMs + ThreadLocalRandom.current().nextInt(MIN_CHECK_INTERVAL_MS, MAX_CHECK_INTERVAL_MS),
        () -> {
          if (attempted.get()) {
            return;
          }
          if (isReplica.getAsBoolean() && freeHeapBytes() >= MIN_FREE_HEAP_BYTES) {
            start("vigil-warm-up", this::runIfIdle);
          }
          checkAfter(0, timers, isReplica);
        });
  }

  private static long freeHeapBytes() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
  }

  private boolean start(String name, Runnable task) {
    try {
      Thread.ofPlatform().daemon().name(name).start(task);
      return true;
    } catch (OutOfMemoryError noThread) {
      attempted.set(true);
      report(noThread);
      return false;
    }
  }

  private void runIfIdle() {
    if (hasIdleCpu.getAsBoolean() && attempted.compareAndSet(false, true)) {
      run();
    }
  }

  private void run() {
    try {
      Path directory = Files.createTempDirectory(temporaryDirectory, "vigil-warm-up");
      Path socket = directory.resolve("socket");
      boolean completed;
      try {
        completed = new Scratch(socket).serve();
      } finally {
        Files.deleteIfExists(socket);
        Files.delete(directory);
      }
      if (completed) {
        log.notice("Warmed up for a promotion.");
      }
    } catch (IOException | ConfigError | RuntimeException e) {
      report(e);
    }
  }

  private void report(Throwable failure) {
    log.notice("Skipped the warm-up, so a promotion will start slower: " + failure);
  }

  /** The scratch node and its only client. */
  private final class Scratch {
    private final Path socket;
    private final ScratchNode node = new ScratchNode(WarmUp.this::report);
    private volatile boolean completed;

    Scratch(Path socket) {
      this.socket = socket;
    }

    boolean serve() throws IOException, ConfigError {
      boolean started = false;
      try {
        String path = Quote.ifNeeded(SystemText.encoded(socket.toString()));
        node.open(socket.getParent(), "port 0\nsave \"\"\nunixsocket " + path, allowsIoUring);
        started = start("vigil-warm-up-client", this::sendLoad);
      } finally {
        if (!started) {
          node.stop();
        }
        node.run();
      }
      return completed;
    }

    private void sendLoad() {
      try (SampleLoad load = new SampleLoad(UnixDomainSocketAddress.of(socket))) {
        load.run(ROUNDS);
        completed = true;
      } catch (IOException | RuntimeException e) {
        report(e);
      }
      node.stop();
    }
  }
}
