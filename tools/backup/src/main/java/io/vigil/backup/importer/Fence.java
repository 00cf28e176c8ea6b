package io.vigil.backup.importer;

import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.NodeLine;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.env.IoError;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Closes the source to writes, with a {@code min-replicas-to-write} that no node can meet. CLIENT
 * PAUSE would not do, because the writes that it holds run when it ends.
 */
final class Fence implements AutoCloseable {
  private static final String REPLICAS = WriteLimits.REPLICAS;
  static final String HOW_TO_REOPEN =
      "To reopen the source, run CONFIG SET " + REPLICAS + " 0 and CONFIG REWRITE on each node.";
  private static final String TWO_PRIMARIES = "the source is failing over, or has a second primary";
  private static final int AT_ONCE = 32;
  private static final long RETRY_MS = 200;

  /**
   * How long a node that this process has closed is tried, and one that an earlier run may have.
   */
  private static final long UNDO_TIMEOUT_MS = 600_000;

  private static final long LIFT_TIMEOUT_MS = 20_000;

  private final Side source;
  private final Report report;
  private final Map<Address, FenceLink> connections = new ConcurrentHashMap<>();
  private final Set<FenceLink.Unanswered> unanswered = ConcurrentHashMap.newKeySet();

  /** Where reopening may have stopped short of CONFIG REWRITE. */
  private final Set<Address> unsaved = ConcurrentHashMap.newKeySet();

  /** The nodes that this process may have closed, with the command that reopens each. */
  private final Map<Address, String> closed = new ConcurrentHashMap<>();

  private final List<String> warnings = new CopyOnWriteArrayList<>();

  Fence(Side source, Report report) {
    this.source = source;
    this.report = report;
  }

  /** Returns why nodes could not be closed; empty if all can. Changes nothing. */
  List<String> denials(int tag, Findings findings) throws IOException {
    List<String> denials = new ArrayList<>();
    for (Map.Entry<Address, Boolean> each : nodes().entrySet()) {
      String node = source.describe(each.getKey());
      try (FenceLink link = open(each.getKey())) {
        WriteLimits limits = link.read();
        if (!limits.isFence()) {
          link.tryWrite(limits);
        } else if (!limits.isOfImport(tag)) {
          findings.add(
              node
                  + " was closed by another import, whose target may have newer data. To copy it"
                  + " anyway, pass --writers-stopped.\n"
                  + "If that import was given up: "
                  + HOW_TO_REOPEN);
        }
      } catch (Refused e) {
        denials.add(e.getMessage().strip());
      } catch (IOException e) {
        report.sayOnce(
            "Warning: cannot check "
                + node
                + " ("
                + e.getMessage()
                + "). The cut-over "
                + (isDown(e) && !each.getValue() ? "would not close it." : "would wait for it."));
      }
    }
    return denials;
  }

