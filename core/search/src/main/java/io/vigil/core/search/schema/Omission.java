package io.vigil.core.search.schema;

import io.vigil.core.base.Quote;
import io.vigil.core.spec.CommandError;

/** Something of Redis's search that Vigil cannot hold. No key depends on it. */
public record Omission(String subject, String reason) {
  public static final String REMEDY = "set vigil-skip-unsupported-indexes yes";

  /** How the log's warning about one begins. */
  public static final String WARNING = "Loading the keys without Redis's search ";

  public static final Omission DICTIONARIES =
      new Omission(
          "dictionaries", "spelling correction is not supported (FT.DICTDEL empties them)");

  public static Omission of(String index, CommandError cause) {
    return new Omission(subject(index), reason(cause));
  }

  public static String subject(String index) {
    return "index " + Quote.of(SearchErrors.brief(index));
  }

  static String reason(CommandError cause) {
    return cause.text().replaceFirst("^(ERR|SEARCH_\\w+) ", "");
  }

  public String text() {
    return subject + ": " + reason;
  }

  /** Stops the load. */
  public void refuse() {
    throw new CommandError(
        "ERR cannot load Redis's search " + text() + ". To load all keys without it, " + REMEDY);
  }
}
