package io.vigil.server;

import io.vigil.core.base.Latin1;
import io.vigil.core.service.ConsoleLogin;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;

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
    ConsoleLogin given = loginIn(authorization);
    // The time this takes depends only on the length of the first argument.
    return MessageDigest.isEqual(Latin1.bytes(given.password()), Latin1.bytes(password));
  }

  /** The login in a request's header, which may be null. A bearer token has no user name. */
  static ConsoleLogin loginIn(String authorization) {
    String[] parts = Objects.requireNonNullElse(authorization, "").strip().split(" +", 2);
    return switch (parts.length == 2 ? parts[0].toLowerCase(Locale.ROOT) : "") {
      case "bearer" -> new ConsoleLogin("", parts[1]);
      case "basic" -> basicLogin(parts[1]);
      default -> ConsoleLogin.NONE;
    };
  }

  private static ConsoleLogin basicLogin(String encoded) {
    try {
      String pair = new String(Base64.getDecoder().decode(encoded), StandardCharsets.ISO_8859_1);
      int colon = pair.indexOf(':');
      return colon < 0
          ? ConsoleLogin.NONE
          : new ConsoleLogin(pair.substring(0, colon), pair.substring(colon + 1));
    } catch (IllegalArgumentException malformed) {
      return ConsoleLogin.NONE;
    }
  }
}
