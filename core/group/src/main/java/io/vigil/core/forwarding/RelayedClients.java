package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.group.Member;
import io.vigil.core.relay.Departure;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The primary's side of forwarding: its links from relays, and when their records are written. */
final class RelayedClients {
  /** The table may take this fraction of the memory for buffers. */
  private static final int TABLE_SHARE = 8;

  /** The same for the input that waits in all channels. */
  private static final int INPUT_SHARE = 8;

  /** Replies up to this size fit in what an entry takes anyway. */
  private static final int SMALL_REPLY_BYTES = 64;

  private static final long GENERATION_MASK = (1L << 48) - 1;
  private static final ByteString LINK_NAME = ByteString.of("vigil-relay");

  private record Closed(String relayId, long channel) {}

  private final Forwarding node;
  private final List<RelayLink> links = new ArrayList<>();
  private final List<Closed> closed = new ArrayList<>();
  private final Map<String, Long> absentSinceMs = new LinkedHashMap<>();

  /** Above 0 while a caller will flush the recorder before it returns. */
  private int batches;

  /** Whose command has the gate's scope, or has the core to itself; otherwise null. */
  private RelayedConnection current;

  private RelayedConnection longRunning;
  private RelayedConnection starting;

  /** This node exits, and takes no more links. */
  boolean isExiting;

  /** Why a proxy or another group's node may not forward to this one, or null. */
  Function<Greeting, String> objectionToOutsider = greeting -> null;

  RelayedClients(Forwarding node) {
    this.node = node;
  }

  // ---- links

  /** Turns the connection that has sent a {@link Greeting} into a link. */
  void accept(Invocation in) {
    in.redact(2);
    Session session = in.session();
    Greeting greeting = Greeting.parse(in.text(2));
    if (greeting == null
        || !in.mayBlock()
        || session.isRelayed()
        || session.peer() != null
        || session.isSubscribed()
        || session.isMonitor()
        || session.cacheMode() != null
        || (session.connection().written().writtenBytes() > 0 && !session.isNodeLink())) {
      throw new CommandError("ERR This is not the greeting of a relay of this version");
    }
    if (greeting.revision() < Frame.REVISION) {
      throw new CommandError("ERR This proxy or node " + Frame.TOO_OLD);
    }
    if (!node.leads() || isExiting || node.epoch() < greeting.epoch()) {
      throw new CommandError("TRYAGAIN This node is not the primary");
    }
    String relayId = Greeting.idOf(greeting.secret());
    if (greeting.isNode()
        && !node.group.knowsProcess(relayId)
        && !node.group.isOfAnyShard(session)) {
      throw new CommandError("TRYAGAIN The primary has not heard from this node yet");
    }
    // A removed node, or whoever has read the traffic, may know a node's secret.
    if (node.group.knowsProcess(relayId) && !session.isNodeLink()) {
      throw new CommandError("NOAUTH A node of the group must log in before it forwards clients");
    }
    boolean isOutsider = !greeting.isNode() || !node.group.knowsProcess(relayId);
    String objection = isOutsider ? objectionToOutsider.apply(greeting) : null;
    if (objection != null) {
      throw new CommandError(objection);
    }
    for (RelayLink earlier : List.copyOf(links)) {
      if (earlier.relayId.equals(relayId)) {
        earlier.close("the relay has reconnected");
      }
    }
    RelayLink link = new RelayLink(node, session, relayId, greeting);
    link.numbersClients = greeting.isNode() || !isIdRangeTaken(relayId);
    link.outsider = isOutsider ? greeting : null;
    links.add(link);
    session.name(LINK_NAME);
    session.peer(link);
    session.attach(link);
    session.input().divert(link);
  }

  /** With another client's id, a stranger would get the invalidations that are redirected to it. */
  private boolean isIdRangeTaken(String relayId) {
    return Stream.concat(
            node.group.members().stream().map(Member::runId),
            links.stream().map(link -> link.relayId))
        .anyMatch(other -> Greeting.shareClientIds(relayId, other));
  }

  void reviewOutsiders() {
    for (RelayLink link : List.copyOf(links)) {
      String objection = link.outsider == null ? null : objectionToOutsider.apply(link.outsider);
      if (objection != null) {
        link.close(objection);
      }
    }
  }

