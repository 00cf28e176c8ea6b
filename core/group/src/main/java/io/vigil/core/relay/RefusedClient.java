package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.env.Timers;
import io.vigil.core.relay.Outline.Kind;
import io.vigil.core.session.Dialog;
import io.vigil.core.session.Session;

/**
 * Refuses the rest of a client's transaction or pipeline, and then closes it. After an earlier
 * close, a library would send the rest of the transaction singly, or the whole pipeline again.
 */
final class RefusedClient implements Dialog {
  /** The protocol does not mark the end of a pipeline, so a pause of this length stands for it. */
  private static final long PAUSE_MS = 500;

  /** A client that never pauses has to move on too. */
  private static final int MAX_CHECKS = 20;

  private final Session session;
  private final String error;
  private final Runnable close;
  private boolean inTransaction;
  private Timers.Timer pipelineEnd;
  private boolean hasSentMore;

  RefusedClient(Session session, String error, boolean inTransaction, Runnable close) {
    this.session = session;
    this.error = error;
    this.inTransaction = inTransaction;
    this.close = close;
  }

  /** Runs {@code onCut} if the pipeline does not end in time, or its pause may be lost packets. */
  void awaitPipeline(Timers timers, Runnable onCut) {
    checkLater(timers, onCut, MAX_CHECKS);
  }

  private void checkLater(Timers timers, Runnable onCut, int checksLeft) {
    Runnable check =
        () -> {
          boolean goesOn = hasSentMore || session.input().hasMore();
          hasSentMore = false;
          if (goesOn && checksLeft > 1) {
            checkLater(timers, onCut, checksLeft - 1);
            return;
          }
          if (goesOn || (!inTransaction && session.connection().hasUnacknowledgedOutput())) {
            onCut.run();
          }
          pipelineEnd = null;
          closeIfDone();
        };
    pipelineEnd = timers.schedule(PAUSE_MS, check);
  }

  @Override
  public void said(Arguments command) {
    Kind kind = Kind.of(command);
    if (kind == Kind.MULTI && !inTransaction) {
      inTransaction = true;
      session.pushWriter().ok();
    } else {
      inTransaction &= kind != Kind.END_OF_TRANSACTION && !command.is(0, "QUIT");
      refuse();
    }
  }

  void refuse() {
    hasSentMore = true;
    session.pushWriter().error(error);
    closeIfDone();
  }

  private void closeIfDone() {
    if (!inTransaction && pipelineEnd == null) {
      close.run();
    }
  }

  @Override
  public void left() {
    Timers.Timer.cancelIfSet(pipelineEnd);
  }
}
