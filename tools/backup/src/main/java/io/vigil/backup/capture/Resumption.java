package io.vigil.backup.capture;

import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Branch;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Span;

/**
 * Where the archive joins a primary's history.
 *
 * @param tip the archive's last span of this shard
 * @param offset up to which the archive has the primary's bytes
 * @param branch to record, or null if the history is the same
 */
record Resumption(Span tip, long offset, Branch branch) {
  /**
   * Null if the primary's history is unrelated to the archive.
   *
   * @param mayBranch false for a node that has left its shard instead of taking it over
   */
  static Resumption find(Catalog catalog, Sample primary, boolean mayBranch) {
    String history = primary.history();
    Span own = catalog.tip(history);
    if (own != null && catalog.exit(history) == null) {
      return new Resumption(own, own.boundary(), null);
    }
    // The archive may have followed a sibling since, which is then the one that was left.
    String left = own == null ? primary.previousHistory() : history;
    long shared = own == null ? primary.info().number("second_repl_offset") - 1 : Long.MAX_VALUE;
    Span tip = catalog.tip(left);
    for (Branch exit = catalog.exit(left);
        exit != null && !exit.child().equals(history);
        exit = catalog.exit(left)) {
      shared = Math.min(shared, exit.offset());
      left = exit.child();
      tip = catalog.tip(left) == null ? tip : catalog.tip(left);
    }
    if (tip == null || (!mayBranch && own == null)) {
      return null;
    }
    boolean failover = own != null || tip.nodes().indexOf(primary.address().toString()) > 0;
    Branch branch = new Branch(left, history, shared, primary.ms(), failover);
    return own == null
        ? new Resumption(tip, Math.min(tip.boundary(), shared), branch)
        : new Resumption(own, own.boundary(), branch);
  }
}
