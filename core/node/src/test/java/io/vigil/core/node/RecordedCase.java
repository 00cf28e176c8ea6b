package io.vigil.core.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Runs one case of a {@link Recording}. */
final class RecordedCase {
  private final CommandTester node;
  private final Map<?, ?> recorded;
  private final TestClient client;
  private TestClient replica;
  private TestClient subscriber;

  RecordedCase(CommandTester node, Map<?, ?> recorded) {
    this.node = node;
    this.recorded = recorded;
    this.client = node.connect();
  }

  /** Returns the first difference, or null. */
  String run() {
    if (!recorded.containsKey("preloaded")) {
      node.run("FLUSHALL");
    }
    if (recorded.get("protocol").equals("3")) {
      client.raw("HELLO", "3");
    }
    Map<String, String> previous = new LinkedHashMap<>();
    try {
      if (recorded.get("config") instanceof Map<?, ?> config) {
        for (Map.Entry<?, ?> setting : config.entrySet()) {
          String name = (String) setting.getKey();
          List<String> old =
              RecordedReply.parseAll(node.text("CONFIG", "GET", name)).get(0).texts();
          if (node.text("CONFIG", "SET", name, (String) setting.getValue()).startsWith("-")) {
            return "cannot set " + name;
          }
          previous.put(name, old.get(1));
        }
      }
      return steps((List<?>) recorded.get("steps"));
    } finally {
      previous.forEach((name, value) -> node.configure(name, value));
      node.run("CLIENT", "KILL", "SKIPME", "yes");
    }
  }

  private String steps(List<?> steps) {
    if (((Map<?, ?>) steps.getFirst()).containsKey("propagates")) {
      replica = node.follower();
      subscriber = node.connect();
      subscriber.raw("PSUBSCRIBE", "__keyevent@0__:*");
    }
    for (int i = 0; i < steps.size(); i++) {
      Map<?, ?> step = (Map<?, ?>) steps.get(i);
      String difference = step(step);
      if (difference != null) {
        return "step " + (i + 1) + " " + shown(step.get("send")) + difference;
      }
    }
    return null;
  }

  private String step(Map<?, ?> step) {
    String reply = client.raw(((List<?>) step.get("send")).toArray(new String[0]));
    String rule = step.get("loose") instanceof String loose ? loose : "";
    if (Stream.of(step.get("reply"), step.get("reply_8_10"))
        .noneMatch(
            one -> one != null && loosened((String) one, rule).equals(loosened(reply, rule)))) {
      return difference("reply", step, reply);
    }
    if (replica == null) {
      return null;
    }
    List<List<String>> commands = received(replica);
    commands.removeIf(one -> one.getFirst().toUpperCase(Locale.ROOT).matches("SELECT|PING"));
    if (!commands.equals(step.get("propagates"))) {
      return difference("propagates", step, commands);
    }
    List<List<String>> events = received(subscriber);
    events.replaceAll(message -> List.of(message.get(2).split(":", 2)[1], message.get(3)));
    return events.equals(step.get("events")) ? null : difference("events", step, events);
  }

  private static List<Object> loosened(String reply, String rule) {
    return RecordedReply.parseAll(reply).stream().map(value -> value.loosened(rule)).toList();
  }

  private static List<List<String>> received(TestClient from) {
    from.pump();
    return new ArrayList<>(
        RecordedReply.parseAll(from.takeText()).stream().map(RecordedReply::texts).toList());
  }

  private static String difference(String field, Map<?, ?> step, Object actual) {
    return "\n  %s expected %s\n  %s actual   %s"
        .formatted(field, shown(step.get(field)), field, shown(actual));
  }

  private static String shown(Object value) {
    String text = String.valueOf(value).replace("\r\n", " ").replaceAll("[^ -~]", "?");
    return text.length() > 500 ? text.substring(0, 500) + "..." : text;
  }
}
