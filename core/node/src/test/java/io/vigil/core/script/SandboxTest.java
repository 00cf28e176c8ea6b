package io.vigil.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a hostile script gets: an error, and a server that goes on. */
class SandboxTest {
  private final CommandTester node = new CommandTester("vigil-script-memory 16mb\n");

  private String eval(String script) {
    return node.text("EVAL", script, "0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call = nil",
        "redis.x = 1",
        "string.rep = nil",
        "_G.x = 1",
        "rawset(_G, 'x', 1)",
        "setmetatable(_G, nil)",
        "getmetatable(_G).__index = nil",
        "getmetatable('').__index = nil",
        "string.gsub = nil",
        "table.insert(redis, 1)",
        "cjson.encode = nil",
        "cmsgpack.pack = nil",
        "struct.pack = nil",
        "bit.band = nil",
        "math.random = nil",
        "getmetatable(redis).x = 1",
        "setmetatable(redis, {})",
        "setmetatable(cjson, {})",
        "getmetatable(1).__index = redis",
        "getmetatable(nil).__index = redis",
        "getmetatable(true).__index = redis",
        "getmetatable(print).__index = redis",
        "getmetatable(cjson.null).__index = redis",
        "setfenv(0, {}) x = 1",
        "loadstring('x = 1')()"
      })
  void nothingThatOthersSeeCanBeChanged(String script) {
    assertThat(eval(script)).startsWith("-ERR ");
    assertThat(eval("return redis.call('PING').ok .. string.rep('x', 2) .. ('y'):upper()"))
        .isEqualTo("$7\r\nPONGxxY\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"io", "package", "require", "dofile", "loadfile", "debug", "print", "java"})
  void thereIsNoWayOut(String name) {
    assertThat(eval("return " + name))
        .contains("Script attempted to access nonexistent global variable '" + name + "'");
  }

  @Test
  void osHasOnlyTheClock() {
    assertThat(
            eval(
                "local names = '' for name in pairs(os) do names = names .. name end return names"))
        .isEqualTo("$5\r\nclock\r\n");
    assertThat(eval("os.clock = nil")).contains("readonly table");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return string.rep('x', 1e9)",
        "local t = {} for i = 1, 1e9 do t[i] = string.rep('x', 1000) .. i end",
        "local s = 'x' while true do s = s .. s end",
        "return unpack({}, 1, 1e8)",
        "return unpack({}, 0, 2^31 - 1)",
        "local function f() return 1 + f() end return f()",
        "return string.rep('(', 100000):find(string.rep('(', 100000))",
        "return loadstring('return ' .. string.rep('(', 100000) .. '1' .. string.rep(')',"
            + " 100000))()",
        "return cjson.decode(string.rep('[', 100000))",
        "return (string.rep('a', 100)):find(string.rep('a?', 50) .. 'b')",
        "return assert(loadstring('return [' .. string.rep('=', 1e6)))",
        "return assert(loadstring('return --[' .. string.rep('=', 1e6) .. '['))",
        "return bit.tohex(1, -2^31) + {}",
        "local t = {} for i = 1, 1e5 do t = {t} end return cjson.encode(t)",
        "return cmsgpack.unpack(string.rep('\\145', 100000))"
      })
  @Tag("extended")
  void whatAsksForTooMuchFails(String script) {
    assertThat(eval(script)).startsWith("-ERR ");
    assertThat(eval("return 1")).isEqualTo(":1\r\n");
  }

  @Test
  void memoryIsGivenBackAfterAScriptThatNeededTooMuch() {
    eval("local t = {} for i = 1, 1e9 do t[i] = string.rep('x', 1000) .. i end");
    assertThat(eval("return #string.rep('x', 4e6)")).isEqualTo(":4000000\r\n");
  }

  @Test
  void memoryCanBeGrantedAndTakenWhileTheServerRuns() {
    String twentyMegabytes = "return #string.rep('x', 2e7)";
    assertThat(eval(twentyMegabytes)).contains("not enough memory");
    assertThat(node.text("CONFIG", "SET", "vigil-script-memory", "64mb")).isEqualTo("+OK\r\n");
    assertThat(eval(twentyMegabytes)).isEqualTo(":20000000\r\n");
    assertThat(node.text("CONFIG", "SET", "vigil-script-memory", "16mb")).isEqualTo("+OK\r\n");
    assertThat(eval(twentyMegabytes)).contains("not enough memory");
  }

  @Test
  void deepResultsEndWhereTheStackOfLuaWould() {
    String reply = eval("local t = {} t[1] = t return t");
    assertThat(reply).endsWith("-ERR reached lua stack limit\r\n");
    assertThat(node.text("PING")).isEqualTo("+PONG\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return {ok='a\\r\\n+b'}",
        "return {err='a\\r\\n+b'}",
        "return redis.status_reply('a\\r\\n+b')",
        "return redis.error_reply('a\\r\\n+b')",
        "return redis.error_reply('a\\n+b')",
        "error('a\\r\\n+b')",
        "error({err='a\\r\\n+b'})",
        "return redis.call('a\\r\\n+b')",
        "return nosuch['a\\r\\n+b']",
        "return _G['a\\r\\n+b']"
      })
  void noTextBecomesAReplyOfItsOwn(String script) {
    String reply = eval(script);
    assertThat(reply.indexOf("\r\n")).isEqualTo(reply.length() - 2);
    assertThat(reply.indexOf('\n')).isEqualTo(reply.length() - 1);
  }

  @Test
  void aScriptHasTheRightsOfWhoRunsIt() {
    node.run("ACL", "SETUSER", "reader", "on", ">word", "~own:*", "+@read", "+eval", "+evalsha");
    String digest =
        node.text("SCRIPT", "LOAD", "return redis.call(ARGV[1], ARGV[2])").substring(5, 45);
    assertThat(node.text("EVALSHA", digest, "0", "INCR", "n")).isEqualTo(":1\r\n");
    TestClient reader = node.connect();
    reader.raw("AUTH", "reader", "word");
    assertThat(reader.raw("EVALSHA", digest, "0", "GET", "own:x")).isEqualTo("$-1\r\n");
    assertThat(reader.raw("EVALSHA", digest, "0", "GET", "n"))
        .startsWith("-ERR The user executing");
    assertThat(reader.raw("EVALSHA", digest, "0", "INCR", "own:x"))
        .startsWith("-ERR The user executing");
    assertThat(node.text("EVALSHA", digest, "0", "INCR", "n")).isEqualTo(":2\r\n");
  }

  @Test
  void librariesCannotChangeWhatOthersSee() {
    for (String change :
        new String[] {
          "redis.call = nil", "redis.log = nil", "math.abs = nil", "_G.x = 1", "y = 1"
        }) {
      String source = "#!lua name=l\nredis.register_function('f', function() end) " + change;
      assertThat(node.text("FUNCTION", "LOAD", source)).startsWith("-ERR ");
      String later = "#!lua name=l\nredis.register_function('f', function() " + change + " end)";
      node.text("FUNCTION", "LOAD", "REPLACE", later);
      assertThat(node.text("FCALL", "f", "0")).startsWith("-ERR ");
    }
  }
}
