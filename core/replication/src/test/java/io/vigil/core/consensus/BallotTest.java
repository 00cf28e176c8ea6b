package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BallotTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # voter, candidate, asks in a new generation, answer
          a:9,           b:9,          false, GRANT
          a:9,           b:1,          false, GRANT
          a:9/voted,     b:9/recovers, false, EPOCH_TAKEN
          a:9/withholds, b:9/recovers, false, PRIMARY_POSSIBLE
          a:9/amnesic,   b:9,          false, ONLY_FOR_RECOVERY
          a:9/amnesic,   b:9/recovers, false, GRANT
          a:9,           b:9,          true,  ONLY_FOR_RECOVERY
          a:9,           b:9/recovers, true,  GRANT
          """)
  void anEpochIsGrantedOnce(String own, String candidate, boolean forced, Ballot.Answer expected) {
    long epoch = forced ? Nodes.FORCED_EPOCH : Nodes.EPOCH + 1;
    assertThat(Ballot.answer(Nodes.one(own), Nodes.one(candidate), epoch)).isEqualTo(expected);
  }
}
