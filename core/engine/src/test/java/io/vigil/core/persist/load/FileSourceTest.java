package io.vigil.core.persist.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.store.FileStamp;
import io.vigil.core.persist.store.SaveRecord.Entry;
import io.vigil.core.propagation.Position;
import io.vigil.core.propagation.RestoreId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileSourceTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the last save,                  last,  50, g, md, saved,  OWN",
    "an earlier save,                other, 40, g, md, saved,  COPY",
    "a later export,                 other, 60, g, md, saved,  COPY",
    "a file from Redis,              other, 60,  ,   , saved,  COPY",
    "a backup from 0.6.0,            other, 40, g, m,  saved,  COPY",
    "a foreign file from 0.6.0,      other, 60, h, m,  saved,  COPY",
    "a node that never saved,        other, 60, g, md, empty,  COPY",
    "a second start from a copy,     last,  50, g, md, copied, COPY",
    "an upgrade from 0.6.0,          other, 50, g, m,  used,   OWN",
    "the same without Sentinels,     other, 50, g, s,  new,    UNKNOWN",
    "a full sync stored by 0.6.0,    other, 50, g, md, used,   OWN",
    "an emptied directory,           other, 50, g, md, new,    COPY",
    "perhaps an upgrade from Redis,  other, 50,  ,   , new,    UNKNOWN"
  })
  void decides(
      String name,
      String digest,
      long seconds,
      String group,
      String flags,
      String directory,
      FileSource expected) {
    var file =
        new FileStamp(
            digest, seconds, flags == null ? null : new Position(group, 0, "", 0, 0, flags), "");
    List<Entry> recorded =
        switch (directory) {
          case "saved" -> List.of(new Entry("last", 50, "g", null, ""));
          case "copied" -> List.of(new Entry("last", 50, "g", RestoreId.NONE, ""));
          case "empty" -> List.of();
          default -> null;
        };
    assertThat(FileSource.of(file, recorded, !directory.equals("new")))
        .as(name)
        .isEqualTo(expected);
  }
}
