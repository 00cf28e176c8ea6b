package io.vigil.core.persist.load;

import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Env;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.spec.CommandError;

/**
 * DEBUG RELOAD and LOADAOF: the data go to the file and come back from it. Other clients hear that
 * the node is loading meanwhile; whoever watches a key hears that it changed.
 */
public record DataReload(Env env, Persistence persistence, LoadState loading, DataLoader loader) {

  public void run(DataInvocation call, boolean save) {
    refuseInTransaction(call);
    persistence.interruptDefaultRewrite();
    if (loading.isActive() || persistence.isRunning()) {
      throw new CommandError("ERR DEBUG RELOAD is not possible while saving or loading");
    }
    if (save && !persistence.save()) {
      throw new CommandError("ERR Error trying to save the RDB dump, check server logs.");
    }
    if (!env.disk().exists(persistence.settings().dbFilename.get())) {
      throw new CommandError("ERR Error trying to load the RDB dump, check server logs.");
    }
    tellWatchers(call);
    boolean keepsExpired = call.keyspace().expiryMode() != ExpiryMode.DELETE;
    Deferred later = call.defer();
    // Two copies may not fit, and a load that fails stops the node anyway.
    call.keyspace().flushAll();
    loader.loadRdb(
        persistence.settings().dbFilename.get(),
        keepsExpired,
        facts -> {
          env.log().warning("DB reloaded by DEBUG RELOAD");
          later.complete(reply -> reply.ok());
        });
  }

  private static void refuseInTransaction(DataInvocation call) {
    if (call.session().inTransaction()) {
      throw new CommandError("ERR DEBUG RELOAD is not possible inside a transaction");
    }
  }

  private static void tellWatchers(DataInvocation call) {
    for (int i = 0; i < call.databaseCount(); i++) {
      call.modifiedDatabase(i, -1);
    }
    call.allKeysChanged();
  }

  /** As {@link #run}, with the append-only file. An open snapshot is given up. */
  public void runAppendOnly(DataInvocation call) {
    refuseInTransaction(call);
    if (loading.isActive()) {
      throw new CommandError("ERR DEBUG LOADAOF is not possible while loading");
    }
    tellWatchers(call);
    persistence.cancel();
    Deferred later = call.defer();
    loader
        .appendOnly()
        .loadAgain(
            () -> {
              persistence.state().changes = 0;
              env.log().warning("Append Only File loaded by DEBUG LOADAOF");
              later.complete(reply -> reply.ok());
            });
  }
}
