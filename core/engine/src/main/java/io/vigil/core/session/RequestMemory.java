package io.vigil.core.session;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Origin;
import java.util.List;

/** Reserves memory for one client's current request, and waits for it in {@link Backpressure}. */
public final class RequestMemory {
  /** A half-read request of this size needs a reservation even without pressure. */
  static final int RESERVED_FROM_BYTES = 64 * 1024;

  private static final int RESERVED_UNDER_PRESSURE_BYTES = 1024;

  /** The largest read holds no more of these than one burst runs. */
  private static final int LARGE_REQUEST_BYTES = 4 * 1024;

  /** What one TLS read may deliver, whatever the read limit. */
  private static final int TLS_READ_BYTES = 40 * 1024;

  /** Commands without side effects that are not flagged read-only and may have long replies. */
  private static final List<String> REPEATABLE =
      List.of("info", "echo", "ping", "command", "command|docs", "client|list");

  /**
   * A forwarded request is kept for a failover only if its copies fit, those of its replication
   * too.
   */
  private static final int FORWARDED_COPIES = 6;

  private final Session session;
  private final Sessions sessions;
  private final Connection connection;

  /** What the running command lacks; it starts over once that is free. */
  private MemoryDemand retryDemand;

  /** Takes the half-read request as it arrives; otherwise null. */
  private RequestStream stream;

  private long lastDemandBytes;

  private boolean memoryRefused;

  private boolean awaitsInputMemory;

  private volatile int reservedReadBytes;

  /**
   * A client of large values gets larger reads, so that a whole request needs no buffer of its own.
   */
  private volatile boolean sendsLargeValues;

  RequestMemory(Session session, Sessions sessions, Connection connection) {
    this.session = session;
    this.sessions = sessions;
    this.connection = connection;
  }

  int readLimit() {
    int reserved = reservedReadBytes;
    int most = sendsLargeValues ? Integer.MAX_VALUE : RESERVED_FROM_BYTES;
    return reserved > 0 ? reserved : Math.min(most, sessions.backpressure().readBytes());
  }

  /** Makes room for the rest of a long request before it is read, or stops reading. */
  void reserveInput() {
    if (stream != null) {
      reservedReadBytes = RequestStream.WINDOW_BYTES / 2;
      if (!session.isBlocked() && !session.isClosing()) {
        stream.pace();
      }
      return;
    }
    boolean large = session.parser().commandLength() >= LARGE_REQUEST_BYTES;
    if (large != sendsLargeValues) {
      sendsLargeValues = large;
    }
    int pending = session.parser().pendingBytes();
    boolean isLong =
        pending >= RESERVED_FROM_BYTES
            || pending >= RESERVED_UNDER_PRESSURE_BYTES && sessions.budget().isUnderPressure();
    if (isLong && session.origin() == Origin.SLOT_SOURCE && !fitsImport()) {
      session.input().skipInDialog();
    }
    if (!isLong
        || session.isClosing()
        || session.isClosingAfterReply()
        || session.input().isReadingPaused()
        || session.origin() != Origin.CLIENT) {
      if (reservedReadBytes != 0) {
        reservedReadBytes = 0;
      }
      return;
    }
    if (session.parser().spareBytes() <= readSlackBytes()) {
      long bytes = MemoryBudget.arrayBytes(nextInputCapacity());
      if (isTooLargeToKeep()) {
        if (beginStream()) {
          session.input().continueNow();
          return;
        }
        if (session.isBlocked()
            && session.attachment() != null
            && session.attachment().mayStream()) {
          connection.pauseReading(); // Until the command that waits has been sent.
          return;
        }
      }
      if (!sessions.backpressure().admitsInput(session, bytes)) {
        awaitInputMemory(MemoryDemand.ofBuffers(bytes + sessions.budget().floorBytes()));
        return;
      }
      growInput();
    }
    reservedReadBytes = session.parser().spareBytes();
  }

  private boolean isTooLargeToKeep() {
    MemoryBudget budget = sessions.budget();
    long bytes = FORWARDED_COPIES * MemoryBudget.arrayBytes(nextInputCapacity());
    budget.growFor(bytes);
    // Waiting frees the commands in transit, but not the other half-read requests.
    long room = budget.capacityBytes() - budget.chargedBytes() + sessions.memory().transitBytes();
    return bytes > budget.capacityBytes()
        || (nextInputCapacity() > RESERVED_FROM_BYTES
            && bytes / 2 + session.parser().overheadBytes() > room);
  }

  /** False if the request must be read whole, because it runs here or its route is still open. */
  private boolean beginStream() {
    RequestParser parser = session.parser();
    if (parser.partialWords() >= 2
        && !parser.isSkipping()
        && !session.isBlocked()
        && !session.input().hasDialog()
        && !session.needsAuthentication()) {
      stream = sessions.runner().stream(session, parser.outline());
    }
    if (stream != null) {
      parser.streamRequest(stream);
      requestEnded();
    }
    return stream != null;
  }

  boolean isStreaming() {
    return stream != null;
  }

  void endStream() {
    stream.end();
    stream = null;
  }

  /** An import does not wait for memory, and its buffer grows in steps. */
  private boolean fitsImport() {
    MemoryBudget budget = sessions.budget();
    return session.parser().awaitedBytes()
        <= Math.max(budget.reserveBytes() / 4, budget.availableBytes() / 2);
  }

  private int readSlackBytes() {
    return connection.isEncrypted() ? TLS_READ_BYTES : 0;
  }

