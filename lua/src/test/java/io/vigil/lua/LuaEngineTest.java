package io.vigil.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.vigil.lua.LuaRun.State;
import io.vigil.lua.value.LuaString;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The engine as a host sees it: runs, interruption, suspension, errors. */
@BothWays
class LuaEngineTest {
  private final Scripts scripts;

  LuaEngineTest(int translateAfter) {
    scripts = new Scripts(translateAfter);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "return 1 + 2 * 3 ^ 2 | 19",
        "return 7 % -3, -7 % 3, 5.5 % 2 | -2 2 1.5",
        "return 0.1, 1e15, 2^53, 1e100, -1/4 | 0.1 1e+15 9.007199254741e+15 1e+100 -0.25",
        "return '10' + 5, 10 .. 20 | 15 1020",
        "return string.format('%.17g', 10^-5), math.floor((5^3)^(1/3)) | 1.0000000000000001e-05 4",
        "return math.floor(math.log(3^5) / math.log(3)), 1.07^3 == 1.225043 | 4 true",
        "local a, b = (function() return 1, 2 end)() return b, a | 2 1",
        "local t = {1, 2, nil, 4} return #t | 4",
        "local f = function(...) return select('#', ...), ... end return f(nil, 2) | 2 null 2",
        "local s = 0 for i = 10, 1, -3 do s = s + i end return s | 22",
        "local x = nil and 1 or 'd' return x, nil == false | d false",
        "local f = {} for i = 1, 3 do f[i] = function() return i end end return f[1](), f[3]() | 1"
            + " 3",
        "local a = 1 local function g() a = 2 return 0 end return a + g() | 2",
        "local function f(...) return arg.n end return f(1, nil, nil) | 3"
      })
  void expressionsGiveWhatLuaGives(String source, String expected) {
    assertThat(scripts.run(source)).isEqualTo(expected.strip());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "local t = {} t.x.y = 1 | test:1: attempt to index field 'x' (a nil value)",
        "foo() | test:1: attempt to call global 'foo' (a nil value)",
        "local s = 'x' s:bar() | test:1: attempt to call method 'bar' (a nil value)",
        "return {} .. 'x' | test:1: attempt to concatenate a table value",
        "return 1 < 'x' | test:1: attempt to compare number with string",
        "return {} < {} | test:1: attempt to compare two table values",
        "error('no') | test:1: no",
        "error('no', 0) | no",
        "assert(false) | test:1: assertion failed!",
        "assert(nil, 'no') | test:1: no",
        "string.format('%d %s', 1) | test:1: bad argument #3 to 'format' (no value)",
        "string.rep() | test:1: bad argument #1 to 'rep' (string expected, got no value)",
        "('x'):rep({}) | test:1: bad argument #1 to 'rep' (number expected, got table)",
        "for i = 1, 'x' do end | test:1: 'for' limit must be a number",
        "setmetatable(1, {}) | test:1: bad argument #1 to 'setmetatable' (table expected, got"
            + " number)",
        "local t = {} t[nil] = 1 | test:1: table index is nil",
        "x = = 1 | test:1: unexpected symbol near '='",
        "if x then | test:1: 'end' expected near '<eof>'",
        "return {x y} | test:1: '}' expected near 'y'",
        "return {1 'y\\65'} | test:1: '}' expected near ''yA''",
        "x = 'y\\65 | test:1: unfinished string near '<eof>'",
        "x = [[ [[ ]] | test:1: nesting of [[...]] is deprecated near '['",
        "# x = 1 | test:1: unexpected symbol near '#'",
        "return math.pow() | test:1: bad argument #2 to 'pow' (number expected, got no value)",
        "return coroutine.create(1) | test:1: bad argument #1 to 'create' (Lua function expected)",
        "error(select(2, loadstring('x = = \u00c3\u00a9')), 0) | [string \"x = = \u00e9\"]:1:"
            + " unexpected symbol near '='",
        "local function f() return 1 + f() end f() | test:1: stack overflow"
      })
  void errorsHaveTheWordsOfLua(String source, String expected) {
    assertThat(scripts.failure(source)).isEqualTo(expected.strip());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "return xpcall(error, error) | false error in error handling",
        "return xpcall(error, nil) | false error in error handling",
        "local n = 0 return xpcall(error, function() n = n + 1 if n < 9 then error() end return n"
            + " end) | false 9",
        "return coroutine.resume(coroutine.create(function() for i in coroutine.yield do end end))"
            + " | false attempt to yield across metamethod/C-call boundary"
      })
  void errorsAreHandledAsByLua(String source, String expected) {
    assertThat(scripts.run(source)).isEqualTo(expected.strip());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do end",
        "repeat until false",
        "for i = 1, 1/0 do end",
        "local function f() return f() end f()",
        "for k in function() return 1 end do end",
        "while true do pcall(function() while true do end end) end",
        "coroutine.wrap(function() while true do end end)()",
        "table.sort({3, 2, 1}, function() while true do end end)",
        "string.gsub('x', 'x', function() while true do end end)",
        "return setmetatable({}, {__index = function() while true do end end}).x",
        "return setmetatable({}, {__lt = function() while true do end end}) < {}",
        "xpcall(error, function() while true do end end)",
        "load(function() while true do end end)",
        "local co = coroutine.create(function() while true do coroutine.yield() end end) "
            + "while true do coroutine.resume(co) end",
        "while true do pcall(error) end",
        "while true do string.find('x', 'y') end"
      })
  void nothingKeepsTheHostFromGettingControlBack(String source) {
    LuaRun run = scripts.start(source);
    for (int i = 0; i < 20; i++) {
      State state = run.advance(1000);
      if (state == State.FAILED) {
        // {} < {} of different metatables cannot be compared: that row ends at once.
        assertThat(run.error().getMessage()).contains("attempt to compare");
        return;
      }
      assertThat(state).isEqualTo(State.INTERRUPTED);
    }
    run.abandon();
    assertThat(run.isOver()).isTrue();
    assertThat(scripts.run("return 'alive'")).isEqualTo("alive");
  }

  @Test
  void aRunInSlicesGivesTheSameAsOneInOnePiece() {
    String source =
        """
        local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end
        local t = {}
        for i = 1, 50 do t[i] = (i * 7919) % 101 end
        table.sort(t, function(a, b) return a > b end)
        local gen = coroutine.wrap(function() for i = 1, 5 do coroutine.yield(i) end end)
        local s = (('a b c'):gsub('%a', function(c) return c .. gen() end))
        return fib(15), table.concat(t, ','), s
        """;
    String whole = scripts.run(source);
    LuaRun run = scripts.start(source);
    int slices = 0;
    while (run.advance(3) == State.INTERRUPTED) {
      slices++;
    }
    assertThat(run.state()).isEqualTo(State.FINISHED);
    assertThat(slices).isGreaterThan(500);
    assertThat(run.results()[0]).isEqualTo(610.0);
    assertThat(whole).isEqualTo("610 " + run.results()[1] + " a1 b2 c3").startsWith("610 100,");
  }

  @Test
  void aNativeFunctionSuspendsTheRunAndGetsWhatTheHostHandsIn() {
    List<Object> asked = new ArrayList<>();
    scripts.engine.register(
        scripts.engine.globals(),
        "ask",
        call -> {
          asked.add(call.argument(1));
          return call.suspend(then -> then.two(then.result(1), then.argument(1)));
        });
    LuaRun run = scripts.start("local ok, a, b = pcall(ask, 'q1') return ok, a, b, (ask('q2'))");
    assertThat(run.advance(100)).isEqualTo(State.SUSPENDED);
    assertThat(run.advance(100, LuaString.of("r1"))).isEqualTo(State.SUSPENDED);
    assertThatThrownBy(() -> run.advance(100)).isInstanceOf(IllegalStateException.class);
    assertThat(run.advance(100, 7.0)).isEqualTo(State.FINISHED);
    assertThat(run.results()).containsExactly(true, LuaString.of("r1"), LuaString.of("q1"), 7.0);
    assertThat(asked).containsExactly(LuaString.of("q1"), LuaString.of("q2"));
  }

  @Test
  void anEngineRunsOneThingAtATime() {
    LuaRun first = scripts.start("while true do end");
    assertThat(first.advance(10)).isEqualTo(State.INTERRUPTED);
    assertThat(first.position()).isEqualTo("test:1: ");
    assertThatThrownBy(() -> scripts.start("return 1")).isInstanceOf(IllegalStateException.class);
    first.abandon();
    assertThatThrownBy(() -> first.advance(10)).isInstanceOf(IllegalStateException.class);
    assertThat(scripts.start("return 1").advance(10)).isEqualTo(State.FINISHED);
  }

  @Test
  void theEngineDoesNotKeepWhatARunReturned() {
    WeakReference<Object> result = resultOf("return string.rep('x', 1e6)");
    assertTimeoutPreemptively(
        Duration.ofSeconds(60),
        () -> {
          while (result.get() != null) {
            System.gc();
          }
        });
  }

  private WeakReference<Object> resultOf(String source) {
    LuaRun run = scripts.start(source);
    assertThat(run.advance(1_000_000)).isEqualTo(State.FINISHED);
    return new WeakReference<>(run.results()[0]);
  }

  @Test
  void aFailedRunTellsWhere() {
    LuaRun run = scripts.start("local x = 1\nlocal function f()\n  error({})\nend\nf()");
    assertThat(run.advance(100)).isEqualTo(State.FAILED);
    assertThat(run.error().value()).isInstanceOf(LuaTable.class);
    assertThat(run.errorPosition()).isEqualTo("test:3: ");
  }

  @Test
  void orderOfIterationIsThatOfLuaAndNeverChanges() {
    String source =
        "local t = {} for i = 1, 12 do t['key' .. i] = i end t[1.5] = 1 t[true] = 2 local r = {}"
            + " for k in pairs(t) do r[#r + 1] = tostring(k) end return table.concat(r, ' ')";
    String expected = new Scripts(Integer.MAX_VALUE).run(source);
    assertThat(scripts.run(source)).isEqualTo(expected).hasSizeGreaterThan(60);
  }
}
