package io.vigil.core.session;

import io.vigil.core.env.Clock;
import io.vigil.core.env.Timers;
import io.vigil.core.spec.CommandFlag;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * CLIENT PAUSE, and pauses by a failover or a shutdown. Several may stand at once: the strictest
 * holds, each until its own end. Clients held back are resumed in the order in which they came.
 */
public final class ClientPause {
  /** Who asked for a pause. */
  public enum Purpose {
    CLIENT_COMMAND,
    SHUTDOWN,
    FAILOVER,
    MIGRATION,
    /** A slot changes hands. */
    SLOTS,
    /** A restarted or stalled primary waits to learn whether it is outdated. Reads wait too. */
    RESTART,
    /** A primary with less data than a replica waits to be replaced. */
    STALE,
    /** Such a primary fetches those data itself. Reads wait too; replication goes on. */
    FETCH,
    /** Clients wait for the end of a role change; replication goes on. */
    ROLE_SWITCH,
    /** In strong mode, clients wait briefly for an election; replication goes on. */
    ELECTION,
    /** In strong mode, a primary that may not serve changes no data. */
    NO_QUORUM,
    /** A replica catches up: the stream may move on its own meanwhile. */
    BACKLOG
  }

  /** What is held back. */
  public enum Mode {
    OFF,
    WRITE,
    ALL
  }

  /** Time for a queue worker to record a job that it has just popped. */
  private static final long DRAIN_MS = 250;

  private record Hold(Mode mode, long untilMs) {}

  private final Clock clock;
  private final Timers timers;
  private final Map<Purpose, Hold> holds = new EnumMap<>(Purpose.class);
  private final List<Session> waiting = new ArrayList<>();
  private Mode mode = Mode.OFF;
  private int holdCount;
  private int drains;
  private boolean stopping;
  private Timers.Timer timer;
  private Runnable afterEnd = () -> {};

  ClientPause(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
  }

  /** Says what is to be done in the turn after less is held back than before. */
  public void onEnd(Runnable action) {
    afterEnd = action;
  }

  /** What is held back now. */
  public Mode mode() {
    return mode;
  }

  /**
   * True while any pause stands: the stream must not move on its own, so expiry and eviction stop
   * as well.
   */
  public boolean isActive() {
    return mode != Mode.OFF;
  }

  /** True while a pause of this purpose stands. */
  public boolean isActive(Purpose purpose) {
    return holds.containsKey(purpose);
  }

  /** True while a pause stands in which neither blocked clients nor our own primary may write. */
  public boolean freezesStream() {
    int flowing =
        (isActive(Purpose.BACKLOG) ? 1 : 0)
            + (isActive(Purpose.ROLE_SWITCH) ? 1 : 0)
            + (isActive(Purpose.FETCH) ? 1 : 0)
            + (isActive(Purpose.ELECTION) ? 1 : 0);
    return holds.size() > flowing;
  }

  /** The purpose of the strictest pause, as INFO names it. */
  public String reason() {
    return holds.entrySet().stream()
        .filter(hold -> hold.getValue().mode == mode)
        .findFirst()
        .map(
            hold ->
                switch (hold.getKey()) {
                  case CLIENT_COMMAND -> "client_pause";
                  case SHUTDOWN -> "shutdown_in_progress";
                  case FAILOVER -> "failover_in_progress";
                  case SLOTS -> "slot_migration_in_progress";
                  default -> hold.getKey().name().toLowerCase(Locale.ROOT);
                })
        .orElse("none");
  }

  /** Milliseconds until the last pause ends; 0 when none stands. */
  public long remainingMs() {
    long end = 0;
    for (Hold hold : holds.values()) {
      end = Math.max(end, hold.untilMs);
    }
    return Math.max(0, end - clock.monotonicMs());
  }

  /**
   * Pauses for {@code durationMs}; a pause of the same purpose is never weakened by a second one.
   */
  public void pause(Purpose purpose, Mode wanted, long durationMs) {
    long nowMs = clock.monotonicMs();
    long untilMs = durationMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + durationMs;
    Hold old = holds.get(purpose);
    Mode kept = old != null && old.mode == Mode.ALL ? Mode.ALL : wanted;
    holds.put(purpose, new Hold(kept, old == null ? untilMs : Math.max(untilMs, old.untilMs)));
    update();
  }

  /**
   * Holds only blocking commands for a moment, then runs {@code pause}. Celery pops a job and
   * records it with a second command; a failover between the two would make it drop the job.
   */
  public void drainConsumers(Runnable pause) {
    drains++;
    timers.schedule(
        DRAIN_MS,
        () -> {
          drains--;
          pause.run();
          releaseWaiting();
          afterEnd.run();
        });
  }

  /** True while blocking commands neither start nor are served. */
  public boolean isDraining() {
    return drains > 0 || stopping;
  }

  /** Holds blocking commands from the start of a shutdown until it is given up. */
  public void stopConsumers(boolean stops) {
    boolean resumes = stopping && !stops;
    stopping = stops;
    if (resumes) {
      releaseWaiting();
      timers.schedule(0, afterEnd);
    }
  }

  /** True while {@link #stopConsumers} holds. */
  public boolean isStopping() {
    return stopping;
  }

  /** True if a shutdown holds this client's blocking command, which has not begun. */
  boolean hasStopped(Session session) {
    return stopping
        && session.blockedReason() == BlockedReason.POSTPONED
        && session.lastCommand() != null
        && session.lastCommand().spec().has(CommandFlag.BLOCKING)
        && waiting.contains(session);
  }

  /** Ends the pause of one purpose. */
  public void resume(Purpose purpose) {
    holds.remove(purpose);
    update();
  }

  private void update() {
    long nowMs = clock.monotonicMs();
    holds.values().removeIf(hold -> hold.untilMs <= nowMs);
    Mode strictest = Mode.OFF;
    long nextEndMs = Long.MAX_VALUE;
    for (Hold hold : holds.values()) {
      strictest = hold.mode.compareTo(strictest) > 0 ? hold.mode : strictest;
      nextEndMs = Math.min(nextEndMs, hold.untilMs);
    }
    // Pauses of one mode differ in whom they hold, so the end of any may let somebody go on.
    boolean weaker = holds.size() < holdCount;
    holdCount = holds.size();
    mode = strictest;
    Timers.Timer.cancelIfSet(timer);
    timer = null;
    if (mode != Mode.OFF) {
      timer = timers.schedule(nextEndMs - nowMs, this::update);
    }
    if (weaker) {
      releaseWaiting();
      // Not at once: it may be a command that ends the pause.
      timers.schedule(0, afterEnd);
    }
  }

  private void releaseWaiting() {
    List<Session> released = List.copyOf(waiting);
    waiting.clear();
    released.forEach(session -> session.input().resumePostponed());
  }

  void add(Session session) {
    waiting.add(session);
  }

  void remove(Session session) {
    waiting.remove(session);
  }
}
