package io.vigil.core.keyspace;

import io.vigil.core.base.Invariant;
import io.vigil.core.structure.KeyTable;

/** Holds all that is counted of a database against a recount. */
final class DatabaseCheck {
  private final Database database;
  private final Contents contents;
  private final Records records;
  private final KeyTable table;
  private long deadlines;
  private long fieldDeadlines;
  private long blockBytes;

  DatabaseCheck(Database database) {
    this.database = database;
    this.contents = database.contents();
    this.records = contents.records;
    this.table = contents.table;
  }

  void run() {
    contents.keyspace.reclaimer().finish();
    contents.structures.forEach(Structure::verify);
    table.verify();
    records.allocator.verify();
    contents.sizes.verify(database);
    database.keys().forEach(this::count);
    if (contents.keyIndexes != null) {
      contents.keyIndexes.structures().forEach(index -> blockBytes += index.blockBytes());
    }
    Invariant.check(
        deadlines == contents.deadlines && fieldDeadlines == contents.fieldDeadlines,
        "keys with a deadline miscounted");
    Invariant.check(
        blockBytes + table.blockBytes() + contents.heldBytes() == records.allocator.ownedBytes(),
        "blocks without an owner, or with two");
    Invariant.check(
        contents.snapshot != null || contents.heldBytes() == 0,
        "bytes held for a snapshot that is over");
  }

  private void count(long record) {
    table.findElement(records.keyHash(record), record);
    deadlines += records.hasDeadline(record) ? 1 : 0;
    fieldDeadlines += records.hasFieldDeadlines(record) ? 1 : 0;
    Invariant.check(
        !records.hasFieldDeadlines(record)
            || database.fields(record).earliestDeadlineMs(record) != Long.MAX_VALUE,
        "hash said to have deadlines has none");
    blockBytes += records.totalBytes(record);
    Invariant.check(
        table.earliestDeadlineMs() <= database.expiry().earliestDeadlineMs(record),
        "deadline unknown to the table");
  }
}
