package io.vigil.core.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Invariant;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import io.vigil.core.propagation.AofSink;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts against a node: what they answer, what they leave, and how they end. */
class ScriptTest {
  private final CommandTester node = new CommandTester();

  private String eval(String script, String... keysAndArguments) {
    return evalKeys(script, 0, keysAndArguments);
  }

  private String evalKeys(String script, int keys, String... rest) {
    String[] words = new String[3 + rest.length];
    words[0] = "EVAL";
    words[1] = script;
    words[2] = Integer.toString(keys);
    System.arraycopy(rest, 0, words, 3, rest.length);
    return node.text(words);
  }

  @Test
  void callsCommandsWithKeysAndArguments() {
    assertThat(evalKeys("return redis.call('SET', KEYS[1], ARGV[1])", 1, "k", "v"))
        .isEqualTo("+OK\r\n");
    assertThat(eval("return redis.call('GET', 'k')")).isEqualTo("$1\r\nv\r\n");
    assertThat(eval("return {1, 'two', {3}, false}"))
        .isEqualTo("*4\r\n:1\r\n$3\r\ntwo\r\n*1\r\n:3\r\n$-1\r\n");
  }

  @Test
  void errorsSayWhereTheyHappened() {
    assertThat(eval("\nreturn redis.call('LPUSH', 'k')"))
        .startsWith("-ERR Wrong number of args calling Redis command from script script: ")
        .endsWith(", on @user_script:2.\r\n");
    assertThat(eval("return nosuch"))
        .contains("Script attempted to access nonexistent global variable 'nosuch'");
    assertThat(eval("nosuch = 1")).contains("Attempt to modify a readonly table");
    assertThat(eval("return redis.pcall('NOSUCH').err"))
        .isEqualTo("$44\r\nERR Unknown Redis command called from script\r\n");
  }

  /** Nobody knows how far it got: the script must not go on, nor the node. */
  @Test
  void aWriteThatIsCutOffEndsTheNode() {
    CommandSpec halfDone =
        CommandSpec.command("halfdone")
            .group(CommandGroup.STRING)
            .since("1.0.0")
            .arity(1)
            .flags(CommandFlag.WRITE)
            .handler(
                (DataInvocation call) -> {
                  call.dirty(1);
                  throw new OutOfMemoryError("planted");
                });
    node.node().services().table().add(halfDone);
    assertThatThrownBy(() -> eval("return redis.pcall('HALFDONE')"))
        .isInstanceOf(Invariant.class)
        .hasMessageContaining("halfdone");
  }

  /** Its reply would come to the next script. */
  @Test
  void keysDoNotMigrateFromAScript() {
    node.text("SET", "k", "v");
    assertThat(eval("return redis.call('MIGRATE', 'host', 1, 'k', 0, 1)"))
        .startsWith("-ERR MIGRATE cannot run inside a transaction or a script");
    assertThat(eval("return redis.call('GET', 'k')")).isEqualTo("$1\r\nv\r\n");
  }

  @Test
  void whatIsNoNumberIsAnsweredAsLuaPrintsIt() {
    assertThat(eval("return {double = 0/0}")).isEqualTo("$4\r\n-nan\r\n");
    assertThat(eval("return tostring(0/0)")).isEqualTo("$4\r\n-nan\r\n");
  }

  @Test
  void aScriptIsFoundByItsDigest() {
    String digest = node.text("SCRIPT", "LOAD", "return 7").substring(5, 45);
    assertThat(node.text("EVALSHA", digest, "0")).isEqualTo(":7\r\n");
    assertThat(node.text("EVALSHA", digest.toUpperCase(java.util.Locale.ROOT), "0"))
        .isEqualTo(":7\r\n");
    assertThat(node.text("SCRIPT", "SHOW", digest)).isEqualTo("$8\r\nreturn 7\r\n");
    assertThat(node.text("SCRIPT", "SHOW", "7")).isEqualTo("-NOSCRIPT No matching script.\r\n");
    node.text("SCRIPT", "FLUSH");
    assertThat(node.text("EVALSHA", digest, "0")).startsWith("-NOSCRIPT ");
  }

