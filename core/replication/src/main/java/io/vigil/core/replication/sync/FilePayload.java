package io.vigil.core.replication.sync;

import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Entropy;
import io.vigil.core.persist.store.FileFacts;
import java.io.IOException;
import java.util.Arrays;

/**
 * Writes a payload to a temporary file, from which {@link FileLoad} loads it meanwhile.
 *
 * <p>The link is read only as fast as the disk writes. With a marked end the last 40 bytes are held
 * back until it is known whether they are the mark.
 */
final class FilePayload extends PayloadReceiver implements FileLoad.Outcome {
  private static final int PIECE_BYTES = 256 * 1024;
  private static final long UNWRITTEN_LIMIT = 8L * 1024 * 1024;

  private final String lane;
  private final String path;
  private DiskFile file;

  /** Bytes received and not yet handed to a job. */
  private byte[] piece = new byte[64 * 1024];

  private int pieceLength;

  /** An array whose bytes have been written, for the next piece; or null. */
  private byte[] spare;

  private long unwrittenBytes;
  private boolean complete;
  private boolean over;
  private FileLoad load;

  FilePayload(SyncTarget side, SyncSource link, long length, String endMark, String id) {
    super(side, link, length, endMark, id);
    long nowMs = store.env().clock().wallMs();
    this.path = "temp-" + nowMs / 1000 + "." + store.env().host().processId() + ".rdb";
    this.lane = "payload";
  }

  @Override
  public void start() {
    submit(() -> file = store.env().disk().create(path), null, 0);
    load = new FileLoad(side, lane, path, id, this);
    load.follow();
    if (length == 0) {
      payloadComplete();
    }
  }

  private interface Job {
    void run() throws IOException;
  }

  /** {@code array}, which may be null, is free again once the job has ended. */
  private void submit(Job job, byte[] array, int bytes) {
    unwrittenBytes += bytes;
    if (unwrittenBytes > unwrittenLimit()) {
      link.connection().pauseReading();
    }
    store
        .env()
        .offload()
        .run(
            lane,
            () -> job.run(),
            failure -> {
              if (over) {
                return;
              }
              unwrittenBytes -= bytes;
              spare = array;
              if (failure != null) {
                writeFailed(failure);
                return;
              }
              load.grown();
              if (unwrittenBytes <= unwrittenLimit() / 2 && !complete) {
                link.connection().resumeReading();
              }
            });
  }

  @Override
  public int take(byte[] buffer, int offset, int count) {
    int used = length < 0 ? count : (int) Math.min(count, length - receivedBytes);
    if (piece.length - pieceLength < used) {
      piece = Arrays.copyOf(piece, Math.max(2 * piece.length, pieceLength + used));
    }
    System.arraycopy(buffer, offset, piece, pieceLength, used);
    pieceLength += used;
    receivedBytes += used;
    if (endMark != null && endsWithMark()) {
      pieceLength -= Entropy.ID_LENGTH;
      payloadComplete();
    } else if (length >= 0 && receivedBytes == length) {
      payloadComplete();
    } else if (pieceLength >= PIECE_BYTES) {
      writePiece(endMark == null ? pieceLength : pieceLength - Entropy.ID_LENGTH);
    }
    return used;
  }

  private boolean endsWithMark() {
    int from = pieceLength - Entropy.ID_LENGTH;
    return from >= 0 && Arrays.equals(piece, from, pieceLength, endMark, 0, Entropy.ID_LENGTH);
  }

  private void writePiece(int bytes) {
    if (bytes == 0) {
      return;
    }
    byte[] full = piece;
    int rest = pieceLength - bytes;
    piece = spare != null ? spare : new byte[PIECE_BYTES + 64 * 1024];
    spare = null;
    System.arraycopy(full, bytes, piece, 0, rest);
    pieceLength = rest;
    submit(() -> file.write(full, 0, bytes), full, bytes);
  }

  /** All is here: makes the file last and loads it. */
  private void payloadComplete() {
    complete = true;
    link.payloadReceived();
    link.connection().pauseReading();
    writePiece(pieceLength);
    piece = new byte[0];
    side.whenKept(this::syncAndLoad);
  }

  /** Cancels any snapshot, so the one that saves the old data must have ended. */
  private void syncAndLoad() {
    if (over) {
      return;
    }
    store.persistence().cancel();
    store
        .env()
        .offload()
        .submit(
            lane,
            () -> {
              DiskFile written = file;
              file = null;
              return written;
            },
            (written, failure) -> sync(written));
  }

  /** In a lane of its own, so that the load goes on reading the file meanwhile. */
  private void sync(DiskFile written) {
    if (written == null) {
      return; // It could not be created, which has ended this payload.
    }
    store
        .env()
        .offload()
        .submit(
            lane + "-fsync",
            () -> {
              try (written) {
                written.sync();
                return written.size();
              }
            },
            (size, failure) -> {
              if (over) {
                return;
              }
              if (failure != null) {
                writeFailed(failure);
              } else {
                load.whole(size);
              }
            });
  }

  private void writeFailed(Exception failure) {
    failed(
        "Write error or short write writing to the DB dump file needed for MASTER <-> REPLICA"
            + " synchronization",
        failure);
  }

  @Override
  public void loaded(FileFacts facts) {
    over = true;
    String unwanted =
        side.deletesSyncFiles() ? store.persistence().settings().dbFilename.get() : null;
    cleanUp(load.isRenamed() ? unwanted : path);
    link.payloadLoaded(facts);
  }

  @Override
  public void failed(Exception failure) {
    failed("Failed trying to load the MASTER synchronization DB from disk", failure);
  }

  @Override
  public void refused() {
    link.payloadRefused();
  }

  @Override
  public String file() {
    return load.installedPath();
  }

  @Override
  public boolean isAllThereIs() {
    return load.isAlone();
  }

  @Override
  public void abandon() {
    if (over) {
      return;
    }
    over = true;
    load.abandon();
    cleanUp(load.isRenamed() ? null : path);
  }

  private void cleanUp(String pathToDelete) {
    store
        .env()
        .offloadOrWarn(
            lane,
            "Cannot remove " + pathToDelete,
            () -> {
              if (file != null) {
                file.close();
                file = null;
              }
              if (pathToDelete != null) {
                store.env().disk().delete(pathToDelete);
              }
            });
  }

  /** Old and new data may fill their limit, so these pieces must fit in the reserve. */
  private long unwrittenLimit() {
    return Math.min(UNWRITTEN_LIMIT, store.budget().floorBytes());
  }
}
