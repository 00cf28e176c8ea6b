package io.vigil.core.persist.load;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.util.function.Consumer;

/** Undoes the last writes of a running node: truncates its AOF and loads it again. */
public record AofTruncation(Env env, Settings settings, AppendOnlyFile aof, DataLoader loader) {
  /** True while the files hold all the data, and no rewrite is about to replace them. */
  public boolean isPossible() {
    return aof.syncedOffset() >= 0 && !aof.isRewriting() && aof.failure() == null;
  }

  /** Writes what is buffered, and returns the path of the file that is appended to. */
  public String flush() {
    Manifest manifest = aof.flush();
    return aof.files().path(manifest.increments().getLast().name());
  }

  /**
   * Truncates the file that {@link #flush} named and loads what is left.
   *
   * @param drop drops the data, while no AOF is open
   * @param repair as {@link DataLoader.Owner#repair}, if the files turn out to be damaged
   * @param done receives false unless the data are now those of the truncated file
   */
  public void run(
      String path, long size, Runnable drop, Consumer<Runnable> repair, Consumer<Boolean> done) {
    aof.turnOff();
    boolean truncated = truncate(path, size);
    drop.run();
    DamageHandler damage =
        new DamageHandler() {
          @Override
          public boolean recoversFromDamage() {
            if (!loader.setAside()) {
              return false;
            }
            repair.accept(loader.damaged()::repaired);
            load(DamageHandler.STOPS, () -> done.accept(false));
            return true;
          }
        };
    load(damage, () -> done.accept(truncated));
  }

  private void load(DamageHandler damage, Runnable then) {
    Consumer<Position> loaded =
        position -> {
          if (!settings.appendOnly.get()) {
            aof.turnOff();
          }
          then.run();
        };
    loader.appendOnly().run(loaded, damage);
  }

  private boolean truncate(String path, long size) {
    try (DiskFile file = env.disk().append(path)) {
      file.truncate(size);
      file.sync();
      return true;
    } catch (IOException e) {
      env.log().warning("Cannot truncate " + path + ": " + e.getMessage());
      return false;
    }
  }
}
