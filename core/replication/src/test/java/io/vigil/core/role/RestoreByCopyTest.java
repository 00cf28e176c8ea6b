package io.vigil.core.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import io.vigil.core.role.RestoreByCopy.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreByCopyTest {
  @ParameterizedTest
  @CsvSource({
    "0,true,false,WINS",
    "4,true,false,WINS",
    "0,false,false,LOSES",
    "0,false,true,WINS",
    "5,true,true,OUTDATED",
    "6,true,false,OUTDATED"
  })
  void aCopyWinsOnceAndAfterAFullStop(
      long otherRestoreMs, boolean cold, boolean settled, Verdict expected) {
    Position other =
        new Position("", 0, "", 0, 0, "")
            .with(Position.COLD, cold)
            .withRestore(new RestoreId(otherRestoreMs, 1, true));
    assertThat(Verdict.of(new RestoreId(5, 1, true), other, settled)).isEqualTo(expected);
  }
}
