package io.vigil.core.persist.backup;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.Seal;
import io.vigil.core.propagation.AofSink;
import io.vigil.core.resp.ReplyWriter;
import java.io.IOException;
import java.util.concurrent.Callable;

/**
 * What changes while a backup is open, on its way to a file. It need not last before the end, so it
 * is written in large pieces, and synced beside the commands; little is left to do at the end.
 *
 * <p>A failure ends the backup and nothing else: from then on nothing is recorded.
 */
final class Increment implements AofSink {
  /** Jobs of this lane follow each other: the file is not closed before its last sync. */
  private static final String LANE = "backup";

  private static final int WRITE_BYTES = 64 * 1024;
  private static final int SYNC_EVERY_BYTES = 4 * 1024 * 1024;
  private static final int NO_DATABASE = -1;

  private final Env env;
  private final DiskFile file;
  private final OutputBuffer buffer = new OutputBuffer();
  private final ReplyWriter out = new ReplyWriter(buffer);
  private final Seal.Digest digest = new Seal.Digest();
  private int database = NO_DATABASE;
  private long unsyncedBytes;
  private Exception failure;

  Increment(Env env, String path) throws IOException {
    this.env = env;
    this.file = env.disk().create(path);
  }

  /** Why not all changes are in the file, or null. */
  Exception failure() {
    return failure;
  }

  /** Of what has been written. */
  Seal.Digest digest() {
    return digest;
  }

  @Override
  public void begin(int next) {
    if (next != database) {
      database = next;
      out.array(2);
      out.bulk("SELECT");
      out.bulkInteger(next);
    }
  }

  @Override
  public void append(byte[] bytes, int offset, int length) {
    buffer.write(bytes, offset, length);
    if (buffer.pendingBytes() >= WRITE_BYTES) {
      write();
    }
  }

  private void write() {
    if (failure == null) {
      try {
        buffer.writeTo(
            (bytes, offset, length) -> {
              file.write(bytes, offset, length);
              digest.update(bytes, offset, length);
            });
        unsyncedBytes += buffer.pendingBytes();
      } catch (IOException e) {
        failure = e;
      }
    }
    buffer.clear();
    if (unsyncedBytes >= SYNC_EVERY_BYTES) {
      unsyncedBytes = 0;
      inLane(
          () -> {
            file.sync();
            return null;
          });
    }
  }

  private void inLane(Callable<Void> job) {
    env.offload()
        .submit(
            LANE,
            job,
            (unused, failed) -> {
              if (failure == null) {
                failure = failed;
              }
            });
  }

  /** Everything to the device, now. */
  void finish() throws IOException {
    write();
    env.offload().await(LANE); // The kernel reports a failed fsync only once, perhaps to a job.

    if (failure != null) {
      throw new IOException(failure.getMessage(), failure);
    }
    file.sync();
  }

  /** Lets go of the file, whatever is in it. */
  void close() {
    buffer.clear();
    inLane(
        () -> {
          file.close();
          return null;
        });
  }
}
