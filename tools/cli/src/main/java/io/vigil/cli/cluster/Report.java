package io.vigil.cli.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;

/** What the user reads on standard output: plain text, and messages in the colour of their kind. */
final class Report {
  private final OutputStream out;
  private final boolean colours;

  Report(OutputStream out, boolean colours) {
    this.out = out;
    this.colours = colours;
  }

  void plain(String text) throws IOException {
    plain(text.getBytes(StandardCharsets.UTF_8));
  }

  void plain(byte[] text) throws IOException {
    out.write(text);
  }

  void info(String text) throws IOException {
    coloured("29;1m", text);
  }

  void warning(String text) throws IOException {
    coloured("33;1m", text);
  }

  void error(String text) throws IOException {
    coloured("31;1m", text);
  }

  void success(String text) throws IOException {
    coloured("32;1m", text);
  }

  /** Shows an error and has the command end with it. */
  CommandEnd failure(String text) throws IOException {
    error(text);
    return new CommandEnd(null);
  }

  void flush() throws IOException {
    out.flush();
  }

  private void coloured(String colour, String text) throws IOException {
    plain(colours ? "\033[" + colour + text + "\033[0m" : text);
  }

  /** A number with two decimals, rounded as printf does. */
  static String twoDecimals(float value) {
    return new BigDecimal(value).setScale(2, RoundingMode.HALF_EVEN).toPlainString();
  }
}
