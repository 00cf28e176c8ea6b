package io.vigil.core.cluster;

import io.vigil.core.base.SlotRanges;
import java.util.BitSet;

/**
 * What is told of one move of slots by CLUSTER GETSLOTMIGRATIONS: see {@link SlotMigrations}. Times
 * are seconds of the Unix epoch.
 */
final class SlotMigration {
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

  private State state;
  private String message = "";

  /** How far it is, in Valkey's words. */
  enum State {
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

    String word() {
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

  String name() {
    return name;
  }

  boolean export() {
    return export;
  }

  BitSet slots() {
    return slots;
  }

  String sourceId() {
    return sourceId;
  }

  String targetId() {
    return targetId;
  }

  long createdSeconds() {
    return createdSeconds;
  }

  long updatedSeconds() {
    return updatedSeconds;
  }

  long heardSeconds() {
    return heardSeconds;
  }

  long copiedBytes() {
    return copiedBytes;
  }

  State state() {
    return state;
  }

  /** Why it ended; empty where there is nothing to say. */
  String message() {
    return message;
  }

  void become(State newState, String newMessage, long nowSeconds) {
    state = newState;
    message = newMessage;
    updatedSeconds = nowSeconds;
  }

  boolean isOver() {
    return state.compareTo(State.SUCCESS) >= 0;
  }

  /** The slots as {@code 0-10 20-20}. */
  String ranges() {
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
