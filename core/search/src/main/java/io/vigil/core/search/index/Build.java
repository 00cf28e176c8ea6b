package io.vigil.core.search.index;

import io.vigil.core.base.IndexRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What an index lacks before it may answer, and the steps that supply it. Nodes scan their keys in
 * different orders, so for an HNSW graph the primary sends its order and the replicas follow it.
 */
public final class Build {
  private static final int KEYS_PER_SCAN = 16;

  // What a report says of the build.
  private static final int RUNNING = 0;
  private static final int COMPLETE = 1;
  private static final int FINISH_ALONE = 2;

  /** Keys that existed before SKIPINITIALSCAN are left out until they are written. */
  boolean isPartial;

  boolean needsScan;

  /** Whether a Vigil primary sends the progress. Redis does not. */
  boolean isGuided;

  /** Loads under way: 2 while a snapshot that was taken during a restore is loaded. */
  int restoreDepth;

  /** Whether the saved index was complete, so that its primary will send no progress. */
  boolean wasComplete;

  /** When to try again while it lacks memory. */
  public long retryAtNanos = Long.MIN_VALUE;

  /** Whether it has taken steps as a replica, of which no other node knows. */
  public boolean isUnreported;

  /** Whether it has changed a graph in a way that a replay of the AOF may not repeat. */
  public boolean needsRewrite;

  private final SearchIndex index;
  private final ArrayDeque<byte[]> queue = new ArrayDeque<>();
  private int nextDocument;
  private long cursor;
  private boolean isScanned;
  private long scannedKeys;
  private boolean lacksMemory;

  /** The node has missed a key of its own accord, so no primary will send it. */
  boolean repairs;

  Build(SearchIndex index) {
    this.index = index;
  }

  public boolean isComplete() {
    return !needsScan && !isRestoring() && index.documents.count(Documents.UNSETTLED) == 0;
  }

  public boolean isRestoring() {
    return restoreDepth > 0;
  }

  boolean admitsOnlySaved() {
    return isPartial && isRestoring();
  }

  public boolean followsPrimary() {
    return isGuided && !repairs;
  }

  public boolean lacksMemory() {
    return lacksMemory;
  }

  public void lacksMemory(boolean value) {
    lacksMemory = value;
  }

  public double progress() {
    return isComplete() ? 1 : Math.min(0.99, scannedKeys / (index.database().size() + 1.0));
  }

  public void skipScan() {
    isPartial = index.database().size() > 0;
  }

  /** Starts over on all keys. */
  public void begin() {
    isPartial = false;
    isUnreported = false;
    isGuided = false;
    needsScan = index.database().size() > 0;
    isScanned = false;
    cursor = 0;
    scannedKeys = 0;
  }

  /** If this key was too large, it no longer is. */
  void updated(byte[] key) {
    lacksMemory = lacksMemory && !Arrays.equals(key, queue.peek());
  }

  void repair(byte[] key) {
    begin();
    queue.clear();
    queue.add(key);
    repairs = true;
    needsRewrite |= index.hasHnsw();
    lacksMemory = true;
  }

  /** True if only {@link #finish} is left. */
  public boolean isThrough() {
    return queue.isEmpty()
        && (isScanned || !needsScan)
        && index.documents.count(Documents.UNSETTLED) == 0;
  }

  public void finish() {
    needsScan = false;
    repairs = false;
    lacksMemory = false;
    queue.clear();
  }

  /** Indexes one key and adds it to {@code done}, or looks for more. Returns the units of work. */
  public long step(List<byte[]> done) {
    byte[] key = queue.peek();
    if (key == null) {
      findKeys();
      return 4 * KEYS_PER_SCAN;
    }
    long before = index.workUnits();
    lacksMemory = !index.tryUpdate(key);
    if (!lacksMemory) {
      done.add(queue.remove());
      repairs &= !isComplete();
    }
    return index.workUnits() - before;
  }

  private void findKeys() {
    Documents documents = index.documents;
    if (documents.count(Documents.UNSETTLED) > 0) {
      for (int i = 0; i < Math.min(documents.end(), 4 * KEYS_PER_SCAN); i++) {
        nextDocument = (nextDocument + 1) % documents.end();
        if ((documents.state(nextDocument) & Documents.UNSETTLED) != 0) {
          queue.add(documents.key(nextDocument));
        }
      }
      return;
    }
    List<byte[]> keys = new ArrayList<>();
    cursor = index.database().keys().scan(cursor, KEYS_PER_SCAN, keys);
    isScanned = cursor == 0;
    scannedKeys += keys.size();
    for (byte[] key : keys) {
      if (index.covers(key) && index.record(key) != 0) {
        queue.add(key);
      }
    }
  }

  /** Precedes a step that a replica takes on an HNSW graph without its primary's order. */
  public void stepsAlone() {
    isUnreported = true;
    needsRewrite = true;
  }

  /** After a promotion. The replicas rely on getting every key of a scan. */
  public byte[] takeOver() {
    if (needsScan) {
      begin();
    }
    return report(List.of());
  }

  /** The record that makes replicas index the same keys. */
  public byte[] report(List<byte[]> keys) {
    isGuided = true;
    RecordWriter out =
        new RecordWriter(IndexRecord.PROGRESS, index)
            .number(!isComplete() ? RUNNING : isUnreported ? FINISH_ALONE : COMPLETE);
    isUnreported = false;
    keys.forEach(out::bytes);
    return out.toBytes();
  }

  /** Applies the primary's {@link #report}. */
  void follow(List<byte[]> keys, long status) {
    repairs |= status == FINISH_ALONE && !isComplete();
    isGuided = true;
    scannedKeys += keys.size();
    keys.forEach(index::update);
    if (status == COMPLETE && !repairs) {
      finish();
      isGuided = isComplete();
    }
  }
}
