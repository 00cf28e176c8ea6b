package io.vigil.core.persist.aof;

import io.vigil.core.base.Numbers;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Records the replication position in an incremental AOF, as annotations that Redis skips.
 *
 * <pre>
 *   #POS:group:epoch:id:offset:database:flags   first in a file, and when more than the offset changes
 *   #OFF:offset                                 after every other batch of commands
 *   #VIEW:text, then #VIEW+text ...             in strong mode, before a #POS with other voters
 *   #CUT                                        where vigil-check-aof removed commands
 * </pre>
 *
 * An annotation describes everything before it. Commands after the last one (a torn write, or
 * another server appended them) make the position a lower bound.
 */
public final class PositionAnnotations {
  public static final String CUT = "#CUT";

  private static final String FULL = "#POS:";
  private static final String OFFSET = "#OFF:";

  private static final byte[] OFFSET_BYTES = OFFSET.getBytes(StandardCharsets.ISO_8859_1);
  private static final String VIEW = "#VIEW:";
  private static final String VIEW_CONTINUED = "#VIEW+";

  /** Redis cannot load a line of 1,024 bytes. */
  private static final int VIEW_LINE_CHARS = 900;

  /** Room for an annotation and the checksum after it. */
  private static final int TAIL_BYTES = 4096;

  private Position last;

  /** The view that the next full position has; it counts only once that has been read. */
  private final StringBuilder view = new StringBuilder();

  private boolean commandsFollow;

  /** The line that records {@code position}, or null if the file already ends with it. */
  byte[] next(Position position) {
    boolean offsetOnly = differsInOffsetOnly(position);
    if (offsetOnly && !commandsFollow && position.offset() == last.offset()) {
      return null;
    }
    byte[] line = offsetOnly ? offsetLine(position.offset()) : fullLines(position);
    last = position;
    commandsFollow = false;
    return line;
  }

  private static byte[] offsetLine(long offset) {
    byte[] line = Arrays.copyOf(OFFSET_BYTES, OFFSET_BYTES.length + Numbers.longLength(offset) + 2);
    Numbers.writeLong(offset, line, OFFSET_BYTES.length);
    line[line.length - 2] = '\r';
    line[line.length - 1] = '\n';
    return line;
  }

  private byte[] fullLines(Position position) {
    String voters = changesView(position) ? viewLines(position.view()) : "";
    return ChecksumChain.line(voters + FULL + position.encode());
  }

  /** True if the annotation of {@code position} must be fsynced even without a command. */
  boolean changesView(Position position) {
    return !position.view().equals(last == null ? "" : last.view());
  }

  private static String viewLines(String text) {
    StringBuilder lines = new StringBuilder();
    for (int at = 0; at == 0 || at < text.length(); at += VIEW_LINE_CHARS) {
      lines
          .append(at == 0 ? VIEW : VIEW_CONTINUED)
          .append(text, at, Math.min(text.length(), at + VIEW_LINE_CHARS))
          .append("\r\n");
    }
    return lines.toString();
  }

  /** True if only PING, PUBLISH and the like have moved the stream since the last annotation. */
  boolean hasSameData(Position position) {
    return !commandsFollow && differsInOffsetOnly(position);
  }

  private boolean differsInOffsetOnly(Position position) {
    return last != null && last.equalsExceptOffset(position);
  }

  /** True for an annotation that is part of a position. */
  public static boolean isOfPosition(String line) {
    return Stream.of(FULL, OFFSET, VIEW, VIEW_CONTINUED).anyMatch(line::startsWith);
  }

  /** Starts over from {@code position}, which may be null. */
  public void reset(Position position) {
    view.replace(0, view.length(), position == null ? "" : position.view());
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
      Position read = Position.parse(line.substring(FULL.length()));
      reset(read == null || !read.has(Position.HAS_VIEW) ? read : read.withView(view.toString()));
    } else if (line.startsWith(VIEW) || line.startsWith(VIEW_CONTINUED)) {
      view.setLength(line.startsWith(VIEW) ? 0 : view.length());
      view.append(line, VIEW.length(), line.length());
    } else if (line.equals(CUT) && last != null) {
      last = last.with(Position.TRUNCATED, true);
    } else if (line.startsWith(OFFSET) && last != null) {
      long offset = Position.number(line.substring(OFFSET.length()));
      if (offset >= 0) {
        last = last.at(offset);
        commandsFollow = false;
      }
    }
  }

  /** The offset in the last annotation, without loading the file; -1 unless it is near the end. */
  public static long lastOffset(DiskFile file) throws IOException {
    byte[] bytes = new byte[(int) Math.min(file.size(), TAIL_BYTES)];
    file.seek(file.size() - bytes.length);
    int length = file.readFully(bytes, 0, bytes.length);
    String[] lines = new String(bytes, 0, length, StandardCharsets.ISO_8859_1).split("\r\n", -1);
    // The last element is an unfinished line. Only annotations may follow the one that counts.
    for (int i = lines.length - 2; i >= 0 && lines[i].startsWith("#"); i--) {
      if (lines[i].startsWith(OFFSET)) {
        return Position.number(lines[i].substring(OFFSET.length()));
      }
      if (lines[i].startsWith(FULL)) {
        Position position = Position.parse(lines[i].substring(FULL.length()));
        return position == null ? -1 : position.offset();
      }
    }
    return -1;
  }

  /** The position of all that was read, or null if the files name none. */
  public Position position() {
    return last != null && commandsFollow ? last.with(Position.EXACT, false) : last;
  }
}
