package io.vigil.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Functions against a node: how they are loaded, kept and called. */
class FunctionTest {
  private static final String LIBRARY =
      "#!lua name=lib\n"
          + "local function put(keys, args) return redis.call('SET', keys[1], args[1]) end\n"
          + "redis.register_function('put', put)\n"
          + "redis.register_function{function_name = 'get', flags = {'no-writes'},"
          + " callback = function(keys) return redis.call('GET', keys[1]) end}\n";

  private final CommandTester node = new CommandTester("enable-debug-command yes\n");

  @Test
  void aLibraryIsLoadedOnceAndItsFunctionsCalled() {
    assertThat(node.text("FUNCTION", "LOAD", LIBRARY)).isEqualTo("$3\r\nlib\r\n");
    assertThat(node.text("FUNCTION", "LOAD", LIBRARY))
        .isEqualTo("-ERR Library 'lib' already exists\r\n");
    assertThat(node.text("FUNCTION", "LOAD", "REPLACE", LIBRARY)).isEqualTo("$3\r\nlib\r\n");
    assertThat(node.text("FCALL", "put", "1", "a", "1")).isEqualTo("+OK\r\n");
    assertThat(node.text("FCALL_RO", "get", "1", "a")).isEqualTo("$1\r\n1\r\n");
    assertThat(node.text("FCALL_RO", "put", "1", "a", "1"))
        .isEqualTo("-ERR Can not execute a script with write flag using *_ro command.\r\n");
    node.text("FUNCTION", "DELETE", "lib");
    assertThat(node.text("FCALL", "put", "1", "a", "1")).isEqualTo("-ERR Function not found\r\n");
  }

  @Test
  void aLibraryThatCannotBeLoadedLeavesTheOldOne() {
    node.text("FUNCTION", "LOAD", LIBRARY);
    assertThat(node.text("FUNCTION", "LOAD", "REPLACE", "#!lua name=lib\nredis.call('PING')"))
        .isEqualTo(
            "-ERR Error registering functions: ERR user_function:2: Script attempted to access"
                + " nonexistent global variable 'call'\r\n");
    assertThat(node.text("FUNCTION", "LOAD", "#!lua name=other\n" + LIBRARY.substring(14)))
        .isEqualTo("-ERR Function put already exists\r\n");
    assertThat(node.text("FCALL", "put", "1", "a", "1")).isEqualTo("+OK\r\n");
  }

  @Test
  @Tag("slow")
  void aLibraryThatDoesNotEndIsGivenUp() {
    assertThat(node.text("FUNCTION", "LOAD", "#!lua name=lib\nwhile true do end"))
        .isEqualTo("-ERR Error registering functions: ERR FUNCTION LOAD timeout\r\n");
    byte[] endless = "#!lua name=lib\nwhile true do end".getBytes(StandardCharsets.ISO_8859_1);
    String payload =
        new String(DumpPayload.ofLibraries(List.of(endless)), StandardCharsets.ISO_8859_1);
    assertThat(node.text("FUNCTION", "RESTORE", payload))
        .isEqualTo("-ERR Error registering functions: ERR FUNCTION LOAD timeout\r\n");
    assertThat(node.text("FUNCTION", "LOAD", LIBRARY)).isEqualTo("$3\r\nlib\r\n");
  }

  @Test
  void librariesSurviveADataFileAndAPayload() {
    node.text("FUNCTION", "LOAD", LIBRARY);
    assertThat(node.text("DEBUG", "RELOAD")).isEqualTo("+OK\r\n");
    assertThat(node.text("FCALL", "put", "1", "a", "1")).isEqualTo("+OK\r\n");
    byte[] payload = ((Reply.Bulk) node.run("FUNCTION", "DUMP")).bytes();
    String words = new String(payload, StandardCharsets.ISO_8859_1);
    assertThat(node.text("FUNCTION", "RESTORE", words))
        .isEqualTo("-ERR Library lib already exists\r\n");
    node.text("FUNCTION", "FLUSH");
    assertThat(node.text("FUNCTION", "RESTORE", words)).isEqualTo("+OK\r\n");
    assertThat(node.text("FCALL", "get", "1", "a")).isEqualTo("$1\r\n1\r\n");
    assertThat(node.text("FUNCTION", "RESTORE", words.replace("lib", "bil")))
        .isEqualTo("-ERR DUMP payload version or checksum are wrong\r\n");
  }

  @Test
  void aFunctionThatNeverEndsIsKilledAsOne() {
    node.text(
        "FUNCTION",
        "LOAD",
        "#!lua name=slow\nredis.register_function('slow', function() while true do end end)");
    node.world().mostTurns(2);
    TestClient busy = node.connect();
    busy.send("FCALL", "slow", "0");
    TestClient other = node.connect();
    assertThat(other.raw("FUNCTION", "STATS"))
        .startsWith("*4\r\n$14\r\nrunning_script\r\n*6\r\n$4\r\nname\r\n$4\r\nslow\r\n");
    assertThat(other.raw("SCRIPT", "KILL")).startsWith("-BUSY ").contains("FUNCTION KILL");
    assertThat(other.raw("FUNCTION", "KILL")).isEqualTo("+OK\r\n");
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().runTurns();
    assertThat(busy.takeText()).endsWith(" script: slow, on @user_function:2.\r\n");
  }

  @Test
  void whatFunctionsKeepIsBoundedTogether() {
    CommandTester small = new CommandTester("vigil-script-memory 16mb\n");
    String keeper =
        "#!lua name=%s\nlocal kept = {} redis.register_function('%s', function()"
            + " kept[#kept + 1] = string.rep('x', 3e6) return #kept end)";
    for (String name : new String[] {"one", "two", "three"}) {
      small.text("FUNCTION", "LOAD", keeper.replace("%s", name));
      small.text("FCALL", name, "0");
      small.text("FCALL", name, "0");
    }
    assertThat(small.text("FCALL", "one", "0")).contains("not enough memory");
    small.text("FUNCTION", "DELETE", "two");
    assertThat(small.text("FCALL", "one", "0")).isEqualTo(":3\r\n");
  }
}
