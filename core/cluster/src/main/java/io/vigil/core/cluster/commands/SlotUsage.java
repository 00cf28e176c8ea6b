package io.vigil.core.cluster.commands;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.command.common.CommandMeters;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Origin;
import java.util.Arrays;

/**
 * What the commands on each slot have cost, while {@code cluster-slot-stats-enabled} says that this
 * is to be known. A command counts for the slot of its first key; one without keys for none.
 */
public final class SlotUsage implements CommandMeters.Meter {
  private static final int NANOS = 0;
  private static final int RECEIVED = 1;
  private static final int SENT = 2;
  private static final int KINDS = 3;

  private final KeyPositions positions = new KeyPositions();

  /** So many figures for each slot; null before the first command. */
  private long[] figures;

  @Override
  public void measured(Invocation in, long nanos, long requestBytes, long replyBytes) {
    int key = firstKey(in.command(), in.arguments());
    if (key == 0) {
      return;
    }
    int slot = KeySlot.of(in.arguments(), key);
    if (figures == null) {
      figures = new long[KINDS * KeySlot.COUNT];
    }
    figures[KINDS * slot + NANOS] += nanos;
    if (in.origin() == Origin.CLIENT) {
      figures[KINDS * slot + RECEIVED] += requestBytes;
      figures[KINDS * slot + SENT] += replyBytes;
    }
  }

  /** The position of the first key, or 0. */
  private int firstKey(Command command, Arguments words) {
    if (command.spec().hasOneKey()) {
      return command.spec().keyRange().first();
    }
    boolean found = command.findPlacedKeys(words, 0, positions) && positions.count() > 0;
    return found ? positions.position(0) : 0;
  }

  private long figure(int slot, int kind) {
    return figures == null ? 0 : figures[KINDS * slot + kind];
  }

  /** Microseconds that commands took. */
  long micros(int slot) {
    return figure(slot, NANOS) / 1000;
  }

  /** Bytes of clients' commands. */
  long receivedBytes(int slot) {
    return figure(slot, RECEIVED);
  }

  /** Bytes that clients were answered. */
  long sentBytes(int slot) {
    return figure(slot, SENT);
  }

  /** The slot is another shard's now. */
  public void forget(int slot) {
    if (figures != null) {
      Arrays.fill(figures, KINDS * slot, KINDS * (slot + 1), 0);
    }
  }

  /** Begins anew with all slots, as CONFIG RESETSTAT says. */
  public void reset() {
    figures = null;
  }
}
