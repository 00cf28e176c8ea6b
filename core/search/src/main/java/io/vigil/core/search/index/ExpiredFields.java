package io.vigil.core.search.index;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.spec.CommandError;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** Hides expired hash fields from a query on a node that may not delete them, such as a replica. */
public final class ExpiredFields {
  private static final int LOOKUP_UNITS = 8;

  private final SearchIndex index;
  private final LongConsumer work;

  public ExpiredFields(SearchIndex index, LongConsumer work) {
    this.index = index;
    this.work = work;
  }

  public boolean contains(int document, int field) {
    return isExpired(recordIfDue(document), field);
  }

  /** The document's entry without them. They have no {@link Terms#MISSING} term either. */
  public Entry liveEntry(int document) {
    long record = recordIfDue(document);
    if (record == 0
        || IntStream.range(0, index.schema().fields().size())
            .noneMatch(field -> isExpired(record, field))) {
      return index.documents.entry(document);
    }
    Extraction live = index.extract(record, field -> isExpired(record, field));
    work.accept(live.workUnits());
    if (live.lacksRoom) {
      throw new CommandError(MemoryBudget.OOM);
    }
    return new Entry(live.encode(index.terms::find), 0);
  }

  private boolean isExpired(long record, int field) {
    work.accept(record == 0 ? 0 : LOOKUP_UNITS);
    return record != 0 && index.path(field).isExpired(index.database(), record);
  }

  /** 0 unless the document's earliest expiry time has passed. */
  private long recordIfDue(int document) {
    boolean isDue =
        index.documents.entry(document).expiryMs() < index.database().keyspace().wallMs();
    return isDue ? index.record(index.documents.key(document)) : 0;
  }
}
