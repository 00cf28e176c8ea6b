package io.vigil.cli;

import io.vigil.admin.tool.InputLine;
import io.vigil.core.base.Numbers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The loop of the interactive client: a line in, a command out. Lines come from a {@link
 * LineSource}: the line editor on a terminal, plain standard input in a pipe.
 */
final class Shell {
  /** How long a command takes before its time is shown. */
  private static final long SLOW_MS = 500;

  private final CliSession session;
  private final InputStream in;
  private final boolean isTerminal;
  private final Map<String, String> environment;
  private boolean showsHints = true;

  Shell(CliSession session, InputStream in, boolean isTerminal, Map<String, String> environment) {
    this.session = session;
    this.in = in;
    this.isTerminal = isTerminal;
    this.environment = environment;
  }

  /** Where lines come from. */
  interface LineSource {
    /** The next line without its end, or null when there are no more. */
    byte[] next(String prompt) throws IOException;

    /** Keeps a line to be called back. */
    default void remember(byte[] line) {}

    /** Sets the commands whose arguments are hinted on the next line, if hints can be shown. */
    default void hint(Supplier<List<CommandDocs>> commands) {}

    /** Empties the screen. */
    default void clearScreen() {}
  }

  void run() throws IOException {
    LineSource lines =
        isTerminal ? LineEditor.open(session, environment) : ignored -> InputLine.read(in);
    if (isTerminal) {
      readPreferences();
    }
    for (byte[] line = next(lines); line != null; line = next(lines)) {
      List<byte[]> words = Quoting.split(line);
      if (words == null) {
        session.print("Invalid argument(s)\n");
        lines.remember(line);
      } else if (!words.isEmpty() && !run(words, line, lines)) {
        return;
      }
    }
  }

  private byte[] next(LineSource lines) throws IOException {
    lines.hint(showsHints ? session::docsForHints : List::of);
    return lines.next(session.prompt());
  }

  private void readPreferences() throws IOException {
    String home = environment.get("HOME");
    String name = environment.getOrDefault("REDISCLI_RCFILE", "");
    if (name.isEmpty() && home != null) {
      name = home + "/.redisclirc";
    }
    if (!Files.isRegularFile(Path.of(name)) || !Files.isReadable(Path.of(name))) {
      return;
    }
    for (String line : Files.readAllLines(Path.of(name), StandardCharsets.ISO_8859_1)) {
      List<byte[]> words = Quoting.split(line.getBytes(StandardCharsets.ISO_8859_1));
      if (words != null && !words.isEmpty() && !line.startsWith("#")) {
        setPreference(words, CliSession.word(words, 0));
      }
    }
  }

  /** Runs one line; false ends the shell. */
  private boolean run(List<byte[]> words, byte[] line, LineSource lines) throws IOException {
    long repeat = 1;
    List<byte[]> command = words;
    if (words.size() > 1 && isNumber(CliSession.word(words, 0))) {
      repeat = Numbers.leadingLong(CliSession.word(words, 0));
      if (repeat <= 0 || repeat == Long.MAX_VALUE) {
        session.print("Invalid redis-cli repeat command option value.\n");
        return true;
      }
      command = words.subList(1, words.size());
    }
    if (!SensitiveCommands.holdsSecret(command)) {
      lines.remember(line);
    }
    String first = CliSession.word(words, 0);
    if (first.equals("quit") || first.equals("exit")) {
      return false;
    } else if (first.startsWith(":")) {
      setPreference(words, first);
    } else if (first.equals("restart")) {
      session.print("Use 'restart' only in Lua debugging mode.\n");
    } else if (words.size() == 3 && first.equals("connect")) {
      session.connectTo(
          new String(words.get(1), StandardCharsets.UTF_8),
          (int) Numbers.leadingLong(CliSession.word(words, 2)));
    } else if (words.size() == 1 && first.equals("clear")) {
      lines.clearScreen();
    } else {
      long startMs = System.currentTimeMillis();
      session.issue(command, repeat);
      showElapsed(System.currentTimeMillis() - startMs);
    }
    return true;
  }

  private void showElapsed(long elapsedMs) throws IOException {
    if (elapsedMs >= SLOW_MS && session.isForPeople()) {
      long hundredths = (elapsedMs + 5) / 10;
      String fraction = Long.toString(100 + hundredths % 100).substring(1);
      session.print("(" + hundredths / 100 + "." + fraction + "s)\n");
    }
  }

  private void setPreference(List<byte[]> words, String first) throws IOException {
    String second = CliSession.word(words, 1);
    if (!first.equals(":set") || words.size() < 2) {
      session.print("unknown redis-cli internal command '" + first + "'\n");
    } else if (!second.equals("hints") && !second.equals("nohints")) {
      session.print("unknown redis-cli preference '" + second + "'\n");
    } else {
      showsHints = second.equals("hints");
    }
  }

  private static boolean isNumber(String word) {
    int start = word.startsWith("-") || word.startsWith("+") ? 1 : 0;
    if (start == word.length()) {
      return false;
    }
    for (int i = start; i < word.length(); i++) {
      if (word.charAt(i) < '0' || word.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }
}
