package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.lua.LuaEngine;
import io.vigil.lua.LuaRun;
import io.vigil.lua.lib.Libraries;
import io.vigil.lua.value.LuaString;
import java.util.ArrayList;
import java.util.List;

/**
 * Lua source, and the parsers in the Lua libraries: patterns, format strings, JSON, MessagePack and
 * struct. Bad input may only raise a Lua error.
 */
final class LuaTarget implements FuzzTarget {
  static final int SOURCE = 0;

  private static final long MEMORY_BYTES = 2L << 20;
  private static final int STEPS = 10_000;

  /** A script that parses its argument, and a valid argument for it. */
  private record Parser(String script, String sample) {}

  private static final List<Parser> PARSERS =
      List.of(
          new Parser("return assert(loadstring(...))()", "return 1"),
          new Parser(
              "return cjson.encode(cjson.decode(...))",
              "{\"a\":[1,-2.5e3,null,true,\"\\ud83d\\ude00\\n\"]}"),
          new Parser(
              "return cmsgpack.pack(cmsgpack.unpack(...))",
              "\202\241a\223\1\315\1\2\300\331\1b\335\0\0\0\1\303"),
          new Parser(
              "local f = ... pcall(struct.size, f) pcall(struct.pack, f, 1, 2, '3', 4, 5, 6)"
                  + " return struct.unpack(f, ('\\3a\\0\\255'):rep(9))",
              ">!4bi3c0sxd"),
          new Parser(
              "local s = 'ab (c) 12' s:find(...) return s:gsub(..., '%1')",
              "^(%a+)%s-%b()()%f[ ][^a-c%d]?.*%1$"),
          new Parser(
              "return tonumber(...) or string.format(..., 1, -2.5, 3e300, 'a', 0/0)",
              "%-5d %+.3f %#g %q %x"));

  private static final String PROGRAMS =
      """
      local function f(n, ...) if n < 2 then return n, ... end return f(n - 1) + 1 end return f(9)
      local t = {1, 2, x = 3, [4.5] = [==[a]==]} for k, v in pairs(t) do t[k] = nil end --[[c]]
      local s = 0 for i = 10, 1, -2 do s = s + i % 3 ^ 2 / 0x1f end repeat s = s - 1 until s < 0
      while not a and 1 ~= 2 or #'\\65\\n' >= 1e1 do if a then break elseif b then else a = 1 end end
      local function f(a) return a .. 1, {a}, -a end for i = 1, 600 do f(i) end
      local t = setmetatable({}, {__index = function(t, k) return k end, __call = rawget}) t(t.a)
      local c = coroutine.wrap(function(a) coroutine.yield(a) error({}, 2) end) c(1) pcall(c)
      local c = coroutine.create(pcall) coroutine.resume(c, coroutine.yield) coroutine.status(c)
      local t = {3, 1, 2} table.sort(t, function(a, b) return a > b end) table.concat(t, ',', 1, 3)
      local t = {1} table.insert(t, 2^1, 5) table.remove(t, 1) return unpack(t, -1e0, 2^2)
      return ('abc'):rep(2^3):sub(-2^2, 1e1):upper():reverse():byte(1, 2^31), string.char(65)
      for a in ('a b'):gmatch('%w') do a:gsub('.', {a = 1}, 2^1) a:find('a', -2^31, true) end
      return select(-1e0, 1), tonumber('z', 36), xpcall(error, tostring), next({}), getfenv(1)
      return math.random(-2^3, 2^30), math.fmod(1, 0), math.ldexp(1, 2^9), bit.tohex(1, -2^3)
      return cmsgpack.unpack_limit(cmsgpack.pack({1}, 2), 2^1, 0), struct.unpack('b', 'ab', 2^1)
      cjson.encode_max_depth(2^3) cjson.encode_sparse_array(true, 2, 1e1) cjson.encode({[2^4] = 1})
      """;

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    PROGRAMS.lines().forEach(program -> seeds.add(Samples.input(SOURCE, program)));
    for (String nested : List.of("(", "{", "-", "a..", "a+", "a.", "function() return ")) {
      seeds.add(Samples.input(SOURCE, "return " + nested.repeat(210) + "a"));
    }
    for (int i = 0; i < PARSERS.size(); i++) {
      seeds.add(Samples.input(i, PARSERS.get(i).sample()));
    }
    return seeds;
  }

  @Override
  public void run(byte[] input) {
    if (input.length == 0) {
      return;
    }
    LuaEngine engine = new LuaEngine(MEMORY_BYTES);
    Libraries.openStandard(engine, () -> 0);
    Libraries.openRedis(engine);
    byte[] script = PARSERS.get((input[0] & 0xff) % PARSERS.size()).script().getBytes(ISO_8859_1);
    LuaRun run =
        engine.start(
            engine.load(script, LuaString.of("@fuzz")), engine.newString(Samples.content(input)));
    if (run.advance(STEPS) == LuaRun.State.INTERRUPTED) {
      run.abandon();
    }
    assertThat(run.isOver()).isTrue();
  }
}
