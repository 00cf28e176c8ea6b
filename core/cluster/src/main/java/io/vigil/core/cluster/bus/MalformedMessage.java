package io.vigil.core.cluster.bus;

/** Bytes on the bus that are no message; the text says what is wrong. */
final class MalformedMessage extends Exception {
  private static final long serialVersionUID = 1;

  MalformedMessage(String text) {
    super(text, null, false, false);
  }
}
