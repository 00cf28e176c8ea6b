package io.vigil.core.consensus;

import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.env.Offload.FileJob;
import io.vigil.core.persist.store.Sidecar;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Records, outside the AOF, how far the AOF reached when this voter last acknowledged it. A shorter
 * log at the next start has lost acknowledged writes, whoever truncated it.
 *
 * <p>The record is overwritten after the AOF's fsync and before the acknowledgement, so it never
 * claims too much. It is fsynced in the background, which keeps a commit at one fsync. It lies
 * within one sector, whose write is atomic.
 *
 * <p>A second part has the last commit that the node knows of. Releases before 0.11.0 neither write
 * nor read it.
 *
 * <pre>
 *   voter id (40 bytes) | group id (40) | epoch (8) | offset (8) | CRC-32C (4)
 *   committed epoch (8) | committed offset (8) | CRC-32C of these two (4)
 * </pre>
 */
final class AcknowledgedMark {
  private static final String LANE = "voter";
  private static final long SYNC_DELAY_MS = 1_000;
  private static final int OWNER_BYTES = 80;
  private static final int SUMMED_BYTES = OWNER_BYTES + 2 * Long.BYTES;
  private static final int COMMIT_AT = SUMMED_BYTES + Integer.BYTES;
  private static final int COMMIT_SUM_AT = COMMIT_AT + 2 * Long.BYTES;

  private final Env env;
  private final String path;
  private final ByteBuffer record = ByteBuffer.allocate(COMMIT_SUM_AT + Integer.BYTES);
  private final CRC32C crc = new CRC32C();
  private DiskFile file;
  private LogPosition recorded = LogPosition.START;
  private boolean syncPending;

  /** The record has changed since its last fsync began. */
  private boolean changed;

  AcknowledgedMark(Env env, String voterFile) {
    this.env = env;
    this.path = voterFile + Sidecar.ACKNOWLEDGED.suffix;
  }

  /** The recorded position. A record of another identity says that this one was given up. */
  LogPosition read(String id, String group) throws IOException {
    try (DiskFile stored = env.disk().open(path)) {
      if (stored.readFully(record.array(), 0, COMMIT_AT) < COMMIT_AT
          || record.getInt(SUMMED_BYTES) != checksum(0, SUMMED_BYTES)) {
        throw new IOException(path + " is damaged");
      }
    }
    if (!Arrays.equals(record.array(), 0, OWNER_BYTES, owner(id, group), 0, OWNER_BYTES)) {
      throw new IOException(path + " belongs to another voter");
    }
    return new LogPosition(record.getLong(OWNER_BYTES), record.getLong(OWNER_BYTES + Long.BYTES));
  }

  /**
   * The last known commit; {@link LogPosition#START} unless that voter's record has an intact one.
   */
  LogPosition readCommitted(String id, String group) {
    if (!env.disk().exists(path)) {
      return LogPosition.START;
    }
    try (DiskFile stored = env.disk().open(path)) {
      boolean intact =
          stored.readFully(record.array(), 0, record.capacity()) == record.capacity()
              && Arrays.equals(record.array(), 0, OWNER_BYTES, owner(id, group), 0, OWNER_BYTES)
              && record.getInt(COMMIT_SUM_AT) == checksum(COMMIT_AT, COMMIT_SUM_AT);
      return intact
          ? new LogPosition(record.getLong(COMMIT_AT), record.getLong(COMMIT_AT + Long.BYTES))
          : LogPosition.START;
    } catch (IOException e) {
      env.log().warning("Cannot read " + path + ": " + e.getMessage());
      return LogPosition.START;
    }
  }

  private static byte[] owner(String id, String group) {
    return Arrays.copyOf((id + group).getBytes(StandardCharsets.ISO_8859_1), OWNER_BYTES);
  }

  private int checksum(int from, int to) {
    crc.reset();
    crc.update(record.array(), from, to - from);
    return (int) crc.getValue();
  }

  /** True if {@link #advance} may be called. */
  boolean isOpen() {
    return file != null;
  }

  LogPosition position() {
    return recorded;
  }

  /** Replaces the file atomically and durably. For a job, on an instance that it alone has. */
  void create(String id, String group, LogPosition position, LogPosition committed)
      throws IOException {
    record.put(0, owner(id, group));
    putCommitted(committed);
    file = env.disk().create(path + ".tmp");
    write(position);
    file.sync();
    env.disk().rename(path + ".tmp", path);
    env.disk().syncDirectory(".");
    if (env.disk().keeper() != null) {
      env.disk().keeper().watch(path, this::close);
    }
  }

  /** On failure the file is closed and has to be created again. */
  void advance(LogPosition position) throws IOException {
    if (position.isAfter(recorded)) {
      overwrite(position);
    }
  }

  /** Records a commit; fails like {@link #advance}. */
  void commit(LogPosition committed) throws IOException {
    putCommitted(committed);
    overwrite(recorded);
  }

  private void putCommitted(LogPosition committed) {
    record.putLong(COMMIT_AT, committed.epoch());
    record.putLong(COMMIT_AT + Long.BYTES, committed.offset());
    record.putInt(COMMIT_SUM_AT, checksum(COMMIT_AT, COMMIT_SUM_AT));
  }

  private void overwrite(LogPosition position) throws IOException {
    changed = true;
    try {
      write(position);
    } catch (IOException e) {
      close();
      throw e;
    }
    syncSoon();
  }

  private void syncSoon() {
    if (!syncPending) {
      syncPending = true;
      env.timers().schedule(SYNC_DELAY_MS, this::sync);
    }
  }

  private void write(LogPosition position) throws IOException {
    record.putLong(OWNER_BYTES, position.epoch());
    record.putLong(OWNER_BYTES + Long.BYTES, position.offset());
    record.putInt(SUMMED_BYTES, checksum(0, SUMMED_BYTES));
    file.writeAt(0, record.array(), record.capacity());
    recorded = position;
  }

  /** One at a time, so that none queue up on a slow disk. */
  private void sync() {
    DiskFile open = file;
    changed = false;
    if (open != null) {
      inLane(
          open::sync,
          () -> {
            syncPending = false;
            if (changed) {
              syncSoon();
            }
          });
    }
  }

  String path() {
    return path;
  }

  void close() {
    DiskFile open = file;
    file = null;
    if (open != null) {
      inLane(open::close, () -> {});
    }
  }

  private void inLane(FileJob job, Runnable then) {
    env.offload()
        .run(
            LANE,
            job,
            failure -> {
              if (failure == null) {
                then.run();
              } else {
                env.log().warning("Cannot save " + path + ": " + failure.getMessage());
                close();
              }
            });
  }
}
