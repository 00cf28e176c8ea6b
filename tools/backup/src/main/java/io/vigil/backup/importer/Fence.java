package io.vigil.backup.importer;

import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.NodeLine;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.net.ConnectException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * Closes the source to writes, with a {@code min-replicas-to-write} that no node can meet. CLIENT
 * PAUSE would not do, because the writes that it holds run when it ends.
 *
 * <p>The value is 1TTTTTTNNN: the import's tag, which the target stores, and the earlier value. So
 * a later run can undo it, and never reopens a source that another import has closed.
 */
final class Fence implements AutoCloseable {
  private static final String REPLICAS = "min-replicas-to-write";
  private static final String LAG = "min-replicas-max-lag";
  static final String HOW_TO_REOPEN =
      "To reopen the source, run CONFIG SET " + REPLICAS + " 0 and CONFIG REWRITE on each node.";
  private static final String TWO_PRIMARIES = "the source is failing over, or has a second primary";
  private static final long BASE = 1_000_000_000;
  private static final int EARLIER_VALUES = 1000;
  private static final int AT_ONCE = 32;

  private final Side source;
  private final Report report;
  private final Map<Address, RedisConnection> connections = new ConcurrentHashMap<>();

  /** The nodes that this process may have closed, with the command that reopens each. */
  private final Map<Address, String> closed = new ConcurrentHashMap<>();

  private final List<String> warnings = new CopyOnWriteArrayList<>();

  private record Limits(long replicas, long lag) {
    boolean isFence() {
      return replicas >= BASE;
    }

    boolean hasTag(int tag) {
      return isFence() && (replicas - BASE) / EARLIER_VALUES == tag;
    }

    /** A lag of 0 turns the check off. */
    Limits fenced(int tag) {
      return new Limits(
          BASE + (long) tag * EARLIER_VALUES + replicas % EARLIER_VALUES, lag == 0 ? BASE : lag);
    }

    Limits earlier() {
      return new Limits(replicas % EARLIER_VALUES, lag == BASE ? 0 : lag);
    }

    String command() {
      return "CONFIG SET " + REPLICAS + " " + replicas + " " + LAG + " " + lag;
    }
  }

  Fence(Side source, Report report) {
    this.source = source;
    this.report = report;
  }

  static int newTag() {
    return ThreadLocalRandom.current().nextInt(1_000_000);
  }

  /** Why a primary could not be closed, or null. The value that it tries is invalid. */
  String denial(List<Primary> primaries, int tag) throws IOException {
    for (Primary primary : primaries) {
      Address node = primary.address();
      String error = source.call(node, "CONFIG", "SET", REPLICAS, "?").asText();
      if (!error.contains("integer")) {
        return source.describe(node) + " refuses CONFIG SET (" + error.strip() + ")";
      }
      try (RedisConnection connection = open(node)) {
        Limits limits = read(node, connection);
        if (limits.isFence() && !limits.hasTag(tag)) {
          throw new Refused(
              source.describe(node)
                  + " was closed by another import, whose target may have newer data. To copy it"
                  + " anyway, pass --writers-stopped.\nIf that import was given up: "
                  + HOW_TO_REOPEN);
        }
      }
    }
    return null;
  }

  /** Every data node that the source names, and whether it is known to be running. */
  private Map<Address, Boolean> nodes() throws IOException {
    Map<Address, Boolean> nodes = new LinkedHashMap<>();
    for (Sample sample : source.samples()) {
      if (sample.watch() != null) {
        for (InfoFields node : sample.watch().dataNodes()) {
          nodes.merge(Address.of(node), !Watch.isDown(node), Boolean::logicalOr);
        }
      } else if (sample.clusterNodes().isEmpty()) {
        nodes.put(sample.address(), true);
        sample.replicas().forEach(each -> nodes.put(Address.of(each), true));
        sample.neighbours(false).forEach(each -> nodes.putIfAbsent(each, false));
      } else {
        nodes.put(sample.address(), true);
        for (NodeLine line : NodeLine.members(sample.clusterNodes(), sample.address())) {
          if (!line.isMyself() && !line.flags().contains("noaddr")) {
            nodes.merge(line.address(), !line.isOutOfReach(), Boolean::logicalOr);
          }
        }
      }
    }
    source.formerNodes().forEach(each -> nodes.putIfAbsent(each, false));
    // Redis's Sentinels list tools such as this one as replicas without a port.
    nodes.keySet().removeIf(node -> node instanceof Address.Tcp tcp && tcp.port() == 0);
    return nodes;
  }

  /** Connects to all nodes, since a replica may be promoted. False while one is missing. */
  boolean prepare() throws IOException {
    close();
    warnings.clear();
    Map<Address, Boolean> nodes = nodes();
    Set<Address> missing = ConcurrentHashMap.newKeySet();
    Parallel.forEach(
        nodes.keySet(),
        AT_ONCE,
        node -> {
          try {
            connections.put(node, open(node));
            read(node, connections.get(node));
          } catch (IOException e) {
            if (e instanceof ConnectException
                && e.getMessage().contains("refused")
                && !nodes.get(node)) {
              warnings.add(
                  source.describe(node) + " is down and was not closed. Do not start it again.");
            } else {
              missing.add(node);
              report.sayOnce(
                  "The cut-over waits for "
                      + source.describe(node)
                      + " ("
                      + e.getMessage()
                      + "). Make it reachable, or remove it from the source and run again.");
            }
          }
        });
    if (missing.isEmpty() && !areOnlyPrimaries(source.primaries())) {
      report.sayOnce(
          "The cut-over waits: " + TWO_PRIMARIES + ". If you have detached a replica, run again.");
      return false;
    }
    return missing.isEmpty();
  }

