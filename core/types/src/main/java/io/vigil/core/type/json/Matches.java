package io.vigil.core.type.json;

import java.util.ArrayList;
import java.util.List;

/** Collects the values that one step of a path selects, and charges for them. */
final class Matches {
  /** A value's view, its place in lists, and what a command keeps as its result. */
  static final int MATCH_BYTES = 96;

  final Value root;
  final Budget budget;
  final List<Value> values = new ArrayList<>(1);

  Matches(Value root, Budget budget) {
    this.root = root;
    this.budget = budget;
  }

  /** Counts one lookup, and adds its result unless that is null. */
  void add(Value value) {
    budget.spend(1);
    if (value != null) {
      budget.spend(value.kind().isContainer() ? value.scanSteps() : 0); // Commands count entries.
      budget.reserve(MATCH_BYTES);
      values.add(value);
    }
  }
}
