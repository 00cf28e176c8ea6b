package io.vigil.backup.importer;

import io.vigil.backup.restore.Transfer;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.persist.store.PartsWriter;
import io.vigil.core.persist.store.RestoreBatchCommand;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.ValueConverter;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes an image's keys to the target. Expired ones go too, since the stream may renew them. */
final class Copier implements RdbVisitor, ValueVisitor {
  /** Well below the lowest {@code proto-max-bulk-len}. */
  private static final int PART_BYTES = 256 << 10;

  private static final int BATCH_BYTES = 16 << 10;
  private static final int LAST_TYPE_OF_REDIS_7_0 = 19;

  private static final byte[] SET = Ascii.bytes("SET");
  private static final byte[] PXAT = Ascii.bytes("PXAT");
  private static final byte[] RESTORE = Ascii.bytes("RESTORE");
  private static final byte[] ABSTTL = Ascii.bytes("ABSTTL");
  private static final byte[] REPLACE = Ascii.bytes("REPLACE");

  private final Image image;
  private final TargetWriter out;
  private final RdbEncoder payload = new RdbEncoder(false);
  private final Batch strings = new Batch("MSET");

  /** For all other small values; null if the target lacks the command. */
  private final Batch values;

  /** A hash without its template, which is elsewhere in the file; null for any other value. */
  private ValueConverter plainHash;

  private final RdbEncoder fields = new RdbEncoder(false);
  private int database;
  private RdbEntry current;
  private byte[] key;

  /** Where the bytes of a serialized value come from. */
  private interface Bytes {
    byte[] read(long from, int length) throws IOException;
  }

  /** Keys and values for one command. */
  private final class Batch {
    private final List<byte[]> command = new ArrayList<>();
    private int size;

    Batch(String name) {
      command.add(Ascii.bytes(name));
    }

    void add(byte[] value) {
      command.add(key);
      command.add(value);
      size += key.length + value.length;
      if (size >= BATCH_BYTES) {
        flush();
      }
    }

    void flush() {
      if (command.size() > 1) {
        send(command);
        command.subList(1, command.size()).clear();
        size = 0;
      }
    }
  }

  private Copier(Image image, Target target) throws IOException {
    this.image = image;
    out = target.writer;
    values = target.takesBatches() ? new Batch("RESTORE-BATCH") : null;
  }

  static void copy(Image image, Target target, Report report) throws IOException {
    Copier copier = new Copier(image, target);
    image.read(copier, false, report);
    try {
      copier.flushBatches();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public void database(int index) {
    flushBatches();
    database = index;
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    current = entry;
    key = entry.key();
    plainHash = null;
    if (RdbFormat.isTemplateHash(entry.type())) {
      fields.clear();
      plainHash =
          BuiltinTypes.ALL
              .of(entry.type(), entry.value())
              .converter(fields, entry.type(), RdbFormat.WRITTEN_VERSION);
      return plainHash;
    }
    if (!(entry.value() instanceof RdbValue.Text text)) {
      return entry.type() == RdbFormat.TYPE_STRING ? this : SKIP;
    }
    if (text.length() > PART_BYTES) {
      element(text.array(), text.offset(), text.length());
      sendExpiry();
      return SKIP;
    }
    byte[] value = Arrays.copyOfRange(text.array(), text.offset(), text.offset() + text.length());
    if (entry.deadlineMs() == RdbEntry.NONE) {
      strings.add(value);
    } else if (values == null) {
      send(List.of(SET, key, value, PXAT, expiry()));
    } else {
      payload.clear();
      payload.octet(RdbFormat.TYPE_STRING);
      payload.string(value, 0, value.length);
      restore(RdbFormat.WRITTEN_VERSION);
    }
    return SKIP;
  }

  private void restore(int version) {
    byte[] dump = DumpPayload.of(payload, version);
    if (values != null && dump.length < BATCH_BYTES) {
      values.add(RestoreBatchCommand.entry(dump, Math.max(0, current.deadlineMs())));
    } else {
      send(List.of(RESTORE, key, expiry(), dump, ABSTTL, REPLACE));
    }
  }

  private void flushBatches() {
    strings.flush();
    if (values != null) {
      values.flush();
    }
  }

  /** A part of a long string. */
  @Override
  public void element(byte[] array, int offset, int length) {
    for (int at = offset, end = offset + length; at < end; at += PART_BYTES) {
      send(
          List.of(
              Ascii.bytes("APPEND"),
              key,
              Arrays.copyOfRange(array, at, Math.min(end, at + PART_BYTES))));
    }
  }

  @Override
  public void elementsEnd() {
    if (current.type() == RdbFormat.TYPE_STRING) {
      sendExpiry();
    } else if (plainHash == null) {
      sendValue(current.type(), image::bytes, current.valueOffset(), image.position());
    } else {
      RdbEncoder hash = new RdbEncoder(false);
      plainHash.header(hash);
      hash.raw(fields.array(), 0, fields.size());
      Bytes bytes =
          (from, length) -> Arrays.copyOfRange(hash.array(), (int) from, (int) from + length);
      sendValue(plainHash.rdbType, bytes, 0, hash.size());
    }
  }

  private void sendValue(int type, Bytes bytes, long from, long end) {
    // The target would encode a payload of a newer version again, and without links to other keys.
    int version =
        type <= LAST_TYPE_OF_REDIS_7_0
            ? RdbFormat.WRITTEN_VERSION
            : RdbFormat.isValkey(image.version())
                ? RdbFormat.VALKEY_VERSION
                : Math.min(image.version(), RdbFormat.ALL_TYPES_VERSION);
    try {
      if (end - from <= PART_BYTES) {
        payload.clear();
        payload.octet(type);
        payload.raw(bytes.read(from, (int) (end - from)), 0, (int) (end - from));
        restore(version);
      } else {
        sendParts(version, type, bytes, from, end);
        sendExpiry();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stores an RDB file with this one value in temporary keys, and joins them. */
  private void sendParts(int version, int type, Bytes bytes, long from, long end)
      throws IOException {
    int slot = KeySlot.of(key, 0, key.length);
    String tag = "{" + Transfer.unusedKey(each -> each == slot) + "}";
    PartsWriter parts =
        new PartsWriter(
            version, type, PART_BYTES, index -> Ascii.bytes(tag + index), List.of(), this::send);
    send(List.of(Ascii.bytes("DEL"), key));
    for (long at = from; at < end; at += PART_BYTES) {
      int length = (int) Math.min(PART_BYTES, end - at);
      parts.write(bytes.read(at, length), 0, length);
    }
    parts.finish(key);
  }

  private byte[] expiry() {
    return Numbers.longBytes(Math.max(0, current.deadlineMs()));
  }

  private void sendExpiry() {
    if (current.deadlineMs() != RdbEntry.NONE) {
      send(List.of(Ascii.bytes("PEXPIREAT"), key, expiry()));
    }
  }

  private void send(List<byte[]> command) {
    try {
      out.send(database, command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
