package io.vigil.core.persist.load;

import io.vigil.core.base.Numbers;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.MarkerFile;
import io.vigil.core.persist.store.Sidecar;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.propagation.RestoreId;
import java.io.IOException;

/**
 * The files from which a start learns whether {@code preload-file} is a new restore.
 *
 * <pre>
 *   dump.rdb.restored   the id and the source of the last restore; empty once a start had no source
 *   dump.rdb.handover   the epoch that a hand-over at shutdown ended, until the next start
 * </pre>
 */
public record RestoreRecord(Env env, Settings settings) {
  /** A restore that this node has made. */
  record Entry(RestoreId id, String source) {}

  String path() {
    return Sidecar.RESTORED.path(settings);
  }

  private MarkerFile file(Sidecar name) {
    return new MarkerFile(env, name.path(settings));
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
    file(Sidecar.RESTORED).setNow(entry.id.encode() + " " + entry.source);
  }

  /** This node was the primary until it was stopped, so it may restore its group's data. */
  public void handedOver(long epoch) {
    file(Sidecar.HANDOVER).set(Long.toString(epoch));
    env.offload().await(StateFile.LANE);
  }

  boolean hasHandedOver() {
    return file(Sidecar.HANDOVER).exists();
  }

  /**
   * The first epoch after the hand-over with which the last run ended, or 0 without one. Up to
   * 0.7.0, the file is empty.
   */
  long successorEpoch() {
    String text = file(Sidecar.HANDOVER).read();
    return text == null ? 0 : Numbers.longOr(text, Integer.MAX_VALUE) + 1;
  }

  /** This start needs the record of the last run no longer. */
  void started() {
    try {
      if (hasHandedOver()) {
        file(Sidecar.HANDOVER).setNow(null);
      }
      if (settings.preloadFile.get().isEmpty()
          && exists()
          && !env.disk().readText(path()).isEmpty()) {
        file(Sidecar.RESTORED).setNow("");
      }
    } catch (IOException e) {
      env.log().warning("Cannot update the record of restores: " + e.getMessage());
    }
  }
}
