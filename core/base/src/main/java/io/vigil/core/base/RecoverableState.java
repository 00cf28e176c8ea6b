package io.vigil.core.base;

import java.util.List;

/** A node's users, scripts and settings as a recovery sees them: opaque content to pass on. */
public interface RecoverableState {
  boolean isComplete();

  List<String> export();

  /** Replaces the state on a primary that has just been elected. */
  void publish(List<String> content);

  /** While set, the state in effect and on disk stays, whatever arrives with the data. */
  void pin(boolean pinned);
}
