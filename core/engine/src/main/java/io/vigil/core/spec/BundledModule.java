package io.vigil.core.spec;

/** The modules of Redis 8 whose commands and types are built into Vigil. */
public enum BundledModule {
  JSON("ReJSON"),
  BLOOM("bf"),
  TIMESERIES("timeseries"),
  SEARCH("search"),
  VECTORSET("vectorset");

  /** The release whose behaviour they have, 8.8.0, as MODULE LIST reports it. */
  public static final int VERSION = 80800;

  public static final String SEARCH_IS_SPREAD =
      "ERR search indexes are not supported on a spread database: they need database 0, so"
          + " vigil-shards-database must name another";

  private final String wireName;

  BundledModule(String wireName) {
    this.wireName = wireName;
  }

  public String wireName() {
    return wireName;
  }

  /** The error for a search command that Vigil leaves out. */
  public static String leftOutError(String command) {
    return "ERR unknown command '" + command + "': it is not supported by Vigil's search";
  }

  /** True for the upper-case name of a search command that Redis has and Vigil does not. */
  public static boolean leavesOut(String command) {
    return command.startsWith("FT.")
        && command
            .substring(3)
            .matches("HYBRID|PROFILE|SPELLCHECK|DROP|ADD|DEL|M?GET|(EXPLAIN|SUG|SYN|DICT).*");
  }
}
