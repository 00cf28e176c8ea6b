package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.LoginFailure;
import io.vigil.admin.discovery.Monitor;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/** The source or the target deployment, polled in the background. */
final class Side implements AutoCloseable {
  private static final long POLL_MS = 200;

  /** Longer than a failover with Sentinel's defaults. */
  static final long TIMEOUT_MS = 60_000;

  final Connector connector;
  private final String name;
  private final Monitor monitor;
  private final Set<Address> seen = new LinkedHashSet<>();
  private Thread poller;
  private volatile boolean closed;

  /** Gets the primaries after each poll, on another thread. */
  volatile Consumer<List<Primary>> listener = primaries -> {};

  /** The commands that admit a connection to the data of a closed target. */
  volatile List<List<byte[]>> admission = List.of();

  Side(String name, Connector connector, String groupName) {
    this.name = name;
    this.connector = connector;
    monitor = new Monitor(connector, groupName, Report::nowMs);
  }

  /** Waits until every shard has a primary that has replied since this call. */
  List<Primary> primaries() throws IOException {
    start();
    long startMs = Report.nowMs();
    while (true) {
      List<Primary> primaries = poll();
      if (!primaries.isEmpty()
          && primaries.stream()
              .allMatch(each -> each.sample() != null && each.sample().ms() >= startMs)) {
        return primaries;
      }
      if (Report.nowMs() - startMs > TIMEOUT_MS) {
        throw new Refused(name + " lacks a primary: " + failures());
      }
      Pause.forMs(POLL_MS / 4);
    }
  }

  /** The primaries if all of them answer now, and otherwise none. */
  List<Primary> answeringPrimaries() throws IOException {
    List<Primary> primaries = poll();
    return primaries.stream().allMatch(each -> each.sample() != null) ? primaries : List.of();
  }

  /** Fails at once if the first contact does. */
  private synchronized void start() throws Refused {
    if (poller == null && !closed) {
      try {
        monitor.awaitPrimaries(TIMEOUT_MS);
      } catch (IOException e) {
        throw explained(e);
      }
      poller = Thread.ofPlatform().daemon().start(this::watch);
    }
  }

  synchronized String failures() {
    return monitor.failures();
  }

  private synchronized List<Primary> poll() throws Refused {
    if (closed) {
      return List.of();
    }
    try {

      List<Primary> primaries = monitor.poll().stream().filter(Primary::required).toList();
      primaries.stream()
          .limit(1)
          .flatMap(each -> each.members().stream())
          .filter(each -> each.clusterNodes().isEmpty())
          .forEach(each -> seen.add(each.address()));
      return primaries;
    } catch (IOException e) {
      throw explained(e);
    }
  }

  private Refused explained(IOException e) {
    String side = isSource() ? "from" : "to";
    String hint =
        e instanceof LoginFailure
            ? ". Check VIGIL_" + side.toUpperCase(Locale.ROOT) + "_AUTH and --" + side + "-user."
            : "";
    return new Refused(
        name
            + ": "
            + e.getMessage()
                .replace("--tls", "rediss://")
                .replace("--cacert", "--" + side + "-cacert")
            + hint);
  }

  private void watch() {
    while (!closed) {
      try {
        Pause.forMs(POLL_MS);
        listener.accept(poll());
      } catch (IOException e) {
        listener.accept(List.of()); // The next call of primaries() reports the cause.
      }
    }
  }

  /** Without a cluster or Sentinels, nobody else remembers a node that is down or cut off. */
  synchronized List<Address> formerNodes() {
    return monitor.sentinels().isEmpty() ? List.copyOf(seen) : List.of();
  }

  /** The latest replies of its data nodes and Sentinels. */
  synchronized List<Sample> samples() throws IOException {
    Set<Sample> samples = new LinkedHashSet<>();
    poll().forEach(each -> samples.addAll(each.members()));
    samples.addAll(monitor.sentinels());
    return List.copyOf(samples);
  }

  /**
   * On a connection of its own, which no idle timeout can have closed. The reply may be an error.
   */
  Reply call(Address node, String... command) throws IOException {
    try (RedisConnection connection = connector.open(node)) {
      return connection.call(command);
    } catch (IOException e) {
      throw at(node, e);
    }
  }

  RedisConnection openForData(Address node) throws IOException {
    RedisConnection connection = connector.open(node);
    try {
      for (List<byte[]> command : admission) {
        Refused.ifError(describe(node) + " refuses CLIENT", connection.call(command));
      }
      return connection;
    } catch (IOException e) {
      Connector.closeQuietly(connection);
      throw e;
    }
  }

  Reply require(Address node, String... command) throws IOException {
    return Refused.ifError(describe(node) + " refuses " + command[0], call(node, command));
  }

  InfoFields info(Address node, String section) throws IOException {
    return InfoFields.parse(require(node, "INFO", section).utf8());
  }

  /** Names the node in a failure of its connection. */
  IOException at(Address node, IOException e) {
    return e instanceof Refused ? e : new IOException(describe(node) + ": " + e.getMessage(), e);
  }

  /** The line that follows a refusal to replicate. */
  String withoutPsync() {
    return "\nAllow PSYNC and REPLCONF"
        + (isSource() ? ". Or stop the writers, and pass --scan or exported RDB files" : "");
  }

  private boolean isSource() {
    return name.endsWith("source");
  }

  String describe(Address node) {
    return name + "'s node " + node;
  }

  @Override
  public synchronized void close() {
    closed = true;
    monitor.close();
  }
}
