package io.vigil.core.session;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Timers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Clients that wait for memory. They are not read from until their demand fits. Meanwhile the node
 * evicts and compacts; if that fails, the request is refused, or stalled clients that hold the
 * memory are closed, largest first.
 *
 * <p>Half-read requests could fill the budget and wait for each other. So under pressure only one
 * of them, the leader, may grow, and it keeps that right until it has been executed.
 */
public final class Backpressure {
  /** A client that has neither sent nor received for this long is stalled. */
  private static final long STALL_MS = 2000;

  /** How long a request waits for busy clients, and a throttled client may read nothing. */
  private static final long TIMEOUT_MS = 10_000;

  private static final long POLL_MS = 5;

  /** A client that holds no more than this is never closed to free memory. */
  private static final int IDLE_BYTES = 2048;

  /** Well within what the heap has beyond the budget. */
  private static final int MAX_TRANSIT_OVERDRAFT_BYTES = 4 << 20;

  /** The buffer for another node's echo, with room for a TLS read. */
  private static final int PROBE_BYTES = 80 * 1024;

  private static final int MIN_READ_BYTES = 1024;
  private static final int MAX_READ_BYTES = 256 * 1024;

  /** Each read may leave this fraction of the slack behind as a half-read request. */
  private static final int READS_PER_SLACK = 128;

  private record Wait(Session session, MemoryDemand demand, boolean forInput, long sinceMs) {}

  private final Sessions sessions;
  private final MemoryBudget budget;
  private final Map<Session, Wait> waiting = new LinkedHashMap<>();

  /** Null on a node without a memory limit, where nobody waits. */
  private MemorySupply supply;

  private Session leader;
  private long leaderSinceMs;
  private long resumedMs;
  private long reclaimedMs;
  private Timers.Timer timer;
  private boolean timerIsImmediate;
  private volatile int readBytes = MAX_READ_BYTES;

  Backpressure(Sessions sessions, MemoryBudget budget) {
    this.sessions = sessions;
    this.budget = budget;
  }

  public void supply(MemorySupply value) {
    supply = value;
  }

  public int waitingClients() {
    return waiting.size();
  }

  /** The most to read at once from a client without a reservation. Callable from any thread. */
  int readBytes() {
    return readBytes;
  }

  boolean isFeasible(MemoryDemand demand) {
    return supply != null && supply.isFeasible(demand);
  }

  /** True if {@code session} may allocate a query buffer of {@code bytes} now. */
  boolean admitsInput(Session session, long bytes) {
    if (session.isNodeLink() && bytes <= PROBE_BYTES && bytes <= budget.freeBytes()) {
      return true; // A probe that waited behind clients would report a broken network.
    }
    // Executing a request takes up to twice its size again, for replicas and the AOF.
    if (sessions.exclusive().isActive() && bytes > MemoryBudget.SMALL_BYTES) {
      return 3 * bytes
          <= budget.slackBytes()
              - budget.capacityBytes() / 2; // A running script may use the other half.
    }
    if (3 * bytes <= budget.slackBytes()) {
      return true;
    }
    boolean hasTurn = session == leader || bytes <= MemoryBudget.SMALL_BYTES;
    // Nodes that forward to or probe each other must not wait for each other.
    boolean entersHere =
        !session.isRelayed()
            && session.client == null
            && !session.isNodeLink()
            && !session.isGroupPeer();
    return hasTurn && bytes <= budget.availableBytes() && !(entersHere && isCongested());
  }

  /**
   * True if new commands must wait for the answers to earlier ones. That leaves a replica room for
   * the stream, in which those commands come back.
   */
  public boolean isCongested() {
    return sessions.memory().transitBytes() > budget.floorBytes() && budget.isUnderPressure();
  }

  /** True if the primary's stream must pause until the backlog or the AOF has been written. */
  public boolean streamAwaitsDisk() {
    return budget.isUnderPressure()
        && supply.isFreedByDisk()
        && budget.freeBytes() < budget.reserveBytes() / 2;
  }

