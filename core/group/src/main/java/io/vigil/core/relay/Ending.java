package io.vigil.core.relay;

import io.vigil.core.session.PipelineGrace;
import io.vigil.core.session.Refusal;

/** How far a channel has come towards its end. */
final class Ending {
  private static final long NO_DEADLINE = Long.MAX_VALUE;

  enum Stage {
    OPEN,

    /** It finishes only to recall a pop, and opens again if the primary serves that pop first. */
    RECALLING,

    /** The client's input has ended, or this process shuts down. No command may block. */
    FINISHING
  }

  Stage stage = Stage.OPEN;

  /** Null unless the client has left, or been closed, without the reply to a write. */
  Departure departure;

  /** Once it is set, a request that is being streamed is dropped, and refused there. */
  Refusal refusal;

  /** Null unless the client has been kept after a refusal in this outage. */
  PipelineGrace grace;

  /** Once the client's input has ended: a primary that is reached later gets none of it. */
  long startDeadlineMs = NO_DEADLINE;

  boolean isOpen() {
    return stage == Stage.OPEN;
  }

  boolean hasInputEnded() {
    return startDeadlineMs != NO_DEADLINE;
  }
}
