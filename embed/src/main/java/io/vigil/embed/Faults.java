package io.vigil.embed;

import io.vigil.core.spec.CommandClock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The partitions, delays and clock shift of one server, group or cluster. They outlive restarts. A
 * node is identified by its client port. Thread-safe.
 */
final class Faults {
  private static final Duration MAX_DURATION = Duration.ofDays(365_000);

  private record Pair(int low, int high) {
    static Pair of(int one, int other) {
      return new Pair(Math.min(one, other), Math.max(one, other));
    }
  }

  /**
   * A listening socket.
   *
   * @param callers the nodes that have just connected to it, by source address
   */
  record Endpoint(int node, Map<String, Integer> callers) {}

  private final Map<Integer, Endpoint> endpoints = new ConcurrentHashMap<>();
  private final Map<Pair, Long> delaysMs = new ConcurrentHashMap<>();
  private final List<Set<Integer>> partitions = new CopyOnWriteArrayList<>();
  private final AtomicLong clockShiftMs = new AtomicLong();
  private final AtomicLong abandonedUntilNanos = new AtomicLong(System.nanoTime());

  /** The nodes that have not ended. */
  final Set<Life> lives = ConcurrentHashMap.newKeySet();

  Endpoint register(int port, int node) {
    Endpoint endpoint = new Endpoint(node, new ConcurrentHashMap<>());
    endpoints.put(port, endpoint);
    return endpoint;
  }

  /** Null if no member listens on {@code port}. */
  Endpoint endpoint(int port) {
    return endpoints.get(port);
  }

  void partition(VigilNode... side) {
    if (side.length == 0) {
      throw new IllegalArgumentException("a partition needs at least one node");
    }
    Set<Integer> ports = Set.copyOf(Arrays.stream(side).map(this::member).toList());
    if (endpoints.values().stream().allMatch(each -> ports.contains(each.node()))) {
      GuestLog.noEffect(
          "partition(...)", "all nodes are on one side, and clients reach every node");
    }
    partitions.add(ports);
  }

  boolean isPartitioned(int one, int other) {
    for (Set<Integer> side : partitions) {
      if (side.contains(one) != side.contains(other)) {
        return true;
      }
    }
    return false;
  }

  /** The largest subset of {@code nodes} whose members can reach each other. */
  <T extends VigilNode> List<T> largestSide(List<T> nodes) {
    return nodes.stream()
        .map(
            one ->
                nodes.stream().filter(other -> !isPartitioned(one.port(), other.port())).toList())
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of());
  }

  void delay(VigilNode one, VigilNode other, Duration delay) {
    if (one == other) {
      throw new IllegalArgumentException("a delay needs two different nodes");
    }
    delaysMs.put(Pair.of(member(one), member(other)), milliseconds(delay));
  }

  long delayMs(int one, int other) {
    return delaysMs.getOrDefault(Pair.of(one, other), 0L);
  }

  void healNetwork() {
    partitions.clear();
    delaysMs.clear();
  }

  void advanceClock(Duration amount) {
    clockShiftMs.addAndGet(milliseconds(amount));
    outlastCachedTime();
    emptyNearCaches();
  }

  /** Near caches may use a node's leases for this long, and it cannot recall them. */
  void abandonLeases(long remainingMs) {
    abandonedUntilNanos.accumulateAndGet(System.nanoTime() + remainingMs * 1_000_000, Math::max);
  }

  /** Their entries expire by the monotonic clock, which is not shifted. */
  private void emptyNearCaches() {
    lives.forEach(Life::recallNearCaches);
    while (System.nanoTime() < abandonedUntilNanos.get()) {
      Waiting.pause(1);
    }
  }

  /** Nodes cache the wall clock briefly, and the caller's next command must see the new time. */
  private static void outlastCachedTime() {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos <= CommandClock.STALE_AFTER_NANOS) {
      LockSupport.parkNanos(CommandClock.STALE_AFTER_NANOS);
    }
  }

  long clockShiftMs() {
    return clockShiftMs.get();
  }

  void resetClock() {
    if (clockShiftMs.getAndSet(0) != 0) {
      outlastCachedTime();
      emptyNearCaches();
    }
  }

  private int member(VigilNode node) {
    if (node.life().faults() != this) {
      throw new IllegalArgumentException("node " + node + " is not in this group or cluster");
    }
    return node.port();
  }

  private static long milliseconds(Duration duration) {
    if (duration.isNegative() || duration.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(duration + ": must be from zero to 1,000 years");
    }
    if (duration.compareTo(Duration.ZERO) > 0 && duration.toMillis() == 0) {
      GuestLog.noEffect(
          "A duration of " + duration, "delays and the clock count whole milliseconds");
    }
    return duration.toMillis();
  }
}
