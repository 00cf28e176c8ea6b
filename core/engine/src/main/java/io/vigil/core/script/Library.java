package io.vigil.core.script;

import io.vigil.lua.LuaFunction;
import java.util.LinkedHashMap;
import java.util.Map;

/** A library: its source, and the functions that it has registered. */
final class Library {
  static final String BAD_NAME =
      "Library names can only contain letters, numbers, or underscores(_) and must be at least one"
          + " character long";

  private final String name;
  private final byte[] source;
  private final Map<String, Function> functions = new LinkedHashMap<>();

  /** A function; {@code description} is null when none was given. */
  record Function(String name, String description, ScriptFlag.Set flags, LuaFunction code) {}

  Library(String name, byte[] source) {
    this.name = name;
    this.source = source;
  }

  String name() {
    return name;
  }

  byte[] source() {
    return source;
  }

  /** In the order in which they were registered. */
  Map<String, Function> functions() {
    return functions;
  }
}
