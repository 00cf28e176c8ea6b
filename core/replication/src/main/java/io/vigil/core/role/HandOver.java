package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.resp.Phrase;
import io.vigil.core.role.LostSuccessor.Decider;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * FAILOVER: the role of primary changes hands with no acknowledged write lost.
 *
 * <pre>
 *   NONE --request: writes pause--> WAITING_FOR_SYNC --a replica is level--> HANDING_OVER --PSYNC accepted--> NONE
 *                                        | time is up: abort, or by force hand over       | refused or gone: abort
 * </pre>
 */
public final class HandOver {
  private static final String IN_PROGRESS = Phrase.FAILOVER_RUNS.error(".");

  private static final int CHECK_MS = 100;

  /** A hung disk may be the reason for the failover, and must not prevent it. */
  private static final int RECORD_WAIT_MS = 500;

  private static final int WARN_EVERY_MS = 60_000;

  /** A working replica or Sentinel may be silent for this long. */
  private static final int ACK_PERIOD_MS = 1_000;

  /** A shorter TIMEOUT leaves no time to drain consumers. */
  private static final int DRAINS_FROM_MS = 1_000;

  /** Nobody watches a self-managed group, so its writes never pause without a limit. */
  private static final int GROUP_TIMEOUT_MS = 5_000;

  /**
   * A voter of a self-managed group.
   *
   * @param address under which the group knows it
   * @param priority the lowest is preferred, but with 0 it must not lead
   */
  public record Successor(Address address, int priority) {}

  private final Replication node;

  /** Null outside a self-managed group. */
  private Function<String, Successor> successors;

  private BooleanSupplier abdicates = () -> false;

  /** Writes are paused, or about to be, until a replica has everything. */
  private boolean waiting;

  private String host;
  private int port;
  private boolean force;

  /** The Sentinel that gave the order, or null. */
  private Session leader;

  /** The link over which the successor acknowledged every write; null if FORCE went on without. */
  private Replica levelLink;

  private long deadlineMs;
  private long pausedMs;
  private long steppedDownMs;
  private boolean successorAsked;
  private HandOverRecord record;

  /** The record is in a file, because nobody else would demote this node after a restart. */
  private boolean recorded;

  private boolean recording;

  /** The hand-over began before this node's restart. */
  private boolean resumed;

  /** That restart has lost writes which the successor has, so it is asked again to take over. */
  private boolean asksAgain;

  private Timer timer;

  HandOver(Replication node) {
    this.node = node;
  }

  /**
   * Once, in a self-managed group.
   *
   * @param byVoterId gives null if that node has not replied yet
   * @param abdication has a primary that cannot commit step down instead; false if it can
   */
  public void bind(Function<String, Successor> byVoterId, BooleanSupplier abdication) {
    successors = byVoterId;
    abdicates = abdication;
  }

  public boolean isActive() {
    return waiting || isHandingOver();
  }

  /** When this hand-over paused the writes; null if there is none, or it has not yet. */
  public Long pausedSinceMs() {
    return pause().isActive(ClientPause.Purpose.FAILOVER) ? Long.valueOf(pausedMs) : null;
  }

  private boolean isHandingOver() {
    return node.role.isHandingOver();
  }

  private ClientPause pause() {
    return node.sessions.pause();
  }

  /** INFO's {@code master_failover_state}. */
  String stateName() {
    return waiting ? "waiting-for-sync" : isHandingOver() ? "failover-in-progress" : "no-failover";
  }

  /**
   * Begins as FAILOVER does, or throws its error.
   *
   * @param target null for the best replica
   * @param timeoutMs 0 for the default
   */
  public void request(Address target, long timeoutMs) {
    if (target == null) {
      request(null, 0, false, timeoutMs, null);
    } else {
      request(target.host(), target.port(), false, timeoutMs, null);
    }
  }

  /** The nodes of a self-managed group that could take over and have reached {@code offset}. */
  public List<Successor> successorsAt(long offset) {
    return node.primary.replicas().stream()
        .filter(each -> each.acknowledgedOffset() >= offset && asTarget(each).isAvailable())
        .map(this::asSuccessor)
        .toList();
  }

  /** True while a script or the like has the core to itself; a hand-over waits for its end. */
  public boolean isObstructed() {
    return node.sessions.exclusive().isActive();
  }

  /** True while this former primary holds its clients until they can find its successor. */
  public boolean holdsClients() {
    return node.roleSwitch.holdsClients();
  }

