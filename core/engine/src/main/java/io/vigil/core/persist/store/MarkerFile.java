package io.vigil.core.persist.store;

import io.vigil.core.base.Latin1;
import io.vigil.core.env.Env;
import java.io.IOException;

/**
 * A small file that carries one fact through a restart. Changes run in the background, in order. A
 * failure is logged, and the node goes on without the file.
 */
public record MarkerFile(Env env, String path) {
  /** Blocks. Returns null if there is no file, and no text if it is unreadable. */
  public String read() {
    try {
      return env.disk().exists(path) ? env.disk().readText(path) : null;
    } catch (IOException e) {
      env.log().warning("Cannot read " + path + ": " + e.getMessage());
      return "";
    }
  }

  /** Reads the file, since {@link FileWatch} can only put back what this run has seen. */
  public boolean exists() {
    return read() != null;
  }

  /** Null deletes the file. */
  public void set(String text) {
    env.offloadOrWarn(StateFile.LANE, "Cannot update " + path, () -> setNow(text));
  }

  /** As {@link #set}, but blocks, and does not wait for earlier changes. */
  public void setNow(String text) throws IOException {
    if (text != null) {
      env.disk().replace(path, path + ".tmp", Latin1.bytes(text));
      return;
    }
    boolean existed = env.disk().exists(path);
    env.disk().delete(path);
    if (existed) {
      env.disk().syncDirectory(".");
    }
  }

  /** Runs {@code action} once the changes so far have succeeded or failed. */
  public void afterChanges(Runnable action) {
    env.offload().run(StateFile.LANE, () -> {}, unused -> action.run());
  }
}
