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
  /** The protocol does not mark the end of a pipeline, so its rest gets this long to arrive. */
  private static final long PIPELINE_MS = 1_000;

  private final Session session;
  private final String error;
  private final Runnable close;
  private boolean inTransaction;
  private Timers.Timer pipelineEnd;

  RefusedClient(Session session, String error, boolean inTransaction, Runnable close) {
    this.session = session;
    this.error = error;
    this.inTransaction = inTransaction;
    this.close = close;
  }

  void awaitPipeline(Timers timers) {
    pipelineEnd =
        timers.schedule(
            PIPELINE_MS,
            () -> {
              pipelineEnd = null;
              closeIfDone();
            });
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
