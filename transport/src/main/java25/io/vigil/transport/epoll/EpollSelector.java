package io.vigil.transport.epoll;

import static io.vigil.transport.epoll.SystemCalls.SCRATCH;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Waits for the sockets of one event loop, whose thread is the first that selects. It tells a
 * consumer what is ready, and keeps no set of it.
 *
 * <p>Sockets closed by other threads are given back to the system by that thread, before it waits
 * again: a number must not be another socket's while it is still being read from.
 */
final class EpollSelector extends AbstractSelector implements RingSelector, SharedSelector {
  /** With fewer sockets ready at once, io_uring has nothing to batch. */
  private static final int BUSY_SOCKETS = 4;

  private static final int MOST_EVENTS = 1024;
  private static final int CLOSE_ON_EXEC = 0x80000;
  private static final int EDGE_TRIGGERED = 1 << 31;

  /** The buffers that a loop has, and one more. */
  private static final int KNOWN_BUFFERS = 4;

  private final Arena arena = Arena.ofAuto();

  private final MemorySegment events =
      arena.allocate((long) MOST_EVENTS * SystemCalls.EVENT_BYTES, 8);
  private final MemorySegment errorNote = SystemCalls.newErrorNote();
  private final MemorySegment waitErrorNote = SystemCalls.newErrorNote();
  private final int epoll;
  private final int wakeupDescriptor;
  private final AtomicBoolean wakeupPending = new AtomicBoolean();
  private final ConcurrentLinkedQueue<EpollKey> toClose = new ConcurrentLinkedQueue<>();
  private Thread owner;

  /** Whoever holds this may use the sockets. The owner releases it only to sleep in epoll. */
  private final ReentrantLock inUse = new ReentrantLock();

  /** Guarded by {@link #inUse}, which is free before the first selection too. */
  private boolean sleeping;

  private volatile boolean someCancelled;

  /** Keys by descriptor. Changed under the lock of this object, and set anew after each change. */
  private volatile EpollKey[] keys = new EpollKey[64];

  private final ByteBuffer[] buffers = new ByteBuffer[KNOWN_BUFFERS];
  private final long[] bufferAddresses = new long[KNOWN_BUFFERS];
  private int nextBuffer;

  private long turn;
  private int lastReadyCount;
  private final LightLoad load = new LightLoad(System::nanoTime);

  /** Null unless io_uring is allowed and has not been tried yet. */
  private Consumer<String> ringLog;

  private RingSockets ring;

  EpollSelector(SelectorProvider provider) throws IOException {
    super(provider);
    epoll = SystemCalls.require(SystemCalls.EPOLL_CREATE1, CLOSE_ON_EXEC, 0, 0, 0, 0);
    wakeupDescriptor =
        SystemCalls.require(
            SystemCalls.EVENTFD2, 0, Descriptors.NON_BLOCKING_CLOSE_ON_EXEC, 0, 0, 0);
    // Each write is then one event, so the counter need not be read.
    control(EpollKey.ADD, wakeupDescriptor, EpollKey.READABLE | EDGE_TRIGGERED);
  }

  /** Changes what is waited for on a descriptor; nothing any more once this selector is closed. */
  void control(int operation, int descriptor, int wanted) throws IOException {
    synchronized (SCRATCH) {
      if (!isOpen()) {
        return;
      }
      SCRATCH.set(JAVA_INT, 0, wanted);
      SCRATCH.set(JAVA_INT_UNALIGNED, SystemCalls.EVENT_DATA, descriptor);
      SystemCalls.require(
          SystemCalls.EPOLL_CTL, epoll, operation, descriptor, SCRATCH.address(), 0);
    }
  }

  // ---- waiting

  @Override
  public int select(Consumer<SelectionKey> action, long timeoutMs) throws IOException {
    return poll(action, timeoutMs == 0 ? -1 : (int) Math.min(timeoutMs, Integer.MAX_VALUE));
  }

  @Override
  public int selectNow(Consumer<SelectionKey> action) throws IOException {
    return poll(action, 0);
  }

