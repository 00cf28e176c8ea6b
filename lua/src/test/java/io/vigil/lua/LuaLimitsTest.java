package io.vigil.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.lua.LuaRun.State;
import io.vigil.lua.compiler.LuaCompiler;
import io.vigil.lua.lib.Libraries;
import io.vigil.lua.value.LuaString;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a script may try and not get: the attacks of past advisories, and their relatives. */
@BothWays
@Tag("extended")
class LuaLimitsTest {
  private static final int MANY = 100_000;

  private final Scripts scripts;

  LuaLimitsTest(int translateAfter) {
    scripts = new Scripts(translateAfter);
  }

  @ParameterizedTest
  @CsvSource({
    "(,1,)",
    "{,1,}",
    "'- ',1,''",
    "'not ',1,''",
    "a.b(,'',)",
    "'f{',1,}",
    "1^,1,''",
    "1 ..,1,''"
  })
  void deepNestingIsASyntaxErrorAndNoOverflow(String open, String middle, String close) {
    String source = "return " + open.repeat(MANY) + middle + close.repeat(MANY);
    assertThat(scripts.failure(source)).endsWith("chunk has too many syntax levels");
  }

  @ParameterizedTest
  @ValueSource(strings = {"do ", "if x then ", "while x do ", "repeat ", "f(function() "})
  void deepBlocksAreASyntaxError(String open) {
    assertThat(scripts.failure(open.repeat(MANY))).endsWith("chunk has too many syntax levels");
  }

