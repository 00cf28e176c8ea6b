package io.vigil.server;

import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Address;
import io.vigil.core.base.Version;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.proxy.ProxyConfig;
import io.vigil.core.service.Doors;
import io.vigil.core.service.ProxyMetrics;
import io.vigil.core.service.ServedProxy;
import io.vigil.transport.ProcessList;
import io.vigil.transport.SerialHeap;
import io.vigil.transport.SystemHost;
import io.vigil.transport.SystemText;
import io.vigil.transport.Transport;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.util.List;

/** {@code vigil proxy}. */
public final class ProxyMain {
  private final ProcessLog log = new ProcessLog();
  private final SystemHost host = new SystemHost(log::exit);
  private final StartConfiguration configuration = new StartConfiguration(host, false);

  private ProxyMain() {}

  public static void main(String[] typed) {
    List<String> arguments = List.of(SystemText.encodedArguments(typed));
    if (arguments.contains("--help") || arguments.contains("-h")) {
      System.out.print(ProxyOptions.USAGE);
      return;
    }
    ProcessList.hide(typed, option -> option.matches(".*-pass(word)?"), true)
        .ifPresent(System.err::println);
    ProxyMain proxy = new ProxyMain();
    try {
      proxy.log.exit(proxy.run(ProxyOptions.parse(arguments)));
    } catch (ConfigError | CliExit | IOException e) {
      System.err.println("vigil proxy: " + SystemText.decoded(e.getMessage().strip()));
      System.err.println("See 'vigil proxy --help'.");
      proxy.log.exit(1);
    }
  }

  private int run(ProxyOptions options) throws ConfigError, IOException {
    EpollProvider.prepare();
    Failure.watchAllThreads(log);
    SerialHeap.keepSmall();
    ProxyConfig.prepare(configuration.settings);
    configuration.load(CommandLine.parse(options.directives().toArray(String[]::new)), log);
    log.takeOverStandardError();
    Settings settings = configuration.settings;
    Supervision supervision =
        Supervision.begin(settings.supervised.get(), System::getenv, log, new DatagramNotifier());
    if (!DescriptorLimit.adjust(log, settings, host.openFilesLimit())) {
      return 1;
    }
    Transport transport = new Transport(host, log, 1, failure -> Failure.stop(log, failure));
    if (IoUringPolicy.isAllowed(log)) {
      transport.allowIoUring();
    }
    Env env = transport.env();
    ServedProxy served = new ServedProxy(env, settings, options.nodes());
    log.role(served::role);
    log.watchSyslog(env.timers());
    List<String> nodes = options.nodes().stream().map(Address::joined).toList();
    log.notice("Vigil " + Version.VIGIL + " starts as a proxy for " + String.join(" ", nodes));
    Doors doors = new Doors(configuration.registry, env, served);
    if (!doors.open() || !openHttp(options, transport, served)) {
      return 1;
    }
    ShutdownSequence shutdown = new ShutdownSequence(env, served.owner(doors::close));
    ShutdownSequence.Options drain = new ShutdownSequence.Options(false, true, false, false);
    Signals.install(
        interrupt -> transport.execute(() -> shutdown.request(drain, null)),
        () -> Failure.aborted(log));
    served.start(
        shutdown,
        () -> {
          log.notice("Ready to accept connections");
          supervision.status("Ready to accept connections");
          supervision.ready();
        });
    transport.run();
    return 0;
  }

  /** The port stays open until the exit, so that a liveness probe does not cut a drain short. */
  private boolean openHttp(ProxyOptions options, Transport transport, ServedProxy served) {
    Settings settings = configuration.settings;
    if (settings.vigilHttpPort.get() == 0) {
      return true; // A proxy has no CONFIG SET, so it need not load the HTTP server.
    }
    HttpDoor.limitConnections(host.openFilesLimit(), settings);
    List<String> bind = options.hasBind() ? settings.bindAddresses.get() : List.of("*", "-::*");
    return new HttpDoor(
            configuration.registry,
            transport.env(),
            served,
            new ProxyMetrics(transport.env(), served),
            () -> bind,
            transport::execute,
            transport::httpsEngine)
        .open();
  }
}
