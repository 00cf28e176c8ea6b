package io.vigil.admin.client;

import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the reply to FUNCTION LIST. */
public final class Libraries {
  private Libraries() {}

  /** Each library's code by its name, one byte per character. Without WITHCODE it is empty. */
  public static SortedMap<String, String> parse(Reply list) {
    SortedMap<String, String> libraries = new TreeMap<>();
    for (Reply library : list.elements()) {
      libraries.put(field(library, "library_name"), field(library, "library_code"));
    }
    return libraries;
  }

  private static String field(Reply library, String name) {
    List<Reply> fields = library.elements();
    for (int i = 0; i + 1 < fields.size(); i += 2) {
      if (name.equals(fields.get(i).utf8())) {
        return fields.get(i + 1).asText();
      }
    }
    return "";
  }
}
