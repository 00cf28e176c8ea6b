package io.vigil.core.router;

import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps a new {@link Directory} from naming primaries until every known node has replied or failed
 * once. With two sites, the nearest one replies first, and may not know that it was overruled.
 */
final class FirstContact {
  private final Supplier<List<KnownShard>> shards;
  private final Runnable onEnd;
  private boolean hasSites;
  private boolean ended;

  FirstContact(Supplier<List<KnownShard>> shards, Runnable onEnd) {
    this.shards = shards;
    this.onEnd = onEnd;
  }

  boolean isAwaited() {
    return hasSites && !ended;
  }

  void heardNodeWithSite() {
    hasSites = true;
  }

  /** Call once a report or a failure has taken effect. A primary may name further nodes. */
  void review() {
    if (ended || shards.get().stream().allMatch(each -> each.finder.primary() == null)) {
      return;
    }
    ended = !hasSites || shards.get().stream().allMatch(each -> each.finder.hasTriedAll());
    if (ended && hasSites) {
      onEnd.run();
    }
  }
}
