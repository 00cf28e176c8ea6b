package io.vigil.core.persist.aof;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.FileStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AofChangeTest {
  private static final FileStatus BEFORE = new FileStatus("a", 100, 1);

  @ParameterizedTest
  @CsvSource({
    "a, 100, 1, NONE, NONE",
    "a, 100, 2, NONE, NONE",
    "b, 100, 1, REPLACED, NONE",
    "b, 100, 2, REPLACED, REPLACED",
    "a, 99, 2, TRUNCATED, TRUNCATED",
    "a, 120, 2, NONE, REPLACED",
    "a, 121, 2, REPLACED, REPLACED",
    "missing, -1, 0, GONE, GONE",
    "unknown, -1, 0, NONE, NONE"
  })
  void comparesStatuses(String identity, long size, long time, AofChange open, AofChange closed) {
    FileStatus now = new FileStatus(identity, size, time);
    assertThat(AofChange.ofOpenFile(BEFORE, now, 100, 120)).isEqualTo(open);
    assertThat(AofChange.ofClosedFile(BEFORE, now)).isEqualTo(closed);
    // Without an earlier status, only a missing file or a wrong length is evidence.
    assertThat(AofChange.ofClosedFile(FileStatus.UNKNOWN, now))
        .isEqualTo(AofChange.ofOpenFile(FileStatus.UNKNOWN, now, 0, 200))
        .isEqualTo(identity.equals("missing") ? AofChange.GONE : AofChange.NONE);
  }
}
