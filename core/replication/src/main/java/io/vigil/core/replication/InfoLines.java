package io.vigil.core.replication;

import io.vigil.core.observe.InfoText;

/** Takes one line of INFO. */
@FunctionalInterface
public interface InfoLines {
  void field(String name, String value);

  default void field(String name, long value) {
    field(name, Long.toString(value));
  }

  /** Unlike a method reference, this passes numbers on as numbers. */
  static InfoLines into(InfoText text) {
    return new InfoLines() {
      @Override
      public void field(String name, String value) {
        text.field(name, value);
      }

      @Override
      public void field(String name, long value) {
        text.field(name, value);
      }
    };
  }
}
