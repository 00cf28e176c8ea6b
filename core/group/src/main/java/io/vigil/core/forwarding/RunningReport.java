package io.vigil.core.forwarding;

import io.vigil.core.env.Connection;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Framing;
import io.vigil.core.resp.ByteQueue;

/**
 * Tells a relay which of its commands occupies this primary, so that the relay does not send that
 * one to the next. The transport reads the fields from another thread without a lock. They stand
 * still during a slow command, and the relay ignores a single stray report.
 */
final class RunningReport implements Connection.BusyMessage {
  private long channel;

  /** 0 between commands. */
  private long commandEnd;

  // The same for a script that spans event-loop iterations, between which other commands run.
  private long scriptChannel;
  private long scriptEnd;
  private long reportedMs;
  private boolean reportedBusy;

  void begin(long number, long end) {
    channel = number;
    commandEnd = end;
  }

  void end(boolean goesOn) {
    if (goesOn) {
      scriptChannel = channel;
      scriptEnd = commandEnd;
      reportedBusy = false;
    }
    commandEnd = 0;
  }

  void endScript() {
    scriptEnd = 0;
  }

  /** Call in every event-loop iteration. */
  void reportScript(Forwarding node, Connection link) {
    if (scriptEnd == 0) {
      return;
    }
    boolean busy = node.sessions.exclusive().busyError() != null;
    if (!reportedBusy && (busy || node.nowMs() - reportedMs >= PERIOD_MS)) {
      reportedBusy = busy;
      reportedMs = node.nowMs();
      link.output().write(bytes(busy));
      link.flush();
    }
  }

  @Override
  public byte[] bytes(boolean last) {
    boolean script = scriptEnd != 0;
    long end = script ? scriptEnd : commandEnd;
    return end == 0
        ? null
        : Framing.encode(
            Frame.RUNNING,
            new ByteQueue()
                .number(script ? scriptChannel : channel)
                .number(end)
                .number(last ? 1 : 0));
  }
}
