package io.vigil.server;

import io.vigil.core.base.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the doctor while a console is open: one examination at a time, however many browsers ask.
 * Called in the core.
 *
 * <p>An examination uses the node's own logins, so it reaches only the node and its peers. It skips
 * the code of function libraries and the rights of the Sentinels' user.
 */
final class ConsoleDoctor {
  static final long PERIOD_MS = 5_000;
  static final long EXPIRY_MS = 30_000;

  private record Result(JsonObject report, long atMs) {}

  private final LongSupplier nowMs;
  private final Consumer<Runnable> core;
  private final Map<String, Result> byGroup = new HashMap<>();
  private boolean running;

  ConsoleDoctor(LongSupplier nowMs, Consumer<Runnable> core) {
    this.nowMs = nowMs;
    this.core = core;
  }

  /**
   * The latest report on a group, or null if there is no recent one yet.
   *
   * @param examination prepares, in the core, what then runs on another thread
   */
  JsonObject report(String group, Supplier<Callable<JsonObject>> examination) {
    byGroup.values().removeIf(each -> nowMs.getAsLong() - each.atMs > EXPIRY_MS);
    Result last = byGroup.get(group);
    if (!running && (last == null || nowMs.getAsLong() - last.atMs >= PERIOD_MS)) {
      start(group, examination.get());
    }
    return last == null ? null : last.report;
  }

  /** The future catches whatever is thrown, which on a plain thread would stop the process. */
  private void start(String group, Callable<JsonObject> examination) {
    running = true;
    FutureTask<JsonObject> task =
        new FutureTask<>(examination) {
          @Override
          protected void done() {
            core.accept(() -> finished(group, this));
          }
        };
    Thread.ofVirtual().name("vigil-doctor").start(task);
  }

  private void finished(String group, Future<JsonObject> task) {
    JsonObject report =
        task.state() == Future.State.SUCCESS
            ? task.resultNow()
            : new JsonObject().put("error", String.valueOf(task.exceptionNow().getMessage()));
    long atMs = nowMs.getAsLong();
    byGroup.put(group, new Result(report.put("atMs", atMs), atMs));
    running = false;
  }
}
