package io.vigil.core.script;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.Quote;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaFunction;
import io.vigil.lua.LuaTable;
import io.vigil.lua.LuaThread;
import io.vigil.lua.value.LuaString;
import io.vigil.lua.value.NumberText;
import java.nio.charset.StandardCharsets;

/** Values of Lua and replies of commands as the debugger shows them. */
final class DebugText {
  private static final int MOST_LEVELS = 10;
  private static final String TOO_DEEP = "<max recursion level reached! Nested table?>";

  /** Tables may hold each other many times over: no text is longer. */
  private static final int MOST_CHARS = 1 << 26;

  private final StringBuilder text = new StringBuilder();
  private final int enough;
  private byte[] reply;
  private int at;

  private DebugText(int mostChars) {
    enough = mostChars == 0 ? MOST_CHARS : mostChars;
  }

  /**
   * A value.
   *
   * @param mostChars after which the text may end anywhere; 0 for all of it
   */
  static String ofValue(Object value, int mostChars) {
    DebugText shown = new DebugText(mostChars);
    shown.value(value, 0);
    return shown.text.toString();
  }

  /** The reply of a command, as it went out. */
  static String ofReply(byte[] reply, int mostChars) {
    DebugText shown = new DebugText(mostChars);
    shown.reply = reply;
    shown.reply();
    return shown.text.toString();
  }

  private void value(Object value, int level) {
    if (text.length() > enough) {
      return;
    }
    if (level == MOST_LEVELS) {
      text.append(TOO_DEEP);
      return;
    }
    switch (value) {
      case null -> text.append("nil");
      case LuaString string -> quote(string.sharedBytes(), 0, string.length());
      case Double number -> text.append(NumberText.general(number, 6));
      case Boolean truth -> text.append(truth);
      case LuaTable table -> table(table, level + 1);
      case LuaFunction function -> address("function", function);
      case LuaThread thread -> address("thread", thread);
      default -> {
        String address = LuaEngine.address(value);
        text.append('"').append(address.startsWith("(") ? "light-" : "");
        text.append("userdata@").append(address).append('"');
      }
    }
  }

  private void address(String kind, Object value) {
    text.append('"').append(kind).append('@').append(LuaEngine.address(value)).append('"');
  }

  private void table(LuaTable table, int level) {
    boolean isList = isList(table);
    text.append('{');
    String separator = "";
    for (int i = table.nextPosition(0); i >= 0; i = table.nextPosition(i + 1)) {
      text.append(separator);
      separator = "; ";
      if (!isList) {
        text.append('[');
        value(table.keyAt(i), level);
        text.append("]=");
      }
      value(table.valueAt(i), level);
      if (text.length() > enough) {
        return;
      }
    }
    text.append('}');
  }

  /** Whether its keys are 1, 2 and so on, in their order. */
  private static boolean isList(LuaTable table) {
    double expected = 1;
    for (int i = table.nextPosition(0); i >= 0; i = table.nextPosition(i + 1)) {
      if (!(table.keyAt(i) instanceof Double key) || key != expected) {
        return false;
      }
      expected++;
    }
    return true;
  }

  private void quote(byte[] bytes, int from, int length) {
    Quote.append(text, bytes, from, Math.min(length, enough));
  }

  // ---- replies

  private void reply() {
    int mark = reply[at];
    switch (mark) {
      case '$' -> bulk();
      case '+', '-' -> {
        int from = at;
        int end = endOfLine();
        quote(reply, from, end - from);
      }
      case '*' -> aggregate("[", ",", "]", 1);
      case '~' -> aggregate("~(", ",", ")", 1);
      case '%' -> aggregate("{", " => ", "}", 2);
      case '_' -> {
        endOfLine();
        text.append("(null)");
      }
      case '#' -> text.append(line().equals("t") ? "#true" : "#false");
      case ',' -> text.append("(double) ").append(line());
      case ':' -> text.append(line());
      default -> at = reply.length; // Redis shows nothing of the others
    }
  }

  /** Goes behind the line; where it ends. */
  private int endOfLine() {
    int end = at;
    while (reply[end] != '\r') {
      end++;
    }
    at = end + 2;
    return end;
  }

  /** The rest of the line behind its mark. */
  private String line() {
    int from = at + 1;
    int end = endOfLine();
    return new String(reply, from, end - from, StandardCharsets.ISO_8859_1);
  }

  private int length() {
    int from = at + 1;
    int end = endOfLine();
    return (int) Numbers.parseLong(reply, from, end - from, 0);
  }

  private void bulk() {
    int length = length();
    if (length < 0) {
      text.append("NULL");
    } else {
      quote(reply, at, length);
      at += length + 2;
    }
  }

  /** Elements in groups of {@code size}: the separator stands within a group, a comma between. */
  private void aggregate(String open, String separator, String close, int size) {
    int groups = length();
    if (groups < 0) {
      text.append("NULL");
      return;
    }
    text.append(open);
    for (int i = 0; i < groups * size && at < reply.length && text.length() <= enough; i++) {
      if (i > 0) {
        text.append(i % size == 0 ? "," : separator);
      }
      reply();
    }
    text.append(close);
  }
}
