package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.config.Settings;
import io.vigil.core.session.Exclusive;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Obstacle;
import io.vigil.core.spec.Origin;
import io.vigil.lua.LineWatcher;
import io.vigil.lua.LuaClosure;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaFunction;
import io.vigil.lua.LuaTable;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Scripts of one node.
 *
 * <pre>
 *   EVAL --> ScriptCache --> ScriptRun ---redis.call---> CommandCalls --> Dispatcher --> handler
 *              |               | takes long: LongCommands            reply bytes |
 *              v               v                                                 v
 *           LuaEngine   ResultWriting --> client       Lua value <-- ReplyReading
 * </pre>
 *
 * <p>A script is one unit: nothing of others runs in between, its effects leave together, and time
 * stands still. It runs on the loop's own stack for some milliseconds; one that takes longer goes
 * on in further turns, so that the loop can answer that it is busy and kill it ({@link
 * io.vigil.core.command.data.LongCommands}).
 */
public final class Scripting {
  static final String BUSY_SCRIPT =
      "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
  static final String BUSY_FUNCTION =
      "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.";

  private static final long DEBUG_PATIENCE_MS = 5000;
  private static final long WARNING_INTERVAL_MS = 1000;

  /** Of what the data may take, scripts get at most a quarter, whatever the configuration says. */
  private static final int LEAST_SHARE_OF_DATA = 4;

  private static final int CACHE_SHARE = 4;
  private static final int COMPILER_BYTES_PER_BYTE = 8;
  private static final long MIB = 1 << 20;

  private static final LuaString USER_SCRIPT = LuaString.of("@user_script");
  private static final long FLAGS_OF_SCRIPT =
      CommandFlag.STALE.mask()
          | CommandFlag.DENYOOM.mask()
          | CommandFlag.WRITE.mask()
          | CommandFlag.MAY_REPLICATE.mask();

  private final Services services;
  private final Settings settings;
  private final ScriptConditions conditions;
  private final CommandCalls calls;
  private final ScriptCache cache = new ScriptCache();
  private LoadedScripts.Watcher watcher;
  private final ScriptErrorCodes errorCodes = new ScriptErrorCodes();
  private final Functions functions;
  private final Debugger debugger;
  private ScriptMachine machine;
  private ScriptRun running;
  // What the budget has been told of EVAL's scripts, and of loaded scripts and libraries.
  private long chargedBytes;
  private long stateBytes;
  private long spareBytes;

  // The values that the libraries hold, and the libraries' size when those were counted.
  private long libraryValueBytes;
  private long countedLibraryBytes;

  private long runLimitBytes;
  private long nextWarningMs = Long.MIN_VALUE;

  /**
   * @param invocation for the commands that scripts call, beside the one of clients
   */
  public Scripting(
      Services services,
      Settings settings,
      DataInvocation invocation,
      ScriptConditions conditions) {
    this.services = services;
    this.settings = settings;
    this.conditions = conditions;
    this.runLimitBytes = memoryLimitBytes();
    this.calls =
        new CommandCalls(
            invocation,
            services.table(),
            services.sessions(),
            conditions,
            services.access(),
            services.tracking());
    this.machine = machineForScripts();
    this.functions =
        new Functions(newMachine(), errorCodes, calls, services.log(), services.env().clock());
    this.debugger = new Debugger(this);
  }

  /** The commands on scripts. */
  public List<CommandSpec> commands(LibraryPayload payload) {
    return commands(this, functions, payload);
  }

  /** For a proxy, which routes these commands and cannot run them. */
  public static List<CommandSpec> declarations() {
    return commands(null, null, null);
  }

  private static List<CommandSpec> commands(
      Scripting scripting, Functions functions, LibraryPayload payload) {
    List<CommandSpec> commands = new ArrayList<>();
    commands.addAll(new EvalCommands(scripting).all());
    commands.add(new ScriptCommand(scripting).script());
    commands.addAll(new FunctionCommands(scripting, functions, payload).all());
    return commands;
  }

  private ScriptMachine machineForScripts() {
    ScriptMachine made = newMachine();
    RedisLibrary library = new RedisLibrary(made, calls, services.log());
    LuaTable redis = library.open();
    library.openForScripts(redis);
    LuaEngine lua = made.lua();
    made.exposeApi(lua.globals(), redis);
    made.refuseMissing(lua.globals());
    ScriptMachine.protect(lua.globals());
    made.protectStrings();
    return made;
  }

