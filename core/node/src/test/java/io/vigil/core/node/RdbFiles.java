package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Latin1;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.util.Collections;
import java.util.Map;

/** Small RDB files as any server might have written them, with one character per byte. */
public final class RdbFiles {
  private static final int PLAIN_LIST = 1;

  /** Writes what lies between a file's signature and its end. */
  public interface Content {
    void writeTo(RdbWriter writer) throws Exception;
  }

  private RdbFiles() {}

  public static String of(Content content) {
    return of(RdbFormat.WRITTEN_VERSION, content);
  }

  public static String of(int version, Content content) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(file::write, false, true, version);
    try {
      writer.begin(Map.of());
      content.writeTo(writer);
      writer.finish();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    return file.toString(ISO_8859_1);
  }

  /** A file in which "key" has this value. */
  public static String withKey(String value) {
    return of(writer -> string(writer, "key", value));
  }

  public static String withKey(String value, Position position) {
    return of(
        writer -> {
          writer.aux(Position.RDB_FIELD, position.encode());
          writer.aux(Position.RDB_VIEW_FIELD, position.view());
          string(writer, "key", value);
        });
  }

  public static void string(RdbWriter writer, String key, String value) {
    writer.entry().octet(RdbFormat.TYPE_STRING);
    writer.entry().string(key);
    writer.entry().string(value);
  }

  public static void list(RdbWriter writer, String key, int count, String element) {
    writer.entry().octet(PLAIN_LIST);
    writer.entry().string(key);
    writer.entry().length(count);
    Collections.nCopies(count, element).forEach(writer.entry()::string);
  }

  /** Reads in pieces, as from a socket. */
  public static void read(String file, RdbVisitor visitor) throws RdbException {
    RdbReader reader = new RdbReader(BuiltinTypes.ALL, visitor, 16, true);
    byte[] bytes = Latin1.bytes(file);
    for (int at = 0; at < bytes.length; at += 16_384) {
      reader.feed(bytes, at, Math.min(16_384, bytes.length - at));
    }
    reader.end();
  }
}
