package io.vigil.core.persist.load;

import io.vigil.core.base.Arguments;
import io.vigil.core.persist.aof.PositionAnnotations;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.resp.RequestParser.Outcome;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;

/**
 * Runs the commands of a file as its bytes are read, and knows up to where it is whole.
 *
 * <pre>
 *   SELECT 0 | SET a 1 | #TS:... | MULTI | INCR b | EXEC | MULTI | INCR b | INC
 *                                                        ^ wholeBytes
 * </pre>
 *
 * <p>A transaction counts, and takes effect, at its EXEC. A script that takes long goes on in turns
 * of its own; until it has ended nothing more is run.
 */
final class FileCommands {
  private final Session session;
  private final RequestParser parser;
  private final CommandRunner runner;
  private final DataSet data;
  private final Arguments arguments = new Arguments();
  private final PositionAnnotations annotations = new PositionAnnotations();

  private String fileName;
  private long readBytes;
  private long wholeBytes;
  private String failure;
  private boolean malformed;

  /**
   * @param goOn called when more may be run after {@link #isWaiting}
   */
  FileCommands(Sessions sessions, CommandRunner runner, DataSet data, Runnable goOn) {
    this.session = sessions.detached(new NoConnection());
    this.session.becomeFile(goOn);
    this.parser = session.parser();
    this.runner = runner;
    this.data = data;
  }

  /** The commands of a file follow, from {@code offset} on. */
  void begin(String newFileName, long offset) {
    fileName = newFileName;
    readBytes = offset;
    wholeBytes = offset;
  }

  /** Runs what has become whole with these bytes; returns how many commands that were. */
  long run(byte[] array, int offset, int length) {
    readBytes += length;
    // A long command's buffer is copied into one of twice the size.
    long queuedBytes = session.inTransaction() ? session.transaction().heapBytes() : 0;
    data.makeBufferRoom(3L * parser.pendingBytes() + queuedBytes);
    parser.feed(array, offset, length);
    runner.beginBurst();
    long count = 0;
    while (failure == null && !session.isBlocked()) {
      Outcome outcome = parser.next(arguments);
      if (outcome == Outcome.ERROR || outcome == Outcome.TOO_LARGE) {
        failure = badFormat();
      }
      if (outcome != Outcome.COMMAND) {
        break;
      }
      char first = (char) parser.commandArray()[parser.commandOffset()];
      if (first == '*') {
        runOne();
        count++;
        if (!session.inTransaction()) {
          annotations.command();
        }
      } else if (first == '#') {
        annotations.read(arguments.text(0));
      } else {
        failure = badFormat();
      }
      if (!session.inTransaction()) {
        wholeBytes = readBytes - parser.pendingBytes();
      }
    }
    arguments.clear();
    runner.endBurst(session);
    parser.retain();
    return count;
  }

  private void runOne() {
    if (session.inTransaction() && arguments.is(0, "EXEC")) {
      // An upper bound, so falling short of it is no reason to stop.
      data.makeRoom(session.transaction().argumentBytes());
    }
    if (!data.makeRoom(arguments.totalBytes())) {
      failure = "not enough memory for the data: the limit is " + data.limitBytes() + " bytes";
      return;
    }
    runner.run(session, arguments);
    if (session.lastCommand() == null) {
      failure =
          "Unknown command '" + arguments.text(0) + "' reading the append only file " + fileName;
    } else if (!session.lastCommand().acceptsCount(arguments.count())) {
      failure = badFormat();
    } else if (session.hasFailed()) {
      failure = session.failure();
    }
  }

  private String badFormat() {
    malformed = true;
    return "Bad file format reading the append only file "
        + fileName
        + ": make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>"
        + " (offset "
        + wholeBytes
        + ")";
  }

  /** True if the {@link #failure} lies in the file's bytes, not in what this server can do. */
  boolean isMalformed() {
    return malformed;
  }

  /** The replication position of what has been run. */
  PositionAnnotations annotations() {
    return annotations;
  }

  /** Why the file cannot be loaded, or null. */
  String failure() {
    return failure;
  }

  /** True while a command goes on that takes long. */
  boolean isWaiting() {
    return session.isBlocked();
  }

  /**
   * The file ends here: true when its last command or transaction is not whole. What could never
   * become a command is a {@link #failure}.
   */
  boolean endsTorn() {
    boolean torn = parser.pendingBytes() > 0;
    if (torn && parser.firstPending() != '*' && parser.firstPending() != '#') {
      failure = badFormat();
    }
    return torn || session.inTransaction();
  }

  /** True after MULTI. */
  boolean inTransaction() {
    return session.inTransaction();
  }

  /** Up to where the file holds whole commands and transactions. */
  long wholeBytes() {
    return wholeBytes;
  }
}
