package io.vigil.core.type.json;

import java.util.List;

/**
 * A parsed path.
 *
 * @param isLegacy true if it does not start with {@code $}; commands then reply for one match
 */
record JsonPath(List<Step> steps, boolean isLegacy) {
  static final JsonPath ROOT = new JsonPath(List.of(), false);
  static final JsonPath LEGACY_ROOT = new JsonPath(List.of(), true);

  boolean isRoot() {
    return steps.isEmpty();
  }

  /** True if it has only single names and indexes, so that it names one place. */
  boolean isStatic() {
    for (int i = 0; i < steps.size(); i++) {
      if (!(steps.get(i) instanceof Step.Member || steps.get(i) instanceof Step.Index)) {
        return false;
      }
    }
    return true;
  }

  JsonPath parent() {
    return new JsonPath(steps.subList(0, steps.size() - 1), isLegacy);
  }

  List<Value> find(Value root, Budget budget) {
    return find(root, root, budget);
  }

  /** The matches below {@code start}, in document order. A filter's {@code $} is {@code root}. */
  List<Value> find(Value start, Value root, Budget budget) {
    if (isStatic()) {
      budget.spend(steps.size());
      Value value = start;
      for (int i = 0; i < steps.size() && value != null; i++) {
        value =
            steps.get(i) instanceof Step.Member member
                ? member.in(value, budget)
                : ((Step.Index) steps.get(i)).in(value, budget);
      }
      return value == null ? List.of() : List.of(value);
    }
    List<Value> current = List.of(start);
    for (int i = 0; i < steps.size() && !current.isEmpty(); i++) {
      Matches next = new Matches(root, budget);
      budget.spend(current.size());
      for (Value value : current) {
        steps.get(i).select(value, next);
      }
      current = next.values;
    }
    return current;
  }
}
