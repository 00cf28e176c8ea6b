package io.vigil.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.lua.LuaRun.State;
import io.vigil.lua.value.LuaString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whether and when a function is translated makes no difference that anybody can see. */
@Tag("extended")
class TranslatorTest {
  private static final int NEVER = Integer.MAX_VALUE;

  /** Everything a host can see of a run: where it stood after each slice, and what it needed. */
  private static List<String> history(Scripts scripts, String source, int slice, Runnable between) {
    List<String> seen = new ArrayList<>();
    LuaRun run = scripts.start(source);
    State state;
    do {
      state = run.advance(slice);
      seen.add(state + " " + run.steps() + " " + run.position() + run.stack().size());
      between.run();
    } while (state == State.INTERRUPTED && seen.size() < 5000);
    seen.add(state == State.FAILED ? run.error().getMessage() : "");
    seen.add(state == State.FAILED ? run.errorPosition() : text(run.results()));
    run.abandon();
    seen.add(scripts.engine.countUsedBytes() + " bytes");
    return seen;
  }

  private static String text(Object[] results) {
    StringBuilder text = new StringBuilder();
    if (results != null) {
      for (Object result : results) {
        text.append(result instanceof LuaTable ? "table" : "" + result).append(' ');
      }
    }
    return text.toString();
  }

  private static final String[] PROGRAMS = {
    "local function fib(n) if n < 2 then return n end return fib(n-1) + fib(n-2) end return"
        + " fib(12)",
    "local t = {} for i = 1, 200 do t[i] = (i * 7919) % 101 end "
        + "table.sort(t, function(a, b) return a > b end) return t[1], t[200], #t",
    "local function deep(n) if n == 0 then return 0 end return 1 + deep(n - 1) end return"
        + " deep(900)",
    "local function deep(n) return 1 + deep(n + 1) end\nreturn deep(1)",
    "local function turn(n, x) if n == 0 then return x end return turn(n - 1, x + n) end "
        + "return turn(500, 0)",
    "local function a(n, b) if n == 0 then return 'end' end return b(n - 1, a) end "
        + "local function b(n, x) return x(n, a) end return a(100, b)",
    "local function vary(n, ...) if n == 0 then return ... end return vary(n - 1, n, ...) end "
        + "return select('#', vary(50)), vary(3)",
    "local gen = coroutine.wrap(function(a) local function f(n) for i = 1, n do a = a + "
        + "coroutine.yield(a * i) end return 'done' end return f(5), f(2) end) "
        + "local s = {} for i = 1, 8 do s[i] = tostring(gen(i)) end return table.concat(s, ',')",
    "local m = {__add = function(a, b) return (a.v or a) + (type(b) == 'table' and b.v or b) end,"
        + " __index = function(t, k) return k .. '!' end, __lt = function(a, b) return a.v < b.v"
        + " end, __eq = function(a, b) return a.v == b.v end, __call = function(s, x) return s.v *"
        + " x end, __concat = function(a, b) return 'cat' end, __unm = function(a) return -a.v end}"
        + " local function new(v) return setmetatable({v = v}, m) end local s = '' for i = 1, 20 do"
        + " local x, y = new(i), new(10) s = s .. (x + 1) .. x.foo .. tostring(x < y) .. tostring(x"
        + " == y) .. tostring(x <= y) .. x(2) .. (x .. 'q') .. -x end return s",
    "local n = 0 while true do n = n + 1 if n > 300 then break end local ok, e = pcall(function() "
        + "if n % 3 == 0 then error('e' .. n) elseif n % 3 == 1 then local x = nil + 1 end end) "
        + "if n == 300 then return ok, e end end",
    "local t = {}\nfor i = 1, 40 do\n  t[i] = '1' + i\nend\nreturn t[40], t.x.y",
    "local t = {a = {b = {}}}\nlocal function f(x)\n  x.a.b.c = x.a.b.c.d\nend\nf(t)",
    "local s = 0 for k, v in pairs({1, 2, 3, x = 4, y = 5}) do for i = v, 1, -1 do s = s + i end"
        + " end return s, 0 / 0 ~= 0 / 0, 1 / 0, -7 % 3, 2 ^ 10, not s, #'abc', 5 % 0 ~= 5 % 0",
    "local i = 0 repeat local j = i i = i + 1 until j >= 100 or (i == j and i ~= 4) return i",
    "local t = {} for i = 1, 1e9 do t[i] = i end",
    "local f = {} for i = 1, 5 do local x = i f[i] = function() x = x + 1 return x end end "
        + "return f[1](), f[1](), f[5](), #f",
    "x = 5 local function g() x = x + 1 return x end setfenv(g, {x = 10}) return g(), g(), x",
  };

