package io.vigil.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.vigil.core.base.Address;
import io.vigil.core.base.ByteText;
import io.vigil.core.base.JsonObject;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.observe.Exposition;
import io.vigil.core.observe.Metrics;
import io.vigil.core.service.Health;
import io.vigil.core.service.MetricsSource;
import io.vigil.core.service.Served;
import io.vigil.core.service.Telemetry;
import io.vigil.core.session.ClientSettings;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Answers by HTTP what other machines ask of a process, on {@code vigil-http-port}.
 *
 * <pre>
 *   GET /          the web console, with its files and status under /console/
 *   GET /ready     as /health, but 503 on a Sentinel without a quorum
 *   GET /metrics   INFO for Prometheus
 *   GET /health    200 while it can do its work, 503 with the reason while it cannot
 *   GET /live      200 while the event loop responds
 *   GET /primary   200 on a primary that takes writes, else 503: for a load balancer
 *   GET /replica   200 on a replica that follows its primary, else 503
 * </pre>
 *
 * <p>The JDK's server does it, with threads of its own. Each question is put to the core, where it
 * waits its turn as a command does; a core that does not answer in time is not well.
 */
final class HttpDoor {
  private static final long PATIENCE_SECONDS = 5;
  private static final String PLAIN = "text/plain; charset=utf-8";
  private static final String PATHS =
      "the paths are /metrics, /health, /ready, /live, /primary, /replica and /\n";
  private static final String PROXY_PATHS = "the paths are /metrics, /health, /ready and /live\n";

  private static final Answer TIMEOUT =
      new Answer(503, PLAIN, "no response within " + PATIENCE_SECONDS + " seconds\n");

  private static final Answer UNAUTHORIZED = new Answer(401, PLAIN, "a password is required\n");

  private final Settings settings;
  private final Log log;
  private final Served served;
  private final MetricsSource source;
  private final Supplier<List<String>> bind;
  private final Consumer<Runnable> core;
  private final HttpWorkers threads = new HttpWorkers();
  private final ScrapeStats scrapes = new ScrapeStats();
  private final Https https;

  /** Null on a proxy. */
  private final ConsoleData console;

  private volatile HttpPassword password;
  private List<HttpServer> servers = List.of();

  static {
    // Who sends or reads slowly, or just stays, does not keep others out.
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    System.setProperty("sun.net.httpserver.maxRspTime", "30");
    System.setProperty("sun.net.httpserver.clockTick", "1000");
    System.setProperty("sun.net.httpserver.maxIdleConnections", "64");
    System.setProperty("sun.net.httpserver.maxReqHeaderSize", "16384");
  }

  /**
   * Lets HTTP use the file descriptors that clients and data files do not need. A connection that
   * has sent nothing holds no buffer. Must be called before the first listener opens.
   */
  static void limitConnections(long openFilesLimit, Settings settings) {
    long reserved = ClientSettings.reservedFiles(settings, openFilesLimit);
    long spare = openFilesLimit - settings.maxClients.get() - reserved;
    System.setProperty(
        "jdk.httpserver.maxConnections", Integer.toString(Math.clamp(spare, 200, 8192)));
  }

  private record Answer(int status, String type, String text) {}

  private record Scrape(long startedNanos, String info, Metrics others) {}

  /**
   * @param source a {@link Telemetry} also gets the web console
   * @param bind supplies the addresses to listen on, in the syntax of that directive
   * @param core runs a task in the core soon, from any thread
   * @param tlsEngines supplies an engine for each connection, with {@code vigil-http-tls}
   */
  HttpDoor(
      ConfigRegistry registry,
      Env env,
      Served served,
      MetricsSource source,
      Supplier<List<String>> bind,
      Consumer<Runnable> core,
      Supplier<SSLEngine> tlsEngines) {
    this.settings = registry.settings();
    this.log = env.log();
    this.served = served;
    this.source = source;
    this.bind = bind;
    this.core = core;
    this.console =
        source instanceof Telemetry telemetry
            ? new ConsoleData(settings, env, served.mode(), telemetry, core)
            : null;
    this.https = new Https(tlsEngines);
    readPassword();
    registry.afterChange("vigil-http-password", this::readPassword);
    registry.afterChange("vigil-http-tls", this::open);
    registry.onChange(
        "vigil-http-port",
        () -> open() ? null : "Unable to listen on this port. Check server logs.");
    registry.afterChange("bind", this::open);
  }