  /** A hook of the configuration: scripts and functions have as much memory as it says now. */
  public String limitMemory() {
    runLimitBytes = memoryLimitBytes();
    machine.limitMemory(runLimitBytes);
    functions.machine().limitMemory(runLimitBytes);
    return null;
  }

  private long memoryLimitBytes() {
    return Math.min(
        settings.vigilScriptMemoryBytes.get(),
        services.env().host().dataLimitBytes() / LEAST_SHARE_OF_DATA);
  }

  /** Brings the budget up to date with the script cache and the function libraries. */
  public void recharge() {
    if (countedLibraryBytes != libraryBytes() && running == null) {
      countedLibraryBytes = libraryBytes();
      libraryValueBytes = functionMachineBytes();
    }
    long passing = cache.heapBytes() - cache.keptBytes();
    long state = cache.keptBytes() + libraryHeapBytes();
    // A full sync builds the libraries' values again, beside the present ones.
    long spare = cache.keptConstantBytes() + 2 * libraryValueBytes;
    MemoryBudget budget = services.sessions().budget();
    budget.charge(passing - chargedBytes);
    budget.chargeState(state - stateBytes, spare - spareBytes);
    chargedBytes = passing;
    stateBytes = state;
    spareBytes = spare;
  }

  /** Refuses one more loaded script where the cache has had its share of the budget. */
  void requireRoomForScript(Invocation in) {
    if (!in.origin().mustObey()
        && !in.session().memory().admitsState(cache.keptBytes(), 0, CACHE_SHARE, in.mayBlock())) {
      throw new CommandError(
          services
              .sessions()
              .budget()
              .refusal(
                  "Loaded scripts can take a quarter of it, if the keys leave room. SCRIPT FLUSH"
                      + " removes them."));
    }
  }

  /** Refuses a library that would leave too little of the budget for clients. */
  void requireRoomForLibrary(DataInvocation in, byte[] source) {
    long bytes = (long) COMPILER_BYTES_PER_BYTE * source.length;
    recharge();
    if (in.origin().mustObey()) {
      in.session().memory().makeRoomForState(source.length);
    } else if (!in.session()
        .memory()
        .admitsState(libraryHeapBytes(), bytes, CACHE_SHARE, in.mayBlock())) {
      throw new CommandError(
          in.budget()
              .refusal("The source of all functions can take 1/32 of it, if the keys leave room."));
    }
    in.useBuffer(bytes);
  }

  private long libraryHeapBytes() {
    return COMPILER_BYTES_PER_BYTE * libraryBytes();
  }

  /** A run gets half of the free budget; the rest is for its effects and replies. */
  private void limitRun(ScriptMachine on, boolean mustObey) {
    long share = Math.max(2 * MIB, services.sessions().budget().freeBytes() / 2 / MIB * MIB);
    if (share < runLimitBytes && on != machine) {
      share += libraryHeapBytes();
    }
    on.limitMemory(mustObey ? runLimitBytes : Math.min(runLimitBytes, share));
  }

  private ScriptMachine newMachine() {
    return new ScriptMachine(
        settings::redisVersion,
        memoryLimitBytes(),
        services.env().clock()::monotonicNanos,
        new ScriptTranslation(services.env()));
  }

  /** The functions of the node. */
  public Functions functions() {
    return functions;
  }

  CommandCalls calls() {
    return calls;
  }

  Debugger debugger() {
    return debugger;
  }

  /** Binds what makes copies of the data for SCRIPT DEBUG; once. */
  public void copies(DataCopies copies) {
    debugger.open(services.sessions(), copies);
  }

  /** Scripts may call commands that are not for scripts, or no more. */
  public void openToAllCommands(boolean open) {
    calls.open(open);
  }

  // ---- the cache

  void watch(LoadedScripts.Watcher value) {
    watcher = value;
  }

  ScriptCache cache() {
    return cache;
  }

  /** Compiles a script and puts it into the cache. */
  Script load(Arguments words, int index, boolean keep) {
    MemoryBudget budget = services.sessions().budget();
    long share = (budget.capacityBytes() - stateBytes) / CACHE_SHARE;
    cache.trim(share - words.length(index));
    if (words.length(index)
        > Math.max(MemoryBudget.SMALL_BYTES, budget.freeBytes() / COMPILER_BYTES_PER_BYTE)) {
      throw new CommandError(budget.refusal());
    }
    Script script = add(words.copy(index), keep);
    if (!keep && watcher != null) {
      watcher.cached(script.body());
    }
    return script;
  }

