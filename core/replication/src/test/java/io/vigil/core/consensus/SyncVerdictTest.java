package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncVerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # replica, source, verdict
          a:9,       b:9/leads,    ALLOWED
          a:9,       b:1/forced,   ALLOWED
          a:9,       b:8/leads,    REPLICA_AHEAD
          a:9/voted, b:10/leads,   VOTED_LATER
          a:9/voted, b:10,         ALLOWED
          a:0/new,   b:10/partial, SOURCE_INCOMPLETE
          a:9,       b:10/foreign, OTHER_GROUP
          a:9,       b:0/wiped,    OTHER_GROUP
          a:9,       ,             OTHER_GROUP
          a:0/new,   ,             ALLOWED
          """)
  void aMemberCopiesOnlyALaterLogOfItsGroup(String replica, String source, SyncVerdict expected) {
    assertThat(SyncVerdict.of(Nodes.one(replica), source == null ? null : Nodes.one(source)))
        .isEqualTo(expected);
  }
}
