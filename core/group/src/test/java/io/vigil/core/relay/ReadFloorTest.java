package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadFloorTest {
  private final ReadFloor floor = new ReadFloor();

  @Test
  void offsetsCompareOnlyWithinAnEpoch() {
    floor.delivered(2, 100);
    assertThat(floor.isReachedAt(1, 500)).isFalse();
    assertThat(floor.isReachedAt(2, 99)).isFalse();
    assertThat(floor.isReachedAt(2, 100)).isTrue();
    assertThat(floor.isReachedAt(3, 50)).isTrue();
  }

  @Test
  void anotherShardsMessageNeedsALaterPing() {
    floor.pinged();
    floor.deliveredFromOtherShard();
    floor.ponged(1, 100);
    assertThat(floor.isReachedAt(1, 100)).isFalse();
    floor.pinged();
    floor.ponged(1, 200);
    assertThat(floor.isReachedAt(1, 199)).isFalse();
    assertThat(floor.isReachedAt(1, 200)).isTrue();
  }
}
