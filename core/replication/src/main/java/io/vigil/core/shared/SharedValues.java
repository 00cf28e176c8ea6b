package io.vigil.core.shared;

import io.vigil.core.base.SharedRecord;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The users, scripts and settings that a sequence of records leads to, outside a node. */
public final class SharedValues {
  /** By name, their rules. */
  public final NavigableMap<String, String> users = new TreeMap<>();

  /** By digest, their sources. */
  public final NavigableMap<String, String> scripts = new TreeMap<>();

  public final NavigableMap<String, String> settings = new TreeMap<>();

  private final NavigableMap<Kind, NavigableMap<String, String>> kinds = new TreeMap<>();

  public SharedValues() {
    kinds.put(Kind.USER, users);
    kinds.put(Kind.SCRIPT, scripts);
    kinds.put(Kind.SETTING, settings);
  }

  public void apply(SharedRecord record) {
    if (record.name().equals(Entries.BEGIN.name())) {
      kinds.values().forEach(Map::clear);
    } else if (record.name().equals(Entries.FLUSH_SCRIPTS.name())) {
      scripts.clear();
    }
    kinds.forEach(
        (kind, values) -> {
          if (kind.includes(record.name())) {
            values.compute(kind.id(record.name()), (id, old) -> record.value());
          }
        });
  }

  /** Adds what only {@code other} has. */
  public void merge(SharedValues other) {
    other.kinds.forEach((kind, values) -> values.forEach(kinds.get(kind)::putIfAbsent));
  }

  /** Auxiliary RDB fields. They do not claim to be complete, so a node keeps its other values. */
  public NavigableMap<String, String> fields() {
    NavigableMap<String, String> fields = new TreeMap<>();
    kinds.forEach(
        (kind, values) ->
            values.forEach(
                (id, value) -> fields.put(new SharedRecord(kind.entry(id), value).field(), value)));
    return fields;
  }
}
