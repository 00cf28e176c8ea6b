package io.vigil.core.group.status;

import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.FailoverHistory;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Combines the nodes' observations into what the console shows. It needs no core. */
final class HistoryView {
  private static final int BUSIEST = 10;

  private HistoryView() {}

  /** One point of the charts for each time, oldest first. */
  static List<JsonObject> points(List<Observation> samples) {
    return byKey(samples, Observation::timeMs).values().stream().map(HistoryView::point).toList();
  }

  private static JsonObject point(List<Observation> samples) {
    JsonObject point = new JsonObject().put("timeMs", samples.getFirst().timeMs());
    LatencyBuckets latency = new LatencyBuckets();
    double perSecond = 0;
    for (Observation sample : samples) {
      InfoFields fields = sample.fields();
      perSecond += 1e3 * fields.number("commands") / Math.max(1, fields.number("ms"));
      latency.add(fields.text("latency"));
      if (fields.has("memory")) {
        point
            .put("memoryBytes", fields.number("memory"))
            .put("maxMemoryBytes", fields.number("maxmemory"))
            .put("memoryLimitBytes", fields.number("limit"))
            .put("lagBytes", fields.number("lag") < 0 ? null : fields.number("lag"));
      }
    }
    return point
        .put("commandsPerMinute", Math.round(60 * perSecond))
        .put("p50", latency.percentile(50))
        .put("p99", latency.percentile(99))
        .put("p999", latency.percentile(99.9));
  }

  /** The commands that took the most time. */
  static List<JsonObject> busiest(List<Observation> observations) {
    Map<String, Long> calls = new TreeMap<>();
    Map<String, Long> micros = new TreeMap<>();
    for (Observation observation : observations) {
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
  static List<JsonObject> slowLog(List<Observation> observations) {
    return observations.stream()
        .sorted(
            Comparator.comparingLong(Observation::timeMs)
                .thenComparing(Observation::node)
                .thenComparingLong(each -> each.fields().number("id"))
                .reversed())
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
  static List<JsonObject> failovers(List<Observation> observations) {
    return byKey(observations, each -> -each.fields().number("epoch")).values().stream()
        .limit(FailoverHistory.CAPACITY)
        .map(views -> views.stream().min(Comparator.comparingInt(HistoryView::rank)).orElseThrow())
        .map(HistoryView::failover)
        .toList();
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
}
