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

  static Entry find(FileStamp file, List<Entry> recorded) {
    return recorded == null
        ? null
        : recorded.stream()
            .filter(each -> each.digest().equals(file.digest()))
            .findFirst()
            .orElse(null);
  }
}
