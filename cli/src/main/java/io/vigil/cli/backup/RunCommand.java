package io.vigil.cli.backup;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vigil.cli.backup.capture.Archiver;
import io.vigil.cli.backup.store.Store;
import io.vigil.core.base.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** {@code vigil backup run}. */
final class RunCommand {
  private RunCommand() {}

  static int run(BackupOptions options, Store store, Context context, CompletableFuture<Void> stop)
      throws IOException {
    Path spool = context.spool(options);
    Archiver.Settings settings =
        new Archiver.Settings(
            options.text("--name"),
            options.milliseconds("--retention", "7d"),
            options.milliseconds("--snapshot-interval", "24h"),
            spool,
            options.has("--spool-size")
                ? options.size("--spool-size")
                : Files.getFileStore(spool).getUsableSpace() / 2,
            options.has("--once"),
            options.has("--new-source"));
    Address metrics = metricsAddress(options.text("--metrics"));
    Archiver archiver = new Archiver(store, context.connector(options), settings, context.out());
    stop.thenRun(archiver::stop);
    HttpServer http = metrics == null ? null : serve(metrics, archiver);
    try {
      archiver.run();
    } finally {
      if (http != null) {
        http.stop(0);
      }
    }
    return 0;
  }

  private static Address metricsAddress(String text) {
    if (text == null) {
      return null;
    }
    Address address = Address.parse(text.contains(":") ? text : "127.0.0.1:" + text);
    if (address == null) {
      throw BackupOptions.mistake("--metrics must be PORT or HOST:PORT, not '" + text + "'");
    }
    return address;
  }

  private static HttpServer serve(Address address, Archiver archiver) throws IOException {
    HttpServer http;
    try {
      http = HttpServer.create(new InetSocketAddress(address.host(), address.port()), 0);
    } catch (IOException e) {
      throw new IOException("cannot listen on " + address.joined() + ": " + e.getMessage(), e);
    }
    http.createContext("/metrics", exchange -> reply(exchange, archiver.metrics()));
    http.setExecutor(Thread::startVirtualThread); // A silent client must not block the others.
    http.start();
    return http;
  }

  private static void reply(HttpExchange exchange, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
