package io.vigil.core.session;

import java.util.ArrayDeque;

/**
 * Clients whose command waits for something to end: each starts over where it stopped, in the order
 * in which they came.
 */
public final class WaitingLine {
  private final ArrayDeque<Session> waiting = new ArrayDeque<>();
  private long total;

  void add(Session session) {
    waiting.add(session);
    total++;
  }

  void remove(Session session) {
    waiting.remove(session);
  }

  /** Lets the one that has waited longest go on at the next turn of the loop, if there is any. */
  public void releaseOne() {
    Session first = waiting.poll();
    if (first != null) {
      first.input().resumePostponed();
    }
  }

  /** Lets all go on. */
  public void releaseAll() {
    for (int left = waiting.size(); left > 0; left--) {
      releaseOne();
    }
  }

  /** Clients that wait now. */
  public int waitingCount() {
    return waiting.size();
  }

  /** Commands that have had to wait since the start. */
  public long total() {
    return total;
  }
}
