package io.vigil.core.command.common;

import java.util.ArrayList;
import java.util.List;

/**
 * Those who want to know what each command costs. Mostly there are none: nothing is then measured
 * for them, and a command pays for the question alone.
 */
public final class CommandMeters {
  private final List<Meter> meters = new ArrayList<>();

  /** Hears of commands, once their words, keys and replies are all known. */
  @FunctionalInterface
  public interface Meter {
    /**
     * A command has run to its end; those of a transaction each by themselves, before EXEC, and
     * those that a script calls only as a part of it.
     *
     * @param requestBytes of the command as it came over the network
     * @param replyBytes of its answer
     */
    void measured(Invocation in, long nanos, long requestBytes, long replyBytes);
  }

  /** True when nobody asks. */
  public boolean isEmpty() {
    return meters.isEmpty();
  }

  /** {@code meter} hears of every command from now on, or of none. */
  public void set(Meter meter, boolean on) {
    meters.remove(meter);
    if (on) {
      meters.add(meter);
    }
  }

  /** Tells all of them of a command. */
  public void measured(Invocation in, long nanos, long requestBytes, long replyBytes) {
    for (Meter meter : meters) {
      meter.measured(in, nanos, requestBytes, replyBytes);
    }
  }
}