  /** Failing costs a full sync, so the primary's stream may overdraw the budget by so much. */
  public long streamOverdraftBytes() {
    // The primary has made room for its own copies of a command, but not for ours.
    return 2 * budget.floorBytes()
        + Math.min(sessions.memory().transitBytes(), MAX_TRANSIT_OVERDRAFT_BYTES);
  }

  /** Frees memory at once for the primary's stream; false if too little can be freed. */
  public boolean takeForPrimary(long bytes) {
    long needed = bytes - streamOverdraftBytes(); // Closing clients lowers the overdraft.
    supply.reclaimNow(bytes, 0);
    if (needed > budget.freeBytes()) {
      closeLargestUntilFree(needed, 0, true);
    }
    return needed <= budget.freeBytes();
  }

  void add(Session session, MemoryDemand demand, boolean forInput) {
    waiting.put(session, new Wait(session, demand, forInput, sessions.nowMs()));
    sessions.counters().memoryWaits++;
    schedule(0);
  }

  void remove(Session session) {
    waiting.remove(session);
    requestEnded(session);
  }

  void requestEnded(Session session) {
    if (leader == session) {
      leader = null;
      schedule(0);
    }
  }

  /** Call between bursts, after buffers have grown or shrunk. */
  public void update() {
    long slack = budget.slackBytes();
    int bytes = Arithmetic.clamp(slack / READS_PER_SLACK, MIN_READ_BYTES, MAX_READ_BYTES);
    if (bytes != readBytes) {
      readBytes = bytes;
    }
    if (slack < 0 && budget.freeBytes() < -toleratedOverdraftBytes() && !awaitsDisk()) {
      closeLargestUntilFree(0, 0, false);
    }
  }

  /** A small overdraft costs no client while the backlog or the AOF is being written out. */
  private boolean awaitsDisk() {
    return supply != null
        && budget.freeBytes() >= -2 * budget.floorBytes()
        && supply.isFreedByDisk();
  }

  /** Commands on their way to or from the primary free their memory by themselves. */
  private long toleratedOverdraftBytes() {
    long passing = sessions.memory().transitBytes() + sessions.memory().bytes(ClientType.PRIMARY);
    return budget.floorBytes() / 2 + Math.min(passing, streamOverdraftBytes());
  }

  /**
   * Makes room for a command of the primary's stream. A client that has passed that command on in
   * pieces still holds its windows, which are too small to be worth its connection.
   */
  public void closeForPrimary(long missingBytes) {
    closeLargestUntilFree(budget.freeBytes() + missingBytes, 2 * budget.floorBytes(), false);
  }

  /**
   * The last resort. Closes nobody if the clients together hold less than half of what is missing,
   * or less than {@code toleratedBytes}.
   */
  private void closeLargestUntilFree(long bytes, long toleratedBytes, boolean alsoWaiting) {
    long missing = bytes - budget.freeBytes();
    List<Session> holders = new ArrayList<>();
    sessions.forEach(
        session -> {
          // A request that waits holds only what was reserved for it.
          if (session.isSubjectToBackpressure()
              && (alsoWaiting || !waiting.containsKey(session))
              && session.footprintBytes() > IDLE_BYTES) {
            holders.add(session);
          }
        });
    long heldBytes = holders.stream().mapToLong(Session::footprintBytes).sum();
    if (heldBytes < Math.max(missing / 2, toleratedBytes)) {
      return;
    }
    sortForClosing(holders);
    for (int i = 0; i < holders.size() && budget.freeBytes() < bytes; i++) {
      Session holder = holders.get(i);
      if (!holder.isClosing() && !fitsTransitOverdraft(holder)) {
        if (holder.attachment() != null) {
          holder.attachment().discard();
        }
        sessions.evictClient(holder);
      }
    }
  }

