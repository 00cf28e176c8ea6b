package io.vigil.core.propagation;

import io.vigil.core.base.Numbers;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Which data a node holds: their group, and how far into that group's history they reach. It is
 * stored in RDB and AOF files and exchanged in the replication handshake, as one token of text.
 *
 * @param group the group id, which survives failovers; empty if there is none
 * @param epoch grows with every promotion
 * @param replicationId the history that {@code offset} counts in
 * @param database the database selected in the replication stream at {@code offset}
 * @param flags one letter for each of the constants that applies; unknown letters are ignored
 * @param view in strong mode, the voters at this position; stored beside the token, never in it
 * @param restore the last restore in this history
 * @param writtenEpoch the latest epoch in which a primary is known to have gone into service and
 *     taken writes
 */
public record Position(
    String group,
    long epoch,
    String replicationId,
    long offset,
    int database,
    String flags,
    String view,
    RestoreId restore,
    long writtenEpoch) {
  /** The name of the RDB auxiliary field for {@link #view}. */
  public static final String RDB_VIEW_FIELD = "vigil-view";

  /** The name of the RDB auxiliary field. */
  public static final String RDB_FIELD = "vigil-position";

  /** The data end exactly at the offset. Without this the offset is a lower bound. */
  public static final char EXACT = 'x';

  /** The data are a complete copy of the group's data at some point in time. */
  public static final char SYNCED = 's';

  /** Sentinels or a cluster manage the group. */
  public static final char MANAGED = 'm';

  /** A view is stored with this position. */
  public static final char HAS_VIEW = 'q';

  /** The log was cut at damage here, so it may have held more. */
  public static final char TRUNCATED = 't';

  /**
   * In an RDB file: the writer keeps a record of its saves, unlike releases up to 0.6.0. In a
   * handshake: the replica knows where its files come from.
   */
  public static final char RECORDED = 'd';

  /** Handshake only: the data come from files, and not from a deployment that has kept running. */
  public static final char COLD = 'o';

  /** Handshake only: the group id is final. */
  public static final char ESTABLISHED = 'e';

  /** Handshake only: the replica does not give up its data for older data. */
  public static final char PROTECTED = 'p';

  /** Handshake only: the replica has verified by other means who its primary is. */
  public static final char VERIFIED = 'v';

  /** Handshake only: the replica may be promoted. */
  public static final char CANDIDATE = 'c';

  /** Handshake only: the replica holds no keys. */
  public static final char EMPTY = 'z';

  /** Handshake only: all of the replica's data came from this primary's address. */
  public static final char RETURNING = 'r';

  private static final int FIELDS = 6;
  private static final int ID_LENGTH = 40;

  /** Leaves room for additions without overflow. */
  public static final long MAX_NUMBER = Long.MAX_VALUE / 2;

  /** The results of {@link #flags(boolean, boolean, boolean, boolean)}, which each batch needs. */
  private static final List<String> STORED_FLAGS =
      IntStream.range(0, 16).mapToObj(Position::storedFlags).toList();

  public Position(
      String group, long epoch, String replicationId, long offset, int database, String flags) {
    this(group, epoch, replicationId, offset, database, flags, "", RestoreId.NONE, 0);
  }

  /** The flags of a node's own position. */
  public static String flags(boolean exact, boolean synced, boolean managed, boolean hasView) {
    return STORED_FLAGS.get(
        (exact ? 1 : 0) | (synced ? 2 : 0) | (managed ? 4 : 0) | (hasView ? 8 : 0));
  }

  private static String storedFlags(int bits) {
    char[] letters = {EXACT, SYNCED, MANAGED, HAS_VIEW};
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < letters.length; i++) {
      if ((bits >> i & 1) != 0) {
        text.append(letters[i]);
      }
    }
    return text.toString();
  }

  /** Returns null for malformed text. Fields that a later version appends are ignored. */
  public static Position parse(String text) {
    String[] fields = text.split(":", -1);
    if (fields.length < FIELDS || !isId(fields[2]) || !(fields[0].isEmpty() || isId(fields[0]))) {
      return null;
    }
    long epoch = number(fields[1]);
    long offset = number(fields[3]);
    long database = number(fields[4]);
    if (epoch < 0 || offset < 0 || database < 0 || database > Integer.MAX_VALUE) {
      return null;
    }
    return new Position(fields[0], epoch, fields[2], offset, (int) database, fields[5])
        .withRestore(fields.length > FIELDS ? RestoreId.parse(fields[FIELDS]) : RestoreId.NONE)
        .writtenIn(fields.length > FIELDS + 1 ? Math.max(0, number(fields[FIELDS + 1])) : 0);
  }

  /** A decimal number from 0 to {@link #MAX_NUMBER}, or -1 for anything else. */
  public static long number(String text) {
    long value = Numbers.longOr(text, -1);
    return value < 0 || value > MAX_NUMBER ? -1 : value;
  }

  /** True for 40 hexadecimal digits. */
  public static boolean isId(String text) {
    boolean valid = text.length() == ID_LENGTH;
    for (int i = 0; valid && i < ID_LENGTH; i++) {
      valid = Character.digit(text.charAt(i), 16) >= 0;
    }
    return valid;
  }

  public String encode() {
    String more =
        (restore.equals(RestoreId.NONE) ? "" : restore.encode())
            + (writtenEpoch == 0 ? "" : ":" + writtenEpoch);
    String last = more.isEmpty() ? flags : flags + ":" + more;
    return group + ":" + epoch + ":" + replicationId + ":" + offset + ":" + database + ":" + last;
  }

  public boolean has(char flag) {
    return flags.indexOf(flag) >= 0;
  }

  /** A copy with {@code flag} set or cleared. */
  public Position with(char flag, boolean set) {
    if (has(flag) == set) {
      return this;
    }
    String changed = set ? flags + flag : flags.replace(String.valueOf(flag), "");
    return new Position(
        group, epoch, replicationId, offset, database, changed, view, restore, writtenEpoch);
  }

  /** A copy at another offset of the same history. */
  public Position at(long otherOffset) {
    return new Position(
        group, epoch, replicationId, otherOffset, database, flags, view, restore, writtenEpoch);
  }

  public Position withView(String otherView) {
    return new Position(
        group, epoch, replicationId, offset, database, flags, otherView, restore, writtenEpoch);
  }

  public Position withRestore(RestoreId other) {
    return new Position(
        group, epoch, replicationId, offset, database, flags, view, other, writtenEpoch);
  }

  public Position writtenIn(long otherEpoch) {
    return new Position(
        group, epoch, replicationId, offset, database, flags, view, restore, otherEpoch);
  }

  /** True if at most the offsets differ. */
  public boolean equalsExceptOffset(Position other) {
    return epoch == other.epoch
        && database == other.database
        && writtenEpoch == other.writtenEpoch
        && group.equals(other.group)
        && replicationId.equals(other.replicationId)
        && flags.equals(other.flags)
        && view.equals(other.view)
        && Objects.equals(restore, other.restore);
  }

  /** True if this position of a group is later than {@code other}. */
  public boolean isAfter(Position other) {
    boolean comparable = epoch == other.epoch || replicationId.equals(other.replicationId);
    return comparable ? offset > other.offset : epoch > other.epoch;
  }
}
