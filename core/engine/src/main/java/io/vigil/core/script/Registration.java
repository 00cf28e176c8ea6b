package io.vigil.core.script;

import io.vigil.lua.Call;
import io.vigil.lua.LuaFunction;
import io.vigil.lua.LuaTable;
import io.vigil.lua.value.LuaString;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** {@code redis.register_function}, with its arguments in order or in a table. */
final class Registration {
  private final ScriptMachine machine;
  private final RedisLibrary library;

  Registration(ScriptMachine machine, RedisLibrary library) {
    this.machine = machine;
    this.library = library;
  }

  int register(Call call) {
    Library into = machine.loading();
    if (into == null) {
      throw library.error("redis.register_function can only be called on FUNCTION LOAD command");
    }
    Library.Function function =
        switch (call.argumentCount()) {
          case 1 -> named(call);
          case 2 -> positional(call);
          default -> throw library.error("wrong number of arguments to redis.register_function");
        };
    if (!LibraryHead.isName(function.name())) {
      throw library.error(Library.BAD_NAME);
    }
    if (into.functions().putIfAbsent(function.name(), function) != null) {
      throw library.error("Function already exists in the library");
    }
    return 0;
  }

  private Library.Function positional(Call call) {
    if (!isText(call.argument(1))) {
      throw library.error("first argument to redis.register_function must be a string");
    }
    if (!(call.argument(2) instanceof LuaFunction code)) {
      throw library.error("second argument to redis.register_function must be a function");
    }
    return new Library.Function(text(call.checkString(1)), null, ScriptFlag.Set.NONE, code);
  }

  private Library.Function named(Call call) {
    if (!(call.argument(1) instanceof LuaTable arguments)) {
      throw library.error(
          "calling redis.register_function with a single argument is only applicable to Lua table"
              + " (representing named arguments).");
    }
    String name = null;
    String description = null;
    LuaFunction code = null;
    ScriptFlag.Set flags = ScriptFlag.Set.NONE;
    for (int at = arguments.nextPosition(0); at >= 0; at = arguments.nextPosition(at + 1)) {
      Object key = arguments.keyAt(at);
      Object value = arguments.valueAt(at);
      if (!isText(key)) {
        throw library.error("named argument key given to redis.register_function is not a string");
      }
      switch (text(key).toLowerCase(Locale.ROOT)) {
        case "function_name" -> name = textOf(value, "function_name");
        case "description" -> description = textOf(value, "description");
        case "callback" -> code = functionOf(value);
        case "flags" -> flags = flagsOf(value);
        default -> throw library.error("unknown argument given to redis.register_function");
      }
    }
    if (name == null) {
      throw library.error("redis.register_function must get a function name argument");
    }
    if (code == null) {
      throw library.error("redis.register_function must get a callback argument");
    }
    return new Library.Function(name, description, flags, code);
  }

  private String textOf(Object value, String argument) {
    if (!isText(value)) {
      throw library.error(argument + " argument given to redis.register_function must be a string");
    }
    return text(value);
  }

  private LuaFunction functionOf(Object value) {
    if (value instanceof LuaFunction code) {
      return code;
    }
    throw library.error("callback argument given to redis.register_function must be a function");
  }

  private ScriptFlag.Set flagsOf(Object value) {
    if (!(value instanceof LuaTable list)) {
      throw library.error(
          "flags argument to redis.register_function must be a table representing function flags");
    }
    ScriptFlag.Set flags = ScriptFlag.Set.NONE;
    for (int i = 1; list.get(i) != null; i++) {
      Object each = list.get(i);
      ScriptFlag flag = isText(each) ? ScriptFlag.named(text(each).toLowerCase(Locale.ROOT)) : null;
      if (flag == null) {
        throw library.error("unknown flag given");
      }
      flags = flags.with(flag);
    }
    return flags;
  }

  private static boolean isText(Object value) {
    return value instanceof LuaString || value instanceof Double;
  }

  private static String text(Object value) {
    return value instanceof LuaString string
        ? new String(string.sharedBytes(), StandardCharsets.ISO_8859_1)
        : io.vigil.lua.value.NumberText.format((Double) value);
  }
}
