package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Timers;
import io.vigil.core.observe.UserUsage;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Origin;

/**
 * One client connection: its role, its blocked state and how it closes. {@link ClientInput} runs
 * its commands, {@link ClientOutput} limits its replies, and {@link ClientState} holds what its
 * commands have set.
 */
public final class Session extends ClientState implements ConnectionEvents {
  /** No library has a shorter timeout, and a client that wants no reply leaves sooner. */
  private static final long GIVE_UP_MS = 100;

  Session previous;
  Session next;

  /** Null unless this is a lane. */
  Session client;

  /** Its lanes that are in the list of sessions. */
  int listedLanes;

  /** It had exceeded {@code timeout} at the last inspection. */
  boolean wasIdle;

  private final Connection connection;
  private final RequestMemory memory;
  private final ClientInput input;
  private final ClientOutput output;

  private Command lastCommand;
  private boolean consumer;

  private Peer peer;
  private final boolean relayed;
  private Attachment attachment;
  private long effectOffset;
  private long alreadyWaitedMs;
  private boolean gaveUp;

  /** Where the commands come from. */
  private Origin origin = Origin.CLIENT;

  private BlockedReason blocked;
  private Waiter waiter;
  private Timers.Timer blockTimer;

  private boolean closing;
  private boolean closeAfterReply;
  private String failure;

  private long chargedInputBytes;
  private long chargedOutputBytes;

  /** The time that its command has taken in earlier slices. */
  public long slicedNanos;

  Session(Sessions sessions, long id, Connection connection, long nowMs) {
    super(sessions, id, nowMs);
    this.connection = connection;
    this.relayed = connection.carrier() != null;
    this.memory = new RequestMemory(this, sessions, connection);
    this.input = new ClientInput(this, nowMs);
    this.output = new ClientOutput(this);
  }

  public ClientInput input() {
    return input;
  }

  public ClientOutput output() {
    return output;
  }

  // ---- bytes in

  @Override
  public void secured() {
    sessions.secured(this);
  }

  @Override
  public void tlsMemoryChanged() {
    sessions.noteMemory(this);
  }

  @Override
  public void received(byte[] buffer, int offset, int length) {
    received(buffer, offset, length, sessions.requestIndex());
  }

  @Override
  public void received(byte[] buffer, int offset, int length, RequestIndex index) {
    input.received(buffer, offset, length, index);
  }

  @Override
  public boolean inputEnded() {
    noteDeparture();
    return input.end();
  }

  private void noteDeparture() {
    if (!gaveUp
        && (client == null
            ? sessions.nowMs() - lastInteractionMs() >= GIVE_UP_MS
            : client.gaveUp)) {
      gaveUp = true;
      if (connection.written().isHeld() && InDoubt.holdsWrite(this)) {
        sessions.counters().abandonedWrites.report(libraryName(), sessions.log);
      }
    }
  }

  /** True if it has closed after waiting, unlike a client that sends its commands and leaves. */
  public boolean hasGivenUp() {
    return gaveUp;
  }

  @Override
  public boolean expectsMore() {
    return !closing && parser().inLongBulk();
  }

  @Override
  public int readLimit() {
    return memory.readLimit();
  }

  public RequestMemory memory() {
    return memory;
  }

  boolean isSubjectToBackpressure() {
    return origin == Origin.CLIENT && type().isClient();
  }

  /** Roughly what closing this client would free. */
  long footprintBytes() {
    return connection.written().pendingBytes() + sessions.memory().chargedBytes(this);
  }

  /** Queues a command; once the transaction cannot succeed, nothing more is kept. */
  public void enqueue(Command command, Arguments arguments) {
    if (!isDirty() && !transaction().failed()) {
      try {
        transaction().add(command, arguments);
      } catch (OutOfMemoryError ignored) {
        sessions.inputFindsNoRoom(this);
      }
    }
  }

  // ---- waiting

  /**
   * Makes the client wait: no further command of it is parsed until {@link #unblock}.
   *
   * @param timeoutMs when {@link Waiter#timedOut} is called; 0 for never
   */
  public void block(BlockedReason reason, long timeoutMs, Waiter who) {
    blocked = reason;
    waiter = who;
    sessions.countBlocked(reason, 1);
    if (timeoutMs > 0) {
      blockTimer = sessions.timers().schedule(timeoutMs - alreadyWaitedMs, this::unblockAsTimedOut);
      sessions.countBlockedWithTimeout(1);
    }
  }

  /** Shortens the timeouts of blocking commands, until it is set to 0 again. */
  public void alreadyWaitedMs(long value) {
    alreadyWaitedMs = value;
  }

  /** Ends the wait without a reply, for a command that will be run again. */
  public void cancelWait() {
    Waiter who = waiter;
    endWait();
    if (who != null) {
      who.forget();
    }
  }