  private void readPassword() {
    password =
        new HttpPassword(
            settings.vigilHttpPassword.isSet() ? settings.vigilHttpPassword.get() : null);
  }

  /**
   * Listens as the configuration says, and no longer as it said before; false when it cannot, which
   * has been logged.
   */
  boolean open() {
    close();
    int port = settings.vigilHttpPort.getInt();
    if (console != null) {
      console.recordHistory(port != 0);
    }
    if (port == 0) {
      return true;
    }
    List<HttpServer> opened = new ArrayList<>();
    servers = opened;
    for (String address : addresses(bind.get())) {
      boolean optional = address.startsWith("-");
      String host = optional ? address.substring(1) : address;
      try {
        opened.add(listen(host, port));
      } catch (IOException e) {
        if (!isUnsupportedFamily(e) && !(optional && e instanceof BindException)) {
          log.warning("Could not listen for HTTP on " + host + ":" + port + ": " + e.getMessage());
          close();
          return false;
        }
      }
    }
    return true;
  }

  /** Such an address is skipped, as it is for the client port. */
  private static boolean isUnsupportedFamily(IOException error) {
    return error.getCause() instanceof UnsupportedAddressTypeException;
  }

  /** The JDK's sockets for all of IPv4 take all of IPv6 too. */
  private static List<String> addresses(List<String> bind) {
    boolean everywhere = bind.stream().anyMatch(address -> address.endsWith("*"));
    return everywhere ? List.of("*") : bind;
  }

  private HttpServer listen(String host, int port) throws IOException {
    InetSocketAddress address =
        host.equals("*")
            ? new InetSocketAddress(port)
            : new InetSocketAddress(InetAddress.getByName(host), port);
    BoundAddresses bound =
        address.getAddress().isAnyLocalAddress() ? new BoundAddresses(bind.get()) : null;
    HttpServer server = create(address, settings.tcpBacklog.getInt());
    server.createContext(
        "/",
        exchange -> {
          if (bound == null || bound.contains(exchange.getLocalAddress().getAddress())) {
            serve(exchange);
          } else {
            exchange.close();
          }
        });
    server.setExecutor(threads);
    server.start();
    return server;
  }

  private HttpServer create(InetSocketAddress address, int backlog) throws IOException {
    if (!settings.vigilHttpTls.get()) {
      return HttpServer.create(address, backlog);
    }
    HttpsServer server = HttpsServer.create(address, backlog);
    server.setHttpsConfigurator(https);
    return server;
  }

