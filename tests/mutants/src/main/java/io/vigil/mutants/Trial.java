package io.vigil.mutants;

import io.vigil.mutants.Worker.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the tests that a mutant affects, until one fails. */
final class Trial {
  enum Verdict {
    /** A test fails with the mutant, and passes without it. */
    CAUGHT,
    /** No test reaches the instruction. */
    UNCOVERED,
    /** Tests reach the condition, but never with values for which the mutant differs. */
    UNEXERCISED,
    /** Every test that it affects passes. */
    SURVIVED,
    /** The tests that fit the time limit pass. */
    UNDECIDED
  }

  record Result(Verdict verdict, String evidence) {}

  /** What JUnit takes to find and start a test. */
  private static final long OVERHEAD_MS = 5;

  private final Pit pit;
  private final Worker worker;
  private final List<TestTrace> tests;
  private final Map<String, Set<TestTrace>> catchersBySource = new HashMap<>();

  Trial(Pit pit, Worker worker, List<TestTrace> tests) {
    this.pit = pit;
    this.worker = worker;
    this.tests = new ArrayList<>(tests);
    this.tests.sort(Comparator.comparingLong(test -> test.cpuMs));
  }

  Result run(Mutant mutant, long limitMs) throws IOException {
    List<TestTrace> affected = tests.stream().filter(mutant::affects).toList();
    if (affected.isEmpty()) {
      boolean reached = tests.stream().anyMatch(test -> test.outcomesAt(mutant.site()) != 0);
      return new Result(reached ? Verdict.UNEXERCISED : Verdict.UNCOVERED, "");
    }
    int passed = 0;
    if (limitMs > 0) {
      Set<TestTrace> catchers =
          catchersBySource.computeIfAbsent(mutant.source(), _ -> new HashSet<>());
      worker.define(mutant.className(), pit.mutated(mutant));
      long spentMs = 0;
      for (TestTrace test : likeliestFirst(affected, mutant, catchers)) {
        if (spentMs >= limitMs) {
          break;
        }
        Reply reply = worker.run(test);
        if (reply != Reply.PASSED) {
          if (!passesWithout(mutant, test)) {
            System.err.println("left out, because it fails by itself: " + test.name());
            tests.remove(test);
            return run(mutant, limitMs);
          }
          catchers.add(test);
          return new Result(Verdict.CAUGHT, test.name() + (reply == Reply.HUNG ? " hangs" : ""));
        }
        passed++;
        spentMs += test.cpuMs + OVERHEAD_MS;
      }
      worker.define(mutant.className(), pit.original(mutant.className()));
    }
    return new Result(
        passed == affected.size() ? Verdict.SURVIVED : Verdict.UNDECIDED,
        passed + " of " + affected.size() + " tests ran");
  }

  private boolean passesWithout(Mutant mutant, TestTrace test) throws IOException {
    worker.define(mutant.className(), pit.original(mutant.className()));
    if (worker.run(test) == Reply.PASSED) {
      return true;
    }
    // A mutant may have damaged static state, which only a new JVM is rid of.
    worker.close();
    if (worker.run(test) != Reply.PASSED) {
      return false;
    }
    worker.define(mutant.className(), pit.mutated(mutant));
    boolean failsAgain = worker.run(test) != Reply.PASSED;
    worker.close();
    return failsAgain;
  }

  /** Shares the time among the test classes, and favours those that are close to the mutant. */
  private static List<TestTrace> likeliestFirst(
      List<TestTrace> tests, Mutant mutant, Set<TestTrace> catchers) {
    String ownPackage = mutant.details().getClassName().getPackage().asJavaName();
    Map<String, Long> msByClass = new HashMap<>();
    Map<TestTrace, Long> ranks = new HashMap<>();
    for (TestTrace test : tests) {
      long ms = msByClass.merge(test.testClass, test.cpuMs + OVERHEAD_MS, Long::sum);
      long rank = test.testClass.startsWith(ownPackage) ? ms : 20 * ms;
      ranks.put(test, catchers.contains(test) ? test.cpuMs : rank);
    }
    return tests.stream().sorted(Comparator.comparing(ranks::get)).toList();
  }
}