  private int poll(Consumer<SelectionKey> action, int timeoutMs) throws IOException {
    if (owner == null) {
      owner = Thread.currentThread();
      inUse.lock();
    }
    closeAll();
    if (someCancelled) {
      forgetCancelled();
    }
    turn++;
    if (ring != null && ring.isInUse()) {
      lastReadyCount = ring.await(timeoutMs) ? pollEpoll(action, 0) : 0;
      lastReadyCount += ring.report(action, turn);
    } else {
      lastReadyCount = pollEpoll(action, timeoutMs);
    }
    if (load.becomesLight(lastReadyCount) && ring != null) {
      ring.cancelAll();
    }
    return lastReadyCount;
  }

  private int pollEpoll(Consumer<SelectionKey> action, int timeoutMs) throws IOException {
    long count = timeoutMs == 0 ? epollWait(0) : sleep(timeoutMs);
    if (count < 0 && count != SystemCalls.INTERRUPTED) {
      throw SystemCalls.error(count);
    }
    EpollKey[] known = keys;
    int told = 0;
    for (int i = 0; i < count; i++) {
      long event = (long) i * SystemCalls.EVENT_BYTES;
      int descriptor = events.get(JAVA_INT_UNALIGNED, event + SystemCalls.EVENT_DATA);
      if (descriptor == wakeupDescriptor) {
        wakeupPending.set(false);
        continue;
      }
      EpollKey key = descriptor < known.length ? known[descriptor] : null;
      if (key != null && key.becomesReady(events.get(JAVA_INT_UNALIGNED, event), turn)) {
        action.accept(key);
        told++;
      }
    }
    return told;
  }

  private long sleep(int timeoutMs) {
    sleeping = true;
    inUse.unlock();
    try {
      return epollWait(timeoutMs);
    } finally {
      inUse.lock();
      sleeping = false;
    }
  }

  private long epollWait(int timeoutMs) {
    return SystemCalls.call(
        waitErrorNote,
        SystemCalls.EPOLL_WAIT,
        epoll,
        events.address(),
        MOST_EVENTS,
        timeoutMs,
        0,
        Long.BYTES);
  }

  /** Never succeeds while io_uring is in use, which only the owner may call. */
  @Override
  public boolean tryAcquire() {
    if (!inUse.tryLock()) {
      return false;
    }
    boolean acquired = sleeping;
    if (!acquired) {
      inUse.unlock();
    }
    return acquired;
  }

  @Override
  public void release() {
    inUse.unlock();
  }

  @Override
  public EpollSelector wakeup() {
    if (!wakeupPending.get()) {
      writeWakeup();
    }
    return this;
  }

  /** Under the lock that the end takes too: the number may be a client's a moment later. */
  private void writeWakeup() {
    synchronized (SCRATCH) {
      if (isOpen() && wakeupPending.compareAndSet(false, true)) {
        SCRATCH.set(JAVA_LONG, 0, 1);
        SystemCalls.rareCall(
            SystemCalls.WRITE, wakeupDescriptor, SCRATCH.address(), Long.BYTES, 0, 0);
      }
    }
  }

  // ---- what sockets need

  /** True in the thread that this selector serves. */
  boolean isOwner() {
    return Thread.currentThread() == owner;
  }

  /** True in the thread that may use the sockets now: the owner, or one that has acquired them. */
  boolean isUser() {
    return inUse.isHeldByCurrentThread();
  }

  /** By the user. */
  long quickCall(long number, int descriptor, long address, int bytes) {
    return SystemCalls.quickCall(errorNote, number, descriptor, address, bytes);
  }

  /** By the user: reads into, or writes, what remains of a heap buffer. */
  long heapCall(long number, int descriptor, ByteBuffer buffer) {
    return SystemCalls.heapCall(errorNote, number, descriptor, MemorySegment.ofBuffer(buffer));
  }

  /** By the user: where the memory of a direct buffer begins. */
  long address(ByteBuffer buffer) {
    for (int i = 0; i < KNOWN_BUFFERS; i++) {
      if (buffers[i] == buffer) {
        return bufferAddresses[i];
      }
    }
    int place = nextBuffer;
    nextBuffer = (place + 1) % KNOWN_BUFFERS;
    buffers[place] = buffer;
    bufferAddresses[place] = MemorySegment.ofBuffer(buffer).address() - buffer.position();
    return bufferAddresses[place];
  }

  // ---- io_uring

  @Override
  public void allowRing(Consumer<String> log) {
    ringLog = log;
  }

