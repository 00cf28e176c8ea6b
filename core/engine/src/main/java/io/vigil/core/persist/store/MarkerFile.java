package io.vigil.core.persist.store;

import io.vigil.core.base.Latin1;
import io.vigil.core.env.Env;
import java.io.IOException;

/**
 * A small file that carries one fact through a restart. Changes run in the background, in order. A
 * failure is logged, and the node goes on without the file.
 */
public record MarkerFile(Env env, String path) {
  private static final String LANE = "marker";

  /** Blocks. Returns null if there is no readable file. */
  public String read() {
    try {
      return env.disk().exists(path) ? env.disk().readText(path) : null;
    } catch (IOException e) {
      env.log().warning("Cannot read " + path + ": " + e.getMessage());
      return null;
    }
  }

  public void write(String text) {
    env.offloadOrWarn(
        LANE,
        "Cannot write " + path,
        () -> env.disk().replace(path, path + ".tmp", Latin1.bytes(text)));
  }

  public void delete() {
    env.offloadOrWarn(
        LANE,
        "Cannot delete " + path,
        () -> {
          env.disk().delete(path);
          env.disk().syncDirectory(".");
        });
  }

  /** Runs {@code action} once the changes so far have succeeded or failed. */
  public void afterChanges(Runnable action) {
    env.offload().run(LANE, () -> {}, unused -> action.run());
  }
}
