package io.vigil.core.replication.sync;

import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SaveRecord;
import io.vigil.core.persist.store.SizeEstimate;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;

/**
 * Brings a payload that is being written to a file into the data set, whatever room there is.
 *
 * <pre>
 *   BESIDE the old data --- all of it fits ---> accepted? renamed --> swapped
 *     | no room for both; wait until the file is whole
 *   CHECK: checksum, structure and size, nothing is stored; the old data are served meanwhile
 *     | well formed, and fits by itself
 *   old data dropped --> ALONE, clients hear LOADING --> renamed --> done
 * </pre>
 *
 * <p>What has arrived is loaded while the rest arrives, so that a synchronisation takes about as
 * long as the longer of the two. Clients are served the old data until the file is whole; from then
 * on they hear LOADING, as in Redis.
 *
 * <p>Up to the drop everything can fail and the old data, their history and their file stay. The
 * file gets its final name only once it has been loaded, so that the node can always start again
 * from what lies there.
 */
final class FileLoad {
  private final SyncTarget side;
  private final SyncTarget.Store store;
  private final String lane;
  private final String temporaryPath;
  private final String id;
  private final Outcome outcome;

  /** Length of the file; -1 while it is not whole. */
  private long fileBytes = -1;

  /** The old data were found to leave no room before the file was whole. */
  private boolean noRoom;

  private DataSet.Loading loading;
  private PayloadVisitor visitor;
  private FilePass pass;
  private long readBytes;
  private long readKeys;

  /** Clients hear that a load is under way. */
  private boolean announced;

  private boolean renamed;
  private String installedPath;

  /** The old data are gone. */
  private boolean alone;

  private boolean over;

  /** How it ended: one of the three, once, unless it was abandoned. */
  interface Outcome {
    /** The new data have taken the place of the old. */
    void loaded(FileFacts facts);

    void failed(Exception failure);

    /** The new data must not take the place of the old; the reason is in the log. */
    void refused();
  }

  /**
   * @param lane where the file was written: jobs on it run one after the other
   * @param id the history that the data belong to
   */
  FileLoad(SyncTarget side, String lane, String temporaryPath, String id, Outcome outcome) {
    this.side = side;
    this.store = side.store();
    this.lane = lane;
    this.temporaryPath = temporaryPath;
    this.id = id;
    this.outcome = outcome;
  }

  /** Begins to load what there is of the file, which jobs on the lane are still writing. */
  void follow() {
    prepare();
    read(temporaryPath, visitor, this::besideEnded);
    pass.follow();
  }

  /** More of the file has been written. */
  void grown() {
    if (pass != null) {
      pass.grown();
    }
  }

  /** The file is whole. */
  void whole(long bytes) {
    fileBytes = bytes;
    store.log().notice("MASTER <-> REPLICA sync: Loading DB in memory");
    if (noRoom) {
      check();
    } else if (pass != null) {
      announce();
      pass.whole();
    }
  }

  private interface Next {
    void ended(Exception failure);
  }

  private void prepare() {
    loading = store.data().loadBeside();
    readKeys = 0;
    visitor = new PayloadVisitor(loading, store.log(), store.env().clock().wallMs());
  }

  private void announce() {
    announced = true;
    store.loading().begin(fileBytes, false);
    store.loading().progress(readBytes);
  }

  private void read(String path, RdbVisitor target, Next next) {
    readBytes = 0;
    RdbReader reader =
        store.persistence().reader(target, store.persistence().settings().rdbChecksum.get());
    pass =
        new FilePass(
            store.env(),
            lane,
            path,
            reader,
            store.loading(),
            new FilePass.Events() {
              @Override
              public long progress(long bytes) {
                readBytes = bytes;
                if (announced) {
                  store.loading().progress(bytes);
                }
                long before = readKeys;
                readKeys = visitor.facts().keysLoaded();
                return store.loading().pauseMs(readKeys - before);
              }

              @Override
              public void ended(Exception failure) {
                pass = null;
                next.ended(failure);
              }
            });
  }

