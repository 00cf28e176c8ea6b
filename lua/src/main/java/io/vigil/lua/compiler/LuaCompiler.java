package io.vigil.lua.compiler;

import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.util.Map;
import java.util.function.LongConsumer;

/** From source text to code. */
public final class LuaCompiler {
  /** Longest name of a chunk in messages, with its decoration. */
  private static final int NAME_BYTES = 80;

  private LuaCompiler() {}

  /**
   * Compiles a chunk of source text. There is no other form: a precompiled chunk is a syntax error.
   *
   * @param name name of the source: behind {@code @} or {@code =} it is shown as it is, else it is
   *     the source itself and its beginning is shown
   * @param strings equal strings of all programs of an engine, so that they are one object
   * @param watched whether a debugger is to see each line begin
   * @param memory is told the bytes that compiling is about to need, and may throw
   * @throws LuaError that tells where the source is wrong
   */
  public static Prototype compile(
      byte[] source,
      LuaString name,
      Map<LuaString, LuaString> strings,
      boolean watched,
      LongConsumer memory) {
    String chunk = shownName(name);
    return FunctionGenerator.generate(chunk, Parser.parse(source, chunk, strings, memory), watched);
  }

  /** The same without a memory limit. */
  public static Prototype compile(
      byte[] source, LuaString name, Map<LuaString, LuaString> strings, boolean watched) {
    return compile(source, name, strings, watched, bytes -> {});
  }

  /** The name of a source as messages show it. */
  static String shownName(LuaString name) {
    String text = name.printed();
    if (text.startsWith("=")) {
      return text.substring(1, Math.min(text.length(), NAME_BYTES));
    }
    if (text.startsWith("@")) {
      int room = NAME_BYTES - " '...' ".length() - 1;
      String file = text.substring(1);
      return file.length() > room ? "..." + file.substring(file.length() - room) : file;
    }
    int line = 0;
    while (line < text.length() && text.charAt(line) != '\n' && text.charAt(line) != '\r') {
      line++;
    }
    int room = NAME_BYTES - " [string \"...\"] ".length() - 1;
    int shown = Math.min(line, room);
    String rest = shown < text.length() ? "..." : "";
    return "[string \"" + text.substring(0, shown) + rest + "\"]";
  }
}
