package io.vigil.core.persist.aof;

import io.vigil.core.propagation.Position;

/**
 * Records the replication position in an incremental AOF, as annotations that Redis skips.
 *
 * <pre>
 *   #POS:group:epoch:id:offset:database:flags   first in a file, and when more than the offset changes
 *   #OFF:offset                                 after every other batch of commands
 * </pre>
 *
 * An annotation describes everything before it. Commands after the last one (a torn write, or
 * another server appended them) make the position a lower bound.
 */
public final class PositionAnnotations {
  private static final String FULL = "#POS:";
  private static final String OFFSET = "#OFF:";

  private Position last;
  private boolean commandsFollow;

  /** The line that records {@code position}, or null if the file already ends with it. */
  String next(Position position) {
    if (!commandsFollow && position.equals(last)) {
      return null;
    }
    boolean offsetOnly = differsInOffsetOnly(position);
    reset(position);
    return (offsetOnly ? OFFSET + position.offset() : FULL + position.encode()) + "\r\n";
  }

  /** True if only PING, PUBLISH and the like have moved the stream since the last annotation. */
  boolean hasSameData(Position position) {
    return !commandsFollow && differsInOffsetOnly(position);
  }

  private boolean differsInOffsetOnly(Position position) {
    return last != null && last.at(position.offset()).equals(position);
  }

  /** Starts over from {@code position}, which may be null. */
  public void reset(Position position) {
    last = position;
    commandsFollow = false;
  }

  /** A command was written or read. */
  public void command() {
    commandsFollow = true;
  }

  /** An annotation was read. Malformed ones and those of other kinds are skipped. */
  public void read(String line) {
    if (line.startsWith(FULL)) {
      reset(Position.parse(line.substring(FULL.length())));
    } else if (line.startsWith(OFFSET) && last != null) {
      long offset = Position.number(line.substring(OFFSET.length()));
      if (offset >= 0) {
        reset(last.at(offset));
      }
    }
  }

  /** The position of all that was read, or null if the files name none. */
  public Position position() {
    return last != null && commandsFollow ? last.with(Position.EXACT, false) : last;
  }
}
