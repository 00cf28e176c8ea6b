package io.vigil.core.keyspace;

import io.vigil.core.memory.SlabPool;

/**
 * Accessors and structures cache the array of the page that they read last. Once that page is
 * released, such a view would keep 4 MiB alive outside the memory budget, so every release is
 * followed by a sweep that drops all views.
 */
final class ViewSweep {
  private final Keyspace keyspace;
  private final SlabPool pool;

  /** Pages that had been released when the last sweep began. */
  private long sweptPages;

  private int database;
  private int handle;

  ViewSweep(Keyspace keyspace, SlabPool pool) {
    this.keyspace = keyspace;
    this.pool = pool;
    this.database = Integer.MAX_VALUE;
  }

  /** Databases have other contents now, which the sweep under way may miss. */
  void restart() {
    if (database < keyspace.databaseCount()) {
      sweptPages = -1;
    }
  }

  /** Visits up to so many databases and structures; returns how many, fewer when all is done. */
  long step(long workUnits) {
    long used = 0;
    for (; used < workUnits; used++) {
      if (database >= keyspace.databaseCount()) {
        if (sweptPages == pool.releasedPages()) {
          break;
        }
        sweptPages = pool.releasedPages();
        database = 0;
      }
      visitNext(keyspace.database(database));
    }
    return used;
  }

  private void visitNext(Database current) {
    Structures structures = current.contents().structures;
    if (++handle >= structures.end()) {
      current.dropViews();
      database++;
      handle = 0;
    } else if (structures.get(handle) != null) {
      structures.get(handle).dropViews();
    }
  }
}
