package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.aof.AofFiles;
import io.vigil.core.persist.load.AofLoad;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Answers and log lines were compared with redis-server 7.0.15. */
class AofLoadTest {
  private static final String TWO_INCREMENTS =
      "file appendonly.aof.1.incr.aof seq 1 type i\nfile appendonly.aof.2.incr.aof seq 2 type i\n";

  private CommandTester tester = new CommandTester("enable-debug-command yes\n");
  private AofLoad.Result result;

  private static String command(String words) {
    return TestClient.encode(words.split(" "));
  }

  private void put(String name, String content) {
    tester.disk().put("dir/" + name, content.getBytes(StandardCharsets.ISO_8859_1));
  }

  private String increment(int number) {
    byte[] bytes = tester.disk().bytes("dir/appendonly.aof." + number + ".incr.aof");
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private void load() throws Exception {
    AofFiles files = new AofFiles(tester.disk(), "dir", "appendonly.aof");
    result = null;
    tester.node().loader.aofLoad(files, loaded -> result = loaded).start(files.readManifest());
    tester.world().runTurns();
  }

  /** Loads one increment. */
  private void load(String... parts) throws Exception {
    put("appendonly.aof.manifest", "file appendonly.aof.1.incr.aof seq 1 type i\n");
    put("appendonly.aof.1.incr.aof", String.join("", parts));
    load();
  }

  private void assertStopped(String reason) {
    assertThat(result).isNull();
    assertThat(tester.world().exitStatus()).isEqualTo(1);
    assertThat(tester.world().logged().getLast()).startsWith(reason);
  }

  @Test
  void baseAndIncrementsAreLoadedInOrder() throws Exception {
    put("appendonly.aof.1.base.aof", command("SELECT 3") + command("RPUSH a 1"));
    put("appendonly.aof.1.incr.aof", command("SELECT 3") + command("RPUSH a 2"));
    put("appendonly.aof.2.incr.aof", command("SELECT 3") + command("RPUSH a 3"));
    put(
        "appendonly.aof.manifest",
        "file appendonly.aof.1.base.aof seq 1 type b\n" + TWO_INCREMENTS);
    tester.run("SET", "old", "1");
    load();
    assertThat(tester.text("EXISTS", "old")).isEqualTo(":0\r\n");
    tester.run("SELECT", "3");
    assertThat(tester.text("LRANGE", "a", "0", "-1"))
        .isEqualTo("*3\r\n$1\r\n1\r\n$1\r\n2\r\n$1\r\n3\r\n");
    assertThat(result.manifest().increments()).hasSize(2);
    assertThat(result.baseBytes()).isEqualTo(52);
    assertThat(result.totalBytes()).isEqualTo(156);
    assertThat(tester.world().logged())
        .contains("DB loaded from base file appendonly.aof.1.base.aof: 0.000 seconds")
        .endsWith("DB loaded from append only file: 0.000 seconds");
  }

  @Test
  void aDataFileMayStandBeforeTheCommands() throws Exception {
    tester.run("SET", "a", "1");
    tester.run("SET", "gone", "1", "PXAT", "1700000000100");
    tester.run("SAVE");
    tester.world().advanceMs(1000);
    byte[] data = tester.disk().bytes("dump.rdb");
    String commands = command("INCR a") + command("PERSIST gone");
    put(
        "appendonly.aof.1.base.rdb",
        new String(data, StandardCharsets.ISO_8859_1) + commands + "*2\r\n$3");
    put("appendonly.aof.manifest", "file appendonly.aof.1.base.rdb seq 1 type b\n");
    load();
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n2\r\n");
    // It had not expired as the command ran.
    assertThat(tester.text("GET", "gone")).isEqualTo("$1\r\n1\r\n");
    assertThat(result.baseBytes()).isEqualTo(data.length + commands.length());
    assertThat(result.totalBytes()).isEqualTo(result.baseBytes());
  }

  @Test
  void aTornEndIsCutOff() throws Exception {
    String whole = command("SET a 1") + command("INCR a") + "#TS:1628217470\r\n";
    for (String torn :
        new String[] {"*", "*2\r\n$4\r\nINCR\r\n$1\r\na", "#TS:1", "*2\r\n$4\r\nIN"}) {
      load(whole, torn);
      assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n2\r\n");
      assertThat(increment(1)).isEqualTo(whole);
      assertThat(result.totalBytes()).isEqualTo(whole.length());
      assertThat(tester.world().logged())
          .contains(
              "!!! Truncating the AOF appendonly.aof.1.incr.aof at offset "
                  + whole.length()
                  + " !!!");
    }
  }

  @Test
  void aTransactionIsWholeOrNotAtAll() throws Exception {
    String whole = command("SET a 1") + command("MULTI") + command("INCR a") + command("EXEC");
    load(whole, command("MULTI"), command("INCR a"));
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n2\r\n");
    assertThat(increment(1)).isEqualTo(whole);
    assertThat(tester.world().logged())
        .contains("Revert incomplete MULTI/EXEC transaction in AOF file appendonly.aof.1.incr.aof");
  }

  @Test
  void onlyTheLastFileMayBeTorn() throws Exception {
    String torn = command("SET a 1") + "*2\r\n$3";
    put("appendonly.aof.1.incr.aof", torn);
    put("appendonly.aof.2.incr.aof", command("SET a 1"));
    put("appendonly.aof.manifest", TWO_INCREMENTS);
    load();
    assertStopped("Fatal error: the truncated file is not the last file");
    assertThat(increment(1)).isEqualTo(torn);
  }

  @Test
  void withoutLeaveNothingIsCutOff() throws Exception {
    tester = new CommandTester("aof-load-truncated no\n");
    String torn = command("SET a 1") + "*2\r\n$3";
    load(torn);
    assertStopped(
        "Unexpected end of file reading the append only file appendonly.aof.1.incr.aof. You can:"
            + " 1) Make a backup");
    assertThat(increment(1)).isEqualTo(torn);
  }

  @Test
  void whatIsNoCommandStopsTheNode() throws Exception {
    for (String wrong :
        new String[] {"!!!", "!!!\r\n", "*x\r\n", "*1\r\n+OK\r\n", command("SET a")}) {
      tester = new CommandTester();
      load(command("SET a 1"), wrong);
      assertStopped("Bad file format reading the append only file appendonly.aof.1.incr.aof:");
    }
    tester = new CommandTester();
    load(command("SET a 1"), command("bla foo"), command("SET a 1"));
    assertStopped("Unknown command 'bla' reading the append only file appendonly.aof.1.incr.aof");
  }

  @Test
  void aMissingFileStopsTheNode() throws Exception {
    put("appendonly.aof.manifest", TWO_INCREMENTS);
    put("appendonly.aof.1.incr.aof", "");
    load();
    assertStopped(
        "Unable to obtain the AOF file appendonly.aof.2.incr.aof length. stat: No such file or"
            + " directory");
  }

  @Test
  void aDamagedDataFileStopsTheNode() throws Exception {
    tester.run("SET", "a", "some text");
    tester.run("SAVE");
    String data = new String(tester.disk().bytes("dump.rdb"), StandardCharsets.ISO_8859_1);
    put("appendonly.aof.manifest", "file b seq 1 type b\n");
    for (String damaged : new String[] {data.substring(0, data.length() - 9), data + "x"}) {
      put("b", damaged.replace("some", "same"));
      load();
      assertStopped("Error reading the RDB base file b, AOF loading aborted");
    }
  }

  @Test
  void whatWasAcceptedOnceIsNotJudgedAgain() throws Exception {
    tester =
        new CommandTester(
            "maxmemory 1\nmin-replicas-to-write 1\nreplica-serve-stale-data no\n"
                + "requirepass secret\n");
    load(
        command("SET a 1"),
        TestClient.encode("EVAL", "return redis.call('incr', KEYS[1])", "1", "a"),
        command("EXPIREAT a 1000"),
        command("INCR a"));
    assertThat(result).isNotNull();
    assertThat(tester.node().keyspace().size()).isEqualTo(1);
    assertThat(tester.node().persistence().state().changes).isEqualTo(4);
  }

  @Test
  void theFileOfAnOlderVersionBecomesTheBase() throws Exception {
    byte[] old = command("SET a 1").getBytes(StandardCharsets.ISO_8859_1);
    tester.disk().put("appendonly.aof", old);
    load();
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n1\r\n");
    assertThat(tester.disk().exists("appendonly.aof")).isFalse();
    assertThat(tester.disk().bytes("dir/appendonly.aof")).isEqualTo(old);
    String manifest = "file appendonly.aof seq 1 type b\n";
    assertThat(result.manifest().text()).isEqualTo(manifest);
    assertThat(tester.disk().bytes("dir/appendonly.aof.manifest")).asString().isEqualTo(manifest);

    // Interrupted before the file was moved.
    tester.disk().rename("dir/appendonly.aof", "appendonly.aof");
    load();
    assertThat(result.manifest().text()).isEqualTo(manifest);
    assertThat(tester.disk().exists("appendonly.aof")).isFalse();

    // One that is left over beside files in use is nobody's.
    tester.disk().put("appendonly.aof", old);
    load();
    assertThat(tester.disk().exists("appendonly.aof")).isTrue();
  }

  @Test
  void nobodyIsToldWhatAFileSays() throws Exception {
    tester.run("SET", "a", "1", "PX", "1");
    tester.node().stream().activate();
    tester.run("SET", "b", "1");
    long offset = tester.node().stream().offset();
    load(
        command("SADD s a b c d"),
        command("SPOP s 2"),
        command("MULTI"),
        command("INCR a"),
        command("EXEC"),
        TestClient.encode("EVAL", "redis.call('spop', 's', 1) redis.call('incr', 'a')", "0"),
        command("PEXPIREAT a 1000"),
        command("GET a"));
    tester.run("SCARD", "s");
    assertThat(tester.node().stream().offset()).isEqualTo(offset);
    tester.run("GET", "a");
    assertThat(tester.node().stream().offset()).as("it expires now").isGreaterThan(offset);
  }

  @Test
  void fieldsThatHaveExpiredStayUntilTheEnd() throws Exception {
    load(
        command("HSET h f v"),
        command("HPEXPIREAT h 1000 FIELDS 1 f"),
        command("HSET h g w"),
        command("HPERSIST h FIELDS 1 f"));
    assertThat(tester.text("HGET", "h", "f")).isEqualTo("$1\r\nv\r\n");
  }

  @Test
  void clientsThatWaitForKeysAreNotServedFromAFile() throws Exception {
    TestClient waiting = tester.connect();
    waiting.send("BLPOP", "a", "0");
    load(command("RPUSH a 1"), command("LREM a 0 1"), command("RPUSH b 1"));
    assertThat(waiting.takeText()).isEmpty();
    assertThat(tester.text("LLEN", "b")).isEqualTo(":1\r\n");
  }

  @Test
  void aLongScriptGoesOnInTurnsOfItsOwn() throws Exception {
    put("appendonly.aof.manifest", "file i seq 1 type i\n");
    String script = "redis.call('set',KEYS[1],'y') for i=1,300000 do redis.call('ping') end";
    put("i", TestClient.encode("EVAL", script, "1", "x") + command("APPEND x z"));
    load();
    assertThat(result).isNotNull();
    assertThat(tester.text("GET", "x")).isEqualTo("$2\r\nyz\r\n");
  }
}
