package io.vigil.core.consensus;

import io.vigil.core.base.Generations;
import io.vigil.core.propagation.Position;

/**
 * What a data node says about itself in an election and in the replication handshake.
 *
 * @param nodeId its cluster node id, or empty
 * @param origin its shard id or replication group id, which identifies a node that has no view yet
 * @param group that of its view, or empty
 * @param promised it acknowledges nothing to a primary of a lower epoch
 * @param position at least as far as anything it has acknowledged
 * @param leaseMs for how much longer a read lease can rest on its acknowledgements
 * @param flags one letter for each of the constants that applies
 * @param note what a {@link Manager} adds to heartbeats, without commas; otherwise empty
 * @param introduction the same, to tell members from their copies
 * @param remembered null unless it is amnesic: it may have lost writes that it had acknowledged
 */
public record Status(
    String id,
    String nodeId,
    String origin,
    String group,
    long promised,
    LogPosition position,
    long leaseMs,
    String flags,
    String note,
    String introduction,
    Remembered remembered,
    Survival survival) {
  /** It is configured with {@code vigil-consistency strong}. */
  static final char STRONG = 's';

  /** Its view has voters. */
  public static final char ACTIVE = 'a';

  /** It knows that its group has formed, even if it has lost the view. */
  public static final char FORMED = 'f';

  /** It holds all data up to its position. */
  public static final char COMPLETE = 'c';

  /** It was elected in its position's epoch and knows of no later one. */
  public static final char LEADING = 'l';

  /** It has just been elected, or follows a winner for whom it has just voted. */
  static final char NEW = 'n';

  /** It requests votes in the epoch that it has promised. */
  public static final char REQUESTING = 'r';

  /** It is a candidate, or has just voted for one other than the node that asks. */
  static final char BUSY = 'b';

  /** It has promised its epoch to the node that asks. */
  static final char GRANTED = 'g';

  /** It led its position's epoch, outlasted all earlier read leases, and has stepped down. */
  static final char RESIGNED = 'x';

  /** In a self-managed group: it grants no vote, because there is or may be a primary. */
  public static final char WITHHOLDS = 'w';

  /** In a self-managed group: it leads and serves clients. */
  public static final char SERVING = 'v';

  /** In a self-managed group: its disk, CPU or links would make it a bad primary. */
  public static final char UNFIT = 'u';

  /** In a self-managed group: it has just stepped down, because its log reached no majority. */
  public static final char ABDICATED = 'q';

  /** With two sites: an operator has told it to overrule any forced promotion of the other one. */
  public static final char OVERRULES = 'o';

  /** It requests votes by the rules of {@link Recovery}. */
  static final char RECOVERS = 'y';

  /** It has set damaged files aside, which may hold more than any other copy. */
  static final char DAMAGED = 'd';

  /** Its view has a longer read lease. Only a primary of 0.9.0 reads this. */
  static final char LONG_LEASE = 'k';

  /** Its group was forced on a restored node that did not know which group its peers are in. */
  static final char REPLACEMENT = 'p';

  /** See {@link SteadyState}. */
  static final char SETTLED = 'z';

  /** It joins a {@link #REPLACEMENT} of its group. */
  public static final char GIVES_WAY = 'j';

  /** It shows uncommitted writes to a replica outside its group, or to a MONITOR client. */
  static final char EXPOSES_WRITES = 'i';

  /** It stores a position but no data, so it is never {@link #COMPLETE} and never stands. */
  public static final char WITNESS = 't';

  /** What every node reports since 0.9.0, and what that release requires of its peers. */
  public static final String BASELINE = "mhe";

  private static final int FIELDS = 9;

  /** Returns null for malformed text. Fields that a later version appends are ignored. */
  public static Status parse(String text) {
    String[] fields = text.split(",", -1);
    if (fields.length < FIELDS || !Position.isId(fields[0])) {
      return null;
    }
    long promised = Position.number(fields[4]);
    LogPosition position = new LogPosition(Position.number(fields[5]), Position.number(fields[6]));
    long leaseMs = Position.number(fields[7]);
    if (promised < 0 || position.epoch() < 0 || position.offset() < 0 || leaseMs < 0) {
      return null;
    }
    return new Status(
        fields[0],
        fields[1],
        fields[2],
        fields[3],
        promised,
        position,
        leaseMs,
        fields[8],
        fields.length > FIELDS ? fields[FIELDS] : "",
        fields.length > FIELDS + 1 ? fields[FIELDS + 1] : "",
        fields.length > FIELDS + 2 ? Remembered.parse(fields[FIELDS + 2]) : null,
        fields.length > FIELDS + 3 ? Survival.parse(fields[FIELDS + 3]) : Survival.NONE);
  }

  public String encode() {
    String numbers = promised + "," + position.epoch() + "," + position.offset() + "," + leaseMs;
    String end = survival.equals(Survival.NONE) ? "" : "," + survival.encode();
    if (isAmnesic() || !end.isEmpty()) {
      end = "," + (isAmnesic() ? remembered.encode() : "") + end;
    }
    if (!note.isEmpty() || !end.isEmpty()) {
      end = "," + note + "," + introduction + end;
    }
    return String.join(",", id, nodeId, origin, group, numbers, flags) + end;
  }

  /** True if its damaged files reached further than the data of {@code other}. */
  public boolean hasSetAsideMoreThan(Status other) {
    return has(DAMAGED) && isAmnesic() && remembered.position().isAfter(other.position);
  }

  /** True if its vote counts only in a {@link Recovery}. */
  public boolean isAmnesic() {
    return remembered != null;
  }

  public Status withNote(String text, String introduced) {
    return with(flags, text, introduced);
  }

  public Status without(char flag) {
    return with(flags.replace(String.valueOf(flag), ""), note, introduction);
  }

  private Status with(String letters, String text, String introduced) {
    return new Status(
        id,
        nodeId,
        origin,
        group,
        promised,
        position,
        leaseMs,
        letters,
        text,
        introduced,
        remembered,
        survival);
  }

  /** True if the two differ in nothing that a peer should learn before the next heartbeat. */
  boolean tellsSameAs(Status other) {
    return hasSameRoleAs(other)
        && has(SETTLED) == other.has(SETTLED)
        && has(EXPOSES_WRITES) == other.has(EXPOSES_WRITES);
  }

  /** True if both show the same node with the same part in the same epoch. */
  public boolean hasSameRoleAs(Status other) {
    return id.equals(other.id)
        && nodeId.equals(other.nodeId)
        && promised == other.promised
        && isAmnesic() == other.isAmnesic()
        && has(LEADING) == other.has(LEADING)
        && has(SERVING) == other.has(SERVING)
        && has(REQUESTING) == other.has(REQUESTING)
        && has(WITHHOLDS) == other.has(WITHHOLDS);
  }

  /** True if the sender has done no more since {@code earlier} than to take writes or to settle. */
  boolean continues(Status earlier) {
    return id.equals(earlier.id)
        && nodeId.equals(earlier.nodeId)
        && group.equals(earlier.group)
        && promised == earlier.promised
        && position.epoch() == earlier.position.epoch()
        && isAmnesic() == earlier.isAmnesic()
        && (flags.equals(earlier.flags) || otherFlags().equals(earlier.otherFlags()));
  }

  private String otherFlags() {
    return flags.replace(String.valueOf(SETTLED), "");
  }

  /** False if the sender runs a release before 0.9.0. */
  public boolean isSupported() {
    return BASELINE.chars().allMatch(flag -> has((char) flag));
  }

  public boolean has(char flag) {
    return flags.indexOf(flag) >= 0;
  }

  /** True if it is the primary, hears one, or is still looking for one. */
  boolean knowsOfPrimary() {
    return has(LEADING) || has(WITHHOLDS);
  }

  boolean holdsCopy() {
    return has(ACTIVE) && has(COMPLETE);
  }

  boolean holdsFormedView() {
    return has(ACTIVE) && has(FORMED);
  }

  boolean sharesGroupWith(Status other) {
    return !group.isEmpty() && group.equals(other.group);
  }

  /** False if the two belong to different groups, as after the reuse of an address. */
  public boolean isRelatedTo(Status other) {
    return sharesGroupWith(other)
        || (mayShareOrigin(other) && !(holdsFormedView() && other.holdsFormedView()))
        || replaces(other)
        || other.replaces(this);
  }

  boolean mayShareOrigin(Status other) {
    return origin.isEmpty() || other.origin.isEmpty() || origin.equals(other.origin);
  }

  /** True if ACCEPT-LOSS has put this node's group in the place of the other's, under a new id. */
  public boolean replaces(Status other) {
    return holdsFormedView()
        && !Generations.separate(position.epoch(), promised)
        && mayShareOrigin(other)
        && other.yieldsTo(group, position.epoch(), has(REPLACEMENT));
  }

  /** A replacement and the group that it meets count as one, so the later generation holds. */
  boolean yieldsTo(String otherGroup, long epoch, boolean isReplacement) {
    return (isReplacement || has(REPLACEMENT))
        && holdsFormedView()
        && !group.equals(otherGroup)
        && Generations.separate(position.epoch(), epoch);
  }

  /** True if this log is later than {@code other}'s, and so has all that can commit of that one. */
  public boolean isAheadOf(Status other) {
    if (sharesGroupWith(other)) {
      return position.isAfter(other.position);
    }
    if (replaces(other)) {
      return true;
    }
    return has(ACTIVE)
        && !other.holdsFormedView()
        && (has(FORMED) || !other.has(ACTIVE) || position.epoch() > other.position.epoch());
  }

  /**
   * True if this node should dial a leader that it has heard of. That report may be older than what
   * this node has got from the same leader through a chain, so offsets in its epoch do not count.
   */
  boolean mayFollow(Status winner) {
    boolean inItsEpoch =
        winner.has(LEADING)
            && sharesGroupWith(winner)
            && position.epoch() == winner.position.epoch()
            && position.epoch() >= promised;
    return (inItsEpoch && winner.has(COMPLETE))
        || SyncVerdict.of(this, winner) == SyncVerdict.ALLOWED;
  }
}
