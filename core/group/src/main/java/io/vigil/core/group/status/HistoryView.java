package io.vigil.core.group.status;

import io.vigil.core.base.JsonObject;
import io.vigil.core.group.status.Observation.Kind;
import io.vigil.core.observe.FailoverHistory;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Combines the nodes' observations into what the console shows. They come as one list or history
 * for each shard. It needs no core.
 *
 * <p>Throughput counts each command once, and the clients leave out the links between nodes. The
 * busiest commands are ranked by execution time. Latency is sampled, without blocking commands, and
 * excludes the hop from a proxy or another shard. No panel counts replication, heartbeats, logins,
 * INFO, CONFIG GET, ACL, FUNCTION LIST or SENTINEL. A crash loses a node's last five seconds, so
 * the throughput seems to dip just before a failover.
 */
final class HistoryView {
  private static final int BUSIEST = 10;
  private static final Comparator<Observation> NEWEST_FIRST =
      Comparator.comparingLong(Observation::timeMs)
          .thenComparing(Observation::node)
          .thenComparingLong(each -> each.fields().number("id"))
          .reversed();

  private HistoryView() {}

  /** One point of the charts for each time, oldest first. */
  static List<JsonObject> points(List<List<Observation>> shards) {
    Map<Long, ChartPoint> points = new TreeMap<>();
    for (List<Observation> shard : shards) {
      byKey(shard, Observation::timeMs)
          .forEach(
              (timeMs, samples) -> points.computeIfAbsent(timeMs, ChartPoint::new).add(samples));
    }
    return points.values().stream().map(ChartPoint::toJson).toList();
  }

  /** The latest number of each node's clients, by its address. */
  static JsonObject clients(List<List<Observation>> shards) {
    JsonObject clients = new JsonObject();
    for (Observation sample : shards.stream().flatMap(List::stream).toList()) {
      InfoFields fields = sample.fields();
      clients.put(sample.node(), fields.has("clients") ? fields.number("clients") : null);
    }
    return clients;
  }

  /** The commands that took the most time. */
  static List<JsonObject> busiest(List<List<Observation>> shards) {
    Map<String, Long> calls = new TreeMap<>();
    Map<String, Long> micros = new TreeMap<>();
    for (Observation observation : shards.stream().flatMap(List::stream).toList()) {
      InfoFields fields = observation.fields();
      for (String name : fields.all().keySet()) {
        calls.merge(name, fields.parts(name).number("calls"), Long::sum);
        micros.merge(name, fields.parts(name).number("usec"), Long::sum);
      }
    }
    return micros.keySet().stream()
        .sorted(Comparator.comparing(micros::get).reversed())
        .limit(BUSIEST)
        .map(
            name ->
                new JsonObject()
                    .putBytes("command", name)
                    .put("calls", calls.get(name))
                    .put("micros", micros.get(name)))
        .toList();
  }

  /** Newest first. */
  static List<JsonObject> slowLog(List<GroupHistory> shards) {
    return shards.stream()
        .flatMap(each -> each.all(Kind.SLOW_COMMAND).stream())
        .sorted(NEWEST_FIRST)
        .limit(Kind.SLOW_COMMAND.capacity)
        .map(
            each ->
                new JsonObject()
                    .put("timeMs", each.timeMs())
                    .putBytes("node", each.node())
                    .putBytes("command", each.fields().text("command"))
                    .put("micros", each.fields().number("usec")))
        .toList();
  }

  /** One timeline for each election, newest first. */
  static List<JsonObject> failovers(List<GroupHistory> shards) {
    Stream<Observation> all = shards.stream().flatMap(HistoryView::elections);
    // Epochs order a group's elections even if the clocks were wrong, but not those of two shards.
    return (shards.size() > 1 ? all.sorted(Observation.BY_TIME.reversed()) : all)
        .limit(FailoverHistory.CAPACITY)
        .map(HistoryView::failover)
        .toList();
  }

  private static Stream<Observation> elections(GroupHistory shard) {
    return byKey(shard.all(Kind.FAILOVER), each -> -each.fields().number("epoch")).values().stream()
        .map(views -> views.stream().min(Comparator.comparingInt(HistoryView::rank)).orElseThrow());
  }

  /**
   * Only the old primary knows when a hand-over paused the writes. Otherwise the winner has the
   * most exact end.
   */
  private static int rank(Observation view) {
    InfoFields fields = view.fields();
    int unfinished = fields.has("outageMs") ? 0 : 3;
    if (fields.is("label0", FailoverRecorder.HAND_OVER)) {
      return unfinished;
    }
    return unfinished + (fields.is("to", view.node()) ? 1 : 2);
  }

  private static JsonObject failover(Observation view) {
    InfoFields fields = view.fields();
    List<JsonObject> steps = new ArrayList<>();
    for (int i = 0; i == 0 || fields.has("label" + i); i++) {
      steps.add(
          new JsonObject()
              .put("atMs", fields.number("at" + i))
              .putBytes("label", fields.text("label" + i))
              .putBytes("detail", fields.text("detail" + i)));
    }
    return new JsonObject()
        .putBytes("from", fields.text("from"))
        .putBytes("to", fields.has("to") ? fields.text("to") : null)
        .put("outcome", fields.has("to") ? "completed" : "abandoned")
        .putBytes("reason", fields.text("reason"))
        .putBytes("recorder", view.node())
        .put("startedMs", view.timeMs())
        .put("outageMs", fields.has("outageMs") ? fields.number("outageMs") : null)
        .put("steps", steps);
  }

  private static Map<Long, List<Observation>> byKey(
      List<Observation> observations, Function<Observation, Long> key) {
    return observations.stream()
        .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
  }

  /** The audit lines of all nodes, newest first. */
  static List<JsonObject> audit(List<GroupHistory> shards) {
    return shards.stream()
        .flatMap(
            each ->
                Stream.concat(each.all(Kind.AUDIT).stream(), each.all(Kind.FAILED_LOGIN).stream()))
        .sorted(NEWEST_FIRST)
        .map(
            each ->
                new JsonObject()
                    .put("timeMs", each.timeMs())
                    .putBytes("node", each.node())
                    .putBytes("text", each.fields().text("text")))
        .toList();
  }
}
