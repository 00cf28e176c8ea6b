package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.RedisVersion.Message;
import io.vigil.core.base.Sha1;
import io.vigil.core.command.data.Recipients;
import io.vigil.core.env.Log;
import io.vigil.lua.Call;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaTable;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import io.vigil.lua.value.NumberText;
import io.vigil.lua.value.Numerics;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The table {@code redis} of a machine. */
final class RedisLibrary {
  /** Where {@code redis.set_repl} sends effects. */
  private static final int TO_FILE = 1;

  private static final int TO_REPLICAS = 2;
  private static final int TO_ALL = TO_FILE | TO_REPLICAS;

  /** Time of a command that counts as a step of the script: 2,000 are two milliseconds. */
  private static final int NANOS_PER_STEP = 1000;

  /** How often a message is copied on its way into the log. */
  private static final int LOG_COPIES = 4;

  private final ScriptMachine machine;
  private final LuaEngine lua;
  private final ReplyReading replies;
  private final CommandCalls calls;
  private final Log log;
  private final Arguments words = new Arguments();

  RedisLibrary(ScriptMachine machine, CommandCalls calls, Log log) {
    this.machine = machine;
    this.lua = machine.lua();
    this.replies = machine.replies();
    this.calls = calls;
    this.log = log;
  }

  /** What scripts and functions have in common. */
  LuaTable open() {
    LuaTable redis = lua.newTable(0, 32);
    lua.register(redis, "call", call -> command(call, true));
    lua.register(redis, "pcall", call -> command(call, false));
    openLog(redis);
    lua.register(redis, "setresp", this::setProtocol);
    lua.register(redis, "sha1hex", this::sha1);
    lua.register(redis, "error_reply", this::errorReply);
    lua.register(redis, "status_reply", this::statusReply);
    lua.register(redis, "set_repl", this::setReplication);
    redis.set(lua.name("REPL_NONE"), 0.0);
    redis.set(lua.name("REPL_AOF"), (double) TO_FILE);
    redis.set(lua.name("REPL_SLAVE"), (double) TO_REPLICAS);
    redis.set(lua.name("REPL_REPLICA"), (double) TO_REPLICAS);
    redis.set(lua.name("REPL_ALL"), (double) TO_ALL);
    lua.register(redis, "acl_check_cmd", this::checkPermission);
    return redis;
  }

  /** What scripts have and functions have not. */
  void openForScripts(LuaTable redis) {
    lua.register(redis, "breakpoint", this::breakpoint);
    lua.register(redis, "debug", this::debug);
    lua.register(redis, "replicate_commands", call -> call.one(true));
  }

  /** What may be used while a library is loaded, too. */
  void openLog(LuaTable redis) {
    lua.register(redis, "log", this::log);
    for (Log.Level level : Log.Level.values()) {
      redis.set(lua.name("LOG_" + level.name()), (double) level.ordinal());
    }
    machine.exposeVersion(redis);
  }

  /** An error as it is thrown: a table. */
  LuaError error(String text) {
    return new LuaError((Object) replies.error("ERR " + text));
  }

  private ScriptRun requireRun(String function) {
    ScriptRun run = machine.run();
    if (run == null) {
      throw error("redis." + function + " can only be called inside a script invocation");
    }
    return run;
  }

  // ---- commands

  private int command(Call call, boolean throwing) {
    ScriptRun run = requireRun("call/pcall");
    DebugSession debug = run.debug();
    String problem = takeWords(call);
    if (problem != null) {
      if (debug != null) {
        debug.refused(problem);
      }
      return fail(call, replies.error("ERR " + problem), throwing);
    }
    if (debug != null) {
      debug.called(words);
    }
    String refusal = calls.call(run, words);
    if (refusal != null) {
      if (debug != null) {
        debug.refused(refusal);
      }
      return fail(call, replies.counted(replies.error(refusal)), throwing);
    }
    if (debug != null) {
      debug.answered(calls.output());
    }
    call.spend(calls.durationNanos() / NANOS_PER_STEP);
    boolean failed = calls.hasFailed();
    Object reply = replies.take(calls.output());
    return failed ? fail(call, (LuaTable) reply, throwing) : call.one(reply);
  }

  private static int fail(Call call, LuaTable error, boolean throwing) {
    if (throwing) {
      throw new LuaError((Object) error);
    }
    return call.one((Object) error);
  }

  /** Makes words of the arguments of a call; what is wrong with them, or null. */
  private String takeWords(Call call) {
    words.clear();
    int count = call.argumentCount();
    if (count == 0) {
      return "Please specify at least one argument for this redis lib call";
    }
    for (int i = 1; i <= count; i++) {
      byte[] word;
      switch (call.argument(i)) {
        case LuaString text -> word = text.sharedBytes();
        case Double number -> word = numberWord(number);
        case null, default -> {
          return "Lua redis lib command arguments must be strings or integers";
        }
      }
      words.add(word, 0, word.length);
    }
    return null;
  }