  public ScriptErrorCodes errorCodes() {
    return errorCodes;
  }

  Script add(byte[] body, boolean keep) {
    Script script = compile(body, keep, code -> machine.lua().load(code, USER_SCRIPT));
    errorCodes.scan(body);
    cache.add(script);
    recharge();
    return script;
  }

  private static Script compile(byte[] body, boolean keep, Function<byte[], LuaClosure> compiler) {
    Shebang shebang = Shebang.of(body);
    byte[] code = body;
    if (shebang.length() > 0) {
      // The end of the line stays, so that lines count as in the source.
      code = Arrays.copyOfRange(body, shebang.length(), body.length);
    }
    try {
      String digest = ScriptCache.digest(body, 0, body.length);
      return new Script(digest, body, shebang.flags(), compiler.apply(code), keep);
    } catch (LuaError error) {
      throw new CommandError(
          "ERR Error compiling script (new function): " + Ascii.untilNul(ErrorTexts.text(error)));
    }
  }

  /** Compiles a script so that {@code watcher} is asked at each line; it is not cached. */
  Script loadWatched(byte[] body, LineWatcher watcher) {
    return compile(body, false, code -> machine.lua().loadWatched(code, USER_SCRIPT, watcher));
  }

  /** Forgets all scripts and everything that they have left in their machine. */
  void flush() {
    if (watcher != null) {
      watcher.flushed();
    }
    cache.clear();
    recharge();
    machine = machineForScripts();
  }

  // ---- running

  /** Runs a script for a client; the keys and arguments begin at word {@code first}. */
  void eval(DataInvocation in, Script script, int keys, boolean readOnly) {
    begin(in, machine, new ScriptRun.Subject(script.sha(), true, script.flags(), readOnly))
        .startEval(script.code(), keys);
  }

  /** Runs a script for a client that wants to see it line by line. */
  void debug(DataInvocation in, byte[] body, boolean readOnly, DebugSession session) {
    Script script = loadWatched(body, session);
    begin(in, machine, new ScriptRun.Subject(script.sha(), true, script.flags(), readOnly))
        .startDebug(script.code(), EvalCommands.keyCount(in), session);
  }

  /** How long a script under the debugger may run on without coming to a breakpoint. */
  long debugPatienceMs() {
    long thresholdMs = settings.busyReplyThresholdMs.get();
    return thresholdMs > 0 ? thresholdMs : DEBUG_PATIENCE_MS;
  }

  /** Calls a function for a client. */
  void fcall(DataInvocation in, Library.Function function, int keys, boolean readOnly) {
    ScriptRun.Subject subject =
        new ScriptRun.Subject(function.name(), false, function.flags(), readOnly);
    begin(in, functions.machine(), subject).startFunction(function.code(), keys);
  }

  /** What remains to be done once a run has been allowed. */
  final class Beginning {
    private final DataInvocation in;
    private final ScriptRun run;
    private final ScriptMachine on;

    private Beginning(DataInvocation in, ScriptRun run, ScriptMachine on) {
      this.in = in;
      this.run = run;
      this.on = on;
    }

    void startEval(LuaFunction code, int keys) {
      on.globals(table(3, keys), table(3 + keys, in.count() - 3 - keys));
      go(code);
    }

    void startDebug(LuaFunction code, int keys, DebugSession session) {
      on.globals(table(3, keys), table(3 + keys, in.count() - 3 - keys));
      in.beginUnit();
      running = run;
      calls.begin(run);
      run.start(code);
      run.debug(session);
      session.begin(run, new DebugCommands(session, run, calls, on.lua()));
      in.goOnLater(session);
    }

    void startFunction(LuaFunction code, int keys) {
      go(code, table(3, keys), table(3 + keys, in.count() - 3 - keys));
    }

    private LuaTable table(int first, int count) {
      try {
        LuaEngine lua = on.lua();
        LuaTable table = lua.newTable(count, 0);
        for (int i = 0; i < count; i++) {
          table.set(i + 1, lua.newString(in.arguments().copy(first + i)));
        }
        return table;
      } catch (LuaError full) {
        throw new CommandError("ERR " + ErrorTexts.text(full));
      }
    }