  /** Closing such a client gains little, since the budget may be overdrawn by what it holds. */
  private boolean fitsTransitOverdraft(Session session) {
    long transit = session.attachment() == null ? 0 : session.attachment().transitBytes();
    return sessions.memory().countsTransit(session)
        && sessions.memory().transitBytes() <= MAX_TRANSIT_OVERDRAFT_BYTES
        && session.footprintBytes() <= 4 * transit;
  }

  private static void sortForClosing(List<Session> candidates) {
    candidates.sort(
        Comparator.comparing(
                (Session session) ->
                    session.isNoEvict() || session.isSentinel() || session.isGroupPeer())
            .thenComparing(Backpressure::awaitsOtherNodes)
            .thenComparingLong(session -> -session.footprintBytes()));
  }

  private static boolean awaitsOtherNodes(Session session) {
    OutputBuffer output = session.connection().written();
    return (output.isHeld() && output.sendableBytes() == 0)
        || (session.attachment() != null && session.attachment().transitBytes() > 0);
  }

  /**
   * Periodic check of a throttled client. One that sends its whole pipeline before it reads would
   * otherwise wait forever.
   */
  void inspect(Session session) {
    long stalledMs = session.output().stalledMs();
    if (session.input().isThrottled()) {
      if (!budget.isUnderPressure()) {
        session.input().endThrottle();
      } else if (stalledMs >= TIMEOUT_MS) {
        sessions.evictClient(session);
      }
    }
  }

  private void schedule(long delayMs) {
    if (waiting.isEmpty() || timer != null && (timerIsImmediate || delayMs > 0)) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    timerIsImmediate = delayMs == 0;
    timer = sessions.timers().schedule(delayMs, this::run);
  }

  private void run() {
    timer = null;
    Wait smallest = null;
    for (Wait wait : List.copyOf(waiting.values())) {
      if (waiting.get(wait.session) == wait && !resume(wait)) {
        boolean hasTurn = !wait.forInput || wait.session == leader;
        if (hasTurn
            && (smallest == null || wait.demand.totalBytes() < smallest.demand.totalBytes())) {
          smallest = wait;
        }
      }
    }
    boolean again = smallest != null && waiting.containsKey(smallest.session) && help(smallest);
    schedule(again ? 0 : POLL_MS);
  }

  private boolean resume(Wait wait) {
    long nowMs = sessions.nowMs();
    if (wait.forInput && mayLead(wait, nowMs)) {
      leader = wait.session;
    }
    if (wait.session == leader) {
      leaderSinceMs = nowMs;
    }
    boolean fits =
        wait.forInput
            ? admitsInput(wait.session, wait.demand.bufferBytes() - budget.floorBytes())
            : supply.shortfall(wait.demand) <= 0;
    if (fits) {
      if (wait.session == leader || wait == waiting.values().iterator().next()) {
        resumedMs = nowMs;
      }
      waiting.remove(wait.session);
      wait.session.memory().endWait(true);
    }
    return fits;
  }

  /** More uploads start only if those under way have stalled, or could still be executed. */
  private boolean mayLead(Wait wait, long nowMs) {
    if (leader == null) {
      return waiting.values().stream()
          .noneMatch(
              other ->
                  !other.forInput
                      && other.session.parser().heldBytes()
                          > 2 * RequestMemory.RESERVED_FROM_BYTES);
    }
    long ledMs = nowMs - leaderSinceMs;
    if (waiting.containsKey(leader) || ledMs < leaderTermMs()) {
      return false;
    }
    return leader.output().stalledMs() >= leaderTermMs()
        || ledMs >= TIMEOUT_MS
        || wait.demand.bufferBytes() + 3 * leader.footprintBytes() <= budget.availableBytes();
  }

  /** Slow senders share one stall period, so that a queue of them does not hold up the rest. */
  private long leaderTermMs() {
    return Math.max(10 * POLL_MS, STALL_MS / waiting.size());
  }

