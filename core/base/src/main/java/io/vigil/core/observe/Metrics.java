package io.vigil.core.observe;

import io.vigil.core.base.ByteText;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Samples in Prometheus's text format, version 0.0.4. Labels are names and values in turn. A byte
 * that is not UTF-8 is written as {@code \xNN}.
 */
public final class Metrics {
  private record Family(String type, String help, Map<String, Object> samples) {}

  private final Map<String, Family> families = new LinkedHashMap<>();

  /** Adds a sample, unless {@code value} is null. */
  public void gauge(String name, String help, Object value, String... labels) {
    // Some of redis_exporter's names contradict their type; those are left untyped.
    add(name.endsWith("_total") ? "untyped" : "gauge", name, "", help, value, labels);
  }

  public void counter(String name, String help, Object value, String... labels) {
    add(name.endsWith("_total") ? "counter" : "untyped", name, "", help, value, labels);
  }

  public void summary(String name, String help, Object sum, long count, String... labels) {
    add("summary", name, "_sum", help, sum, labels);
    add("summary", name, "_count", help, count, labels);
  }

  void quantile(String name, String help, Object value, String... labels) {
    add("summary", name, "", help, value, labels);
  }

  private void add(
      String type, String name, String suffix, String help, Object value, String[] labels) {
    if (value == null) {
      return;
    }
    StringBuilder series = new StringBuilder(name).append(suffix);
    for (int i = 0; i < labels.length; i += 2) {
      series.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
      series.append(escape(labels[i + 1])).append('"');
    }
    series.append(labels.length == 0 ? "" : "}");
    families
        .computeIfAbsent(name, any -> new Family(type, help, new LinkedHashMap<>()))
        .samples
        .put(series.toString(), value);
  }

  private static String escape(String value) {
    return ByteText.decode(value).replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  public String text() {
    StringBuilder text = new StringBuilder();
    families.forEach(
        (name, family) -> {
          text.append("# HELP ").append(name).append(' ').append(family.help).append('\n');
          text.append("# TYPE ").append(name).append(' ').append(family.type).append('\n');
          family.samples.forEach(
              (series, value) -> text.append(series).append(' ').append(value).append('\n'));
        });
    return text.toString();
  }
}
