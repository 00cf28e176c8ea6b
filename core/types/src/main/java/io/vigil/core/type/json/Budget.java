package io.vigil.core.type.json;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.CommandError;

/**
 * The limits of one command: nesting, document size, work and memory. A command that a primary or
 * the AOF has already accepted is exempt from those that may differ between nodes.
 */
final class Budget {
  /** Containers within one another, as in RedisJSON. */
  static final int MAX_DEPTH = 127;

  /** The same for loaded and replicated data, which other servers may have nested deeper. */
  static final int MAX_LOADED_DEPTH = 512;

  static final long MAX_DOCUMENT_BYTES = 256L << 20;

  /** Text and stored bytes that count as one step. */
  static final int BYTES_PER_STEP = 16;

  private static final long ESTIMATE_BYTES = 4 << 20;
  private static final long BASE_STEPS = 2_000_000;
  private static final long STEPS_PER_DOCUMENT_BYTE = 4;

  static final CommandError TOO_DEEP = new CommandError("ERR recursion limit exceeded");
  private static final CommandError TOO_LARGE =
      new CommandError("ERR JSON document exceeds the maximum size of 256 MB");
  private static final CommandError TOO_COSTLY =
      new CommandError("ERR JSON path exceeds the cost limit");

  private final DataInvocation call;
  private boolean enforced;
  private long steps = BASE_STEPS;
  private long heapBytes;

  Budget(DataInvocation call) {
    this.call = call;
    this.enforced = call != null && !call.origin().mustObey();
  }

  /** For estimating a command's growth, which gives up beyond a few megabytes of matches. */
  static Budget forEstimate() {
    Budget budget = new Budget(null);
    budget.enforced = true;
    return budget;
  }

  /** For work outside commands. */
  static Budget unlimited() {
    return new Budget(null);
  }

  int maxDepth() {
    return enforced ? MAX_DEPTH : MAX_LOADED_DEPTH;
  }

  /** Allows work in proportion to the size of a document that the command reads. */
  void allowFor(long documentBytes) {
    steps += STEPS_PER_DOCUMENT_BYTE * documentBytes;
  }

  void spend(long count) {
    steps -= count;
    if (steps < 0 && enforced) {
      throw TOO_COSTLY;
    }
  }

  /** Counts heap that the command holds until it ends. */
  void reserve(long bytes) {
    heapBytes += bytes;
    if (!enforced || heapBytes <= MemoryBudget.SMALL_BYTES) {
      return;
    }
    if (call != null) {
      call.requireBuffer(heapBytes);
    } else if (heapBytes > ESTIMATE_BYTES) {
      throw TOO_COSTLY;
    }
  }

  long reservedBytes() {
    return heapBytes;
  }

  /** Returns heap that {@link #reserve} has counted. */
  void release(long bytes) {
    heapBytes -= bytes;
  }

  /** Checks that a document may grow by {@code bytes} while losing at least {@code freedBytes}. */
  void requireGrowth(long documentBytes, long bytes, long freedBytes) {
    if (enforced && bytes > freedBytes && documentBytes + bytes - freedBytes > MAX_DOCUMENT_BYTES) {
      throw TOO_LARGE;
    }
    requireRoom(bytes);
  }

  /** Checks that the data may grow by so many packed bytes. Admission has covered a few. */
  void requireRoom(long bytes) {
    if (bytes > MemoryBudget.SMALL_BYTES) {
      call.requireRoom(withOverhead(bytes));
    }
  }

  /** Directories and member indexes come on top of the packed bytes. */
  static long withOverhead(long packedBytes) {
    return packedBytes + packedBytes / 2;
  }

  /** The command starts to change data, so it must not be refused from here on. */
  void commit() {
    enforced = false;
  }
}
