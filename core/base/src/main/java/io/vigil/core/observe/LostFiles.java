package io.vigil.core.observe;

import io.vigil.core.env.Env;

/** Reports the files that another program has deleted or changed while this node ran. */
public final class LostFiles {
  private long count;
  private long lastSeconds;
  private int unrepaired;

  /** {@code loss} is a clause such as "dump.rdb was deleted", and {@code reaction} a sentence. */
  public void report(Env env, String loss, String reaction) {
    count++;
    lastSeconds = env.clock().wallMs() / 1000;
    env.log().warning(loss + " by another program. " + reaction);
  }

  /** Sets how many state files cannot be created again. */
  public void unrepaired(int files) {
    unrepaired = files;
  }

  public void write(InfoText out) {
    out.field("vigil_lost_files", count);
    out.field("vigil_last_lost_file_timestamp_seconds", lastSeconds);
    out.field("vigil_unrepaired_files", unrepaired);
  }

  void reset() {
    count = 0;
    lastSeconds = 0;
  }
}
