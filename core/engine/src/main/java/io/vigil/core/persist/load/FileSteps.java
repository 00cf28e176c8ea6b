package io.vigil.core.persist.load;

import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.rdb.RdbException;
import java.io.IOException;

/**
 * Files that are loaded one after the other, a piece per turn of the loop: clients are answered
 * LOADING in between. How long a piece is follows from how long the last ones took.
 */
final class FileSteps {
  private static final int READ_BYTES = 256 * 1024;

  private final Env env;
  private final LoadState state;
  private final byte[] piece = new byte[READ_BYTES];
  private DiskFile file;
  private long doneBytes;
  private long delayMs;

  /** How much more of the open file is to be read. */
  private long leftBytes;

  /** Bytes of {@link #piece} that wait, and where they begin. */
  private int pieceLength;

  private int pieceFrom;

  /** What becomes of the bytes. */
  interface Taker {
    /** Takes bytes of a file and returns how many keys or commands they held. */
    long take(byte[] array, int offset, int length) throws IOException, RdbException;
  }

  FileSteps(Env env, LoadState state) {
    this.env = env;
    this.state = state;
  }

  /** Opens the next file and returns its length. */
  long open(String path) throws IOException {
    file = env.disk().open(path);
    leftBytes = Long.MAX_VALUE;
    return file.size();
  }

  /** The open file, for a check before any step; {@link #rewind} ends that. */
  DiskFile file() {
    return file;
  }

  /** Starts at the beginning again, and reads no more than {@code bytes}. */
  void rewind(long bytes) throws IOException {
    file.seek(0);
    leftBytes = bytes;
    pieceFrom = 0;
    pieceLength = 0;
  }

  /** Gives up in the middle of a file. */
  void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      env.log().warning("Cannot close a file that was being loaded: " + e.getMessage());
    }
  }

  /** The first {@code length} bytes of the file, fewer if it is shorter; only before any step. */
  String head(int length) throws IOException {
    fill();
    return new String(
        piece, 0, Math.min(length, pieceLength), java.nio.charset.StandardCharsets.ISO_8859_1);
  }

  private void fill() throws IOException {
    if (pieceFrom == pieceLength) {
      pieceLength = Math.max(0, file.read(piece, 0, (int) Math.min(READ_BYTES, leftBytes)));
      leftBytes -= pieceLength;
      pieceFrom = 0;
    }
  }

  /** Hands on some more of the file; false at its end, where it is closed. */
  boolean step(Taker taker) throws IOException, RdbException {
    fill();
    if (pieceLength == 0) {
      file.close();
      return false;
    }
    int length = Math.min(pieceLength - pieceFrom, state.stepBytes());
    long startNanos = env.clock().monotonicNanos();
    long keys = taker.take(piece, pieceFrom, length);
    state.stepped(startNanos);
    pieceFrom += length;
    doneBytes += length;
    state.progress(doneBytes);
    delayMs = state.pauseMs(keys);
    return true;
  }

  /** Milliseconds to wait before the next step: {@code key-load-delay}. */
  long delayMs() {
    return delayMs;
  }
}
