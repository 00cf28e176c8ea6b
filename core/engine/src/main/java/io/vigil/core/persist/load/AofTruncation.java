package io.vigil.core.persist.load;

import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.aof.Manifest;
import io.vigil.core.propagation.Position;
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
    return aof.files().path(Sequences.last(manifest.increments()).name());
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
    drop.run();
    loader.state().begin(size, false);
    DamageHandler damage =
        new DamageHandler() {
          @Override
          public boolean recoversFromDamage() {
            return loader.startOver(
                () -> {
                  repair.accept(loader.damaged()::repaired);
                  load(DamageHandler.STOPS, () -> done.accept(false));
                });
          }
        };
    aof.truncate(
        path,
        size,
        failure -> {
          if (failure != null) {
            env.log().warning("Cannot truncate " + path + ": " + failure.getMessage());
          }
          load(damage, () -> done.accept(failure == null));
        });
  }

  private void load(DamageHandler damage, Runnable then) {
    Consumer<Position> loaded =
        position -> {
          loader.state().end(); // Even if there was nothing to load.

          if (!settings.appendOnly.get()) {
            aof.turnOff();
          }
          then.run();
        };
    loader.appendOnly().run(loaded, damage);
  }
}
