package io.vigil.core.sentinel.config;

import java.util.List;
import java.util.function.Supplier;

/** Keeps the state of a Sentinel in its configuration file. */
public interface ConfigurationStore {
  /** Hears how saving ended; {@code error} is null when the state is durable. */
  @FunctionalInterface
  interface Outcome {
    void saved(String error);
  }

  /** Why saving currently fails; null if it works. */
  String failure();

  /** The {@code #vigil-state} line of each group. */
  List<String> groupStates();

  /**
   * Writes {@code lines} (each the words that follow {@code sentinel}) in place of those that the
   * file has. Saves asked for while one is under way are joined into the next, which gets the lines
   * once, when it starts. The outcome comes in the core.
   */
  void save(Supplier<List<List<String>>> lines, Outcome outcome);
}
