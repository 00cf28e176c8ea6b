package io.vigil.core.persist.load;

import io.vigil.core.persist.store.FileStamp;
import io.vigil.core.persist.store.SaveRecord.Entry;
import io.vigil.core.propagation.Position;
import java.util.List;

/** Who has put the RDB file in the data directory. Without evidence, it was the node itself. */
enum FileSource {
  OWN,
  COPY,
  /** A file from Redis or an earlier release in an unused directory: a copy or an upgrade. */
  UNKNOWN;

  private static final long RECORDING_MS = 2_000;

  /**
   * @param recorded null if there is no usable record
   * @param usedDirectory whether other files show that a node has run here
   */
  static FileSource of(FileStamp file, List<Entry> recorded, boolean usedDirectory) {
    if (recorded == null) {
      if (usedDirectory) {
        return OWN;
      }
      return file.has(Position.RECORDED) ? COPY : UNKNOWN;
    }
    Entry known = find(file, recorded);
    if (known != null) {
      return known.copy() == null ? OWN : COPY;
    }
    return COPY;
  }

  /**
   * True if a file with the recorded content was written again, while the record stayed as it was.
   * Copying the whole directory changes both modification times, or neither.
   */
  static boolean isRewritten(long recordedMs, long recordModifiedMs, long fileModifiedMs) {
    long lagMs = Math.abs(recordModifiedMs - recordedMs);
    return isInPlace(recordedMs, recordModifiedMs) && fileModifiedMs - recordModifiedMs > lagMs;
  }

  /** True if the record is as its node wrote it, and no later copy. */
  static boolean isInPlace(long recordedMs, long recordModifiedMs) {
    return recordedMs > 0 && Math.abs(recordModifiedMs - recordedMs) < RECORDING_MS;
  }

  /**
   * True if the last save was part of a shutdown with a hand-over. Such a file is no backup, since
   * it lacks only the successor's writes.
   */
  static boolean isFinalSave(long recordModifiedMs, long handedOverMs) {
    return handedOverMs > 0 && handedOverMs - recordModifiedMs < RECORDING_MS;
  }

  static Entry find(FileStamp file, List<Entry> recorded) {
    return recorded == null
        ? null
        : recorded.stream()
            .filter(each -> each.digest().equals(file.digest()))
            .findFirst()
            .orElse(null);
  }
}
