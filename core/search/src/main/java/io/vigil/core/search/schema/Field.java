package io.vigil.core.search.schema;

import io.vigil.core.base.Numbers;
import io.vigil.core.vector.Encoding;
import io.vigil.core.vector.Metric;
import java.util.List;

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

  public record Vector(
      boolean isHnsw,
      Encoding type,
      int dimension,
      Metric metric,
      int m,
      int efConstruction,
      int efRuntime,
      double epsilon) {
    /** The size of a vector in a hash or a query. */
    public int bytes() {
      return type.componentBytes(dimension);
    }
  }

  public boolean has(Option option) {
    return (options & 1 << option.ordinal()) != 0;
  }

  void addArguments(List<String> out) {
    out.addAll(List.of(path, "AS", name, type.name()));
    if (type == Type.TEXT) {
      out.addAll(List.of("WEIGHT", Numbers.doubleText(weight)));
    } else if (type == Type.TAG) {
      out.addAll(List.of("SEPARATOR", String.valueOf(separator)));
    } else if (type == Type.VECTOR) {
      out.addAll(vector.isHnsw ? List.of("HNSW", "14") : List.of("FLAT", "6"));
      out.addAll(List.of("TYPE", vector.type.name(), "DIM", Integer.toString(vector.dimension)));
      out.addAll(List.of("DISTANCE_METRIC", vector.metric.name()));
      if (vector.isHnsw) {
        out.addAll(List.of("M", Integer.toString(vector.m)));
        out.addAll(List.of("EF_CONSTRUCTION", Integer.toString(vector.efConstruction)));
        out.addAll(List.of("EF_RUNTIME", Integer.toString(vector.efRuntime)));
        out.addAll(List.of("EPSILON", Numbers.doubleText(vector.epsilon)));
      }
    }
    for (Option option : Option.values()) {
      if (has(option)) {
        out.add(option.name());
      }
    }
  }
}
