package io.vigil.core.search.aggregate;

/**
 * A value that a pipeline needs of each document.
 *
 * @param source "__key", a computed name, the name of a schema field, a hash field or a JSONPath
 * @param field the position in the schema, or -1
 */
public record Input(String source, int field) {
  public static final String KEY = "__key";
}