  private byte[] numberWord(double number) {
    if (number == (long) number && Math.abs(number) < 1e17 && number != 0) {
      return Numbers.longBytes((long) number);
    }
    if (machine.version().hasOneDoubleFormat()) {
      return Ascii.bytes(number == 0 ? "0" : machine.version().doubleText(number));
    }
    return NumberText.general(number, 17).getBytes(StandardCharsets.ISO_8859_1);
  }

  private int checkPermission(Call call) {
    ScriptRun run = requireRun("acl_check_cmd");
    String problem = takeWords(call);
    if (problem != null) {
      throw error(problem);
    }
    if (calls.find(words) == null) {
      throw error("Invalid command passed to redis.acl_check_cmd()");
    }
    if (machine.version().validatesStrictly() && !calls.find(words).acceptsCount(words.count())) {
      throw error("Wrong number of args for redis.acl_check_cmd()");
    }
    return call.one(calls.isPermitted(run, words));
  }

  // ---- replies

  private int errorReply(Call call) {
    if (call.argumentCount() != 1 || !(call.argument(1) instanceof LuaString text)) {
      return call.one((Object) replies.error("ERR wrong number or type of arguments"));
    }
    String message = Ascii.untilNul(new String(text.sharedBytes(), StandardCharsets.ISO_8859_1));
    String plain = message.startsWith("-") ? message.substring(1) : message;
    return call.one((Object) replies.error(ErrorTexts.ofReply(plain)));
  }

  private int statusReply(Call call) {
    if (call.argumentCount() != 1 || !(call.argument(1) instanceof LuaString text)) {
      return call.one((Object) replies.error("ERR wrong number or type of arguments"));
    }
    return call.one((Object) replies.field(lua.name("ok"), text));
  }

  private int sha1(Call call) {
    if (call.argumentCount() != 1) {
      throw error("wrong number of arguments");
    }
    Object value = call.argument(1);
    boolean isText = value instanceof LuaString || value instanceof Double;
    LuaString text = isText ? call.checkString(1) : LuaString.EMPTY;
    call.spendOnBytes(text.length() * 4L);
    byte[] digest = Sha1.of(text.sharedBytes(), 0, text.length());
    return call.one(HexFormat.of().formatHex(digest).getBytes(StandardCharsets.ISO_8859_1));
  }

  // ---- settings of the run

  private static long number(Call call, int index) {
    Object value = call.argument(index);
    if (value instanceof Double number) {
      return Numerics.toLong(number);
    }
    boolean isText = value instanceof LuaString;
    Double number = isText ? NumberText.parse((LuaString) value) : null;
    return number == null ? 0 : Numerics.toLong(number);
  }

  private int setProtocol(Call call) {
    ScriptRun run = requireRun("setresp");
    if (call.argumentCount() != 1) {
      throw error("redis.setresp() requires one argument.");
    }
    long version = number(call, 1);
    if (version != 2 && version != 3) {
      throw error("RESP version must be 2 or 3.");
    }
    run.protocol((int) version);
    return 0;
  }

  private int setReplication(Call call) {
    ScriptRun run = requireRun("set_repl");
    if (call.argumentCount() != 1) {
      throw error(Message.LUA_SET_REPL.in(machine.version()));
    }
    long targets = number(call, 1);
    if ((targets & ~TO_ALL) != 0) {
      throw error("Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    }
    run.recipients(Recipients.of((targets & TO_FILE) != 0, (targets & TO_REPLICAS) != 0));
    return 0;
  }

  // ---- the debugger

  private DebugSession debugSession() {
    return machine.run() == null ? null : machine.run().debug();
  }

  private int breakpoint(Call call) {
    DebugSession session = debugSession();
    if (session != null) {
      session.breakpoint();
    }
    return call.one(session != null);
  }

  private int debug(Call call) {
    DebugSession session = debugSession();
    if (session != null) {
      Object[] values = new Object[call.argumentCount()];
      for (int i = 0; i < values.length; i++) {
        values[i] = call.argument(i + 1);
      }
      session.show(values);
    }
    return 0;
  }

  // ---- the log

  private int log(Call call) {
    if (call.argumentCount() < 2) {
      throw error("redis.log() requires two arguments or more.");
    }
    Object first = call.argument(1);
    boolean isNumber =
        first instanceof Double
            || (first instanceof LuaString text && NumberText.parse(text) != null);
    if (!isNumber) {
      throw error("First argument must be a number (log level).");
    }
    long level = number(call, 1);
    Log.Level[] levels = Log.Level.values();
    if (level < 0 || level >= levels.length) {
      throw error(Message.LUA_LOG_LEVEL.in(machine.version()));
    }
    if (log.isEnabled(levels[(int) level])) {
      log.log(levels[(int) level], message(call));
    }
    return 0;
  }

  private static String message(Call call) {
    StringBuilder message = new StringBuilder();
    for (int i = 2; i <= call.argumentCount(); i++) {
      Object value = call.argument(i);
      if (value instanceof LuaString || value instanceof Double) {
        call.reserveMemory(LOG_COPIES * (call.checkString(i).length() + 1L));
        message.append(i > 2 ? " " : "").append(call.checkString(i));
      }
    }
    return message.toString();
  }
}
