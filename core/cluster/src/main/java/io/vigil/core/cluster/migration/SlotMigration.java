package io.vigil.core.cluster.migration;

import io.vigil.core.base.SlotRanges;
import io.vigil.core.persist.store.TemporaryParts;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;

/**
 * What is told of one move of slots by CLUSTER GETSLOTMIGRATIONS: see {@link SlotMigrations}. Times
 * are seconds of the Unix epoch.
 */
public final class SlotMigration {
  private static final int SHOWN_KEY_BYTES = 160;

  final String name;

  /** True at the node that gives the slots away. */
  final boolean export;

  final BitSet slots;

  /** The ids of the nodes; null at a replica, which is not told. */
  final String sourceId;

  final String targetId;

  final long createdSeconds;
  long updatedSeconds;

  /** When the other node was last heard of. */
  long heardSeconds;

  /** Bytes of the snapshot that the source has sent. */
  long copiedBytes;

  int failedSlot = -1;

  private State state;
  private String message = "";

  /** How far it is, in Valkey's words. */
  public enum State {
    CONNECTING("connecting"),
    WAITING_TO_SNAPSHOT("waiting-to-snapshot"),
    SNAPSHOTTING("snapshotting"),
    REPLICATING("replicating"),
    PAUSED("failover-paused"),

    WAITING_FOR_ACK("waiting-for-ack"),
    RECEIVING_SNAPSHOT("receiving-snapshot"),
    WAITING_FOR_PAUSED("waiting-for-paused"),
    REQUESTED("failover-requested"),

    /** At both: the target may take the slots. */
    GRANTED("failover-granted"),

    /** At a replica of the target. */
    ON_PRIMARY("occurring-on-primary"),

    SUCCESS("success"),
    FAILED("failed"),
    CANCELLED("cancelled");

    private final String word;

    State(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  SlotMigration(
      String name,
      boolean export,
      BitSet slots,
      String sourceId,
      String targetId,
      State state,
      long nowSeconds) {
    this.name = name;
    this.export = export;
    this.slots = slots;
    this.sourceId = sourceId;
    this.targetId = targetId;
    this.state = state;
    this.createdSeconds = nowSeconds;
    this.updatedSeconds = nowSeconds;
    this.heardSeconds = nowSeconds;
  }

  public String name() {
    return name;
  }

  public boolean export() {
    return export;
  }

  public BitSet slots() {
    return slots;
  }

  public String sourceId() {
    return sourceId;
  }

  public String targetId() {
    return targetId;
  }

  public long createdSeconds() {
    return createdSeconds;
  }

  public long updatedSeconds() {
    return updatedSeconds;
  }

  public long heardSeconds() {
    return heardSeconds;
  }

  public long copiedBytes() {
    return copiedBytes;
  }

  public State state() {
    return state;
  }

  /** Why it ended; empty where there is nothing to say. */
  public String message() {
    return message;
  }

  /** At the source, the slot of the key that made the move fail; -1 if no key is known to have. */
  public int failedSlot() {
    return failedSlot;
  }

  /** The start of a key, fit for a one-line message. */
  static String shownKey(byte[] key, int offset, int length) {
    String start =
        new String(key, offset, Math.min(length, SHOWN_KEY_BYTES), StandardCharsets.ISO_8859_1);
    return TemporaryParts.keyOf(start).replaceAll("[^ -~]", "?");
  }

  void become(State newState, String newMessage, long nowSeconds) {
    state = newState;
    message = newMessage;
    updatedSeconds = nowSeconds;
  }

  public boolean isOver() {
    return state.compareTo(State.SUCCESS) >= 0;
  }

  /** The slots as {@code 0-10 20-20}. */
  public String ranges() {
    StringBuilder text = new StringBuilder();
    SlotRanges.forEach(
        slots, (first, last) -> text.append(text.isEmpty() ? "" : " ").append(first + "-" + last));
    return text.toString();
  }

  /** How the log calls it. */
  @Override
  public String toString() {
    return (export ? "export " : "import ") + name + " of slots " + ranges();
  }
}