    private void go(LuaFunction code, Object... arguments) {
      in.beginUnit();
      running = run;
      calls.begin(run);
      try {
        run.start(code, arguments);
        boolean ended = run.step(in);
        while (!ended && !in.mayGoOnLater()) {
          ended = run.step(in);
        }
        if (!ended) {
          in.goOnLater(run);
        }
      } catch (RuntimeException | OutOfMemoryError failure) {
        run.fail(in, failure);
        throw failure;
      }
    }
  }

  /** Judges a run by what it says of itself; one in a file was judged when it first ran. */
  Beginning begin(DataInvocation in, ScriptMachine on, ScriptRun.Subject subject) {
    boolean mustObey = in.origin().mustObey();
    boolean outOfMemory = !mustObey && conditions.lackedMemory();
    if (in.origin() != Origin.LOADING) {
      judge(subject, mustObey, outOfMemory);
    }
    limitRun(on, mustObey);
    boolean reads =
        subject.readOnly()
            || (subject.flags().declared() && subject.flags().has(ScriptFlag.NO_WRITES));
    ScriptRun.Subject judged =
        new ScriptRun.Subject(subject.name(), subject.eval(), subject.flags(), reads);
    boolean anySlots =
        !subject.flags().declared() || subject.flags().has(ScriptFlag.ALLOW_CROSS_SLOT);
    ScriptSlots slots = conditions.slotsOf(in, anySlots);
    ScriptRun run = new ScriptRun(this, on, judged, in, outOfMemory, slots, services.env().clock());
    return new Beginning(in, run, on);
  }

  private void judge(ScriptRun.Subject subject, boolean mustObey, boolean outOfMemory) {
    ScriptFlag.Set flags = subject.flags();
    if (!flags.declared()) {
      if (conditions.isStale()) {
        throw new CommandError(
            "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.");
      }
      return;
    }
    if (flags.has(ScriptFlag.NO_CLUSTER) && services.role().isClustered()) {
      throw new CommandError("ERR Can not run script on cluster, 'no-cluster' flag is set.");
    }
    if (conditions.isStale() && !flags.has(ScriptFlag.ALLOW_STALE)) {
      throw new CommandError(
          "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and"
              + " 'allow-stale' flag is not set on the script.");
    }
    if (!flags.has(ScriptFlag.NO_WRITES)) {
      judgeWrites(subject, mustObey);
    }
    if (outOfMemory && !flags.has(ScriptFlag.ALLOW_OOM) && !flags.has(ScriptFlag.NO_WRITES)) {
      throw new CommandError(
          "OOM allow-oom flag is not set on the script, can not run it when used memory >"
              + " 'maxmemory'");
    }
  }

  private void judgeWrites(ScriptRun.Subject subject, boolean mustObey) {
    Obstacle first = Obstacle.Check.SCRIPT.first(conditions.obstacles(), mustObey);
    if (first != null && first.scriptError != null) {
      throw new CommandError(first.scriptError);
    }
    if (subject.readOnly()) {
      throw new CommandError("ERR Can not execute a script with write flag using *_ro command.");
    }
    if (first != null) {
      throw new CommandError(conditions.obstacles().error(first));
    }
  }

  /** The flags by which a command is judged that runs a script with {@code flags}. */
  static long commandFlags(long declared, ScriptFlag.Set flags) {
    if (!flags.declared()) {
      return declared;
    }
    long all = declared & ~FLAGS_OF_SCRIPT;
    if (!flags.has(ScriptFlag.ALLOW_OOM) && !flags.has(ScriptFlag.NO_WRITES)) {
      all |= CommandFlag.DENYOOM.mask();
    }
    if (!flags.has(ScriptFlag.NO_WRITES)) {
      all |= CommandFlag.WRITE.mask();
    }
    return flags.has(ScriptFlag.ALLOW_STALE) ? all | CommandFlag.STALE.mask() : all;
  }

  void ended(ScriptRun run) {
    if (running == run) {
      running = null;
      functions.machine().limitMemory(runLimitBytes); // Loading libraries is not a run.
      calls.end();
    }
  }

  // ---- runs that take long

