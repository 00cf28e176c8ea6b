package io.vigil.core.script;

import io.vigil.core.base.Ascii;
import io.vigil.core.env.Clock;
import io.vigil.core.env.Log;
import io.vigil.core.spec.CommandError;
import io.vigil.lua.LuaClosure;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaRun;
import io.vigil.lua.LuaTable;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Functions: libraries are loaded by running them once, in a world that has nothing but what
 * registers functions.
 *
 * <pre>
 *   globals of all functions: an empty table
 *     its metatable's __index -> while a library loads: { redis = { register_function, log, ... } }
 *                             -> else: the libraries of Lua and the whole of redis
 * </pre>
 */
public final class Functions {
  private static final LuaString USER_FUNCTION = LuaString.of("@user_function");
  private static final int LOAD_LIMIT_MS = 500;
  private static final int STEPS = 2000;

  /** Rounds of a load, whatever the clock says. */
  private static final int MOST_ROUNDS = 100_000;

  private final ScriptMachine machine;
  private final ScriptErrorCodes errorCodes;
  private final Clock clock;
  private final LuaTable metatable;
  private final LuaTable whole;
  private final LuaTable loading;
  private LibrarySet current = new LibrarySet();

  Functions(
      ScriptMachine machine,
      ScriptErrorCodes errorCodes,
      CommandCalls calls,
      Log log,
      Clock clock) {
    this.machine = machine;
    this.errorCodes = errorCodes;
    this.clock = clock;
    LuaEngine lua = machine.lua();
    RedisLibrary library = new RedisLibrary(machine, calls, log);
    machine.exposeApi(lua.globals(), library.open());
    whole = moveGlobals(lua);
    machine.refuseMissing(whole);
    ScriptMachine.protect(whole);
    loading = lua.newTable(0, 1);
    LuaTable redis = lua.newTable(0, 16);
    library.openLog(redis);
    lua.register(redis, "register_function", new Registration(machine, library)::register);
    machine.refuseMissing(redis);
    machine.exposeApi(loading, redis);
    machine.refuseMissing(loading);
    ScriptMachine.protect(loading);
    metatable = lua.newTable(0, 1);
    metatable.set(lua.name("__index"), whole);
    lua.globals().setMetatable(metatable);
    lua.globals().setReadOnly(true);
    metatable.setReadOnly(true);
    machine.protectStrings();
    lua.keep(whole);
    lua.keep(loading);
    lua.keepEach(() -> current.code());
  }

  /** The globals become another table, and are empty afterwards. */
  private static LuaTable moveGlobals(LuaEngine lua) {
    LuaTable globals = lua.globals();
    LuaTable moved = lua.newTable(0, 64);
    for (int at = globals.nextPosition(0); at >= 0; at = globals.nextPosition(at + 1)) {
      moved.set(globals.keyAt(at), globals.valueAt(at));
    }
    for (int at = moved.nextPosition(0); at >= 0; at = moved.nextPosition(at + 1)) {
      globals.set(moved.keyAt(at), null);
    }
    moved.set(lua.name("_G"), moved);
    return moved;
  }

  ScriptMachine machine() {
    return machine;
  }

  /** The libraries that are there. */
  public LibrarySet current() {
    return current;
  }

  /** Other libraries take the place of all. */
  public void replaceAll(LibrarySet libraries) {
    current = libraries;
  }

  /**
   * Removes some of the current libraries, and loads others that have none of the remaining names.
   *
   * @return the names of the removed ones
   * @throws CommandError when one cannot be loaded; nothing has changed then
   */
  public List<String> change(List<byte[]> removed, List<byte[]> added) {
    List<String> names = removed.stream().map(source -> LibraryHead.of(source).name()).toList();
    LibrarySet loaded = new LibrarySet();
    for (byte[] source : added) {
      String name = load(loaded, source, false, false);
      if (current.library(name) != null && !names.contains(name)) {
        throw new CommandError("ERR Library '" + name + "' already exists");
      }
    }
    current.exchange(names.stream().map(current::library).toList(), loaded);
    return names;
  }

  /** An empty set, to be filled beside the current one. */
  public LibrarySet newSet() {
    return new LibrarySet();
  }

  /**
   * Loads a library into a set.
   *
   * @param limited whether it must be done within half a second
   * @return its name
   * @throws CommandError when there is something wrong with it; the set is as it was
   */
  public String load(LibrarySet into, byte[] source, boolean replacing, boolean limited) {
    LibraryHead head = LibraryHead.of(source);
    if (!LibraryHead.isName(head.name())) {
      throw new CommandError("ERR " + Library.BAD_NAME);
    }
    if (!head.engine().toLowerCase(Locale.ROOT).equals("lua")) {
      throw new CommandError("ERR Engine '" + head.engine() + "' not found");
    }
    Library old = into.library(head.name());
    if (old != null && !replacing) {
      throw new CommandError("ERR Library '" + head.name() + "' already exists");
    }
    Library library = new Library(head.name(), source);
    run(library, Arrays.copyOfRange(source, head.length(), source.length), limited);
    if (library.functions().isEmpty()) {
      throw new CommandError("ERR No functions registered");
    }
    into.replace(old, library);
    return head.name();
  }

  private void run(Library library, byte[] code, boolean limited) {
    if (machine.run() != null) {
      // Only a full synchronisation can come in between; it is tried again.
      throw new CommandError("ERR A library cannot be loaded while a function runs");
    }
    LuaEngine lua = machine.lua();
    LuaClosure body;
    try {
      body = lua.load(code, USER_FUNCTION);
      errorCodes.scan(code);
    } catch (LuaError error) {
      throw new CommandError(
          "ERR Error compiling function: " + Ascii.untilNul(ErrorTexts.text(error)));
    }
    machine.loading(library);
    metatable.set(lua.name("__index"), loading);
    try {
      LuaRun run = lua.start(body);
      if (!finish(run, limited)) {
        run.abandon();
        throw new CommandError("ERR Error registering functions: ERR FUNCTION LOAD timeout");
      }
      if (run.state() == LuaRun.State.FAILED) {
        throw new CommandError("ERR Error registering functions: " + message(run.error()));
      }
    } finally {
      metatable.set(lua.name("__index"), whole);
      machine.loading(null);
    }
  }

  private boolean finish(LuaRun run, boolean limited) {
    long startMs = clock.monotonicMs();
    int rounds = 0;
    while (run.advance(STEPS) == LuaRun.State.INTERRUPTED) {
      boolean late = clock.monotonicMs() - startMs > LOAD_LIMIT_MS || ++rounds > MOST_ROUNDS;
      if (limited && late) {
        return false;
      }
    }
    return true;
  }

  private String message(LuaError error) {
    if (error.value() instanceof LuaTable table) {
      Object text = table.get(machine.lua().name("err"));
      return text instanceof LuaString
          ? Ascii.untilNul(ErrorTexts.text(new LuaError(text)))
          : "(null)";
    }
    return "ERR " + Ascii.untilNul(ErrorTexts.text(error));
  }
}
