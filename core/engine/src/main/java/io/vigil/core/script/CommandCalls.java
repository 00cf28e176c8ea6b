package io.vigil.core.script;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.AclLog;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Denial;
import io.vigil.core.spec.Obstacle;
import io.vigil.core.spec.Origin;
import io.vigil.core.tracking.Tracking;

/**
 * Runs the commands that scripts call: each is judged by what the script may do, then run like any
 * other, in a session of its own that keeps the reply.
 *
 * <p>Once a script has written, only a lack of heap still refuses its further writes.
 */
final class CommandCalls {
  private static final long WRITES = CommandFlag.WRITE.mask() | CommandFlag.MAY_REPLICATE.mask();
  private static final long EXTRA_DATA_BYTES = 64 * 1024;

  /** An effect is kept until the script ends, then copied for replicas and the AOF. */
  private static final int COPIES_PER_EFFECT = 3;

  private final DataInvocation invocation;
  private final CommandTable table;
  private final ScriptConditions conditions;
  private final Sessions sessions;
  private final AccessControl access;
  private final Tracking tracking;
  private final NoConnection connection = new NoConnection();
  private Session session;
  private long errorsBefore;
  private long durationNanos;
  private boolean open;

  CommandCalls(
      DataInvocation invocation,
      CommandTable table,
      Sessions sessions,
      ScriptConditions conditions,
      AccessControl access,
      Tracking tracking) {
    this.tracking = tracking;
    this.invocation = invocation;
    this.table = table;
    this.sessions = sessions;
    this.conditions = conditions;
    this.access = access;
  }

  /** A script begins: its calls run in the database of its client, in RESP2 until it asks. */
  void begin(ScriptRun run) {
    if (session == null || session.hasFailed()) {
      session = sessions.detached(connection);
    }
    session.authenticated(run.caller().identity());
    session.database(run.caller().database());
    session.protocol(2);
    session.readOnly(run.caller().isReadOnly());
    session.asking(run.caller().isAsking());
    // A reply that finds no room is no reason to stop: it overflows.
    output().bound(() -> sessions.budget().availableBytes() / 2);
  }

  /** The script has ended. Of a call that was cut off a part of the reply may be left. */
  void end() {
    output().clear();
    output().bound(null);
  }

  /** Whether scripts may call commands that are not for scripts: for tests of replies. */
  void open(boolean value) {
    open = value;
  }

  void protocol(int version) {
    session.protocol(version);
  }

  /** Where the reply of the last call is. */
  OutputBuffer output() {
    return connection.output();
  }

  /** How long the last command took. */
  long durationNanos() {
    return durationNanos;
  }

  /** True when the last call was answered with an error. */
  boolean hasFailed() {
    return session.reply().errors() > errorsBefore
        && output().headArray()[output().headOffset()] == '-';
  }

  /** The command that words name, or null. */
  Command find(Arguments words) {
    return table.find(words, 0);
  }

  boolean isPermitted(ScriptRun run, Arguments words) {
    return run.caller().identity().check(find(words), words, 0, session.database()) == null;
  }

  /** Runs a command; null when it ran, else why it was refused, or has no reply. */
  String call(ScriptRun run, Arguments words) {
    Command command = find(words);
    String refusal = judge(run, command, words);
    if (refusal != null) {
      if (command != null) {
        invocation.countRefused(command);
      }
      session.reply().countError(refusal);
      return refusal;
    }
    if (command.spec().has(CommandFlag.WRITE)) {
      run.writes();
    }
    errorsBefore = session.reply().errors();
    durationNanos =
        invocation.runForScript(
            session, run.caller(), words, command, run.origin(), run.recipients());
    run.changed(invocation.dirtyCount());
    if (tracking.concerns(run.caller(), command.spec().flags())) {
      tracking.remember(run.caller(), command, words);
      if (invocation.redisVersion().tracksDeclaredKeys()) {
        tracking.remember(run.caller(), run.command(), run.commandWords());
      }
    }
    if (session.hasFailed()) {
      throw new IllegalStateException("a call of the script failed: " + session.failure());
    }
    if (output().isOverflown()) {
      output().reopen();
      return "ERR not enough memory for the reply";
    }
    return null;
  }

  private String judge(ScriptRun run, Command command, Arguments words) {
    if (command == null) {
      return "ERR Unknown Redis command called from script";
    }
    if (!command.acceptsCount(words.count())) {
      return "ERR Wrong number of args calling Redis command from script";
    }
    if (run.origin() == Origin.LOADING) {
      return null;
    }
    CommandSpec spec = command.spec();
    long flags = spec.flagsOf(words);
    if (spec.has(CommandFlag.NOSCRIPT) && !open) {
      return "ERR This Redis command is not allowed from script";
    }
    if (!spec.has(CommandFlag.STALE) && conditions.isStale()) {
      return "ERR Can not execute the command on a stale replica";
    }
    if (!run.mustObey()) {
      if (conditions.awaitsFirstSync() && spec.has(CommandFlag.READONLY)) {
        return ScriptConditions.NEVER_SYNCED;
      }
      Denial denial =
          access.judge(run.caller(), session.database(), command, words, AclLog.Context.SCRIPT);
      if (denial != null) {
        return denial.errorInScript(
            command, run.caller().identity(), sessions.settings().redisVersion());
      }
    }
    if ((flags & WRITES) != 0) {
      String refusal = judgeWrite(run, flags);
      if (refusal != null) {
        return refusal;
      }
      if (!run.mustObey()
          && COPIES_PER_EFFECT * words.totalBytes()
                  + conditions.entryBytes(command, words, session.database())
              > sessions.budget().freeBytes() - sessions.budget().floorBytes() / 2) {
        return sessions.budget().refusal();
      }
    }
    String refusal = CommandSpec.has(flags, CommandFlag.DENYOOM) ? judgeMemory(run, words) : null;
    return refusal == null ? run.slots().refusal(session, command, words) : refusal;
  }

  private String judgeWrite(ScriptRun run, long flags) {
    if (run.isReadOnly()) {
      return "ERR Write commands are not allowed from read-only scripts.";
    }
    if (!CommandSpec.has(flags, CommandFlag.WRITE) || run.hasWritten()) {
      return null;
    }
    Obstacle first = Obstacle.Check.SCRIPT.first(conditions.obstacles(), run.mustObey());
    return first == null ? null : conditions.obstacles().error(first);
  }

  private String judgeMemory(ScriptRun run, Arguments words) {
    if (run.mustObey()) {
      return null;
    }
    boolean full =
        !invocation.hasRoom(
            invocation.database(session.database()), EXTRA_DATA_BYTES + words.totalBytes());
    return full || (run.isOutOfMemory() && !run.hasWritten()) ? MemoryBudget.OOM : null;
  }
}
