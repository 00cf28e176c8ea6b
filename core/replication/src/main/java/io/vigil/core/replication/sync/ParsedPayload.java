package io.vigil.core.replication.sync;

import io.vigil.core.env.Entropy;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import java.util.Arrays;

/** Loads a payload as it arrives. */
final class ParsedPayload extends PayloadReceiver {
  private final boolean sameHistory;
  private final byte[] markSeen = new byte[Entropy.ID_LENGTH];
  private int markLength;
  private DataSet.Loading loading;
  private PayloadVisitor visitor;
  private RdbReader reader;

  ParsedPayload(
      SyncTarget side,
      SyncSource link,
      long length,
      String endMark,
      String id,
      boolean sameHistory) {
    super(side, link, length, endMark, id);
    this.sameHistory = sameHistory;
  }

  @Override
  public void start() {
    store.persistence().cancel();
    store.log().notice("MASTER <-> REPLICA sync: Loading DB in memory");
    store.loading().begin(totalBytes(), sameHistory);
    loading = store.data().loadBeside();
    visitor = new PayloadVisitor(loading, store.log(), store.env().clock().wallMs());
    reader = store.persistence().reader(visitor, store.persistence().settings().rdbChecksum.get());
    if (length == 0) {
      failed(
          "Failed trying to load the MASTER synchronization DB from socket",
          new RdbException(RdbException.Kind.TRUNCATED, 0, "an empty payload"));
    }
  }

  @Override
  public int take(byte[] buffer, int offset, int count) {
    int wanted = length < 0 ? count : (int) Math.min(count, length - receivedBytes);
    int used = wanted;
    try {
      if (!reader.isDone()) {
        long startNanos = store.env().clock().monotonicNanos();
        reader.feed(buffer, offset, wanted);
        store.loading().stepped(startNanos);
        used = wanted - reader.surplusBytes();
      } else {
        used = 0;
      }
      receivedBytes += used;
      store.loading().progress(receivedBytes);
      if (reader.isDone()) {
        used += atEnd(buffer, offset + used, wanted - used);
      } else if (length >= 0 && receivedBytes == length) {
        reader.end();
      }
    } catch (RdbException e) {
      if (e.kind() == RdbException.Kind.NO_ROOM && !store.data().isEmpty()) {
        side.noRoomForBoth();
      }
      failed("Failed trying to load the MASTER synchronization DB from socket", e);
    }
    return used;
  }

  /**
   * After the last byte of the RDB: compares the mark, then swaps. Answers how many bytes were the
   * mark's.
   */
  private int atEnd(byte[] buffer, int offset, int count) throws RdbException {
    int part = 0;
    if (endMark != null) {
      part = Math.min(count, Entropy.ID_LENGTH - markLength);
      System.arraycopy(buffer, offset, markSeen, markLength, part);
      markLength += part;
      if (markLength < Entropy.ID_LENGTH) {
        return part;
      }
      if (!Arrays.equals(markSeen, endMark)) {
        throw new RdbException(
            RdbException.Kind.CORRUPT, reader.offset(), "Replication stream EOF marker is broken");
      }
    } else if (receivedBytes != length) {
      throw new RdbException(
          RdbException.Kind.CORRUPT,
          receivedBytes,
          "the RDB ends after " + receivedBytes + " of " + length + " bytes");
    }
    if (side.refuses(id, visitor.facts().keysLoaded(), visitor.hasIndexes())) {
      link.payloadRefused();
      return part;
    }
    link.payloadReceived();
    side.whenKept(() -> side.whenNoScriptRuns(this::swap));
    return part;
  }

  private void swap() {
    if (loading == null) {
      return;
    }
    store.log().notice("MASTER <-> REPLICA sync: Swapping active DB with loaded DB");
    side.commit(loading);
    loading = null;
    store.log().notice("MASTER <-> REPLICA sync: Discarding old DB in background");
    visitor.report(store.persistence().state());
    store.loading().end();
    link.payloadLoaded(visitor.facts());
  }

  @Override
  public void reportLoss(String reason) {
    store
        .log()
        .warning(
            "Internal error in RDB reading offset "
                + reader.offset()
                + " -> Unexpected EOF reading RDB file: "
                + reason);
  }

  @Override
  public void abandon() {
    if (loading != null) {
      loading.discard();
      loading = null;
      store.loading().end();
      store.log().notice("MASTER <-> REPLICA sync: Discarding temporary DB in background");
    }
  }
}
