package io.vigil.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CatalogTest {
  private static final long TERM_MS = 60_000;

  private final Catalog catalog = new Catalog();

  /** Primary {@code n} takes over, and writes 100 bytes in its minute. */
  private void addPrimary(long n, String... ids) {
    String history = "h" + n;
    Interval time = new Interval(n * TERM_MS, (n + 1) * TERM_MS);
    long end = 100 * (n + 1);
    Summary summary = new Summary();
    summary.add(new Span(history, new Interval(100 * n, end), time, end, end, true, 0, List.of()));
    summary.cover(time);
    summary.branches().add(new Branch("h" + (n - 1), history, 100 * n, time.from(), true));
    summary.sources().add(new Source("g", List.of(), List.of(ids), Map.of(history, "run")));
    catalog.add(summary);
  }

  @Test
  void aPromotionIsRememberedUntilItsGroupIsArchivedWithoutIt() {
    addPrimary(0, "a", Source.forcedId("a", 1L << 50));
    addPrimary(1, "b");
    assertThat(catalog.generations().overrule("a", 0)).isTrue();
    assertThat(catalog.generations().overrule("b", 0)).isFalse();
    addPrimary(2, "a");
    assertThat(catalog.generations().overrule("a", 0)).isFalse();
  }

  @Test
  void expiredFailoversAreForgottenAndTheRestStaysRestorable() {
    for (int n = 0; n < 100; n++) {
      addPrimary(n);
    }
    Snapshot base =
        new Snapshot(new Interval(97 * TERM_MS + 5, 97 * TERM_MS + 9), "h97", 9_750, "run");
    catalog.snapshots().add(base);
    Interval restorable = catalog.ranges().getLast();

    catalog.forgetBefore(97 * TERM_MS + 1);

    assertThat(catalog.summary().spans()).hasSize(3);
    assertThat(catalog.summary().sources()).hasSize(3);
    assertThat(catalog.summary().branches()).hasSize(3);
    assertThat(catalog.lineage("h99")).containsOnlyKeys("h99", "h98", "h97", "h96");
    assertThat(catalog.exit("h95")).isNull();
    assertThat(catalog.bases("h99", 10_000)).containsExactly(base);
    assertThat(catalog.ranges()).containsExactly(restorable);
  }
}
