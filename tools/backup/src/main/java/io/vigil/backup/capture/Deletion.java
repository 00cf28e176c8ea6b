package io.vigil.backup.capture;

import io.vigil.backup.archive.Retention;
import io.vigil.backup.archive.Units;
import io.vigil.backup.store.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Deletes objects, and goes on past those that the destination keeps. The next expiry retries. */
final class Deletion {
  /** After this many failures in a row that are not refusals, the destination counts as absent. */
  private static final int MOST_FAILURES = 3;

  private Deletion() {}

  /** {@code mark} is stored before anything is skipped; see {@link Retention#mark}. */
  static void run(Run run, List<String> names, Optional<String> mark) throws IOException {
    IOException first = null;
    String kept = "";
    int left = 0;
    int failures = 0;
    for (String name : names) {
      if (Retention.isHeldBy(name, kept)) {
        left++;
        continue;
      }
      try {
        run.store.delete(name);
        failures = 0;
      } catch (IOException e) {
        failures = e instanceof RefusedException ? 0 : failures + 1;
        if (failures == MOST_FAILURES) {
          throw e;
        }
        if (first == null && mark.isPresent()) {
          run.store.putIfAbsent(mark.get(), new byte[0]);
        }
        first = first == null ? e : first;
        kept = name;
        left++;
      }
    }
    if (first == null) {
      run.log.recovered("delete", "Every expired object has been deleted");
    } else {
      String count = Units.count(left, "expired object");
      run.log.problem("delete", "The destination keeps " + count + ": " + first.getMessage());
    }
  }
}
