package io.vigil.transport;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.BlockPool;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.IoCounters;
import io.vigil.core.env.Log;
import io.vigil.core.resp.RequestIndex;
import io.vigil.transport.epoll.RingSelector;
import io.vigil.transport.epoll.SharedSelector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * One thread that waits for its sockets and serves them in turns.
 *
 * <pre>
 *   wait (until a socket, a timer or a wake-up)
 *     each readable socket: read into the shared buffer, execute the whole burst in the core
 *   completions, then timers that are due          (loop 0 only)
 *   each connection with output: list it under the core's lock, copy and write it outside;
 *     the core's gate first, so that what is said is already in the append-only file
 *   steps of background work, such as a snapshot's (loop 0 only)
 * </pre>
 *
 * <p>A turn allocates nothing: the read buffer, the heap array the core sees and the stage live as
 * long as the loop. The JDK's channels are only handed the two direct buffers, since they copy a
 * heap buffer into a hidden direct one of the same size; Vigil's own move large values straight to
 * and from the heap. A connection writes at most one stage per turn, so that one client that reads
 * gigabytes does not hold up the others.
 *
 * <p>While the loop sleeps, a thread that has finished a job takes a short turn in its place: see
 * {@link #complete}.
 */
final class EventLoop implements Runnable {
  static final int BUFFER_BYTES = 64 * 1024;

  /** Where the heap allows, so that most large values pass in one read or write. */
  static final int LARGE_BUFFER_BYTES = 256 * 1024;

  /**
   * Reads in a row of one connection in the middle of a long value. A short read does not end them,
   * since the kernel hands over what the sender still holds as room is made.
   */
  private static final int MOST_READS = 16;

  /**
   * Connections served before their output is written. Each has a block of output by then: of
   * thousands that are ready at once, they would be garbage that outlives a collection.
   */
  private static final int SERVED_AT_A_TIME = 128;

  /** Free blocks are outside the memory budget, so a small heap keeps fewer. */
  private static final int POOLED_BLOCKS =
      Arithmetic.clamp(
          Runtime.getRuntime().maxMemory() / 256 / OutputBuffer.BLOCK_BYTES,
          64,
          BlockPool.DEFAULT_BLOCKS);

  /** How long an iteration may keep the {@link #monitors} waiting, plus one command. */
  private static final long MONITOR_WAIT_NANOS = 20_000_000;

  private static final long WAITING = Long.MIN_VALUE;

  /** What a selection key is for. Called outside the core. */
  interface Ready {
    void ready(SelectionKey key);
  }

  private final Core<StreamConnection> core;
  private final Core.Side<StreamConnection> side;
  final Selector selector;

  private final TimerHeap timers;
  private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final ByteBuffer readBuffer;
  private final byte[] input;
  private final ByteBuffer inputBuffer;

  /** Scratch of encrypted connections: records as they are on the wire. */
  final ByteBuffer encrypted = ByteBuffer.allocateDirect(TlsStream.BUFFER_BYTES);

  private final RequestIndex requests = new RequestIndex();

  /** Null with the JDK's selector. */
  final RingSelector ring;

  private boolean hasLargeReply;

  /** Blocks of the output of this loop's connections; touched inside the core only. */
  final BlockPool blocks = new BlockPool(POOLED_BLOCKS);

  private final OutputStage stage;

  /** The output of connections to which nothing was ever written. */
  final OutputBuffer unwritten = new OutputBuffer(blocks);

  /** Connections whose handshake goes on with what was read before. */
  private final ConcurrentLinkedQueue<StreamConnection> again = new ConcurrentLinkedQueue<>();

  /** The connections on which Sentinels and cluster nodes check that this node is alive. */
  final Set<StreamConnection> monitors = ConcurrentHashMap.newKeySet();

  private long monitorsReadNanos;
  private final Runnable afterTimer = this::afterTimer;

  /** Shared by all loops; set before the start. */
  HandshakePool handshakes;

  BusySignal busySignal;

  /** Set before the start. */
  Log log;

  private Runnable gate = () -> {};

  private final Consumer<SelectionKey> collect = this::collect;
  private SelectionKey[] ready = new SelectionKey[64];
  private int readyCount;

  /** An iteration ends outside the core's lock, so the next one adds its time to the counters. */
  private long lastCycleNanos;

  /** When the current iteration began, or {@link #WAITING}. */
  private final AtomicLong iterationStartNanos = new AtomicLong(WAITING);

  private volatile boolean stopped;

  /** The thread that takes the current turn. */
  private volatile Thread thread;

  /** Set by {@link #noteWork}, for a turn that another thread takes. */
  private boolean hasNewWork;

  /** What has ended such a turn. The loop fails with it. */
  private Throwable failure;

  /**
   * @param timers null for every loop but the first
   * @param sockets makes the selector, and all channels that are registered with it
   */
  EventLoop(Core<StreamConnection> core, TimerHeap timers, SelectorProvider sockets) {
    this.core = core;
    this.side = new Core.Side<>(core, this::wakeUp);
    this.timers = timers;
    boolean roomy = Runtime.getRuntime().maxMemory() / core.loops > 1024L * LARGE_BUFFER_BYTES;
    input = new byte[roomy ? LARGE_BUFFER_BYTES : BUFFER_BYTES];
    inputBuffer = ByteBuffer.wrap(input);
    readBuffer = ByteBuffer.allocateDirect(input.length);
    stage = new OutputStage(blocks, input.length);
    try {
      selector = sockets.openSelector();
      ring = selector instanceof RingSelector able ? able : null;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a selector: " + e.getMessage(), e);
    }
    if (roomy && usesHeapDirectly()) {
      blocks.offerWideBlock();
    }
  }

  /** True if the kernel reads and writes heap arrays for this loop's channels, without a copy. */
  boolean usesHeapDirectly() {
    return ring != null;
  }

  /** From now on {@code target} is told when {@code channel} is ready for {@code operations}. */
  SelectionKey register(SelectableChannel channel, int operations, Ready target)
      throws IOException {
    try {
      return channel.register(selector, operations, target);
    } catch (UncheckedIOException e) {
      throw e.getCause(); // The system has no room for one more.
    }
  }

  /** Keys are served after the selection, since nothing may select again from inside of it. */
  private void collect(SelectionKey key) {
    if (readyCount == ready.length) {
      ready = Arrays.copyOf(ready, readyCount * 2);
    }
    ready[readyCount++] = key;
  }

  /** Serves until {@link #stop}. */
  @Override
  public void run() {
    thread = Thread.currentThread();
    try {
      while (!stopped) {
        turn();
      }
      if (ring != null) {
        ring.closeRing();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the event loop cannot wait: " + e.getMessage(), e);
    }
  }

  /** Closes all sockets, once no loop runs any more. */
  void close() throws IOException {
    if (!selector.isOpen()) {
      return;
    }
    for (SelectionKey key : selector.keys()) {
      key.channel().close();
      key.cancel(); // An earlier attempt may have run out of memory before this.
    }
    if (ring == null) {
      selector.selectNow(); // Frees the ports. Unlike closing the selector, it can be repeated.
    }
    selector.close();
  }

  private void turn() throws IOException {
    long waitMs = hasWork() ? 0 : timers == null ? -1 : timers.nextDelayMs();
    if (waitMs == 0) {
      selector.selectNow(collect);
    } else {
      selector.select(collect, Math.max(waitMs, 0));
    }
    throwIfFailed();
    long startNanos = System.nanoTime();
    iterationStartNanos.setRelease(startNanos);
    monitorsReadNanos = startNanos;
    serveReady();
    readAgain();
    if (timers != null) {
      enterCore();
      core.counters.cycles++;
      core.counters.cycleNanos += lastCycleNanos;
      runTasks();
      if (!stopped) {
        timers.runDue(afterTimer);
      }
      exitCore();
    }
    if (timers != null || side.hasMarked()) {
      writeOutputs();
    }
    if (timers != null && timers.hasSteps()) {
      enterCore();
      if (!stopped) {
        timers.runSteps();
      }
      exitCore();
    }
    lastCycleNanos = System.nanoTime() - startNanos;
    iterationStartNanos.setRelease(WAITING);
  }

  private boolean hasWork() {
    return side.hasMarked() || !tasks.isEmpty() || !again.isEmpty();
  }

  /**
   * As {@link #execute}, for a thread that has finished a job. If the loop sleeps, the caller runs
   * {@code completion} and writes the output itself. That saves a wake-up between each fsync and
   * its acknowledgement.
   */
  void complete(Runnable completion) {
    if (!tasks.isEmpty() || !(selector instanceof SharedSelector shared) || !shared.tryAcquire()) {
      execute(completion);
      return;
    }
    boolean wakes;
    try {
      wakes = failure == null && takeTurn(completion);
    } finally {
      shared.release();
    }
    if (wakes) {
      wakeUp();
    }
  }

  /** True if the turn has left something for the loop, such as an earlier timer. */
  private boolean takeTurn(Runnable completion) {
    Thread sleeper = thread;
    thread = Thread.currentThread();
    hasNewWork = false;
    iterationStartNanos.setRelease(System.nanoTime());
    try {
      enterCore();
      if (!stopped) {
        completion.run();
      }
      exitCore();
      writeOutputs();
      return hasNewWork || hasWork();
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      core.abandon();
      return true;
    } finally {
      iterationStartNanos.setRelease(WAITING);
      thread = sleeper;
    }
  }

  private void throwIfFailed() throws IOException {
    if (failure instanceof IOException exception) {
      throw exception;
    }
    if (failure instanceof RuntimeException exception) {
      throw exception;
    }
    if (failure instanceof Error error) {
      throw error;
    }
  }

  /** From any thread: for how long the current iteration has lasted; 0 between two. */
  long iterationNanos() {
    long startNanos = iterationStartNanos.get();
    return startNanos == WAITING ? 0 : System.nanoTime() - startNanos;
  }

  Thread thread() {
    return thread;
  }

  private void serveReady() throws IOException {
    int count = readyCount;
    readyCount = 0;
    for (int i = 0; i < count; i++) {
      SelectionKey key = ready[i];
      ready[i] = null;
      ((Ready) key.attachment()).ready(key);
      if ((hasLargeReply || (i + 1) % SERVED_AT_A_TIME == 0) && side.hasMarked()) {
        writeOutputs();
      }
      if (areMonitorsDue()) {
        serveMonitors();
      }
    }
  }

  private boolean areMonitorsDue() {
    return !monitors.isEmpty() && System.nanoTime() - monitorsReadNanos > MONITOR_WAIT_NANOS;
  }

  private void serveMonitors() throws IOException {
    monitors.forEach(StreamConnection::poll);
    if (side.hasMarked()) {
      writeOutputs();
    }
    monitorsReadNanos = System.nanoTime();
  }

  /** Timers run the rest of pipelines and postponed commands, which can be slow too. */
  private void afterTimer() {
    if (areMonitorsDue()) {
      exitCore();
      try {
        serveMonitors();
      } catch (IOException e) {
        throw new UncheckedIOException("the event loop cannot write: " + e.getMessage(), e);
      }
      enterCore();
    }
  }

  private void readAgain() {
    for (StreamConnection next = again.poll(); next != null; next = again.poll()) {
      next.goOn();
      read(next);
    }
  }

  /** From any thread: {@code connection} has something to read that is not in its channel. */
  void readAgain(StreamConnection connection) {
    again.add(connection);
    if (Thread.currentThread() != thread) {
      wakeUp();
    }
  }

  /** Inside the core: says what runs there each time before output is taken to be written. */
  void beforeOutput(Runnable action) {
    gate = action;
  }

  /**
   * Inside the core: gives the descriptors of closed channels back to the system now, and with them
   * a port that is to be bound again. Otherwise that waits for the next selection.
   */
  void releaseClosed() throws IOException {
    if (Thread.currentThread() != thread) {
      wakeUp(); // A loop that wakes waits at the core's door, outside of its selector.
    }
    selector.selectNow();
    selector.selectedKeys().clear(); // What was ready still is at the next turn.
  }

  private void runTasks() {
    // Only what is there now: a task that submits another must not keep sockets waiting.
    for (int left = tasks.isEmpty() ? 0 : tasks.size(); left > 0 && !stopped; left--) {
      tasks.remove().run();
    }
  }

  /** Runs {@code task} in the core on this loop; callable from any thread. Loop 0 only. */
  void execute(Runnable task) {
    tasks.add(task);
    if (Thread.currentThread() != thread) {
      wakeUp();
    }
  }

  void wakeUp() {
    selector.wakeup();
  }

  /** Ends {@link #run}: from now on nothing is executed or written, as in a process that died. */
  void stop() {
    stopped = true;
    wakeUp();
  }

  /** Reads once from {@code connection} and executes what came. */
  void read(StreamConnection connection) {
    for (int reads = 0; reads < MOST_READS && readOnce(connection); reads++) {
      // A long value goes on.
    }
  }

  /** True when more of something long is likely to be there. */
  private boolean readOnce(StreamConnection connection) {
    boolean inPlace = usesHeapDirectly() && connection.expectsLargeInput();
    int count;
    IOException readFailure = null;
    try {
      count = connection.read((inPlace ? inputBuffer : readBuffer).clear());
    } catch (IOException e) {
      count = -1;
      readFailure = e;
    }
    if (count == 0 && !connection.isEncrypted()) {
      return false;
    }
    if (count > 0) {
      if (!inPlace) {
        readBuffer.get(0, input, 0, count);
      }
      requests.scan(input, 0, count);
    }
    boolean goesOn = false;
    enterCore();
    if (stopped) { // From inside of the core, perhaps: the node has ended with that.
      exitCore();
      return false;
    }
    if (count >= 0 && connection.isEncrypted()) {
      connection.noteHandshake();
    }
    if (count == 0) {
      exitCore();
      return false;
    }
    if (count > 0) {
      goesOn = connection.deliver(input, count, requests);
      // It is written at once, while it is still in the processor's cache.
      hasLargeReply |= connection.writableBytes() >= OutputBuffer.LONG_REPLY_BYTES;
      core.counters.reads += core.isShared() ? 1 : 0;
    } else if (readFailure != null) {
      connection.ended(readFailure);
    } else if (!connection.outlivesInput()) {
      connection.endedByPeer();
    }
    exitCore();
    return goesOn;
  }

  IoCounters counters() {
    return core.counters;
  }

  void enterCore() {
    core.enter(side);
  }

  void exitCore() {
    core.exit();
  }

  /** Inside the core: this loop has something to do after the burst. */
  void noteWork() {
    hasNewWork = true;
    core.noteWork(side);
  }

  /** Inside the core: {@code connection} has output to write or wants to close. */
  void markDirty(StreamConnection connection) {
    if (connection.isUrgent()) {
      side.markUrgent(connection);
    } else {
      side.mark(connection);
    }
  }

  private void writeOutputs() throws IOException {
    hasLargeReply = false;
    if (stopped) {
      return;
    }
    enterCore();
    gate.run(); // It may mark more, and urgent ones.
    List<StreamConnection> taken = side.take();
    int count = taken.size();
    int next = 0;
    while (next < count) {
      if (next > 0) {
        gate.run(); // Others may have been inside since.
      }
      int first = next;
      stage.begin();
      while (next < count && taken.get(next).stage(stage)) {
        next++;
      }
      exitCore();
      stage.copy();
      for (int i = first; i < next; i++) {
        taken.get(i).writeStaged(stage.buffer);
      }
      if (ring != null) {
        ring.submitWrites();
      }
      enterCore();
      stage.end();
      core.counters.writes += core.isShared() ? next - first : 0;
      for (int i = first; i < next; i++) {
        taken.get(i).settle();
      }
    }
    taken.clear();
    exitCore();
  }
}
