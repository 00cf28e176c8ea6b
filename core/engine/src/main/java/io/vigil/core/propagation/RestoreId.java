package io.vigil.core.propagation;

/**
 * The last restore in the history of a dataset. It is part of the {@link Position}, so a group can
 * tell a new restore from one that it has applied already.
 *
 * @param timeMs when the backup was loaded, by the wall clock
 * @param fingerprint identifies the path and the content of the backup. For a copied RDB file, it
 *     is the first epoch after the node's hand-over at shutdown, or 0 without one.
 * @param repeatable true if the node knew of its earlier restores, so a repetition is intended
 */
public record RestoreId(long timeMs, long fingerprint, boolean repeatable) {
  public static final RestoreId NONE = new RestoreId(0, 0, false);

  /** A restore that has not reached its group by then no longer replaces the group's data. */
  private static final long VALID_MS = 600_000;

  /** Returns {@link #NONE} for malformed text. */
  public static RestoreId parse(String text) {
    String[] fields = text.split("-", -1);
    if (fields.length < 3 || Position.number(fields[0]) < 0 || Position.number(fields[1]) < 0) {
      return NONE;
    }
    return new RestoreId(
        Position.number(fields[0]), Position.number(fields[1]), fields[2].equals("1"));
  }

  public String encode() {
    return timeMs + "-" + fingerprint + "-" + (repeatable ? 1 : 0);
  }

  public boolean isRecent(long wallMs) {
    return !equals(NONE) && Math.abs(wallMs - timeMs) < VALID_MS;
  }

  /** True if a node that lost its disk has loaded the backup of {@code earlier} a second time. */
  public boolean repeats(RestoreId earlier) {
    return !repeatable && fingerprint == earlier.fingerprint && timeMs > earlier.timeMs;
  }

  /** True if these data are to replace those whose last restore is {@code other}. */
  public boolean supersedes(RestoreId other, long wallMs) {
    return isRecent(wallMs) && timeMs > other.timeMs && !repeats(other);
  }
}