  /** Ends the wait as if its time were up. */
  public void unblockAsTimedOut() {
    Waiter who = waiter;
    endWait();
    if (who != null) {
      who.timedOut();
    }
    output.endSkip();
    flush();
  }

  /** Ends the wait with an error. */
  public void unblockWithError(String text) {
    cancelWait();
    reply().error(text);
    output.endSkip();
    flush();
  }

  /** Ends the wait: the bytes that came meanwhile are run at the next turn of the loop. */
  public void unblock() {
    endWait();
    output.endSkip();
  }

  /** The same before the command has been answered. */
  void endWait() {
    if (blocked == null) {
      return;
    }
    forgetWait();
    input.unblocked();
  }

  private void forgetWait() {
    sessions.countBlocked(blocked, -1);
    if (blocked != BlockedReason.POSTPONED) {
      asking(false); // It held for the command that waited; one that was held back is yet to run.
    }
    blocked = null;
    waiter = null;
    if (blockTimer != null) {
      blockTimer.cancel();
      blockTimer = null;
      sessions.countBlockedWithTimeout(-1);
    }
  }

  public boolean isBlocked() {
    return blocked != null;
  }

  /** What keeps the client blocked, or null. */
  public Waiter waiter() {
    return waiter;
  }

  /** Why the client waits, or null. */
  public BlockedReason blockedReason() {
    return blocked;
  }

  // ---- bytes out

  /** Where replies go; they vanish while CLIENT REPLY says so, and always on the primary's link. */
  public ReplyWriter reply() {
    return output.reply();
  }

  /** Where pushed messages go, whatever CLIENT REPLY says. */
  public ReplyWriter pushWriter() {
    return output.pushWriter();
  }

  /** Protocol version, 2 or 3. */
  public int protocol() {
    return output.protocol();
  }

  /** Asks for what was written to be sent, and cuts a client that has too much of it waiting. */
  public void flush() {
    output.flush();
  }

  /** After something was pushed to this client from outside its own commands. */
  public void pushed() {
    output.pushed();
  }

  /** Bytes waiting to be sent, shared blocks of the stream included. */
  public long outputBytes() {
    return output.outputBytes();
  }

  public void protocol(int version) {
    pushWriter().protocol(version);
  }

  @Override
  public void drained() {
    if (input.isThrottled()) {
      input.endThrottle();
    }
    output.drained();
    if (sessions.memory().countsOutput(this)) {
      sessions.noteMemory(this);
    }
    if (peer != null) {
      peer.drained();
    } else if (attachment != null) {
      attachment.drained();
    }
  }

  /** True for a replica and for the link to our primary: their traffic is counted apart. */
  boolean isReplicationLink() {
    return peer != null || isPrimary();
  }

  // ---- ending

  /** Closes at once. What was not sent is lost, unless commands are {@link InDoubt}. */
  public void close(String reason) {
    if (closing) {
      return;
    }
    boolean answered = sessions.inDoubt().answer(this, reason);
    closing = true;
    if (answered) {
      output.outlivesSession = true;
      connection.closeAfterFlush(reason);
      connection.flush();
    } else {
      connection.close(reason);
    }
    sessions.leave(this, reason);
  }

  /**
   * Closes at once since a command of it has failed in a way that no command should, or cannot be
   * run here and must not be left out.
   */
  public void fail(String reason) {
    failure = reason;
    close(reason);
  }

  /** True once {@link #fail} has been called: nothing more of it is run. */
  public boolean hasFailed() {
    return failure != null;
  }

  /** What was said to {@link #fail}; null if it was not called. */
  public String failure() {
    return failure;
  }

  /** Closes when the replies written so far have been sent; nothing more is read. */
  public void closeAfterReply(String reason) {
    if (closing || closeAfterReply) {
      return;
    }
    closeAfterReply = true;
    connection.closeAfterFlush(reason);
  }

  /** Closes after the replies of executed commands; a command that waits is dropped unanswered. */
  public void dismiss(String reason) {
    if (waiter != null && waiter.postponesDismissal(reason)) {
      return;
    }
    input.dropPostponed();
    if (blocked == BlockedReason.KEYS || blocked == BlockedReason.WAIT) {
      Waiter who = waiter;
      forgetWait();
      if (who != null) {
        who.forget();
      }
    }
    closeAfterReply(reason);
  }

  @Override
  public void closed(String reason) {
    if (!closing) {
      noteDeparture();
      closing = true;
      sessions.leave(this, reason);
    }
  }

  /** Lets go of everything that knows this client. */
  void release(String reason) {
    sessions.backpressure().remove(this);
    input.releaseBuffers();
    output.releaseBuffers();
    if (blocked == BlockedReason.POSTPONED) {
      leaveWaitingLines();
    }
    Waiter who = waiter;
    if (blocked != null) {
      forgetWait();
    }
    if (who != null) {
      who.forget();
    }
    endTransaction();
    if (peer != null) {
      peer.closed(reason);
    }
    input.endDialog();
    if (attachment != null) {
      attachment.left();
    }
  }

