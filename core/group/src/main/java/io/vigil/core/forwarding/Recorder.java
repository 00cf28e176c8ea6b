package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.resp.ByteQueue;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the {@link ReplyTable}'s records on the primary. The first effect of a relayed command
 * opens a transaction in the stream, and the record closes it, so no node has one without the
 * other. All commands of one read from a link share them.
 *
 * <pre>
 *   MULTI   INCR a   SET b 1   PING "vigil-shared:relay ..."   EXEC
 * </pre>
 *
 * <p>The transaction must be closed before control returns to the event loop.
 */
final class Recorder {
  private static final byte[] PING = Ascii.bytes("PING");
  private static final byte[] PREFIX = Ascii.bytes(new SharedRecord(SharedRecord.RELAY, "").text());
  private static final int RECORD_BYTES = 64 * 1024;
  private static final int TRANSACTION_BYTES = 256 * 1024;

  private final Propagation propagation;
  private final ReplyTable table;
  private final List<RelayedConnection> pending = new ArrayList<>();
  private final ByteQueue record = new ByteQueue();
  private final Arguments command = new Arguments();
  private String relay;

  Recorder(Propagation propagation, ReplyTable table) {
    this.propagation = propagation;
    this.table = table;
  }

  /** The next record includes this connection's progress. */
  void add(RelayedConnection connection) {
    connection.readsFrom = RelayedConnection.NO_READS;
    if (!connection.awaitsRecord) {
      connection.awaitsRecord = true;
      pending.add(connection);
    }
  }

  /** One read can complete many large requests, and a replica must hold a transaction whole. */
  boolean isTransactionLong(long offset) {
    return offset - propagation.transactionStart() > TRANSACTION_BYTES;
  }

  /** The most output that the next record will hold. */
  long pendingBytes() {
    long bytes = 0;
    for (int i = 0; i < pending.size(); i++) {
      bytes += pending.get(i).unrecordedBytes();
    }
    return bytes;
  }

  /** Where to encode an operation, which the next {@link #flush} writes. */
  ByteQueue operation() {
    if (record.isEmpty()) {
      record.append(PREFIX, 0, PREFIX.length);
      relay = null;
    }
    return record;
  }

  /** The same for an operation that concerns one relay. */
  ByteQueue operation(String relayId) {
    ByteQueue out = operation();
    if (!relayId.equals(relay)) {
      relay = relayId;
      ReplyTable.relay(out, relayId);
    }
    return out;
  }

  /** Writes what is pending, and closes the transaction if one is open. */
  void flush() {
    for (int i = 0; i < pending.size(); i++) {
      RelayedConnection connection = pending.get(i);
      connection.awaitsRecord = false;
      connection.record(operation(connection.relayId()));
      if (record.size() >= RECORD_BYTES) {
        write();
      }
    }
    pending.clear();
    write();
    propagation.closeBatch();
  }

  /** Drops the operations that wait for the next record: this node may no longer write one. */
  void discard() {
    record.restartAt(0);
  }

  /** Writes the operations at once, even in the middle of a command. */
  void write() {
    if (record.isEmpty()) {
      return;
    }
    table.apply(record.array(), PREFIX.length, record.size() - PREFIX.length, true);
    command.add(PING, 0, PING.length);
    command.add(record.array(), 0, record.size());
    propagation.record(command);
    command.clear();
    record.restartAt(0);
  }
}
