package io.vigil.core.group;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.StateFile;

/**
 * An empty file which says that this node may have left the only copy of the data in another node's
 * memory. A firewall can make that node look stopped, and a rollout that went on would restart it
 * next.
 */
final class LastHolderMark {
  private final Env env;
  private final Settings settings;
  private boolean isSet;

  LastHolderMark(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
    isSet = env.disk().exists(path());
  }

  boolean isSet() {
    return isSet;
  }

  void set(boolean wanted) {
    if (wanted == isSet) {
      return;
    }
    isSet = wanted;
    String path = path();
    env.offloadOrWarn(
        StateFile.LANE,
        "Cannot update " + path,
        wanted
            ? () -> env.disk().replace(path, path + ".tmp", new byte[0])
            : () -> env.disk().delete(path));
  }

  private String path() {
    return settings.dbFilename.get() + ".last-holder";
  }
}
