package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.forwarding.DelayBudget.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayBudgetTest {
  private final DelayBudget budget = new DelayBudget(0);

  @ParameterizedTest
  @CsvSource({
    "1, 20, false",
    "50, 1000, false",
    "99, 2000, false",
    "1, 15, true",
    "60, 1000, true",
    "70, 100, true"
  })
  void aProxyMayDelayATwentiethOfTheTime(long delayMs, long periodMs, boolean isSuspended) {
    boolean suspended = false;
    for (long nowMs = 0; nowMs < 60_000; nowMs += periodMs) {
      suspended |= budget.charge(delayMs, nowMs) == Verdict.SUSPENDED;
    }
    assertThat(suspended).isEqualTo(isSuspended);
  }

  @ParameterizedTest
  @CsvSource({"1, 10, true", "250, 3000, true", "1, 8, false", "40, 50, false"})
  void allProxiesTogetherMayDelayATenthOfTheTime(long delayMs, long periodMs, boolean isAllowed) {
    SharedDelayBudget shared = new SharedDelayBudget();
    boolean allowed = true;
    for (long nowMs = 0; nowMs < 60_000; nowMs += periodMs) {
      allowed &= shared.allows(delayMs, nowMs);
    }
    assertThat(allowed).isEqualTo(isAllowed);
  }

  @Test
  void aQuietHourSavesUpNoMoreThanTheBurst() {
    assertThat(budget.charge(10, 3_600_000)).isEqualTo(Verdict.WITHIN);
    assertThat(budget.charge(40, 3_600_000)).isEqualTo(Verdict.NOTICEABLE);
    assertThat(budget.charge(50, 3_600_000)).isEqualTo(Verdict.SUSPENDED);
  }

  @Test
  void suspensionsDoubleUntilAQuietMinute() {
    List<Long> seconds = new ArrayList<>();
    long nowMs = 0;
    for (int i = 0; i < 7; i++) {
      budget.charge(100, nowMs);
      assertThat(budget.charge(100, nowMs + 1)).isEqualTo(Verdict.WITHIN);
      seconds.add(budget.suspensionMs() / 1000);
      nowMs += budget.suspensionMs();
      assertThat(budget.isSuspended(nowMs - 1)).isTrue();
      assertThat(budget.isSuspended(nowMs)).isFalse();
    }
    assertThat(seconds).containsExactly(2L, 4L, 8L, 16L, 32L, 64L, 64L);
    assertThat(budget.isForgiven(nowMs + 59_999)).isFalse();
    assertThat(budget.isForgiven(nowMs + 60_000)).isTrue();
    budget.charge(100, nowMs + 60_000);
    assertThat(budget.suspensionMs()).isEqualTo(2_000);
  }
}