  /** Stops listening; answers under way are cut short. */
  void close() {
    servers.forEach(server -> server.stop(0));
    servers = List.of();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      boolean head = method.equals("HEAD");
      Answer answer =
          head || method.equals("GET")
              ? answer(exchange)
              : new Answer(405, PLAIN, "only GET and HEAD are allowed\n");
      byte[] body = answer.text.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", answer.type);
      exchange
          .getResponseHeaders()
          .set("Content-Security-Policy", ConsoleFiles.CONTENT_SECURITY_POLICY);
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      if (answer.equals(UNAUTHORIZED)) {
        exchange.getResponseHeaders().set("WWW-Authenticate", HttpPassword.CHALLENGE);
      }
      exchange.sendResponseHeaders(answer.status, head ? -1 : body.length);
      if (!head) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  /** Probes need no password: load balancers and kubelets have no safe place for one. */
  private Answer answer(HttpExchange exchange) throws IOException {
    return switch (exchange.getRequestURI().getPath()) {
      case "/live" -> inCore(() -> new Answer(200, PLAIN, "live\n")).orElse(TIMEOUT);
      case "/health" -> check(served::health, null);
      case "/ready" -> check(source::readiness, null);
      case "/primary" -> check(served::health, "primary");
      case "/replica" -> check(served::health, "replica");
      default -> guardedAnswer(exchange);
    };
  }

  /**
   * Without {@code vigil-http-password}, other machines need the data's password for the console.
   */
  private Answer guardedAnswer(HttpExchange exchange) throws IOException {
    URI request = exchange.getRequestURI();
    String authorization = exchange.getRequestHeaders().getFirst("Authorization");
    HttpPassword own = password;
    if (!own.admits(authorization)) {
      return UNAUTHORIZED;
    }
    if (request.getPath().equals("/metrics")) {
      return metrics();
    }
    if (console == null) {
      return new Answer(404, PLAIN, PROXY_PATHS);
    }
    InetSocketAddress remote = exchange.getRemoteAddress();
    if (own.password() == null && !remote.getAddress().isLoopbackAddress()) {
      Address browser = new Address(remote.getAddress().getHostAddress(), remote.getPort());
      Optional<Boolean> admitted =
          inCore(() -> console.admits(HttpPassword.loginIn(authorization), browser));
      if (!admitted.orElse(false)) {
        return admitted.isPresent() ? UNAUTHORIZED : TIMEOUT;
      }
    }
    return consoleAnswer(request);
  }

  private Answer consoleAnswer(URI request) throws IOException {
    String query = Objects.requireNonNullElse(request.getQuery(), "");
    return switch (request.getPath()) {
      case "/console/status" -> json(() -> console.status(query));
      case "/console/history" -> json(() -> console.history(query));
      default -> {
        ConsoleFiles.Content file = ConsoleFiles.find(request.getPath());
        yield file == null
            ? new Answer(404, PLAIN, PATHS)
            : new Answer(200, file.type(), file.text());
      }
    };
  }

  /** Runs {@code collect} in the core, and its result on this thread. */
  private Answer json(Supplier<Supplier<JsonObject>> collect) {
    return inCore(collect)
        .map(result -> new Answer(200, "application/json", result.get().toString()))
        .orElse(TIMEOUT);
  }

  /**
   * Empty on a timeout. Callers format the result afterwards, so that commands do not wait for
   * that.
   */
  private <T> Optional<T> inCore(Supplier<T> task) {
    CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    return threads.respond(
        () -> {
          core.accept(() -> result.complete(Optional.of(task.get())));
          return result
              .completeOnTimeout(Optional.empty(), PATIENCE_SECONDS, TimeUnit.SECONDS)
              .join();
        });
  }

  private Answer metrics() {
    long requestedNanos = System.nanoTime();
    Scrape scrape = inCore(this::scrape).orElse(null);
    if (scrape == null) {
      scrapes.timedOut();
      return TIMEOUT;
    }
    Metrics metrics = new Metrics();
    if (!scrape.info.isEmpty()) {
      Exposition.add(scrape.info, metrics);
      scrapes.finished(
          metrics, scrape.startedNanos - requestedNanos, System.nanoTime() - requestedNanos);
    }
    return new Answer(200, Exposition.CONTENT_TYPE, metrics.text() + scrape.others.text());
  }

  private Scrape scrape() {
    Scrape scrape = new Scrape(System.nanoTime(), source.info(), new Metrics());
    source.addMetrics(scrape.others);
    return scrape;
  }

  private Answer check(Supplier<Health> check, String role) {
    return inCore(check).map(health -> health(health, role)).orElse(TIMEOUT);
  }

  /** Well, and of the role that is asked for, if any. */
  private static Answer health(Health health, String role) {
    if (role != null && !role.equals(health.role())) {
      return new Answer(503, PLAIN, "this is a " + health.role() + "\n");
    }
    String problem = "primary".equals(role) ? health.writeProblem() : health.problem();
    return problem == null
        ? new Answer(200, PLAIN, health.role() + "\n")
        : new Answer(503, PLAIN, health.role() + ": " + ByteText.decode(problem) + "\n");
  }
}
