package io.vigil.core.replication.verify;

import io.vigil.core.base.Ascii;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The fingerprint of one key or function library, as a node lists it.
 *
 * @param id the hash of the database and the whole name
 * @param database {@link #FUNCTIONS} for a library
 * @param name at most {@link #NAME_BYTES}, one character per byte
 * @param expiryMs -1 for none
 */
public record KeyPrint(long id, int database, String name, String type, long expiryMs, long value) {
  public static final int FUNCTIONS = -1;
  public static final int NAME_BYTES = 1024;

  /** The encoded size without the name and type. */
  static final int FIXED_BYTES = 32;

  /** Keys are summed in buckets, so that equal data need not be listed. */
  public static final int BUCKETS = 1 << 16;

  public static int bucketOf(long id) {
    return (int) (id & BUCKETS - 1);
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + name.length() + type.length());
    out.putLong(id).putInt(database);
    out.putShort((short) name.length()).put(name.getBytes(StandardCharsets.ISO_8859_1));
    out.putShort((short) type.length()).put(Ascii.bytes(type));
    return out.putLong(expiryMs).putLong(value).array();
  }

  /** Decodes a node's listing. */
  public static List<KeyPrint> decode(byte[] listing) {
    List<KeyPrint> keys = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(listing); in.hasRemaining(); ) {
      keys.add(
          new KeyPrint(in.getLong(), in.getInt(), text(in), text(in), in.getLong(), in.getLong()));
    }
    return keys;
  }

  private static String text(ByteBuffer in) {
    byte[] bytes = new byte[in.getShort()];
    in.get(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