  /** If this former primary still holds its clients, disconnects them within {@code delayMs}. */
  public void releaseClientsWithin(long delayMs) {
    node.roleSwitch.releaseClientsWithin(delayMs);
  }

  /** Begins. {@code host} is null for any replica; {@code timeoutMs} 0 for no limit. */
  void request(
      String targetHost, int targetPort, boolean byForce, long timeoutMs, Session sentinel) {
    if (isActive()) {
      throw new CommandError(IN_PROGRESS);
    }
    if (node.role.isReplica()) {
      throw new CommandError("ERR FAILOVER is not valid when server is a replica.");
    }
    if (targetHost == null && !byForce && abdicates.getAsBoolean()) {
      return;
    }
    if (node.primary.replicaCount() == 0) {
      throw new CommandError("ERR FAILOVER requires connected replicas.");
    }
    if (node.service.lacksQuorum()) {
      throw new CommandError("ERR FAILOVER needs a majority: " + node.consensus().problem());
    }
    if (byForce && (timeoutMs == 0 || targetHost == null)) {
      throw new CommandError(
          "ERR FAILOVER with force option requires both a timeout and target HOST and IP.");
    }
    if (targetHost != null) {
      Replica target = find(targetHost, targetPort);
      if (target == null) {
        throw new CommandError(Phrase.NO_SUCH_TARGET.error(" is not a replica."));
      }
      HandOverTarget.Verdict verdict = asTarget(target).verdict();
      if (verdict != HandOverTarget.Verdict.FIT) {
        throw new CommandError("ERR FAILOVER target replica " + verdict.text);
      }
      node.log().notice("FAILOVER requested to " + targetHost + ":" + targetPort + ".");
    } else if (isInGroup() && successorsAt(0).isEmpty()) {
      throw new CommandError(
          "ERR FAILOVER requires a connected voter with a replica-priority above 0 and a working"
              + " disk.");
    } else {
      node.log().notice("FAILOVER requested to any replica.");
    }
    host = targetHost;
    port = targetPort;
    force = byForce;
    leader = sentinel;
    long limitMs = timeoutMs == 0 && isInGroup() ? GROUP_TIMEOUT_MS : timeoutMs;
    deadlineMs = limitMs == 0 ? Long.MAX_VALUE : node.nowMs() + limitMs;
    waiting = true;
    if ((timeoutMs == 0 || timeoutMs >= DRAINS_FROM_MS) && node.sessions.hasConsumersToDrain()) {
      pause().drainConsumers(this::pauseWriters);
    } else {
      pauseWriters();
    }
  }

  private void pauseWriters() {
    if (!waiting) {
      return;
    }
    pausedMs = node.nowMs();
    node.primary.askReplicasNow();
    pause().pause(ClientPause.Purpose.FAILOVER, ClientPause.Mode.WRITE, Long.MAX_VALUE);
    check();
  }

  private Replica find(String wantedHost, int wantedPort) {
    for (Replica each : node.primary.replicas()) {
      if (each.address().equalsIgnoreCase(wantedHost) && each.listeningPort() == wantedPort) {
        return each;
      }
      Address listed = votes(each) ? nameOf(each) : null;
      if (listed != null
          && listed.host().equalsIgnoreCase(wantedHost)
          && listed.port() == wantedPort) {
        return each;
      }
    }
    return null;
  }

  public void check() {
    if (!waiting || !pause().isActive(ClientPause.Purpose.FAILOVER)) {
      return;
    }
    Timer.cancelIfSet(timer);
    if (node.env.clock().monotonicMs() >= deadlineMs) {
      timeIsUp();
      return;
    }
    // It could not return, since PSYNC is refused during a hand-over.
    if (!force && (host == null ? node.primary.replicaCount() == 0 : find(host, port) == null)) {
      abort("Failover target disconnected");
      return;
    }
    if (!force && waitsInVain()) {
      abort("Failover target does not reply");
      return;
    }
    Leadership leadership = node.consensus().leadership();
    // Replies that still wait for a majority would be lost with the role.
    boolean settled =
        leadership == null
            || (leadership.committedOffset() == node.stream.offset() && !leadership.isLending());
    boolean idle = !isObstructed() && !node.holdsReplies();
    Replica level = settled && idle ? levelReplica() : null;
    if (level == null) {
      timer = node.env.timers().schedule(CHECK_MS, this::check);
      return;
    }
    Invariant.check(level.acknowledgedOffset() == node.stream.offset(), "a successor lacks writes");
    aimAt(level);
    levelLink = level;
    node.log().notice("Failover target " + host + ":" + port + " is synced, failing over.");
    handOver();
  }

