package io.vigil.core.spec;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.Phrase;
import java.util.List;

/**
 * From words to a handler's body:
 *
 * <pre>
 *   lookup -> arity -> guards, in order -> queue inside MULTI -> handler -> hooks
 *                |        |
 *                +--------+--> refused: counted, a transaction fails with it
 * </pre>
 *
 * <p>The path of a command that passes allocates nothing. Monotonic time is read once per command:
 * where one ends the next one begins.
 */
public final class Dispatcher {
  private static final int PREVIEW_BYTES = 128;

  private final CommandTable table;
  private final CommandClock clock;
  private final AfterCommand[] hooks;
  private final RejectedCounter rejected;
  private long boundaryNanos;

  /** Counts a command that was refused before it ran. */
  @FunctionalInterface
  public interface RejectedCounter {
    void rejected(Command command);
  }

  public Dispatcher(
      CommandTable table, CommandClock clock, List<AfterCommand> hooks, RejectedCounter rejected) {
    this.table = table;
    this.clock = clock;
    this.hooks = hooks.toArray(AfterCommand[]::new);
    this.rejected = rejected;
  }

  /** Says that commands follow now: the first one's time starts here. */
  public void beginBurst() {
    boundaryNanos = clock.monotonicNanos();
    table.guard().beginBurst();
  }

  /** Monotonic time of the last command boundary. */
  public long boundaryNanos() {
    return boundaryNanos;
  }

  /** Judges and runs, or queues, the command in {@code context}. The caller has set the clock. */
  public void dispatch(CommandContext context) {
    Command command = table.find(context.arguments(), 0);
    context.command(command);
    Refusal refusal = command == null ? unknown(context) : judge(context, command);
    if (refusal != null) {
      refuse(context, command, refusal);
    } else if (context.inTransaction() && !command.spec().has(CommandFlag.NOT_QUEUED)) {
      context.enqueue();
    } else {
      call(context);
    }
  }

  private Refusal judge(CommandContext context, Command command) {
    if (!command.acceptsCount(context.arguments().count())) {
      return wrongCount(command);
    }
    if (context.origin() == Origin.LOADING) {
      // What a file says was judged when it first ran.
      return null;
    }
    CommandSpec spec = command.spec();
    long flags = spec.flagsOf(context.arguments());
    if (spec.has(CommandFlag.RUNS_QUEUE)) {
      flags = context.withQueuedFlags(flags);
    }
    return table.guard().check(context, flags);
  }

  private void refuse(CommandContext context, Command command, Refusal refusal) {
    switch (refusal.kind()) {
      case POSTPONE -> context.postpone();
      case DELAY -> context.delay();
      case AWAIT_DATA -> context.awaitData();
      case HOLD -> context.hold();
      case AFTER_INPUT -> context.runAfterInput();
      case DROP -> context.drop(refusal.text());
      case ERROR, ELSEWHERE -> {
        context.failTransaction();
        if (command != null) {
          rejected.rejected(command);
        }
        if (command != null && command.spec().has(CommandFlag.RUNS_QUEUE)) {
          context.abortTransaction(textOfExec(refusal));
        } else {
          context.replyError(refusal.text());
        }
      }
    }
  }

  /** Clients look for where to go at the beginning. */
  private static String textOfExec(Refusal refusal) {
    String text = refusal.text();
    if (refusal.kind() == Refusal.Kind.ELSEWHERE) {
      return text;
    }
    return "EXECABORT Transaction discarded because of: "
        + (text.startsWith("ERR ") ? text.substring(4) : text);
  }

  /** Why a blocked command that is about to be served must fail instead, or null. */
  public Refusal recheck(CommandContext context) {
    Refusal refusal = table.guard().recheck(context);
    if (refusal != null) {
      rejected.rejected(context.command());
    }
    return refusal;
  }

  /** Counts a command that was refused elsewhere: a script called it. */
  public void countRejected(Command command) {
    rejected.rejected(command);
  }

  /**
   * Runs the handler of {@code context}'s command and the hooks, without asking any guard.
   *
   * @return how long the handler took
   */
  public long call(CommandContext context) {
    long durationNanos = callQuietly(context);
    for (AfterCommand hook : hooks) {
      hook.after(context, durationNanos);
    }
    return durationNanos;
  }

  /**
   * Runs the handler of {@code context}'s command, once more perhaps, without the hooks.
   *
   * @return how long it took
   */
  public long callQuietly(CommandContext context) {
    return runQuietly(context, context.spec().handler());
  }

  /** The same for a part of a command that goes on after other things have run. */
  public long runQuietly(CommandContext context, Handler<CommandContext> body) {
    long startNanos = boundaryNanos;
    context.startsRunning();
    try {
      body.run(context);
    } catch (CommandError error) {
      if (context.recover()) {
        return runQuietly(context, body);
      }
      context.replyError(error.text());
    } catch (RuntimeException failure) {
      context.handlerFailed(failure);
    } catch (OutOfMemoryError shortage) {
      if (context.spec().has(CommandFlag.WRITE)) {
        throw shortage; // nobody knows how far it got with the data
      }
      context.handlerFailed(shortage);
    }
    boundaryNanos = clock.monotonicNanos();
    return boundaryNanos - startNanos;
  }

  private Refusal unknown(CommandContext context) {
    Arguments arguments = context.arguments();
    if (arguments.is(0, "HOST:") || arguments.is(0, "POST")) {
      return new Refusal(Refusal.Kind.DROP, "cross-protocol request");
    }
    Command container = table.findTop(arguments, 0);
    if (container != null) {
      return Refusal.error(
          "ERR unknown subcommand '"
              + preview(arguments, 1, PREVIEW_BYTES)
              + "'. Try "
              + arguments.text(0).toUpperCase(java.util.Locale.ROOT)
              + " HELP.");
    }
    String name = preview(arguments, 0, PREVIEW_BYTES).toUpperCase(java.util.Locale.ROOT);
    if (context.origin() == Origin.CLIENT && BundledModule.leavesOut(name)) {
      return Refusal.error(BundledModule.leftOutError(name));
    }
    StringBuilder text = new StringBuilder(Phrase.UNKNOWN_COMMAND.error(" '"));
    text.append(preview(arguments, 0, PREVIEW_BYTES)).append('\'');
    if (arguments.count() > 1 || !context.redisVersion().hasSpecificErrors()) {
      text.append(", with args beginning with: ");
    }
    int start = text.length();
    for (int i = 1; i < arguments.count(); i++) {
      int used = text.length() - start;
      if (used >= PREVIEW_BYTES) {
        break;
      }
      text.append('\'').append(preview(arguments, i, PREVIEW_BYTES - used)).append("' ");
    }
    return Refusal.error(text.toString());
  }

  /** The first bytes of a word, up to a zero byte, as C prints a string. */
  private static String preview(Arguments arguments, int index, int maximum) {
    int length = Math.min(arguments.length(index), maximum);
    StringBuilder text = new StringBuilder(length);
    for (int i = 0; i < length && arguments.byteAt(index, i) != 0; i++) {
      text.append((char) (arguments.byteAt(index, i) & 0xff));
    }
    return text.toString();
  }

  private static Refusal wrongCount(Command command) {
    return Refusal.error(command.arityError());
  }
}
