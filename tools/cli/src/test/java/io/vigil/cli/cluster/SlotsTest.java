package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import org.junit.jupiter.api.Test;

class SlotsTest {
  @Test
  void setsAreShownAsRanges() {
    BitSet slots = new BitSet();
    assertThat(Slots.text(slots)).isEmpty();
    slots.set(0, 3);
    slots.set(7);
    slots.set(16382, 16384);
    assertThat(Slots.text(slots)).isEqualTo("[0-2],[7],[16382-16383]");
  }
}