  /** By the owner: {@code key}'s socket keeps sending short requests. */
  void offerToRing(EpollKey key) throws IOException {
    if (lastReadyCount < BUSY_SOCKETS || load.isLight()) {
      return;
    }
    if (ringLog != null) {
      openRing();
    }
    if (ring != null) {
      ring.adopt(key);
    }
  }

  private void openRing() {
    try {
      ring = new RingSockets(new IoUring(errorNote), epoll, descriptor -> keys[descriptor]);
      ringLog.accept("Using io_uring for busy connections.");
    } catch (IOException e) {
      ringLog.accept("Using epoll alone, since io_uring is not available: " + e.getMessage());
    }
    ringLog = null;
  }

  RingSockets ring() {
    return ring;
  }

  @Override
  public int queueWrite(SocketChannel channel, ByteBuffer buffer, int offset, int length)
      throws IOException {
    if (ring == null || !ring.isInUse() || !channel.isOpen()) {
      return -1;
    }
    return ring.queueSend(((EpollSocket) channel).descriptor(), address(buffer) + offset, length);
  }

  @Override
  public void submitWrites() throws IOException {
    if (ring != null) {
      ring.submitSends();
    }
  }

  @Override
  public int written(int ticket) throws IOException {
    int result = ring.sendResult(ticket);
    return result == SystemCalls.WOULD_BLOCK ? 0 : SystemCalls.check(result);
  }

  @Override
  public void closeRing() throws IOException {
    RingSockets closing = ring;
    ring = null;
    if (closing != null) {
      closing.close();
    }
  }

  // ---- keys

  @Override
  protected EpollKey register(AbstractSelectableChannel channel, int operations, Object user) {
    EpollChannel socket = (EpollChannel) channel;
    EpollKey key = new EpollKey(this, channel, socket.descriptor());
    key.attach(user);
    socket.registered(key);
    put(socket.descriptor(), key);
    key.interestOps(operations);
    return key;
  }

  private synchronized void put(int descriptor, EpollKey key) {
    EpollKey[] changed = keys;
    if (descriptor >= changed.length) {
      changed = Arrays.copyOf(changed, Math.max(descriptor + 1, 2 * changed.length));
    }
    changed[descriptor] = key;
    keys = changed;
  }

  /**
   * The channel of {@code key} is closed: its descriptor goes as soon as nobody can be using it.
   */
  void close(EpollKey key) throws IOException {
    if (owner == null || isOwner()) {
      closeNow(key);
    } else {
      toClose.add(key);
      wakeup();
    }
  }

  private void closeAll() throws IOException {
    while (!toClose.isEmpty()) {
      closeNow(toClose.remove());
    }
  }

  private void closeNow(EpollKey key) throws IOException {
    if (ring != null && key.receiver() != null) {
      ring.release(key.receiver());
    }
    forget(key);
    Descriptors.close(key.descriptor());
  }

  /** Nothing is told of {@code key} from now on. */
  void forget(EpollKey key) {
    put(key.descriptor(), null);
    someCancelled = true;
  }

  /** Keys of closed channels, in which nobody here looks, would stay, and with them connections. */
  private void forgetCancelled() {
    someCancelled = false;
    Set<SelectionKey> cancelled = cancelledKeys();
    synchronized (cancelled) {
      cancelled.clear();
    }
  }

  /** Finds nothing: a closed listener has given its port back already. */
  @Override
  public int selectNow() {
    return 0;
  }

  @Override
  public int select() {
    throw new UnsupportedOperationException("this selector tells a consumer only");
  }

  @Override
  public int select(long timeoutMs) {
    return select();
  }

  @Override
  public Set<SelectionKey> keys() {
    Set<SelectionKey> all = new HashSet<>(Arrays.asList(keys));
    all.remove(null);
    return all;
  }

  @Override
  public Set<SelectionKey> selectedKeys() {
    return new HashSet<>();
  }

  /** Sockets that nobody serves any more are closed too. */
  @Override
  protected void implCloseSelector() throws IOException {
    for (SelectionKey key : keys()) {
      key.channel().close();
    }
    closeAll();
    synchronized (SCRATCH) {
      Descriptors.close(epoll);
      Descriptors.close(wakeupDescriptor);
    }
  }
}
