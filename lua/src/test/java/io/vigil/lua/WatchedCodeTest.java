package io.vigil.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.lua.value.LuaString;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a debugger sees of code that was loaded for it: lines, functions and variables. */
@BothWays
class WatchedCodeTest {
  /** Prints what the reference implementation's hook sees at each line of the program. */
  private static final String WATCHER =
      """
      local program = loadfile('program.lua')
      debug.sethook(function(event, line)
        if debug.getinfo(2, 'S').source ~= '@program.lua' then return end
        local seen = {line}
        local i = 1
        while true do
          local name, value = debug.getlocal(2, i)
          if not name then break end
          local shown = type(value) == 'number' or type(value) == 'string'
          if name ~= '(*temporary)' then
            seen[#seen + 1] = name .. '=' .. (shown and value or type(value))
          end
          i = i + 1
        end
        print(table.concat(seen, ' '))
      end, 'l')
      program()
      """;

  private final int translateAfter;

  WatchedCodeTest(int translateAfter) {
    this.translateAfter = translateAfter;
  }

  @TempDir private Path folder;

  @Tag("extended")
  @Tag("peer")
  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        local n = 0
        for i = 1, 2 do
          if i == 1 then
            n = n + 1
          elseif n > 5 then
            n = 0
          else
            n = n + 2
          end
        end
        while n < 5 do
          n = n + 1
          if n == 4 then
            break
          end
        end
        repeat
          local less = n - 1
          n = less
        until n < 3
        for k, v in pairs({a = 1, b = 2}) do
          n = n + v
        end
        while true do break end
        for i = 1, 0 do n = 7 end
        """,
        """
        local function add(x, y)
          local z = x + y
          return z
        end

        local t = {
          a = 1,
          b = add(
            1,
            2),
          3, 4}
        local s = add(t.a,
          t.b)
        do
          local s = 1
          local s = 2
        end
        local up = 5
        local function counter()
          up = up + 1
          return add(up, 1)
        end
        local x, y = counter(), counter()
        t.f = function(self, v) return v end
        t:f(3) t:f(4)
        if x then x = 1 end y = 2
        return x
        """,
        """
        table.sort({3, 1, 2}, function(a, b)
          return a < b
        end)
        local ok, e = pcall(function()
          local inner = 1
          error('x', 0)
        end)
        local long = 'a' ..
          'b' ..
          e
        local both = ok and long or e
        local fs = {}
        for i = 1, 2 do
          fs[i] = function() return i end
        end
        for i, f in ipairs(fs) do f() end
        """
      })
  void linesAndVariablesAreThoseOfTheReference(String program) throws Exception {
    assertThat(ours(program)).containsExactlyElementsOf(reference(program));
  }

  private List<String> reference(String program) throws Exception {
    Files.writeString(folder.resolve("program.lua"), program);
    Files.writeString(folder.resolve("watcher.lua"), WATCHER);
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder("lua5.1", "watcher.lua")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return Files.readAllLines(output);
  }

  private List<String> ours(String program) {
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(seen, false, StandardCharsets.ISO_8859_1);
    LuaEngine engine = LuaMain.newEngine(out, translateAfter);
    LuaRun run = engine.start(load(engine, program));
    while (run.advance(1000) != LuaRun.State.FINISHED) {
      assertThat(run.error()).isNull();
      if (run.state() == LuaRun.State.PAUSED) {
        out.println(line(run.stack().getFirst()));
      }
    }
    out.flush();
    return seen.toString(StandardCharsets.ISO_8859_1).lines().toList();
  }

  private static LuaClosure load(LuaEngine engine, String program) {
    byte[] source = program.getBytes(StandardCharsets.ISO_8859_1);
    return engine.loadWatched(source, LuaString.of("@program.lua"), line -> true);
  }

  private static String line(StackLevel level) {
    StringBuilder line = new StringBuilder().append(level.line());
    for (StackLevel.Variable variable : level.variables()) {
      boolean shown = variable.value() instanceof Double || variable.value() instanceof LuaString;
      line.append(' ').append(variable.name()).append('=');
      line.append(
          shown
              ? LuaOperators.toLuaString(variable.value())
              : LuaOperators.typeName(variable.value()));
    }
    return line.toString();
  }

  @Test
  void theStackTellsWhoCalledWhom() {
    LuaEngine engine = LuaMain.newEngine(System.out, translateAfter);
    String program =
        """
        local t = {}
        function t.inner(a) return a end
        local function outer(b)
          return (t.inner(b))
        end
        outer(7)
        """;
    LuaRun run =
        engine.start(
            engine.loadWatched(
                program.getBytes(StandardCharsets.ISO_8859_1),
                LuaString.of("@p"),
                line -> line == 2));
    assertThat(run.advance(100)).isEqualTo(LuaRun.State.PAUSED);
    assertThat(run.advance(100)).isEqualTo(LuaRun.State.PAUSED);
    assertThat(run.stack())
        .extracting(StackLevel::function)
        .containsExactly("inner", "outer", null);
    assertThat(run.stack()).extracting(StackLevel::line).containsExactly(2, 4, 6);
    assertThat(run.stack().getFirst().variables())
        .containsExactly(new StackLevel.Variable("a", 7.0));
  }

  @Test
  void anotherFunctionRunsWhileARunIsPaused() {
    LuaEngine engine = LuaMain.newEngine(System.out, translateAfter);
    LuaRun run = engine.start(load(engine, "local a = 1\nreturn a"));
    assertThat(run.advance(100)).isEqualTo(LuaRun.State.PAUSED);
    LuaRun within = engine.startWithin(scriptOf(engine, "error('no')"));
    assertThat(within.advance(100)).isEqualTo(LuaRun.State.FAILED);
    assertThat(within.error()).hasMessage("w:1: no");
    within = engine.startWithin(scriptOf(engine, "return 2"));
    assertThat(within.advance(100)).isEqualTo(LuaRun.State.FINISHED);
    assertThat(within.results()).containsExactly(2.0);
    assertThat(run.advance(100)).isEqualTo(LuaRun.State.PAUSED);
    assertThat(run.advance(100)).isEqualTo(LuaRun.State.FINISHED);
    assertThat(run.results()).containsExactly(1.0);
  }

  private static LuaClosure scriptOf(LuaEngine engine, String source) {
    return engine.load(source.getBytes(StandardCharsets.ISO_8859_1), LuaString.of("@w"));
  }
}
