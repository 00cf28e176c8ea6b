package io.vigil.sim;

import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * An open subscriber has no gap. Messages are numbered as they are sent, by one connection at a
 * time, and each one that is answered must arrive once, before any later one.
 */
final class MessageCheck {
  static final String GAP = "An open subscriber has missed or repeated a message";

  private final NavigableSet<Long> owed = new TreeSet<>();
  private final Set<Long> received = new HashSet<>();
  private long sent;
  private long lastReceived;

  /** The last message that was sent before the present subscription was confirmed. */
  private long sentBefore = Long.MAX_VALUE;

  /** The number of the next message. */
  long next() {
    return ++sent;
  }

  /** Another connection is about to subscribe. */
  void replaceSubscriber() {
    sentBefore = Long.MAX_VALUE;
    lastReceived = 0;
    owed.clear();
    received.clear();
  }

  void subscribed() {
    sentBefore = sent;
  }

  void answered(long number) {
    if (number > sentBefore && !received.contains(number)) {
      Violation.check(number > lastReceived, GAP + ": it lacks " + number);
      owed.add(number);
    }
  }

  void received(long number) {
    Violation.check(received.add(number), GAP + ": it got " + number + " twice");
    Violation.check(owed.lower(number) == null, GAP + ": it got " + number + " before " + owed);
    owed.remove(number);
    lastReceived = Math.max(lastReceived, number);
  }

  /** What the subscriber has yet to get, or null. */
  String problem() {
    return owed.isEmpty() ? null : GAP + ": it lacks " + owed;
  }
}
