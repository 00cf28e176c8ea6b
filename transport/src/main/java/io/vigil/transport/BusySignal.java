package io.vigil.transport;

import io.vigil.core.env.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The thread behind {@link Connection#whileBusy}. It writes only while an event loop computes, so a
 * process that is frozen, deadlocked or stuck on its disk stays silent.
 */
final class BusySignal {
  private static final long PERIOD_NANOS =
      TimeUnit.MILLISECONDS.toNanos(Connection.BusyMessage.PERIOD_MS);

  /** An iteration that lasts longer is taken to be endless. */
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final EventLoop[] loops;
  private final Consumer<Throwable> onFailure;
  private final Set<Outlet> outlets = ConcurrentHashMap.newKeySet();
  private Thread thread;
  private volatile boolean stopped;
  private final AtomicLong periods = new AtomicLong();

  /** A connection that this thread may write to. Its loop uses the socket only under this lock. */
  final class Outlet {
    private final SocketChannel channel;
    private final TlsStream tls;

    /** Null while the connection is in the middle of its own output. */
    private Connection.BusyMessage source;

    private String failure;

    private Outlet(SocketChannel channel, TlsStream tls) {
      this.channel = channel;
      this.tls = tls;
    }

    synchronized void offer(Connection.BusyMessage next) {
      source = next;
    }

    /** Why the connection must be closed, or null. */
    synchronized String failure() {
      return failure;
    }

    synchronized void close() {
      source = null;
      outlets.remove(this);
    }

    void sendLast() {
      send(
          ByteBuffer.allocateDirect(Connection.MAX_BUSY_MESSAGE_BYTES),
          ByteBuffer.allocateDirect(TlsStream.BUFFER_BYTES),
          true);
    }

    private synchronized void send(ByteBuffer plain, ByteBuffer encrypted, boolean last) {
      byte[] message = source == null ? null : source.bytes(last);
      if (message == null || failure != null || message.length > plain.capacity()) {
        return;
      }
      plain.clear().put(message).flip();
      try {
        int sent = tls == null ? channel.write(plain) : tls.write(channel, encrypted, plain);
        if ((sent < message.length && (sent > 0 || tls != null))
            || (tls != null && tls.hasKeptOutput())) {
          failure = "the peer does not read";
        }
      } catch (IOException e) {
        failure = SystemErrors.reason(e);
      }
    }
  }

  BusySignal(EventLoop[] loops, Consumer<Throwable> onFailure) {
    this.loops = loops;
    this.onFailure = onFailure;
  }

  /** Inside the core. {@code tls} may be null. The first call starts the thread. */
  Outlet open(SocketChannel channel, TlsStream tls) {
    if (thread == null) {
      thread = Transport.start("vigil-busy-signal", this::run);
    }
    Outlet outlet = new Outlet(channel, tls);
    outlets.add(outlet);
    return outlet;
  }

  long periods() {
    return periods.get();
  }

  /** An event loop has failed. */
  void signalEnd() {
    outlets.forEach(Outlet::sendLast);
  }

  /** After the loops have ended. */
  void stop() {
    stopped = true;
    if (thread != null) {
      LockSupport.unpark(thread);
      Transport.awaitEnd(thread);
    }
  }

  private void run() {
    try {
      ByteBuffer plain = ByteBuffer.allocateDirect(Connection.MAX_BUSY_MESSAGE_BYTES);
      ByteBuffer encrypted = ByteBuffer.allocateDirect(TlsStream.BUFFER_BYTES);
      while (!stopped) {
        LockSupport.parkNanos(PERIOD_NANOS);
        signal(plain, encrypted);
      }
    } catch (Throwable failure) {
      onFailure.accept(failure);
    }
  }

  private void signal(ByteBuffer plain, ByteBuffer encrypted) {
    try {
      if (isAnyLoopBusy()) {
        periods.incrementAndGet();
        outlets.forEach(outlet -> outlet.send(plain, encrypted, false));
      }
    } catch (OutOfMemoryError shortage) {
      // The core deals with a full heap, and peers tolerate missed signals up to their timeout.
    }
  }

  private boolean isAnyLoopBusy() {
    for (EventLoop loop : loops) {
      long nanos = loop.iterationNanos();
      if (nanos >= PERIOD_NANOS && nanos < LIMIT_NANOS && computes(loop.thread())) {
        return true;
      }
    }
    return false;
  }

  /** A thread in a system call counts as runnable too. DEBUG SLEEP stands for a slow command. */
  private static boolean computes(Thread loop) {
    if (LockSupport.getBlocker(loop) instanceof SystemHost) {
      return true;
    }
    StackTraceElement[] stack = loop.getStackTrace();
    return loop.getState() == Thread.State.RUNNABLE
        && stack.length > 0
        && !(stack[0].isNativeMethod() && mayBlock(stack[0].getClassName()));
  }

  /** The native methods of {@code java.lang} and {@code java.util} copy, hash or compress. */
  private static boolean mayBlock(String className) {
    return !className.startsWith("java.lang.") && !className.startsWith("java.util.");
  }
}
