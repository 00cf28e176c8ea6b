package io.vigil.cli.cluster;

import io.vigil.admin.tool.InputLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Asks the user, a line for each answer. */
record Questions(InputStream in, Report report) {

  /** Whether the user types yes. */
  boolean confirm(String question) throws IOException {
    report.plain(question + " (type 'yes' to accept): ");
    return isYes();
  }

  /** Whether the user types yes to a question that says what may be typed. */
  boolean agrees(String question) throws IOException {
    report.plain(question);
    return isYes();
  }

  private boolean isYes() throws IOException {
    String answer = readLine();
    return answer != null && answer.startsWith("yes");
  }

  /** What the user types; ends the command where there is nobody to answer. */
  String ask(String question) throws IOException {
    report.plain(question);
    String answer = readLine();
    if (answer == null) {
      report.plain("\n");
      throw new CommandEnd("No answer: standard input has ended.");
    }
    return answer;
  }

  private String readLine() throws IOException {
    report.flush();
    byte[] line = InputLine.read(in);
    return line == null ? null : new String(line, StandardCharsets.UTF_8);
  }
}
