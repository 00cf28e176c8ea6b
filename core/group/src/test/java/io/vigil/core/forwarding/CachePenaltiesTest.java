package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CachePenaltiesTest {
  private final CachePenalties penalties = new CachePenalties();

  @Test
  void aPenaltyConcernsOneProxyAndEnds() {
    penalties.add("a", 100);
    assertThat(penalties.applies("a", 2_099)).isTrue();
    assertThat(penalties.applies("a", 2_100)).isFalse();
    assertThat(penalties.applies("b", 100)).isFalse();
  }

  @Test
  void itDoublesUpToALimitAndIsForgivenAfterAMinute() {
    long nowMs = 0;
    for (long seconds : new long[] {2, 4, 8, 16, 32, 64, 64}) {
      assertThat(penalties.add("a", nowMs)).isEqualTo(seconds * 1_000);
      nowMs += seconds * 1_000 + 59_999;
    }
    assertThat(penalties.add("a", nowMs + 1)).isEqualTo(2_000);
  }
}
