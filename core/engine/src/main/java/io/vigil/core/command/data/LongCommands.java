package io.vigil.core.command.data;

import io.vigil.core.base.Arguments;
import io.vigil.core.env.Timers;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Exclusive;
import io.vigil.core.session.Session;
import io.vigil.core.session.Transaction;
import io.vigil.core.session.Waiter;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.Origin;
import java.util.List;

/**
 * A command that takes long goes on for many turns of the loop, with the core to itself: between
 * two turns only such commands of others run as touch no data, so that it is atomic all the same.
 *
 * <pre>
 *   handler: goOnLater(work) --> its client waits, {@link Exclusive} holds the others back
 *   each turn: work.step()   --> ... until it has answered
 *   in EXEC: the rest of the queue, of which a command may take long again
 *   end: effects go out as one unit, everybody goes on
 * </pre>
 */
public final class LongCommands {
  private final DataInvocation call;
  private final Exclusive exclusive;
  private final Timers timers;
  private final Surroundings surroundings;
  private Suspended current;
  private boolean scheduled;

  /** What is left of a command. */
  public interface Work {
    /**
     * Goes on for some milliseconds.
     *
     * @return true once it has ended and answered
     */
    boolean step(DataInvocation in);

    /** Whether it waits for its client to speak, and has nothing to do before. */
    default boolean isWaiting() {
      return false;
    }

    /** True once all of its changes are made, and only its reply is left. */
    default boolean isWhole() {
      return false;
    }

    /** Gives up after a failure that should not happen. */
    void abandon();

    /** Gives up, unless that would propagate a part of its changes: then the node stops. */
    default void fail(DataInvocation in, Throwable failure) {
      if (!isWhole()) {
        in.stopIfHalfDone(failure);
      }
      abandon();
    }
  }

  /** What the node does around the turns of a command. */
  public interface Surroundings {
    /** A turn begins: commands see the time, and what is due, as when the command began. */
    void enter(Session session, long wallMicros, ExpiryMode expiryMode);

    /** The turn is over, the command is not. */
    void rest();

    /** The wall time that commands see now. */
    long wallMicros();

    /** The command has ended: time goes on, and who waits for keys is served. */
    void leave();
  }

  private static final class Suspended {
    final Session session;
    final Command command;
    final Arguments words;
    final Origin origin;
    final Work work;
    final long wallMicros;
    final ExpiryMode expiryMode;
    long nanos;

    Command exec;
    Arguments execWords;
    List<Transaction.Queued> queue;
    int next;

    Suspended(DataInvocation call, Work work, long wallMicros) {
      this.session = call.session();
      this.command = call.command();
      this.words = call.arguments().retain();
      this.origin = call.origin();
      this.work = work;
      this.wallMicros = wallMicros;
      this.expiryMode = call.keyspace().expiryMode();
    }
  }

  /** Nobody but the command itself ends the wait of its client, who may leave at any time. */
  private static final Waiter NOBODY =
      new Waiter() {
        @Override
        public void timedOut() {}

        @Override
        public void forget() {}
      };

  public LongCommands(
      DataInvocation call, Exclusive exclusive, Timers timers, Surroundings surroundings) {
    this.call = call;
    this.exclusive = exclusive;
    this.timers = timers;
    this.surroundings = surroundings;
  }

  /** True while a command has the core to itself. */
  public boolean isActive() {
    return current != null;
  }

  /** The words of that command. */
  public Arguments words() {
    return current.words;
  }

  void begin(DataInvocation in, Work work) {
    Suspended earlier = current;
    current = new Suspended(in, work, surroundings.wallMicros());
    if (earlier == null && !exclusive.isActive()) {
      in.session().block(BlockedReason.RUNNING, 0, NOBODY);
      exclusive.begin();
    }
    schedule();
  }

  /** The command belongs to a transaction, of which the commands from {@code next} on follow. */
  void thenQueue(Command exec, Arguments words, List<Transaction.Queued> queue, int next) {
    current.exec = exec;
    current.execWords = words.retain();
    current.queue = queue;
    current.next = next;
  }

  /** The client for which the command waits has spoken, or is gone. */
  void goOnWaiting() {
    Session session = current.session;
    if (!session.isClosing()) {
      session.block(BlockedReason.RUNNING, 0, NOBODY);
    }
    schedule();
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      timers.schedule(0, this::turn);
    }
  }

  private void turn() {
    scheduled = false;
    Suspended suspended = current;
    surroundings.enter(suspended.session, suspended.wallMicros, suspended.expiryMode);
    call.resume(suspended.session, suspended.words, suspended.command, suspended.origin);
    boolean[] ended = {true}; // also by a failure
    suspended.nanos +=
        call.dispatcher().runQuietly(call, (CommandContext in) -> ended[0] = step(suspended.work));
    boolean failed = !ended[0] && suspended.session.hasFailed();
    if (failed) {
      suspended.work.abandon();
    }
    if (!ended[0] && !failed) {
      surroundings.rest();
      if (suspended.work.isWaiting()) {
        suspended.session.unblock();
        suspended.session.flush();
      } else {
        schedule();
      }
      return;
    }
    current = null;
    call.sink().servedBlocked(call, suspended.nanos);
    if (suspended.queue == null || finishQueue(suspended)) {
      finish(suspended.session);
    }
  }

  private boolean step(Work work) {
    try {
      return work.step(call);
    } catch (RuntimeException | OutOfMemoryError failure) {
      work.fail(call, failure);
      throw failure;
    }
  }

  /** Runs the rest of the transaction; false when it, too, goes on later. */
  private boolean finishQueue(Suspended suspended) {
    call.resume(suspended.session, suspended.execWords, suspended.exec, suspended.origin);
    if (!call.runQueue(suspended.queue, suspended.next)) {
      surroundings.rest();
      return false;
    }
    suspended.session.endTransaction();
    call.sink().servedBlocked(call, suspended.nanos);
    return true;
  }

  private void finish(Session session) {
    exclusive.end();
    session.unblock();
    session.flush();
    surroundings.leave();
  }
}
