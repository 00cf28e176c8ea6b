package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.LongCommands;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Dialog;
import io.vigil.core.session.Session;
import io.vigil.lua.LineWatcher;
import java.nio.charset.StandardCharsets;

/**
 * A script under the debugger: it runs from line to line, and its client says how.
 *
 * <pre>
 *   EVAL --> RUNS --- at a line to stop at --> WAITS: what was gathered goes out, the client may speak
 *             ^                                  | it says step or continue
 *             +----------------------------------+ anything else is answered, and it waits on
 *   the end: a mark, the reply of EVAL, and the connection is closed
 * </pre>
 *
 * <p>It is a long command like any other, but that no turn of the loop is its own while it waits. A
 * script whose client leaves runs to its end; on a copy of the data, where that serves nobody, it
 * is given up.
 */
final class DebugSession implements LongCommands.Work, Dialog, LineWatcher {
  /** What comes next. */
  enum State {
    RUNS,
    WAITS,
    /** The client has asked for the value of some code, which may take long. */
    EVALUATES,
    ABORTS
  }

  /** The mark by which a client knows that the session is over. */
  static final String END = "<endsession>";

  private static final int MOST_WORDS = 10;

  private final DataInvocation invocation;
  private final Session client;
  private final boolean onCopy;
  private final long patienceMs;
  private final Runnable atEnd;
  private final DebugConsole console;
  private DebugCommands commands;
  private ScriptRun run;
  private State state = State.RUNS;
  private Arguments said;

  /** It stops at the next line, and tells of each command on the way. */
  private boolean steps = true;

  private boolean breakpointCalled;
  private boolean tookTooLong;
  private long resumedMs;

  /**
   * A session with the client of {@code invocation}.
   *
   * @param onCopy whether nobody will see what the script does to the data
   * @param patienceMs after which a script that comes to no breakpoint is stopped all the same
   * @param atEnd is run when it is over
   */
  DebugSession(
      DataInvocation invocation, byte[] source, boolean onCopy, long patienceMs, Runnable atEnd) {
    this.invocation = invocation;
    this.client = invocation.session();
    this.onCopy = onCopy;
    this.patienceMs = patienceMs;
    this.atEnd = atEnd;
    this.console = new DebugConsole(source);
  }

  /** Binds the run, of which nothing has happened yet. */
  void begin(ScriptRun value, DebugCommands itsCommands) {
    run = value;
    commands = itsCommands;
    client.input().dialog(this);
  }

  boolean isOnCopy() {
    return onCopy;
  }

  DebugConsole console() {
    return console;
  }

  // ---- lines

  @Override
  public boolean pausesAt(int line) {
    console.currentLine(line);
    boolean wanted = steps || breakpointCalled || console.stopsAt(line);
    return wanted && !client.isClosing(); // nobody would let it go on
  }

  private void stopped() {
    int line = console.currentLine();
    String reason = "step over";
    if (breakpointCalled) {
      reason = "redis.breakpoint() called";
    } else if (console.stopsAt(line)) {
      reason = "break point";
    } else if (tookTooLong) {
      reason = "timeout reached, infinite loop?";
    }
    console.add("* Stopped at " + line + ", stop reason = " + reason);
    console.addSource(line);
    steps = false;
    breakpointCalled = false;
    tookTooLong = false;
  }

  /** {@code redis.breakpoint()}: it stops at the next line. */
  void breakpoint() {
    breakpointCalled = true;
  }

  /** The client wants to see the next line. */
  void stepOn() {
    steps = true;
  }

  // ---- its turns

  @Override
  public boolean step(DataInvocation in) {
    if (state == State.WAITS) {
      state = State.RUNS; // whatever becomes of the client meanwhile
      state = next();
      resumedMs = run.elapsedMs();
    }
    if (state == State.EVALUATES && commands.evaluate()) {
      state = client.isClosing() ? next() : State.WAITS;
    }
    if (state == State.WAITS) {
      console.send(in.reply());
      return false;
    }
    return state != State.EVALUATES && runOn(in);
  }

  private State next() {
    if (said == null || client.isClosing()) {
      return onCopy ? State.ABORTS : State.RUNS;
    }
    Arguments words = said;
    said = null;
    return commands.run(words);
  }

  private boolean runOn(DataInvocation in) {
    if (state == State.ABORTS) {
      run.giveUp(in.reply(), "ERR script aborted for user request");
      return true;
    }
    if (run.step(in)) {
      return true;
    }
    if (run.isPaused()) {
      stopped();
      console.send(in.reply());
      state = State.WAITS;
    } else if (run.elapsedMs() - resumedMs > patienceMs && !client.isClosing()) {
      tookTooLong = true;
      steps = true;
    }
    return false;
  }

  @Override
  public boolean isWaiting() {
    return state == State.WAITS;
  }

  @Override
  public void abandon() {
    run.abandon();
  }

  /** The script has ended, and its reply follows. */
  void ends(ReplyWriter reply) {
    console.add(END);
    console.send(reply);
  }

  /** It is over. */
  void ended() {
    atEnd.run();
    invocation.services().env().timers().schedule(0, () -> client.closeAfterReply("debugged"));
  }

  // ---- its client

  @Override
  public void said(Arguments words) {
    if (state == State.WAITS) {
      said = words.retain();
      invocation.goOnWaiting();
    }
  }

  @Override
  public void left() {
    steps = false;
    console.clearBreakpoints();
    if (state == State.WAITS) {
      invocation.goOnWaiting();
    } else if (onCopy) {
      state = State.ABORTS;
    }
  }

  /** {@code redis.debug(...)}. */
  void show(Object... values) {
    StringBuilder line = new StringBuilder("<debug> line " + console.currentLine() + ": ");
    for (int i = 0; i < values.length; i++) {
      line.append(i > 0 ? ", " : "").append(DebugText.ofValue(values[i], console.mostChars()));
    }
    console.addCut(line.toString());
  }

  // ---- the commands that the script calls

  /** The script calls a command, which its client sees while it steps. */
  void called(Arguments words) {
    if (steps) {
      showCall(words);
    }
  }

  /** The call was refused. */
  void refused(String error) {
    if (steps) {
      showRefusal(error);
    }
  }

  /** The call has been answered. */
  void answered(OutputBuffer reply) {
    if (steps) {
      showReply(reply);
    }
  }

  void showCall(Arguments words) {
    StringBuilder line = new StringBuilder("<redis>");
    int shown = Math.min(words.count(), MOST_WORDS);
    for (int i = 0; i < shown; i++) {
      line.append(' ').append(words.text(i));
    }
    if (shown < words.count()) {
      line.append(" ... (").append(words.count() - shown - 1).append(" more)");
    }
    console.add(line.toString());
  }

  void showRefusal(String error) {
    console.add("<error> " + (error.startsWith("ERR ") ? error.substring(4) : error));
  }

  void showReply(OutputBuffer output) {
    byte[] reply = new byte[(int) Math.min(output.pendingBytes(), Integer.MAX_VALUE - 16)];
    output.peek(reply, 0, reply.length);
    if (reply[0] == '-') {
      console.add("<error> " + new String(reply, 0, reply.length - 2, StandardCharsets.ISO_8859_1));
    }
    console.addCut("<reply> " + DebugText.ofReply(reply, console.mostChars()));
  }
}
