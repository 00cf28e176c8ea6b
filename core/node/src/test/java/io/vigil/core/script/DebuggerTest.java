package io.vigil.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SCRIPT DEBUG: a client that steps through its script. */
class DebuggerTest {
  private static final String SCRIPT =
      """
      local n = redis.call('incr', KEYS[1])
      n = n + 1
      return n\
      """;

  private final CommandTester node = new CommandTester();
  private final TestClient client = node.connect();

  /** What the client sees, without the frame of the protocol. */
  private String say(String... words) {
    client.send(words);
    node.world().runTurns();
    return client.takeText().replace("\r\n", "\n");
  }

  private void begin(String mode) {
    assertThat(say("SCRIPT", "DEBUG", mode)).isEqualTo("+OK\n");
    assertThat(say("EVAL", SCRIPT, "1", "k"))
        .isEqualTo(
            """
            *2
            +* Stopped at 1, stop reason = step over
            +-> 1   local n = redis.call('incr', KEYS[1])
            """);
  }

  @Test
  void stepsThroughAScriptWhileOthersWait() {
    begin("SYNC");
    TestClient other = node.connect();
    other.send("GET", "k");
    assertThat(say("step"))
        .isEqualTo(
            """
            *4
            +<redis> incr k
            +<reply> 1
            +* Stopped at 2, stop reason = step over
            +-> 2   n = n + 1
            """);
    assertThat(say("print", "n")).isEqualTo("*1\n+<value> 1\n");
    assertThat(other.takeText()).isEmpty();
    assertThat(say("continue")).isEqualTo("*1\n+<endsession>\n:2\n");
    assertThat(client.isClosed()).isTrue();
    assertThat(other.takeText()).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void onACopyNobodySeesWhatTheScriptDoes() {
    node.run("SET", "k", "10");
    node.run("RPUSH", "list", "a", "b");
    begin("YES");
    assertThat(say("s")).contains("<reply> 11");
    assertThat(node.text("GET", "k")).isEqualTo("$2\r\n10\r\n");
    node.run("SET", "k", "20");
    assertThat(say("redis", "lrange", "list", "0", "-1")).contains("<reply> [\"a\",\"b\"]");
    assertThat(say("redis", "get", "k")).contains("<reply> \"11\"");
    assertThat(say("redis", "flushall")).contains("<reply> \"+OK\"");
    assertThat(say("c")).isEqualTo("*1\n+<endsession>\n:12\n");
    assertThat(node.text("GET", "k")).isEqualTo("$2\r\n20\r\n");
    assertThat(node.text("DBSIZE")).isEqualTo(":2\r\n");
  }

  @Test
  void aClientThatLeavesStopsTheScriptNoMore() {
    begin("SYNC");
    client.hangUp();
    node.world().runTurns();
    assertThat(node.text("INCR", "k")).isEqualTo(":2\r\n");
  }

  @Test
  void aBreakpointStopsNobodyWhoHasLeft() {
    client.raw("SCRIPT", "DEBUG", "SYNC");
    client.send(
        "EVAL", "redis.call('SET', 'k', 1)\nredis.breakpoint()\nredis.call('INCR', 'k')", "0");
    node.world().runTurns();
    client.hangUp();
    node.world().runTurns();
    assertThat(node.text("INCR", "k")).isEqualTo(":3\r\n");
  }

  @Test
  void aShutdownDoesNotWaitForWhoSteps() {
    begin("SYNC");
    say("step");
    new ShutdownSequence(node.world().env(node.disk()), node.node().shutdownOwner(null, () -> {}))
        .request(new ShutdownSequence.Options(true, false, false, false), null);
    node.world().advanceMs(100);
    assertThat(node.world().exitStatus()).isZero();
    assertThat(node.world().logged()).contains("DB saved on disk");
  }

  @Test
  void aCopyIsForgottenWithItsClient() {
    node.run("SET", "k", "1");
    long usedBytes = node.node().keyspace().memory().usedBytes();
    begin("YES");
    assertThat(node.node().keyspace().memory().usedBytes()).isGreaterThan(usedBytes);
    client.hangUp();
    node.world().runTurns();
    assertThat(node.node().keyspace().memory().usedBytes()).isEqualTo(usedBytes);
    assertThat(node.text("GET", "k")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aBugThatShowsOnACopyEndsTheSessionOnly() {
    node.run("SET", "k", "1");
    long usedBytes = node.node().keyspace().memory().usedBytes();
    node.node()
        .services()
        .table()
        .add(
            CommandSpec.command("broken")
                .arity(1)
                .flags(CommandFlag.WRITE)
                .handler(
                    (Invocation in) -> {
                      throw new IllegalStateException("planted");
                    }));
    say("SCRIPT", "DEBUG", "YES");
    say("EVAL", "redis.call('incr', KEYS[1])\nredis.call('broken')", "1", "k");
    assertThat(say("step")).contains("<reply> 2");
    say("step");
    assertThat(client.isClosed()).isTrue();
    assertThat(node.text("INCR", "k")).isEqualTo(":2\r\n");
    assertThat(node.node().keyspace().memory().usedBytes()).isEqualTo(usedBytes);
    assertThat(node.text("EVAL", "return redis.call('get', 'k')", "0")).isEqualTo("$1\r\n2\r\n");
    client.hangUp();
    TestClient next = node.connect();
    next.send("SCRIPT", "DEBUG", "YES");
    next.send("EVAL", "return 1", "0");
    node.world().runTurns();
    assertThat(next.takeText()).contains("Stopped at 1");
  }

  @Test
  void aLoopThatNeverEndsIsStopped() {
    say("SCRIPT", "DEBUG", "SYNC");
    say("EVAL", "local n = 0 while true do n = n + 1 end", "0");
    node.world().mostTurns(2);
    client.send("continue");
    node.world().runTurns();
    node.world().passMs(6000);
    node.world().mostTurns(1000);
    node.world().runTurns();
    assertThat(client.takeText()).contains("stop reason = timeout reached, infinite loop?");
    assertThat(say("abort")).contains("script aborted for user request");
  }

  @Test
  void whatIsWrongWithTheScriptEndsTheSession() {
    say("SCRIPT", "DEBUG", "YES");
    assertThat(say("EVAL", "return (", "0"))
        .startsWith("*1\n+<endsession>\n-ERR Error compiling script");
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void isRefusedWhereItCannotBe() {
    assertThat(say("SCRIPT", "DEBUG", "MAYBE")).isEqualTo("-ERR Use SCRIPT DEBUG YES/SYNC/NO\n");
    say("SCRIPT", "DEBUG", "SYNC");
    assertThat(say("EVALSHA", "0".repeat(40), "0"))
        .isEqualTo("-ERR Please use EVAL instead of EVALSHA for debugging\n");
    say("MULTI");
    say("EVAL", "return 1", "0");
    assertThat(say("EXEC")).contains("-ERR A script cannot be debugged inside a transaction");
  }

  @Test
  void onlyOneCopyIsMade() {
    begin("YES");
    TestClient other = node.connect();
    other.raw("SCRIPT", "DEBUG", "YES");
    assertThat(other.raw("EVAL", "return 1", "0"))
        .contains("-ERR Another script is being debugged on a copy of the data.");
    assertThat(say("abort")).contains("<endsession>");
    TestClient later = node.connect();
    later.raw("SCRIPT", "DEBUG", "YES");
    later.send("EVAL", "return 1", "0");
    node.world().runTurns();
    assertThat(later.takeText()).contains("* Stopped at 1");
  }

  @Test
  void aScriptIsShownToItsLastLine() {
    begin("SYNC");
    assertThat(say("whole")).startsWith("*3\n").endsWith("+   3   return n\n");
    assertThat(say("list", "2", "0")).isEqualTo("*1\n+   2   n = n + 1\n");
    assertThat(say("list", "4")).startsWith("*3\n");
    assertThat(say("break", "4")).isEqualTo("*1\n+Wrong line number.\n");
  }

  /** Whatever a client says to the debugger, the node goes on. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void nonsenseDoesNoHarm(long seed) {
    Random random = new Random(seed);
    String[] words = {
      "print",
      "list",
      "break",
      "eval",
      "redis",
      "maxlen",
      "trace",
      "whole",
      "p",
      "b",
      "l",
      "m",
      "",
      "n",
      "0",
      "-1",
      "2147483648",
      "-99999999999999999999",
      "\0",
      "\r\n",
      "(",
      "x\0y",
      "KEYS",
      "return {n, redis}",
      "set",
      "k",
      "\u00ff",
      "%s%n",
      "x".repeat(700)
    };
    for (int session = 0; session < 20; session++) {
      TestClient one = node.connect();
      one.send("SCRIPT", "DEBUG", random.nextBoolean() ? "YES" : "SYNC");
      one.send("EVAL", SCRIPT, "1", "k" + session);
      node.world().runTurns();
      for (int i = 0; i < 50 && !one.isClosed(); i++) {
        String[] said = new String[1 + random.nextInt(4)];
        Arrays.setAll(said, at -> words[random.nextInt(words.length)]);
        one.send(said);
        node.world().runTurns();
        one.takeText();
      }
      one.sendRaw("*-5\r\n$99999999999\r\n\0\0");
      one.hangUp();
      node.world().runTurns();
      assertThat(node.text("PING")).isEqualTo("+PONG\r\n");
    }
    assertThat(node.world().logged()).noneMatch(line -> line.contains("Unexpected failure"));
  }
}
