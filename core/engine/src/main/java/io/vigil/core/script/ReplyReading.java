package io.vigil.core.script;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.OutputBuffer;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaTable;
import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.nio.charset.StandardCharsets;

/**
 * What {@code redis.call} returns: the reply of a command as a Lua value.
 *
 * <pre>
 *   :1  number              *  table        _  nil            ,  {double = number}
 *   $   string              +  {ok = ...}   #  boolean        (  {big_number = string}
 *   $-1 *-1  false          -  {err = ...}  =  {verbatim_string = {format, string}}
 *                                           %  {map = table}  ~  {set = table}
 * </pre>
 *
 * <p>The commands write their replies as for any client; a short one lies in one block and is read
 * where it lies.
 */
final class ReplyReading {
  private final LuaEngine engine;
  private final LuaString ok;
  private final LuaString err;
  private byte[] bytes;
  private int at;

  ReplyReading(LuaEngine engine) {
    this.engine = engine;
    this.ok = engine.name("ok");
    this.err = engine.name("err");
  }

  /** Takes the reply that {@code output} holds, and empties it. */
  Object take(OutputBuffer output) {
    try {
      if (output.blockCount() == 1) {
        bytes = output.headArray();
        at = output.headOffset();
      } else {
        long length = output.pendingBytes();
        if (length > Integer.MAX_VALUE - 16) {
          throw new LuaError("not enough memory");
        }
        engine.reserve(length);
        engine.release(length); // The copy must fit, but only the values remain.

        bytes = new byte[(int) length];
        at = 0;
        output.peek(bytes, 0, bytes.length);
      }
      return value();
    } finally {
      bytes = null;
      output.clear();
    }
  }

  /** An error as a table; {@code text} starts with its code word. */
  LuaTable error(String text) {
    return field(err, engine.newString(text.getBytes(StandardCharsets.ISO_8859_1)));
  }

  /** A table with one field. */
  LuaTable field(LuaString name, Object value) {
    LuaTable table = engine.newTable(0, 1);
    table.set(name, value);
    return table;
  }

  private LuaTable field(String name, Object value) {
    return field(engine.name(name), value);
  }

  private Object value() {
    int mark = bytes[at++];
    return switch (mark) {
      case '$' -> bulk();
      case '+' -> field(ok, line());
      case ':' -> {
        engine.reserve(LuaTable.NUMBER_BYTES);
        yield (double) number();
      }
      case '-' -> failure();
      case '*' -> array();
      case '%' -> map();
      case '~' -> set();
      case '_' -> {
        line();
        yield null;
      }
      case '#' -> {
        boolean truth = bytes[at] == 't';
        line();
        yield truth;
      }
      case ',' -> field("double", real());
      case '(' -> field("big_number", line());
      case '=' -> verbatim();
      case '|' -> {
        for (long left = 2 * number(); left > 0; left--) {
          value();
        }
        yield value();
      }
      default -> throw new IllegalStateException("a reply begins with byte " + mark);
    };
  }

  private int endOfLine() {
    int end = at;
    while (bytes[end] != '\r') {
      end++;
    }
    return end;
  }

  private LuaString line() {
    int end = endOfLine();
    LuaString line = string(at, end - at);
    at = end + 2;
    return line;
  }

  private LuaString string(int from, int length) {
    return engine.newString(java.util.Arrays.copyOfRange(bytes, from, from + length));
  }

  private long number() {
    int first = bytes[at];
    if (bytes[at + 1] == '\r') {
      at += 3;
      return first - '0';
    }
    int end = endOfLine();
    long value = Numbers.parseLong(bytes, at, end - at, 0);
    at = end + 2;
    return value;
  }

  private double real() {
    int end = endOfLine();
    double value = Numbers.parseDouble(bytes, at, end - at);
    at = end + 2;
    return value;
  }

  private Object bulk() {
    long length = number();
    if (length < 0) {
      return false;
    }
    LuaString string = string(at, (int) length);
    at += (int) length + 2;
    return string;
  }

  /** The error, marked so that handing it on does not count it again. */
  private LuaTable failure() {
    int end = endOfLine();
    String text = new String(bytes, at, end - at, StandardCharsets.ISO_8859_1);
    at = end + 2;
    return counted(error(ErrorTexts.ofReply(text)));
  }

  /** Marks an error as counted already. */
  LuaTable counted(LuaTable error) {
    error.set(engine.name(ErrorTexts.COUNTED), true);
    return error;
  }

  private Object array() {
    long length = number();
    if (length < 0) {
      return false;
    }
    LuaTable table = engine.newTable((int) length, 0);
    for (int i = 1; i <= length; i++) {
      table.set(i, value());
    }
    return table;
  }

  private Object map() {
    long pairs = number();
    LuaTable table = engine.newTable(0, (int) pairs);
    for (long i = 0; i < pairs; i++) {
      Object key = value();
      put(table, key, value());
    }
    return field("map", table);
  }

  private Object set() {
    long members = number();
    LuaTable table = engine.newTable(0, (int) members);
    for (long i = 0; i < members; i++) {
      put(table, value(), true);
    }
    return field("set", table);
  }

  private static void put(LuaTable table, Object key, Object value) {
    if (key == null || (key instanceof Double number && number.isNaN())) {
      throw new LuaError(key == null ? "table index is nil" : "table index is NaN");
    }
    table.set(key, value);
  }

  private Object verbatim() {
    int length = (int) number();
    LuaTable parts = engine.newTable(0, 2);
    parts.set(engine.name("string"), string(at + 4, length - 4));
    parts.set(engine.name("format"), string(at, 3));
    at += length + 2;
    return field("verbatim_string", parts);
  }
}
