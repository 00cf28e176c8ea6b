package io.vigil.core.execution;

import io.vigil.core.base.Latin1;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Expiry;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ValueType;
import java.util.HexFormat;
import java.util.List;

/**
 * What an event's entry says of a value that is gone.
 *
 * @param type of the key; null for a field of a hash
 * @param value null if it is omitted
 * @param omitted why, or null
 */
record RemovedValue(String type, byte[] value, String omitted) {
  static final int MAX_BYTES = 16 * 1024;

  /** Of a key that goes because it has lost its last element. */
  static final RemovedValue EMPTY = new RemovedValue(null, null, "empty");

  /** A value waits for the end of its command, and is then copied for replicas and files. */
  static final int COPIES = 4;

  /** The least that a field takes in JSON: four quotes, a colon and a comma. */
  private static final int FIELD_BYTES = 6;

  static RemovedValue ofKey(Database database, long record, long roomBytes) {
    ValueType type = database.type(record);
    String name = type.redisName();
    if (type == ValueType.STRING) {
      String omitted = obstacle(database.strings().length(record), roomBytes);
      return new RemovedValue(
          name, omitted == null ? database.strings().bytes(record) : null, omitted);
    }
    if (!(database.collections(type) instanceof Expiry.Fields hash)) {
      return new RemovedValue(name, null, "type");
    }
    long[] least = {FIELD_BYTES * database.collections(type).count(record)};
    if (least[0] <= MAX_BYTES) {
      hash.forEachField(record, (field, value) -> least[0] += field.length() + value.length());
    }
    byte[] json = least[0] <= MAX_BYTES ? json(hash, record) : null;
    String omitted = obstacle(json == null ? least[0] : json.length, roomBytes);
    return new RemovedValue(name, omitted == null ? json : null, omitted);
  }

  static RemovedValue ofField(Item value, long roomBytes) {
    String omitted = obstacle(value.length(), roomBytes);
    return new RemovedValue(null, omitted == null ? value.bytes() : null, omitted);
  }

  private static String obstacle(long bytes, long roomBytes) {
    if (bytes > MAX_BYTES) {
      return "too-large";
    }
    return COPIES * bytes > roomBytes ? "no-memory" : null;
  }

  private static byte[] json(Expiry.Fields hash, long record) {
    StringBuilder out = new StringBuilder("{");
    hash.forEachField(
        record,
        (field, value) -> {
          quote(out.length() > 1 ? out.append(',') : out, field);
          quote(out.append(':'), value);
        });
    return Latin1.bytes(out.append('}').toString());
  }

  /** Unlike in {@code JsonObject}, bytes above ASCII stay, so that binary values lose nothing. */
  private static void quote(StringBuilder out, Item item) {
    out.append('"');
    for (byte each : item.bytes()) {
      char c = (char) (each & 0xff);
      if (c < ' ') {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        out.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    out.append('"');
  }

  long heapBytes() {
    return value == null ? 0 : (long) COPIES * value.length;
  }

  /** Adds its fields to an entry. */
  void addTo(List<byte[]> entry) {
    if (type != null) {
      entry.add(Latin1.bytes("type"));
      entry.add(Latin1.bytes(type));
    }
    entry.add(Latin1.bytes(value == null ? "omitted" : "value"));
    entry.add(value == null ? Latin1.bytes(omitted) : value);
  }
}