  void remove(RelayLink link) {
    links.remove(link);
  }

  /** This node no longer serves. The relays resume their clients wherever the primary is next. */
  void closeAll() {
    closeLinks();
    node.recorder.discard();
    closed.clear();
    absentSinceMs.clear();
  }

  void closeLinks() {
    List.copyOf(links).forEach(RelayLink::settleAndClose);
  }

  boolean hasLinks() {
    return !links.isEmpty();
  }

  void send(long committed) {
    for (int i = links.size() - 1; i >= 0; i--) {
      if (i < links.size()) {
        links.get(i).sendAll(committed);
      }
    }
  }

  /** How much input each relay may send beyond what the sessions have taken. */
  long linkWindowBytes() {
    return node.sessions.budget().capacityBytes() / INPUT_SHARE / links.size();
  }

  int clientCount() {
    return links.stream().mapToInt(RelayLink::channelCount).sum();
  }

  long bufferBytes() {
    return links.stream().mapToLong(RelayLink::bufferBytes).sum();
  }

  // ---- commands and their records

  void beginBatch() {
    batches++;
  }

  void endBatch() {
    Invariant.check(batches > 0, "a batch ends that has not begun");
    if (--batches == 0) {
      node.recorder.flush();
    }
  }

  void run(RelayedConnection connection, Arguments command) {
    batches++;
    long errors = connection.session.pushWriter().errors();
    connection.run(command);
    // A queued command can still fail in EXEC, whose effects may be recorded before it returns.
    if ((connection.session.pushWriter().errors() != errors || connection.session.inTransaction())
        && Secrets.inError(node.services.table(), command)) {
      connection.showsSecret();
    }
    batches--; // The end of the burst flushes.
    if (connection.session.blockedReason() == BlockedReason.RUNNING) {
      longRunning = connection;
    }
  }

  void endBurst(RelayedConnection connection) {
    beginBatch();
    connection.endBurst();
    if (node.recorder.isTransactionLong(node.offset())) {
      node.recorder.flush();
    }
    endBatch();
  }

  /** Precedes a relayed command; false if it has been refused. */
  boolean prepare(RelayedConnection connection, Arguments arguments, boolean fromNode) {
    Command command = node.services.table().find(arguments, LocalSlots.isPart(arguments) ? 2 : 0);
    if (command != null && Secrets.inReply(command)) {
      connection.showsSecret();
    }
    if (command == null
        || !(command.spec().group() == CommandGroup.SERVER
            || command.spec().has(CommandFlag.ADMIN)
            || command.spec().has(CommandFlag.RUNS_QUEUE))) {
      return true;
    }
    // It may take a snapshot, which must not begin in the middle of a transaction.
    starting = connection;
    node.recorder.flush();
    starting = null;
    if (connection.session.inTransaction() && command.spec().has(CommandFlag.NO_MULTI)) {
      return true; // It gets the usual error.
    }
    String objection = node.routes.objection(command, arguments, fromNode);
    if (objection != null) {
      Replay.refuse(connection.session, objection);
    }
    return objection == null;
  }

  /** True if running the command now may lead to a record. */
  boolean mayWrite(Session session, Arguments arguments) {
    Command command = node.services.table().find(arguments, LocalSlots.isPart(arguments) ? 2 : 0);
    return command != null
        && (session.inTransaction()
            ? command.spec().has(CommandFlag.RUNS_QUEUE)
            : Route.toPrimary(command) == Route.WRITE);
  }

  boolean isStarting(RelayedConnection connection) {
    return starting == connection;
  }

  /** The reply gate opens a scope for a relayed client. */
  void scopeBegins(Session session) {
    current = (RelayedConnection) session.connection();
    node.propagation.batch(true);
  }

  void scopeEnds(boolean hadEffect, boolean wrote) {
    RelayedConnection connection = current;
    current = null;
    node.propagation.batch(false);
    if (hadEffect && node.propagation.isBatchOpen()) {
      node.recorder.add(connection);
      if (batches == 0) {
        // A blocked command has been served, and its session is unblocked only after this.
        flushFinished(connection, wrote);
      }
    }
  }

