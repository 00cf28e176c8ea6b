package io.vigil.backup.store;

import java.util.regex.Pattern;

/** The names that every {@link Store} accepts. None of them can lead out of the destination. */
public final class ObjectNames {
  private static final String SEGMENT = "[\\w-][\\w.-]*";
  private static final Pattern NAME = Pattern.compile(SEGMENT + "(/" + SEGMENT + ")*");

  private ObjectNames() {}

  public static boolean isValid(String name) {
    return NAME.matcher(name).matches();
  }

  /** Returns the name if it is valid. */
  public static String check(String name) {
    if (!isValid(name)) {
      throw new IllegalArgumentException("not an object name: " + name);
    }
    return name;
  }

  /** Returns the prefix if a valid name can start with it. */
  public static String checkPrefix(String prefix) {
    if (!isValid(prefix + "x")) {
      throw new IllegalArgumentException("not the start of an object name: " + prefix);
    }
    return prefix;
  }
}