  /** A Sentinel that gave the order decides for itself, as long as it lives. */
  private boolean waitsInVain() {
    long timeoutMs =
        isInGroup() ? node.settings.vigilGroupTimeoutMs.get() : node.stall.toldSilenceMs();
    long sinceMs = node.nowMs() - timeoutMs - ACK_PERIOD_MS;
    return timeoutMs > 0
        && pausedMs < sinceMs
        && (leader == null || leader.lastInteractionMs() < sinceMs)
        && targets().allMatch(each -> each.lastHeardMs() < sinceMs);
  }

  private Stream<Replica> targets() {
    return node.primary.replicas().stream()
        .filter(each -> host == null || each == find(host, port));
  }

  /** False until the group has formed. */
  private boolean isInGroup() {
    return successors != null && node.consensus().view().isActive();
  }

  private Successor asSuccessor(Replica voter) {
    return successors.apply(GroupMember.voterStatus(voter).id());
  }

  /** The voter's address in a self-managed group, or null. */
  private Address nameOf(Replica voter) {
    Successor successor = isInGroup() ? asSuccessor(voter) : null;
    return successor == null ? null : successor.address();
  }

  private void aimAt(Replica target) {
    Address listed = votes(target) ? nameOf(target) : null;
    host = listed == null ? target.address() : listed.host();
    port = listed == null ? target.listeningPort() : listed.port();
  }

  private HandOverTarget asTarget(Replica replica) {
    boolean votes = votes(replica);
    int priority = 1;
    if (votes && isInGroup()) {
      Successor known = asSuccessor(replica);
      priority = known == null || node.fitness.isFailing(replica) ? 0 : known.priority();
    }
    long silentMs = node.nowMs() - replica.lastHeardMs();
    return new HandOverTarget(
        replica, replica.isOnline(), votes, priority, replica.acknowledgedOffset(), silentMs);
  }

  private boolean votes(Replica target) {
    Status voter = GroupMember.voterStatus(target);
    View view = node.consensus().view();
    return !view.isActive() || (voter != null && view.contains(voter.id()));
  }

  private Replica levelReplica() {
    List<HandOverTarget> all = targets().map(this::asTarget).toList();
    return HandOverTarget.choose(all, node.stream.offset(), node.nowMs() - pausedMs)
        .map(HandOverTarget::replica)
        .orElse(null);
  }

  private void timeIsUp() {
    if (force) {
      node.log().notice("FAILOVER to " + host + ":" + port + " time out exceeded, failing over.");
      handOver();
    } else {
      abort("Replica never caught up before timeout");
    }
  }

  private void handOver() {
    waiting = false;
    successorAsked = false;
    record = new HandOverRecord(new Address(host, port), node.lineage.announced());
    if (decider() == Decider.NOBODY) {
      recorded = true;
      recording = true;
      file().set(record.encode());
      file().afterChanges(() -> recording = false);
    }
    stepDown();
  }

  private void stepDown() {
    steppedDownMs = node.nowMs();
    if (recorded) {
      timer = node.env.timers().schedule(2 * ACK_PERIOD_MS, this::warnOfSilence);
    }
    node.role.follow(Cause.HAND_OVER, record.successor());
  }

  private void warnOfSilence() {
    node.log()
        .warning(
            "The failover target "
                + record.successor()
                + " does not reply. It may be the primary now, so writes stay paused here. Once you"
                + " are sure that it is down, send FAILOVER ABORT to this node.");
    timer = node.env.timers().schedule(WARN_EVERY_MS, this::warnOfSilence);
  }

  /** At the start: continues a hand-over that the last run left open, unless a restore ends it. */
  void resume(boolean restored) {
    String text = file().read();
    if (text == null) {
      return;
    }
    record = HandOverRecord.parse(text);
    if (record == null || restored || node.role.isReplica() || node.lineage.isManaged()) {
      file().set(null);
      return;
    }
    host = record.successor().host();
    port = record.successor().port();
    node.log()
        .warning(
            "This node stopped during FAILOVER. Writes wait until it knows whether "
                + record.successor()
                + " has taken over.");
    recorded = true;
    resumed = true;
    asksAgain = !node.settings.appendOnly.get() && node.stream.offset() < record.end().offset();
    successorAsked = true;
    pause().pause(ClientPause.Purpose.FAILOVER, ClientPause.Mode.WRITE, Long.MAX_VALUE);
    stepDown();
  }

