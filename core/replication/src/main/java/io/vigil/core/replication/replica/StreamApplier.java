package io.vigil.core.replication.replica;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.BlockPool;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.ScriptWrapper;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;

/**
 * Runs the commands of the primary's stream and passes the same bytes on to our own stream: what is
 * applied and what our replicas get is one and the same.
 *
 * <p>A transaction is passed on whole, after its EXEC: a link lost in the middle leaves neither
 * half of it applied nor half of it in the stream, and the offset stands before its MULTI.
 *
 * <p>The stream waits while a script of a client has the core to itself, and from the first command
 * on that a pause of clients holds back, and while a snapshot, or what has yet to be written to
 * disk, takes the last free memory. What comes meanwhile is kept, up to a bound; beyond it the
 * primary keeps it.
 *
 * <p>A stream that cannot be parsed or applied is not gone on with: what had been applied of the
 * failed command is not known, so that all data are asked for anew.
 */
final class StreamApplier {
  private static final byte[] NOTHING = new byte[0];
  private static final int MOST_KEPT_BYTES = 64 << 20;
  static final int READ_BYTES = 64 * 1024;

  /** Enough for the forwarded writes that the primary reads at once, which are one transaction. */
  private static final int KEPT_TRANSACTION_BLOCKS = 20;

  private final ReplicaSide side;
  private final Session session;
  private final RequestParser parser;
  private final Arguments arguments = new Arguments();
  private final RequestIndex index = new RequestIndex();
  private final OutputBuffer transaction =
      new OutputBuffer(new BlockPool(KEPT_TRANSACTION_BLOCKS)).newStaging();

  /** So much has been kept that nothing more is read. */
  private boolean full;

  private boolean retries;

  /** Lent to each transaction in turn; it grows with them. */
  private byte[] queueRoom = NOTHING;

  /** Costly commands go on in the next iteration. Reading waits, lest the link end before them. */
  private boolean yields;

  StreamApplier(ReplicaSide side, Session session) {
    this.side = side;
    this.session = session;
    this.parser = session.parser();
  }

  void apply(byte[] buffer, int offset, int length) {
    parser.feed(buffer, offset, length);
    yields = side.sessions.backpressure().streamAwaitsDisk();
    if (yields) {
      retryIn(1);
    }
    if (yields || mustWait()) {
      parser.retain();
      readWhileThereIsRoom();
      return;
    }
    side.runner.beginBurst();
    long endOfWork = side.sessions.costlyNanos + Sessions.COSTLY_BURST_NANOS;
    RequestParser.Outcome outcome = parser.next(arguments, index);
    while (outcome == RequestParser.Outcome.COMMAND) {
      // Every forwarded write is in a transaction. Its copies would not fit where the primary's
      // did.
      boolean shared =
          parser.commandLength() > 2 * READ_BYTES
              && session.inTransaction()
              && parser.giveUpArray();
      arguments.immutable(shared);
      side.runner.run(session, ScriptWrapper.unwrap(arguments));
      if (session.hasFailed()) {
        side.holdsPartialWrite =
            arguments.is(0, "EXEC") || session.failure().equals(Invocation.UNEXPECTED_FAILURE);
        arguments.clear();
        index.clear();
        side.streamFailed(session.failure());
        return;
      }
      if (session.isBlocked()) {
        parser.stepBack();
        break;
      }
      if (!side.isWitness()) {
        passOn(shared);
      }
      side.passedOn();
      lendQueueRoom();
      if (session.isClosing()) {
        break;
      }
      if (side.sessions.costlyNanos > endOfWork && parser.pendingBytes() > 0) {
        yields = true;
        retryIn(0);
        break;
      }
      if (index.startsPipeline()) {
        side.runner.prepare(session, index);
      }
      outcome = parser.next(arguments, index);
    }
    arguments.clear();
    index.clear();
    side.runner.endBurst(session);
    if (outcome == RequestParser.Outcome.ERROR) {
      side.streamFailed("Protocol error (" + parser.error() + ")");
      return;
    }
    parser.retain();
    if (!reserveInput()) {
      side.streamFailed(DataInvocation.NO_ROOM);
      return;
    }
    readWhileThereIsRoom();
    session.flush();
  }

