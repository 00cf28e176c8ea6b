package io.vigil.core.sentinel.config;

import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The text form of Vigil's own Sentinel state, on disk and on the wire: {@code name=a,b other=c},
 * with percent-encoded values. Readers skip unknown fields, so later versions can add some.
 * Malformed input raises {@link IllegalArgumentException}.
 */
public final class StateFields {
  private final Map<String, List<String>> fields = new LinkedHashMap<>();

  public static StateFields parse(String text) {
    StateFields parsed = new StateFields();
    for (String field : text.strip().split(" +", -1)) {
      int equals = field.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("expected name=value");
      }
      parsed.putAll(
          field.substring(0, equals),
          Arrays.stream(field.substring(equals + 1).split(",", -1))
              .map(StateFields::unescape)
              .toList());
    }
    return parsed;
  }

  /** Sets a field; null leaves it out. */
  public void put(String name, Object value) {
    if (value != null) {
      fields.put(name, List.of(value.toString()));
    }
  }

  public void putAll(String name, Collection<String> values) {
    if (!values.isEmpty()) {
      fields.put(name, List.copyOf(values));
    }
  }

  public boolean has(String name) {
    return fields.containsKey(name);
  }

  public List<String> all(String name) {
    return fields.getOrDefault(name, List.of());
  }

  public String text(String name) {
    if (all(name).size() != 1) {
      throw new IllegalArgumentException("expected one value for '" + name + "'");
    }
    return all(name).get(0);
  }

  /** A non-negative number that can be incremented without overflow. */
  public long counter(String name) {
    long value = Long.parseLong(text(name));
    if (value < 0 || value > Long.MAX_VALUE / 2) {
      throw new IllegalArgumentException("'" + name + "' is out of range");
    }
    return value;
  }

  public String encode() {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + encode(field.getValue()))
        .collect(Collectors.joining(" "));
  }

  private static String encode(List<String> values) {
    return values.stream().map(StateFields::escape).collect(Collectors.joining(","));
  }

  /** Values have one character per byte, like all text in a Sentinel. */
  private static String escape(String value) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c == ' ') {
        out.append('+');
      } else if (c == '.' || c == '-' || (c < 128 && Character.isLetterOrDigit(c))) {
        out.append(c);
      } else {
        out.append('%').append(HexFormat.of().toHexDigits((byte) c));
      }
    }
    return out.toString();
  }

  private static String unescape(String text) {
    String[] parts = text.replace('+', ' ').split("%", -1);
    StringBuilder out = new StringBuilder(parts[0]);
    for (int i = 1; i < parts.length; i++) {
      if (parts[i].length() < 2) {
        throw new IllegalArgumentException("incomplete escape");
      }
      out.append((char) HexFormat.fromHexDigits(parts[i], 0, 2)).append(parts[i].substring(2));
    }
    return out.toString();
  }
}
