package io.vigil.core.role;

import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;

/**
 * Remembers that this node's Sentinels belong to another group than its RDB file. The next run has
 * a record of that file, and would otherwise take it for its own.
 */
final class FileDispute {
  private final Replication node;
  private boolean open;

  FileDispute(Replication node) {
    this.node = node;
  }

  void load() {
    open = file().exists();
  }

  boolean isOpen() {
    return open;
  }

  void open() {
    if (!open) {
      open = true;
      file().set("");
    }
  }

  void close() {
    if (open) {
      open = false;
      file().set(null);
    }
  }

  private MarkerFile file() {
    return new MarkerFile(node.env, Sidecar.DISPUTED.path(node.settings));
  }
}
