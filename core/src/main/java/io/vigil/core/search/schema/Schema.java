package io.vigil.core.search.schema;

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
}
