package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.env.Host;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network;
import io.vigil.core.env.Offload;
import io.vigil.core.env.Timers;
import io.vigil.core.persist.store.Persistence;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One life of a process on a simulated machine: everything an {@link Env} gives, until it is
 * killed. After that nothing it had planned happens. Its clocks run a little fast or slow, and its
 * wall clock is off by some seconds.
 */
final class SimProcess {
  private static final long WALL_START_MICROS = 1_700_000_000_000_000L;
  private static final long BUSY_SIGNAL_NANOS = 50_000_000;
  static final long DATA_LIMIT_BYTES = 256L << 20;

  /** Set before a node starts in this process. */
  long dataLimitBytes = DATA_LIMIT_BYTES;

  private final String machine;
  private final Scheduler scheduler;
  private final SimNetwork network;
  private final SimDisk disk;
  private final Trace trace;
  private final Rng rng;
  private final LogSink log;
  private final SimScripts scripts;
  private final long driftPerMillion;
  private int clockPercent = 100;
  private long snapshotDelayNanos;
  private long jobDelayNanos;
  private long wallSkewMicros;
  private long frozenNanos;
  private long computedMicros;
  private long stalledUntilNanos;
  private long busyPeriods;
  private final Set<SimNetwork.SimConnection> connections = new LinkedHashSet<>();
  private final Map<String, Lane> lanes = new LinkedHashMap<>();
  private final Set<Runnable> deferred = new LinkedHashSet<>();
  private final SimEventLoop loop;

  /** The time that the running background job has spent in fsyncs; -1 outside a job. */
  private long jobSyncNanos = -1;

  private BooleanSupplier forbidsDiskWaits = () -> false;
  private boolean alive = true;
  private Integer exitStatus;

  /** Takes the log lines of a process. */
  @FunctionalInterface
  interface LogSink {
    void line(Log.Level level, String message);
  }

  SimProcess(
      String machine,
      Scheduler scheduler,
      SimNetwork network,
      SimDisk disk,
      Trace trace,
      Rng rng,
      GroupTotals totals,
      LogSink log) {
    this.machine = machine;
    this.scheduler = scheduler;
    this.network = network;
    this.disk = disk;
    this.trace = trace;
    this.rng = rng;
    this.log = log;
    this.scripts = new SimScripts(rng, totals, this::schedule);
    this.driftPerMillion = rng.nextInt(201) - 100;
    this.wallSkewMicros = (rng.nextInt(2_001) - 1_000) * 1_000L;
    this.loop = new SimEventLoop(scheduler, this::isAlive);
    disk.onWait(this::awaitDisk);
  }

  String machine() {
    return machine;
  }

  boolean isAlive() {
    return alive;
  }

  /** The status the process ended itself with; null while it lives or when it was killed. */
  Integer exitStatus() {
    return exitStatus;
  }

  Env env() {
    return new Env(
        new NodeClock(),
        this::schedule,
        this::entropy,
        new NodeNetwork(),
        disk,
        (host, answer) -> {
          String address = network.resolve(machine, host);
          answer.resolved(address, address == null ? SimNetwork.UNRESOLVED : null);
        },
        new NodeOffload(),
        scripts,
        new NodeHost(),
        new NodeLog());
  }

  /** Ends this life at once, as SIGKILL does. */
  void kill() {
    alive = false;
    network.forget(this);
    connections.forEach(SimNetwork.SimConnection::die);
    connections.clear();
  }

  void owns(SimNetwork.SimConnection connection) {
    connections.add(connection);
  }

  void disowns(SimNetwork.SimConnection connection) {
    connections.remove(connection);
  }

  /** Does nothing for a while, as under SIGSTOP; what becomes due meanwhile happens afterwards. */
  void stall(long durationMs) {
    long durationNanos = durationMs * 1_000_000;
    stalledUntilNanos = Math.max(stalledUntilNanos, scheduler.nowNanos() + durationNanos);
    scheduler.after(durationNanos, network::resume);
  }

  /** Occupies the event loop, as a slow command does. */
  void compute(long durationMs) {
    run(() -> block(durationMs));
  }

  private void block(long durationMs) {
    computedMicros += durationMs * 1_000;
    busyPeriods += durationMs * 1_000_000 / BUSY_SIGNAL_NANOS;
    loop.block(durationMs * 1_000_000);
    signalBusyUntil(loop.nowNanos());
  }

