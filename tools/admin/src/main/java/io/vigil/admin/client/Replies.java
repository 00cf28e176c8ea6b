package io.vigil.admin.client;

import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads replies that alternate names and values. */
public final class Replies {
  private Replies() {}

  public static Map<String, Reply> map(Reply reply) {
    Map<String, Reply> map = new LinkedHashMap<>();
    List<Reply> elements = reply.elements();
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      map.put(elements.get(i).utf8(), elements.get(i + 1));
    }
    return map;
  }

  /** As text; nested lists are joined with spaces. */
  public static InfoFields fields(Reply reply) {
    Map<String, String> fields = new LinkedHashMap<>();
    map(reply).forEach((name, value) -> fields.put(name, text(value)));
    return new InfoFields(fields);
  }

  private static String text(Reply value) {
    return value.utf8() != null
        ? value.utf8()
        : value.elements().stream().map(Reply::utf8).collect(Collectors.joining(" "));
  }

  /** The code of each library in FUNCTION LIST WITHCODE by its name, one byte per character. */
  public static SortedMap<String, String> libraries(Reply list) {
    SortedMap<String, String> libraries = new TreeMap<>();
    for (Reply library : list.elements()) {
      Map<String, Reply> fields = map(library);
      libraries.put(raw(fields.get("library_name")), raw(fields.get("library_code")));
    }
    return libraries;
  }

  private static String raw(Reply value) {
    return value == null ? "" : value.asText();
  }
}
