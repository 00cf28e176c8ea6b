package io.vigil.core.search.aggregate;

import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The names in a pipeline's rows, from its source or a GROUPBY up to the next GROUPBY. */
final class Columns {
  static final int MAX_COLUMNS = 1024;

  private final List<String> names = new ArrayList<>();
  private final Map<String, Integer> positions = new TreeMap<>();

  int size() {
    return names.size();
  }

  String name(int column) {
    return names.get(column);
  }

  /** Returns -1 for an unknown name. */
  int find(String name) {
    return positions.getOrDefault(name, -1);
  }

  int add(String name) {
    if (find(name) >= 0) {
      throw new CommandError(
          "Property `" + SearchErrors.brief(name) + "` specified more than once");
    }
    if (size() == MAX_COLUMNS) {
      throw new CommandError("ERR an aggregation may have at most " + MAX_COLUMNS + " properties");
    }
    positions.put(name, size());
    names.add(name);
    return size() - 1;
  }

  static String withoutSigil(String property) {
    return property.startsWith("@") ? property.substring(1) : property;
  }
}
