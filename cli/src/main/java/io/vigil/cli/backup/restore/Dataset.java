package io.vigil.cli.backup.restore;

import io.vigil.core.rdb.RdbFormat;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The restored keys, in a scratch file, and the function libraries. */
public final class Dataset implements Closeable {
  /** A DUMP payload ends with its RDB version and a checksum. */
  static final int FOOTER_BYTES = 10;

  /** The type, and the length-encoded id of the module. */
  private static final int MODULE_HEAD_BYTES = 10;

  /** {@code expiryMs} is -1 for none; {@code payload} is what DUMP returns. */
  record Entry(int database, byte[] key, long expiryMs, byte[] payload) {
    int version() {
      return payload[payload.length - FOOTER_BYTES] & 0xff;
    }
  }

  interface Sink {
    void accept(Entry entry) throws IOException;
  }

  private final Path file;
  private final DataOutputStream out;
  private final Map<String, byte[]> libraries = new TreeMap<>();
  private final Map<String, Entry> samples = new TreeMap<>();
  private long keys;
  private long bytes;
  private int lastDatabase;

  Dataset(Path file) throws IOException {
    this.file = file;
    out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
  }

  void add(Entry entry) throws IOException {
    out.writeInt(entry.database);
    out.writeInt(entry.key.length);
    out.write(entry.key);
    out.writeLong(entry.expiryMs);
    out.writeInt(entry.payload.length);
    out.write(entry.payload);
    keys++;
    bytes += entry.key.length + entry.payload.length - FOOTER_BYTES;
    lastDatabase = Math.max(lastDatabase, entry.database);
    int head = entry.payload[0] == RdbFormat.TYPE_MODULE_2 ? MODULE_HEAD_BYTES : 1;
    samples.merge(
        entry.version() + ":" + HexFormat.of().formatHex(entry.payload, 0, head),
        entry,
        (one, other) -> one.payload.length <= other.payload.length ? one : other);
  }

  /** Every shard has the same libraries, or should: the first of each name is kept. */
  void addLibrary(byte[] source) {
    String header = new String(source, StandardCharsets.ISO_8859_1).split("\n", 2)[0];
    libraries.putIfAbsent(header.replaceFirst("(?i).*name=(\\S+).*\\s*", "$1"), source);
  }

  void forEach(Sink sink) throws IOException {
    out.flush();
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      for (long i = 0; i < keys; i++) {
        sink.accept(new Entry(in.readInt(), bytes(in), in.readLong(), bytes(in)));
      }
    }
  }

  private static byte[] bytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  public long keys() {
    return keys;
  }

  /** Less than any server needs for them. */
  long bytes() {
    return bytes;
  }

  int lastDatabase() {
    return lastDatabase;
  }

  public List<byte[]> libraries() {
    return new ArrayList<>(libraries.values());
  }

  /** The smallest value of each type and encoding. */
  Collection<Entry> samples() {
    return samples.values();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
