package io.vigil.transport;

import io.vigil.core.env.Clock;
import io.vigil.core.env.Dns;
import io.vigil.core.env.Env;
import io.vigil.core.env.Host;
import io.vigil.core.env.Log;
import io.vigil.core.env.Offload;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;

/**
 * The event loops of one node and its view of the world.
 *
 * <p>Use: construct, build the node over {@link #env}, start it, then {@link #run}, which serves on
 * the calling thread until {@link #stop}. Before {@code run} the constructing thread may call into
 * the core; afterwards only the loops may, and other threads hand their work to {@link #execute}.
 */
public final class Transport {
  private static final long RELEASE_EVERY_MS = 1000;

  private final Core<StreamConnection> core;
  private final EventLoop[] loops;
  private final OffloadPool offload;
  private final HandshakePool handshakes;
  private final BusySignal busySignal;
  private final Consumer<Throwable> onFailure;
  private final SystemDisk disk;
  private final Env env;
  private final SocketNetwork network;

  /**
   * @param loops event loops; loop 0 also runs timers, completions, listeners and links
   * @param onFailure told of an exception that escaped the core, a loop or a job: a bug after which
   *     the node must not go on
   */
  public Transport(Host host, Log log, int loops, Consumer<Throwable> onFailure) {
    this(host, log, loops, onFailure, EpollProvider.orElseOfJdk());
  }

  /** As the other, with sockets of {@code sockets}. */
  Transport(
      Host host, Log log, int loops, Consumer<Throwable> onFailure, SelectorProvider sockets) {
    this.onFailure = onFailure;
    core = new Core<>(loops);
    this.loops = new EventLoop[loops];
    TimerHeap timers = new TimerHeap(() -> this.loops[0].noteWork());
    for (int i = 0; i < loops; i++) {
      this.loops[i] = new EventLoop(core, i == 0 ? timers : null, sockets);
    }
    EventLoop first = this.loops[0];
    offload = new OffloadPool(first, onFailure);
    handshakes = new HandshakePool(onFailure);
    busySignal = new BusySignal(this.loops, onFailure);
    for (EventLoop loop : this.loops) {
      loop.handshakes = handshakes;
      loop.busySignal = busySignal;
      loop.log = log;
    }
    releaseBlocks(timers);
    Clock clock = new SystemClock();
    disk = new SystemDisk(host);
    Dns dns = new SystemDns(offload);
    network = new SocketNetwork(this.loops, timers, dns, host, log);
    Offload work = offload;
    env =
        new Env(
            clock,
            timers,
            new SystemEntropy(),
            network,
            disk,
            dns,
            work,
            new SystemProcesses(first, timers, host),
            host,
            log);
  }

  private void releaseBlocks(TimerHeap timers) {
    for (EventLoop loop : loops) {
      loop.blocks.releaseLarge();
    }
    timers.schedule(RELEASE_EVERY_MS, () -> releaseBlocks(timers));
  }

  /** Lets busy loops use io_uring where the system has it. Call before {@link #run}. */
  public void allowIoUring() {
    for (EventLoop loop : loops) {
      if (loop.ring != null) {
        loop.ring.allowRing(line -> execute(() -> env.log().notice(line)));
      }
    }
  }

  /** Encrypts every outgoing connection with the engine for its host, instead of TLS files. */
  public void encryptOutgoing(Function<String, SSLEngine> engines) {
    network.encryptOutgoing(new SuppliedTls(engines));
  }

  /** The world, for the node. */
  public Env env() {
    return env;
  }

  /**
   * From any thread, once TLS is configured: a server's engine with the current certificate, which
   * asks for none.
   */
  public SSLEngine httpsEngine() {
    return network.httpsEngine();
  }

  /**
   * Serves until {@link #stop}, on this thread and one more per further loop. When it returns,
   * sockets and files are closed and the threads gone.
   */
  public void run() {
    List<Thread> others = new ArrayList<>();
    try {
      for (int i = 1; i < loops.length; i++) {
        EventLoop loop = loops[i];
        others.add(start("vigil-loop-" + i, () -> guard(loop)));
      }
    } catch (OutOfMemoryError noThread) {
      onFailure.accept(noThread);
    }
    guard(loops[0]);
    others.forEach(Transport::awaitEnd);
    close();
  }

  /** The last step of {@link #run}. It can be repeated if a full heap has interrupted it. */
  public void close() {
    busySignal.stop();
    offload.stop();
    handshakes.stop();
    try {
      for (EventLoop loop : loops) {
        loop.close();
      }
      disk.close();
    } catch (IOException e) {
      env.log().warning("Error closing what was open at the end: " + SystemErrors.reason(e));
    }
  }

  static Thread start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /** Not cut short by an interrupt: what the loop uses is closed next. */
  public static void awaitEnd(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException ignored) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void guard(EventLoop loop) {
    try {
      loop.run();
    } catch (Throwable failure) { // Errors too: a loop that ends in silence is a dead server.
      if (!core.isAbandonment(failure)) {
        try {
          busySignal.signalEnd();
        } catch (OutOfMemoryError ignored) {
          // The peers then learn of the end only when their connections close, which must follow.
        } finally {
          onFailure.accept(failure);
        }
      }
    } finally {
      core.abandon();
    }
  }

  /** Runs {@code task} in the core soon; callable from any thread. */
  public void execute(Runnable task) {
    loops[0].execute(task);
  }

  /**
   * Ends {@link #run}, as a kill ends a process: nothing more is executed, written or saved.
   * Callable from any thread, and before {@code run}, which then only cleans up.
   */
  public void stop() {
    for (EventLoop loop : loops) {
      loop.stop();
    }
  }
}
