package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.LongCommands;
import io.vigil.core.command.data.Recipients;
import io.vigil.core.env.Clock;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Origin;
import io.vigil.lua.LuaFunction;
import io.vigil.lua.LuaRun;
import io.vigil.lua.LuaTable;
import io.vigil.lua.StackLevel;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** One run of a script or function, from its first instruction to its reply. */
final class ScriptRun implements LongCommands.Work {
  /** Steps between two looks at the clock. */
  private static final int STEPS = 2000;

  private static final String NOT_ENOUGH_MEMORY = "ERR not enough memory";

  static final String WRITES_KEPT = "Its earlier writes were kept.";

  /** Errors that never end a script of Redis after its first write. Lua's have no codes. */
  private static final List<String> LIMIT_ERRORS =
      List.of(MemoryBudget.OOM, "not enough memory", "pattern too complex");

  /** Looks at the clock in one turn: a bound of steps, whatever the clock says. */
  private static final int MOST_ROUNDS = 500;

  /** After this the loop gets its turn. */
  private static final long TURN_NANOS = 10_000_000;

  /**
   * What is run, and how.
   *
   * @param name what errors call it: the digest of a script, the name of a function
   * @param eval true for a script, false for a function
   * @param readOnly whether it may only read
   */
  record Subject(String name, boolean eval, ScriptFlag.Set flags, boolean readOnly) {}

  private final Scripting scripting;
  private final ScriptMachine machine;
  private final Subject subject;
  private final DataInvocation invocation;
  private final Session caller;
  private final Command command;
  private final Arguments commandWords;
  private final Origin origin;
  private final boolean outOfMemory;
  private final ScriptSlots slots;
  private final Clock clock;
  private final long startNanos;
  private LuaRun run;
  private DebugSession debug;
  private int protocol = 2;
  private Recipients recipients = Recipients.ALL;
  private boolean written;
  private boolean changed;
  private boolean whole;
  private boolean over;

  /** What has been written of a long reply; null before that. */
  private OutputBuffer longReply;

  /** The error with which it ends at its next turn; null while nobody wants that. */
  private String killedWith;

  /** True while a shutdown would rather discard this run than keep a part of it. */
  boolean awaitsDiscard;

  ScriptRun(
      Scripting scripting,
      ScriptMachine machine,
      Subject subject,
      DataInvocation invocation,
      boolean outOfMemory,
      ScriptSlots slots,
      Clock clock) {
    this.scripting = scripting;
    this.machine = machine;
    this.subject = subject;
    this.invocation = invocation;
    this.caller = invocation.session();
    this.command = invocation.command();
    // Only a client that is told of changes needs them later, when the burst they lie in may be
    // gone.
    this.commandWords = caller.cacheMode() == null ? null : invocation.arguments().retain();
    this.origin = invocation.origin().mustObey() ? invocation.origin() : Origin.SCRIPT;
    this.outOfMemory = outOfMemory;
    this.slots = slots;
    this.clock = clock;
    this.startNanos = clock.monotonicNanos();
  }

  /** Begins; nothing runs before {@link #step}. */
  void start(LuaFunction function, Object... arguments) {
    machine.run(this);
    run = machine.lua().start(function, arguments);
  }

  /** It runs under the debugger. */
  void debug(DebugSession session) {
    debug = session;
  }

  /** The session with the debugger; null for nearly all. */
  DebugSession debug() {
    return debug;
  }

  /** Whether the debugger lets it stand at a line. */
  boolean isPaused() {
    return run.state() == LuaRun.State.PAUSED;
  }

  /** The functions that are being called. */
  List<StackLevel> stack() {
    return run.stack();
  }

  // ---- what its calls ask

  Session caller() {
    return caller;
  }

  /** The command that runs the script. */
  Command command() {
    return command;
  }

  /** Its words; null when the client asked for no word of changes as it began. */
  Arguments commandWords() {
    return commandWords;
  }

  Origin origin() {
    return origin;
  }

  boolean mustObey() {
    return origin.mustObey();
  }

  boolean isReadOnly() {
    return subject.readOnly;
  }

  /** True when there was no memory left as it began, and it did not say that it needs none. */
  boolean isOutOfMemory() {
    return outOfMemory && !(subject.flags.declared() && subject.flags.has(ScriptFlag.ALLOW_OOM));
  }

  /** What it may reach at a node of a cluster. */
  ScriptSlots slots() {
    return slots;
  }

  boolean hasWritten() {
    return written;
  }

  /** It calls a command that writes. */
  void writes() {
    written = true;
  }

  /** Its call has made changes. */
  void changed(long changes) {
    changed |= changes > 0;
    invocation.changedThrough(changes);
  }

  /** True if it, or the transaction around it, has changed data. */
  boolean hasUnitChanged() {
    return invocation.hasUnitChanged();
  }

  void protocol(int version) {
    protocol = version;
    scripting.calls().protocol(version);
  }

  Recipients recipients() {
    return recipients;
  }

  void recipients(Recipients value) {
    recipients = value;
  }

  // ---- what others ask of it

  String name() {
    return subject.name;
  }

  /** The words of the command that runs it, once it takes long. */
  Arguments words() {
    return invocation.longCommandWords();
  }

  boolean isEval() {
    return subject.eval;
  }

  long elapsedMs() {
    return (clock.monotonicNanos() - startNanos) / 1_000_000;
  }

  /** It ends at its next turn, with an error that begins with {@code error}. */
  void kill(String error) {
    killedWith = error;
  }

