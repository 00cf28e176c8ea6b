package io.vigil.core.script;

import io.vigil.core.resp.ReplyWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What the client of a debugged script gets to see: lines, gathered until the script waits. */
final class DebugConsole {
  private static final int DEFAULT_CHARS = 256;
  private static final int LEAST_CHARS = 60;
  private static final int MOST_BREAKPOINTS = 64;

  private final List<String> lines = new ArrayList<>();
  private final String[] source;
  private final int lineCount;
  private final Set<Integer> breakpoints = new LinkedHashSet<>();
  private int mostChars = DEFAULT_CHARS;
  private boolean hinted;

  /** The line at which the script stands. */
  private int currentLine = -1;

  DebugConsole(byte[] script) {
    source = new String(script, StandardCharsets.ISO_8859_1).split("\n", -1);
    boolean endsInside = !source[source.length - 1].isEmpty();
    lineCount = endsInside ? source.length : source.length - 1;
  }

  void add(String line) {
    lines.add(line.replace('\r', ' ').replace('\n', ' '));
  }

  /** Adds a line that is cut when it is too long for the client. */
  void addCut(String line) {
    boolean cut = mostChars > 0 && line.length() > mostChars;
    add(cut ? line.substring(0, mostChars) + " ..." : line);
    if (cut && !hinted) {
      hinted = true;
      add("<hint> The above reply was trimmed. Use 'maxlen 0' to disable trimming.");
    }
  }

  /** Where texts may end, 0 for nowhere. */
  int mostChars() {
    return mostChars;
  }

  void mostChars(int value) {
    hinted = true; // whoever chooses it knows of it
    mostChars = value == 0 ? 0 : Math.max(value, LEAST_CHARS);
  }

  /** Sends what was added. */
  void send(ReplyWriter reply) {
    reply.array(lines.size());
    lines.forEach(reply::simple);
    lines.clear();
  }

  // ---- the source

  int currentLine() {
    return currentLine;
  }

  void currentLine(int line) {
    currentLine = line;
  }

  private boolean isInSource(int line) {
    return line > 0 && line <= lineCount;
  }

  /** Shows a line of the source, with what marks it. */
  void addSource(int line) {
    String text = isInSource(line) ? source[line - 1] : "<out of range source code line>";
    String arrow = line == currentLine ? "->" : "  ";
    String mark = breakpoints.contains(line) ? "#" : " ";
    String number = Integer.toString(line);
    add(arrow + mark + number + " ".repeat(Math.max(3 - number.length(), 0)) + " " + text);
  }

  /** Shows the lines around one, around the current one if it is none. */
  void addSourceAround(int line, int context) {
    int middle = line > 0 ? line : currentLine;
    long last = Math.min((long) middle + context, lineCount);
    for (long i = Math.max((long) middle - context, 1); i <= last; i++) {
      addSource((int) i);
    }
  }

  // ---- breakpoints

  boolean stopsAt(int line) {
    return breakpoints.contains(line);
  }

  void clearBreakpoints() {
    breakpoints.clear();
  }

  void addBreakpoints() {
    if (breakpoints.isEmpty()) {
      add("No breakpoints set. Use 'b <line>' to add one.");
      return;
    }
    add(breakpoints.size() + " breakpoints set:");
    breakpoints.forEach(this::addSource);
  }

  /** Sets a breakpoint, or removes the one whose line is given as a negative number. */
  void changeBreakpoint(int line) {
    if (line < 0) {
      boolean known = breakpoints.remove(-line);
      add(known ? "Breakpoint removed." : "No breakpoint in the specified line.");
    } else if (!isInSource(line) || breakpoints.contains(line)) {
      add("Wrong line number.");
    } else if (breakpoints.size() == MOST_BREAKPOINTS) {
      add("Too many breakpoints set.");
    } else {
      breakpoints.add(line);
      addSourceAround(line, 1);
    }
  }
}
