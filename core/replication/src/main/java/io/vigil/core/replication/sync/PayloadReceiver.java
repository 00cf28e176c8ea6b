package io.vigil.core.replication.sync;

import io.vigil.core.rdb.RdbException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Takes the payload of a full synchronisation from the link. Two ways: {@link FilePayload} writes
 * it to disk first and loads it from there; {@link ParsedPayload} loads it as it arrives. Either
 * puts the new data together beside the old.
 *
 * <p>The end is known by length, or by a mark of 40 bytes that the primary announced and sends
 * last.
 */
public abstract class PayloadReceiver {
  final SyncTarget side;
  final SyncTarget.Store store;
  final SyncSource link;

  /** Bytes announced; -1 when the end is marked. */
  final long length;

  /** The mark at the end, or null. */
  final byte[] endMark;

  /** The history that the data belong to. */
  final String id;

  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  long receivedBytes;

  PayloadReceiver(SyncTarget side, SyncSource link, long length, String endMark, String id) {
    this.id = id;
    this.side = side;
    this.store = side.store();
    this.link = link;
    this.length = length;
    this.endMark = endMark == null ? null : endMark.getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * @param id the history that the payload belongs to
   * @param toParser whether it is loaded as it arrives
   * @param sameHistory whether clients may then read the old data meanwhile
   */
  public static PayloadReceiver create(
      SyncTarget side,
      SyncSource link,
      long length,
      String endMark,
      String id,
      boolean toParser,
      boolean sameHistory) {
    SyncTarget.Store store = side.store();
    String where = toParser ? "to parser" : "to disk";
    if (endMark != null) {
      store
          .log()
          .notice("MASTER <-> REPLICA sync: receiving streamed RDB from master with EOF " + where);
    } else {
      store
          .log()
          .notice("MASTER <-> REPLICA sync: receiving " + length + " bytes from master " + where);
    }
    if (!toParser) {
      return new FilePayload(side, link, length, endMark, id);
    }
    return new ParsedPayload(side, link, length, endMark, id, sameHistory);
  }

  public abstract void start();

  /** Takes bytes; answers how many of them belong to the payload. */
  public abstract int take(byte[] buffer, int offset, int count);

  /** Bytes that came after the payload: they are applied once it is loaded. */
  public final void keep(byte[] buffer, int offset, int count) {
    kept.write(buffer, offset, count);
  }

  public final byte[] takeKept() {
    byte[] bytes = kept.toByteArray();
    kept.reset();
    return bytes;
  }

  /** Within {@link SyncSource#payloadLoaded}: the fsynced file of this payload, or null. */
  public String file() {
    return null;
  }

  /** True once the old data are gone, before the new ones are loaded. */
  public boolean isAllThereIs() {
    return false;
  }

  /** Says that the link has ended before the payload was loaded; {@link #abandon} follows. */
  public void reportLoss(String reason) {
    store.log().warning("I/O error trying to sync with MASTER: " + reason);
  }

  /** The link is gone: forgets everything, the file included. */
  public abstract void abandon();

  public final long receivedBytes() {
    return receivedBytes;
  }

  public final long totalBytes() {
    return Math.max(0, length);
  }

  final void failed(String what, Exception failure) {
    store.log().warning(what + ": " + failure.getMessage());
    link.payloadFailed(
        failure instanceof RdbException || failure instanceof IOException
            ? failure
            : new IOException(failure));
  }
}