  /** True if stopping it leaves no part of it, or of a transaction, in the real data. */
  boolean mayBeCutShort() {
    return (debug != null && debug.isOnCopy()) || (!written && !caller.inTransaction());
  }

  // ---- its turns

  @Override
  public boolean step(DataInvocation in) {
    long endNanos = clock.monotonicNanos() + TURN_NANOS;
    int left = MOST_ROUNDS;
    do {
      if (killedWith != null) {
        giveUp(in.reply(), killedWith);
        return true;
      }
      LuaRun.State state;
      try {
        state = run.isOver() ? run.state() : run.advance(STEPS);
      } catch (OutOfMemoryError ignored) {
        // What the commands it called have done is whole; one that was cut off has ended the node.
        giveUp(in.reply(), NOT_ENOUGH_MEMORY);
        return true;
      }
      if (state == LuaRun.State.PAUSED) {
        return false;
      }
      whole = state != LuaRun.State.INTERRUPTED;
      if (whole && awaitsDiscard && hasFailedHalfway()) {
        return false;
      }
      if (whole && reply(in.reply())) {
        end();
        return true;
      }
    } while (--left > 0 && clock.monotonicNanos() < endNanos);
    if (debug == null) {
      scripting.stillRuns(this);
    }
    return false;
  }

  @Override
  public boolean isWhole() {
    return whole;
  }

  @Override
  public void abandon() {
    if (run != null) {
      run.abandon();
    }
    end();
  }

  private void end() {
    if (over) {
      return; // It failed as it ended, and is given up.
    }
    over = true;
    machine.results().end();
    machine.run(null);
    scripting.ended(this);
    invocation.endUnit();
    if (debug != null) {
      debug.ended();
    }
  }

  /** Ends it with an error that tells where it stood. */
  void giveUp(ReplyWriter reply, String error) {
    String position = run.position();
    run.abandon();
    endDebugging(reply);
    reply.error(reportKeptWrites(error + suffix(position)));
    end();
  }

  private void endDebugging(ReplyWriter reply) {
    if (debug != null) {
      debug.ends(reply);
    }
  }

  /** Answers, or goes on with that; true once it is done. */
  private boolean reply(ReplyWriter reply) {
    if (run.state() != LuaRun.State.FINISHED) {
      endDebugging(reply);
      failure(reply, run.error());
      return true;
    }
    Object[] results = run.results();
    Object result = results.length == 0 ? null : results[0];
    if (!ResultWriting.isBrief(result)) {
      return replyInSteps(result, reply);
    }
    endDebugging(reply);
    machine.results().begin(result, reply, protocol);
    return machine.results().goOn(reply, Integer.MAX_VALUE);
  }

  /**
   * A long reply is put together apart and sent as a whole, so that nothing that others send to the
   * client stands inside of it, and a script that is killed meanwhile still answers.
   */
  private boolean replyInSteps(Object result, ReplyWriter reply) {
    OutputBuffer output = reply.output();
    boolean begins = longReply == null;
    if (begins) {
      longReply = new OutputBuffer();
      longReply.bound(caller.output());
    }
    reply.output(longReply);
    boolean ended;
    try {
      if (begins) {
        machine.results().begin(result, reply, protocol);
      }
      ended = machine.results().goOn(reply, STEPS);
    } finally {
      reply.output(output);
    }
    if (ended) {
      endDebugging(reply);
      longReply.moveTo(output);
    }
    return ended;
  }

  private boolean hasFailedHalfway() {
    return run.state() != LuaRun.State.FINISHED && endsHalfway(textOf(run.error()));
  }

  private boolean endsHalfway(String error) {
    return changed && LIMIT_ERRORS.stream().anyMatch(error::contains);
  }

  private String textOf(LuaError error) {
    if (!(error.value() instanceof LuaTable table)) {
      return "ERR " + plain(error);
    }
    Object message = table.get(machine.lua().name("err"));
    boolean isText = message instanceof LuaString || message instanceof Double;
    return isText ? plain(new LuaError(message)) : "ERR unknown error";
  }

  private void failure(ReplyWriter reply, LuaError error) {
    boolean counted =
        error.value() instanceof LuaTable table
            && table.get(machine.lua().name(ErrorTexts.COUNTED)) == Boolean.TRUE;
    String line = reportKeptWrites(textOf(error) + suffix(run.errorPosition()));
    if (counted) {
      reply.errorCountedBefore(line);
    } else {
      reply.error(line);
    }
  }

  /** Extends the error of a limit, after which a client would expect that nothing has changed. */
  private String reportKeptWrites(String error) {
    if (!endsHalfway(error)) {
      return error;
    }
    scripting.warnOfPartialRun(this);
    return error + " " + WRITES_KEPT;
  }

  private static String plain(LuaError error) {
    return switch (error.value()) {
      case LuaString text ->
          Ascii.untilNul(new String(text.sharedBytes(), StandardCharsets.ISO_8859_1));
      case Double number -> error.getMessage();
      case Boolean truth -> truth.toString();
      case null -> "nil";
      default -> "(error object)";
    };
  }

  /** Where it happened, in the words of Redis; {@code position} is {@code chunk:line: } or "". */
  private String suffix(String position) {
    if (position == null || position.isEmpty()) {
      return "";
    }
    String place = position.substring(0, position.length() - 2);
    return " script: " + subject.name + ", on @" + place + ".";
  }
}
