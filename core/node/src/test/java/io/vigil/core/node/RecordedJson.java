package io.vigil.core.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses well-formed JSON into maps, lists and strings. Numbers and literals stay text. */
final class RecordedJson {
  private final String text;
  private int at;

  private RecordedJson(String text) {
    this.text = text;
  }

  static Object parse(String text) {
    return new RecordedJson(text).value();
  }

  private Object value() {
    if (takes('{')) {
      Map<Object, Object> members = new LinkedHashMap<>();
      while (!takes('}')) {
        members.put(value(), value());
      }
      return members;
    }
    if (takes('[')) {
      List<Object> items = new ArrayList<>();
      while (!takes(']')) {
        items.add(value());
      }
      return items;
    }
    if (takes('"')) {
      return string();
    }
    int start = at;
    do {
      at++;
    } while (",]} \n".indexOf(text.charAt(at)) < 0);
    return text.substring(start, at);
  }

  private boolean takes(char expected) {
    while (",: \t\r\n".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    boolean found = text.charAt(at) == expected;
    at += found ? 1 : 0;
    return found;
  }

  private String string() {
    StringBuilder string = new StringBuilder();
    for (char next = text.charAt(at++); next != '"'; next = text.charAt(at++)) {
      if (next != '\\') {
        string.append(next);
      } else if (text.charAt(at) == 'u') {
        string.append((char) Integer.parseInt(text, at + 1, at + 5, 16));
        at += 5;
      } else {
        string.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at++))));
      }
    }
    return string.toString();
  }
}
