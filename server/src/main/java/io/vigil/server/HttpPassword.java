package io.vigil.server;

import io.vigil.core.base.Latin1;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;

/**
 * {@code vigil-http-password}, as a bearer token or by Basic authentication with any user name.
 *
 * @param password one character per byte; null if none is needed
 */
record HttpPassword(String password) {
  static final String CHALLENGE = "Basic realm=\"Vigil\", charset=\"UTF-8\"";

  /** {@code authorization} is the request's header, or null. */
  boolean admits(String authorization) {
    if (password == null) {
      return true;
    }
    String given = authorization == null ? null : passwordIn(authorization);
    // The time this takes depends only on the length of the first argument.
    return given != null && MessageDigest.isEqual(Latin1.bytes(given), Latin1.bytes(password));
  }

  private static String passwordIn(String authorization) {
    String[] parts = authorization.strip().split(" +", 2);
    return switch (parts.length == 2 ? parts[0].toLowerCase(Locale.ROOT) : "") {
      case "bearer" -> parts[1];
      case "basic" -> basicPassword(parts[1]);
      default -> null;
    };
  }

  private static String basicPassword(String encoded) {
    try {
      String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.ISO_8859_1);
      int colon = pair.indexOf(':');
      return colon < 0 ? null : pair.substring(colon + 1);
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }
}