  String nodeNames() throws IOException {
    return nodes().keySet().stream()
        .map(Address::toString)
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static boolean isDown(IOException failure) {
    return SystemErrors.classify(failure) == IoError.REFUSED;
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
            connections.get(node).read();
          } catch (IOException e) {
            if (isDown(e) && !nodes.get(node)) {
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
          WriteLimits limits = connections.get(node).read();
          if (limits.isFence() && !limits.isOfImport(tag)) {
            throw new Refused(source.describe(node) + " was closed by another import");
          }
          closed.put(node, limits.fenced(tag).howToReopen());
          if (connections.get(node).write(limits, limits.fenced(tag))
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
          if (!connections.get(node).read().hasTag(tag)) {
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
          RedisConnection connection = connections.get(node).connection;
          NodeView view = NodeView.of(checked(connection.call("INFO")));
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

  /** Reopens what {@link #raise} has closed. A run that has taken over since uses another tag. */
  void undo(int tag) throws IOException {
    Map<Address, IOException> missed =
        reopen(Set.copyOf(closed.keySet()), limits -> limits.hasTag(tag));
    for (long startMs = Report.nowMs(); !missed.isEmpty() && !worksWithout(missed); ) {
      boolean allDown = missed.values().stream().allMatch(Fence::isDown);
      pause(startMs + (allDown ? Side.TIMEOUT_MS : UNDO_TIMEOUT_MS), missed);
      missed = reopen(missed.keySet(), limits -> limits.hasTag(tag));
    }
  }

  /**
   * Reopens every node that this import has closed, or throws. Call only once the target has
   * confirmed that it is closed. Returns the nodes that are down, none of which is a primary.
   */
  Set<Address> lift(int tag) throws IOException {
    long deadlineMs = Report.nowMs() + (isRaised() ? Side.TIMEOUT_MS : LIFT_TIMEOUT_MS);
    while (true) {
      boolean knowsAllNodes = !source.answeringPrimaries().isEmpty();
      Map<Address, IOException> missed = liftOnce(tag);
      if (knowsAllNodes && worksWithout(missed)) {
        closed.clear();
        return missed.keySet();
      }
      pause(deadlineMs, missed);
    }
  }

  /** As {@link #lift}, but tries each node once, and returns the failures. */
  Map<Address, IOException> liftOnce(int tag) throws IOException {
    Set<Address> nodes = new LinkedHashSet<>();
    source.answeringPrimaries().forEach(each -> nodes.add(each.address()));
    nodes.addAll(nodes().keySet());
    nodes.addAll(closed.keySet());
    return reopen(nodes, limits -> limits.isOfImport(tag));
  }

  private boolean worksWithout(Map<Address, IOException> missed) throws IOException {
    List<Primary> primaries = source.answeringPrimaries();
    return !primaries.isEmpty()
        && primaries.stream().map(Primary::address).noneMatch(missed::containsKey)
        && missed.values().stream().allMatch(Fence::isDown);
  }

  private void pause(long deadlineMs, Map<Address, IOException> missed) throws IOException {
    if (Report.nowMs() > deadlineMs) {
      throw new Refused(
          "cannot confirm that the source takes writes: "
              + (missed.isEmpty()
                  ? source.failures()
                  : "see the warnings about " + missed.keySet()));
    }
    Pause.forMs(RETRY_MS);
  }

  private Map<Address, IOException> reopen(Set<Address> nodes, Predicate<WriteLimits> isOwn)
      throws IOException {
    Map<Address, IOException> missed = new ConcurrentHashMap<>();
    Parallel.forEach(
        nodes,
        AT_ONCE,
        node -> {
          try (FenceLink link = open(node)) {
            WriteLimits limits = link.read();
            if (isOwn.test(limits) || (unsaved.contains(node) && !limits.isFence())) {
              unsaved.add(node);
              Reply saved = link.write(limits, limits.earlier());
              unsaved.remove(node);
              report.say(
                  "Reopened "
                      + source.describe(node)
                      + (saved instanceof Reply.Failure && link.hasConfigFile()
                          ? ", but CONFIG REWRITE has failed: " + saved.asText()
                          : "."));
            }
            closed.remove(node);
          } catch (IOException e) {
            missed.put(node, e);
            report.sayOnce(
                "Warning: %s may still refuse writes (%s). To reopen it yourself, run %s and CONFIG REWRITE."
                    .formatted(
                        source.describe(node),
                        e.getMessage(),
                        closed.getOrDefault(node, "CONFIG SET " + REPLICAS + " 0")));
          }
        });
    return missed;
  }

  /** Throws if any import has closed a primary. One that hides the setting cannot have been. */
  void requireOpen() throws IOException {
    for (Primary primary : source.primaries()) {
      Reply value = source.call(primary.address(), "CONFIG", "GET", REPLICAS);
      if (new WriteLimits(Replies.fields(value).number(REPLICAS), 0).isFence()) {
        throw new Refused(
            source.describe(primary.address())
                + " still refuses writes: an import that this target does not know has closed it.\n"
                + "If that import was given up: "
                + HOW_TO_REOPEN);
      }
    }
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

  private FenceLink open(Address node) throws IOException {
    return new FenceLink(source, node, unanswered);
  }

  @Override
  public void close() {
    connections.values().forEach(FenceLink::close);
    connections.clear();
  }
}
