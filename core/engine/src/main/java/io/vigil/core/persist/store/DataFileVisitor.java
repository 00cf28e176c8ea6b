package io.vigil.core.persist.store;

import io.vigil.core.base.Quote;
import io.vigil.core.env.Log;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;

/** Passes the entries of a data file or payload on, and keeps what it says of itself. */
public abstract class DataFileVisitor implements RdbVisitor {
  private final DataSet.Loading data;
  private final Log log;
  private final FileFacts facts;
  private boolean wanted;
  private boolean warnedOfProtection;

  protected DataFileVisitor(DataSet.Loading data, Log log, long nowMs) {
    this.data = data;
    this.log = log;
    this.facts = new FileFacts(log, nowMs);
  }

  public final boolean hasIndexes() {
    return data.hasIndexes();
  }

  /** What is known of the file so far. */
  public final FileFacts facts() {
    return facts;
  }

  @Override
  public final void aux(String name, String value) {
    facts.aux(name, value);
    data.aux(name, value);
  }

  @Override
  public final boolean takesStringParts() {
    return data.takesStringParts();
  }

  @Override
  public final long longestStringBytes() {
    return data.longestStringBytes();
  }

  @Override
  public void library(byte[] source) throws RdbException {
    data.library(source);
  }

  @Override
  public void indexRecord(byte[] record) throws RdbException {
    data.indexRecord(record);
  }

  @Override
  public void sizes(int database, long keys, long keysWithDeadline) {
    // A table that is sized in advance is a little larger than one that has grown.
    if (data.hasAmpleRoomFor(facts.usedBytes())) {
      data.sizes(database, keys, keysWithDeadline);
    }
  }

  @Override
  public final ValueVisitor entry(RdbEntry entry) throws RdbException {
    wanted = wants(entry);
    if (entry.isProtected() && wanted && !warnedOfProtection) {
      warnedOfProtection = true;
      log.warning("The key " + log.userData(Quote.of(entry.key())) + RdbEntry.LOSES_PROTECTION);
    }
    return wanted ? data.entry(entry) : ValueVisitor.SKIP;
  }

  @Override
  public final void elementsEnd() {
    if (wanted) {
      data.elementsEnd();
    }
  }

  /** False for a key that is to be skipped. */
  protected boolean wants(RdbEntry entry) {
    facts.keyLoaded();
    return true;
  }

  /** Has {@code reader}, which reads for this visitor, take bytes; returns how many keys came. */
  protected final long feed(RdbReader reader, byte[] array, int offset, int length)
      throws RdbException {
    long before = facts.keysLoaded();
    reader.feed(array, offset, length);
    return facts.keysLoaded() - before;
  }

  /** All is loaded but {@code expired} keys, which were left out: for the log and INFO. */
  protected final void loaded(SaveState state, long expired) {
    state.keysLoaded = facts.keysLoaded();
    state.keysExpiredWhileLoading = expired;
    log.notice(
        "Done loading RDB, keys loaded: "
            + facts.keysLoaded()
            + ", keys expired: "
            + expired
            + ".");
  }
}