  private void signalBusyUntil(long endNanos) {
    scheduler.after(
        BUSY_SIGNAL_NANOS,
        () -> {
          if (alive && scheduler.nowNanos() < endNanos) {
            if (!isStalled()) {
              connections.forEach(SimNetwork.SimConnection::signalBusy);
            }
            signalBusyUntil(endNanos);
          }
        });
  }

  boolean isStalled() {
    return scheduler.nowNanos() < stalledUntilNanos;
  }

  /** Runs the action when the current pause ends. */
  void afterStall(Runnable action) {
    deferred.add(action);
    scheduler.after(stalledUntilNanos - scheduler.nowNanos(), () -> runDeferred(action));
  }

  private void runDeferred(Runnable action) {
    if (deferred.remove(action)) {
      action.run();
    }
  }

  /** Ends a pause early. */
  void resume() {
    stalledUntilNanos = 0;
    network.resume();
    deferred.forEach(action -> scheduler.after(0, () -> runDeferred(action)));
  }

  /** Makes each background job take so much longer. */
  void delayJobs(long delayMs) {
    jobDelayNanos = delayMs * 1_000_000;
  }

  /** The same for only the jobs that encode and write snapshots. */
  void delaySnapshots(long delayMs) {
    snapshotDelayNanos = delayMs * 1_000_000;
  }

  /** Sets the speed of both clocks; only before they are first read. */
  void clockRate(int percent) {
    clockPercent = percent;
  }

  /** A stall during which both clocks stand still. */
  void freeze(long durationMs) {
    stall(durationMs);
    frozenNanos += durationMs * 1_000_000;
  }

  /** Leaves its wall clock up to 50 ms off. */
  void synchronizeClock() {
    wallSkewMicros /= 20;
  }

  /** Somebody sets the wall clock, forwards or backwards. */
  void jumpWallClock(long byMicros) {
    wallSkewMicros += byMicros;
  }

  /** Runs something in the core of this process, if it lives. */
  void run(Runnable action) {
    if (alive && isStalled()) {
      afterStall(() -> run(action));
      return;
    }
    if (alive) {
      loop.run(action);
    }
  }

  SimEventLoop loop() {
    return loop;
  }

  /** Each event-loop iteration takes a random time up to {@code maxLagMs}; 0 ends that. */
  void starve(long maxLagMs) {
    loop.lag(() -> maxLagMs == 0 ? 0 : rng.nextLong(maxLagMs * 1_000_000));
  }

  /** Meanwhile the event loop may wait for the disk only where {@link DiskWaits} allows it. */
  void forbidDiskWaitsWhile(BooleanSupplier condition) {
    forbidsDiskWaits = condition;
  }

  private void awaitDisk(long nanos) {
    if (jobSyncNanos >= 0) {
      jobSyncNanos += nanos;
    } else {
      if (alive && forbidsDiskWaits.getAsBoolean()) {
        DiskWaits.check(machine);
      }
      loop.block(nanos);
    }
  }

  <T> T call(Supplier<T> action) {
    return alive ? action.get() : null;
  }

  private void entropy(byte[] target) {
    for (int i = 0; i < target.length; i++) {
      target[i] = (byte) rng.nextInt(256);
    }
  }

  private long localNanos() {
    long now = loop.nowNanos() - frozenNanos;
    return (now + now / 1_000_000 * driftPerMillion) * clockPercent / 100;
  }

  private Timers.Timer schedule(long delayMs, Runnable action) {
    long delayNanos =
        Math.clamp(delayMs, 0, Long.MAX_VALUE / 4_000_000)
            * Math.ceilDiv(100_000_000, clockPercent);
    boolean[] cancelled = new boolean[1]; // perhaps after it became due, while nothing ran
    Runnable due =
        () -> {
          if (!cancelled[0]) {
            action.run();
          }
        };
    long aheadNanos = loop.nowNanos() - scheduler.nowNanos();
    Scheduler.Event event =
        scheduler.after(
            aheadNanos + delayNanos - delayNanos / 1_000_000 * driftPerMillion, () -> run(due));
    return () -> {
      cancelled[0] = true;
      event.cancel();
    };
  }

  /** The two clocks. */
  private final class NodeClock implements Clock {
    @Override
    public long monotonicNanos() {
      return 1_000_000_000L + localNanos();
    }

    @Override
    public long wallMicros() {
      return WALL_START_MICROS + wallSkewMicros + localNanos() / 1_000;
    }
  }

  /** Sockets. */
  private final class NodeNetwork implements Network {
    @Override
    public long busyPeriods() {
      return busyPeriods;
    }

