package io.vigil.server;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.service.StartedFrom;
import io.vigil.transport.SystemDisk;
import io.vigil.transport.SystemHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The configuration of a process as it starts: arguments, standard input, file, settings. */
final class StartConfiguration {
  private static final int SENTINEL_PORT = 26379;

  final SystemHost host;
  final ConfigRegistry registry;
  final Settings settings;
  final boolean sentinel;

  /** Absolute path of the configuration file, or null. */
  String file;

  /** What came from the standard input, for a daemon to read again. */
  byte[] standardInput = {};

  private ConfigLoader loader;

  StartConfiguration(SystemHost host, boolean sentinel) {
    this.host = host;
    this.sentinel = sentinel;
    settings = new Settings(host);
    registry = new ConfigRegistry(settings);
  }

  /** Reads everything that {@code commandLine} names; the log then has its level and file. */
  void load(CommandLine commandLine, ProcessLog log) throws ConfigError, IOException {
    Disk disk = new SystemDisk(host);
    loader = new ConfigLoader(registry, disk, host, log, sentinel);
    if (sentinel) {
      settings.port.adjust(SENTINEL_PORT);
      settings.protectedMode.adjust(false);
    }
    if (variable("VIGIL_REDIS_VERSION", "7", "8").equals("7")) {
      settings.vigilRedisVersion.defaultTo("7");
    }
    String protection = variable("VIGIL_PROTECTED_MODE", "yes", "no", "private");
    if ("no".equals(protection)) {
      settings.protectedMode.adjust(false);
    } else if ("private".equals(protection)) {
      settings.protectedMode.admitPrivateNetworks();
    }
    variable("VIGIL_IO_URING", "yes", "no");
    if (commandLine.configFile() != null) {
      file = loader.absolute(commandLine.configFile());
    }
    String fromInput = null;
    if (commandLine.readsStandardInput()) {
      standardInput = System.in.readNBytes((int) disk.configLimitBytes() + 1);
      fromInput = new String(standardInput, StandardCharsets.ISO_8859_1);
    }
    loader.load(file, fromInput, commandLine.options());
    registry.follow(() -> configure(log));
    log.file(settings.logFile.isSet() ? resolve(settings.logFile.get()).toString() : "");
    if (settings.syslogEnabled.get()) {
      if (Runtime.version().feature() < 25) {
        throw ConfigLoader.fatal(null, "'syslog-enabled yes' needs Java 25");
      }
      log.syslog(
          new Syslog(
              new DatagramNotifier(), settings.syslogIdent.get(), settings.syslogFacility.get()));
    }
    warnOfUnwritableDirectory(log);
  }

  /** The value of an environment variable, which must be empty or one of these. */
  private static String variable(String name, String... values) throws ConfigError {
    String value = System.getenv().getOrDefault(name, "");
    if (!value.isEmpty() && !List.of(values).contains(value)) {
      throw ConfigLoader.fatal(
          null, name + " is '" + value + "'; it must be one of " + String.join(", ", values));
    }
    return value;
  }

  private void configure(ProcessLog log) {
    log.level(settings.logLevel.get());
    log.format(settings.logFormat.get(), settings.logTimestampFormat.get());
    log.hideUserData(settings.hideUserDataFromLog.get());
  }

  /** Only a warning: as in Redis, a server that cannot save may still serve reads. */
  private void warnOfUnwritableDirectory(ProcessLog log) {
    boolean saves =
        settings.appendOnly.get()
            || settings.clusterEnabled.get()
            || !settings.savePoints.get().isEmpty();
    Path aof = resolve(settings.appendDirname.get());
    boolean aofOnly =
        Files.isWritable(resolve("")) && settings.appendOnly.get() && Files.exists(aof);
    Path directory = aofOnly ? aof : resolve("");
    if (!sentinel && saves && !Files.isWritable(directory)) {
      log.warning(
          "The data directory "
              + directory
              + " is not writable, so nothing can be saved. Give this user write access, or choose"
              + " another with --dir.");
    }
  }

  /** What a node is made from; once everything has been read. */
  StartedFrom startedFrom() {
    String java = System.getProperty("java.home") + "/bin/java";
    String executable = ProcessHandle.current().info().command().orElse(java);
    return new StartedFrom(registry, loader, file, executable, PidFile.path(this));
  }

  /** {@code path} against the working directory. */
  Path resolve(String path) {
    return SystemHost.resolve(host, path);
  }
}
