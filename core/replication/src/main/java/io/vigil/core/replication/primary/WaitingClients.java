package io.vigil.core.replication.primary;

import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.session.Waiter;
import java.util.ArrayList;
import java.util.List;

/** Clients in WAIT and WAITAOF: each waits for what replicas acknowledge. */
public final class WaitingClients {
  /** What a client waits for. */
  public interface Goal {
    boolean isReached();

    /** Tells how far it is, reached or not. */
    void answer(ReplyWriter reply);
  }

  private final PrimarySide primary;
  private final List<Waiting> waiting = new ArrayList<>();

  private final class Waiting implements Waiter {
    final Session session;
    final Goal goal;

    Waiting(Session session, Goal goal) {
      this.session = session;
      this.goal = goal;
    }

    @Override
    public void timedOut() {
      waiting.remove(this);
      goal.answer(session.reply());
    }

    @Override
    public void forget() {
      waiting.remove(this);
    }
  }

  WaitingClients(PrimarySide primary) {
    this.primary = primary;
  }

  /** Blocks {@code session}; {@code timeoutMs} of 0 waits for ever. */
  public void add(Session session, Goal goal, long timeoutMs) {
    Waiting entry = new Waiting(session, goal);
    waiting.add(entry);
    session.block(BlockedReason.WAIT, timeoutMs, entry);
    primary.wantAcknowledgements();
  }

  /** Somebody has acknowledged something. */
  void acknowledged() {
    if (waiting.isEmpty()) {
      return;
    }
    for (Waiting entry : List.copyOf(waiting)) {
      if (entry.goal.isReached()) {
        waiting.remove(entry);
        entry.session.unblock();
        entry.goal.answer(entry.session.reply());
        entry.session.flush();
      }
    }
  }
}
