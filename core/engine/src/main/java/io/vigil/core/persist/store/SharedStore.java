package io.vigil.core.persist.store;

import io.vigil.core.base.SharedRecord;
import java.util.List;

/** The shared users, scripts and settings, as loading needs them. */
public interface SharedStore {
  /** The dataset has been replaced by one with these records, possibly none. */
  void replace(List<SharedRecord> records);

  /** The dataset has been dropped, to be loaded again. */
  void dropped();

  /**
   * An equal record that shares this node's copy of the value, so that a load does not double it.
   */
  default SharedRecord deduplicate(SharedRecord record) {
    return record;
  }
}
