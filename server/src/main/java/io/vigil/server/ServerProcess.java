package io.vigil.server;

import io.vigil.core.base.Version;
import io.vigil.core.config.ChoiceDirective;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.persist.load.DefaultAof;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.service.Doors;
import io.vigil.core.service.Served;
import io.vigil.core.service.ServedNode;
import io.vigil.core.service.ServedSentinel;
import io.vigil.core.service.StartedFrom;
import io.vigil.core.service.Telemetry;
import io.vigil.transport.Permissions;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SystemHost;
import io.vigil.transport.SystemText;
import io.vigil.transport.Transport;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * One process, server or Sentinel, from its arguments to its end.
 *
 * <pre>
 *   arguments -> configuration -> [ start detached, wait, exit ] -> log, loops, node
 *             -> sockets -> pid file -> data -> "Ready to accept connections" -> serve
 * </pre>
 *
 * <p>Whatever fails before the last step ends the process with status 1, after saying why. Lines,
 * texts and their order are Redis's.
 */
final class ServerProcess {
  private final ProcessLog log = new ProcessLog();
  private final SystemHost host = new SystemHost(log::exit);
  private final CommandLine commandLine;
  private final String[] typed;
  private final boolean sentinel;
  private final StartConfiguration configuration;
  private final Settings settings;
  private Served served;
  private Doors doors;
  private HttpDoor httpDoor;
  private ShutdownSequence shutdown;
  private Supervision supervision;
  private volatile boolean interrupted;

  private ServerProcess(String[] typed, String[] arguments, boolean sentinelProgram) {
    commandLine = CommandLine.parse(arguments);
    this.typed = typed;
    sentinel = sentinelProgram || commandLine.sentinel();
    configuration = new StartConfiguration(host, sentinel);
    settings = configuration.settings;
  }

  /** Runs the process; does not return. */
  static void start(String[] typed, boolean sentinelProgram) {
    String[] arguments = SystemText.encodedArguments(typed);
    int status = Usage.answer(arguments);
    if (status < 0) {
      EpollProvider.prepare();
      ServerProcess process = new ServerProcess(typed, arguments, sentinelProgram);
      process.log.exit(process.run());
    }
    System.exit(status);
  }

  private int run() {
    Failure.watchAllThreads(log);
    try {
      // Before the configuration is read, which may wait for the standard input.
      ProcessList.hide(typed, this::isSecretOption, true).ifPresent(System.err::println);
      configuration.load(commandLine, log);
      if (sentinel && !sentinelFileIsUsable()) {
        return 1;
      }
      supervision =
          Supervision.begin(settings.supervised.get(), System::getenv, log, new DatagramNotifier());
      boolean background = settings.daemonize.get() && !supervision.isSupervised();
      if (background && !Daemon.isDaemon()) {
        return Daemon.start(
            typed,
            sentinel,
            System.getProperty("user.dir"),
            settings.logFile.get(),
            configuration.standardInput);
      }
      return serve();
    } catch (ConfigError e) {
      report(e);
    } catch (IOException e) {
      log.warning(e.getMessage());
    }
    return 1;
  }

  /** ACL rules and Sentinel's lines may hold passwords, and a command's new name serves as one. */
  private boolean isSecretOption(String option) {
    String name = option.startsWith("--") ? option.substring(2).toLowerCase(Locale.ROOT) : "";
    return configuration.registry.isSensitive(name)
        || name.equals("user")
        || name.equals("rename-command")
        || (name.equals("sentinel")
            && commandLine.options().toLowerCase(Locale.ROOT).contains("-pass"));
  }

  /** A file that cannot be opened is a log line, everything else goes to the standard error. */
  private void report(ConfigError error) {
    if (error.isReport()) {
      System.err.println(SystemText.decoded(error.getMessage()));
    } else {
      log.warning(error.getMessage());
    }
  }

  private boolean sentinelFileIsUsable() {
    if (configuration.file == null) {
      log.warning("Sentinel needs config file on disk to save state. Exiting...");
      return false;
    }
    if (!Files.isWritable(configuration.resolve(configuration.file))) {
      log.warning(
          "Sentinel config file "
              + configuration.file
              + " is not writable: Permission denied. Exiting..."
              + " Copy it to a directory that this user can write"
              + Permissions.explain(configuration.resolve(configuration.file))
              + ".");
      return false;
    }
    return true;
  }

