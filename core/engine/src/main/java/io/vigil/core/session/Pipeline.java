package io.vigil.core.session;

import io.vigil.core.spec.CommandFlag;

/**
 * Where a client's current pipeline has begun. The protocol does not mark that, and a long pipeline
 * arrives in parts, each of which may be answered before the next.
 */
final class Pipeline {
  /** A library sends one command as a part of its own only if it is this long. */
  private static final int SINGLE_COMMAND_PART_BYTES = 6_000;

  /** Where its replies start in the output. */
  long outputStart;

  // The totals of the client's input before its last part.
  private long bytesBefore;
  private long commandsBefore;

  /** So many bytes arrive from a client whose commands have all been answered. */
  void inputBegins(Session session, int length) {
    ClientInput input = session.input();
    long bytes = input.receivedBytes - bytesBefore;
    boolean continues =
        bytes >= PipelineGrace.PART_BYTES
            && (input.commandCount - commandsBefore > 1
                ? !endedTransaction(session)
                : bytes >= SINGLE_COMMAND_PART_BYTES && length >= PipelineGrace.PART_BYTES);
    outputStart = continues ? outputStart : session.connection().written().writtenBytes();
    bytesBefore = input.receivedBytes;
    commandsBefore = input.commandCount;
  }

  private static boolean endedTransaction(Session session) {
    return session.lastCommand() != null
        && session.lastCommand().spec().has(CommandFlag.RUNS_QUEUE);
  }
}
