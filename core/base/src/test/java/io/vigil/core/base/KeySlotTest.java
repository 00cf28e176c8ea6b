package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class KeySlotTest {
  private static int slot(String key) {
    byte[] bytes = ("}{" + key + "}{b}").getBytes(StandardCharsets.UTF_8);
    return KeySlot.of(bytes, 2, bytes.length - 6);
  }

  /** The numbers are those of CLUSTER KEYSLOT; what stands around the key does not count. */
  @Test
  void aKeyHashesByItsTag() {
    assertThat(slot("")).isZero();
    assertThat(slot("foo")).isEqualTo(12182);
    assertThat(slot("x{foo}y{bar}")).isEqualTo(12182);
    assertThat(slot("{}foo")).isEqualTo(9500);
    assertThat(slot("{foo")).isEqualTo(13308);
    assertThat(slot("}{foo}")).isEqualTo(12182);
    for (int before = 0; before < 20; before++) {
      assertThat(slot("z".repeat(before) + "{foo}é|{and more}")).isEqualTo(12182);
      String tag = "é|".repeat(before + 1);
      assertThat(slot("{" + tag + "}:and more")).isEqualTo(slot(tag));
    }
  }
}
