package io.vigil.core.persist.aof;

import io.vigil.core.base.Numbers;

/**
 * What an RDB file says of its server's AOF at the time of the save, in an auxiliary field. It is
 * empty in files of Redis and of releases up to 0.9.0.
 */
public record AofRelation(String text) {
  public static final AofRelation OFF = new AofRelation("off");

  private static final String BESIDE = "beside:";
  private static final String AHEAD = "ahead:";

  /** The AOF had the same data in so many bytes, or in more once its buffer was written. */
  public static AofRelation beside(String baseId, long bytes) {
    return new AofRelation(BESIDE + baseId + ":" + bytes);
  }

  /** The AOF with that base lacked some of the data, and no other had replaced it yet. */
  public static AofRelation aheadOf(String baseId) {
    return new AofRelation(AHEAD + baseId);
  }

  public boolean isBesideAny() {
    return text.startsWith(BESIDE);
  }

  public boolean isAheadOfAny() {
    return text.startsWith(AHEAD);
  }

  /**
   * False if this save shows that the server kept another AOF, or a longer one than {@code bytes}.
   * A save just after a start may not know its AOF's base yet.
   */
  public boolean fits(AofRecord aof, long bytes) {
    return isAheadOf(aof)
        || text.startsWith(BESIDE + ":")
        || (isBeside(aof) && bytesOf(aof) <= bytes);
  }

  public boolean isBeside(AofRecord aof) {
    return !aof.baseId().isEmpty() && text.startsWith(BESIDE + aof.baseId() + ":");
  }

  /** False if the save or the record does not name its base. */
  public boolean isBesideAnother(AofRecord aof) {
    return isBesideAny()
        && !text.startsWith(BESIDE + ":")
        && !aof.baseId().isEmpty()
        && !isBeside(aof);
  }

  public boolean isAheadOf(AofRecord aof) {
    return !aof.baseId().isEmpty() && equals(aheadOf(aof.baseId()));
  }

  /** The length that the AOF had at the save; -1 if it was another one. */
  public long bytesOf(AofRecord aof) {
    return isBeside(aof) ? Numbers.longOr(text.substring(text.lastIndexOf(':') + 1), -1) : -1;
  }
}
