package io.vigil.backup.restore;

import static io.vigil.backup.restore.LargeValue.bytes;

import io.vigil.admin.discovery.Primary;
import io.vigil.core.base.KeySlot;
import io.vigil.core.memory.Pages;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.shared.SharedValues;
import io.vigil.server.ScratchNode;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The restored keys, in scratch files, with the function libraries and the shared state. */
public final class Dataset implements Closeable {
  /** A DUMP payload ends with its RDB version and a checksum. */
  static final int FOOTER_BYTES = 10;

  /** The type, and the length-encoded id of the module. */
  static final int HEAD_BYTES = 10;

  /**
   * @param expiryMs -1 for none
   * @param memoryBytes what MEMORY USAGE said after the replay
   * @param payload what DUMP returns; of a large value only the first {@link #HEAD_BYTES}
   * @param file null, or the type and value of a large one
   * @param notes the contents of its {@link io.vigil.core.rdb.ValueNote}s
   */
  record Entry(
      int database,
      byte[] key,
      long expiryMs,
      long memoryBytes,
      byte[] payload,
      ValueFile file,
      List<byte[]> notes) {
    Entry with(byte[] newPayload, ValueFile newFile, List<byte[]> newNotes) {
      return new Entry(database, key, expiryMs, memoryBytes, newPayload, newFile, newNotes);
    }

    boolean isLarge() {
      return file != null;
    }

    boolean isCollection() {
      return payload[0] != RdbFormat.TYPE_STRING && payload[0] != RdbFormat.TYPE_MODULE_2;
    }

    int slot() {
      return KeySlot.of(key, 0, key.length);
    }

    int version() {
      return isLarge() ? file.version : payload[payload.length - FOOTER_BYTES] & 0xff;
    }

    /** Its type, encoding and RDB version. */
    String kind() {
      int head = payload[0] == RdbFormat.TYPE_MODULE_2 ? HEAD_BYTES : 1;
      return version() + ":" + HexFormat.of().formatHex(payload, 0, head);
    }

    long serializedBytes() {
      return isLarge() ? file.bytes : payload.length - FOOTER_BYTES;
    }

    /** The command that creates it under a name, with another expiry time. */
    List<byte[]> restore(byte[] name, long atMs) throws IOException {
      byte[] whole = payload;
      if (isLarge()) {
        RdbEncoder encoder = new RdbEncoder(false);
        encoder.raw(Files.readAllBytes(file.path), 0, Math.toIntExact(file.bytes));
        whole = DumpPayload.of(encoder, file.version);
      }
      byte[] ttl = bytes(Math.max(0, atMs));
      return List.of(bytes("RESTORE"), name, ttl, whole, bytes("REPLACE"), bytes("ABSTTL"));
    }

    /** Writes its type, a name and its value. */
    void writeTo(RdbWriter writer, byte[] name) throws IOException {
      writer.entry().octet(payload[0] & 0xff);
      writer.entry().string(name, 0, name.length);
      if (!isLarge()) {
        writer.entry().raw(payload, 1, payload.length - 1 - FOOTER_BYTES);
        writer.entryDone();
        return;
      }
      try (InputStream in = Files.newInputStream(file.path)) {
        in.skipNBytes(1);
        byte[] buffer = new byte[32 << 10];
        for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
          writer.entry().raw(buffer, 0, length);
          writer.flush();
        }
      }
    }