  @ParameterizedTest
  @ValueSource(ints = {3, 100})
  @Tag("slow")
  void slicesOfOtherSizesEndAtTheSamePlace(int slice) {
    everySliceEndsAtTheSamePlace(slice);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000_000})
  void everySliceEndsAtTheSamePlace(int slice) {
    for (String program : PROGRAMS) {
      List<String> interpreted = history(new Scripts(NEVER), program, slice, () -> {});
      List<String> translated = history(new Scripts(0), program, slice, () -> {});
      assertThat(translated).as(program).isEqualTo(interpreted);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {11, 12, 13})
  void generatedProgramsNeedTheSameSteps(long seed) {
    String program = "local print = tostring\n" + new ProgramGenerator(seed).program(300);
    assertThat(history(new Scripts(0), program, 17, () -> {}))
        .isEqualTo(history(new Scripts(NEVER), program, 17, () -> {}));
  }

  /** A background that makes a class only when it is told to. */
  private static final class Later implements Background {
    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
    private int done;

    @Override
    public <T> void submit(Supplier<T> job, Consumer<T> completion) {
      jobs.add(() -> completion.accept(job.get()));
    }

    void next() {
      Runnable job = jobs.poll();
      if (job != null) {
        job.run();
        done++;
      }
    }
  }

  @Test
  @Tag("slow")
  void aClassThatComesWhileTheFunctionRunsTakesOver() {
    for (String program : PROGRAMS) {
      Scripts scripts = new Scripts(NEVER);
      Later background = new Later();
      scripts.engine.translations.translateAfter(3);
      scripts.engine.translateIn(background);
      List<String> seen = history(scripts, program, 5, background::next);
      assertThat(seen).as(program).isEqualTo(history(new Scripts(NEVER), program, 5, () -> {}));
    }
  }

  @Test
  void aLoopThatRunsLongIsTranslatedThoughItWasCalledOnce() {
    Scripts scripts = new Scripts(NEVER);
    Later background = new Later();
    scripts.engine.translations.translateAfter(500);
    scripts.engine.translateIn(background);
    LuaRun run = scripts.start("local n = 0 while true do n = n + 1 end");
    for (int i = 0; i < 20; i++) {
      assertThat(run.advance(2000)).isEqualTo(State.INTERRUPTED);
      background.next();
    }
    assertThat(background.done).isEqualTo(1);
    run.abandon();
  }

  @Test
  void aFunctionTooLongForTheJitStaysWithTheInterpreter() {
    String source = "local x = 0 " + "x = x + 1 ".repeat(3000) + "return x";
    Scripts scripts = new Scripts(0);
    LuaClosure function = scripts.load(source);
    assertThat(scripts.engine.run(function)).containsExactly(3000.0);
    assertThat(function.code.translated).isNull();
  }

  /** A function that Lua code has called twice. */
  private static LuaClosure calledTwice(Scripts scripts, int result) {
    String source = "local function f() return " + result + " end f() f() return f";
    return (LuaClosure) scripts.engine.run(scripts.load(source))[0];
  }

  @Test
  void tooManyClassesSendTheOldestBackToTheInterpreter() {
    Scripts scripts = new Scripts(2);
    LuaClosure first = calledTwice(scripts, 1);
    assertThat(first.code.translated).isNotNull();
    List<LuaClosure> others = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      others.add(calledTwice(scripts, i));
    }
    assertThat(first.code.translated).isNull();
    assertThat(others).allMatch(other -> other.code.translated != null);
    assertThat(scripts.engine.run(first)).containsExactly(1.0);
  }

  @Test
  void aShortScriptIsNotTranslatedHoweverOftenItRuns() {
    Scripts scripts = new Scripts(2);
    LuaClosure script = scripts.load("return tostring(1)");
    for (int i = 0; i < 10; i++) {
      scripts.engine.run(script);
    }
    assertThat(script.code.translated).isNull();
  }

  @Test
  void tracebacksTellTheLinesOfLua() {
    Scripts scripts = new Scripts(0);
    scripts.engine.register(
        scripts.engine.globals(),
        "lines",
        call -> call.one(LuaString.of(call.where(1) + call.where(2) + call.where(3))));
    String source = "local function f()\n return (lines())\nend\nlocal x = f()\nreturn x";
    assertThat(scripts.run(source)).isEqualTo("test:2: test:4: ");
  }
}
