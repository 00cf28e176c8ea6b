package io.vigil.core.base;

import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/** A JSON object for output. Values are strings, integers, booleans, objects and lists of these. */
public final class JsonObject {
  private final Map<String, Object> members = new LinkedHashMap<>();

  /** Sets a member; null removes it. */
  public JsonObject put(String name, Object value) {
    members.compute(name, (key, old) -> value);
    return this;
  }

  /** Sets a member to a string that holds one byte per character. */
  public JsonObject putBytes(String name, String value) {
    return put(name, value == null ? null : ByteText.decode(value));
  }

  /** The object in printable ASCII. */
  @Override
  public String toString() {
    StringBuilder out = new StringBuilder();
    write(out, this);
    return out.toString();
  }

  private static void write(StringBuilder out, Object value) {
    String separator = "";
    if (value instanceof JsonObject object) {
      out.append('{');
      for (Map.Entry<String, Object> member : object.members.entrySet()) {
        quote(out.append(separator), member.getKey());
        write(out.append(':'), member.getValue());
        separator = ",";
      }
      out.append('}');
    } else if (value instanceof Collection<?> elements) {
      out.append('[');
      for (Object element : elements) {
        write(out.append(separator), element);
        separator = ",";
      }
      out.append(']');
    } else if (value instanceof Long || value instanceof Integer || value instanceof Boolean) {
      out.append(value);
    } else {
      quote(out, (String) value);
    }
  }

  private static void quote(StringBuilder out, String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        out.append(c);
      }
    }
    out.append('"');
  }
}
