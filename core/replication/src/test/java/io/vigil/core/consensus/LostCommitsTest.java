package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary of epoch 9 was elected with a log that ended at offset 100 of epoch 5. */
class LostCommitsTest {
  @ParameterizedTest
  @CsvSource({
    "no known commit, 0, 0, 0, false",
    "the end of the inherited log, 5, 100, 0, false",
    "one byte more, 5, 101, 0, true",
    "an earlier epoch, 4, 100, 0, false",
    "an earlier epoch that reached further, 4, 101, 0, true",
    "an epoch that the log lacks, 6, 50, 0, true",
    "the primary's own epoch, 9, 200, 0, false",
    "a loss on record, 5, 101, 6, false",
    "a loss before the commit, 5, 101, 5, true"
  })
  void aCommitBeyondTheInheritedLogIsLost(
      String name, long epoch, long offset, long lossEpoch, boolean expected) {
    View view = new View("group", 9, 1, List.of(), "").withLoss(new View.Loss(lossEpoch, 1));
    LostCommits lost = new LostCommits(view, new LogPosition(5, 100));
    assertThat(lost.areShownBy(new LogPosition(epoch, offset))).as(name).isEqualTo(expected);
  }
}
