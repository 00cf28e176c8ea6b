package io.vigil.server;

import io.vigil.core.config.TextDirective;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.nio.file.Files;

/** The file that holds the process id; written as well as can be, like Redis's. */
final class PidFile {
  private static final String DEFAULT = "/var/run/redis.pid";

  private PidFile() {}

  /** Names it for a daemon, which always has one. */
  static void choose(StartConfiguration configuration) {
    if (configuration.settings.daemonize.get() && !configuration.settings.pidFile.isSet()) {
      configuration.settings.pidFile.adjust(DEFAULT);
    }
  }

  /** Where the file is, whatever the working directory will be; null when there is none. */
  static String path(StartConfiguration configuration) {
    TextDirective given = configuration.settings.pidFile;
    return given.isSet() ? SystemText.encoded(configuration.resolve(given.get()).toString()) : null;
  }

  /** Writes it where one is asked for. */
  static void write(StartConfiguration configuration) {
    String path = path(configuration);
    if (path == null) {
      return;
    }
    try {
      Files.writeString(configuration.resolve(path), ProcessHandle.current().pid() + "\n");
    } catch (IOException ignored) {
      // Redis too serves on without: a read-only /var/run must not keep a server from starting.
    }
  }
}
