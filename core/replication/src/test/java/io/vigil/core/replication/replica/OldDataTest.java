package io.vigil.core.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.propagation.Position;
import io.vigil.core.replication.SyncOffer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldDataTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # history, offset, facts, result
          new,   20, wrote,                   REPLACE
          old,   9,  wrote,                   REPLACE
          old,   10, -,                       SAVE_FIRST
          old,   10, expendable,              REPLACE
          old,   10, expendable acknowledged, SAVE_FIRST
          old,   10, stock,                   REPLACE
          older, 5,  -,                       REPLACE
          older, 5,  wrote,                   SAVE_FIRST
          """)
  void writesThatThePrimaryMayLackAreSaved(String id, long offset, String facts, OldData expected) {
    var offer = new SyncOffer(new Position("g", 2, "new", 9, 0, "s"), "old", null);
    assertThat(
            OldData.forOffer(
                facts.contains("stock") ? null : offer,
                new Position("g", 1, id, offset, 0, "s"),
                facts.contains("wrote"),
                facts.contains("expendable"),
                facts.contains("acknowledged")))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # offered history, keys, held history, replica is empty, result
          y, 0, x, false, KEEP
          y, 1, x, false, REPLACE
          x, 0, x, false, REPLACE
          y, 0, ,  false, REPLACE
          y, 0, x, true,  REPLACE
          """)
  void aPrimaryThatCameBackEmptyIsNotCopied(
      String id, long keys, String held, boolean empty, OldData expected) {
    assertThat(OldData.forPayload(id, keys, Stream.ofNullable(held).toList(), empty))
        .isEqualTo(expected);
  }
}
