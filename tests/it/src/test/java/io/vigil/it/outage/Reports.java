package io.vigil.it.outage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The lines {@code CLIENT KIND VALUE} that the programs have printed. */
final class Reports {
  private final Map<String, List<String>> values = new HashMap<>();
  private final Map<String, TreeMap<Long, Long>> writeNanos = new HashMap<>();

  synchronized void add(String line) {
    String[] words = line.split(" ", 3);
    if (words.length == 3 && words[0].contains("/")) {
      values.computeIfAbsent(words[0] + " " + words[1], _ -> new ArrayList<>()).add(words[2]);
      if (words[1].equals("write")) {
        writeNanos
            .computeIfAbsent(words[0], _ -> new TreeMap<>())
            .put(Long.parseLong(words[2]), System.nanoTime());
      }
    }
  }

  synchronized List<String> of(Client client, String kind) {
    return List.copyOf(values.getOrDefault(client + " " + kind, List.of()));
  }

  /** How long the client had no write acknowledged while it sent the one with this number. */
  synchronized Duration pauseAt(Client client, long number) {
    TreeMap<Long, Long> nanos = writeNanos.get(client.toString());
    return Duration.ofNanos(
        nanos.ceilingEntry(number).getValue() - nanos.lowerEntry(number).getValue());
  }

  /** The number that was reported last, or 0. */
  synchronized long latest(Client client, String kind) {
    List<String> numbers = values.get(client + " " + kind);
    return numbers == null ? 0 : Long.parseLong(numbers.getLast());
  }
}