  void leaveWaitingLines() {
    sessions.pause().remove(this);
    sessions.delayedWriters().remove(this);
    sessions.awaitingData().remove(this);
    sessions.exclusive().remove(this);
  }

  public boolean isClosing() {
    return closing;
  }

  public boolean isClosingAfterReply() {
    return closeAfterReply;
  }

  // ---- who it is

  @Override
  public Connection connection() {
    return connection;
  }

  /**
   * Adds the traffic since the last call to its user's usage, and returns that. Null for a link
   * between nodes, and before a login.
   */
  public UserUsage chargeTraffic() {
    if (origin != Origin.CLIENT
        || peer != null
        || input.isDiverted()
        || isNodeLink()
        || needsAuthentication()) {
      return null;
    }
    UserUsage usage = identity().usage();
    if (usage != null && client == null) { // A lane's traffic is also its client's.
      // Both positions go back with a command that starts over.
      long inputBytes = Math.max(chargedInputBytes, input.consumedBytes());
      long outputBytes = Math.max(chargedOutputBytes, connection.written().writtenBytes());
      usage.inputBytes += inputBytes - chargedInputBytes;
      usage.outputBytes += outputBytes - chargedOutputBytes;
      chargedInputBytes = inputBytes;
      chargedOutputBytes = outputBytes;
    }
    return usage;
  }

  /** True for a client that has connected to another node, or to a proxy. */
  public boolean isRelayed() {
    return relayed;
  }

  /** For a router's lane to a shard, the session of its client; otherwise null. */
  public Session client() {
    return client;
  }

  /** True while a lane shows this client in CLIENT LIST, and has its id. */
  public boolean isRepresented() {
    return listedLanes > 0;
  }

  /** Null where commands are never forwarded. */
  public Attachment attachment() {
    return attachment;
  }

  public void attach(Attachment value) {
    attachment = value;
  }

  /**
   * In a self-managed group, the stream's offset after its last command; 0 if that had no effect.
   */
  public long effectOffset() {
    return effectOffset;
  }

  public void effectOffset(long value) {
    effectOffset = value;
  }

  /** The last command looked up for this client, or null. */
  public Command lastCommand() {
    return lastCommand;
  }

  public void lastCommand(Command command) {
    // Most often it is the same, and a reference costs more to store than to compare.
    if (lastCommand != command) {
      lastCommand = command;
      consumer |=
          command != null
              && command.spec().has(CommandFlag.BLOCKING)
              && command.spec().has(CommandFlag.WRITE);
    }
  }

  /** True once it has sent a blocking pop, after which it may be working on a job. */
  public boolean isConsumer() {
    return consumer;
  }

  /** What becomes of its bytes; of a client that is yet to say something one that has none. */
  public RequestParser parser() {
    return input.parser();
  }

  /** Monotonic milliseconds of the last burst. */
  public long lastInteractionMs() {
    return input.lastInteractionMs();
  }

  /** Takes the times that the client's own node or proxy has reported. */
  public void backdate(long connectedMs, long activeMs) {
    createdMs = connectedMs;
    input.lastInteractionMs = activeMs;
  }

  public ClientType type() {
    if (isPrimary()) {
      return ClientType.PRIMARY;
    }
    if (peer != null) {
      return peer.type();
    }
    return isSubscribed() ? ClientType.PUBSUB : ClientType.NORMAL;
  }

  /** What this connection is beyond a client, or null. */
  public Peer peer() {
    return peer;
  }

  public void peer(Peer value) {
    peer = value;
  }

  /** True for the link to our primary. */
  public boolean isPrimary() {
    return origin == Origin.PRIMARY_LINK;
  }

  /**
   * From now on this is a node whose slots come here. What it says is for {@code receiver}, which
   * runs what is a command; nothing is answered.
   */
  public void becomeSlotSource(Dialog receiver) {
    origin = Origin.SLOT_SOURCE;
    input.dialog(receiver);
  }

  /**
   * Makes this the link to our primary. Its commands are run by who reads the stream, whom {@code
   * goOn} tells that they may run again after they have been held back.
   */
  public void becomePrimary(Runnable goOn) {
    becomeSource(Origin.PRIMARY_LINK, goOn);
    parser().fromPrimary(true);
  }

  /** Makes this the source of a file's commands, which are run by who reads the file. */
  public void becomeFile(Runnable goOn) {
    becomeSource(Origin.LOADING, goOn);
    parser().maxBulkBytes(Long.MAX_VALUE);
  }

  private void becomeSource(Origin source, Runnable goOn) {
    input.readFromStream(goOn);
    origin = source;
    authenticated(Identity.ANYTHING);
  }

  /** Where the commands come from. */
  public Origin origin() {
    return origin;
  }
}