  private int serve() throws ConfigError, IOException {
    log.takeOverStandardError();
    announce();
    PidFile.choose(configuration);
    Transport transport =
        new Transport(
            host, log, settings.ioThreads.getInt(), failure -> Failure.stop(log, failure));
    boolean allowsIoUring = IoUringPolicy.isAllowed(log);
    if (allowsIoUring) {
      transport.allowIoUring();
    }
    Env env = transport.env();
    if (!DescriptorLimit.adjust(log, settings, host.openFilesLimit())) {
      return 1;
    }
    StartedFrom from = configuration.startedFrom();
    if (!sentinel) {
      DefaultAof.apply(env, from.registry().settings(), from.loader());
    }
    served = sentinel ? new ServedSentinel(env, from) : new ServedNode(env, from);
    log.role(served::role);
    log.notice("monotonic clock: POSIX clock_gettime");
    doors = new Doors(configuration.registry, env, served);
    shutdown = new ShutdownSequence(env, served.owner(this::stopListening));
    HttpDoor.limitConnections(host.openFilesLimit(), settings);
    httpDoor =
        new HttpDoor(
            configuration.registry,
            env,
            served,
            Telemetry.of(served),
            settings.bindAddresses::get,
            transport::execute,
            transport::httpsEngine);
    if (!doors.open() || !httpDoor.open()) {
      return 1;
    }
    PidFile.write(configuration);
    showMode();
    SystemWarnings.backlog(log, settings.tcpBacklog.getInt());
    if (!sentinel) {
      log.warning("Server initialized");
      SystemWarnings.smallMemory(log, host.physicalMemoryBytes());
    }
    Signals.install(interrupt -> onSignal(transport, interrupt), () -> Failure.aborted(log));
    // Whoever started us is gone, and our replicas go as we do: nobody is waited for, as what is
    // not saved in time is lost.
    StandardInputWatch.startIfAsked(
        () -> transport.execute(() -> endBy(settings.shutdownOnSigterm, true)));
    if (!sentinel) {
      CompilerThreads.makePreemptible(log);
      new WarmUp(
              log, scratchDirectory(), allowsIoUring, () -> IdleCpu.isAvailable(System::nanoTime))
          .scheduleFor(
              env.timers(), () -> served.role() == 'S' && !settings.vigilGroupWitness.isThisNode());
      TrainingGroup.startIfAsked(log, SystemHost.resolve(host, "."), allowsIoUring);
    }
    log.watchSyslog(env.timers());
    served.start(shutdown, this::ready);
    new ReadinessWatch(env, served, shutdown, supervision).run();
    transport.run();
    return 0;
  }

  /** In a container with a read-only root, only the data directory is writable. */
  private Path scratchDirectory() {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    return Files.isWritable(temporary) ? temporary : SystemHost.resolve(host, ".");
  }

  private void announce() {
    log.warning("oO0OoO0OoO0Oo Vigil " + Version.VIGIL + " is starting oO0OoO0OoO0Oo");
    log.warning(
        "Redis version="
            + settings.redisVersion().text()
            + ", bits=64, commit=00000000, modified=0, pid="
            + host.processId()
            + ", just started");
    log.warning(
        typed.length > 0
            ? "Configuration loaded"
            : "Warning: no config file specified, using the default config. In order to specify"
                + " a config file use vigil-server /path/to/redis.conf");
  }

  private void stopListening() {
    supervision.stopping();
    doors.close();
    httpDoor.close();
  }

  private void showMode() {
    if (settings.alwaysShowLogo.get()) {
      log.raw(
          Logo.text(
              settings.redisVersion().text(),
              served.mode(),
              settings.clientPort(),
              host.processId()));
    } else {
      log.notice("Running mode=" + served.mode() + ", port=" + settings.clientPort() + ".");
    }
  }

  private void ready() {
    if (!sentinel) {
      if (doors.hasTcp()) {
        log.notice("Ready to accept connections");
      }
      if (doors.hasUnix()) {
        log.notice("The server is now ready to accept connections at " + settings.unixSocket.get());
      }
    }
    SystemWarnings.smallMaxMemory(log, settings.maxMemoryBytes.get());
    if (Daemon.isDaemon()) {
      log.toStandardOutput(false);
      log.flush();
      Daemon.ready();
    }
  }

  /** On the signal's own thread. */
  private void onSignal(Transport transport, boolean interrupt) {
    if (interrupt && StandardInputWatch.isAsked()) {
      return; // A terminal sends it to all processes of a group: the one that started them acts.
    }
    if (interrupt && interrupted) {
      log.fromSignalHandler("You insist... exiting now.");
      removeUnfinishedFile(transport.env().disk());
      log.flush();
      Runtime.getRuntime().halt(1);
    }
    log.fromSignalHandler(
        "Received " + (interrupt ? "SIGINT" : "SIGTERM") + " scheduling shutdown...");
    interrupted = interrupt;
    ChoiceDirective how = interrupt ? settings.shutdownOnSigint : settings.shutdownOnSigterm;
    transport.execute(() -> endBy(how, false));
  }

  /** The data set may just be being saved for the last time. */
  private void removeUnfinishedFile(Disk disk) {
    try {
      disk.delete(Persistence.temporaryName(host.processId()));
    } catch (IOException e) {
      log.fromSignalHandler("Could not remove the incomplete RDB file: " + e.getMessage());
    }
  }

  private void endBy(ChoiceDirective how, boolean now) {
    ShutdownSequence.Options options =
        new ShutdownSequence.Options(
            how.includes("save"),
            how.includes("nosave"),
            now || how.includes("now"),
            how.includes("force"),
            !now && how.includes("safe"),
            !now && how.includes("failover"));
    supervision.stopping();
    shutdown.signal(options, () -> interrupted = false);
  }
}
