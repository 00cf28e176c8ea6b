package io.vigil.cli;

import io.vigil.admin.tool.CliExit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Runs a mode that watches a server, on a session with a fake one. */
final class Watcher {
  private Watcher() {}

  /** What was printed, and the exit code. */
  record Result(int code, String out) {}

  interface Mode {
    int run(CliOptions options, CliSession session) throws IOException;
  }

  static Result run(FakeServer server, boolean terminal, Mode mode, String... arguments)
      throws IOException {
    CliOptions options =
        OptionsParser.parse(
            Arrays.stream(arguments).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList(),
            terminal);
    options.port = server.port();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(out, true, StandardCharsets.UTF_8);
    CliSession session = new CliSession(options, out, err, false);
    session.connect(false);
    int code;
    try {
      code = mode.run(options, session);
    } catch (CliExit exit) {
      code = exit.code();
      err.print(exit.getMessage() == null ? "" : exit.getMessage());
    } finally {
      session.disconnect();
    }
    return new Result(code, out.toString(StandardCharsets.UTF_8));
  }
}
