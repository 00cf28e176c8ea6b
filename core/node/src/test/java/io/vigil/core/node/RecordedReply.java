package io.vigil.core.node;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A RESP value that keeps its bytes. {@code text} is a scalar's content. */
record RecordedReply(char kind, String text, List<RecordedReply> items, String raw) {
  static List<RecordedReply> parseAll(String bytes) {
    List<RecordedReply> values = new ArrayList<>();
    for (int at = 0; at < bytes.length(); at += values.getLast().raw.length()) {
      values.add(parse(bytes, at));
    }
    return values;
  }

  private static RecordedReply parse(String bytes, int start) {
    char kind = bytes.charAt(start);
    int end = bytes.indexOf("\r\n", start) + 2;
    String text = bytes.substring(start + 1, end - 2);
    List<RecordedReply> items = new ArrayList<>();
    if ("$=!".indexOf(kind) >= 0 && !text.equals("-1")) {
      text = bytes.substring(end, end + Integer.parseInt(text));
      end += text.length() + 2;
    } else if ("*~>%".indexOf(kind) >= 0) {
      for (int left = Integer.parseInt(text) * (kind == '%' ? 2 : 1); left > 0; left--) {
        items.add(parse(bytes, end));
        end += items.getLast().raw.length();
      }
    }
    return new RecordedReply(kind, text, items, bytes.substring(start, end));
  }

  List<String> texts() {
    return items.stream().map(RecordedReply::text).toList();
  }

  /** What remains to compare under a step's {@code loose} rule. */
  Object loosened(String rule) {
    if (rule.equals("dump") && kind == '$' && text.length() > 10) {
      return text.substring(0, text.length() - 10);
    }
    if (rule.equals("json") && kind == '$' && text.startsWith("{")) {
      Map<?, ?> members = (Map<?, ?>) RecordedJson.parse(text);
      return text.length() + new TreeMap<Object, Object>(members).toString();
    }
    if (rule.equals("integers") && kind == ':') {
      return ":";
    }
    if (items.isEmpty()) {
      return raw;
    }
    List<Object> parts = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      boolean ignored =
          rule.equals("memory") && i > 0 && items.get(i - 1).text.equals("memoryUsage");
      Object part = ignored ? "" : items.get(i).loosened(rule);
      parts.add(kind == '%' && i % 2 == 1 ? List.of(parts.removeLast(), part) : part);
    }
    if (rule.equals("unordered") || (rule.equals("maps") && kind == '%')) {
      parts.sort(Comparator.comparing(Object::toString));
    }
    return List.of(kind, parts);
  }
}
