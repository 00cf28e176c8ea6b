package io.vigil.embed;

import io.vigil.core.base.Address;
import io.vigil.core.base.Quote;
import io.vigil.core.env.Entropy;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;

/**
 * What each life of a node begins with.
 *
 * @param sentinel a Sentinel, not a server
 * @param host the numeric address to reach it at
 * @param port its port
 * @param lines of configuration; those in {@code disk} count instead, where there is one
 * @param disk keeps its files from one life to the next; null where they lie in a directory
 * @param log takes the lines of its log; null for silence
 * @param proxy null unless it is a proxy
 */
record Blueprint(
    boolean sentinel,
    String host,
    int port,
    List<String> lines,
    MemoryDisk disk,
    Consumer<String> log,
    ProxyPlan proxy) {
  /** {@code tls} is null unless the application supplies the engines. */
  record ProxyPlan(
      List<Address> nodes,
      long maxMemoryBytes,
      Function<String, SSLEngine> tls,
      boolean ownProcessOnly) {}

  static final String LOOPBACK = "127.0.0.1";

  /** Where a node without a directory finds its configuration, and rewrites it. */
  static final String FILE = "/vigil.conf";

  /** Files that lie in the heap may take that share of it. */
  private static final int SHARE_OF_HEAP = 4;

  /** Of a node that lies in the heap with all its files. */
  static Blueprint inMemory(
      boolean sentinel, String host, int port, List<String> lines, Consumer<String> log) {
    MemoryDisk disk = new MemoryDisk(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP);
    disk.addLines(FILE, lines);
    return new Blueprint(sentinel, host, port, lines, disk, log, null);
  }

  /** Ids as nodes of a cluster and Sentinels have them: 40 hexadecimal digits. */
  static List<String> randomIds(int count) {
    Entropy random = ThreadLocalRandom.current()::nextBytes;
    return Stream.generate(random::nextId).limit(count).toList();
  }

  String address() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }

  /** Without credentials if {@code password} is empty. It has one character per byte. */
  static String uri(String address, String password) {
    String encoded = URLEncoder.encode(password, StandardCharsets.ISO_8859_1).replace("+", "%20");
    return "redis://" + (password.isEmpty() ? "" : "default:" + encoded + "@") + address;
  }

  /** A line of configuration: the words as they are, quoted where they must be. */
  static String line(String name, Object... values) {
    StringBuilder line = new StringBuilder(name);
    for (Object value : values) {
      line.append(' ').append(quoted(value.toString()));
    }
    return line.toString();
  }

  static String quoted(String value) {
    // Configuration has one character per byte.
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return Quote.ifNeeded(new String(bytes, StandardCharsets.ISO_8859_1));
  }
}
