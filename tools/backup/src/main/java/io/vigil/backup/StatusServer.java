package io.vigil.backup;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vigil.backup.capture.Archiver;
import io.vigil.core.base.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** Serves the metrics and health routes of {@code run}, under the names that a server uses. */
final class StatusServer implements AutoCloseable {
  private final HttpServer http;

  /** Null while the archive is being read. */
  private volatile Archiver archiver;

  /** Does nothing if {@code address} is null. */
  StatusServer(Address address) throws IOException {
    http = address == null ? null : listen(address);
    if (http != null) {
      http.createContext("/", this::serve);
      http.setExecutor(Thread::startVirtualThread); // A silent client must not block the others.
      http.start();
    }
  }

  private static HttpServer listen(Address address) throws IOException {
    try {
      return HttpServer.create(new InetSocketAddress(address.host(), address.port()), 0);
    } catch (IOException e) {
      throw new IOException("cannot listen on " + address.joined() + ": " + e.getMessage(), e);
    }
  }

  void show(Archiver started) {
    archiver = started;
  }

  private void serve(HttpExchange exchange) throws IOException {
    Archiver shown = archiver;
    String starting = "reading the archive";
    switch (exchange.getRequestURI().getPath()) {
      case "/metrics", "/metrics/" ->
          reply(exchange, shown == null ? 503 : 200, shown == null ? starting : shown.metrics());
      case "/health", "/ready" ->
          verdict(exchange, shown == null ? starting : shown.health().problem());
      case "/live" -> verdict(exchange, shown == null || shown.health().isLive() ? null : "stuck");
      default -> reply(exchange, 404, "The routes are /metrics, /health, /ready and /live.\n");
    }
  }

  private static void verdict(HttpExchange exchange, String problem) throws IOException {
    reply(exchange, problem == null ? 200 : 503, (problem == null ? "ok" : problem) + "\n");
  }

  private static void reply(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      boolean head = exchange.getRequestMethod().equals("HEAD");
      byte[] body = text.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
      exchange.sendResponseHeaders(status, head ? -1 : body.length);
      if (!head) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  @Override
  public void close() {
    if (http != null) {
      http.stop(0);
    }
  }
}
