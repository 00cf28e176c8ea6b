package io.vigil.core.consensus;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeyHash;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.KeyPositions;

/**
 * Which keys may have uncommitted writes. Keys share a fixed number of buckets, so a read can wait
 * needlessly but never too little, and memory does not grow with the load.
 *
 * <p>A write's own offset is unknown until its transaction ends, so a bucket stores the offset at
 * which the write began. It is clean once a later transaction boundary has committed.
 */
public final class UncommittedKeys {
  private static final int BUCKETS = 1 << 14;

  private final long[] writtenAt = new long[BUCKETS];
  private final KeyHash hash = new KeyHash(0);
  private final KeyPositions keys = new KeyPositions();
  private final ReplicatedLog log;
  private long anyWrittenAt;
  private long allWrittenAt;
  private long cleanBefore = 1;
  private long boundary;

  UncommittedKeys(ReplicatedLog log) {
    this.log = log;
  }

  /** Databases share buckets, which covers MOVE and COPY. */
  public void add(byte[] key, int offset, int length) {
    anyWrittenAt = log.offset();
    writtenAt[bucket(key, offset, length)] = anyWrittenAt;
  }

  /** Adds the keys of a write command, or all keys if it names none. */
  public void add(Command command, Arguments arguments) {
    if (command.spec().hasOneKey() && command.spec().keyFinder() == null) {
      add(arguments, command.spec().keyRange().first());
      return;
    }
    command.findJudgedKeys(arguments, 0, keys);
    if (keys.count() == 0) {
      addAll();
    }
    for (int i = 0; i < keys.count(); i++) {
      add(arguments, keys.position(i));
    }
  }

  private void add(Arguments arguments, int index) {
    add(arguments.array(index), arguments.offset(index), arguments.length(index));
  }

  public void addAll() {
    anyWrittenAt = log.offset();
    allWrittenAt = anyWrittenAt;
  }

  public boolean isEmpty() {
    return anyWrittenAt < cleanBefore;
  }

  /** True after an uncommitted FLUSHALL, SWAPDB, FUNCTION LOAD or the like. */
  public boolean containsAll() {
    return allWrittenAt >= cleanBefore;
  }

  /** True if a read command may see an uncommitted write. One that names no key may see any. */
  public boolean affects(Command command, Arguments arguments) {
    if (isEmpty()) {
      return false;
    }
    command.findJudgedKeys(arguments, 0, keys);
    boolean affected = containsAll() || keys.count() == 0;
    for (int i = 0; i < keys.count() && !affected; i++) {
      int key = keys.position(i);
      affected =
          writtenAt[bucket(arguments.array(key), arguments.offset(key), arguments.length(key))]
              >= cleanBefore;
    }
    return affected;
  }

  private int bucket(byte[] key, int offset, int length) {
    return (int) (hash.hash(key, offset, length) >>> 32) & (BUCKETS - 1);
  }

  /** Call between transactions. */
  void advance(long committed) {
    if (committed >= boundary) {
      long end = log.offset();
      cleanBefore = Math.max(cleanBefore, committed >= end ? end : boundary);
      boundary = end;
    }
  }
}
