package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import java.util.ArrayList;
import java.util.List;

/** What a client has queued since MULTI. */
public final class Transaction {
  private static final int WORD_OVERHEAD_BYTES = 8;

  private final List<Queued> commands = new ArrayList<>(2);
  private long union;
  private long intersection = -1;
  private long argumentBytes;
  private long heapBytes;
  private boolean failed;
  private long selected = -1;

  /** Holds the queued words as far as they fit; may be null. */
  private byte[] room;

  private int usedBytes;

  /** One queued command; the words own their bytes. */
  public record Queued(Command command, Arguments arguments) {}

  /** Lends an array until the transaction has ended, so that its commands leave less garbage. */
  public void queueIn(byte[] array) {
    room = array;
  }

  private Arguments copy(Arguments arguments) {
    if (room == null || arguments.totalBytes() > room.length - usedBytes) {
      Arguments copy = arguments.retain();
      copy.immutable(true); // Its effect needs no further copy.
      return copy;
    }
    Arguments copy = arguments.copyTo(room, usedBytes);
    usedBytes += (int) arguments.totalBytes();
    return copy;
  }

  /** Queues a copy of a command. */
  void add(Command command, Arguments arguments) {
    commands.add(new Queued(command, copy(arguments)));
    long flags = command.spec().flagsOf(arguments);
    union |= flags;
    if (command.fullName().equals("select")) {
      selected =
          Numbers.parseLong(arguments.array(1), arguments.offset(1), arguments.length(1), selected);
    }
    heapBytes += arguments.retainedBytes();
    intersection &= flags;
    argumentBytes += arguments.totalBytes() + (long) WORD_OVERHEAD_BYTES * arguments.count();
  }

  /** The database in which the next queued command is expected to run. */
  public int database(int current) {
    return selected < 0 || selected > Integer.MAX_VALUE ? current : (int) selected;
  }

  public List<Queued> commands() {
    return commands;
  }

  /** Bytes of all queued words, as CLIENT LIST shows them. */
  public long argumentBytes() {
    return argumentBytes;
  }

  /** The heap that the queue takes. */
  public long heapBytes() {
    return heapBytes;
  }

  /** Something was refused while queueing: EXEC aborts. */
  public boolean failed() {
    return failed;
  }

  void fail() {
    failed = true;
    if (heapBytes > MemoryBudget.SMALL_BYTES) { // A short queue stays visible in CLIENT LIST.
      commands.clear();
      heapBytes = 0;
      argumentBytes = 0;
    }
  }

  /**
   * {@code flags} of EXEC as they count for the guards: it writes, or needs memory, when a queued
   * command does; it may run while loading or stale only when all of them may.
   */
  public long joinFlags(long flags) {
    long needsAll = CommandFlag.LOADING.mask() | CommandFlag.STALE.mask();
    long joinsAny =
        CommandFlag.WRITE.mask()
            | CommandFlag.READONLY.mask()
            | CommandFlag.DENYOOM.mask()
            | CommandFlag.MAY_REPLICATE.mask()
            | CommandFlag.SPANS_GROUP.mask()
            | CommandFlag.NO_ASYNC_LOADING.mask();
    return (flags | (union & joinsAny)) & (~needsAll | intersection);
  }
}
