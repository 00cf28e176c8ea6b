package io.vigil.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/** The bucket {@code b} on loopback. It ignores If-None-Match, and so shows every overwrite. */
public final class MockBucket implements AutoCloseable {
  /** An error reply. With {@code applied}, the request takes effect first. */
  public record Fault(int status, String code, boolean applied) {}

  private static final int PAGE = 3;

  public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  public final List<String> overwritten = new CopyOnWriteArrayList<>();
  public final List<String> requests = new CopyOnWriteArrayList<>();
  public volatile Predicate<String> locked = name -> false;
  volatile String authorization;

  /** If set, the bucket has this host name, and requests for any other get {@link #wrongHost}. */
  volatile String host;

  volatile Fault wrongHost;

  private final Queue<Fault> plan = new ConcurrentLinkedQueue<>();
  private final HttpServer http;

  /** {@code tls} is null for plain HTTP. */
  public MockBucket(SSLContext tls) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    http = tls == null ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
    if (http instanceof HttpsServer https) {
      https.setHttpsConfigurator(new HttpsConfigurator(tls));
    }
    http.createContext("/", this::serve);
    http.start();
  }

  int port() {
    return http.getAddress().getPort();
  }

  public Map<String, String> environment() {
    String url = (http instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
    return new HashMap<>(
        Map.of("AWS_ENDPOINT_URL", url, "AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "key"));
  }

  /** One for each of the next requests; status 0 lets one pass. */
  public void next(Fault... faults) {
    plan.addAll(List.of(faults));
  }

  private void serve(HttpExchange exchange) throws IOException {
    String name =
        exchange.getRequestURI().getPath().replaceFirst(host == null ? "^/[^/]*/?" : "^/", "");
    String method = exchange.getRequestMethod();
    byte[] body = exchange.getRequestBody().readAllBytes();
    requests.add(method + " " + name);
    authorization = exchange.getRequestHeaders().getFirst("Authorization");
    boolean found = host == null || host.equals(exchange.getRequestHeaders().getFirst("Host"));
    Fault fault = found ? plan.poll() : wrongHost;
    boolean fails = fault != null && fault.status != 0;
    if (method.equals("PUT") && (!fails || fault.applied) && objects.put(name, body) != null) {
      overwritten.add(name);
    }
    if (fails) {
      error(exchange, fault.status, fault.code);
    } else if (method.equals("DELETE") && locked.test(name)) {
      error(exchange, 403, "RetentionPolicyNotMet");
    } else if (method.equals("DELETE")) {
      objects.remove(name);
      reply(exchange, 204, new byte[0]);
    } else if (name.isEmpty()) {
      reply(exchange, 200, page(exchange.getRequestURI().getRawQuery()).getBytes(UTF_8));
    } else if (!objects.containsKey(name)) {
      error(exchange, 404, "NoSuchKey");
    } else {
      reply(exchange, 200, method.equals("GET") ? objects.get(name) : new byte[0]);
    }
  }

  private String page(String query) {
    List<String> names =
        objects.tailMap(parameter(query, "continuation-token"), false).keySet().stream()
            .filter(each -> each.startsWith(parameter(query, "prefix")))
            .limit(PAGE + 1)
            .toList();
    StringBuilder xml = new StringBuilder("<ListBucketResult>");
    xml.append("<IsTruncated>" + (names.size() > PAGE) + "</IsTruncated>");
    if (names.size() > PAGE) {
      xml.append("<NextContinuationToken>" + names.get(PAGE - 1) + "</NextContinuationToken>");
    }
    for (String name : names.subList(0, Math.min(PAGE, names.size()))) {
      int size = objects.getOrDefault(name, new byte[0]).length;
      xml.append("<Contents><Key>" + name + "</Key><Size>" + size + "</Size></Contents>");
    }
    return xml + "</ListBucketResult>";
  }

  static String parameter(String query, String name) {
    for (String pair : query.split("&")) {
      if (pair.startsWith(name + "=")) {
        return URLDecoder.decode(pair.substring(name.length() + 1), UTF_8);
      }
    }
    return "";
  }

  private static void error(HttpExchange exchange, int status, String code) throws IOException {
    String xml =
        "<?xml version=\"1.0\"?>\n<Error><Code>%s</Code><Message>Planned</Message></Error>";
    reply(exchange, status, xml.formatted(code).getBytes(UTF_8));
  }

  static void reply(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      // A reply in two packets would wait for a delayed ACK on a connection that is reused.
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      if (body.length > 0) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
