package io.vigil.core.group.status;

import io.vigil.core.observe.InfoFields;
import io.vigil.core.propagation.Position;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that one node has recorded for the consoles of all. It never changes, and holds no key,
 * value or password.
 *
 * @param timeMs by the group's clock
 * @param node where it was recorded
 * @param body {@code name=value} pairs, separated by tabs
 */
record Observation(Kind kind, long timeMs, String node, String body) {
  static final Comparator<Observation> BY_TIME =
      Comparator.comparingLong(Observation::timeMs)
          .thenComparing(Observation::node)
          .thenComparing(Observation::body);

  /** Each with how many are kept, which is enough for nine nodes. */
  enum Kind {
    SAMPLE(9 * 720),
    COMMANDS(9 * 14),
    SLOW_COMMAND(10),
    FAILOVER(9 * 20),
    AUDIT(50),
    FAILED_LOGIN(10);

    final int capacity;

    Kind(int capacity) {
      this.capacity = capacity;
    }
  }

  static Observation of(Kind kind, long timeMs, String node, Map<String, ?> fields) {
    String body =
        fields.entrySet().stream()
            .map(each -> (each.getKey() + "=" + each.getValue()).replace('\t', ' '))
            .collect(Collectors.joining("\t"));
    return new Observation(kind, timeMs, node, body);
  }

  /** Null for a line that is malformed, or of a kind that a later version has added. */
  static Observation parse(String line) {
    String[] parts = line.split("\t", 4);
    long timeMs = parts.length < 4 ? -1 : Position.number(parts[1]);
    return Stream.of(Kind.values())
        .filter(kind -> timeMs >= 0 && kind.name().equals(parts[0]))
        .map(kind -> new Observation(kind, timeMs, parts[2], parts[3]))
        .findFirst()
        .orElse(null);
  }

  String encode() {
    return kind + "\t" + timeMs + "\t" + node + "\t" + body;
  }

  InfoFields fields() {
    return InfoFields.pairs(body, "\t");
  }
}