  /** A long command ends, and a snapshot that has waited for that may begin at once. */
  void longCommandEnds() {
    links.forEach(link -> link.running.endScript());
    node.subscribers.endBypass(longRunning);
    if (longRunning != null && node.propagation.isBatchOpen()) {
      node.recorder.add(longRunning);
      flushFinished(longRunning, true);
    }
    longRunning = null;
  }

  private void flushFinished(RelayedConnection connection, boolean finished) {
    connection.finishing = finished;
    node.recorder.flush();
    connection.finishing = false;
  }

  /** True while a command from an earlier link of this relay may still have effects. */
  boolean runsCommandOf(String relayId) {
    return longRunning != null && longRunning.relayId().equals(relayId);
  }

  // ---- the table's memory

  boolean tableHasRoomFor(long bytes) {
    MemoryBudget budget = node.sessions.budget();
    return bytes <= SMALL_REPLY_BYTES
        || node.table.heapBytes() + bytes <= budget.capacityBytes() / TABLE_SHARE;
  }

  /**
   * Replies that a write could wait for leave half of the table to those of the writes themselves.
   */
  boolean tableHasSpareRoomFor(long bytes) {
    return tableHasRoomFor(node.table.heapBytes() + 2 * (bytes + node.recorder.pendingBytes()));
  }

  /** Replies stay within the table's share, so this takes entries that relays do not close. */
  boolean isTableOverfull() {
    return node.table.heapBytes() > 2 * (node.sessions.budget().capacityBytes() / TABLE_SHARE);
  }

  /** Call before the channel's record is forgotten. */
  void countIfApplied(String relayId, Departure departure) {
    ReplyTable.Entry entry = node.table.entry(relayId, departure.channel());
    if (entry != null && entry.done > departure.done()) {
      node.sessions.counters().abandonedWrites.report(departure.library(), node.env.log());
    }
  }

  void forgetLater(String relayId, long channel) {
    closed.add(new Closed(relayId, channel));
  }

  /** A proxy must not reopen a connection that was killed. The record follows with the next one. */
  void logOut(String relayId, long channel) {
    ReplyTable.Entry entry = node.table.entry(relayId, channel);
    if (entry != null && entry.login != null) {
      entry.login = null;
      ReplyTable.logOut(node.recorder.operation(relayId), channel);
    }
  }

  /** Otherwise a relay would keep a login by being away while its user's clients are closed. */
  void logOutAbsent(Predicate<String> users) {
    if (!node.leads()) {
      return;
    }
    for (String relayId : node.table.relays()) {
      RelayLink link =
          links.stream().filter(each -> each.relayId.equals(relayId)).findAny().orElse(null);
      for (long channel : node.table.channelsOf(relayId)) {
        String login = node.table.entry(relayId, channel).login;
        if (login != null && (link == null || !link.isOpen(channel)) && users.test(login)) {
          logOut(relayId, channel);
        }
      }
    }
  }

  /** Once a second, while this node serves. */
  void tick() {
    boolean mayRecord = node.mayRecord();
    List.copyOf(links).forEach(link -> link.tick(mayRecord));
    if (mayRecord) {
      closed.forEach(
          each -> ReplyTable.forget(node.recorder.operation(each.relayId), each.channel));
      closed.clear();
      node.recorder.flush();
      expire();
    }
  }

  private void expire() {
    List<String> absent = new ArrayList<>(node.table.relays());
    links.forEach(link -> absent.remove(link.relayId));
    absentSinceMs.keySet().retainAll(absent);
    long limitMs = Math.max(Relay.RETENTION_MS, 2 * node.timeoutMs());
    for (String relayId : absent) {
      long absentMs = node.nowMs() - absentSinceMs.computeIfAbsent(relayId, id -> node.nowMs());
      if (absentMs >= limitMs || (absentMs > 0 && !tableHasRoomFor(MemoryBudget.SMALL_BYTES))) {
        long generation = node.env.entropy().nextLong() & GENERATION_MASK;
        ReplyTable.expire(node.recorder.operation(relayId), generation);
        node.recorder.flush();
      }
    }
  }
}
