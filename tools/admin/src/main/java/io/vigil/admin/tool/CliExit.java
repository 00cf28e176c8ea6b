package io.vigil.admin.tool;

/** Ends the tool: an exit code, and a line for stderr unless the message is null. */
public final class CliExit extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int code;

  public CliExit(int code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  public int code() {
    return code;
  }
}
