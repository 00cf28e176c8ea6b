package io.vigil.transport;

import io.vigil.core.base.Sequences;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Finds a host's current address inside an application, whose JVM caches lookups and has no way to
 * bypass that for one caller. It reads the hosts file and asks the name servers itself, and leaves
 * the names that they do not know to the JVM.
 *
 * <p>With the JVM's resolver alone, a rolling restart that gives every node a new address, as on
 * Kubernetes, cuts the proxy off until its entries expire: for 15 s in a restart of 17 s, against
 * under 2 s with this class. JNDI's DNS provider knows neither the hosts file nor search domains,
 * and embed may require no library.
 *
 * @param hostsFile null if there is none to read
 * @param resolvConf null if no name server is to be asked
 */
record UncachedResolver(Path hostsFile, Path resolvConf, int dnsPort, int timeoutMs) {
  private static final int DNS_PORT = 53;

  /** Short, because a connection attempt waits, and the JVM may still have the answer. */
  private static final int TIMEOUT_MS = 200;

  /** Uses the sources of the JVM's own resolver, as far as they are known. */
  static UncachedResolver ofJvm() {
    String hostsFile = System.getProperty("jdk.net.hosts.file");
    if (hostsFile != null) {
      return new UncachedResolver(Path.of(hostsFile), null, DNS_PORT, TIMEOUT_MS);
    }
    return System.getProperty("os.name").equals("Linux") && !hasCustomResolver()
        ? new UncachedResolver(
            Path.of("/etc/hosts"), Path.of("/etc/resolv.conf"), DNS_PORT, TIMEOUT_MS)
        : new UncachedResolver(null, null, DNS_PORT, TIMEOUT_MS);
  }

  private static boolean hasCustomResolver() {
    // Null on Java 17, whose resolver cannot be replaced.
    Class<?> service =
        Class.forName(InetAddress.class.getModule(), "java.net.spi.InetAddressResolverProvider");
    return service != null && ServiceLoader.load(service).stream().findAny().isPresent();
  }

  /** The JVM's choice among the host's addresses holds for as long as it is one of them. */
  InetAddress resolve(String host) throws UnknownHostException {
    List<InetAddress> current;
    try {
      current = addresses(host);
    } catch (IOException unavailable) {
      return InetAddress.getByName(host);
    }
    if (current.size() <= 1) {
      return current.isEmpty() ? InetAddress.getByName(host) : current.get(0);
    }
    try {
      InetAddress cached = InetAddress.getByName(host);
      return current.contains(cached) ? cached : firstOfFamily(current, cached.getClass());
    } catch (UnknownHostException cachedFailure) {
      return firstOfFamily(current, Inet4Address.class);
    }
  }

  private static InetAddress firstOfFamily(List<InetAddress> addresses, Class<?> family) {
    return addresses.stream().filter(family::isInstance).findFirst().orElse(addresses.get(0));
  }

  /** Empty if neither source knows the host. */
  List<InetAddress> addresses(String host) throws IOException {
    List<InetAddress> listed = new ArrayList<>();
    for (List<String> line : lines(hostsFile)) {
      if (line.stream().skip(1).anyMatch(host::equalsIgnoreCase)
          && Addresses.literal(line.get(0)) instanceof InetAddress address) {
        listed.add(address);
      }
    }
    return listed.isEmpty() ? askNameServers(host) : listed;
  }

  private List<InetAddress> askNameServers(String host) throws IOException {
    List<List<String>> lines = lines(resolvConf);
    IOException failure = null;
    for (List<String> line : lines) {
      if (line.get(0).equals("nameserver")
          && Addresses.literal(Sequences.last(line)) instanceof InetAddress server) {
        try {
          return new NameServer(new InetSocketAddress(server, dnsPort), timeoutMs)
              .firstKnown(searchList(host, lines));
        } catch (IOException e) {
          failure = e;
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
    return List.of();
  }

  /** The names to try, in the order of resolv.conf(5). */
  private static List<String> searchList(String host, List<List<String>> lines) {
    if (host.endsWith(".")) {
      return List.of(host);
    }
    List<String> names = new ArrayList<>();
    int ndots = 1;
    for (List<String> line : lines) {
      if (line.get(0).matches("search|domain")) {
        names.clear();
        line.stream().skip(1).forEach(domain -> names.add(host + "." + domain));
      }
      for (String word : line) {
        if (word.matches("ndots:\\d{1,2}")) {
          ndots = Integer.parseInt(word.substring("ndots:".length()));
        }
      }
    }
    names.add(host.chars().filter(c -> c == '.').count() >= ndots ? 0 : names.size(), host);
    return names;
  }

  /** The words of each line, without comments. */
  private static List<List<String>> lines(Path file) throws IOException {
    return file == null
        ? List.of()
        : Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
            .map(line -> List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+")))
            .toList();
  }
}