  @Test
  void theCacheKeepsWhatWasLoadedAndTheLastOfTheRest() {
    String loaded = node.text("SCRIPT", "LOAD", "return 'loaded'").substring(5, 45);
    String first = ScriptCache.digest(new byte[] {'r', 'e', 't', 'u', 'r', 'n', ' ', '0'}, 0, 8);
    for (int i = 0; i <= 500; i++) {
      eval("return " + i);
    }
    assertThat(node.text("SCRIPT", "EXISTS", loaded, first)).isEqualTo("*2\r\n:1\r\n:0\r\n");
  }

  @Test
  void timeStandsStillWhileAScriptRuns() {
    assertThat(
            eval(
                "local a = redis.call('TIME'); for i = 1, 1e5 do end; "
                    + "local b = redis.call('TIME'); return a[1] == b[1] and a[2] == b[2]"))
        .isEqualTo(":1\r\n");
  }

  @Test
  void whoWaitsIsServedAfterTheScript() {
    TestClient waiting = node.connect();
    waiting.send("BLPOP", "list", "0");
    eval("redis.call('LPUSH', 'list', 'a'); redis.call('DEL', 'list'); return 1");
    assertThat(waiting.takeText()).isEmpty();
    eval("return redis.call('LPUSH', 'list', 'b')");
    assertThat(waiting.takeText()).isEqualTo("*2\r\n$4\r\nlist\r\n$1\r\nb\r\n");
  }

  @Test
  void effectsGoOutAsOneUnit() {
    assertThat(
            effects("redis.call('SET', 'a', 1); redis.call('GET', 'a'); redis.call('INCR', 'a')"))
        .containsExactly("0 MULTI", "0 SET a 1", "0 INCR a", "0 EXEC");
    assertThat(effects("return redis.call('SET', 'b', 2)")).containsExactly("0 SET b 2");
    assertThat(effects("redis.call('SELECT', 3); return redis.call('SET', 'c', 3)"))
        .containsExactly("3 SET c 3");
    assertThat(effects("redis.set_repl(redis.REPL_NONE); return redis.call('SET', 'd', 4)"))
        .isEmpty();
    assertThat(effects("redis.set_repl(redis.REPL_REPLICA); return redis.call('SET', 'd', 4)"))
        .isEmpty();
    assertThat(effects("redis.set_repl(redis.REPL_AOF); return redis.call('SET', 'd', 4)"))
        .containsExactly("0 SET d 4");
    assertThat(effects("return redis.call('GET', 'd')")).isEmpty();
  }

  /** What a script propagates, each with its database. */
  private List<String> effects(String script) {
    EffectLines effects = new EffectLines();
    node.node().propagation().appendOnlyFile(effects);
    eval(script);
    node.node().propagation().appendOnlyFile(null);
    return effects.lines();
  }

  /** Takes effects in place of a file. */
  private static final class EffectLines implements AofSink {
    private final StringBuilder text = new StringBuilder();

    @Override
    public void begin(int database) {
      text.append('\n').append(database);
    }

    @Override
    public void append(byte[] bytes, int offset, int length) {
      text.append(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
    }

    /** A line per effect: its database and words. */
    List<String> lines() {
      String words = text.toString().replaceAll("(\\*\\d+\r\n)?\\$\\d+\r\n", " ");
      return words.replace("\r\n", "").lines().filter(line -> !line.isEmpty()).toList();
    }
  }

  @Test
  void anErrorThatAScriptHandsOnIsCountedOnceAndFailsBothCommands() {
    node.text("SET", "text", "abc");
    node.text("CONFIG", "RESETSTAT");
    eval("return redis.call('INCR', 'text')");
    assertThat(node.text("INFO", "errorstats")).contains("errorstat_ERR:count=1\r\n");
    assertThat(node.text("INFO", "commandstats"))
        .containsPattern("cmdstat_eval:calls=1,.*,failed_calls=1\r\n")
        .containsPattern("cmdstat_incr:calls=1,.*,failed_calls=1\r\n");
  }

  // ---- scripts that take long