    @Override
    public Listener listen(ListenAddress address, Acceptor acceptor) throws IOException {
      if (!network.listen(SimProcess.this, address.port(), acceptor)) {
        throw new IOException("bind: Address already in use");
      }
      return new Listener() {
        @Override
        public int port() {
          return address.port();
        }

        @Override
        public void close() {
          network.unlisten(SimProcess.this, address.port());
        }
      };
    }

    @Override
    public Connection connect(ConnectTarget target, ConnectionEvents events) {
      return network.connect(SimProcess.this, target, events);
    }

    @Override
    public void beforeOutput(Runnable action) {
      loop.beforeOutput(action);
    }
  }

  /** Background work: a job runs at a random later moment, its completion at another. */
  private final class NodeOffload implements Offload {
    @Override
    public <T> void submit(String lane, Callable<T> job, Completion<T> completion) {
      lanes.computeIfAbsent(lane, any -> new Lane()).add(new Job<>(job, completion));
    }

    @Override
    public void await(String lane) {
      lanes.computeIfAbsent(lane, any -> new Lane()).await();
    }
  }

  /** As in production, a job starts only once the core has seen the end of the one before it. */
  private final class Lane {
    private final Deque<Job<?>> jobs = new ArrayDeque<>();

    void add(Job<?> job) {
      jobs.add(job);
      if (jobs.size() == 1) {
        plan(job);
      }
    }

    private void plan(Job<?> job) {
      long delayNanos =
          jobDelayNanos + (this == lanes.get(Persistence.LANE) ? snapshotDelayNanos : 0);
      scheduler.after(delayNanos + 20_000 + rng.nextLong(2_000_000), () -> start(job));
    }

    /** A job has a thread of its own, so a blocked event loop does not delay it. */
    private void start(Job<?> job) {
      if (alive && isStalled()) {
        afterStall(() -> start(job));
      } else if (alive && job == jobs.peek()) {
        long leftNanos = job.work() - scheduler.nowNanos();
        scheduler.after(leftNanos + rng.nextLong(200_000), () -> run(() -> complete(job)));
      }
    }

    private void complete(Job<?> job) {
      if (alive && job == jobs.peek()) {
        jobs.remove();
        if (!jobs.isEmpty()) {
          plan(jobs.peek());
        }
        job.complete();
      }
    }

    void await() {
      while (alive && !jobs.isEmpty()) {
        awaitDisk(jobs.peek().work() - scheduler.nowNanos());
        complete(jobs.peek());
      }
    }
  }

  private final class Job<T> {
    private final Callable<T> body;
    private final Offload.Completion<T> completion;
    private T result;
    private Exception failure;
    private long endNanos = -1;

    Job(Callable<T> body, Offload.Completion<T> completion) {
      this.body = body;
      this.completion = completion;
    }

    /** Runs the job unless it has run, and returns when its fsyncs end. */
    long work() {
      if (endNanos < 0) {
        jobSyncNanos = 0;
        try {
          result = body.call();
        } catch (Exception thrown) {
          failure = thrown;
        }
        endNanos = scheduler.nowNanos() + jobSyncNanos;
        jobSyncNanos = -1;
      }
      return endNanos;
    }

    void complete() {
      completion.done(result, failure);
    }
  }

  /** The machine. */
  private final class NodeHost implements Host {
    @Override
    public long processId() {
      return 1;
    }

    @Override
    public String bootId() {
      return machine.replace('.', '-') + "-" + disk.powerCuts();
    }

    @Override
    public boolean checksMemory() {
      return true;
    }

    @Override
    public long dataLimitBytes() {
      return dataLimitBytes;
    }

    @Override
    public long physicalMemoryBytes() {
      return dataLimitBytes * 2;
    }

    @Override
    public long residentBytes() {
      return 0;
    }

    @Override
    public long[] processorMicros() {
      return new long[] {computedMicros, 0};
    }

    @Override
    public String operatingSystem() {
      return "Simulated 1 none";
    }

    @Override
    public String workingDirectory() {
      return "/";
    }

    @Override
    public void changeDirectory(String path) {}

    @Override
    public void stall(long micros) {
      block(micros / 1_000);
    }

    @Override
    public void exit(int status) {
      exitStatus = status;
      trace.add(status);
      kill();
    }
  }

  /** Log lines go to the world, which counts what they tell. */
  private final class NodeLog implements Log {
    @Override
    public boolean isEnabled(Level level) {
      return level.compareTo(Level.VERBOSE) >= 0;
    }

    @Override
    public void log(Level level, String message) {
      trace.add(message);
      log.line(level, message);
    }
  }
}
