package io.vigil.cli.join;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.config.ConfigError;
import io.vigil.core.env.Log;
import io.vigil.server.SentinelMain;
import io.vigil.server.ServerMain;
import io.vigil.transport.SystemErrors;
import io.vigil.transport.SystemHost;
import io.vigil.transport.SystemText;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** {@code vigil join}: learns a node's role from its peers, then runs the node in this process. */
public final class JoinMain {
  private static final long RETRY_MS = 500;

  private static final Log LOG = (level, message) -> System.err.println("vigil join: " + message);

  private interface Attempt<T> {
    T run() throws IOException;
  }

  private JoinMain() {}

  /** Exits with status 2 for bad options and 1 if the node cannot start. */
  public static void main(String[] arguments) {
    if (List.of(arguments).contains("--help")) {
      System.out.print(JoinOptions.USAGE);
      return;
    }
    // Peers get their DNS records, or new addresses, while this node waits for them.
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    try {
      run(JoinOptions.parse(SystemText.encodedArguments(arguments)));
    } catch (CliExit e) {
      exit(2, e.getMessage() + "; see --help");
    } catch (ConfigError e) {
      exit(1, e.problem());
    } catch (FileSystemException e) {
      exit(1, SystemErrors.describe(e));
    } catch (IOException e) {
      exit(1, e.getMessage());
    }
  }

  private static void exit(int status, String message) {
    LOG.warning(message);
    System.exit(status);
  }

  private static void run(JoinOptions options) throws IOException, ConfigError {
    String password = SystemText.encoded(System.getenv().getOrDefault("VIGIL_PASSWORD", ""));
    NodeConfiguration configuration =
        new NodeConfiguration(options, password, new SystemHost(System::exit), LOG);
    String httpPassword = System.getenv().getOrDefault("VIGIL_HTTP_PASSWORD", "");
    if (!httpPassword.isEmpty()) {
      configuration.requireHttpPassword(SystemText.encoded(httpPassword));
    }
    String durability = System.getenv().getOrDefault("VIGIL_DURABILITY", "");
    if (!durability.isEmpty()) {
      configuration.durability(durability);
    }
    Peers peers = Peers.over(configuration.settings());
    if (options.mode() == JoinOptions.Mode.CLUSTER) {
      int httpPort = configuration.deferHttpPort();
      configuration.write(options.self());
      Thread.ofPlatform()
          .daemon()
          .name("vigil-join")
          .start(() -> joinCluster(options, peers, httpPort));
    } else if (options.mode() == JoinOptions.Mode.GROUP) {
      configuration.write(options.self());
    } else {
      Tcp saved = configuration.savedPrimary();
      boolean strong = configuration.settings().vigilConsistency.get().equals("strong");
      long start = System.nanoTime();
      Tcp primary =
          retry(
              () ->
                  new PrimaryDiscovery(options, peers, strong)
                      .find(saved, Duration.ofNanos(System.nanoTime() - start)));
      LOG.notice("the primary is " + primary);
      configuration.write(primary);
    }
    String[] file = {configuration.fileName()};
    if (options.mode() == JoinOptions.Mode.SENTINEL) {
      SentinelMain.main(file);
    } else {
      ServerMain.main(file);
    }
  }

  private static void joinCluster(JoinOptions options, Peers peers, int httpPort) {
    LOG.notice("this node is " + retry(new ClusterJoin(options, peers, LOG)::join));
    if (httpPort != 0) {
      retry(
          () ->
              peers.call(
                  options.self(), "CONFIG", "SET", "vigil-http-port", Integer.toString(httpPort)));
    }
  }

  private static <T> T retry(Attempt<T> attempt) {
    String reported = "";
    while (true) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (!reported.equals(e.getMessage())) {
          reported = e.getMessage();
          LOG.notice("waiting: " + reported);
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
    }
  }
}
