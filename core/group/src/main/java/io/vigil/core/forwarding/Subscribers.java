package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.propagation.KeyspaceEvents;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Relay;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Session;
import io.vigil.core.session.SubscriptionLog;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Resumes subscribers without a gap. Every node keeps a {@link MessageLog}, and a primary gives a
 * resumed subscriber what it has from the subscriber's offset on.
 *
 * <p>PUBLISH is in the stream anyway. A replica derives other keyspace events from the stream than
 * its primary has published, so those travel with their write, in a form that other servers ignore:
 *
 * <pre>
 *   MULTI   PING "vigil-event CHANNEL MESSAGE"   DEL key   EXEC
 * </pre>
 */
final class Subscribers implements KeyspaceEvents.Recorder {
  private static final String PREFIX = "vigil-event ";
  private static final byte[] PREFIX_BYTES = Ascii.bytes(PREFIX);
  private static final byte[] PING = Ascii.bytes("PING");
  private static final long MIN_RETENTION_MS = 10_000;
  private static final long TRIM_MS = 1_000;

  private final Forwarding node;
  private final MessageLog log;

  /** The sessions that are subscribed again but have yet to catch up, and their offsets. */
  private final Map<Session, Long> behind = new LinkedHashMap<>();

  /** The client whose running transaction changes its subscriptions, or null. */
  private RelayedConnection bypassing;

  /** When each relay that has subscribers was last heard, by its id. */
  private final Map<String, Long> relaysHeardMs = new LinkedHashMap<>();

  /** Until then, subscribers that have waited for a primary may still need older messages. */
  private long resumedByMs = Long.MIN_VALUE;

  private long replayedOffset;
  private Timer timer;

  Subscribers(Forwarding node) {
    this.node = node;
    this.log = new MessageLog(node.sessions.budget());
  }

  long heapBytes() {
    return log.heapBytes();
  }

  // ---- transactions that change subscriptions

  /** A relay knows the subscriptions only between commands, so the primary delivers meanwhile. */
  void beginBypass(RelayedConnection connection) {
    bypassing = connection;
    node.services.pubSub().bypassOutlet(connection.session);
  }

  void endBypass(RelayedConnection connection) {
    if (bypassing == connection) {
      bypassing = null;
      node.services.pubSub().bypassOutlet(null);
    }
  }

  /** The number of the channel that gets no messages from {@code feed} now, or 0. */
  long channelBypassing(MessageFeed feed) {
    return bypassing != null && bypassing.outlet() == feed ? bypassing.number : 0;
  }

  // ---- the log

  long messageCount() {
    return node.table.messages;
  }

  /** Wraps PUBLISH, SPUBLISH or PING. */
  CommandSpec adapt(CommandSpec plain) {
    if (plain.name().equals("ping")) {
      return plain.withHandler(
          context -> {
            if (!received((Invocation) context)) {
              plain.handler().run(context);
            }
          });
    }
    boolean toShard = plain.name().equals("spublish");
    return plain.withHandler(
        context -> {
          plain.handler().run(context);
          published((DataInvocation) context, toShard);
        });
  }

  private void published(DataInvocation in, boolean toShard) {
    if (in.origin() == Origin.PRIMARY_LINK || (node.leads() && in.mustPropagate())) {
      Arguments words = in.arguments();
      add(toShard, words.copy(1), words.array(2), words.offset(2), words.length(2));
    }
  }

  @Override
  public void record(int database, byte[] channel, byte[] message, int offset, int length) {
    if (node.leads()) {
      ByteQueue text = new ByteQueue();
      text.append(PREFIX_BYTES, 0, PREFIX_BYTES.length);
      text.bytes(channel).append(message, offset, length);
      node.propagation.event(database, Arguments.of(PING, text.copy()));
      add(false, channel, message, offset, length);
    }
  }

  /** Without this, a replica of release 0.9.0 would distrust the messages of the epoch. */
  void announce() {
    node.propagation.control("PING", PREFIX);
  }

  /** Takes a PING of the primary; false if it carries no event. */
  private boolean received(Invocation in) {
    Arguments words = in.arguments();
    if (in.origin() != Origin.PRIMARY_LINK
        || words.count() != 2
        || !words.text(1, PREFIX.length()).equals(PREFIX)) {
      return false;
    }
    in.reply().ok();
    int length = words.length(1) - PREFIX.length();
    Fields fields = new Fields().view(words.array(1), words.offset(1) + PREFIX.length(), length);
    try {
      if (length > 0) {
        byte[] channel = fields.bytes();
        int left = fields.remaining();
        add(false, channel, fields.array(), fields.skip(left), left);
      }
    } catch (Malformed malformed) {
      node.env.log().warning("Cannot read an event of the primary: " + malformed.getMessage());
      restartAt(node.offset() + 1);
    }
    return true;
  }

