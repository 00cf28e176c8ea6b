package io.vigil.backup.importer;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects what stands in an import's way, so that the operator sees all of it at once. */
final class Findings {
  private final Set<String> problems = new LinkedHashSet<>();

  interface Check {
    void run() throws IOException;
  }

  void add(String problem) {
    problems.add(problem.strip());
  }

  /** Runs a check, and returns whether it has passed. A failure that may go away is thrown. */
  boolean check(Check check) throws IOException {
    try {
      check.run();
      return true;
    } catch (Refused e) {
      add(e.getMessage());
      return false;
    }
  }

  void requireNone() throws Refused {
    if (!problems.isEmpty()) {
      String count = problems.size() == 1 ? "" : problems.size() + " problems:\n- ";
      throw new Refused(count + String.join("\n- ", problems));
    }
  }
}