    @Override
    public String toString() {
      return "the key '" + new String(key, StandardCharsets.UTF_8) + "'";
    }
  }

  record ValueFile(Path path, long bytes, int version) {}

  /** The keys of one kind whose sizes are within a factor of two. */
  static final class Stratum {
    final Entry sample;
    long memoryBytes;

    private Stratum(Entry sample) {
      this.sample = sample;
    }
  }

  interface Sink {
    void accept(Entry entry) throws IOException;
  }

  interface RecordSink {
    void accept(byte[] record) throws IOException;
  }

  /** The users, scripts and settings of the source, if it replicated them. */
  public final SharedValues shared = new SharedValues();

  private final Path file;
  private final DataOutputStream out;
  private final List<Entry> large = new ArrayList<>();
  private final Map<String, byte[]> libraries = new TreeMap<>();
  private final Map<String, Entry> samples = new TreeMap<>();
  private final Map<String, Stratum> strata = new TreeMap<>();
  private final Map<Integer, long[]> slotBytesByDatabase = new TreeMap<>();
  private long smallKeys;
  private long keysWithNotes;
  private long indexRecords;
  private int lastDatabase;
  private int version = RdbFormat.WRITTEN_VERSION;
  private double overheadRatio = 1;
  private long fixedSlackBytes;
  private double slackRatio;

  Dataset(Path file) throws IOException {
    this.file = file;
    out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
  }

  void add(Entry entry) throws IOException {
    String kind = entry.kind();
    if (entry.isLarge()) {
      large.add(entry);
    } else {
      out.writeInt(entry.database);
      out.writeInt(entry.key.length);
      out.write(entry.key);
      out.writeLong(entry.expiryMs);
      out.writeLong(entry.memoryBytes);
      out.writeInt(entry.payload.length);
      out.write(entry.payload);
      out.writeInt(entry.notes.size());
      for (byte[] note : entry.notes) {
        out.writeInt(note.length);
        out.write(note);
      }
      smallKeys++;
      samples.merge(
          kind, entry, (one, other) -> one.payload.length <= other.payload.length ? one : other);
    }
    lastDatabase = Math.max(lastDatabase, entry.database);
    version = Math.max(version, entry.version());
    if (!isExpired(entry)) {
      keysWithNotes += entry.notes.isEmpty() ? 0 : 1;
      long[] slotBytes =
          slotBytesByDatabase.computeIfAbsent(entry.database, any -> new long[KeySlot.COUNT]);
      slotBytes[entry.slot()] += entry.memoryBytes;
      String stratum = kind + (entry.expiryMs < 0) + Long.numberOfLeadingZeros(entry.memoryBytes);
      strata.computeIfAbsent(stratum, any -> new Stratum(entry)).memoryBytes += entry.memoryBytes;
    }
  }

  /** True if its TTL has passed since the restore time. */
  static boolean isExpired(Entry entry) {
    return entry.expiryMs >= 0 && entry.expiryMs <= System.currentTimeMillis();
  }

  /** Every shard has the same libraries, or should: the first of each name is kept. */
  void addLibrary(byte[] source) {
    String header = new String(source, StandardCharsets.ISO_8859_1).split("\n", 2)[0];
    libraries.putIfAbsent(header.replaceFirst("(?i).*name=(\\S+).*\\s*", "$1"), source);
  }

  /** Takes the search indexes of a replayed node, unless an earlier shard had some. */
  void addIndexes(ScratchNode node) throws IOException {
    if (indexRecords == 0) {
      try (var records =
          new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(indexFile())))) {
        node.saveIndexes(
            (record, offset, length) -> {
              records.writeInt(length);
              records.write(record, offset, length);
              indexRecords++;
            });
      }
    }
  }

  private Path indexFile() {
    return file.resolveSibling("indexes");
  }

  void forEachIndexRecord(RecordSink sink) throws IOException {
    if (indexRecords > 0) {
      try (var in =
          new DataInputStream(new BufferedInputStream(Files.newInputStream(indexFile())))) {
        for (long i = 0; i < indexRecords; i++) {
          sink.accept(read(in));
        }
      }
    }
  }

  void forEach(Sink sink) throws IOException {
    forEachSmall(sink);
    for (Entry entry : large) {
      sink.accept(entry);
    }
  }

  void forEachSmall(Sink sink) throws IOException {
    out.flush();
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      for (long i = 0; i < smallKeys; i++) {
        sink.accept(
            new Entry(
                in.readInt(),
                read(in),
                in.readLong(),
                in.readLong(),
                read(in),
                null,
                readNotes(in)));
      }
    }
  }

  private static List<byte[]> readNotes(DataInputStream in) throws IOException {
    List<byte[]> notes = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      notes.add(read(in));
    }
    return notes;
  }

  private static byte[] read(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  List<Entry> large() {
    return large;
  }

  long keysWithNotes() {
    return keysWithNotes;
  }

  public long keys() {
    return smallKeys + large.size();
  }

  /** Of the keys for that primary that have not expired, by MEMORY USAGE. */
  long memoryBytes(Primary primary) {
    long bytes = 0;
    for (Map.Entry<Integer, long[]> database : slotBytesByDatabase.entrySet()) {
      for (int slot = 0; slot < KeySlot.COUNT; slot++) {
        bytes += primary.holds(database.getKey(), slot) ? database.getValue()[slot] : 0;
      }
    }
    return bytes;
  }

  /** Takes how much more a replayed shard needed than the MEMORY USAGE of its keys. */
  void noteOverhead(double ratio) {
    overheadRatio = Math.max(overheadRatio, ratio);
  }

  double overheadRatio() {
    return overheadRatio;
  }

  /** Takes the bytes of a replayed shard's data, and of the pages that held them. */
  void notePages(long used, long pages) {
    // More than this is left over from keys that the replay deleted.
    long slack = Math.min(pages - used, used / 16 + Pages.PAGE_BYTES);
    fixedSlackBytes = Math.max(fixedSlackBytes, Math.min(slack, Pages.PAGE_BYTES));
    slackRatio = Math.max(slackRatio, (double) (slack - Pages.PAGE_BYTES) / Math.max(1, used));
  }

  /** What stays empty in the pages that hold so many bytes of these data. */
  long slackBytes(long bytes) {
    return fixedSlackBytes + (long) (bytes * slackRatio);
  }

  Collection<Stratum> strata() {
    return strata.values();
  }

  int lastDatabase() {
    return lastDatabase;
  }

  /** The oldest RDB version that holds every value. */
  int version() {
    return version;
  }

  public List<byte[]> libraries() {
    return new ArrayList<>(libraries.values());
  }

  /** The smallest value of each kind, unless that is large. */
  Collection<Entry> samples() {
    return samples.values();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