  @Test
  void longChainsThatLeanToTheLeftAreCompiledOrRefused() {
    assertThat(scripts.run("local x = 1 return x" + " + x".repeat(MANY))).isEqualTo("100001");
    assertThat(scripts.run("local x = 1 return x" + " and x".repeat(MANY))).isEqualTo("1");
    assertThat(scripts.failure("local x = 1 return x" + ".x".repeat(MANY)))
        .endsWith("function or expression too complex");
    assertThat(scripts.failure("local x = 1 return x" + "()".repeat(MANY)))
        .endsWith("function or expression too complex");
    assertThat(scripts.failure("local x = 1 return x" + " == x".repeat(MANY)))
        .endsWith("function or expression too complex");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "return unpack({}, 1, 2^31 - 1) | too many results to unpack",
        "return unpack({}, 0, 2^31 - 1) | too many results to unpack",
        "return unpack({}, -2^31, 2^31 - 1) | too many results to unpack",
        "return unpack({}, 1, 1e6) | too many results to unpack",
        "return string.rep('x', 2e9) | not enough memory",
        "return string.rep(string.rep('x', 1e6), 1e6) | resulting string too large",
        "local s = 'x' while true do s = s .. s end | not enough memory",
        "local t = {} for i = 1, 1e9 do t[i] = i end | not enough memory",
        "local t = {} for i = 1, 1e9 do t['k' .. i] = i end | not enough memory",
        "local t = {} for i = 1, 1e9 do t[i] = {} end | not enough memory",
        "local t while true do t = {t} end | not enough memory",
        "local f while true do local g = f f = function() return g end end | not enough memory",
        "local t = {} while true do t[#t + 1] = coroutine.create(function() end) end | not enough"
            + " memory",
        "return table.concat({string.rep('x', 1e7)}, '', 1, 1) .. string.rep('y', 6e7) | not enough"
            + " memory",
        "return ('x'):rep(1e7):gsub('x', ('y'):rep(100)) | not enough memory",
        "local t = {} for i = 1, 99 do t[i] = ('x'):rep(1e6):gmatch('.') end | not enough memory",
        "local t = {} for i = 1, 2e6 do t[i] = (''):gmatch('') end | not enough memory",
        "local t = {} for i = 1, 99 do local s = ('x'):rep(1e6) t[i] = coroutine.wrap(function()"
            + " return s end) end | not enough memory",
        "local t = {} for i = 1, 99 do t[i] = assert(loadstring('return [[' .. ('x'):rep(1e6) .."
            + " ']]')) end | not enough memory",
        "local t = {} for i = 1, 999 do t[i] = assert(loadstring(('x = 1 '):rep(1e4))) end | not"
            + " enough memory",
        "local function nest(n) local s = ('y'):rep(1e6) return (('ab'):gsub('.', function(c) if c"
            + " == 'a' then return s end s = nil if n > 0 then nest(n - 1) end end)) end nest(90)"
            + " | not enough memory",
        "local function nest(n) local s = (' '):rep(1e6) return assert(load(function() local piece"
            + " = s s = nil if not piece and n > 0 then nest(n - 1) end return piece end)) end"
            + " nest(90) | not enough memory",
        "table.insert({}, -2^31, 1) | position out of bounds",
        "table.insert({x = 1}, -1.2e8, 0) | position out of bounds",
        "return string.char(256) | invalid value"
      })
  @Tag("slow")
  void whatIsTooLargeIsAnError(String source, String expected) {
    assertThat(scripts.failure(source)).contains(expected.strip());
    assertThat(scripts.run("return 'alive'")).isEqualTo("alive");
  }

  @Test
  void garbageDoesNotCount() {
    assertThat(scripts.run("local s for i = 1, 200 do s = string.rep('x', 1e6) .. i end return #s"))
        .isEqualTo("1000003");
    assertThat(scripts.run("local t for i = 1, 300000 do t = {i, {}, tostring(i)} end return #t"))
        .isEqualTo("3");
    assertThat(scripts.engine.countUsedBytes()).isBetween(1000L, 200_000L);
  }

  /** What a call leaves on the stack is not counted any more, so it must not be held either. */
  @Test
  void stacksHoldNothingOfCallsThatAreOver() {
    String source =
        """
        local function leave()
          local a, b, c, d, e, f, g, h, long = 1, 2, 3, 4, 5, 6, 7, 8, ('y'):rep(1e5)
          return (pcall(string.gsub, long, '.', error))
        end
        local waiting = coroutine.wrap(function() see() leave() coroutine.yield() end)
        waiting()
        leave()
        collectgarbage()
        see()
        while true do end
        """;
    List<LuaThread> threads = new ArrayList<>();
    scripts.engine.register(
        scripts.engine.globals(),
        "see",
        call -> {
          threads.add(call.thread);
          return 0;
        });
    LuaRun run = scripts.start(source);
    while (threads.size() < 2) {
      run.advance(1000);
    }
    run.advance(1000);
    for (LuaThread thread : threads) {
      assertThat(thread.values).noneMatch(v -> v instanceof LuaString s && s.length() > 1000);
      for (int d = thread.depth + 1; d < thread.frames.length && thread.frames[d] != null; d++) {
        assertThat(thread.frames[d].closure).isNull();
        assertThat(thread.frames[d].continuation).isNull();
      }
    }
  }

  /** Names and words serve many programs; a long text serves one, and must not outlive it. */
  @Test
  void onlyShortLiteralsAreSharedBetweenPrograms() {
    Map<LuaString, LuaString> shared = new HashMap<>();
    String source = "local name = 'word' return '" + "x".repeat(1000) + "'";
    LuaCompiler.compile(
        source.getBytes(StandardCharsets.US_ASCII), LuaString.of("@test"), shared, false);
    assertThat(shared.keySet())
        .containsExactlyInAnyOrder(LuaString.of("name"), LuaString.of("word"));
  }

  @Test
  void aScriptThatCatchesItsMemoryErrorCanGoOn() {
    String source = "local ok, e = pcall(string.rep, 'x', 1e9) return ok, e, #string.rep('x', 1e6)";
    assertThat(scripts.run(source)).isEqualTo("false not enough memory 1000000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return ('a'):rep(60):find(('a?'):rep(60) .. 'b')",
        "return ('a'):rep(1e5):match('(.*)(.*)(.*)b%1')",
        "return ('x'):rep(1e5):find(('x?'):rep(1e5))",
        "return ('x'):find(('('):rep(1e5))",
        "return ('b'):rep(1e5):find('[' .. ('a'):rep(3e4) .. 'b]*$')"
      })
  @Tag("slow")
  void patternsThatBlowUpAreErrors(String source) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long begin = threads.getCurrentThreadCpuTime();
    assertThat(scripts.failure(source)).containsAnyOf("pattern too complex", "too many captures");
    assertThat((threads.getCurrentThreadCpuTime() - begin) / 1_000_000).isLessThan(5000);
  }

  /** Else a loop of such calls would keep the host for as many of them as it gives steps. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "t[1] = s .. 'y'",
        "t[1] = s:upper()",
        "t[1] = s == r",
        "t[1] = s < r",
        "t[s] = 1 t[1] = t[r]",
        "t[1] = rawequal(s, r)",
        "pcall(function() return s + 0 end)",
        "pcall(math.floor, s)",
        "table.sort({s, r})",
        "table.foreach(empty, type)",
        "cjson.encode(empty)",
        "cmsgpack.pack(empty)",
        "t[1] = ('y'):find(s)",
        "t[1] = ('y'):gmatch(s)()",
        "t[1] = s:find('y', 1, true)",
        "t[1] = s:rep(2)",
        "pcall(string.find, s, '.-.-.-y')",
        "loadstring(s)",
        "next(empty)",
        "collectgarbage()"
      })
  void whatANativeFunctionDoesCountsAsSteps(String work) {
    Libraries.openRedis(scripts.engine);
    int[] rounds = {0};
    scripts.engine.register(
        scripts.engine.globals(),
        "round",
        call -> {
          rounds[0]++;
          return 0;
        });
    LuaRun run =
        scripts.start(
            "local s, r, t, empty = ('x'):rep(1e6), ('x'):rep(1e6), {}, {} "
                + "for i = 1, 1e5 do empty[i] = i end for i = 1, 1e5 do empty[i] = nil end "
                + ("while true do round() " + work + " end"));
    for (int slices = 0; rounds[0] == 0; slices++) {
      assertThat(slices).as("slices until the first round").isLessThan(100_000);
      run.advance(10_000);
    }
    rounds[0] = 0;
    run.advance(2000);
    assertThat(rounds[0]).isLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", function(a, b) return a < b end"})
  void aLongSortIsInterrupted(String order) {
    boolean[] begun = {false};
    scripts.engine.register(
        scripts.engine.globals(),
        "begin",
        call -> {
          begun[0] = true;
          return 0;
        });
    LuaRun run =
        scripts.start(
            "local t = {} for i = 1, 1e5 do t[i] = i * 7919 % 100003 end begin() table.sort(t"
                + order
                + ") return t[1], t[5e4], t[1e5]");
    int slices = 0;
    while (run.advance(1000) == State.INTERRUPTED) {
      slices += begun[0] ? 1 : 0;
    }
    assertThat(slices).isGreaterThan(20);
    assertThat((Double) run.results()[0]).isLessThan((Double) run.results()[1]);
    assertThat((Double) run.results()[1]).isLessThan((Double) run.results()[2]);
  }

  /** Each mention of a table is a walk through all its slots, and writes next to nothing. */
  @ParameterizedTest
  @CsvSource({"cjson.encode, 3001", "cmsgpack.pack, 1003"})
  void aLongEncodingIsInterrupted(String encode, int length) {
    Libraries.openRedis(scripts.engine);
    LuaRun run =
        scripts.start(
            "local t, empty = {}, {} for i = 1, 1e4 do empty[i] = i end "
                + "for i = 1, 1e4 do empty[i] = nil end for i = 1, 1000 do t[i] = empty end "
                + ("begin() return #" + encode + "(t)"));
    boolean[] begun = {false};
    scripts.engine.register(
        scripts.engine.globals(),
        "begin",
        call -> {
          begun[0] = true;
          return 0;
        });
    int slices = 0;
    while (run.advance(1000) == State.INTERRUPTED) {
      slices += begun[0] ? 1 : 0;
    }
    assertThat(slices).isGreaterThan(20);
    assertThat(run.results()).containsExactly((double) length);
  }

  @Test
  void aTextIsFoundHoweverAlikeItsSurroundingsAre() {
    String source =
        "local s, w = ('a'):rep(%d), ('a'):rep(%d) .. 'b' "
            + "return s:find(w, 1, true), (s .. 'b' .. s):find(w, 1, true)";
    assertThat(scripts.run(String.format(source, 1_000_000, 500_000)))
        .isEqualTo("null 500001 1000001");
    assertThat(scripts.run(String.format(source, 10, 5))).isEqualTo("null 6 11");
  }

  @Test
  void deepRecursionIsALuaError() {
    assertThat(scripts.failure("local function f() return 1 + f() end f()"))
        .endsWith("stack overflow");
    assertThat(scripts.run("local function f() local ok, e = pcall(f) return e end return f()"))
        .isEqualTo("C stack overflow");
    assertThat(
            scripts.failure(
                "local t = setmetatable({}, {}) getmetatable(t).__index = "
                    + "function(s, k) return s[k .. 'x'] end return t.x"))
        .endsWith("stack overflow");
    assertThat(scripts.run("local function f() return coroutine.wrap(f)() end return (pcall(f))"))
        .isEqualTo("false");
    assertThat(
            scripts.failure(
                "local t = {} for i = 1, 200 do t = setmetatable({}, {__index = t}) end return"
                    + " t.x"))
        .endsWith("loop in gettable");
    assertThat(scripts.run("local t = {} setmetatable(t, {__call = t}) return (pcall(t))"))
        .isEqualTo("false");
  }

  @Test
  void codeThatIsNotTextIsRefused() {

    assertThat(scripts.run("return (loadstring('\\27Lua'))")).isEqualTo("null");
    assertThat(scripts.failure("return string.dump(print or type)")).contains("unable to dump");
    assertThat(
            scripts.run(
                "return io, package, require, dofile, loadfile, debug, module, os.time, os.exit"))
        .isEqualTo("null ".repeat(9).strip());
  }

  @Test
  void readOnlyTablesStayAsTheyAre() {
    scripts.engine.globals().setReadOnly(true);
    String refused = "Attempt to modify a readonly table";
    assertThat(scripts.failure("x = 1")).isEqualTo("test:1: " + refused);
    assertThat(scripts.failure("_G.print = 1")).isEqualTo("test:1: " + refused);
    assertThat(scripts.failure("rawset(_G, 'x', 1)")).isEqualTo(refused);
    assertThat(scripts.failure("setmetatable(_G, {})")).isEqualTo(refused);
    assertThat(scripts.failure("table.insert(_G, 1)")).isEqualTo(refused);
    assertThat(scripts.run("local t = {} t.x = 1 return t.x")).isEqualTo("1");
  }

  @Test
  void aKilledLoopInsideManyCoroutinesIsGone() {
    LuaRun run =
        scripts.start(
            "local function deep(n) if n == 0 then while true do end end "
                + "return coroutine.wrap(deep)(n - 1) end deep(100)");
    assertThat(run.advance(100_000)).isEqualTo(State.INTERRUPTED);
    run.abandon();
    assertThat(scripts.run("return coroutine.running() == nil")).isEqualTo("true");
  }

  @Test
  void nestingInJsonAndMessagePackIsBoundedWhateverTheSettings() {
    Libraries.openRedis(scripts.engine);
    String deep = "local t = {} for i = 1, 1e5 do t = {t} end ";
    String json = "cjson.decode(('['):rep(1e5) .. (']'):rep(1e5))";
    assertThat(scripts.failure(deep + "return cjson.encode(t)")).contains("excessive nesting");
    assertThat(scripts.failure("return " + json)).contains("too many nested data structures");
    assertThat(scripts.run("return cjson.encode_max_depth(1e9), cjson.decode_max_depth(1e9)"))
        .isEqualTo("1000000000 1000000000");
    assertThat(scripts.failure(deep + "return cjson.encode(t)")).contains("excessive nesting");
    assertThat(scripts.failure("return " + json)).contains("too many nested data structures");
    assertThat(scripts.run(deep + "return #cmsgpack.pack(t)")).isEqualTo("17");
    assertThat(scripts.failure("return cmsgpack.unpack(('\\145'):rep(1e5))"))
        .contains("stack overflow (in function mp_decode_to_lua_array)");
  }

  /** CVE-2025-49844: a collection while the parser runs took the name of the source from it. */
  @Test
  void aSourceThatOnlyItsParserKnowsKeepsItsName() {
    String source =
        """
        local function complaint(i)
          local parts = 0
          local _, message = load(function()
            collectgarbage()
            parts = parts + 1
            if parts < 50 then return 'local x = "' .. ('y'):rep(500) .. '" ' end
            return parts == 50 and 'x x' or nil
          end, '=chunk' .. i)
          return message
        end
        for i = 1, 99 do complaint(i) end
        return complaint(100)
        """;
    assertThat(scripts.run(source)).isEqualTo("chunk100:1: '=' expected near 'x'");
  }

  /** CVE-2024-46981 and its relatives: scripts that steer the collector while it is at work. */
  @Test
  void nothingThatAScriptTellsTheCollectorHarmsItsValues() {
    String source =
        """
        collectgarbage('stop') collectgarbage('setpause', 0) collectgarbage('setstepmul', 1e9)
        local weak = setmetatable({}, {__mode = 'kv', __gc = function() error('called') end})
        local threads, sum = {}, 0
        for i = 1, 200 do
          weak[{}] = {i}
          local closure = function() sum = sum + i return sum end
          threads[i] = coroutine.wrap(function(t)
            collectgarbage('step', i)
            local mine = {i, t, closure}
            coroutine.yield(mine)
            collectgarbage()
            return mine[1] + closure()
          end)
          threads[i]({i})
          if i % 3 == 0 then threads[i] = nil end
        end
        collectgarbage('restart')
        local last
        for i = 1, 200 do last = threads[i] and threads[i]() or last end
        return sum, last
        """;
    assertThat(scripts.run(source)).isEqualTo("13467 13667");
  }

  /** CVE-2025-46819: the brackets of long strings and comments, of any length and left open. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'return [' .. e | invalid long string delimiter near '[=",
        "'return [' .. e .. '[' | unfinished long string near '<eof>'",
        "'return [' .. e .. '[x]' .. e | unfinished long string near '<eof>'",
        "'--[' .. e .. '[ x ]' .. e .. '=]' | unfinished long comment near '<eof>'",
        "'--[' .. e .. ' x' | none",
        "'return [' .. e .. '[' .. string.char(13, 10) .. ']' .. e .. ']' | none"
      })
  void longBracketsEndWhereTheyShould(String text, String expected) {
    String source = "local e = ('='):rep(%d) local f, m = loadstring(%s) return m or 'none'";
    for (int length : new int[] {1, 79, 80, 81, 4096, 100_000}) {
      assertThat(scripts.run(String.format(source, length, text))).contains(expected.strip());
    }
  }
}
