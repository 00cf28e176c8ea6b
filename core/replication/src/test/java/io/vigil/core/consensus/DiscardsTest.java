package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiscardsTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # source, reason
          b:10,                  INCLUDED
          b:10/recovered,        RECOVERY
          b:10/recovered/forced, OPERATOR
          """)
  void aLaterLogMayLackWritesAfterALoss(String source, Discards.Reason expected) {
    assertThat(Discards.reasonFor(Nodes.VIEW, Nodes.one(source))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the other replicas, b:9 goes last
          ,             false
          a:8,          true
          a:9,          true
          c:9,          false
          a:10,         false
          a:10/partial, true
          """)
  void theBestCopyIsDroppedLast(String others, boolean last) {
    assertThat(Discards.goesLast(Nodes.one("b:9"), Nodes.all(others))).isEqualTo(last);
  }
}
