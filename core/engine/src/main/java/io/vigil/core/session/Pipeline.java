package io.vigil.core.session;

import io.vigil.core.spec.CommandFlag;

/**
 * Where a client's current pipeline has begun. The protocol does not mark that, and a long pipeline
 * arrives in parts, each of which may be answered before the next.
 */
final class Pipeline {
  /** redis-py, which resends whole pipelines, sends them in parts of about this size. */
  private static final int FULL_PART_BYTES = 6_000;

  // Where the pipeline's replies start in the output, by the length of its latest part.
  private long startIfShort;
  private long startIfLong;

  // The totals of the client's input before that part.
  private long bytesBefore;
  private long commandsBefore;

  long outputStart(ClientInput input) {
    boolean isLong = input.receivedBytes - bytesBefore >= PipelineGrace.PART_BYTES;
    return isLong ? startIfLong : startIfShort;
  }

  /** Input arrives from a client whose commands have all been answered. */
  void inputBegins(Session session) {
    ClientInput input = session.input();
    long bytes = input.receivedBytes - bytesBefore;
    long earlierStart = outputStart(input);
    startIfShort = session.connection().written().writtenBytes();
    startIfLong = startIfShort;
    if (bytes >= PipelineGrace.PART_BYTES && !endedTransaction(session)) {
      // A short rest follows a full part at once. Only a long one can have been held up.
      boolean wasPipelined = input.commandCount - commandsBefore > 1;
      boolean followsFullPart =
          bytes >= FULL_PART_BYTES
              && session.sessions.nowMs() - input.lastInteractionMs < PipelineGrace.PAUSE_MS;
      startIfShort = wasPipelined && followsFullPart ? earlierStart : startIfShort;
      startIfLong = wasPipelined || followsFullPart ? earlierStart : startIfLong;
    }
    bytesBefore = input.receivedBytes;
    commandsBefore = input.commandCount;
  }

  private static boolean endedTransaction(Session session) {
    return session.lastCommand() != null
        && session.lastCommand().spec().has(CommandFlag.RUNS_QUEUE);
  }
}
