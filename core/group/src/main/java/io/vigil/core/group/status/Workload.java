package io.vigil.core.group.status;

import io.vigil.core.command.common.CommandMeters;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.group.status.Observation.Kind;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Origin;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What this node's applications do. A command counts where it runs for its client, and so once in
 * the group, which INFO's counters do not: they include replication and heartbeats.
 */
public final class Workload implements CommandMeters.Meter {
  private static final int COMMANDS_PER_SAMPLE = 20;

  private static final List<String> OVERHEAD =
      List.of("auth", "readonly", "replconf", "psync", "sentinel", "shards", "info");

  private final CommandTable table;
  private final Settings settings;
  private final ArrayDeque<Slow> slow = new ArrayDeque<>();
  private final boolean[] counted;
  private final long[] calls;
  private final long[] nanos;
  private LatencyBuckets latency = new LatencyBuckets();
  private long slowId;

  /** The counters at the last sample; null before the first. */
  private ChartSample.Cache counters;

  private ChartSample.Near nearCounters;

  private record Slow(String command, long micros, long wallMs) {}

  /** The table must be complete. */
  public Workload(CommandTable table, Settings settings) {
    this.table = table;
    this.settings = settings;
    int size = table.all().size();
    counted = new boolean[size];
    calls = new long[size];
    nanos = new long[size];
    for (Command command : table.all()) {
      String name = command.fullName();
      counted[command.id()] =
          !OVERHEAD.contains(name.split("\\|", -1)[0]) && !ChartSample.isSentByConsole(name);
    }
  }

  /** False for what nodes and monitoring send, which would dominate in a quiet group. */
  public boolean counts(Command command) {
    return command != null && counted[command.id()];
  }

  @Override
  public void measured(Invocation in, long durationNanos, long requestBytes, long replyBytes) {
    int id = in.command().id();
    if (counted[id] && in.origin() == Origin.CLIENT) {
      calls[id]++;
      nanos[id] += durationNanos;
      long slowMicros = settings.slowlogLogSlowerThanMicros.get();
      if (slowMicros >= 0 && durationNanos / 1000 >= slowMicros) {
        addSlow(in, durationNanos / 1000);
      }
    }
  }

  /** The slow log itself would have a write once for each replica that applies it. */
  private void addSlow(Invocation in, long micros) {
    if (!in.spec().has(CommandFlag.SKIP_SLOWLOG)) {
      slow.add(new Slow(in.command().fullName(), micros, in.services().env().clock().wallMs()));
    }
    if (slow.size() > Kind.SLOW_COMMAND.capacity) {
      slow.remove();
    }
  }

  /** A client has waited this long for a reply, which stands for {@code commands} others. */
  public void answered(long micros, long commands) {
    latency.record(micros, commands);
  }

  /** Returns what has happened since the last call, {@code durationMs} ago. */
  List<Observation> sample(
      long timeMs, String node, long durationMs, ChartSample own, long clients) {
    Map<String, Object> busiest = new LinkedHashMap<>();
    table.all().stream()
        .filter(each -> calls[each.id()] > 0)
        .sorted(Comparator.comparingLong(each -> -nanos[each.id()]))
        .limit(COMMANDS_PER_SAMPLE)
        .forEach(
            each ->
                busiest.put(
                    each.fullName(),
                    "calls=" + calls[each.id()] + ",usec=" + nanos[each.id()] / 1000));
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("commands", Arrays.stream(calls).sum());
    fields.put("ms", durationMs);
    fields.put("latency", latency.encode());
    fields.put("clients", clients);
    ChartSample.Cache before = counters == null ? own.cache() : counters;
    counters = own.cache();
    // CONFIG RESETSTAT takes the counters back.
    fields.put("hits", Math.max(0, counters.hits() - before.hits()));
    fields.put("misses", Math.max(0, counters.misses() - before.misses()));
    fields.put("evicted", Math.max(0, counters.evicted() - before.evicted()));
    addNearCache(fields, own.near());
    if (!own.replica()) {
      fields.put("keys", own.keys());
      fields.put("memory", own.memoryBytes());
      fields.put("maxmemory", own.maxMemoryBytes());
      fields.put("limit", own.memoryLimitBytes());
      fields.put("lag", own.lagBytes());
    }
    Arrays.fill(calls, 0);
    Arrays.fill(nanos, 0);
    latency = new LatencyBuckets();
    Observation sample = Observation.of(Kind.SAMPLE, timeMs, node, fields);
    return busiest.isEmpty()
        ? List.of(sample)
        : List.of(sample, Observation.of(Kind.COMMANDS, timeMs, node, busiest));
  }

  private void addNearCache(Map<String, Object> fields, ChartSample.Near now) {
    ChartSample.Near before = nearCounters == null ? now : nearCounters;
    nearCounters = now;
    if (settings.vigilGroupNearCache.isSet()) {
      fields.put("near_hits", Math.max(0, now.hits() - before.hits()));
      fields.put("near_misses", Math.max(0, now.misses() - before.misses()));
      fields.put("near_delayed", Math.max(0, now.delayedWrites() - before.delayedWrites()));
      fields.put("near_bytes", now.bytes());
    }
  }

  /** What has entered the slow log since the last call, without arguments. */
  List<Observation> slowCommands(String node, long clockOffsetMs) {
    List<Observation> found = new ArrayList<>();
    for (Slow each : slow) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("id", ++slowId);
      fields.put("command", each.command);
      fields.put("usec", each.micros);
      found.add(Observation.of(Kind.SLOW_COMMAND, each.wallMs - clockOffsetMs, node, fields));
    }
    slow.clear();
    return found;
  }
}
