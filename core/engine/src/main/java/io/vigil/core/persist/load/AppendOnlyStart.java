package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AofRecord;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.ManifestException;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.ReplacedFiles;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Loads the append-only file, and has it gone on with. What is wrong with it stops the node. */
final class AppendOnlyStart {
  private final Env env;
  private final Settings settings;
  private final AppendOnlyFile file;
  private final LoadState state;
  private final UnlistedFiles unlisted;
  private final BiFunction<AofFiles, AofLoad.Owner, AofLoad> loads;

  /**
   * @param loads makes what loads files
   */
  AppendOnlyStart(
      Env env,
      Settings settings,
      AppendOnlyFile file,
      LoadState state,
      UnlistedFiles unlisted,
      BiFunction<AofFiles, AofLoad.Owner, AofLoad> loads) {
    this.env = env;
    this.settings = settings;
    this.file = file;
    this.state = state;
    this.unlisted = unlisted;
    this.loads = loads;
  }

  /** At the start of the node: {@code then} runs once changes are appended. */
  void run(Consumer<Position> then, DamageHandler damage) {
    load(damage, result -> append(result, () -> then.accept(result.position())));
  }

  /** At the start of a node that does not append, but whose newest data are in the AOF. */
  void read(Consumer<Position> then, DamageHandler damage) {
    load(
        damage,
        result -> {
          file.found(result.manifest());
          then.accept(result.position());
        });
  }

  private void load(DamageHandler damage, Consumer<AofLoad.Result> then) {
    Manifest manifest = readManifest(file.files(), damage);
    if (manifest == null) {
      return;
    }
    AofLoad.Owner owner =
        new AofLoad.Owner() {
          @Override
          public void loaded(AofLoad.Result result) {
            then.accept(result);
          }

          @Override
          public boolean recoversFromDamage() {
            return damage.recoversFromDamage();
          }

          @Override
          public boolean mayFollowPowerCut() {
            return damage.mayFollowPowerCut();
          }
        };
    verifyAndLoad(file.files(), manifest, owner);
  }

  private void verifyAndLoad(AofFiles files, Manifest manifest, AofLoad.Owner owner) {
    AofRecord record;
    String problem;
    try {
      record = files.readRecord();
      problem = unlisted.problem(files, manifest);
      AofRecord.Mismatch mismatch = problem == null ? record.compare(files, manifest) : null;
      problem = mismatch == null ? problem : mismatch.describe(files);
    } catch (IOException e) {
      stop("Fatal error: can't read the AOF directory: " + e.getMessage());
      return;
    }
    Consumer<String> verified =
        found -> {
          if (found == null) {
            loads.apply(files, owner).expecting(record.about(manifest)).start(manifest);
          } else {
            env.log().warning(found);
            recoverOrStop(owner);
          }
        };
    if (problem == null) {
      new SealCheck(env, state, files, files == file.files(), verified).start(manifest);
    } else {
      verified.accept(problem);
    }
  }

  /**
   * At the start of a node that does not append: what is there counts all the same, once the file
   * is turned on or rewritten.
   *
   * @return false when the node must not start
   */
  boolean findFiles(DamageHandler damage) {
    Manifest manifest = readManifest(file.files(), damage);
    if (manifest != null) {
      file.found(manifest);
    }
    return manifest != null;
  }

  /**
   * At the start of a node: loads the files of a manifest that is not its own, and leaves them as
   * they are.
   */
  void load(String manifestPath, Runnable then) {
    AofFiles files = AofFiles.of(env.disk(), manifestPath);
    Manifest manifest = readManifest(files, DamageHandler.STOPS);
    if (manifest == null) {
      return;
    }
    List<String> missing =
        manifest.toLoad().stream()
            .map(each -> files.path(each.name()))
            .filter(path -> !env.disk().exists(path))
            .toList();
    if (manifest.toLoad().isEmpty()) {
      stop("Fatal error: the manifest " + manifestPath + " lists no files");
    } else if (!missing.isEmpty()) {
      stop("Fatal error: the backup lacks " + String.join(" and ", missing));
    } else {
      if (!manifest.isSealed()) {
        env.log()
            .notice(
                "The backup has no sizes or checksums. It is only read: aof-load-truncated does not"
                    + " apply to it.");
      }
      verifyAndLoad(files, manifest, result -> then.run());
    }
  }

  /** Returns null when the node must not start; the reason is in the log. */
  private Manifest readManifest(AofFiles files, DamageHandler damage) {
    try {
      return files.readManifest();
    } catch (ManifestException e) {
      AofFiles.report(e, env.log());
      recoverOrStop(damage);
    } catch (IOException e) {
      stop("Fatal error: can't read the AOF manifest: " + e.getMessage());
    }
    return null;
  }

  private void append(AofLoad.Result loaded, Runnable then) {
    try {
      file.start(unseal(loaded.manifest()), loaded.baseBytes(), loaded.totalBytes(), loaded.last());
    } catch (IOException e) {
      file.found(loaded.manifest());
      if (!DefaultAof.survives(e, env, settings, file)) {
        return;
      }
    }
    then.run();
  }

  /** A sealed backup that was put in the AOF directory is not appended to. */
  private Manifest unseal(Manifest manifest) throws IOException {
    if (!manifest.isSealed()) {
      return manifest;
    }
    AofFiles files = file.files();
    Manifest next = manifest.withoutSeals().withNextIncrement(files.fileName());
    String path = files.path(Sequences.last(next.increments()).name());
    if (env.disk().exists(path) && unlisted.holdsData(path)) {
      new ReplacedFiles(env).move(path);
    }
    env.disk().create(path).close();
    files.deleteRecord();
    files.writeManifest(next);
    return next;
  }

  private void recoverOrStop(DamageHandler damage) {
    if (!damage.recoversFromDamage()) {
      env.host().exit(1);
    }
  }

  private void stop(String reason) {
    env.log().warning(reason);
    env.host().exit(1);
  }

  /** Loads what has been written so far in place of the data. */
  void loadAgain(Runnable then) {
    loads
        .apply(
            file.files(),
            result -> {
              try {
                file.loadedAgain(result.last());
              } catch (IOException e) {
                stop("Can't open the append-only file: " + e.getMessage());
                return;
              }
              then.run();
            })
        .start(file.flush());
  }
}
