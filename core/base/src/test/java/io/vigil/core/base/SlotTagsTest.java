package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SlotTagsTest {
  @Test
  void everySlotHasAWordThatHashesToIt() {
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      byte[] key = ("0-{" + SlotTags.of(slot) + "}-0").getBytes(StandardCharsets.ISO_8859_1);
      assertThat(KeySlot.of(key, 0, key.length)).isEqualTo(slot);
    }
  }
}
