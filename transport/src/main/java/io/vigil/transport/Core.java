package io.vigil.transport;

import io.vigil.core.base.Sequences;
import io.vigil.core.env.IoCounters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The door of the single-writer core, and all that loops share.
 *
 * <pre>
 *   loop A   enter | a burst: marks X on A's side, Y on B's side | exit, which wakes B once
 *   loop B   (waits in its selector) .......................... wakes | enter, take Y, exit | writes Y
 * </pre>
 *
 * <p>A loop enters for one burst, and leaves before it touches a socket. With one loop the door is
 * always open; with several it is a lock. What a burst leaves for a connection is marked on the
 * {@link Side} of the loop that owns it, and only that loop takes it from there. Whoever leaves
 * wakes every other loop for which something was marked inside, once.
 *
 * <p>No wake-up is lost: an item is marked before its loop is woken, a wake-up of a loop that does
 * not wait yet ends its next wait at once, and a loop looks at its side after each wait.
 *
 * <p>What is marked as urgent is taken before the rest: a replica gets a write before its client
 * hears that it is done, so that a process killed between the two has lost nothing that it
 * promised. This holds between connections of one loop.
 *
 * @param <T> what is marked: a connection
 */
final class Core<T> {
  /** A burst is much shorter than parking and waking a thread. */
  private static final int SPINS = 200;

  private final ReentrantLock lock;
  private Side<T> inside;
  private long enteredNanos;

  final int loops;
  final IoCounters counters = new IoCounters();

  /** Created in advance, because the failure may be a full heap. */
  private final RuntimeException abandonedError =
      new IllegalStateException("Another event loop has failed");

  private boolean abandoned;

  Core(int loops) {
    this.loops = loops;
    lock = loops > 1 ? new ReentrantLock() : null;
  }

  /** One loop's side of the door. */
  static final class Side<T> {
    private final Core<T> core;
    private final Runnable wakeUp;
    private List<T> marked = new ArrayList<>();
    private List<T> spare = new ArrayList<>();
    private volatile int markedCount;

    /** So many of the marked are urgent; they stand first. */
    private int urgentCount;

    /** The loops that this one wakes once it has released the lock. */
    private final List<Side<T>> toWake = new ArrayList<>();

    /**
     * @param wakeUp ends the loop's wait, or the next one if it does not wait; called by any loop
     */
    Side(Core<T> core, Runnable wakeUp) {
      this.core = core;
      this.wakeUp = wakeUp;
    }

    /** Whether there is something to take; callable anywhere. */
    boolean hasMarked() {
      return markedCount > 0;
    }

    /** Inside: leaves {@code item} for this loop. */
    void mark(T item) {
      marked.add(item);
      markedCount = marked.size();
      core.noteWork(this);
    }

    /** Inside: leaves {@code item} for this loop, to be served before all that are not urgent. */
    void markUrgent(T item) {
      mark(item);
      Collections.swap(marked, urgentCount++, marked.size() - 1);
    }

    /**
     * Inside, by the loop itself: everything marked since it last took, the urgent first. The list
     * is the loop's to change until it takes again, and must be empty by then.
     */
    List<T> take() {
      List<T> taken = marked;
      marked = spare;
      spare = taken;
      markedCount = 0;
      urgentCount = 0;
      return taken;
    }
  }

  void enter(Side<T> side) {
    if (lock != null) {
      for (int i = 0; i < SPINS && lock.isLocked(); i++) {
        Thread.onSpinWait();
      }
      lock.lock();
      if (abandoned) {
        throw abandonedError;
      }
      inside = side;
      enteredNanos = System.nanoTime();
    }
  }

  /**
   * Releases the lock if the calling loop failed while holding it. The node's state is then
   * unknown, so every later {@link #enter} throws, and its caller must call this too.
   */
  void abandon() {
    while (lock != null && lock.isHeldByCurrentThread()) {
      abandoned = true;
      lock.unlock();
    }
  }

  /** Whether {@code failure} only results from another loop's failure. */
  boolean isAbandonment(Throwable failure) {
    return abandonedError.equals(failure);
  }

  void exit() {
    if (lock == null) {
      return;
    }
    List<Side<T>> toWake = inside.toWake;
    inside = null;
    counters.lockedNanos += System.nanoTime() - enteredNanos;
    lock.unlock();
    while (!toWake.isEmpty()) {
      Sequences.removeLast(toWake).wakeUp.run();
    }
  }

  boolean isShared() {
    return lock != null;
  }

  /** Inside: the loop of {@code side} has something to do after this burst. */
  void noteWork(Side<T> side) {
    // Nobody is inside before the loops start, and each then looks for work before it waits.
    if (inside != null && side != inside && !inside.toWake.contains(side)) {
      inside.toWake.add(side);
    }
  }
}
