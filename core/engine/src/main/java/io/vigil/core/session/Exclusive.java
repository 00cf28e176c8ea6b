package io.vigil.core.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A command that has the core to itself for several turns of the loop: a script that takes long.
 *
 * <pre>
 *   begin --> others wait, but for the few commands that may run meanwhile
 *   busy  --> it has taken too long: others are refused with an error, so that somebody can act
 *   end   --> who waits goes on: Sentinels first, then in the order in which they came
 * </pre>
 */
public final class Exclusive {
  private final ArrayDeque<Session> held = new ArrayDeque<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private Runnable becameBusy = () -> {};
  private Runnable beforeRelease = () -> {};
  private boolean active;
  private String busyError;

  /** Runs {@code action} when it has begun and when it has ended. */
  public void onChange(Runnable action) {
    listeners.add(action);
  }

  /** Runs {@code action} when it has ended, before waiting clients can begin the next one. */
  public void beforeRelease(Runnable action) {
    beforeRelease = action;
  }

  /** Runs {@code action} when it has taken too long. */
  public void onBusy(Runnable action) {
    becameBusy = action;
  }

  public boolean isActive() {
    return active;
  }

  /** What others are refused with; null while they wait. */
  public String busyError() {
    return busyError;
  }

  /** Nothing but what may run meanwhile is run from now on. */
  public void begin() {
    active = true;
    listeners.forEach(Runnable::run);
  }

  /** It has taken too long: who waits, and who comes, is refused with {@code error}. */
  public void busy(String error) {
    busyError = error;
    becameBusy.run();
    releaseAll();
  }

  /** Everybody goes on. */
  public void end() {
    active = false;
    busyError = null;
    beforeRelease.run();
    releaseAll();
    listeners.forEach(Runnable::run);
  }

  void add(Session session) {
    held.add(session);
  }

  void remove(Session session) {
    held.remove(session);
  }

  private void releaseAll() {
    List<Session> released = List.copyOf(held);
    held.clear();
    // Behind a queue of scripts, a PING would wait for so long that this node counts as down.
    for (Session session : released) {
      if (session.isSentinel()) {
        session.input().resumeAll();
      }
    }
    for (Session session : released) {
      if (!session.isSentinel()) {
        session.input().resumePostponed();
      }
    }
  }
}
