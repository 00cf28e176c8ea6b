package io.vigil.core.consensus;

import io.vigil.core.base.Sequences;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import java.util.List;

/**
 * Remembers that ACCEPT-LOSS started a new group on this node while no other group claimed its
 * address. A group that claims it soon afterwards was stopped for that step, and has returned.
 */
final class ForcedFounding {
  /** After a day, the new group has more to lose than nodes that were down for so long. */
  private static final long GUARDED_SECONDS = 86_400;

  private final Consensus node;

  /** The ids of the new group and of the one that wrote the restored file; null until read. */
  private List<String> groups;

  ForcedFounding(Consensus node) {
    this.node = node;
  }

  void record(String group, String source) {
    groups = List.of(group, source);
    file().set(String.join(" ", groups));
  }

  boolean isRecent() {
    View view = node.view();
    long ageSeconds = node.env.clock().wallMs() / 1000 - view.loss().seconds();
    if (view.loss().equals(View.Loss.NONE) || ageSeconds > GUARDED_SECONDS) {
      return false;
    }
    if (groups == null) {
      String text = file().read();
      groups = List.of((text == null ? "" : text).split(" ", -1));
    }
    return groups.get(0).equals(view.group());
  }

  boolean hasRestoredFileOf(String group) {
    return isRecent() && Sequences.last(groups).equals(group);
  }

  private MarkerFile file() {
    return new MarkerFile(node.env, node.storage.voterFile() + Sidecar.FOUNDED.suffix);
  }
}
