package io.vigil.core.group.status;

import io.vigil.core.acl.AuditLog;
import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.group.Group;
import io.vigil.core.group.Member;
import io.vigil.core.group.status.Observation.Kind;
import io.vigil.core.link.PolledPeers;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.router.KnownShard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The load and failovers of the group and the other shards, for the console. It measures and
 * exchanges nothing until this node or another has an HTTP port.
 */
public final class GroupActivity {
  private static final long TICK_MS = 1_000;
  private static final long SAMPLE_MS = 5_000;
  private static final long KEPT_MS = 3_600_000;
  private static final long RECENT_MS = 60_000;

  /** By then, every node's sample has been fetched. */
  private static final long SETTLED_MS = 2_000;

  private final Group group;
  final Env env;
  private final Settings settings;
  private final Probes probes;
  private final GroupHistory history = new GroupHistory();
  private final HistoryExchange exchange;
  private final OtherShards others;

  /** Null until {@link #start}. */
  private Workload workload;

  private long period;
  private long sampledMs;
  private long lastAuditId;

  /** The node's instruments. */
  public interface Probes {
    /** Begins to measure commands. */
    Workload attach();

    /** Called once a second from then on. */
    void tick();

    ChartSample gauges();

    /** Oldest first. */
    List<AuditLog.Line> auditLines();

    /** The connections of applications. */
    long clients();

    /** All shards that this node knows, its own too; none without {@code vigil-shards}. */
    List<KnownShard> shards();
  }

  public GroupActivity(Group group, Env env, Settings settings, PolledPeers peers, Probes probes) {
    this.group = group;
    this.env = env;
    this.settings = settings;
    this.probes = probes;
    this.exchange = new HistoryExchange(history, peers, env.clock());
    this.others = new OtherShards(peers, env.clock());
  }

  public void start() {
    if (workload == null) {
      workload = probes.attach();
      period = nowMs() / SAMPLE_MS;
      sampledMs = env.clock().monotonicMs();
      schedule();
    }
  }

  /** Handles REPLCONF HISTORY. */
  public void answer(Invocation in) {
    start();
    exchange.answer(in, console());
  }

  /** The scheme and port of this node's console, as in {@code https:9121}, or empty. */
  private String console() {
    long port = settings.vigilHttpPort.get();
    return port == 0 ? "" : (settings.vigilHttpTls.get() ? "https:" : "http:") + port;
  }

  private long nowMs() {
    return env.clock().wallMs() - group.clockOffsetMs();
  }

  /** All nodes sample at the start of a second, and ask each other half a second later. */
  private void schedule() {
    long halfMs = TICK_MS / 2;
    long waitMs = halfMs - Math.floorMod(nowMs(), halfMs);
    env.timers().schedule(waitMs, this::tick);
  }

  private void tick() {
    schedule();
    if (group.self() == null) {
      return;
    }
    long nowMs = nowMs();
    String self = group.self().joined();
    if (nowMs / SAMPLE_MS > period || nowMs / SAMPLE_MS < period - 1) {
      period = nowMs / SAMPLE_MS;
      long durationMs = env.clock().monotonicMs() - sampledMs;
      sampledMs += durationMs;
      workload
          .sample(period * SAMPLE_MS, self, durationMs, probes.gauges(), probes.clients())
          .forEach(history::add);
      history.dropBefore(Kind.SAMPLE, nowMs - KEPT_MS);
    }
    if (nowMs % TICK_MS >= TICK_MS / 2) {
      probes.tick();
      workload.slowCommands(self, group.clockOffsetMs()).forEach(history::add);
      recordAuditLines(self);
      exchange.poll(
          group.members().stream()
              .filter(each -> each.isReachable() && !each.isSelf())
              .map(Member::address)
              .toList());
      others.poll(console().isEmpty() ? List.of() : otherShards(), nowMs - KEPT_MS);
    }
  }

  private void recordAuditLines(String self) {
    for (AuditLog.Line line : probes.auditLines()) {
      if (line.id() > lastAuditId) {
        lastAuditId = line.id();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", line.id());
        fields.put("text", line.text());
        Kind kind = line.isLogin() ? Kind.FAILED_LOGIN : Kind.AUDIT;
        history.add(Observation.of(kind, line.wallMs() - group.clockOffsetMs(), self, fields));
      }
    }
  }

  /** By their addresses, since a shard has no id until it has formed and joined. */
  List<KnownShard> otherShards() {
    List<Address> own = new ArrayList<>(settings.vigilGroup.get());
    group.members().forEach(member -> own.add(member.address()));
    return probes.shards().stream()
        .filter(each -> Collections.disjoint(each.nodes(), own))
        .toList();
  }

  /** Null stands for this node's own group. Another shard's is null until it has been fetched. */
  GroupHistory historyOf(KnownShard shard) {
    others.viewed();
    return shard == null ? history : others.historyOf(shard);
  }

  /** Adds a failover that began at a time of this node's monotonic clock. */
  void failedOver(long startedMs, Map<String, Object> fields) {
    if (group.self() != null) {
      long timeMs = nowMs() - (env.clock().monotonicMs() - startedMs);
      history.add(Observation.of(Kind.FAILOVER, timeMs, group.self().joined(), fields));
    }
  }

  /** Adds what is known of a node's console. */
  JsonObject describe(JsonObject node, Address address) {
    String console = address.equals(group.self()) ? console() : exchange.consoleOf(address);
    return node.put("console", console.matches("https?:\\d+") ? console : null)
        .put("unmeasured", exchange.isRefusedBy(address) ? true : null);
  }

  private List<List<Observation>> last(List<GroupHistory> shards, long durationMs, Kind kind) {
    long toMs = nowMs() - SETTLED_MS;
    return shards.stream().map(each -> each.between(kind, toMs - durationMs, toMs)).toList();
  }

  JsonObject recent(List<GroupHistory> shards) {
    return new JsonObject()
        .put("points", HistoryView.points(last(shards, RECENT_MS, Kind.SAMPLE)))
        .put("clients", HistoryView.clients(last(shards, 2 * SAMPLE_MS, Kind.SAMPLE)))
        .put("busiest", HistoryView.busiest(last(shards, RECENT_MS, Kind.COMMANDS)))
        .put("slowLog", HistoryView.slowLog(shards));
  }

  /** Null if no node of that shard has just recorded one. */
  JsonObject latestPoint(GroupHistory shard) {
    List<JsonObject> points = HistoryView.points(last(List.of(shard), 2 * SAMPLE_MS, Kind.SAMPLE));
    return points.isEmpty() ? null : Sequences.last(points);
  }

  /** The charts' points of the last hour. The result may be called outside the core. */
  Supplier<List<JsonObject>> points(List<GroupHistory> shards) {
    List<List<Observation>> samples = last(shards, KEPT_MS, Kind.SAMPLE);
    return () -> HistoryView.points(samples);
  }
}
