package io.vigil.core.lifecycle;

import io.vigil.core.command.common.Services;
import io.vigil.core.env.Timers;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.SpanTime;
import io.vigil.core.observe.StepTimes;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandClock;
import java.util.function.LongUnaryOperator;

/**
 * What a server does by the clock, {@code hz} times a second: expiry, moving of records, timeouts
 * of clients, saves.
 *
 * <p>A run has so many units of work for expiry and for moving. It spends them in steps of a
 * fraction of a millisecond, each in a turn of the loop of its own, so that commands come between.
 * A step looks at the clock every few units: code that the compiler has just taken back runs slower
 * by far for a moment, so that no fixed amount of work would fit.
 */
public final class Housekeeper {
  /**
   * Keys looked at per second by active expiry, spread over its runs; a fourth more with each step
   * of effort, as in Redis.
   */
  private static final long EXPIRY_UNITS_PER_SECOND = 200_000;

  private static final long MOVE_UNITS_PER_SECOND = 400_000;
  private static final int MS_PER_SECOND = 1000;
  private static final int RECLAIM_PAUSE_MS = 1;

  /** So many clients are looked at in every run, more only once a second. */
  private static final int FEW_CLIENTS = 50;

  private static final long STEP_NANOS = 200_000;

  /**
   * So much is done between two looks at the clock: each unit may touch a page of its own, and the
   * first touch after the kernel noted which memory is used can take 35 us.
   */
  private static final int PART_UNITS = 8;

  /** Where the clock stands still during a step, as in a simulation, this ends it. */
  private static final int MOST_UNITS = 4_096;

  private final Timers timers;
  private final CommandClock clock;
  private final Keyspace keyspace;
  private final Sessions sessions;
  private final StepTimes times;
  private final Tasks tasks;
  private Timers.Timer timer;
  private long nextSecondMs;
  private boolean reclaiming;
  private boolean paused;

  /** Units that this run may still use; they are used in several turns of the loop. */
  private long expiryLeft;

  private long moveLeft;
  private final SpanTime moving;
  private Timers.Timer stepTimer;

  /** What is asked of the rest of the node. */
  public interface Tasks {
    /** Runs a second, {@code hz}. */
    int runsPerSecond();

    /** How hard to look for due keys, 1 to 10. */
    int expiryEffort();

    /** True on a primary whose stream may move: only there are due keys deleted. */
    boolean mayExpire();

    /** Deletes due keys for so many units of work; returns those used, fewer when none is due. */
    long expire(long workUnits);

    /** Every run. */
    void everyRun();

    /** Once a second. */
    void everySecond();
  }

  public Housekeeper(
      Services services, Keyspace keyspace, StepTimes times, SpanTime moving, Tasks tasks) {
    this.timers = services.env().timers();
    this.clock = services.clock();
    this.keyspace = keyspace;
    this.sessions = services.sessions();
    this.times = times;
    this.tasks = tasks;
    this.moving = moving;
  }

  void start() {
    timer = timers.schedule(periodMs(), this::run);
  }

  /** Does nothing for now, or goes on. */
  public void pause(boolean value) {
    paused = value;
  }

  private int periodMs() {
    return MS_PER_SECOND / tasks.runsPerSecond();
  }

  /** Memory of deleted collections comes back in steps of well under a millisecond each. */
  private void reclaim() {
    spend(StepTimes.Kind.RECLAIM, MOST_UNITS, keyspace::reclaimStep);
    reclaiming = keyspace.isReclaiming();
    if (reclaiming && timer != null) {
      timers.schedule(RECLAIM_PAUSE_MS, this::reclaim);
    }
  }

  private void run() {
    timer = timers.scheduleTick(periodMs(), this::run);
    if (paused) {
      return;
    }
    int runs = tasks.runsPerSecond();
    expiryLeft = EXPIRY_UNITS_PER_SECOND * (3 + tasks.expiryEffort()) / 4 / runs;
    moveLeft = MOVE_UNITS_PER_SECOND / runs;
    if (stepTimer == null) {
      step();
    }
    if (keyspace.isReclaiming() && !reclaiming) {
      reclaim();
    }
    if (!sessions.exclusive().isActive()) {
      spend(StepTimes.Kind.RECLAIM, MOST_UNITS, keyspace::dropViewsStep);
    }
    tasks.everyRun();
    boolean newSecond = clock.monotonicMs() >= nextSecondMs;
    if (newSecond || sessions.count() <= FEW_CLIENTS) {
      sessions.forEach(sessions::inspect);
    }
    if (newSecond) {
      nextSecondMs = clock.monotonicMs() + MS_PER_SECOND;
      tasks.everySecond();
    }
  }

  /** Uses up some of the units of this run; more of the same at the next turn of the loop. */
  private void step() {
    stepTimer = null;
    clock.refresh();
    keyspace.setWallMs(clock.wallMs());
    expireSome();
    moveSome();
    if (expiryLeft > 0 || moveLeft > 0) {
      stepTimer = timers.schedule(0, this::step);
    }
  }

  private void expireSome() {
    expiryLeft = tasks.mayExpire() ? spend(StepTimes.Kind.EXPIRE, expiryLeft, tasks::expire) : 0;
  }

  private void moveSome() {
    boolean due = keyspace.isMovingDue();
    moving.now(due);
    moveLeft = due ? spend(StepTimes.Kind.MOVE, moveLeft, keyspace::moveStep) : 0;
  }

  /**
   * One step of some work, of at most {@code left} units. {@code part} does as many as it is told
   * and returns how many they were, fewer when there is nothing more to do.
   *
   * @return the units left for more steps
   */
  private long spend(StepTimes.Kind kind, long left, LongUnaryOperator part) {
    long startNanos = clock.monotonicNanos();
    long tookNanos = 0;
    long used = 0;
    long most = Math.min(left, MOST_UNITS);
    boolean more = true;
    while (more && used < most && tookNanos < STEP_NANOS) {
      long units = Math.min(PART_UNITS, most - used);
      long partUsed = part.applyAsLong(units);
      more = partUsed >= units;
      used += partUsed;
      tookNanos = clock.monotonicNanos() - startNanos;
    }
    if (used > 0) {
      times.add(kind, tookNanos);
    }
    return more ? left - used : 0;
  }
}