  void raise(int tag) throws IOException {
    onEach(
        node -> {
          Limits limits = read(node, connections.get(node));
          if (limits.isFence() && !limits.hasTag(tag)) {
            throw new Refused(source.describe(node) + " was closed by another import");
          }
          closed.put(node, limits.earlier().command());
          if (write(node, connections.get(node), limits.fenced(tag))
              instanceof Reply.Failure failure) {
            warnings.add(
                source.describe(node)
                    + " accepts writes again if it restarts (CONFIG REWRITE: "
                    + failure.text()
                    + ").");
          }
        });
  }

  /** Throws unless all nodes are still closed, and no other than these has become a primary. */
  void confirm(int tag, List<Primary> primaries) throws IOException {

    onEach(
        node -> {
          if (!read(node, connections.get(node)).hasTag(tag)) {
            throw new Refused("somebody has changed " + REPLICAS + " on " + source.describe(node));
          }
        });
    if (!areOnlyPrimaries(primaries)) {
      throw new IOException(TWO_PRIMARIES);
    }
  }

  private boolean areOnlyPrimaries(List<Primary> primaries) throws IOException {
    Set<String> leaders = ConcurrentHashMap.newKeySet();
    onEach(
        node -> {
          RedisConnection connection = connections.get(node);
          NodeView view =
              NodeView.of(checked(connection.call("INFO", "server", "replication", "cluster")));
          if (!view.isReplica() && (!view.isClustered() || hasSlots(node, connection))) {
            leaders.add(view.runId());
          }
        });
    return leaders.equals(
        primaries.stream().map(each -> each.sample().runId()).collect(Collectors.toSet()));
  }

  private void onEach(Parallel.Task<Address> task) throws IOException {
    Parallel.forEach(
        connections.keySet(),
        AT_ONCE,
        node -> {
          try {
            task.run(node);
          } catch (IOException e) {
            throw source.at(node, e);
          }
        });
  }

  private static boolean hasSlots(Address node, RedisConnection connection) throws IOException {
    return NodeLine.members(checked(connection.call("CLUSTER", "NODES")).utf8(), node).stream()
        .anyMatch(line -> line.isMyself() && !line.slots().isEmpty());
  }

  /** Call only once the target has confirmed that it is closed. False if a node is missed. */
  boolean lift(int tag) throws IOException {
    Map<Address, Boolean> reopened = new ConcurrentHashMap<>();
    Set<Address> nodes = new LinkedHashSet<>(nodes().keySet());
    nodes.addAll(closed.keySet());
    Parallel.forEach(
        nodes,
        AT_ONCE,
        node -> {
          try (RedisConnection connection = open(node)) {
            Limits limits = read(node, connection);
            if (limits.hasTag(tag)) {
              Reply saved = write(node, connection, limits.earlier());
              reopened.put(node, true);
              report.say(
                  "Reopened "
                      + source.describe(node)
                      + (saved.asText().matches("OK|.*without a config file")
                          ? "."
                          : ", but CONFIG REWRITE has failed: " + saved.asText()));
            }
          } catch (IOException e) {
            reopened.put(node, false);
            report.say(
                "Warning: "
                    + source.describe(node)
                    + " may still refuse writes ("
                    + e.getMessage()
                    + "). To reopen it, run "
                    + closed.getOrDefault(node, "CONFIG SET " + REPLICAS + " 0")
                    + " and CONFIG REWRITE.");
          }
        });
    closed.clear();
    if (reopened.isEmpty() && connections.isEmpty()) {
      report.say("No node of this source was closed. If another was: " + HOW_TO_REOPEN);
    }
    return !reopened.containsValue(false);
  }

  boolean isRaised() {
    return !closed.isEmpty();
  }

  void explain() {
    warnings.stream().sorted().forEach(each -> report.say("Warning: " + each));
    report.say(
        "The source refuses writes. To go back to it, without the target's new writes, run these"
            + " and CONFIG REWRITE:");
    closed.entrySet().stream()
        .map(each -> "  on " + each.getKey() + ": " + each.getValue())
        .sorted()
        .forEach(report::say);
  }

  /** With a short timeout, since the application may be waiting. */
  private RedisConnection open(Address node) throws IOException {
    return source.connector.access().get().open(node, false);
  }

  private Limits read(Address node, RedisConnection connection) throws IOException {
    InfoFields values =
        Replies.fields(
            Refused.ifError(
                source.describe(node) + " refuses CONFIG GET",
                connection.call("CONFIG", "GET", REPLICAS, LAG)));
    return new Limits(values.number(REPLICAS), values.number(LAG));
  }

  /** Returns the reply to CONFIG REWRITE, which fails without a writable file. */
  private Reply write(Address node, RedisConnection connection, Limits limits) throws IOException {
    Refused.ifError(
        source.describe(node) + " refuses CONFIG SET",
        connection.call(limits.command().split(" ")));
    return connection.call("CONFIG", "REWRITE");
  }

  @Override
  public void close() {
    connections.values().forEach(Connector::closeQuietly);
    connections.clear();
  }
}
