package io.vigil.core.replication.backlog;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.persist.aof.PositionAnnotations;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.resp.RequestParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the byte of an incremental AOF that corresponds to an offset of the replication stream.
 *
 * <p>Annotations give the position only after each batch. Within a batch, the commands of the file
 * are matched with those of the backlog, so a cut removes nothing that precedes the offset.
 */
public final class AofTail {
  private static final int READ_BYTES = 64 * 1024;
  private static final int COMMAND_OVERHEAD_BYTES = 64;

  private final String id;
  private final long offset;
  private final long limitBytes;
  private final PositionAnnotations annotations = new PositionAnnotations();

  /** The last annotated position at or before the offset, and where its annotation ends. */
  private Position anchor;

  private long anchorEnd;

  /** The writes that follow the anchor. */
  private final List<Write> writes = new ArrayList<>();

  private long heldBytes;
  private int database;

  private record Write(byte[] command, int database, long fileEnd) {}

  /**
   * Where to cut.
   *
   * @param removed the writes after that point, as a client would send them
   */
  public record Cut(Position position, long fileBytes, byte[] removed) {}

  /** {@code limitBytes} bounds the size of the tail. */
  public AofTail(String id, long offset, long limitBytes) {
    this.id = id;
    this.offset = offset;
    this.limitBytes = limitBytes;
  }

  /** Reads the first {@code size} bytes of the file; blocks. */
  public void read(DiskFile file, long size) throws IOException {
    RequestParser parser = new RequestParser();
    parser.maxBulkBytes(Long.MAX_VALUE);
    Arguments words = new Arguments();
    byte[] piece = new byte[READ_BYTES];
    long done = 0;
    while (done < size) {
      int length = file.read(piece, 0, (int) Math.min(piece.length, size - done));
      if (length <= 0) {
        throw new IOException("the file ends early");
      }
      done += length;
      parser.feed(piece, 0, length);
      RequestParser.Outcome outcome;
      while ((outcome = parser.next(words)) == RequestParser.Outcome.COMMAND) {
        take(parser, words, done - parser.pendingBytes());
      }
      if (outcome == RequestParser.Outcome.ERROR || outcome == RequestParser.Outcome.TOO_LARGE) {
        throw new IOException("the file is malformed");
      }
      parser.retain();
    }
    if (parser.pendingBytes() > 0) {
      throw new IOException("the file ends within a command");
    }
  }

  private void take(RequestParser parser, Arguments words, long end) {
    if (parser.commandArray()[parser.commandOffset()] == '#') {
      annotations.read(words.text(0));
      Position at = annotations.position();
      if (at != null
          && at.has(Position.EXACT)
          && at.replicationId().equals(id)
          && at.offset() <= offset) {
        anchor = at;
        anchorEnd = end;
        writes.clear();
        heldBytes = 0;
      }
      return;
    }
    annotations.command();
    if (words.is(0, "SELECT")) {
      database = Integer.parseInt(words.text(1));
    } else if (isWrite(words) && anchor != null) {
      heldBytes += parser.commandLength() + COMMAND_OVERHEAD_BYTES;
      if (heldBytes <= limitBytes) {
        writes.add(new Write(commandOf(parser), database, end));
      }
    }
  }

  private static boolean isWrite(Arguments words) {
    return (!words.is(0, "PING")
            || SharedRecord.isChange(words)
            || IndexRecord.isChange(words)
            || ValueNote.of(words) != null)
        && !words.is(0, "REPLCONF")
        && !words.is(0, "CLUSTER")
        && !words.is(0, "PUBLISH")
        && !words.is(0, "SPUBLISH");
  }

  private static byte[] commandOf(RequestParser parser) {
    int from = parser.commandOffset();
    return Arrays.copyOfRange(parser.commandArray(), from, from + parser.commandLength());
  }

  /** The offset from which {@link #cut} needs the stream; -1 if no cut is possible. */
  public long anchorOffset() {
    return anchor == null || heldBytes > limitBytes ? -1 : anchor.offset();
  }

  /** Null unless the file holds exactly the writes of {@code stream}, from anchor to offset. */
  public Cut cut(byte[] stream) {
    RequestParser parser = new RequestParser();
    parser.fromPrimary(true);
    parser.feed(stream, 0, stream.length);
    Arguments words = new Arguments();
    int selected = anchor.database();
    int kept = 0;
    boolean inTransaction = false;
    while (parser.next(words) == RequestParser.Outcome.COMMAND) {
      if (words.is(0, "SELECT")) {
        selected = Integer.parseInt(words.text(1));
      } else if (words.is(0, "REPLCONF") && words.count() > 3) {
        return null; // It changes the voters, and the anchor has the old ones.
      } else if (isWrite(words)) {
        Write write = kept < writes.size() ? writes.get(kept++) : null;
        if (write == null
            || write.database != selected
            || !Arrays.equals(write.command, commandOf(parser))) {
          return null;
        }
        inTransaction = words.is(0, "MULTI") || (inTransaction && !words.is(0, "EXEC"));
      }
    }
    if (parser.pendingBytes() > 0 || inTransaction) {
      return null;
    }
    Position position =
        new Position(anchor.group(), anchor.epoch(), id, offset, selected, anchor.flags());
    return new Cut(
        position.withView(anchor.view()),
        kept == 0 ? anchorEnd : writes.get(kept - 1).fileEnd,
        commandsFrom(kept));
  }

  private byte[] commandsFrom(int first) {
    ByteArrayOutputStream commands = new ByteArrayOutputStream();
    int selected = -1;
    for (Write write : writes.subList(first, writes.size())) {
      if (write.database != selected) {
        selected = write.database;
        commands.writeBytes(TailCommands.select(selected));
      }
      commands.writeBytes(write.command);
    }
    return commands.toByteArray();
  }
}
