package io.vigil.core.replication.sync;

import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import java.io.IOException;
import java.util.concurrent.Callable;

/**
 * One reading of an RDB file from its first byte to its last: jobs read pieces, the core parses
 * them, some bytes per turn of the loop, while a job reads the piece that follows.
 *
 * <p>The file may still be growing, by jobs on the same lane: at its present end the pass then
 * waits until it hears that there is {@link #grown more} or that the file is {@link #whole}.
 */
final class FilePass {
  private static final int PIECE_BYTES = 256 * 1024;
  private static final int UNREAD = -1;

  private final Env env;
  private final String lane;
  private final String path;
  private final RdbReader reader;
  private final LoadState state;
  private final Events events;
  private DiskFile file;

  /** The piece that is being parsed, and how many bytes of it have been. */
  private byte[] piece = new byte[PIECE_BYTES];

  private int pieceBytes;
  private int parsed;

  /** The piece after it; it belongs to the job that reads it while there is one. */
  private byte[] upcoming = new byte[PIECE_BYTES];

  /** Length of the piece after it; {@link #UNREAD} until it has been read. */
  private int upcomingBytes = UNREAD;

  /** True once nothing more will be added to the file. */
  private boolean whole;

  /** At the present end of a file that is not whole; no job is reading. */
  private boolean waiting;

  private boolean over;

  /** What is heard of a pass; nothing after it has ended or was stopped. */
  interface Events {
    /** So many bytes have been parsed; returns for how many milliseconds to pause. */
    long progress(long bytes);

    /** The end; {@code failure} is null when the whole file was read and is well formed. */
    void ended(Exception failure);
  }

  /**
   * @param state says how much to parse at a time, and is told how long that took
   */
  FilePass(Env env, String lane, String path, RdbReader reader, LoadState state, Events events) {
    this.env = env;
    this.lane = lane;
    this.path = path;
    this.reader = reader;
    this.state = state;
    this.events = events;
  }

  /** Begins to read a file that is whole. */
  void start() {
    whole = true;
    follow();
  }

  /** Begins to read a file that other jobs on this lane are still writing. */
  void follow() {
    read(
        () -> {
          file = env.disk().open(path);
          return readPiece();
        });
  }

  /** Bytes have been added to the file. */
  void grown() {
    if (waiting && !over) {
      waiting = false;
      read(this::readPiece);
    }
  }

  /** Nothing will be added to the file any more. */
  void whole() {
    whole = true;
    grown();
  }

  private void read(Callable<Integer> job) {
    // What a job finds to be the end is the end only if the file was whole when it was asked.
    boolean wasWhole = whole;
    env.offload().submit(lane, job, (bytes, failure) -> pieceRead(bytes, failure, wasWhole));
  }

  private int readPiece() throws IOException {
    return file.readFully(upcoming, 0, PIECE_BYTES);
  }

  private void pieceRead(Integer bytes, Exception failure, boolean wasWhole) {
    if (over) {
      return;
    }
    if (failure != null) {
      end(failure);
      return;
    }
    if (bytes == 0 && !wasWhole) {
      waiting = true;
      if (whole) {
        grown();
      }
      return;
    }
    upcomingBytes = bytes;
    if (parsed == pieceBytes) {
      takeUpcoming();
    }
  }

  private void takeUpcoming() {
    byte[] done = piece;
    piece = upcoming;
    pieceBytes = upcomingBytes;
    parsed = 0;
    upcoming = done;
    upcomingBytes = UNREAD;
    if (pieceBytes > 0) {
      read(this::readPiece);
    }
    parseSome();
  }

  private void parseSome() {
    if (over) {
      return;
    }
    try {
      if (pieceBytes == 0) {
        reader.end();
        end(null);
        return;
      }
      int length = Math.min(pieceBytes - parsed, state.stepBytes());
      long startNanos = env.clock().monotonicNanos();
      reader.feed(piece, parsed, length);
      state.stepped(startNanos);
      parsed += length;
    } catch (RdbException broken) {
      end(broken);
      return;
    }
    long pauseMs = events.progress(reader.offset());
    if (parsed < pieceBytes) {
      env.timers().schedule(pauseMs, this::parseSome);
    } else if (upcomingBytes != UNREAD) {
      env.timers().schedule(pauseMs, this::nextPiece);
    }
  }

  private void nextPiece() {
    if (!over) {
      takeUpcoming();
    }
  }

  private void end(Exception failure) {
    stop();
    events.ended(failure);
  }

  /** Reads no further; nothing more is heard. */
  void stop() {
    if (over) {
      return;
    }
    over = true;
    env.offload()
        .run(
            lane,
            () -> {
              if (file != null) {
                file.close();
              }
            },
            failure -> {});
  }
}
