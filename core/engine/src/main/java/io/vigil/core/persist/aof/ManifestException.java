package io.vigil.core.persist.aof;

/** A manifest that cannot be understood; the message is the reason in the words of Redis. */
public final class ManifestException extends Exception {
  private static final long serialVersionUID = 1;

  private final int lineNumber;
  private final String line;

  ManifestException(String reason, int lineNumber, String line) {
    super(reason);
    this.lineNumber = lineNumber;
    this.line = line;
  }

  /** The line at fault, counted from 1; 0 for an empty manifest. */
  public int lineNumber() {
    return lineNumber;
  }

  /** What stands in that line, without blanks around it; null when there is nothing to show. */
  public String line() {
    return line;
  }
}
