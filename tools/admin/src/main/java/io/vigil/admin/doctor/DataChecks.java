package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.core.shared.ImportState;

/** Finds data that are not served as their users expect. */
final class DataChecks {
  private DataChecks() {}

  static void run(Group group, Report report) {
    for (Member node : group.nodes()) {
      ImportState state = ImportState.parse(node.info.text(ImportState.FIELD));
      if (state != null && state.isRestore()) {
        report.critical(
            Check.RESTORE_UNFINISHED, group, "A restore has not finished, so clients get LOADING.");
      } else if (node.isPrimary() && node.info.is(ImportState.CLOSED_FIELD, "1")) {
        report.note("An import has not cut over yet, so clients get LOADING.");
      }
    }
  }
}
