package io.vigil.core.replication.backlog;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.ReplicationStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Keeps the end of the backlog through a restart, so that a replica that is slightly behind needs
 * no full sync. The AOF cannot serve for that: it lacks the stream's pings and messages.
 *
 * <p>Two files take turns. A record is its first offset, its length, the bytes, and a checksum that
 * also covers the replication id. Nothing is fsynced, since losing a record only costs a full sync.
 */
public final class BacklogFile {
  private static final int KEPT_BYTES = 1 << 20;
  private static final int FILES = 2;
  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
  private static final int OVERHEAD_BYTES = HEADER_BYTES + Integer.BYTES;
  private static final int REUSED_BYTES = 64 * 1024;
  private static final long RETRY_MS = 30_000;

  private final Env env;
  private final ReplicationStream stream;
  private final AppendOnlyFile aof;
  private final Supplier<String> rdbName;
  private final OutputBuffer pending = new OutputBuffer();
  private final CRC32C crc = new CRC32C();
  private ByteBuffer reused;
  private DiskFile file;
  private int turn;
  private long fileBytes;
  private String id;

  /** At the first byte that is not written yet; null while no file is open. */
  private ReplicationStream.Cursor cursor;

  private long retryMs = Long.MIN_VALUE;

  public BacklogFile(
      Env env, ReplicationStream stream, AppendOnlyFile aof, Supplier<String> rdbName) {
    this.env = env;
    this.stream = stream;
    this.aof = aof;
    this.rdbName = rdbName;
  }

  private String path(int number) {
    return rdbName.get() + ".backlog." + number;
  }

  /** Runs before the AOF is written, so that a crash leaves these files at least as far. */
  public void beforeAof() {
    if (!stream.isActive() || !aof.isEnabled()) {
      close();
    } else if (aof.pendingSyncs() == 0) {
      // A write may block while the disk is busy with an fsync.
      write();
    } else if (cursor != null && stream.offset() - cursor.offset() > KEPT_BYTES) {
      close();
    }
  }

  /** Brings the files up to the end of the stream. */
  public void write() {
    boolean continues = cursor != null && stream.id().equals(id);
    if (!stream.isActive() || (continues && cursor.offset() > stream.offset())) {
      return;
    }
    try {
      if (continues && drain()) {
        if (fileBytes >= KEPT_BYTES) {
          openNext();
        }
      } else if (stream.memoryBytes() > 0 && env.clock().monotonicMs() >= retryMs) {
        id = stream.id();
        cursor =
            stream.cursorAt(Math.max(stream.firstInMemory(), stream.offset() + 1 - KEPT_BYTES));
        drain();
        openNext();
      } else {
        close();
        return;
      }
      writeRecord();
    } catch (IOException e) {
      env.log().warning("Cannot write the backlog to " + path(turn) + ": " + e.getMessage());
      retryMs = env.clock().monotonicMs() + RETRY_MS;
      close();
    }
  }

  /** Takes all new bytes; false if they are too many, or the backlog has begun anew. */
  private boolean drain() {
    long wanted = stream.offset() + 1 - cursor.offset();
    if (wanted <= KEPT_BYTES && cursor.drainTo(pending, wanted) == wanted) {
      return true;
    }
    pending.clear();
    return false;
  }

  private void openNext() throws IOException {
    DiskFile old = file;
    file = null;
    if (old != null) {
      old.close();
    }
    turn = (turn + 1) % FILES;
    // Deleting or truncating could wait for the disk. What remains of old records fails its
    // checksum, or is still true.
    file = env.disk().overwrite(path(turn));
    fileBytes = 0;
  }

  private void writeRecord() throws IOException {
    int length = (int) pending.pendingBytes();
    reused = reused == null ? ByteBuffer.allocate(REUSED_BYTES) : reused.clear();
    ByteBuffer record =
        length + OVERHEAD_BYTES <= REUSED_BYTES
            ? reused
            : ByteBuffer.allocate(length + OVERHEAD_BYTES);
    record.putLong(stream.offset() + 1 - length).putInt(length);
    pending.writeTo(record::put);
    pending.consume(length);
    record.putInt(checksum(id, record.array(), 0, length));
    file.write(record.array(), 0, record.position());
    fileBytes += record.position();
  }

  private int checksum(String replicationId, byte[] bytes, int recordAt, int length) {
    crc.reset();
    crc.update(replicationId.getBytes(StandardCharsets.ISO_8859_1));
    crc.update(bytes, recordAt, HEADER_BYTES + length);
    return (int) crc.getValue();
  }

  public List<String> paths() {
    return List.of(path(0), path(1));
  }

  public void close() {
    if (cursor == null) {
      return;
    }
    cursor = null;
    pending.clear();
    DiskFile old = file;
    file = null;
    try {
      if (old != null) {
        old.close();
      }
    } catch (IOException e) {
      env.log().warning("Cannot close " + path(turn) + ": " + e.getMessage());
    }
  }

  /** Puts what led up to {@code stored}, the loaded position, back into the backlog. */
  public void load(Position stored) {
    boolean resumed =
        stored != null
            && stored.has(Position.EXACT)
            && stream.firstOffset() == stored.offset() + 1
            && (stored.replicationId().equals(stream.id())
                || stored.replicationId().equals(stream.secondId()));
    if (!resumed) {
      return;
    }
    byte[] end = new byte[(int) Math.min(KEPT_BYTES, stored.offset())];
    BitSet known = new BitSet();
    for (int i = 0; i < FILES; i++) {
      try {
        if (env.disk().exists(path(i))) {
          collect(read(path(i)), stored, end, known);
        }
      } catch (IOException e) {
        env.log().warning("Cannot read the backlog from " + path(i) + ": " + e.getMessage());
      }
    }
    int from = known.previousClearBit(end.length - 1) + 1;
    if (from < end.length) {
      stream.prepend(Arrays.copyOfRange(end, from, end.length));
      env.log().notice("Loaded " + (end.length - from) + " bytes of the replication backlog.");
    }
  }

  private byte[] read(String path) throws IOException {
    try (DiskFile source = env.disk().open(path)) {
      byte[] bytes = new byte[(int) Math.min(source.size(), 2 * KEPT_BYTES + OVERHEAD_BYTES)];
      return Arrays.copyOf(bytes, source.readFully(bytes, 0, bytes.length));
    }
  }

  /** Copies the valid records into {@code end}, whose last byte is at the stored offset. */
  private void collect(byte[] bytes, Position stored, byte[] end, BitSet known) {
    ByteBuffer records = ByteBuffer.wrap(bytes);
    int at = 0;
    while (records.limit() - at > OVERHEAD_BYTES) {
      int length = records.getInt(at + Long.BYTES);
      if (length <= 0
          || length > records.limit() - at - OVERHEAD_BYTES
          || records.getInt(at + HEADER_BYTES + length)
              != checksum(stored.replicationId(), bytes, at, length)) {
        return;
      }
      long index = records.getLong(at) - (stored.offset() + 1 - end.length);
      int from = Arithmetic.clamp(index, 0, end.length);
      int to = Arithmetic.clamp(index + length, 0, end.length);
      if (from < to) {
        records.get(at + HEADER_BYTES + (int) (from - index), end, from, to - from);
        known.set(from, to);
      }
      at += OVERHEAD_BYTES + length;
    }
  }
}
