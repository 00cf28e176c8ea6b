package io.vigil.core.env;

/**
 * What the file system says about a path.
 *
 * @param identity equal for the same file under any name, as an inode number is
 */
public record FileStatus(Object identity, long size, long modifiedNanos) {
  public static final FileStatus MISSING = new FileStatus("missing", -1, 0);

  /** The disk cannot tell, which is no evidence of a change. */
  public static final FileStatus UNKNOWN = new FileStatus("unknown", -1, 0);

  public boolean isPresent() {
    return size >= 0;
  }
}
