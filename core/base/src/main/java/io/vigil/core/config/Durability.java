package io.vigil.core.config;

import java.util.Locale;

/** The values of {@code vigil-group-durability}: what a voter does before it acknowledges. */
public enum Durability {
  /** It fsyncs the AOF. */
  ALWAYS,
  /** It writes the AOF, which is fsynced in the background. */
  EVERYSEC,
  /** Nothing: it has no data files. */
  MEMORY;

  public String wireName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
