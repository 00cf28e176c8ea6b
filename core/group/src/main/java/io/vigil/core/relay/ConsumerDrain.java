package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * The step before a stopping process's {@link Drain}: blocking pops get no more jobs, while other
 * commands still run. Celery and RQ record a popped job with further commands, and drop it if any
 * of their connections closes in between.
 */
public final class ConsumerDrain {
  private static final long POLL_MS = 10;
  private static final int FIRST_GROUP_OPTION = 4;

  /** For how long workers may go on after the last pop's reply. RQ forks a process in that time. */
  private static final long GRACE_MS = 1_000;

  private final Env env;
  private final Sessions sessions;
  private Timer timer;

  public ConsumerDrain(Env env, Sessions sessions) {
    this.env = env;
    this.sessions = sessions;
  }

  /**
   * Takes at most half of {@code timeoutMs}, and no time without consumers. Then gives {@code next}
   * the time that is left. Pops stay held until {@link #cancel}.
   */
  public void start(long timeoutMs, LongConsumer next) {
    Timer.cancelIfSet(timer);
    sessions.pause().stopConsumers(true);
    List<Session> consumers = new ArrayList<>();
    sessions.forEach(
        session -> {
          if (session.isConsumer() && !session.isRelayed() && session.peer() == null) {
            consumers.add(session);
          }
        });
    if (consumers.isEmpty() || timeoutMs <= 0) {
      next.accept(timeoutMs);
      return;
    }
    long startMs = nowMs();
    awaitPops(consumers, startMs + timeoutMs / 2, () -> next.accept(startMs + timeoutMs - nowMs()));
  }

  /** The shutdown has been given up. */
  public void cancel() {
    Timer.cancelIfSet(timer);
    sessions.pause().stopConsumers(false);
  }

  /** True for a command that waits for a job, unless it is part of a transaction. */
  static boolean isPop(Arguments command) {
    if (command.is(0, "XREADGROUP")) {
      return IntStream.range(FIRST_GROUP_OPTION, command.count())
          .takeWhile(i -> !command.is(i, "STREAMS"))
          .anyMatch(i -> command.is(i, "BLOCK"));
    }
    return Fate.pops(command) && command.text(0, 1).equalsIgnoreCase("B");
  }

  private void awaitPops(List<Session> consumers, long deadlineMs, Runnable done) {
    consumers.removeIf(session -> !recall(session));
    long leftMs = Math.max(0, deadlineMs - nowMs());
    timer =
        consumers.isEmpty() || leftMs == 0
            ? env.timers().schedule(Math.min(GRACE_MS, leftMs), done)
            : env.timers().schedule(POLL_MS, () -> awaitPops(consumers, deadlineMs, done));
  }

  /** Recalls a forwarded pop; true while the session may still get a job. */
  public static boolean recall(Session session) {
    return !session.isClosing()
        && ((session.attachment() != null && session.attachment().recallPop())
            || session.connection().written().isHeld());
  }

  private long nowMs() {
    return env.clock().monotonicMs();
  }
}
