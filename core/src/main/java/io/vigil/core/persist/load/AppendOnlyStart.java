package io.vigil.core.persist.load;

import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.persist.aof.ManifestException;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Loads the append-only file, and has it gone on with. What is wrong with it stops the node. */
final class AppendOnlyStart {
  private final Env env;
  private final AppendOnlyFile file;
  private final BiFunction<AofFiles, AofLoad.Owner, AofLoad> loads;

  /**
   * @param loads makes what loads files
   */
  AppendOnlyStart(
      Env env, AppendOnlyFile file, BiFunction<AofFiles, AofLoad.Owner, AofLoad> loads) {
    this.env = env;
    this.file = file;
    this.loads = loads;
  }

  /** At the start of the node: {@code then} runs once changes are appended. */
  void run(Consumer<Position> then) {
    Manifest manifest = readManifest(file.files());
    if (manifest != null) {
      loads
          .apply(file.files(), result -> append(result, () -> then.accept(result.position())))
          .start(manifest);
    }
  }

  /**
   * At the start of a node that does not append: what is there counts all the same, once the file
   * is turned on or rewritten.
   *
   * @return false when the node must not start
   */
  boolean findFiles() {
    Manifest manifest = readManifest(file.files());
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
    Manifest manifest = readManifest(files);
    if (manifest != null) {
      loads.apply(files, result -> then.run()).start(manifest);
    }
  }

  /** Returns null when the node must not start; the reason is in the log. */
  private Manifest readManifest(AofFiles files) {
    try {
      return files.readManifest();
    } catch (ManifestException e) {
      AofFiles.report(e, env.log());
      env.host().exit(1);
    } catch (IOException e) {
      stop("Fatal error: can't read the AOF manifest: " + e.getMessage());
    }
    return null;
  }

  private void append(AofLoad.Result loaded, Runnable then) {
    try {
      file.start(loaded.manifest(), loaded.baseBytes(), loaded.totalBytes());
    } catch (IOException e) {
      stop("Can't open or create the append-only file: " + e.getMessage());
      return;
    }
    then.run();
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
              file.loadedAgain(result.lastIncrementBytes());
              then.run();
            })
        .start(file.flush());
  }
}
