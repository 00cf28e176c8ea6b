package io.vigil.backup.importer;

import io.vigil.backup.restore.Transfer;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes an image's keys to the target. Expired ones go too, since the stream may renew them. */
final class Copier implements RdbVisitor, ValueVisitor {
  /** Well below the lowest {@code proto-max-bulk-len}. */
  private static final int PART_BYTES = 256 << 10;

  private static final int MSET_BYTES = 16 << 10;
  private static final int LAST_TYPE_OF_REDIS_7_0 = 19;
  private static final byte[] MSET = bytes("MSET");
  private static final byte[] SET = bytes("SET");
  private static final byte[] PXAT = bytes("PXAT");
  private static final byte[] RESTORE = bytes("RESTORE");
  private static final byte[] ABSTTL = bytes("ABSTTL");
  private static final byte[] REPLACE = bytes("REPLACE");

  private final Image image;
  private final TargetWriter out;
  private final RdbEncoder payload = new RdbEncoder(false);
  private final List<byte[]> pairs = new ArrayList<>();
  private int pairBytes;
  private int database;
  private RdbEntry current;
  private byte[] key;

  private Copier(Image image, TargetWriter out) {
    this.image = image;
    this.out = out;
  }

  static void copy(Image image, TargetWriter out, Report report) throws IOException {
    Copier copier = new Copier(image, out);
    image.read(copier, false, report);
    if (!copier.pairs.isEmpty()) {
      out.send(copier.database, copier.pairs);
    }
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public void database(int index) {
    sendPairs();
    database = index;
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    current = entry;
    key = entry.key();
    if (!(entry.value() instanceof RdbValue.Text text)) {
      return entry.type() == RdbFormat.TYPE_STRING ? this : SKIP;
    }
    if (text.length() > PART_BYTES) {
      element(text.array(), text.offset(), text.length());
      sendExpiry();
      return SKIP;
    }
    byte[] value = Arrays.copyOfRange(text.array(), text.offset(), text.offset() + text.length());
    if (entry.deadlineMs() != RdbEntry.NONE) {
      send(List.of(SET, key, value, PXAT, expiry()));
      return SKIP;
    }
    if (pairs.isEmpty()) {
      pairs.add(MSET);
    }
    pairs.add(key);
    pairs.add(value);
    pairBytes += key.length + value.length;
    if (pairBytes >= MSET_BYTES) {
      sendPairs();
    }
    return SKIP;
  }

  private void sendPairs() {
    if (!pairs.isEmpty()) {
      send(pairs);
      pairs.clear();
      pairBytes = 0;
    }
  }

  /** A part of a long string. */
  @Override
  public void element(byte[] array, int offset, int length) {
    for (int at = offset, end = offset + length; at < end; at += PART_BYTES) {
      send(
          List.of(
              bytes("APPEND"), key, Arrays.copyOfRange(array, at, Math.min(end, at + PART_BYTES))));
    }
  }

  @Override
  public void elementsEnd() {
    long length = image.position() - current.valueOffset();
    // The target would encode a payload of a newer version again, and without links to other keys.
    int version =
        current.type() <= LAST_TYPE_OF_REDIS_7_0 ? RdbFormat.WRITTEN_VERSION : image.version();
    payload.clear();
    if (current.type() == RdbFormat.TYPE_STRING) {
      sendExpiry();
    } else if (length <= PART_BYTES) {
      payload.octet(current.type());
      addToPayload(current.valueOffset(), (int) length);
      send(List.of(RESTORE, key, expiry(), DumpPayload.of(payload, version), ABSTTL, REPLACE));
    } else {
      sendParts(version, current.valueOffset(), image.position());
      sendExpiry();
    }
  }

  /** Stores an RDB file with this one value in temporary keys, and joins them. */
  private void sendParts(int version, long from, long end) {
    int slot = KeySlot.of(key, 0, key.length);
    String tag = "{" + Transfer.unusedKey(each -> each == slot) + "}";
    List<byte[]> join = new ArrayList<>(List.of(bytes("RESTORE-PARTS"), key));
    List<byte[]> delete = new ArrayList<>(List.of(bytes("DEL")));
    payload.signature(version);
    payload.octet(current.type());
    payload.string("");
    for (long at = from; at < end; at += PART_BYTES) {
      addToPayload(at, (int) Math.min(PART_BYTES, end - at));
      if (at + PART_BYTES >= end) {
        payload.endWithoutChecksum();
      }
      byte[] part = bytes(tag + delete.size());
      send(List.of(SET, part, Arrays.copyOf(payload.array(), payload.size())));
      payload.clear();
      join.add(part);
      delete.add(part);
    }
    send(List.of(bytes("DEL"), key));
    send(join);
    send(delete);
  }

  private void addToPayload(long from, int length) {
    try {
      payload.raw(image.bytes(from, length), 0, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] expiry() {
    return Numbers.longBytes(Math.max(0, current.deadlineMs()));
  }

  private void sendExpiry() {
    if (current.deadlineMs() != RdbEntry.NONE) {
      send(List.of(bytes("PEXPIREAT"), key, expiry()));
    }
  }

  private void send(List<byte[]> command) {
    try {
      out.send(database, command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] bytes(String text) {
    return Ascii.bytes(text);
  }
}
