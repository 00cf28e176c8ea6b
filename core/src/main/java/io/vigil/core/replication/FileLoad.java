package io.vigil.core.replication;

import io.vigil.core.persist.rdb.RdbEntry;
import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.persist.rdb.RdbReader;
import io.vigil.core.persist.rdb.RdbVisitor;
import io.vigil.core.persist.rdb.ValueVisitor;
import io.vigil.core.persist.store.DataSet;
import io.vigil.core.persist.store.FileFacts;
import io.vigil.core.persist.store.Persistence;

/**
 * Brings a payload that is being written to a file into the data set, whatever room there is.
 *
 * <pre>
 *   BESIDE the old data --- all of it fits ---> accepted? renamed --> swapped
 *     | no room for both; wait until the file is whole
 *   CHECK: checksum and structure, nothing is stored; the old data are served meanwhile
 *     | well formed
 *   renamed --> old data dropped --> ALONE, clients hear LOADING --> done
 * </pre>
 *
 * <p>What has arrived is loaded while the rest arrives, so that a synchronisation takes about as
 * long as the longer of the two. Clients are served the old data until the file is whole; from then
 * on they hear LOADING, as in Redis.
 *
 * <p>Up to the drop everything can fail and the old data, their history and their file stay. The
 * file gets its final name only once it is known to be well formed, so that the node can always
 * start again from what lies there. Old data are not dropped for new ones that would need more than
 * the limit by themselves, as far as that can be told from the part that did fit.
 */
final class FileLoad {
  private final ReplicaSide side;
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
  private long bytesBefore;
  private long partBytes;
  private long readBytes;
  private long readKeys;

  /** Clients hear that a load is under way. */
  private boolean announced;

  private boolean renamed;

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
  FileLoad(ReplicaSide side, String lane, String temporaryPath, String id, Outcome outcome) {
    this.side = side;
    this.lane = lane;
    this.temporaryPath = temporaryPath;
    this.id = id;
    this.outcome = outcome;
  }

  /** Begins to load what there is of the file, which jobs on the lane are still writing. */
  void follow() {
    bytesBefore = side.dataSet.committedBytes();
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
    side.log().notice("MASTER <-> REPLICA sync: Loading DB in memory");
    if (noRoom) {
      decide();
    } else if (pass != null) {
      announce();
      pass.whole();
    }
  }

  private interface Next {
    void ended(Exception failure);
  }

  private void prepare() {
    loading = side.dataSet.loadBeside();
    readKeys = 0;
    visitor = new PayloadVisitor(loading, side.log(), side.env.clock().wallMs());
  }

  private void announce() {
    announced = true;
    side.loadState.begin(fileBytes, false);
    side.loadState.progress(readBytes);
  }

  private void read(String path, RdbVisitor target, Next next) {
    readBytes = 0;
    RdbReader reader =
        new RdbReader(
            side.persistence.settings().types,
            target,
            side.persistence.settings().databases,
            side.persistence.settings().checksums && !side.persistence.settings().skipsChecksums);
    pass =
        new FilePass(
            side.env,
            lane,
            path,
            reader,
            side.loadState,
            new FilePass.Events() {
              @Override
              public long progress(long bytes) {
                readBytes = bytes;
                if (announced) {
                  side.loadState.progress(bytes);
                }
                long before = readKeys;
                readKeys = visitor.facts().keysLoaded();
                return side.loadState.pauseMs(readKeys - before);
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
      if (side.refuses(id, visitor.facts().keysLoaded())) {
        discard();
        over = true;
        outcome.refused();
      } else {
        side.whenKept(() -> rename(this::commit));
      }
      return;
    }
    partBytes = side.dataSet.committedBytes() - bytesBefore;
    discard();
    boolean isFull = failure instanceof RdbException rdb && rdb.kind() == RdbException.Kind.NO_ROOM;
    if (!isFull || side.dataSet.isEmpty()) {
      fail(failure);
    } else if (fileBytes < 0) {
      noRoom = true;
    } else {
      decide();
    }
  }

  /** The old data leave no room for the new ones; the file is whole. */
  private void decide() {
    if (wouldNeed() > side.dataSet.limitBytes()) {
      fail(
          new RdbException(
              RdbException.Kind.NO_ROOM,
              readBytes,
              "the new data would need about "
                  + wouldNeed()
                  + " bytes of memory by themselves; the limit is "
                  + side.dataSet.limitBytes()
                  + ". The old data are kept"));
    } else {
      check();
    }
  }

  /**
   * The memory for all of the file, by what its first part took. That part may be compressed far
   * better than the rest, so the primary's own figure caps the estimate.
   */
  private long wouldNeed() {
    double part = readBytes == 0 ? 1 : (double) readBytes / fileBytes;
    long estimate = (long) (partBytes / part);
    long stated = visitor.facts().usedBytes();
    return stated > 0 ? Math.min(estimate, stated) : estimate;
  }

  private void check() {
    side.log()
        .warning(
            "MASTER <-> REPLICA sync: no memory for the new data beside the old. The file is"
                + " checked first, then the old data are dropped");
    read(
        temporaryPath,
        new RdbVisitor() {
          @Override
          public ValueVisitor entry(RdbEntry entry) {
            // Whatever the reader hands over is well formed; nothing of it is kept.
            return ValueVisitor.SKIP;
          }

          @Override
          public boolean takesStringParts() {
            return true;
          }
        },
        failure -> {
          if (failure != null) {
            fail(failure);
          } else {
            // From here on nobody may begin to save the old data.
            readBytes = 0;
            announce();
            side.whenKept(() -> rename(this::loadAlone));
          }
        });
    pass.start();
  }

  private void loadAlone() {
    side.dropData();
    alone = true;
    prepare();
    read(
        side.persistence.settings().dataFileName,
        visitor,
        failure -> {
          if (failure == null) {
            commit();
            return;
          }
          discard();
          fail(failure);
        });
    pass.start();
  }

  /** A save of the old data is given up, or has ended before: it must not replace the new file. */
  private void rename(Runnable then) {
    if (over) {
      return;
    }
    side.persistence.cancel();
    String dataFile = side.persistence.settings().dataFileName;
    side.env
        .offload()
        .submit(
            Persistence.LANE,
            () -> {
              side.env.disk().rename(temporaryPath, dataFile);
              side.env.disk().syncDirectory(".");
              return null;
            },
            (result, failure) -> {
              if (over) {
                return;
              }
              if (failure == null) {
                renamed = true;
                side.whenNoScriptRuns(() -> goOn(then));
                return;
              }
              side.log()
                  .warning(
                      "Failed trying to rename the temp DB into "
                          + dataFile
                          + " in MASTER <-> REPLICA synchronization");
              discard();
              fail(failure);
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
    visitor.report(side.persistence.state());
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
      side.loadState.end();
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

  /** True once the file has taken the place of the data file. */
  boolean isRenamed() {
    return renamed;
  }
}
