package io.vigil.core.search.schema;

import io.vigil.core.base.Numbers;
import io.vigil.core.search.text.Stopwords;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/**
 * The immutable definition of an index. Strings have one character per byte.
 *
 * @param prefixes never empty; the empty prefix covers every key
 * @param customStopwords in lower case; null for the default list
 */
public record Schema(
    String name,
    boolean isJson,
    List<String> prefixes,
    SortedSet<String> customStopwords,
    double defaultScore,
    Analysis analysis,
    List<Field> fields) {

  /** The position of the field that queries call {@code fieldName}, or -1. */
  public int indexOf(String fieldName) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).name().equals(fieldName)) {
        return i;
      }
    }
    return -1;
  }

  public boolean isStopword(String word) {
    return (customStopwords == null ? Stopwords.DEFAULT : customStopwords).contains(word);
  }

  /** The FT.CREATE command that parses to an equal schema. This is the stored form. */
  public List<String> toArguments() {
    List<String> out = new ArrayList<>(List.of("FT.CREATE", name, "ON", isJson ? "JSON" : "HASH"));
    out.addAll(List.of("PREFIX", Integer.toString(prefixes.size())));
    out.addAll(prefixes);
    if (customStopwords != null) {
      out.addAll(List.of("STOPWORDS", Integer.toString(customStopwords.size())));
      out.addAll(customStopwords);
    }
    out.addAll(analysis.toArguments());
    out.addAll(List.of("SCORE", Numbers.doubleText(defaultScore), "SCHEMA"));
    for (Field field : fields) {
      field.addArguments(out);
    }
    return out;
  }
}
