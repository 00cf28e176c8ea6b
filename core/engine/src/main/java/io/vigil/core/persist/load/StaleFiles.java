package io.vigil.core.persist.load;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.Manifest;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes the temporary files that a killed save, AOF rewrite or full sync left behind. Servers may
 * share a directory, so a file whose name has the id of a running process is kept.
 */
public final class StaleFiles {
  /** Group 1 is the process id. A full sync puts a ten-digit Unix time before it. */
  private static final List<Pattern> NAMES =
      List.of(
          Pattern.compile("temp-rewriteaof-bg-(\\d{1,7})\\.aof"),
          Pattern.compile("temp-(\\d{1,7})(?:\\.\\d+)?\\.rdb"),
          Pattern.compile("temp-\\d{10}\\.(\\d{1,7})\\.rdb"));

  private final Env env;
  private final Settings settings;

  public StaleFiles(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
  }

  /**
   * Blocks; call before the node writes files of its own.
   *
   * @param ownsAof false if another server uses the AOF
   */
  public void remove(boolean ownsAof) {
    List<String> names;
    try {
      names = env.disk().list(".");
    } catch (IOException e) {
      env.log().warning("Cannot look for stale temporary files: " + e.getMessage());
      return;
    }
    boolean otherRewrite = false;
    for (String name : names) {
      long writer = writerOf(name);
      if (writer < 0) {
        continue;
      }
      if (env.host().isOtherProcess(writer)) {
        otherRewrite |= name.endsWith(".aof");
      } else {
        delete("", name);
      }
    }
    if (ownsAof && !otherRewrite) {
      String directory = settings.appendDirname.get() + "/";
      delete(directory, "temp-" + settings.appendFilename.get() + ".incr");
      delete(directory, "temp-" + Manifest.nameFor(settings.appendFilename.get()));
    }
  }

  /** The process id in the name of a temporary file, or -1 for any other file. */
  private static long writerOf(String name) {
    for (Pattern pattern : NAMES) {
      Matcher match = pattern.matcher(name);
      if (match.matches()) {
        return Long.parseLong(match.group(1));
      }
    }
    return -1;
  }

  /** An operator may point the server at a temporary file to recover data from it. */
  private boolean isConfigured(String name) {
    return name.equals(settings.dbFilename.get())
        || name.equals(settings.appendFilename.get())
        || settings.preloadFile.get().endsWith(name);
  }

  private void delete(String directory, String name) {
    String path = directory + name;
    if (isConfigured(name) || !env.disk().exists(path)) {
      return;
    }
    try {
      env.disk().delete(path);
      env.log().notice("Removed the stale temporary file " + path);
    } catch (IOException e) {
      env.log().warning("Cannot remove the stale temporary file " + path + ": " + e.getMessage());
    }
  }
}
