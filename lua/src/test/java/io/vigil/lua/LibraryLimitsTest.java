package io.vigil.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.lua.lib.Libraries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits bind every library function, and refuse only what is excessive. */
class LibraryLimitsTest {
  private final Scripts scripts = new Scripts(Integer.MAX_VALUE);

  LibraryLimitsTest() {
    Libraries.openRedis(scripts.engine);
    scripts.engine.setMemoryLimit(4 << 20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cjson.decode('[' .. ('{},'):rep(1e5) .. '1]')",
        "cjson.decode('[' .. ('1,'):rep(4e5) .. '1]')",
        "cmsgpack.unpack(struct.pack('>BI4', 221, 1e5) .. string.char(144):rep(1e5))",
        "cmsgpack.unpack(struct.pack('>BI4', 221, 4e5) .. ('1'):rep(4e5))",
        "s:match(('('):rep(30) .. '.*' .. (')'):rep(30))",
        "assert(loadstring(('x=1 '):rep(1e5)))",
        "cjson.encode(t)",
        "cmsgpack.pack(t)",
        "table.concat(t)",
        "('%s'):rep(#t):format(unpack(t))",
        "struct.pack(('s'):rep(#t), unpack(t))",
        "for i = 1, #t do t[i] = select(2, pcall(assert, false, s)) assert(#t[i] > 99, t[i]) end",
        "for i = 1, 1e5 do t[i] = true end for i = 1, #t do t[i] = tostring(type) end",
        "for i = 1, #t do t[i] = {s:byte(1, 7000)} end"
      })
  void resultsAboveTheMemoryLimitAreRefused(String call) {
    String values = "local s, t = ('x'):rep(3e5), {} for i = 1, 45 do t[i] = s end; ";
    assertThat(scripts.failure(values + call)).contains("not enough memory");
    assertThat(scripts.run("return #('x'):rep(3e6)")).isEqualTo("3000000");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "#cjson.decode('[' .. ('1,'):rep(1e5) .. '1]'); 100001",
        "#('x'):rep(3e5):gsub('(.)', '%1%1'); 600000",
        "#('x'):rep(3e5):gsub('.', setmetatable({}, {__index = {x = 'yz'}})); 600000",
        "#('x'):rep(3e3):gsub('.', ('y'):rep(1e3)); 3000000",
        "(('x'):rep(1e5) .. ':42'):match('([^:]+)$'); 42",
        "('word '):rep(2e4):match('(.*)|(.*)'); null",
        "('a,'):rep(5e4):match('^(.-),(.-),(.-)!'); null",
        "#('a' .. (' '):rep(1e5) .. 'b '):match('^%s*(.-)%s*$'); 100002",
        "('a'):rep(60):find(('a*'):rep(60) .. 'b'); null",
        "('a'):rep(1e4):find(('.-'):rep(20) .. 'b'); null",
        "(('a'):rep(300) .. '=aa'):find('(a+)=%1'); 299 303 aa"
      })
  void whatIsNotExcessiveIsAnsweredInFewSteps(String expression, String expected) {
    assertThat(scripts.start("return " + expression).advance(5_000_000))
        .isEqualTo(LuaRun.State.FINISHED);
    assertThat(scripts.run("return " + expression)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return s:match('%b()')",
        "for m in s:gmatch('%b()') do return m end",
        "local m s:gsub('%b()', function(c) m = c end) return m"
      })
  void aLongSearchIsInterrupted(String search) {
    LuaRun run = scripts.start("local s = ('('):rep(6000) .. 'x)' " + search);
    int slices = 0;
    while (run.advance(1000) == LuaRun.State.INTERRUPTED) {
      slices++;
    }
    assertThat(slices).isGreaterThan(100);
    assertThat(run.results()[0]).hasToString("(x)");
  }

  /** A back-reference to an empty capture changes no match, but no failure is remembered. */
  @Test
  void rememberedFailuresChangeNoMatch() {
    String source =
        """
        local function any(t) return t[math.random(#t)] end
        for round = 1, 1000 do
          local s, p = '', ''
          for i = 1, 60 do s = s .. any{'a', 'aaa', 'b', 'bb', 'c'} end
          for i = 1, 4 do
            p = p .. '(' .. any{'a', 'b', 'c', '[ab]', '[^a]'} .. any{'*', '+', '-', '?', ''} .. ')'
          end
          local shown = '<%1,%2,%3,%4>'
          if s:gsub(p, shown) ~= s:gsub(p .. '(z?)%5', shown) then return s, p end
        end
        return 'same'
        """;
    assertThat(scripts.run(source)).isEqualTo("same");
  }
}
