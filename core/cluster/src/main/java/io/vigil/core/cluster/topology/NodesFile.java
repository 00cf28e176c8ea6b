package io.vigil.core.cluster.topology;

import io.vigil.core.base.ObservedDelay;
import io.vigil.core.env.Disk;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.Sidecar;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The file in which this node keeps what it knows of the cluster, {@code nodes.conf}. It is
 * replaced as a whole, so a crash leaves the old state or the new one. Writing happens off the
 * core; saves asked for meanwhile are joined into one. Who must not speak before its word is on
 * disk, such as a voter, gives {@link #save} what it then does.
 */
public final class NodesFile {
  private static final int RETRY_MS = 1000;

  private final Env env;
  private final String path;
  private final Supplier<String> text;
  private final List<Outcome> waiting = new ArrayList<>();
  private final ObservedDelay saveTime = new ObservedDelay();
  private boolean writing;
  private long startedMs;
  private boolean scheduled;

  /** Hears how saving ended; {@code error} is null when everything up to the call is on disk. */
  @FunctionalInterface
  public interface Outcome {
    void saved(String error);
  }

  /** {@code text} gives what the file shall hold, whenever it is written. */
  public NodesFile(Env env, String path, Supplier<String> text) {
    this.env = env;
    this.path = path;
    this.text = text;
  }

  /**
   * What the file holds; null when there is none, or nothing in it. Blocks: for the start.
   *
   * @throws IOException when it cannot be read, or another node uses it
   */
  public String open() throws IOException {
    Disk disk = env.disk();
    try {
      lock(disk);
    } catch (IOException e) {
      throw new IOException(
          "Sorry, the cluster configuration file "
              + path
              + " is already used by a different Redis Cluster node. Please make sure that"
              + " different nodes use different cluster configuration files. ("
              + e.getMessage()
              + ")",
          e);
    }
    if (!disk.exists(path)) {
      return null;
    }
    String content = disk.readText(path);
    return content.isBlank() ? null : content;
  }

  private void lock(Disk disk) throws IOException {
    if (disk.isLockedByRedis(path)) {
      throw new IOException("locked by another process");
    }
    try {
      takeLockFile();
    } catch (IOException e) {
      if (disk.exists(path + Sidecar.NODES_LOCK.suffix) || !disk.exists(path)) {
        throw new IOException(path + ".lock: " + e.getMessage(), e);
      }
      // The directory is read-only, so the file is saved in place and can carry the lock itself.
      disk.lock(path);
    }
  }

  private void takeLockFile() throws IOException {
    String file = path + Sidecar.NODES_LOCK.suffix;
    env.disk().lock(file);
    if (env.disk().keeper() != null) {
      env.disk()
          .keeper()
          .watch(
              file,
              () ->
                  env.offloadOrWarn(
                      "cluster-configuration", "Cannot lock " + file, this::takeLockFile));
    }
  }

  /** Something has changed: the file is written in the next turn of the loop. */
  public void saveSoon() {
    if (!scheduled) {
      scheduled = true;
      env.timers().schedule(0, this::saveIfDue);
    }
  }

  /** Who waited for a save may have had the file written by now. */
  private void saveIfDue() {
    if (scheduled) {
      save(error -> {});
    }
  }

  /** Writes the file now, or after the write that is under way. */
  public void save(Outcome outcome) {
    waiting.add(outcome);
    if (!writing) {
      write();
    }
  }

  /** How long writing the file has lately taken. The write in progress counts with its age. */
  public long saveMs() {
    long runningMs = writing ? env.clock().monotonicMs() - startedMs : 0;
    return Math.max(saveTime.ms(), Math.min(runningMs, ObservedDelay.MAX_MS));
  }

  private void write() {
    startedMs = env.clock().monotonicMs();
    writing = true;
    scheduled = false;
    List<Outcome> served = List.copyOf(waiting);
    waiting.clear();
    byte[] content = text.get().getBytes(StandardCharsets.ISO_8859_1);
    Disk disk = env.disk();
    env.offload()
        .submit(
            "cluster-configuration",
            () -> {
              disk.replace(path, path + ".new", content);
              return null;
            },
            (result, failure) -> {
              long nowMs = env.clock().monotonicMs();
              saveTime.record(nowMs, nowMs - startedMs);
              written(served, failure);
            });
  }

  private void written(List<Outcome> served, Exception failure) {
    writing = false;
    String error = failure == null ? null : String.valueOf(failure.getMessage());
    if (failure != null) {
      env.log()
          .warning(
              "Can't update the cluster config file "
                  + path
                  + ": "
                  + error
                  + ". This node does not vote until it can.");
    }
    served.forEach(outcome -> outcome.saved(error));
    if (!waiting.isEmpty() && !writing) {
      write();
    } else if (failure != null && !scheduled) {
      scheduled = true;
      env.timers().schedule(RETRY_MS, this::saveIfDue);
    }
  }
}