  /** A turn of a run has ended without its end. */
  void stillRuns(ScriptRun run) {
    // A replica applies no writes meanwhile, and its group may need it for a majority.
    long limitMs = settings.vigilGroupTimeoutMs.get() / 2;
    if (run.caller().isOnReadPort()
        && run.isReadOnly()
        && !services.role().roleName().equals("master")
        && run.elapsedMs() >= limitMs) {
      run.kill(
          "ERR Script killed: a replica's read port allows " + limitMs + " ms. Use the main port.");
    }
    Exclusive exclusive = services.sessions().exclusive();
    long thresholdMs = settings.busyReplyThresholdMs.get();
    boolean slow = thresholdMs > 0 && run.elapsedMs() >= thresholdMs;
    if (slow && exclusive.isActive() && exclusive.busyError() == null) {
      services
          .log()
          .warning(
              "Slow script detected: still in execution after "
                  + run.elapsedMs()
                  + " milliseconds. You can try killing the script using the "
                  + (run.isEval() ? "SCRIPT KILL" : "FUNCTION KILL")
                  + " command. Script name is: "
                  + run.name()
                  + ".");
      exclusive.busy(run.isEval() ? BUSY_SCRIPT : BUSY_FUNCTION);
    }
  }

  /** The process exits. If a script still runs, its client's relay must not send it elsewhere. */
  public void blameRunningScript() {
    if (running != null && running.caller().isRelayed()) {
      running.caller().connection().carrier().signalEnd();
    }
  }

  /** What runs now, or null. */
  ScriptRun running() {
    return running;
  }

  /** SCRIPT KILL, or FUNCTION KILL. Only a user may choose to keep part of a transaction. */
  void kill(boolean eval, Session sender) {
    if (running == null) {
      throw new CommandError("NOTBUSY No scripts in execution right now.");
    }
    if (running.mustObey()) {
      throw new CommandError(
          "UNKILLABLE The busy script was sent by a master instance in the context of replication"
              + " and cannot be killed.");
    }
    if (running.hasWritten() || (sender.isSentinel() && running.hasUnitChanged())) {
      throw new CommandError(
          "UNKILLABLE Sorry the script already executed write commands against the dataset. You can"
              + " either wait the script termination or kill the server in a hard way using the"
              + " SHUTDOWN NOSAVE command.");
    }
    if (eval != running.isEval()) {
      throw new CommandError(eval ? BUSY_FUNCTION : BUSY_SCRIPT);
    }
    running.kill("ERR Script killed by user with SCRIPT KILL...");
    services.log().warning("Lua script killed by user with SCRIPT KILL.");
  }

  /** True while a script or function is between two of its turns. */
  public boolean isRunning() {
    return running != null;
  }

  /**
   * Stops the running script for a shutdown, unless part of it or of its transaction would remain.
   *
   * @return true if it ends at its next turn
   */
  public boolean stop() {
    boolean stops = running.mayBeCutShort();
    if (stops) {
      services
          .log()
          .warning(
              "Script "
                  + running.name()
                  + " is stopped by the shutdown after "
                  + running.elapsedMs()
                  + " milliseconds.");
      running.kill("ERR Script stopped by the shutdown of the server.");
    }
    if (running.isPaused()) {
      // Without its client, a script in the debugger runs on.
      running.caller().close("shutdown");
    }
    return stops;
  }

  /** While {@code wanted}, a script that has written and fails at a limit does not end. */
  public void awaitDiscard(boolean wanted) {
    if (running != null) {
      running.awaitsDiscard = wanted;
    }
  }

  /** Logs that one of this node's limits has ended a script after it had written. */
  void warnOfPartialRun(ScriptRun run) {
    long nowMs = services.clock().monotonicMs();
    if (nowMs >= nextWarningMs) {
      nextWarningMs = nowMs + WARNING_INTERVAL_MS;
      services
          .log()
          .warning("Script " + run.name() + " has failed at a limit. " + ScriptRun.WRITES_KEPT);
    }
  }

  // ---- what it needs

  /** Bytes that the machine of scripts needs, the code of cached ones included. */
  public long machineBytes() {
    return machine.lua().usedBytes() + cache.codeBytes();
  }

  /** Bytes that the cache needs. */
  public long cacheBytes() {
    return cache.bytes();
  }

  /** Scripts evicted from the cache since {@link #resetStats}. */
  public long evictedScripts() {
    return cache.evictions();
  }

  public void resetStats() {
    cache.resetEvictions();
  }

  /** Scripts in the cache. */
  public int cachedScripts() {
    return cache.size();
  }

  /** Bytes that the machine of functions needs, their code included. */
  public long functionMachineBytes() {
    return functions.machine().lua().usedBytes();
  }

  /** Bytes of the sources of libraries. */
  public long libraryBytes() {
    return functions.current().bytes();
  }

  public int functionCount() {
    return functions.current().functionCount();
  }

  public int libraryCount() {
    return functions.current().libraryCount();
  }
}
