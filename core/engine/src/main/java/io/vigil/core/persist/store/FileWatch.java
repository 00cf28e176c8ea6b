package io.vigil.core.persist.store;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.FileKeeper.Loss;
import io.vigil.core.env.FileKeeper.Protection;
import io.vigil.core.env.FileStatus;
import io.vigil.core.observe.Observations;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Looks once a second whether the data directory, the state files and the RDB file are in place.
 */
public final class FileWatch {
  public static final String LANE = "file-watch";
  public static final long PERIOD_MS = 1_000;

  /** Whoever has moved the RDB file away may be about to copy another one into its place. */
  private static final int CHECKS_BEFORE_SAVE = 10;

  private final Env env;
  private final Observations observed;
  private final Settings settings;

  /** Null in a Sentinel. */
  private final Persistence persistence;

  private List<Loss> unrepaired = List.of();
  private String seenSnapshot;
  private long snapshotFiles;
  private int checksWithoutSnapshot;

  private record Findings(List<Loss> losses, List<Runnable> owners, FileStatus snapshot) {}

  private FileWatch(Env env, Observations observed, Persistence persistence) {
    this.env = env;
    this.observed = observed;
    this.settings = observed.settings;
    this.persistence = persistence;
  }

  /** Call before any state file is read. */
  public static void startForServer(Env env, Observations observed, Persistence persistence) {
    new FileWatch(env, observed, persistence)
        .start(path -> Sidecar.protectionOf(path, observed.settings));
  }

  public static void startForSentinel(Env env, Observations observed, String configPath) {
    new FileWatch(env, observed, null)
        .start(path -> path.equals(configPath) ? Protection.EDITABLE : Protection.NONE);
  }

  private void start(Function<String, Protection> protection) {
    if (env.disk().keeper() != null) {
      env.disk().keeper().protect(protection);
      env.timers().schedule(PERIOD_MS, this::check);
    }
  }

  private void check() {
    boolean appends = persistence != null && settings.appendOnly.get();
    boolean saves =
        persistence != null
            && !appends
            && !settings.savePoints.get().isEmpty()
            && !settings.vigilGroup.isSet();
    String snapshot = env.host().workingDirectory() + "/" + settings.dbFilename.get();
    env.offload()
        .submit(
            LANE,
            () -> {
              List<Runnable> owners = new ArrayList<>();
              List<Loss> losses = env.disk().keeper().repair(appends || saves, owners);
              return new Findings(
                  losses, owners, saves ? env.disk().status(snapshot) : FileStatus.UNKNOWN);
            },
            (found, failure) -> {
              if (failure != null) {
                env.log().warning("Cannot check this node's files: " + failure);
              } else {
                report(found.losses);
                found.owners.forEach(Runnable::run);
                checkSnapshot(snapshot, found.snapshot);
              }
              env.timers().scheduleTick(PERIOD_MS, this::check);
            });
  }

  private void report(List<Loss> losses) {
    for (Loss loss : losses) {
      if (!unrepaired.contains(loss)) {
        observed.lostFiles.report(
            env,
            loss.path() + " was " + loss.change(),
            loss.failure() == null
                ? "This node creates it again."
                : "This node cannot create it again, and keeps trying: " + loss.failure());
      }
    }
    unrepaired = losses.stream().filter(each -> each.failure() != null).toList();
    observed.lostFiles.unrepaired(unrepaired.size());
  }

  /**
   * An idle node reaches no save point. Any file with content is left alone: it may be a backup.
   */
  private void checkSnapshot(String path, FileStatus status) {
    if (persistence != null && persistence.state().snapshotFiles != snapshotFiles) {
      seenSnapshot = path; // It may have been written and deleted between two checks.
      snapshotFiles = persistence.state().snapshotFiles;
      checksWithoutSnapshot = 0;
    }
    if (status.size() > 0 || status.equals(FileStatus.UNKNOWN)) {
      seenSnapshot = status.isPresent() ? path : null;
      checksWithoutSnapshot = 0;
    } else if (path.equals(seenSnapshot) && ++checksWithoutSnapshot == CHECKS_BEFORE_SAVE) {
      String change = status.isPresent() ? " was truncated" : " was deleted or moved";
      observed.lostFiles.report(env, path + change, "This node saves its data again.");
      persistence.schedule();
    }
  }
}
