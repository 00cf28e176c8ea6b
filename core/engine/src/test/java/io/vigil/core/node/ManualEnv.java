package io.vigil.core.node;

import io.vigil.core.base.Rng;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.env.Host;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network;
import io.vigil.core.env.Offload;
import io.vigil.core.env.Timers;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.Callable;

/**
 * A world for tests of one node: time moves only when a test says so, and everything that waits for
 * the loop runs in {@link #runTurns}. Log lines are kept.
 */
public final class ManualEnv implements Clock, Timers, Log, Host, Network, Offload {
  private int outOfMemoryScore;
  private final PriorityQueue<Pending> timers =
      new PriorityQueue<>(
          Comparator.comparingLong((Pending p) -> p.dueNanos).thenComparingLong(p -> p.order));
  private final Deque<Job> jobs = new ArrayDeque<>();
  private final List<String> logged = new ArrayList<>();
  private final List<TestClient> outgoing = new ArrayList<>();
  private final List<TestClient> probes = new ArrayList<>();
  private String lastSource;
  private final Rng random;
  private long nowNanos = 1_000_000_000L;
  private long wallMicros = 1_700_000_000_000_000L;
  private long lookNanos;
  private long order;
  private int mostTurns = Integer.MAX_VALUE;
  private int exitStatus = -1;
  private boolean holdsJobs;
  private String bootId = "";
  long dataLimitBytes = 1L << 30;
  private Runnable gate = () -> {};

  private record Job(String lane, Runnable action) {}

  private static final class Pending {
    final long dueNanos;
    final long order;
    final Runnable action;

    Pending(long dueNanos, long order, Runnable action) {
      this.dueNanos = dueNanos;
      this.order = order;
      this.action = action;
    }
  }

  public ManualEnv() {
    this(7);
  }

  /** Nodes that meet need different seeds, or they draw the same ids. */
  public ManualEnv(long seed) {
    random = new Rng(seed);
  }

  /** The environment, with {@code disk} for files; null when the test uses none. */
  public Env env(Disk disk) {
    return new Env(
        this,
        this,
        this::fill,
        this,
        disk,
        (host, answer) -> answer.resolved(host, null),
        this,
        null,
        this,
        this);
  }

  private void fill(byte[] target) {
    for (int i = 0; i < target.length; i++) {
      target[i] = (byte) random.nextLong();
    }
  }

  /** Moves time on, firing timers on their way. */
  public void advanceMs(long ms) {
    long endNanos = nowNanos + ms * 1_000_000;
    runTurns();
    while (!timers.isEmpty() && timers.peek().dueNanos <= endNanos) {
      moveTo(timers.peek().dueNanos);
      runTurns();
    }
    moveTo(endNanos);
    runTurns();
  }

  /** Moves time on without firing what became due: {@link #runTurns} does. */
  public void passMs(long ms) {
    moveTo(nowNanos + ms * 1_000_000);
  }

  private void moveTo(long nanos) {
    if (nanos > nowNanos) {
      wallMicros += (nanos - nowNanos) / 1000;
      nowNanos = nanos;
    }
  }

  /** Lets so much time pass between two looks at the clock, as on a machine that works. */
  public void eachLookTakes(long nanos) {
    lookNanos = nanos;
  }

  /** Lets at most so many turns pass at a time: for what never ends. */
  public void mostTurns(int most) {
    mostTurns = most;
  }

  /** Runs what is due now: timers and jobs, until there is nothing left. */
  public void runTurns() {
    for (int turn = 0; turn < mostTurns; turn++) {
      if (!jobs.isEmpty() && !holdsJobs) {
        jobs.poll().action.run();
      } else if (!timers.isEmpty() && timers.peek().dueNanos <= nowNanos) {
        timers.poll().action.run();
      } else {
        gate.run();
        return;
      }
    }
  }

  /** While set, background jobs wait, as on a disk that hangs. */
  public void holdJobs(boolean value) {
    holdsJobs = value;
  }

  public int pendingTimers() {
    return timers.size();
  }

