package io.vigil.core.persist.store;

import io.vigil.core.rdb.RdbException;

/** The libraries of functions as loading needs them. */
public interface LibraryStore {
  /** Begins to put together new ones. */
  Loading loadBeside();

  /** Libraries being put together. */
  interface Loading {
    /** Adds one; one that cannot be loaded makes the whole file unusable. */
    void add(byte[] source) throws RdbException;

    /** They take the place of the old. */
    void commit();
  }
}
