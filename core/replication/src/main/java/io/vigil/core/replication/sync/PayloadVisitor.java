package io.vigil.core.replication.sync;

import io.vigil.core.env.Log;
import io.vigil.core.persist.store.DataFileVisitor;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.SaveState;

/** Passes the entries of a primary's payload on. */
final class PayloadVisitor extends DataFileVisitor {
  PayloadVisitor(DataSet.Loading data, Log log, long nowMs) {
    super(data, log, nowMs);
  }

  /** The data are others now: a change that no data file of this node has. */
  void report(SaveState state) {
    loaded(state, 0);
    state.changes++;
  }
}
