package io.vigil.core.persist.load;

import io.vigil.core.env.Env;
import io.vigil.core.persist.store.DataFileVisitor;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import java.io.IOException;

/**
 * Loads the data file at the start, a piece per turn of the loop, so that clients are answered
 * LOADING meanwhile. A file that cannot be read whole stops the node: it is never started on part
 * of its data.
 */
final class DataFileLoad extends DataFileVisitor {
  private final Env env;
  private final Persistence persistence;
  private final LoadState state;
  private final String path;
  private final DataSet.Loading loading;
  private final boolean keepsExpired;
  private final Owner owner;
  private final long nowMs;
  private final long startedNanos;
  private final FileSteps steps;
  private RdbReader reader;
  private long expired;

  /** Who asked for it. */
  interface Owner extends DamageHandler {
    /**
     * A key of the file has expired since and is left out. Told only where replicas may go on from
     * the file: they still have the key.
     */
    default void expired(int database, byte[] key) {}

    /** All is loaded; {@code facts} is null when there was no file. */
    void loaded(FileFacts facts);
  }

  /**
   * @param path of the data file
   * @param keepsExpired true on a replica, where only the primary decides what has expired
   */
  DataFileLoad(
      Env env,
      Persistence persistence,
      LoadState state,
      String path,
      DataSet.Loading loading,
      boolean keepsExpired,
      Owner owner) {
    super(loading, env.log(), env.clock().wallMs());
    this.env = env;
    this.persistence = persistence;
    this.state = state;
    this.path = path;
    this.loading = loading;
    this.keepsExpired = keepsExpired;
    this.owner = owner;
    this.nowMs = env.clock().wallMs();
    this.startedNanos = env.clock().monotonicNanos();
    this.steps = new FileSteps(env, state);
  }

  /** Begins; {@link Owner} is called within it when there is no file. */
  void start() {
    if (!env.disk().exists(path)) {
      loading.discard();
      owner.loaded(null);
      return;
    }
    long fileBytes;
    try {
      fileBytes = steps.open(path);
    } catch (IOException e) {
      env.log()
          .warning("Fatal error loading the DB: " + e.getMessage() + " (" + path + "). Exiting.");
      env.host().exit(1);
      return;
    }
    reader = persistence.reader(this, true);
    state.begin(fileBytes, false);
    step();
  }

  private void step() {
    try {
      if (steps.step((array, offset, length) -> feed(reader, array, offset, length))) {
        state.endsAt(facts().position());
        env.timers().schedule(steps.delayMs(), this::step);
        return;
      }
      reader.end();
    } catch (RdbException e) {
      fail(e.getMessage() + " (offset " + e.offset() + ")", RdbDamage.explains(e, env, path));
      return;
    } catch (IOException e) {
      fail(e.getMessage(), true);
      return;
    }
    succeed();
  }

  private void fail(String reason, boolean isDamage) {
    env.log()
        .warning(
            "Error loading the RDB file " + path + ": " + reason + ". The file was left as it is.");
    steps.close();
    loading.discard();
    if (isDamage && owner.recoversFromDamage()) {
      return;
    }
    env.log().warning("Fatal error loading the DB, check server logs. Exiting.");
    env.host().exit(1);
  }

  private void succeed() {
    loading.commit();
    state.end();
    loaded(persistence.state(), expired);
    double seconds = (env.clock().monotonicNanos() - startedNanos) / 1e9;
    env.log().notice("DB loaded from disk: %.3f seconds", seconds);
    owner.loaded(facts());
  }

  @Override
  protected boolean wants(RdbEntry entry) {
    // In strong mode only an elected primary may delete a key.
    if (!keepsExpired
        && facts().view().isEmpty()
        && entry.deadlineMs() != RdbEntry.NONE
        && entry.deadlineMs() < nowMs
        && !loading.hasIndexes()
        && !makesEvents()) {
      expired++;
      if (facts().knowsHistory()) {
        owner.expired(entry.database(), entry.key());
      }
      return false;
    }
    return super.wants(entry);
  }

  /** True if expired keys must be loaded, so that their removal can make an entry. */
  private boolean makesEvents() {
    return persistence.settings().vigilEventStream.isSet() || facts().hasEventRules();
  }
}
