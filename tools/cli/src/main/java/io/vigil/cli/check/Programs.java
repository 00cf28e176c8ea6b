package io.vigil.cli.check;

import io.vigil.core.base.Version;

/** What the tools call themselves: the name of Redis's tool where they were started by it. */
final class Programs {
  private Programs() {}

  static String name(String own) {
    return System.getProperty("vigil.cli.name", own);
  }

  static boolean asksForVersion(String... arguments) {
    return arguments.length == 1 && (arguments[0].equals("-v") || arguments[0].equals("--version"));
  }

  static String version(String own) {
    String name = name(own);
    return name.equals(own)
        ? own
            + " "
            + Version.VIGIL
            + " (as "
            + own.replace("vigil", "redis")
            + " "
            + Version.REDIS
            + ")"
        : name + " " + Version.REDIS;
  }
}
