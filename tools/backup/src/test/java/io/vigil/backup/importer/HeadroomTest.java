package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.observe.InfoFields;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeadroomTest {
  private static final String NEARLY_FULL = "maxmemory:10000000 used_memory:9000000 ";

  private static Headroom of(String fields) {
    return Headroom.of(InfoFields.parse(fields.replace(' ', '\n')));
  }

  @Test
  void repliesTakeAQuarterOfTheFreeMemory() {
    List<Long> sizes = Collections.nCopies(200, 100_000L);
    assertThat(of(NEARLY_FULL).batchLength(sizes)).isEqualTo(2);
    assertThat(of("maxmemory:0").batchLength(sizes)).isEqualTo(10);
  }

  @Test
  void aLargeOrUnknownValueGoesAloneOrNotAtAll() {
    assertThat(of(NEARLY_FULL).batchLength(List.of(600_000L, 1L))).isOne();
    assertThat(of(NEARLY_FULL).batchLength(List.of(Headroom.UNKNOWN, 1L))).isZero();
    assertThat(of("maxmemory:9000000 used_memory:2000000").batchLength(List.of(Headroom.UNKNOWN)))
        .isOne();
    assertThat(of(NEARLY_FULL).batchLength(List.of(900_000L))).isZero();
    assertThat(of(NEARLY_FULL + "maxmemory_policy:noeviction").batchLength(List.of(9_000_000L)))
        .isOne();
  }

  @Test
  void longKeysShortenAPage() {
    assertThat(of(NEARLY_FULL).pageKeys(200, 40)).isEqualTo(200);
    assertThat(of(NEARLY_FULL).pageKeys(200, 50_000)).isEqualTo(5);
  }

  @Test
  void theFirstEvictionEndsTheImport() {
    assertThatThrownBy(
            () -> of("evicted_keys:8").requireNoEvictionSince(of("evicted_keys:7"), "it"))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("evicted 1 key");
  }
}
