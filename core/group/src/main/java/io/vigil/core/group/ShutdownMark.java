package io.vigil.core.group;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.StateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** A small file that carries one fact from a node's shutdown to its next start. */
final class ShutdownMark {
  private final Env env;
  private final Settings settings;
  private final String suffix;
  private String text;

  ShutdownMark(Env env, Settings settings, String suffix) {
    this.env = env;
    this.settings = settings;
    this.suffix = suffix;
    try {
      text = env.disk().exists(path()) ? env.disk().readText(path()).strip() : null;
    } catch (IOException e) {
      env.log().warning("Cannot read " + path() + ": " + e.getMessage());
      text = "";
    }
  }

  /** Null if there is no file. */
  String text() {
    return text;
  }

  /** Null deletes the file. */
  void set(String wanted) {
    if (Objects.equals(wanted, text)) {
      return;
    }
    text = wanted;
    String path = path();
    env.offloadOrWarn(
        StateFile.LANE,
        "Cannot update " + path,
        wanted == null
            ? () -> env.disk().delete(path)
            : () ->
                env.disk()
                    .replace(path, path + ".tmp", wanted.getBytes(StandardCharsets.ISO_8859_1)));
  }

  private String path() {
    return settings.dbFilename.get() + suffix;
  }
}
