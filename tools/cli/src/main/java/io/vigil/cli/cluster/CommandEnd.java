package io.vigil.cli.cluster;

/** Ends the command without success: a line for standard error unless the message is null. */
final class CommandEnd extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CommandEnd(String message) {
    super(message, null, false, false);
  }
}
