package io.vigil.core.script;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.base.Version;
import io.vigil.lua.Background;
import io.vigil.lua.Call;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaTable;
import io.vigil.lua.lib.Libraries;
import io.vigil.lua.value.LuaString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A Lua machine as scripts find it: the libraries and {@code redis}, and no way to change what
 * other scripts will see.
 *
 * <p>Every table that can be reached from the globals is read-only, and who reads a global variable
 * that is not there gets an error. The host alone sets {@code KEYS} and {@code ARGV}.
 */
final class ScriptMachine {
  private final LuaEngine lua;
  private long limitBytes;
  private final ReplyReading replies;
  private final ResultWriting results;
  private final LuaString keys;
  private final LuaString arguments;
  private final Supplier<RedisVersion> configuredVersion;
  private final List<LuaTable> versionTables = new ArrayList<>();
  private RedisVersion version;
  private ScriptRun run;
  private Library loading;

  ScriptMachine(
      Supplier<RedisVersion> configuredVersion,
      long memoryLimitBytes,
      LongSupplier nanos,
      Background background) {
    this.configuredVersion = configuredVersion;
    version = configuredVersion.get();
    lua = new LuaEngine(memoryLimitBytes);
    lua.translateIn(background);
    Libraries.openStandard(lua, nanos);
    Object os = lua.globals().get(lua.name("os"));
    Libraries.openRedis(lua);
    lua.globals().set(lua.name("os"), os); // It has only os.clock.

    replies = new ReplyReading(lua);
    results = new ResultWriting(lua, configuredVersion);
    keys = lua.name("KEYS");
    arguments = lua.name("ARGV");
  }

  LuaEngine lua() {
    return lua;
  }

  ReplyReading replies() {
    return replies;
  }

  ResultWriting results() {
    return results;
  }

  /** What runs now, or null. */
  ScriptRun run() {
    return run;
  }

  void run(ScriptRun value) {
    run = value;
    refreshVersion();
  }

  /** The library that is being loaded, or null. */
  Library loading() {
    return loading;
  }

  void loading(Library value) {
    loading = value;
    refreshVersion();
  }

  RedisVersion version() {
    return version;
  }

  /** Puts the reported version into a table, and keeps it up to date there. */
  void exposeVersion(LuaTable table) {
    versionTables.add(table);
    writeVersion(table);
  }

  private void refreshVersion() {
    if (version != configuredVersion.get()) {
      version = configuredVersion.get();
      versionTables.forEach(this::writeVersion);
    }
  }

  private void writeVersion(LuaTable table) {
    table.set(lua.name("REDIS_VERSION_NUM"), (double) Version.number(version.text()));
    table.set(lua.name("REDIS_VERSION"), lua.name(version.text()));
  }

  /** Makes the server API available under Redis's name and Valkey's. */
  void exposeApi(LuaTable globals, LuaTable api) {
    globals.set(lua.name("redis"), api);
    globals.set(lua.name("server"), api);
  }

  /** Gives the script that runs next its keys and arguments as global variables. */
  void globals(LuaTable keyTable, LuaTable argumentTable) {
    lua.globals().set(keys, keyTable);
    lua.globals().set(arguments, argumentTable);
  }

  /** Makes reading an entry that is not there an error. */
  void refuseMissing(LuaTable table) {
    LuaTable metatable = lua.newTable(0, 1);
    lua.register(metatable, "__index", ScriptMachine::missing);
    table.setMetatable(metatable);
  }

  private static int missing(Call call) {
    if (call.argumentCount() != 2) {
      throw call.error("Wrong number of arguments to luaProtectedTableError");
    }
    Object name = call.argument(2);
    if (!(name instanceof LuaString) && !(name instanceof Double)) {
      throw call.error("Second argument to luaProtectedTableError must be a string or number");
    }
    throw call.error(
        join("Script attempted to access nonexistent global variable '", call.checkString(2), "'"));
  }

  private static LuaString join(String before, LuaString middle, String after) {
    byte[] text = LuaString.of(before).toByteArray();
    byte[] name = middle.sharedBytes();
    byte[] end = LuaString.of(after).sharedBytes();
    byte[] all = java.util.Arrays.copyOf(text, text.length + name.length + end.length);
    System.arraycopy(name, 0, all, text.length, name.length);
    System.arraycopy(end, 0, all, text.length + name.length, end.length);
    return LuaString.wrap(all);
  }

  /** Makes a table, and all that can be reached from it, read-only for scripts. */
  static void protect(LuaTable table) {
    ArrayDeque<LuaTable> open = new ArrayDeque<>();
    open.push(table);
    while (!open.isEmpty()) {
      LuaTable next = open.pop();
      if (next.isReadOnly()) {
        continue;
      }
      next.setReadOnly(true);
      for (int at = next.nextPosition(0); at >= 0; at = next.nextPosition(at + 1)) {
        if (next.valueAt(at) instanceof LuaTable value) {
          open.push(value);
        }
      }
      if (next.metatable() != null) {
        open.push(next.metatable());
      }
    }
  }

  /** Makes what all strings share read-only. */
  void protectStrings() {
    LuaTable metatable = lua.metatable(LuaString.EMPTY);
    if (metatable != null) {
      protect(metatable);
    }
  }

  /** Sets the limit only if it differs, because each change makes the engine recount sooner. */
  void limitMemory(long bytes) {
    if (bytes != limitBytes) {
      limitBytes = bytes;
      lua.setMemoryLimit(bytes);
    }
  }
}
