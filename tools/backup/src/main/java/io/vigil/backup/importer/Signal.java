package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.admin.tool.InputLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The operator's word to cut over: a file, or a line of input. It holds for later attempts too. */
final class Signal {
  private final Path file;
  private volatile boolean given;
  private volatile String inputEnd;

  /** Without a {@code file} or an input, the word counts as given. */
  Signal(Path file, InputStream in, Report report) {
    this.file = file;
    given = file == null && in == null;
    if (file != null && Files.exists(file)) {
      report.say("Warning: " + file + " exists, so the cut-over follows the verification at once.");
    }
    if (file == null && in != null) {
      Thread.ofPlatform().daemon().start(() -> read(in, report));
    }
  }

  private void read(InputStream in, Report report) {
    try {
      for (byte[] line = InputLine.read(in); line != null; line = InputLine.read(in)) {
        if (new String(line, UTF_8).strip().equalsIgnoreCase("cutover")) {
          given = true;
          return;
        }
        report.say(prompt());
      }
      inputEnd = "the input has ended";
    } catch (IOException e) {
      inputEnd = "the input has failed (" + e.getMessage() + ")";
    }
  }

  String prompt() {
    return (file == null ? "Type cutover" : "Create " + file) + " to cut over.";
  }

  void requirePossible() throws Refused {
    if (inputEnd != null) {
      throw new Refused(
          inputEnd + " without the word cutover. A script can pass --cutover-when FILE");
    }
  }

  boolean isGiven() throws Refused {
    requirePossible();
    return given || (file != null && Files.exists(file));
  }
}
