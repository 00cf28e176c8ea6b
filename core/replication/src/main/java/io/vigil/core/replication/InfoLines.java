package io.vigil.core.replication;

/** Takes one line of INFO. */
@FunctionalInterface
public interface InfoLines {
  void field(String name, String value);

  default void field(String name, long value) {
    field(name, Long.toString(value));
  }
}
