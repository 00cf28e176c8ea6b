package io.vigil.core.cluster.strong;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferOutcomeTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the asker's entry, the other's, its migration runs, in all sites, word, step
          in,  out, false, false, outgoing,            TAKE_SLOTS
          in,  ,    true,  true,  pending,             WAIT
          in,  ,    false, true,  unknown,             FORGET
          in,  ,    false, false, unknown-in-one-site, FORGET
          out, in,  false, true,  pending,             WAIT
          out, out, false, true,  outgoing,            WAIT
          out, ,    false, true,  unknown,             FORGET
          out, ,    false, false, unknown-in-one-site, WAIT
          """)
  void slotsEndUpWithExactlyOneShard(
      String own,
      String other,
      boolean running,
      boolean inAllSites,
      String word,
      TransferOutcome.Step step) {
    assertThat(TransferOutcome.of(entry(other), running, inAllSites).wireName).isEqualTo(word);
    assertThat(TransferOutcome.parse(word).stepFor(entry(own))).isEqualTo(step);
  }

  @Test
  void aLaterVersionsWordDecidesNothing() {
    assertThat(TransferOutcome.parse("new")).isEqualTo(TransferOutcome.PENDING);
  }

  private static SlotLedger.Transfer entry(String direction) {
    return direction == null
        ? null
        : new SlotLedger.Transfer("move", direction.equals("in"), "", "", new BitSet());
  }
}
