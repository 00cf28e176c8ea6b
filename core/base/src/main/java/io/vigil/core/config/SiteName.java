package io.vigil.core.config;

import java.util.regex.Pattern;

/** The value of {@code vigil-group-site}, which views and heartbeats carry unescaped. */
public final class SiteName {
  private static final Pattern VALID = Pattern.compile("[A-Za-z0-9_-]{0,32}");

  private SiteName() {}

  /** The empty name means no site. */
  public static boolean isValid(String name) {
    return name.isEmpty() || VALID.matcher(name).matches();
  }

  static String check(String name) {
    return isValid(name) ? null : "a site's name has up to 32 letters, digits, '-' and '_'";
  }
}
