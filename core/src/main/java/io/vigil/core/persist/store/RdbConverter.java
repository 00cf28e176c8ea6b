package io.vigil.core.persist.store;

import io.vigil.core.persist.rdb.FieldTtlFormat;
import io.vigil.core.persist.rdb.RdbEncoder;
import io.vigil.core.persist.rdb.RdbEntry;
import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.persist.rdb.RdbFormat;
import io.vigil.core.persist.rdb.RdbValue;
import io.vigil.core.persist.rdb.RdbVisitor;
import io.vigil.core.persist.rdb.RdbWriter;
import io.vigil.core.type.PackedElements;
import io.vigil.core.type.stream.StreamConverter;
import io.vigil.core.type.stream.StreamPart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Rewrites RDB entries for a target, one value at a time. Collections are written element by
 * element, which every version reads.
 */
public final class RdbConverter implements RdbVisitor {
  private static final long EARLIEST_EXPIRY_MS = 1;

  /** Redis rejects a file with a later field expiry time, which Valkey allows. */
  private static final long LATEST_REDIS_EXPIRY_MS = (1L << 48) - 1;

  private final RdbWriter writer;
  private final RdbTarget target;
  private final Consumer<String> unsupported;
  private final RdbEncoder body = new RdbEncoder(true);
  private RdbEntry entry;
  private int type;
  private int rdbType;
  private long count;
  private StreamConverter stream;
  private FieldTtlFormat ttls;
  private long fieldExpiryMs = FieldTtlFormat.NO_TTL;
  private boolean inField;
  private boolean droppedTtl;

  /** {@code unsupported} receives a description of each item that is left out. */
  public RdbConverter(RdbWriter writer, RdbTarget target, Consumer<String> unsupported) {
    this.writer = writer;
    this.target = target;
    this.unsupported = unsupported;
  }

  @Override
  public void library(byte[] source) {
    if (target.hasFunctions()) {
      write(() -> writer.library(source));
    } else {
      String header = new String(source, StandardCharsets.UTF_8).lines().findFirst().orElse("");
      unsupported.accept("the function library '" + header + "'");
    }
  }

  @Override
  public void database(int index) {
    write(() -> writer.database(index, 0, 0));
  }

  @Override
  public void entry(RdbEntry next) throws RdbException {
    entry = next;
    switch (entry.value()) {
      case RdbValue.Text text -> {
        key(RdbFormat.TYPE_STRING).string(text.array(), text.offset(), text.length());
        write(writer::entryDone);
      }
      case RdbValue.Packed packed -> {
        begin(packed.type());
        PackedElements.tell(packed, this);
        elementsEnd();
      }
      case RdbValue.Elements elements -> begin(elements.type());
    }
  }

  private void begin(int sourceType) {
    body.clear();
    count = 0;
    droppedTtl = false;
    type = ValueTypes.plainType(sourceType);
    boolean hasTtls =
        type == RdbFormat.TYPE_HASH && sourceType >= RdbFormat.TYPE_HASH_DEADLINES_EARLY;
    ttls = hasTtls ? writer.fieldTtls() : FieldTtlFormat.NONE;
    rdbType =
        switch (type) {
          case RdbFormat.TYPE_HASH -> ttls.hashType();
          case RdbFormat.TYPE_STREAM -> Math.min(sourceType, target.streamType());
          default -> type;
        };
    stream = type == RdbFormat.TYPE_STREAM ? new StreamConverter(body, rdbType) : null;
  }

  @Override
  public void fieldDeadline(long expiryMs) {
    if (ttls == FieldTtlFormat.NONE
        || (ttls == FieldTtlFormat.REDIS && expiryMs > LATEST_REDIS_EXPIRY_MS)) {
      droppedTtl = true;
    } else {
      fieldExpiryMs = Math.max(EARLIEST_EXPIRY_MS, expiryMs);
    }
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    inField = type == RdbFormat.TYPE_HASH && !inField;
    if (inField) {
      ttls.beforeField(body, EARLIEST_EXPIRY_MS, fieldExpiryMs);
    }
    body.string(array, offset, length);
    if (!inField) {
      ttls.afterValue(body, fieldExpiryMs);
      fieldExpiryMs = FieldTtlFormat.NO_TTL;
      count++;
    }
  }

  @Override
  public void score(double score) {
    body.binaryDouble(score);
  }

  @Override
  public void node(int nodeType, byte[] array, int offset, int length) throws RdbException {
    PackedElements.tellNode(nodeType, array, offset, length, this);
  }

  @Override
  public void stream(StreamPart part) {
    count += part instanceof StreamPart.Node ? 1 : 0;
    stream.add(part);
  }

  @Override
  public void arrayNext(long index) {
    body.length(index == 0 ? 0 : 1);
    if (index != 0) {
      body.length(index - 1);
    }
  }

  @Override
  public void arrayElement(long index, byte[] array, int offset, int length) {
    body.length(index);
    body.arrayElement(array, offset, length);
    count++;
  }

  @Override
  public void elementsEnd() {
    if (type == RdbFormat.TYPE_ARRAY && !target.hasArrays()) {
      report("the array");
      return;
    }
    if (droppedTtl) {
      report("the field TTLs of the hash");
    }
    if (stream != null) {
      stream.finish();
    }
    RdbEncoder out = key(rdbType);
    ttls.header(out, EARLIEST_EXPIRY_MS, count);
    int pieceBytes = 1 << 16;
    for (int at = 0; at < body.size(); at += pieceBytes) {
      out.raw(body.array(), at, Math.min(pieceBytes, body.size() - at));
      write(writer::entryDone);
    }
  }

  private RdbEncoder key(int valueType) {
    RdbEncoder out = writer.entry();
    out.metadata(entry.deadlineMs(), entry.idleSeconds(), entry.frequency());
    out.octet(valueType);
    out.string(entry.keyArray(), entry.keyOffset(), entry.keyLength());
    return out;
  }

  private void report(String what) {
    String key = new String(entry.key(), StandardCharsets.UTF_8);
    unsupported.accept(what + " '" + key + "' in database " + entry.database());
  }

  private interface Write {
    void run() throws IOException;
  }

  private static void write(Write write) {
    try {
      write.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
