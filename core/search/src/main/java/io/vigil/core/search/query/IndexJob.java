package io.vigil.core.search.query;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.search.index.Build;
import io.vigil.core.search.index.Entry;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.spec.CommandError;
import java.util.function.Function;

/**
 * A command on a complete index. It waits for a build, and starts over if the name has come to mean
 * another index or schema.
 */
public final class IndexJob implements SlicedReads.Job {
  private static final CommandError BUILDING =
      new CommandError(
          "TRYAGAIN The index is being built, and a transaction or script cannot wait");
  public static final CommandError RESTORING =
      new CommandError(
          "TRYAGAIN The index is being restored from a backup. If that has failed, repeat it or"
              + " drop the index");
  private static final CommandError NO_MEMORY =
      new CommandError(
          "OOM The index is incomplete for lack of memory. Free some, or drop the index");

  private final Function<DataInvocation, SearchIndex> finder;
  private final Factory factory;
  private SearchIndex index;
  private Schema schema;
  private SlicedReads.Job job;

  /** Makes the job proper, and throws if the command is invalid. */
  public interface Factory {
    SlicedReads.Job create(DataInvocation call, SearchIndex index, Slice slice);
  }

  /** {@code finder} throws if there is no such index, or the user may not use it. */
  public IndexJob(Function<DataInvocation, SearchIndex> finder, Factory factory) {
    this.finder = finder;
    this.factory = factory;
  }

  @Override
  public boolean step(DataInvocation call, Slice slice) {
    call.readUnnamed();
    SearchIndex current = finder.apply(call);
    boolean isNew = current != index || !current.schema().equals(schema);
    index = current;
    schema = current.schema();
    Build build = index.build;
    if (isNew || !build.isComplete()) {
      close();
      slice.releaseAll();
    }
    if (!build.isComplete()) {
      if (isNew) {
        factory.create(call, index, slice).close(); // A mistake is reported without the wait.
      }
      if (build.isRestoring() || build.lacksMemory()) {
        throw build.isRestoring() ? RESTORING : NO_MEMORY;
      }
      slice.await(BUILDING);
      return false;
    }
    if (!deleteExpired(call, slice) || !build.isComplete()) {
      return false;
    }
    if (job == null) {
      job = factory.create(call, index, slice);
    }
    return job.step(call, slice);
  }

  /** The first document whose key or field has expired, or -1. */
  static int firstExpired(SearchIndex index) {
    int[] found = {-1};
    index
        .range(Entry.EXPIRY, Long.MIN_VALUE, index.database().keyspace().wallMs() - 1)
        .resume(
            (expiryMs, document) -> {
              found[0] = document;
              return false;
            });
    return found[0];
  }

  /** As a read of each key would. Returns false if more is left. */
  private boolean deleteExpired(DataInvocation call, Slice slice) {
    if (call.keyspace().expiryMode() != ExpiryMode.DELETE) {
      return true;
    }
    for (int document = firstExpired(index); document >= 0; document = firstExpired(index)) {
      if (slice.isSpent()) {
        return false;
      }
      KeyIndexes all = call.keyspace().indexes();
      long before = all.workUnits();
      byte[] key = index.documents.key(document);
      slice.spend(20 * index.database().expiry().expireNow(index.record(key)));
      index.update(key); // The time of a large hash is only a lower bound.
      slice.spend(all.workUnits() - before);
    }
    return true;
  }

  @Override
  public void close() {
    if (job != null) {
      job.close();
      job = null;
    }
  }
}
