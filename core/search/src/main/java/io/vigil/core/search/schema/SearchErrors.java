package io.vigil.core.search.schema;

import io.vigil.core.spec.CommandError;

/** The errors that definitions and queries have in common. */
public final class SearchErrors {
  private static final int MOST_QUOTED = 100;

  private SearchErrors() {}

  public static CommandError arguments(String message) {
    return new CommandError("SEARCH_PARSE_ARGS " + message);
  }

  /** For a feature of Redis that Vigil leaves out. */
  public static CommandError unsupported(String feature) {
    return new CommandError("ERR " + feature + " is not supported");
  }

  public static CommandError limit(String what, long most) {
    return new CommandError("ERR too many " + what + ": the limit is " + most);
  }

  /** As much of a user's text as an error repeats. */
  public static String brief(String text) {
    return text.length() <= MOST_QUOTED ? text : text.substring(0, MOST_QUOTED) + "...";
  }
}
