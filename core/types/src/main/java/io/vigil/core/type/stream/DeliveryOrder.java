package io.vigil.core.type.stream;

import io.vigil.core.base.Arithmetic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Pending entries of a group in the order of their last delivery. A walk over all of them finds the
 * first, which are kept, so that whoever asks again and again seldom needs another:
 *
 * <pre>
 *   first     all delivered before {@code othersFrom}; some may have been acknowledged since, or
 *             delivered again
 *   others    none of them was delivered before {@code othersFrom}
 * </pre>
 */
final class DeliveryOrder {
  private static final int DELIVERY_BYTES = 80;
  private static final int MIN_KEPT = 512;
  private static final int MAX_KEPT = 16_384;

  /** So many walks find all of a long list. */
  private static final int WALKS = 64;

  private static final Delivery NEVER = new Delivery(Long.MAX_VALUE, StreamId.MAX);

  private final PendingList pending;
  private TreeSet<Delivery> first = new TreeSet<>();
  private Delivery othersFrom = new Delivery(Long.MIN_VALUE, StreamId.MIN);

  private record Delivery(long atMs, StreamId id) implements Comparable<Delivery> {
    @Override
    public int compareTo(Delivery other) {
      return atMs == other.atMs ? id.compareTo(other.id) : Long.compare(atMs, other.atMs);
    }
  }

  DeliveryOrder(PendingList pending) {
    this.pending = pending;
  }

  long objectBytes() {
    return (first.size() + 2L) * DELIVERY_BYTES;
  }

  private int kept() {
    return Arithmetic.clamp(pending.count() / WALKS, MIN_KEPT, MAX_KEPT);
  }

  /** An entry was delivered, for the first time or again. */
  void delivered(StreamId id, long atMs) {
    if (atMs > othersFrom.atMs) {
      return;
    }
    Delivery delivery = new Delivery(atMs, id);
    if (delivery.compareTo(othersFrom) < 0) {
      first.add(delivery);
      if (first.size() > 2 * kept()) {
        othersFrom = first.pollLast();
      }
    }
  }

  /** A time before which none was delivered; {@link Long#MAX_VALUE} when there is none. */
  long startsAtMs() {
    while (!first.isEmpty() && !isLast(first.first())) {
      first.pollFirst();
    }
    return first.isEmpty() ? othersFrom.atMs : first.first().atMs;
  }

  /**
   * The first {@code most} entries of those delivered no later than {@code untilMs}.
   *
   * @param counts false for entries to pass over
   */
  List<StreamId> until(long untilMs, long most, Predicate<StreamId> counts) {
    List<StreamId> found = fromFirst(untilMs, most, counts);
    if (found.size() < most && othersFrom.atMs <= untilMs) {
      int kept = kept();
      first = new TreeSet<>(find(Long.MAX_VALUE, kept, counts));
      othersFrom = first.size() < kept ? NEVER : first.last();
      found = fromFirst(untilMs, most, counts);
    }
    if (found.size() < most && othersFrom.atMs <= untilMs) {
      found = find(untilMs, most, counts).stream().map(Delivery::id).toList();
    }
    return found;
  }

  private List<StreamId> fromFirst(long untilMs, long most, Predicate<StreamId> counts) {
    List<StreamId> found = new ArrayList<>();
    Iterator<Delivery> each = first.iterator();
    while (found.size() < most && each.hasNext()) {
      Delivery next = each.next();
      if (next.atMs > untilMs) {
        break;
      }
      if (isLast(next) && counts.test(next.id)) {
        found.add(next.id);
      } else {
        each.remove();
      }
    }
    return found;
  }

  /** True when the entry is still pending and has not been delivered again. */
  private boolean isLast(Delivery delivery) {
    return pending.seek(delivery.id.ms(), delivery.id.seq())
        && pending.deliveredAtMs() == delivery.atMs;
  }

  /** Walks over all pending entries. */
  private List<Delivery> find(long untilMs, long most, Predicate<StreamId> counts) {
    PriorityQueue<Delivery> found = new PriorityQueue<>(Comparator.reverseOrder());
    for (boolean more = pending.seekCeiling(0, 0); more; more = pending.next()) {
      long atMs = pending.deliveredAtMs();
      // IDs ascend: of two delivered at once the first to be met comes first.
      boolean tooLate = atMs > untilMs || (found.size() == most && atMs >= found.peek().atMs);
      if (tooLate || !counts.test(pending.id())) {
        continue;
      }
      found.add(new Delivery(atMs, pending.id()));
      if (found.size() > most) {
        found.poll();
      }
    }
    return found.stream().sorted().toList();
  }
}
