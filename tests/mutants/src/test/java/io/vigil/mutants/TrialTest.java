package io.vigil.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class TrialTest {
  static final class Account {
    private int balance = 10;
    private boolean used;

    void withdraw(int amount) {
      if (amount <= balance) {
        subtract(amount);
        markUsed();
      }
    }

    void close() {
      subtract(balance);
    }

    boolean isUsed() {
      return used;
    }

    private void subtract(int amount) {
      balance -= amount;
    }

    private void markUsed() {
      used = true;
    }
  }

  /** Tests with gaps, which run only in the worker. */
  static final class AccountCases {
    @Test
    void withdraws() {
      Account account = new Account();
      account.withdraw(3);
      assertThat(account.balance).isEqualTo(7);
    }
  }

  @Test
  void eachKindOfGapHasItsVerdict(@TempDir Path directory) throws IOException {
    Pit pit = new Pit();
    Path file = directory.resolve("trace");
    String cases = AccountCases.class.getName();
    try (Worker worker = new Worker(directory, directory)) {
      assertThat(worker.trace(cases, ".*/TrialTest", "slow", file)).isEqualTo(Worker.Reply.PASSED);
    }
    List<String> verdicts = new ArrayList<>();
    try (Worker worker = new Worker(directory, directory)) {
      Trial trial = new Trial(pit, worker, TestTrace.readAll(cases, file));
      for (Mutant mutant : pit.mutantsOf(Account.class.getName())) {
        verdicts.add(trial.run(mutant, 60_000).verdict() + " " + mutant.description());
      }
    }
    assertThat(verdicts)
        .containsExactlyInAnyOrder(
            "CAUGHT never _ <= balance",
            "UNEXERCISED never _ > balance",
            "UNEXERCISED other branch at _ == balance",
            "CAUGHT no call of subtract",
            "SURVIVED no call of markUsed",
            "UNCOVERED no call of subtract");
  }

  @Test
  void onlyAddedAndChangedLinesOfSourcesCount() {
    String diff =
        """
        diff --git a/m/src/main/java/p/A.java b/m/src/main/java/p/A.java
        +++ b/m/src/main/java/p/A.java
        @@ -3 +3 @@ class A {
        @@ -7,2 +6,0 @@
        @@ -9,0 +10,2 @@
        diff --git a/m/src/test/java/p/ATest.java b/m/src/test/java/p/ATest.java
        +++ b/m/src/test/java/p/ATest.java
        @@ -20 +20 @@
        """;
    assertThat(ChangedLines.of(diff.lines().toList())).hasToString("{p/A={3, 10, 11}}");
  }

  static final class Conditions {
    int choose(boolean a, boolean b, boolean c, boolean d, boolean alone) {
      if (a && b) {
        return 1;
      }
      if (alone) {
        return 2;
      }
      return c || d ? 3 : 4;
    }
  }

  @Test
  void eachOperandIsDroppedOnce() {
    assertThat(new Pit().mutantsOf(Conditions.class.getName()))
        .filteredOn(each -> each.kind() == Mutant.Kind.DROPPED_OPERAND)
        .extracting(Mutant::description)
        .containsExactly("never a == 0", "never b == 0", "never c != 0", "never d != 0");
  }

  @Test
  void aSampleHasEachKindBeforeItRepeatsOne() {
    assertThat(MutantsMain.byTurns(new Pit().mutantsOf(Account.class.getName())).limit(3))
        .extracting(Mutant::kind)
        .doesNotHaveDuplicates();
  }
}
