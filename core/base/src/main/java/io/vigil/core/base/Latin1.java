package io.vigil.core.base;

import java.nio.charset.StandardCharsets;

/** Text with one character per byte, as keys and arguments are held. */
public final class Latin1 {
  private Latin1() {}

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
