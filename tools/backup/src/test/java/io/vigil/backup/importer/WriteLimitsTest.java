package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WriteLimitsTest {
  @Test
  void theTagIsSetFirstAndRemovedLast() {
    WriteLimits open = new WriteLimits(2, 0);
    WriteLimits closed = open.fenced(71);
    assertThat(open.commandsFor(closed))
        .containsExactly(
            "CONFIG SET min-replicas-to-write 1000071002",
            "CONFIG SET min-replicas-max-lag 1000000000");
    assertThat(closed.howToReopen())
        .isEqualTo("CONFIG SET min-replicas-max-lag 0, CONFIG SET min-replicas-to-write 2");
    assertThat(closed.fenced(72).earlier()).isEqualTo(open);
  }

  @Test
  void eachCutoverHasAnotherTagOfTheSameImport() {
    assertThat(WriteLimits.hasBegunCutover(WriteLimits.newTag())).isFalse();
    int tag = 0;
    for (int i = 0; i < 20; i++) {
      WriteLimits closed = new WriteLimits(0, 10).fenced(WriteLimits.nextTag(tag));
      assertThat(closed.hasTag(tag)).isFalse();
      assertThat(closed.isOfImport(tag)).isTrue();
      assertThat(closed.isOfImport(tag + 10)).isFalse();
      assertThat(closed.isOfImport(WriteLimits.NO_TAG)).isFalse();
      tag = WriteLimits.nextTag(tag);
      assertThat(WriteLimits.hasBegunCutover(tag)).isTrue();
    }
  }
}