  @Test
  void othersWaitForAScriptThatTakesLongerThanATurn() {
    node.world().mostTurns(2);
    TestClient busy = node.connect();
    busy.send("EVAL", "for i = 1, 1e7 do end; return redis.call('INCR', 'n')", "0");
    assertThat(busy.takeText()).isEmpty();
    TestClient other = node.connect();
    other.send("INCR", "n");
    assertThat(other.takeText()).isEmpty();
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().runTurns();
    assertThat(busy.takeText()).isEqualTo(":1\r\n");
    assertThat(other.takeText()).isEqualTo(":2\r\n");
  }

  @Test
  void aScriptThatNeverEndsIsRefusedToOthersAndCanBeKilled() {
    node.world().mostTurns(2);
    TestClient busy = node.connect();
    busy.send("EVAL", "while true do pcall(function() while true do end end) end", "0");
    node.world().passMs(6000);
    node.world().runTurns();
    TestClient other = node.connect();
    assertThat(other.raw("GET", "a"))
        .isEqualTo(
            "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN"
                + " NOSAVE.\r\n");
    assertThat(other.raw("FUNCTION", "KILL")).startsWith("-");
    assertThat(other.raw("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().runTurns();
    assertThat(busy.takeText())
        .startsWith("-ERR Script killed by user with SCRIPT KILL... script: ")
        .endsWith(", on @user_script:1.\r\n");
    assertThat(other.raw("GET", "a")).isEqualTo("$-1\r\n");
    assertThat(other.raw("SCRIPT", "KILL")).startsWith("-NOTBUSY ");
  }

  @Test
  void aSentinelIsServedBetweenTwoScripts() {
    TestClient sentinel = node.connect();
    sentinel.raw("CLIENT", "SETNAME", "sentinel-0123abcd-cmd");
    node.world().mostTurns(10);
    node.connect().send("EVAL", "while true do end", "0");
    TestClient second = node.connect().send("EVAL", "while true do end", "0");
    sentinel.send("ROLE").send("PING");
    assertThat(sentinel.takeText()).isEmpty();

    assertThat(node.connect().raw("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
    node.world().runTurns();

    assertThat(sentinel.takeText()).endsWith("+PONG\r\n");
    assertThat(second.takeText()).isEmpty();
  }

  @Test
  void aScriptThatHasWrittenCannotBeKilled() {
    node.world().mostTurns(2);
    TestClient busy = node.connect();
    busy.send("EVAL", "redis.call('SET', 'a', 1); for i = 1, 1e7 do end; return 1", "0");
    TestClient other = node.connect();
    assertThat(other.raw("SCRIPT", "KILL")).startsWith("-UNKILLABLE ");
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().runTurns();
    assertThat(busy.takeText()).isEqualTo(":1\r\n");
  }

  /** Two tables that hold each other twice are a tree of more entries than can be written. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "local t = {} t[1] = t t[2] = t return t",
        "local t = {} for i = 1, 40 do t = {t, t} end return t",
        "redis.setresp(3) local t = {} t.map = {t, t} return t"
      })
  @Tag("extended")
  void aResultWithoutEndCanBeKilled(String script) {
    for (String protocol : List.of("2", "3")) {
      node.world().mostTurns(2);
      TestClient busy = node.connect();
      busy.send("HELLO", protocol);
      busy.takeText();
      busy.send("EVAL", script, "0");
      TestClient other = node.connect();
      assertThat(other.raw("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
      node.world().mostTurns(Integer.MAX_VALUE);
      node.world().runTurns();
      assertThat(busy.takeText()).isEqualTo("-ERR Script killed by user with SCRIPT KILL...\r\n");
      assertThat(other.raw("PING")).isEqualTo("+PONG\r\n");
      assertThat(busy.raw("EVAL", "return 1", "0")).isEqualTo(":1\r\n");
    }
  }

  @Test
  void aResultWithoutEndOfAScriptThatHasWrittenEndsWhereTheClientMayHoldNoMore() {
    node.configure("client-output-buffer-limit", "normal 2mb 0 0");
    TestClient busy = node.connect();
    busy.send("EVAL", "redis.call('SET', 'a', 1) local t = {} t[1] = t t[2] = t return t", "0");
    node.world().advanceMs(2000);
    assertThat(busy.closedBecause()).isEqualTo("output buffer limit");
    assertThat(node.text("GET", "a")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aLongResultIsWrittenInStepsAndSentAsAWhole() {
    node.world().mostTurns(2);
    TestClient client = node.connect();
    String script = "local t, u = {}, {} for i = 1, 2000 do t[i] = u u[i] = 1 end return t";
    client.send("EVAL", script, "0");
    assertThat(client.takeText()).isEmpty();
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().runTurns();
    String row = "*2000\r\n" + ":1\r\n".repeat(2000);
    assertThat(client.takeText().equals("*2000\r\n" + row.repeat(2000))).isTrue();
  }

  /** Asks the node to end as SIGTERM does, in the middle of {@code script}; a save is due. */
  private TestClient shutDownDuring(String script) {
    node.configure("save", "3600 1");
    node.world().mostTurns(2);
    TestClient busy = node.connect();
    busy.send("EVAL", script, "0");
    assertThat(busy.takeText()).isEmpty();
    new ShutdownSequence(node.world().env(node.disk()), node.node().shutdownOwner(null, () -> {}))
        .signal(new ShutdownSequence.Options(false, false, false, false), null);
    assertThat(node.world().exitStatus()).isEqualTo(-1);
    return busy;
  }

  /** What lies under {@code key} in the file that was saved. */
  private String inTheFile(String key) {
    CommandTester next = new CommandTester("enable-debug-command yes");
    next.disk().put("dump.rdb", node.disk().bytes("dump.rdb"));
    assertThat(next.text("DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK\r\n");
    return next.text("GET", key);
  }

  @Test
  void aShutdownStopsAScriptThatHasChangedNothing() {
    node.text("SET", "a", "1");
    TestClient busy = shutDownDuring("while true do pcall(redis.call, 'GET', 'a') end");
    node.world().advanceMs(100);
    assertThat(node.world().exitStatus()).isZero();
    assertThat(busy.takeText()).startsWith("-ERR Script stopped by the shutdown of the server.");
    assertThat(inTheFile("a")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aShutdownWaitsForAScriptThatHasWritten() {
    TestClient busy =
        shutDownDuring(
            "redis.call('SET', 'a', 1); for i = 1, 1e7 do end; return redis.call('INCR', 'a')");
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().advanceMs(100);
    assertThat(busy.takeText()).isEqualTo(":2\r\n");
    assertThat(node.world().exitStatus()).isZero();
    assertThat(inTheFile("a")).isEqualTo("$1\r\n2\r\n");
  }

  /** Each step gives an endless script only a few turns. */
  private void passShutdownTimeout() {
    for (int step = 0; step < 30; step++) {
      node.world().passMs(1_000);
      node.world().runTurns();
    }
  }

  @Test
  void aShutdownThatMustSaveWaitsForAScriptBeyondItsTimeout() {
    shutDownDuring("redis.call('SET', 'a', 1); for i = 1, 5e7 do end; redis.call('INCR', 'a')");
    passShutdownTimeout();
    assertThat(node.world().logged()).anyMatch(line -> line.contains("until a script ends"));
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().advanceMs(100);
    assertThat(node.world().exitStatus()).isZero();
    assertThat(inTheFile("a")).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void aFlushIsSavedOnlyWithTheRestOfItsScript() {
    node.configure("save", "3600 1");
    node.text("EVAL", "redis.call('FLUSHALL') redis.call('SET', 'a', 1)", "0");
    assertThat(inTheFile("a")).isEqualTo("$1\r\n1\r\n");
    shutDownDuring("redis.call('FLUSHALL') while true do end");
    assertThat(inTheFile("a")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aLimitThatEndsAScriptReportsTheWritesThatRemain() {
    node.configure("vigil-script-memory", "1mb");
    String large = "return #string.rep('x', 2e7)";
    String write = "redis.call('INCR', 'a') ";
    assertThat(node.text("EVAL", large, "0")).contains("not enough memory").doesNotContain("kept");
    assertThat(node.text("EVAL", write + "error('own')", "0")).doesNotContain("kept");
    assertThat(node.text("EVAL", write + large, "0"))
        .contains("not enough memory", "writes were kept");
    assertThat(node.world().logged())
        .filteredOn(line -> line.contains("writes were kept"))
        .hasSize(1);
  }

  @Test
  void aSentinelCannotKillAScriptWhoseTransactionHasWritten() {
    node.world().mostTurns(2);
    TestClient sentinel = node.connect();
    node.node().sessions().byId(2).markSentinel();
    TestClient busy = node.connect();
    busy.send("MULTI");
    busy.send("INCR", "a");
    busy.send("EVAL", "while true do end", "0");
    busy.send("EXEC");
    assertThat(sentinel.raw("SCRIPT", "KILL")).startsWith("-UNKILLABLE");
    assertThat(node.text("SCRIPT", "KILL")).isEqualTo("+OK\r\n");
  }

  @Test
  void aTransactionGoesOnAfterAScriptThatTookLong() {
    node.world().mostTurns(2);
    TestClient busy = node.connect();
    busy.sendRaw(
        TestClient.encode("MULTI")
            + TestClient.encode("INCR", "n")
            + TestClient.encode(
                "EVAL", "for i = 1, 1e7 do end; return redis.call('INCR', 'n')", "0")
            + TestClient.encode(
                "EVAL", "for i = 1, 1e7 do end; return redis.call('INCR', 'n')", "0")
            + TestClient.encode("INCR", "n")
            + TestClient.encode("EXEC")
            + TestClient.encode("GET", "n"));
    TestClient other = node.connect();
    other.send("INCR", "n");
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().runTurns();
    assertThat(busy.takeText())
        .isEqualTo(
            "+OK\r\n" + "+QUEUED\r\n".repeat(4) + "*4\r\n:1\r\n:2\r\n:3\r\n:4\r\n$1\r\n5\r\n");
    assertThat(other.takeText()).isEqualTo(":5\r\n");
  }

  @Test
  void aClientMayLeaveWhileItsScriptRuns() {
    node.world().mostTurns(2);
    TestClient busy = node.connect();
    busy.send("EVAL", "for i = 1, 1e7 do end; return redis.call('INCR', 'n')", "0");
    busy.hangUp();
    node.world().mostTurns(Integer.MAX_VALUE);
    node.world().runTurns();
    assertThat(node.text("GET", "n")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void cachedScriptsAreSeenWhereUsersLook() {
    long usedBytes = info("used_memory");
    long engineBytes = info("used_memory_vm_eval");
    node.text("SCRIPT", "LOAD", "return '" + "x".repeat(100_000) + "'");
    node.text("SCRIPT", "LOAD", "local n = 0" + " n = n + 1".repeat(1000));
    assertThat(info("number_of_cached_scripts")).isEqualTo(2);
    assertThat(info("used_memory_scripts")).isBetween(110_000L, 112_000L);
    assertThat(info("used_memory")).isGreaterThanOrEqualTo(usedBytes + 110_000);
    assertThat(info("used_memory_vm_eval")).isGreaterThan(engineBytes + 12_000);
    assertThat(node.text("MEMORY", "STATS"))
        .contains("lua.caches\r\n:" + info("used_memory_scripts_eval") + "\r\n");
    node.text("SCRIPT", "FLUSH");
    assertThat(info("used_memory_scripts")).isZero();
  }

  private long info(String field) {
    String text = node.text("INFO", "memory");
    int from = text.indexOf("\n" + field + ":") + field.length() + 2;
    return Long.parseLong(text.substring(from, text.indexOf('\r', from)));
  }

  /** It began before the pause, so what is due goes on being deleted where it writes. */
  @Test
  void aPauseChangesNothingForAScriptThatIsUnderWay() {
    CommandTester node = new CommandTester("enable-debug-command yes");
    node.run("DEBUG", "SET-ACTIVE-EXPIRE", "0");
    node.run("SET", "k", "old", "PX", "1");
    node.world().advanceMs(50);
    node.run("MULTI");
    node.run("CLIENT", "PAUSE", "100000", "WRITE");
    String script = "for i = 1, 1e5 do end redis.call('SET', KEYS[1], 'new')";
    node.run("EVAL", script, "1", "k");
    node.world().eachLookTakes(6_000_000);
    node.run("EXEC");
    node.world().eachLookTakes(0);
    node.world().advanceMs(1000);
    assertThat(node.text("GET", "k")).isEqualTo("$3\r\nnew\r\n");
    assertThat(node.text("DBSIZE")).isEqualTo(":1\r\n");
  }
}