  Position interruptedAt() {
    return resumed ? record.end() : null;
  }

  /** A script that restarts a node and sets its role knows nothing of a resumed hand-over. */
  boolean yieldsToOperator() {
    return resumed;
  }

  /** REPLICAOF has been carried out. */
  void roleSet() {
    if (resumed) {
      clear();
      node.roleSwitch.cancel();
    }
  }

  private MarkerFile file() {
    return new MarkerFile(node.env, Sidecar.SUCCESSOR.path(node.settings));
  }

  /** A Sentinel has decided on the roles: a hand-over in progress ends where it is. */
  void overrule() {
    if (isActive()) {
      node.log().notice("FAILOVER aborted: a Sentinel has chosen the primary");
      clear();
      node.roleSwitch.cancel();
    }
  }

  /** Stops waiting for a successor to catch up. */
  public void abandon(String reason) {
    if (waiting) {
      abort(reason);
    }
  }

  /** Ends without a change of roles. */
  void abort(String reason) {
    node.log()
        .notice(
            "FAILOVER to "
                + (host == null ? "any replica" : host + ":" + port)
                + " aborted: "
                + reason);
    boolean handingOver = isHandingOver();
    clear();
    if (handingOver) {
      node.role.lead(Cause.HAND_OVER_ABORTED, 0);
    }
  }

  private void clear() {
    if (recorded) {
      file().set(null);
    }
    recorded = false;
    resumed = false;
    asksAgain = false;
    waiting = false;
    node.role.settle();
    host = null;
    leader = null;
    levelLink = null;
    Timer.cancelIfSet(timer);
    timer = null;
    pause().resume(ClientPause.Purpose.FAILOVER);
  }

  /** The connection to the successor has ended without a reply to PSYNC. */
  void linkFailed(boolean asked, boolean refused) {
    successorAsked |= asked;
    var lost = new LostSuccessor(decider(), successorAsked, refused, node.nowMs() - steppedDownMs);
    if (lost.verdict() == LostSuccessor.Verdict.LEAD_AGAIN) {
      abort("Failover target is unreachable");
    }
  }

  private Decider decider() {
    Decider outside = node.lineage.isWatched() ? Decider.SENTINELS : Decider.NOBODY;
    return node.safeguards().electsPrimary() ? Decider.VOTERS : outside;
  }

  /**
   * The reply to PSYNC FAILOVER was lost. A promoted successor would refuse a second one, so a
   * plain PSYNC asks for the outcome.
   */
  boolean asksForOutcome() {
    return isHandingOver() && successorAsked && !asksAgain && decider() != Decider.VOTERS;
  }

  /**
   * Aborts if the successor may have restarted with less data. An election compares them anyway.
   */
  void confirmSuccessor(Consumer<Boolean> send) {
    if (!isHandingOver() || asksForOutcome()) {
      send.accept(false);
    } else if (recording && node.nowMs() - steppedDownMs < RECORD_WAIT_MS) {
      node.env.timers().schedule(1, () -> confirmSuccessor(send));
    } else if (levelLink != null
        && levelLink.session().isClosing()
        && decider() != Decider.VOTERS) {
      abort("Failover target disconnected");
    } else {
      send.accept(true);
    }
  }

  /** Whether this reply to PSYNC confirms its sender as this node's primary. */
  boolean showsPrimary(boolean accepted, SyncOffer offer, String continuedId) {
    return asksForOutcome() ? record.isCompletedBy(offer, continuedId) : accepted;
  }

  /** The successor has answered PSYNC; false if the handshake must not go on. */
  boolean answered(boolean accepted) {
    if (!isHandingOver()) {
      return true;
    }
    if (accepted) {
      boolean bySentinel = leader != null;
      if (recorded) {
        node.roleRecord.save(false);
      }
      clear();
      node.roleSwitch.handedOver(bySentinel);
      return true;
    }
    if (asksAgain) {
      asksAgain = false; // The first request may have promoted it.
      return true;
    }
    abort("Failover target rejected psync request");
    return false;
  }
}