  /** Takes the next step of the degradation order; true if another should follow at once. */
  private boolean help(Wait wait) {
    long nowMs = sessions.nowMs();
    long sinceMs = Math.max(wait.sinceMs, resumedMs);
    long shortfall = supply.shortfall(wait.demand);
    if (shortfall <= 0) {
      return !sessions.exclusive().isActive() && !isCongested();
    }
    // Copies of commands in transit cost neither keys nor clients, unless they keep coming.
    long patienceMs = wait.demand.bufferBytes() < budget.reserveBytes() ? TIMEOUT_MS : STALL_MS;
    if (shortfall <= 2 * sessions.memory().transitBytes() && nowMs - sinceMs < patienceMs) {
      reclaimedMs = nowMs;
      return supply.reclaim(wait.demand, 0) == MemorySupply.Progress.WORKING;
    }
    MemorySupply.Progress progress = supply.reclaim(wait.demand, nowMs - sinceMs);
    if (progress != MemorySupply.Progress.EXHAUSTED) {
      reclaimedMs = nowMs;
      boolean overdue =
          nowMs - sinceMs >= STALL_MS && wait.demand.bufferBytes() > budget.freeBytes();
      return progress == MemorySupply.Progress.WORKING || overdue && closeStalledClientsFor(wait);
    }
    if (closeStalledClientsFor(wait)) {
      return true;
    }
    boolean othersMayFinish = !holdersOfShortfall(wait, 0).isEmpty();
    if (nowMs - Math.max(sinceMs, reclaimedMs) < (othersMayFinish ? TIMEOUT_MS : STALL_MS)) {
      return false;
    }
    giveUp(wait);
    return true;
  }

  /**
   * Nothing more can be freed for {@code wait}. If clients that wait themselves hold the memory,
   * the largest has to yield: refusing small requests one by one would keep it waiting forever.
   */
  private void giveUp(Wait wait) {
    Session largest =
        Collections.max(waiting.keySet(), Comparator.comparingLong(Session::footprintBytes));
    boolean holdsMemory = largest.footprintBytes() > budget.floorBytes();
    boolean queues = largest.inTransaction() && !largest.transaction().failed();
    if (holdsMemory
        && !queues
        && largest.stateBytes() > largest.footprintBytes() / 2
        && waiting.size() > 1
        && !largest.isNoEvict()) {
      sessions.evictClient(largest); // No refusal frees subscriptions or watched keys.
      return;
    }
    refuse(holdsMemory ? largest : wait.session);
    for (Wait other : List.copyOf(waiting.values())) {
      if (!other.forInput
          && waiting.get(other.session) == other
          && wait.sinceMs - other.sinceMs >= TIMEOUT_MS
          && supply.shortfall(other.demand) > 0) {
        refuse(other.session);
      }
    }
  }

  private void refuse(Session session) {
    remove(session);
    session.memory().endWait(false);
  }

  private boolean closeStalledClientsFor(Wait wait) {
    List<Session> stalled = holdersOfShortfall(wait, STALL_MS);
    sortForClosing(stalled);
    for (int i = 0; i < stalled.size() && supply.shortfall(wait.demand) > 0; i++) {
      sessions.evictClient(stalled.get(i));
    }
    return !stalled.isEmpty();
  }

  /** Other clients with large buffers, or none if together they hold less than is missing. */
  private List<Session> holdersOfShortfall(Wait wait, long stalledMs) {
    List<Session> holders = new ArrayList<>();
    sessions.forEach(
        session -> {
          if (session != wait.session
              && session.isSubjectToBackpressure()
              && releasableBytes(session) > IDLE_BYTES
              && session.output().stalledMs() >= stalledMs
              && (stalledMs == 0 || !awaitsOtherNodes(session))) {
            holders.add(session);
          }
        });
    if (holders.stream().mapToLong(this::releasableBytes).sum() < supply.shortfall(wait.demand)) {
      holders.clear();
    }
    return holders;
  }

  /** A client that the node keeps waiting is to blame only for the replies it does not read. */
  private long releasableBytes(Session session) {
    boolean keptWaiting = waiting.containsKey(session) || session.isBlocked();
    return keptWaiting ? session.outputBytes() : session.footprintBytes();
  }
}
