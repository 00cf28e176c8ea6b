package io.vigil.core.config;

import java.util.List;

/** A directive whose value is an immutable list, set from several words. */
public abstract sealed class ListDirective<T> extends Directive
    permits BindAddresses,
        EventRules,
        GroupList,
        KeyPrefixes,
        OomScores,
        Percentiles,
        WitnessAddress {
  List<T> values;

  ListDirective(String name, List<T> initial) {
    super(name);
    add(Rule.MULTIPLE);
    values = initial;
  }

  /** The elements in the order in which they were written. */
  public final List<T> get() {
    return values;
  }

  /** An empty list has no line. */
  @Override
  void rewrite(ConfigFile file) {
    if (values.isEmpty()) {
      file.processed(name());
    } else {
      file.put(name(), name() + " " + text(), true);
    }
  }

  @Override
  final Object memento() {
    return values;
  }

  @Override
  @SuppressWarnings("unchecked")
  final void restore(Object memento) {
    values = (List<T>) memento;
  }
}