  private void add(boolean toShard, byte[] channel, byte[] message, int offset, int length) {

    if (bypassing != null) {
      bypassing.forbidReplay();
    }
    log.add(
        node.propagation.transactionStart(),
        ++node.table.messages,
        node.nowMs(),
        toShard,
        channel,
        message,
        offset,
        length);
    if (timer == null) {
      timer = node.env.timers().schedule(TRIM_MS, this::trim);
    }
  }

  void retainFor(String relayId, long heardMs) {
    if (relaysHeardMs.put(relayId, heardMs) == null) {
      forgetAbsentRelays();
    }
  }

  void release(String relayId) {
    relaysHeardMs.remove(relayId);
  }

  private void forgetAbsentRelays() {
    relaysHeardMs.values().removeIf(heardMs -> node.nowMs() - heardMs > Relay.RETENTION_MS);
  }

  /**
   * Keeps enough for a failover, however long that takes, and on the primary for a relay that is
   * frozen or cut off.
   */
  private void trim() {
    if (!node.leads()) {
      relaysHeardMs.clear();
    }
    forgetAbsentRelays();
    long nowMs = node.nowMs();
    long keptMs = Math.max(MIN_RETENTION_MS, 2 * node.timeoutMs());
    if (!node.serves() && node.relay.welcome() == null) {
      resumedByMs = nowMs + keptMs;
    }
    long heardMs = relaysHeardMs.values().stream().reduce(nowMs, Math::min);
    log.dropBefore((nowMs < resumedByMs ? nowMs - Relay.RETENTION_MS : heardMs) - keptMs);
    timer = log.isEmpty() ? null : node.env.timers().schedule(TRIM_MS, this::trim);
  }

  /** This node has not seen the stream before {@code offset}. */
  void restartAt(long offset) {
    log.restartAt(offset);
    node.table.forgetMessageOffsets();
    closeLocal();
  }

  /** A connection that stays on this node for Sentinel events has no offset to continue from. */
  void closeLocal() {
    node.sessions.forEach(
        session -> {
          if (Routes.hearsSentinelEvents(session)
              && Routes.hearsOtherMessages(session)
              && !session.isRelayed()) {
            node.relay.close(session, "it may miss messages of the next primary");
          }
        });
  }

  // ---- resuming

  /** Why a connection cannot be resumed without a gap; null if it can. */
  String objectionTo(Resumption from) {
    if (from.state().has(ConnectionState.MONITOR)) {
      return "MONITOR would miss commands";
    }
    boolean covered =
        log.covers(from.messagesFrom(), from.state().subscriptions())
            && from.messagesFrom() <= node.offset() + 1;
    return from.state().subscriptions() == null || covered
        ? null
        : "it may have missed messages that the primary no longer has";
  }

  /**
   * True if the recorded commands have changed a subscription, and one of its messages may have
   * come either before or after that.
   */
  boolean isAmbiguous(Opening opening, Resumption from, ReplyTable.Entry entry) {
    if (from.state() == opening.state()) {
      return false;
    }
    SubscriptionLog changed =
        SubscriptionLog.difference(opening.state().subscriptions(), from.state().subscriptions());
    return changed != null
        && log.mayHaveHad(changed, opening.messagesFrom(), entry.stateKnownFrom(opening.done()));
  }

  /** {@link #catchUp} must follow before any command runs. */
  void resume(Session session, Resumption from) {
    if (session.isSubscribed()) {
      behind.put(session, from.messagesFrom());
    }
  }

  /** Delivers what the resumed subscribers have missed, in one pass over the log. */
  void catchUp() {
    replay(number -> {});
  }

  /** The same, with the rest of a client's missed replies in their places among the messages. */
  void catchUp(MissedReplies replies, LongConsumer writeBefore) {
    LongConsumer writeDue =
        number -> {
          if (replies.precede(number)) {
            writeBefore.accept(number);
          }
        };
    replay(writeDue);
    writeDue.accept(MissedReplies.LAST);
  }

  private void replay(LongConsumer beforeMessage) {
    if (behind.isEmpty()) {
      return;
    }
    node.replication.gate.beginReplay();
    log.read(
        Collections.min(behind.values()),
        (offset, number, toShard, channel, array, from, length) -> {
          beforeMessage.accept(number);
          replayedOffset = offset;
          node.services
              .pubSub()
              .replay(
                  session -> behind.getOrDefault(session, Long.MAX_VALUE) <= offset,
                  toShard,
                  channel,
                  array,
                  from,
                  length);
        });
    replayedOffset = 0;
    behind.keySet().stream()
        .map(
            each ->
                each.connection() instanceof RelayedConnection relayed ? relayed.outlet() : null)
        .filter(Objects::nonNull)
        .distinct()
        .forEach(MessageFeed::endReplay);
    node.replication.gate.end();
    behind.clear();
  }

  /** Of the message that is being replayed; otherwise 0. */
  long replayedOffset() {
    return replayedOffset;
  }

  /** An offset before which {@code session} has all messages, if it gets one now. */
  long offsetOfNextMessage(Session session) {
    return behind.isEmpty() ? node.propagation.transactionStart() : behind.get(session);
  }
}
