package io.vigil.core.replication.sync;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;

/** The replica whose data a full sync replaces. */
public interface SyncTarget {
  /** What loading needs. */
  record Store(
      Env env, Persistence persistence, DataSet data, LoadState loading, MemoryBudget budget) {
    public Log log() {
      return env.log();
    }
  }

  Store store();

  /** True if data of history {@code id} that have arrived whole must not replace the old. */
  boolean refuses(String id, long keys, boolean hasIndexes);

  /** Runs {@code action} once what the sync would destroy has been saved. */
  void whenKept(Runnable action);

  /** Runs {@code action} now, or after the running script, which must not see its data change. */
  void whenNoScriptRuns(Runnable action);

  /** Forgets all data and their history, to make room for data that have been checked. */
  void dropData();

  /** The new data take the place of the old; only once {@link #whenKept} says so. */
  void commit(DataSet.Loading loading);

  /** Two datasets do not fit, and what has been parsed cannot be read again. */
  void noRoomForBoth();

  /** True if the received file is deleted once it is loaded. */
  boolean deletesSyncFiles();
}