  private void lendQueueRoom() {
    if (!session.inTransaction()) {
      return;
    }
    int most = KEPT_TRANSACTION_BLOCKS * OutputBuffer.BLOCK_BYTES;
    if (queueRoom.length < Math.min(transaction.pendingBytes(), most)) {
      queueRoom = new byte[(int) Math.min(2 * transaction.pendingBytes(), most)];
    }
    session.transaction().queueIn(queueRoom);
  }

  /** Allocates a long command at its announced size, since doubling would take twice as much. */
  private boolean reserveInput() {
    if (parser.pendingBytes() > READ_BYTES
        && parser.spareBytes() < READ_BYTES
        && !session.isClosing()) {
      long capacity = parser.nextCapacity() + READ_BYTES;
      if (!side.sessions.backpressure().takeForPrimary(MemoryBudget.arrayBytes(capacity))) {
        return false;
      }
      parser.grow(capacity);
    }
    side.sessions.noteMemory(session);
    // A transaction is held twice until its EXEC: as commands, which are charged, and as bytes.
    return transaction.pendingBytes() <= READ_BYTES
        || side.sessions
            .backpressure()
            .takeForPrimary(transaction.pendingBytes() + side.sessions.budget().floorBytes());
  }

  /** A busy stream is read in larger pieces, except into the array reserved for a long command. */
  int readLimitAfter(int bytes) {
    return bytes >= READ_BYTES / 2 && parser.pendingBytes() <= READ_BYTES
        ? 4 * READ_BYTES
        : READ_BYTES;
  }

  private boolean mustWait() {
    return side.sessions.exclusive().isActive() || session.isBlocked() || awaitsSnapshot();
  }

  /** The primary cannot know what this node's snapshot holds. Waiting avoids a full sync. */
  private boolean awaitsSnapshot() {
    if (!side.dataSet.isCrowdedBySnapshot()) {
      return false;
    }
    side.primarySide().dropSlowestReceiver();
    retryIn(1);
    return true;
  }

  private void retryIn(long delayMs) {
    if (!retries) {
      retries = true;
      side.env.timers().schedule(delayMs, this::retry);
    }
  }

  private void retry() {
    retries = false;
    if (side.link() != null) {
      side.link().goOn();
    }
  }

  private void readWhileThereIsRoom() {
    boolean wasFull = full;
    full =
        yields
            || (mustWait()
                && parser.pendingBytes()
                    > Math.min(MOST_KEPT_BYTES, side.sessions.budget().capacityBytes() / 8));
    if (full && !wasFull) {
      session.connection().pauseReading();
    } else if (wasFull && !full) {
      session.connection().resumeReading();
    }
  }

  /** True while the primary is not heard since nothing more of the stream is read. */
  boolean isFull() {
    return full;
  }

  /** True while received commands wait for this node, rather than for more bytes. */
  boolean isHeldUp() {
    return full || retries || session.isBlocked();
  }

  /** Goes on with what came while the stream was held back. */
  void goOn() {
    if (parser.pendingBytes() > 0) {
      apply(NOTHING, 0, 0);
    }
  }

  private void passOn(boolean shared) {
    byte[] array = parser.commandArray();
    int offset = parser.commandOffset();
    int length = parser.commandLength();
    if (shared) {
      transaction.writeShared(array, offset, length);
    } else if (session.inTransaction()) {
      transaction.write(array, offset, length);
    } else if (transaction.pendingBytes() > 0) {
      transaction.write(array, offset, length);
      while (!transaction.isEmpty()) {
        int part = transaction.headLength();
        side.stream.append(transaction.headArray(), transaction.headOffset(), part);
        transaction.consume(part);
      }
    } else {
      side.stream.append(array, offset, length);
    }
  }

  /** Bytes received and not yet part of the stream. */
  long unappliedBytes() {
    return parser.pendingBytes() + transaction.pendingBytes();
  }
}