  private long nextInputCapacity() {
    return Math.min(
            session.parser().nextCapacity() - 1,
            sessions.settings().clientQueryBufferLimitBytes.get())
        + 1
        + readSlackBytes();
  }

  private void growInput() {
    try {
      session.parser().grow(nextInputCapacity());
      sessions.noteMemory(session);
    } catch (
        OutOfMemoryError
            ignored) { // A Sentinel has no budget, and an embedded node shares its heap.
      sessions.inputFindsNoRoom(session);
    }
  }

  private void awaitInputMemory(MemoryDemand demand) {
    connection.pauseReading();
    if (session.isBlocked()) {
      return; // Reading resumes when the command that waits has ended.
    }
    awaitsInputMemory = true;
    if (sessions.backpressure().isFeasible(demand)) {
      sessions.backpressure().add(session, demand, true);
    } else {
      endWait(false);
    }
  }

  /**
   * Has the running command, which must have changed and replied nothing, start over once {@code
   * demand} is met. False if it must be refused instead.
   */
  public boolean retryWith(MemoryDemand demand) {
    MemoryDemand total =
        new MemoryDemand(demand.bufferBytes() + session.parser().heldBytes(), demand.dataBytes());
    if (!memoryRefused && sessions.backpressure().isFeasible(total)) {
      retryDemand = demand;
    }
    return willRetry();
  }

  /**
   * True if one kind of state outside the keyspace may grow. Otherwise the command must fail, and
   * it runs again if eviction can make room.
   *
   * @param share the kind may take one part in so many of the budget
   */
  public boolean admitsState(long usedBytes, long moreBytes, int share, boolean mayWait) {
    MemoryBudget budget = sessions.budget();

    long wantedBytes = usedBytes + moreBytes;
    if (wantedBytes > budget.totalBytes() / share) {
      return false;
    }
    // A small amount fits in the reserve, so that no kind can lock another out.
    boolean small =
        wantedBytes <= Math.min(budget.capacityBytes(), 2 * budget.reserveBytes()) / share;
    long missingBytes =
        budget.stateBytes() + moreBytes + budget.reserveBytes() / 4 - budget.capacityBytes();
    if (small || missingBytes <= 0) {
      return true;
    }
    if (mayWait) {
      retryWith(
          MemoryDemand.ofBuffers(
              Math.max(0, budget.freeBytes()) + missingBytes + budget.floorBytes()));
    }
    return false;
  }

  /** On a replica, releases the pages of the keys that the primary has evicted for more state. */
  public void makeRoomForState(long bytes) {
    if (session.isPrimary()) {
      sessions.backpressure().takeForPrimary(bytes);
    }
  }

  public boolean willRetry() {
    return retryDemand != null;
  }

  /** The demand for a command that learns its size as it runs: it doubles with each attempt. */
  public long escalate(long bytes) {
    lastDemandBytes =
        Math.max(Math.max(bytes, ClientInput.BURST_OUTPUT_BYTES), 2 * lastDemandBytes);
    return lastDemandBytes;
  }

  /** Continues after a wait for memory: with the memory, or to refuse the request. */
  void endWait(boolean granted) {
    memoryRefused = !granted;
    if (!awaitsInputMemory) {
      session.input().runPostponed();
    } else if (granted) {
      if (!isTooLargeToKeep() || !beginStream()) {
        growInput();
      }
    } else if (!beginStream() && !session.parser().skipRequest()) {
      sessions.inputFindsNoRoom(session);
    }
    awaitsInputMemory = false;
    session.input().continueNow();
  }

  /** A read whose reply did not fit is repeated or refused; other commands lose the connection. */
  void recoverFromOverflow(OutputBuffer output) {
    long bytes = output.droppedBytes();
    Command lastCommand = session.lastCommand();
    boolean repeatable =
        lastCommand != null
            && !lastCommand.spec().has(CommandFlag.RUNS_SCRIPT)
            && (lastCommand.spec().has(CommandFlag.READONLY)
                || REPEATABLE.contains(lastCommand.fullName()));
    if (!repeatable || session.isBlocked() || session.inTransaction() || !causedOverflow(output)) {
      return;
    }
    output.resume();
    if (!retryWith(
        MemoryDemand.ofBuffers(escalate(bytes + bytes / 16) + sessions.budget().floorBytes()))) {
      session.reply().error(sessions.budget().refusal());
    }
  }

  /** For a link that carries the requests of many clients. */
  void linkReceived(int bytes) {
    sendsLargeValues = bytes >= RESERVED_FROM_BYTES / 2;
    // Its windows bound what it brings, so pressure need not shrink its reads.
    reservedReadBytes =
        sessions.backpressure().readBytes() < RESERVED_FROM_BYTES ? RESERVED_FROM_BYTES : 0;
  }

  void requestEnded() {
    memoryRefused = false;
    lastDemandBytes = 0;
    sessions.backpressure().requestEnded(session);
  }

  /** Queues the client for what its command lacked. */
  void awaitRetry() {
    sessions.backpressure().add(session, retryDemand, false);
    retryDemand = null;
  }

  boolean awaitsInput() {
    return awaitsInputMemory;
  }

  boolean isRefused() {
    return memoryRefused;
  }

  /** True if the budget, not {@code client-output-buffer-limit}, made {@code output} overflow. */
  public boolean causedOverflow(OutputBuffer output) {
    return !session.isClosing()
        && output.pendingBytes() + output.droppedBytes() < session.output().hardLimitBytes();
  }
}
