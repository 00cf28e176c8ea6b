package io.vigil.core.observe;

import io.vigil.core.base.Numbers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Named fields, as in INFO. A missing or malformed field reads as empty or as 0. */
public record InfoFields(Map<String, String> all) {
  /** The host is whatever the replica announced, commas included. */
  private static final Pattern REPLICA =
      Pattern.compile("ip=(.*),(port=\\d+,state=.*)", Pattern.DOTALL);

  /** Parses an INFO reply. */
  public static InfoFields parse(String info) {
    Map<String, String> fields = new LinkedHashMap<>();
    info.lines()
        .forEach(
            line -> {
              boolean userNamed = line.startsWith("errorstat_") || line.startsWith("cmdstat_");
              int colon = userNamed ? line.lastIndexOf(':') : line.indexOf(':');
              if (colon > 0 && !line.startsWith("#")) {
                fields.putIfAbsent(line.substring(0, colon), line.substring(colon + 1));
              }
            });
    return new InfoFields(fields);
  }

  /** Parses {@code name=value} pairs. */
  public static InfoFields pairs(String text, String separator) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String pair : text.split(separator, -1)) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        fields.put(pair.substring(0, equals), pair.substring(equals + 1));
      }
    }
    return new InfoFields(fields);
  }

  public boolean has(String name) {
    return all.containsKey(name);
  }

  public String text(String name) {
    return all.getOrDefault(name, "");
  }

  public boolean is(String name, String value) {
    return text(name).equals(value);
  }

  public long number(String name) {
    return has(name) ? Numbers.longOr(text(name), 0) : 0;
  }

  /** The pairs in a field such as {@code db0}. */
  public InfoFields parts(String name) {
    return pairs(text(name), ",");
  }

  /** The pairs in the fields {@code prefix0}, {@code prefix1} and so on. */
  public List<InfoFields> numbered(String prefix) {
    List<InfoFields> each = new ArrayList<>();
    while (has(prefix + each.size())) {
      each.add(parts(prefix + each.size()));
    }
    return each;
  }

  /** The {@code slaveN} fields. */
  public List<InfoFields> replicas() {
    List<InfoFields> replicas = new ArrayList<>();
    for (int i = 0; has("slave" + i); i++) {
      Matcher line = REPLICA.matcher(text("slave" + i));
      if (line.matches()) {
        InfoFields replica = pairs(line.group(2), ",");
        replica.all.put("ip", line.group(1));
        replicas.add(replica);
      }
    }
    return replicas;
  }
}
