package io.vigil.lua.lib;

import io.vigil.lua.BaseSupport;
import io.vigil.lua.ByteBuilder;
import io.vigil.lua.Call;
import io.vigil.lua.Continuation;
import io.vigil.lua.LuaFunction;
import io.vigil.lua.LuaOperators;
import io.vigil.lua.LuaTable;
import io.vigil.lua.NativeFunction;
import io.vigil.lua.value.LuaString;

/** The string functions that take a pattern. */
final class PatternFunctions {
  private PatternFunctions() {}

  static int find(Call call, boolean positions) {
    LuaString text = call.checkString(1);
    LuaString pattern = call.checkString(2);
    long start = StringLibrary.fromStart(call.optionalInteger(3, 1), text.length()) - 1;
    int from = (int) Math.min(Math.max(start, 0), text.length());
    boolean plain = positions && LuaOperators.isTrue(call.argument(4));
    if (positions && (plain || LuaPattern.isPlain(pattern))) {
      int found = TextSearch.indexOf(call, text.sharedBytes(), pattern.sharedBytes(), from);
      call.spendOnBytes((long) text.length() - from + pattern.length());
      return found < 0
          ? call.one((Object) null)
          : call.two(found + 1.0, (double) found + pattern.length());
    }
    return search(call, new LuaPattern(call, text, pattern), text, from, positions);
  }

  private static int search(
      Call call, LuaPattern matcher, LuaString text, int start, boolean positions) {
    boolean anchored = matcher.isAnchored();
    int from = start;
    do {
      if (matcher.isLong()) {
        int next = from;
        return matcher.rest(then -> search(then, matcher, text, next, positions));
      }
      int end = matcher.matchAt(from, anchored);
      if (end >= 0) {
        matcher.account();
        if (positions) {
          call.push(from + 1.0);
          call.push((double) end);
          return 2 + matcher.pushCaptures(from, end, false);
        }
        return matcher.pushCaptures(from, end, true);
      }
    } while (from++ < text.length() && !anchored);
    matcher.account();
    return call.one((Object) null);
  }

  static int matches(Call call) {
    LuaString text = call.checkString(1);
    LuaString pattern = call.checkString(2);
    int[] position = {0};
    NativeFunction.Body step = inner -> next(new LuaPattern(inner, text, pattern), text, position);
    return call.one((Object) call.engine().function("gmatch_step", step, text, pattern));
  }

  private static int next(LuaPattern matcher, LuaString text, int[] position) {
    for (int from = position[0]; from <= text.length(); from++) {
      if (matcher.isLong()) {
        position[0] = from;
        return matcher.rest(then -> next(matcher, text, position));
      }
      int end = matcher.matchAt(from, false);
      if (end >= 0) {
        position[0] = end == from ? end + 1 : end;
        matcher.account();
        return matcher.pushCaptures(from, end, true);
      }
    }
    matcher.account();
    position[0] = text.length() + 1;
    return 0;
  }

  static int substitute(Call call) {
    LuaString text = call.checkString(1);
    LuaString pattern = call.checkString(2);
    Object replacement = call.argument(3);
    if (replacement instanceof Double number) {
      replacement = LuaOperators.toLuaString(number);
    }
    boolean fits =
        replacement instanceof LuaString
            || replacement instanceof LuaFunction
            || replacement instanceof LuaTable;
    if (!fits) {
      throw call.argumentError(3, "string/function/table expected");
    }
    int most = (int) call.optionalInteger(4, text.length() + 1L);
    return new Substitution(call, text, pattern, replacement, most).proceed(call);
  }

  /** A gsub under way: it stops where the replacement comes from a Lua function. */
  private static final class Substitution implements Continuation {
    private final LuaString text;
    private final Object replacement;
    private final int most;
    private final ByteBuilder out;
    private final LuaPattern matcher;
    private final boolean anchored;
    private int from;
    private int end;
    private int count;
    private boolean resting;

    Substitution(Call call, LuaString text, LuaString pattern, Object replacement, int most) {
      this.text = text;
      this.replacement = replacement;
      this.most = most;
      this.out = new ByteBuilder(call, Math.min(text.length() + 16, 1024));
      this.matcher = new LuaPattern(call, text, pattern);
      this.anchored = matcher.isAnchored();
    }

    @Override
    public int resume(Call call) {
      if (resting) {
        resting = false;
        return proceed(call);
      }
      Object value = call.result(1);
      call.dropResults();
      add(call, value);
      return advance() ? proceed(call) : finish(call);
    }

    @Override
    public long heldBytes() {
      return out.capacity();
    }

    int proceed(Call call) {
      while (count < most) {
        if (matcher.isLong()) {
          resting = true;
          return matcher.rest(this);
        }
        end = matcher.matchAt(from, anchored);
        if (end >= 0) {
          count++;
          if (replacement instanceof LuaString pieces) {
            expand(call, pieces);
          } else if (!(replacement instanceof LuaTable table)) {
            call.push(replacement);
            return call.invoke(matcher.pushCaptures(from, end, true), this);
          } else if (!lookUp(call, table, matcher.capture(0, from, end))) {
            return call.invoke(2, this);
          }
        }
        if (!advance()) {
          break;
        }
      }
      return finish(call);
    }

    /** Follows a chain of __index and adds the value; false if it has pushed a call instead. */
    private boolean lookUp(Call call, LuaTable table, Object key) {
      Object method = table;
      Object owner = table;
      for (int link = 0; link <= 100 && !(method instanceof LuaFunction); link++) {
        if (!(method instanceof LuaTable next)) {
          throw call.error("attempt to index a " + LuaOperators.typeName(method) + " value");
        }
        Object value = next.get(key);
        owner = next;
        method = value == null ? BaseSupport.indexMethod(call, next) : null;
        if (method == null) {
          add(call, value);
          return true;
        }
      }
      call.push(method);
      call.push(owner);
      call.push(key);
      return false;
    }

    private void add(Call call, Object value) {
      if (!LuaOperators.isTrue(value)) {
        out.add(text.sharedBytes(), from, end - from);
      } else if (!StringLibrary.append(out, value)) {
        throw call.error("invalid replacement value (a " + LuaOperators.typeName(value) + ")");
      }
    }

    private void expand(Call call, LuaString pieces) {
      int i = 0;
      while (i < pieces.length()) {
        int c = pieces.at(i++);
        if (c != '%') {
          out.add(c);
          continue;
        }
        int what = i < pieces.length() ? pieces.at(i) : 0;
        i++;
        if (what < '0' || what > '9') {
          out.add(what);
        } else if (what == '0') {
          out.add(text.sharedBytes(), from, end - from);
        } else {
          Object capture = matcher.capture(what - '1', from, end);
          if (capture instanceof LuaString copy) {
            call.engine().release(LuaString.OVERHEAD_BYTES + (long) copy.length());
          }
          StringLibrary.append(out, capture);
        }
      }
    }

    /** Goes behind the match, or one byte further where there was none; false at the end. */
    private boolean advance() {
      if (end > from) {
        from = end;
      } else if (from < text.length()) {
        out.add(text.at(from));
        from++;
      } else {
        return false;
      }
      return !anchored;
    }

    private int finish(Call call) {
      matcher.account();
      out.add(text.sharedBytes(), from, text.length() - from);
      return call.two(out.toLuaString(), (double) count);
    }
  }
}
