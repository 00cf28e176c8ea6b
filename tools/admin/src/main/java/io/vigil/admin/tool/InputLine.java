package io.vigil.admin.tool;

import io.vigil.transport.SystemErrors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Lines that are typed, or come from a file in the place of that. */
public final class InputLine {
  private InputLine() {}

  /** The next line without its end, or null when there is none; nothing behind it is read. */
  public static byte[] read(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int b = in.read();
    if (b < 0) {
      return null;
    }
    for (; b >= 0 && b != '\n'; b = in.read()) {
      line.write(b);
    }
    return line.toByteArray();
  }

  /** Asks for a password; on a terminal it is not shown while typed. */
  public static byte[] askPassword(String question, InputStream in, boolean isTerminal) {
    if (isTerminal && System.console() != null) {
      char[] typed = System.console().readPassword("%s", question);
      return typed == null ? null : new String(typed).getBytes(StandardCharsets.UTF_8);
    }
    try {
      return read(in);
    } catch (IOException e) {
      throw new CliExit(1, "Cannot read the password: " + SystemErrors.reason(e));
    }
  }
}
