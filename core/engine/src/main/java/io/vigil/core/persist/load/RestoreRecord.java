package io.vigil.core.persist.load;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.propagation.RestoreId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The files from which a start learns whether {@code preload-file} is a new restore.
 *
 * <pre>
 *   dump.rdb.restored   the id and the source of the last restore; empty once a start had no source
 *   dump.rdb.handover   exists from a hand-over at shutdown until the next start
 * </pre>
 */
public record RestoreRecord(Env env, Settings settings) {
  /** A restore that this node has made. */
  record Entry(RestoreId id, String source) {}

  String path() {
    return settings.dbFilename.get() + ".restored";
  }

  private String handOverPath() {
    return settings.dbFilename.get() + ".handover";
  }

  boolean exists() {
    return env.disk().exists(path());
  }

  /** Null if there was no restore, or a start without {@code preload-file} has followed it. */
  Entry read() throws IOException {
    String text = exists() ? env.disk().readText(path()) : "";
    if (text.isEmpty()) {
      return null;
    }
    String[] fields = text.split(" ", 2);
    if (fields.length < 2 || RestoreId.parse(fields[0]).equals(RestoreId.NONE)) {
      throw new IOException(path() + " is damaged");
    }
    return new Entry(RestoreId.parse(fields[0]), fields[1]);
  }

  void write(Entry entry) throws IOException {
    replace(path(), entry.id.encode() + " " + entry.source);
  }

  private void replace(String path, String text) throws IOException {
    env.disk().replace(path, path + ".tmp", text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** This node was the primary until it was stopped, so it may restore its group's data. */
  public void handedOver() {
    try {
      replace(handOverPath(), "");
    } catch (IOException e) {
      env.log().warning("Cannot write " + handOverPath() + ": " + e.getMessage());
    }
  }

  boolean hasHandedOver() {
    return env.disk().exists(handOverPath());
  }

  /** This start needs the record of the last run no longer. */
  void started() {
    Disk disk = env.disk();
    try {
      if (hasHandedOver()) {
        disk.delete(handOverPath());
        disk.syncDirectory(".");
      }
      if (settings.preloadFile.get().isEmpty() && exists() && !disk.readText(path()).isEmpty()) {
        replace(path(), "");
      }
    } catch (IOException e) {
      env.log().warning("Cannot update the record of restores: " + e.getMessage());
    }
  }
}
