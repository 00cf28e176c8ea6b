package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InPlaceJournalTest {
  private static final List<String> TEXTS =
      List.of("", "port 1", "port 22\n", "sentinel leader-epoch g\u00e9 7\n".repeat(4));

  /** Records what a crash could leave at each byte of each write. */
  private static final class CrashingFile implements InPlaceJournal.Target {
    final List<String> crashes = new ArrayList<>();
    String raw;
    int capacity = Integer.MAX_VALUE;

    CrashingFile(String raw) {
      this.raw = raw;
    }

    @Override
    public void write(int position, String text) throws IOException {
      if (position + text.length() > capacity) {
        raw = put(raw, position, text.substring(0, capacity - position));
        throw new IOException("No space left on device");
      }
      String extended = raw + "\0".repeat(Math.max(0, position + text.length() - raw.length()));
      for (int cut = 0; cut <= text.length(); cut++) {
        crashes.add(put(raw, position, text.substring(0, cut)));
        crashes.add(put(extended, position, text.substring(0, cut)));
        crashes.add(put(extended, position + cut, text.substring(cut)));
      }
      raw = put(raw, position, text);
    }

    private static String put(String raw, int position, String text) {
      return new StringBuilder(raw).replace(position, position + text.length(), text).toString();
    }

    @Override
    public void truncate(int size) {
      raw = raw.substring(0, size);
      crashes.add(raw);
    }
  }

  private static List<String> checkSave(String raw, String text) throws IOException {
    CrashingFile file = new CrashingFile(raw);
    InPlaceJournal.save(file, raw, text);
    assertThat(file.raw).isEqualTo(text);
    assertThat(
            file.crashes.stream()
                .map(left -> InPlaceJournal.recover(left).stripTrailing())
                .distinct())
        .isSubsetOf(InPlaceJournal.recover(raw).stripTrailing(), text.stripTrailing());
    return file.crashes;
  }

  @Test
  void aCrashAtAnyByteLeavesTheOldTextOrTheNew() throws IOException {
    for (String old : TEXTS) {
      assertThat(InPlaceJournal.recover(old)).isEqualTo(old);
      for (String text : TEXTS) {
        checkSave(old, text);
      }
    }
  }

  @Test
  void soDoesASecondCrashInTheNextSave() throws IOException {
    for (String left : checkSave("port 1\n", "port 22\n")) {
      checkSave(left, TEXTS.getLast());
    }
  }

  @Test
  void aFullDiskLeavesTheFileUnchanged() {
    CrashingFile file = new CrashingFile("port 1\n");
    for (file.capacity = 7; file.capacity < 60; file.capacity++) {
      assertThatThrownBy(() -> InPlaceJournal.save(file, file.raw, "port 2\n"))
          .hasMessageContaining("No space");
      assertThat(file.raw).isEqualTo("port 1\n");
    }
  }
}