  /** Connects a client to a component that is tested without a node. */
  public Session newSession(Sessions sessions, Connection carrier) {
    TestClient client = new TestClient(this, "127.0.0.1:50000");
    client.carrier = carrier;
    Session session = sessions.open(client);
    client.connect(session);
    return session;
  }

  public void bootId(String value) {
    bootId = value;
  }

  @Override
  public String bootId() {
    return bootId;
  }

  @Override
  public void beforeOutput(Runnable action) {
    gate = action;
  }

  /** The other ends of the connections that the node has begun, in order: the test plays them. */
  public List<TestClient> outgoing() {
    return outgoing;
  }

  /** The same for reachability probes, which are lost unless the test accepts them. */
  public List<TestClient> probes() {
    return probes;
  }

  /** Log lines so far, without level. */
  public List<String> logged() {
    return logged;
  }

  /** The status the node exited with, -1 while it has not. */
  public int exitStatus() {
    return exitStatus;
  }

  @Override
  public long monotonicNanos() {
    moveTo(nowNanos + lookNanos);
    return nowNanos;
  }

  /** The machine sleeps: only its wall clock goes on. */
  public void sleepMs(long ms) {
    wallMicros += ms * 1000;
  }

  @Override
  public long wallMicros() {
    return wallMicros;
  }

  @Override
  public Timer schedule(long delayMs, Runnable action) {
    long delayNanos = Math.clamp(delayMs, 0, Long.MAX_VALUE / 4_000_000) * 1_000_000;
    Pending pending = new Pending(nowNanos + delayNanos, order++, action);
    timers.add(pending);
    return () -> timers.remove(pending);
  }

  @Override
  public <T> void submit(String lane, Callable<T> job, Completion<T> completion) {
    jobs.add(
        new Job(
            lane,
            () -> {
              T result = null;
              Exception failure = null;
              try {
                result = job.call();
              } catch (Exception e) {
                failure = e;
              }
              completion.done(result, failure);
            }));
  }

  @Override
  public void await(String lane) {
    Optional<Job> next;
    while ((next = jobs.stream().filter(job -> job.lane.equals(lane)).findFirst()).isPresent()) {
      jobs.remove(next.get());
      next.get().action.run();
    }
  }

  @Override
  public boolean isEnabled(Level level) {
    return true;
  }

  @Override
  public void log(Level level, String message) {
    logged.add(message);
  }

  @Override
  public Listener listen(ListenAddress address, Acceptor acceptor) {
    return new Listener() {
      @Override
      public int port() {
        return address.port();
      }

      @Override
      public void close() {}
    };
  }

  /** The address that the last of them was to come from; null for any. */
  public String lastSource() {
    return lastSource;
  }

  @Override
  public Connection connect(ConnectTarget target, ConnectionEvents events) {
    lastSource = target.bindAddress();
    TestClient peer = new TestClient(this, target.host() + ":" + target.port());
    peer.connect(events);
    outgoing.add(peer);
    return peer;
  }

  @Override
  public Connection probe(ConnectTarget target, ConnectionEvents events) {
    TestClient peer = new TestClient(this, target.host() + ":" + target.port());
    peer.connect(events);
    probes.add(peer);
    return peer;
  }

  @Override
  public long processId() {
    return 4711;
  }

  @Override
  public long dataLimitBytes() {
    return dataLimitBytes;
  }

  @Override
  public long physicalMemoryBytes() {
    return 1L << 34;
  }

  @Override
  public long openFilesLimit() {
    return 20_000;
  }

  @Override
  public long residentBytes() {
    return 0;
  }

  @Override
  public long[] processorMicros() {
    return new long[2];
  }

  @Override
  public String operatingSystem() {
    return "Test 1 none";
  }

  @Override
  public String workingDirectory() {
    return "/data";
  }

  @Override
  public void changeDirectory(String path) {
    throw new UnsupportedOperationException(path);
  }

  @Override
  public void exit(int status) {
    exitStatus = status;
  }

  @Override
  public int outOfMemoryScore() {
    return outOfMemoryScore;
  }

  @Override
  public void setOutOfMemoryScore(int score) {
    outOfMemoryScore = score;
  }
}
