package io.vigil.core.script;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.base.RedisVersion.Message;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaTable;
import io.vigil.lua.value.LuaString;
import io.vigil.lua.value.Numerics;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/**
 * What a script returned, as a reply: the other direction of {@link ReplyReading}. A table is what
 * the first of its fields {@code err ok double big_number verbatim_string map set} says, else the
 * list of its entries 1, 2, ... up to the first nil.
 *
 * <p>Tables may hold each other, or themselves: it keeps a list of its own instead of recursing,
 * and ends where the stack of the reference implementation would have been full. A few tables that
 * hold each other twice make a reply without end all the same, so that it is written in steps.
 */
final class ResultWriting {
  private static final int STACK_SLOTS = 8000;
  private static final int NEEDED_SLOTS = 4;

  /** Slots in use when the result itself is written. */
  private static final int FIRST_SLOT = 2;

  /** A result of fewer entries is brief. */
  private static final int BRIEF_ENTRIES = 100;

  /** Bytes of a string that take as long as an entry. */
  private static final int BYTES_PER_STEP = 64;

  private final LuaString err;
  private final LuaString ok;
  private final LuaString real;
  private final LuaString big;
  private final LuaString verbatim;
  private final LuaString format;
  private final LuaString string;
  private final LuaString map;
  private final LuaString set;
  private final LuaString counted;
  private final ArrayDeque<Level> open = new ArrayDeque<>();
  private final Supplier<RedisVersion> version;
  private ReplyWriter out;
  private int scriptProtocol;
  private int stepsLeft;

  private enum Shape {
    LIST,
    MAP,
    SET
  }

  /** A table of which a part has been written. */
  private static final class Level {
    final LuaTable table;
    final Shape shape;
    final int slots;
    int position;
    boolean atValue;

    Level(LuaTable table, Shape shape, int slots) {
      this.table = table;
      this.shape = shape;
      this.slots = slots;
    }
  }

  ResultWriting(LuaEngine engine, Supplier<RedisVersion> version) {
    this.version = version;
    err = engine.name("err");
    ok = engine.name("ok");
    real = engine.name("double");
    big = engine.name("big_number");
    verbatim = engine.name("verbatim_string");
    format = engine.name("format");
    string = engine.name("string");
    map = engine.name("map");
    set = engine.name("set");
    counted = engine.name(ErrorTexts.COUNTED);
  }

  /** Whether a value is so small that it can be written at once. */
  static boolean isBrief(Object value) {
    return entriesLeft(value, BRIEF_ENTRIES) > 0;
  }

  /** What remains of a number of entries without those of a value, and of all that it holds. */
  private static int entriesLeft(Object value, int entries) {
    if (!(value instanceof LuaTable table)) {
      return entries;
    }
    int left = entries;
    for (int at = table.nextPosition(0); at >= 0 && left > 0; at = table.nextPosition(at + 1)) {
      left = entriesLeft(table.keyAt(at), left - 1);
      left = entriesLeft(table.valueAt(at), left);
    }
    return left;
  }

  /**
   * Begins to write a value; {@link #goOn} writes what it holds.
   *
   * @param protocol the version that the script chose, 2 or 3: it decides what its booleans are
   */
  void begin(Object value, ReplyWriter to, int protocol) {
    scriptProtocol = protocol;
    out = to;
    one(value, FIRST_SLOT);
    out = null;
  }

  /** Goes on for some steps; true once everything is written, or more than there is room for. */
  boolean goOn(ReplyWriter to, int steps) {
    out = to;
    stepsLeft = steps;
    while (stepsLeft > 0 && !open.isEmpty() && !to.output().isOverflown()) {
      stepsLeft--;
      step(open.peek());
    }
    out = null;
    return open.isEmpty() || to.output().isOverflown();
  }

  /** Forgets what has not been written. */
  void end() {
    open.clear();
  }

  private void step(Level level) {
    switch (level.shape) {
      case LIST -> {
        Object element = level.table.get(++level.position);
        if (element == null) {
          open.pop();
        } else {
          one(element, level.slots + 1);
        }
      }
      case MAP -> {
        if (level.atValue) {
          level.atValue = false;
          one(level.table.valueAt(level.position++), level.slots + 3);
        } else if (moveOn(level)) {
          level.atValue = true;
          one(level.table.keyAt(level.position), level.slots + 4);
        }
      }
      case SET -> {
        if (moveOn(level)) {
          one(level.table.keyAt(level.position++), level.slots + 3);
        }
      }
    }
  }

  private boolean moveOn(Level level) {
    level.position = level.table.nextPosition(level.position);
    if (level.position < 0) {
      open.pop();
      return false;
    }
    return true;
  }

  private void one(Object value, int slots) {
    if (slots + NEEDED_SLOTS > STACK_SLOTS) {
      out.error("ERR reached lua stack limit");
      return;
    }
    switch (value) {
      case LuaString text -> {
        stepsLeft -= text.length() / BYTES_PER_STEP;
        out.bulk(text.sharedBytes());
      }
      case Double number -> out.integer(Numerics.toLong(number));
      case Boolean truth -> bool(truth);
      case LuaTable table -> table(table, slots);
      case null, default -> out.nil();
    }
  }

  private void bool(boolean truth) {
    if (scriptProtocol != 2) {
      out.bool(truth);
    } else if (truth) {
      out.integer(1);
    } else {
      out.nil();
    }
  }

  private void table(LuaTable table, int slots) {
    if (table.get(err) instanceof LuaString text) {
      error(text, table.get(counted) == Boolean.TRUE);
    } else if (table.get(ok) instanceof LuaString text) {
      out.simple(withoutLineEnds(Ascii.untilNul(text(text))));
    } else if (table.get(real) instanceof Double number) {
      // What 0/0 gives prints so wherever Lua itself makes text of it.
      out.doubleText(
          number.isNaN() ? Message.LUA_NAN.in(version.get()) : version.get().doubleText(number));
    } else if (table.get(big) instanceof LuaString digits) {
      out.bigNumber(withoutLineEnds(text(digits)));
    } else if (table.get(verbatim) instanceof LuaTable parts
        && parts.get(format) instanceof LuaString kind
        && parts.get(string) instanceof LuaString text) {
      out.verbatim((text(kind) + "   ").substring(0, 3), text(text));
    } else if (table.get(map) instanceof LuaTable entries) {
      out.map(count(entries));
      open.push(new Level(entries, Shape.MAP, slots));
    } else if (table.get(set) instanceof LuaTable entries) {
      out.set(count(entries));
      open.push(new Level(entries, Shape.SET, slots));
    } else {
      int length = 0;
      while (table.get(length + 1) != null) {
        length++;
      }
      stepsLeft -= length;
      out.array(length);
      open.push(new Level(table, Shape.LIST, slots));
    }
  }

  private void error(LuaString text, boolean countedBefore) {
    String line = Ascii.untilNul(text(text));
    if (countedBefore) {
      out.errorCountedBefore(line);
    } else {
      out.error(line);
    }
  }

  private int count(LuaTable table) {
    int count = 0;
    for (int at = table.nextPosition(0); at >= 0; at = table.nextPosition(at + 1)) {
      count++;
    }
    stepsLeft -= count;
    return count;
  }

  private static String text(LuaString value) {
    return new String(value.sharedBytes(), StandardCharsets.ISO_8859_1);
  }

  private static String withoutLineEnds(String text) {
    return text.replace('\r', ' ').replace('\n', ' ');
  }
}
