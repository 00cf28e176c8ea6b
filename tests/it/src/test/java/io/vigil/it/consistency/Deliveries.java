package io.vigil.it.consistency;

import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Checks that one sender's numbered messages arrive once and in order. It forgets those that have.
 */
final class Deliveries {
  private final NavigableSet<Long> underWay = new TreeSet<>();
  private final NavigableSet<Long> owed = new TreeSet<>();
  private long lastSent;
  private long lastExcused;

  /** Returns the next number. Unless it is acknowledged, it may arrive at any time or never. */
  synchronized long send() {
    underWay.add(++lastSent);
    return lastSent;
  }

  synchronized void acknowledged(long number) {
    if (number > lastExcused && underWay.contains(number)) {
      owed.add(number);
    }
  }

  /** A new subscription need not get what was sent before it. */
  synchronized void subscribed() {
    lastExcused = lastSent;
    owed.clear();
  }

  synchronized void received(long number) {
    if (!underWay.remove(number)) {
      throw new IllegalStateException("message " + number + " arrived twice");
    }
    owed.remove(number);
    if (owed.lower(number) != null) {
      throw new IllegalStateException("message " + owed.first() + " was lost before " + number);
    }
  }
}
