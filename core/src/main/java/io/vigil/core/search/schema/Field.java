package io.vigil.core.search.schema;

/**
 * One field of a schema. Strings have one character per byte.
 *
 * @param path the hash field or JSONPath
 * @param name what queries call it: the alias, or else the path
 * @param separator of tags in one value; 0 if values are not split
 * @param vector null unless it is a vector field
 */
public record Field(
    String path,
    String name,
    Type type,
    int options,
    double weight,
    char separator,
    Vector vector) {
  public enum Type {
    TEXT,
    TAG,
    NUMERIC,
    GEO,
    VECTOR
  }

  /** {@code options} has the bit {@code 1 << ordinal} for each. */
  public enum Option {
    CASESENSITIVE,
    SORTABLE,
    UNF,
    NOSTEM,
    NOINDEX,
    WITHSUFFIXTRIE,
    INDEXEMPTY,
    INDEXMISSING
  }

  public enum Metric {
    L2,
    IP,
    COSINE
  }

  public record Vector(
      boolean isHnsw,
      int dimension,
      Metric metric,
      int m,
      int efConstruction,
      int efRuntime,
      double epsilon) {}

  public boolean has(Option option) {
    return (options & 1 << option.ordinal()) != 0;
  }
}
