package io.vigil.core.persist.aof;

import io.vigil.core.env.FileStatus;

/** What another program has done to a file of the AOF. */
enum AofChange {
  NONE(""),
  GONE("deleted or moved"),
  TRUNCATED("truncated"),
  REPLACED("replaced or changed");

  final String text;

  AofChange(String text) {
    this.text = text;
  }

  /** For the file that is appended to, which may have grown while it was examined. */
  static AofChange ofOpenFile(FileStatus before, FileStatus now, long minBytes, long maxBytes) {
    if (!now.isPresent()) {
      return now.equals(FileStatus.MISSING) ? GONE : NONE;
    }
    if (!before.equals(FileStatus.UNKNOWN) && !now.identity().equals(before.identity())) {
      return REPLACED;
    }
    return now.size() < minBytes ? TRUNCATED : now.size() > maxBytes ? REPLACED : NONE;
  }

  /**
   * A new time alone comes from {@code touch}, and a new identity alone from a network file system
   * that renumbers closed files.
   */
  static AofChange ofClosedFile(FileStatus before, FileStatus now) {
    if (before.equals(FileStatus.UNKNOWN)) {
      return now.equals(FileStatus.MISSING) ? GONE : NONE;
    }
    boolean sameTime = now.modifiedNanos() == before.modifiedNanos();
    return ofOpenFile(sameTime ? now : before, now, before.size(), before.size());
  }
}
