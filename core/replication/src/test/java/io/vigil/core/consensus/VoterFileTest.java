package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterFileTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # mode, loaded group, loaded offset, facts, proof
          DURABLE,  g,  9, aof,          VOTES_AND_WRITES
          DURABLE,  g,  8, aof,          NONE
          DURABLE,  g,  9, -,            NONE
          DURABLE,  h,  9, aof,          NONE
          DURABLE,  g,  9, aof restored, NONE
          DURABLE,  '', 0, aof,          NONE
          DURABLE,  '', 0, aof unsynced, VOTES_AND_WRITES
          STOPPED,  g,  9, -,            VOTES_AND_WRITES
          VOLATILE, g,  9, aof,          NONE
          RELAXED,  '', 0, -,            VOTES
          RELAXED,  h,  9, -,            NONE
          RELAXED,  g,  9, restored,     NONE
          """)
  void aVoterKeepsItsIdOnlyWithProof(
      VoterState.Mode mode, String group, long offset, String facts, VoterFile.Proof expected) {
    var file = new VoterFile(mode, "g", new LogPosition(5, 9), facts.contains("unsynced"));
    assertThat(
            file.proof(
                group,
                new LogPosition(5, offset),
                facts.contains("restored"),
                facts.contains("aof")))
        .isEqualTo(expected);
  }
}