  private void besideEnded(Exception failure) {
    if (failure == null) {
      if (side.refuses(id, visitor.facts().keysLoaded(), visitor.hasIndexes())) {
        discard();
        over = true;
        outcome.refused();
      } else {
        side.whenKept(this::rename);
      }
      return;
    }
    discard();
    boolean isFull = failure instanceof RdbException rdb && rdb.kind() == RdbException.Kind.NO_ROOM;
    if (!isFull || store.data().isEmpty()) {
      fail(failure);
    } else if (fileBytes < 0) {
      noRoom = true;
    } else {
      check();
    }
  }

  /** The old data leave no room for the new ones; the file is whole. */
  private void check() {
    store
        .log()
        .warning(
            "MASTER <-> REPLICA sync: no memory for the new data beside the old. The file is"
                + " checked first; if it fits by itself, the old data are dropped");
    SizeEstimate size = store.data().estimate();
    read(temporaryPath, size, failure -> checked(size, failure));
    pass.start();
  }

  private void checked(SizeEstimate size, Exception failure) {
    long neededBytes = size.bytes(visitor.facts().usedBytes());
    if (failure != null) {
      fail(failure);
    } else if (!store.data().fitsAlone(neededBytes)) {
      fail(
          new RdbException(
              RdbException.Kind.NO_ROOM,
              readBytes,
              "the new data would need about "
                  + neededBytes
                  + " bytes of memory by themselves; the limit is "
                  + store.data().limitBytes()
                  + ". The old data are kept"));
    } else {
      // From here on nobody may begin to save the old data.
      readBytes = 0;
      announce();
      side.whenKept(() -> side.whenNoScriptRuns(() -> goOn(this::loadAlone)));
    }
  }

  private void loadAlone() {
    side.dropData();
    alone = true;
    prepare();
    read(
        temporaryPath,
        visitor,
        failure -> {
          if (failure == null) {
            rename();
            return;
          }
          discard();
          // No save point may replace the old file with the empty dataset.
          store.persistence().state().changes = 0;
          fail(failure);
        });
    pass.start();
  }

  /** A save of the old data is given up, or has ended before: it must not replace the new file. */
  private void rename() {
    if (over) {
      return;
    }
    store.persistence().cancel();
    SaveRecord record = store.persistence().saveRecord();
    String dataFile = record.rdbPath();
    store
        .env()
        .offload()
        .run(
            Persistence.LANE,
            () -> record.install(temporaryPath),
            failure -> {
              if (over) {
                return;
              }
              if (failure == null) {
                renamed = true;
                installedPath = dataFile;
                side.whenNoScriptRuns(() -> goOn(this::commit));
                installedPath = null; // While the commit waits, a save may replace the file.
                return;
              }
              store
                  .log()
                  .warning(
                      "Failed trying to rename the temp DB into "
                          + dataFile
                          + " in MASTER <-> REPLICA synchronization");
              if (alone) {
                // These are the only data now; the next save stores them.
                side.whenNoScriptRuns(() -> goOn(this::commit));
              } else {
                discard();
                fail(failure);
              }
            });
  }

  private void goOn(Runnable then) {
    if (!over) {
      then.run();
    }
  }

  private void commit() {
    over = true;
    side.commit(loading);
    loading = null;
    visitor.report(store.persistence().state());
    endAnnounced();
    outcome.loaded(visitor.facts());
  }

  private void fail(Exception failure) {
    over = true;
    outcome.failed(failure);
  }

  private void discard() {
    if (loading != null) {
      loading.discard();
      loading = null;
    }
    endAnnounced();
  }

  private void endAnnounced() {
    if (announced) {
      announced = false;
      store.loading().end();
    }
  }

  /** The link is gone: what was being loaded is forgotten. */
  void abandon() {
    over = true;
    if (pass != null) {
      pass.stop();
      pass = null;
    }
    discard();
  }

  /** True once the old data have been dropped: to abandon the load now would leave nothing. */
  boolean isAlone() {
    return alone;
  }

  /** The renamed file, while it is certain to hold the payload; otherwise null. */
  String installedPath() {
    return installedPath;
  }

  /** True once the file has taken the place of the data file. */
  boolean isRenamed() {
    return renamed;
  }
}
