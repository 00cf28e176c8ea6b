package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.persist.store.RestoreBatchCommand;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.SyncOffer;
import io.vigil.core.session.Session;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code import-mode} and CLIENT IMPORT-SOURCE: while data are brought from another server, that
 * one says what has expired. Answers were taken from Valkey 9.1.
 */
class ImportModeTest {
  private final CommandTester node = new CommandTester("save \"\"\n");
  private TestClient other;

  @BeforeEach
  void connect() {
    other = node.connect();
  }

  private void answers(String expected, String words) {
    assertThat(node.text(words.split(" "))).as(words).isEqualTo(expected);
  }

  private String others(String words) {
    other.send(words.split(" "));
    return other.takeText();
  }

  @Test
  void onlyInImportModeAClientMayBeASource() {
    answers("-ERR Server is not in import mode\r\n", "CLIENT IMPORT-SOURCE ON");
    answers("-ERR Server is not in import mode\r\n", "CLIENT IMPORT-SOURCE x");
    answers("+OK\r\n", "CLIENT IMPORT-SOURCE OFF");
    node.configure("import-mode", "yes");
    answers("-ERR syntax error\r\n", "CLIENT IMPORT-SOURCE x");
    answers("+OK\r\n", "CLIENT IMPORT-SOURCE ON");
    assertThat(node.text("CLIENT", "INFO")).contains(" flags=I ");
    answers("+RESET\r\n", "RESET");
    assertThat(node.text("CLIENT", "INFO")).contains(" flags=N ");
  }

  @Test
  void aSourceMeetsWhatHasExpiredAndOthersDoNot() {
    node.configure("import-mode", "yes");
    answers("+OK\r\n", "CLIENT IMPORT-SOURCE ON");
    answers("+OK\r\n", "SET a 1 PX 1");
    node.world().advanceMs(60_000);
    answers("$1\r\n1\r\n", "GET a");
    answers(":0\r\n", "TTL a");
    answers("*1\r\n$1\r\na\r\n", "KEYS *");
    assertThat(others("GET a")).isEqualTo("$-1\r\n");
    assertThat(others("DBSIZE")).isEqualTo(":1\r\n");
    // What the source's server did before the key expired there.
    answers(":2\r\n", "INCR a");
    answers(":1\r\n", "EXPIRE a -1");
    answers("$1\r\n2\r\n", "GET a");
    answers("+OK\r\n", "SET b 1 EXAT 1");
    answers("$1\r\n1\r\n", "GET b");
    // Who is no source has a new key for the old one.
    assertThat(others("INCR b")).isEqualTo(":1\r\n");
    assertThat(others("TTL b")).isEqualTo(":-1\r\n");
    answers(":1\r\n", "PEXPIREAT b -1");
    answers("$1\r\n1\r\n", "GET b");
    assertThat(others("GET b")).isEqualTo("$-1\r\n");
  }

  @Test
  void whatHasExpiredGoesOnceTheImportIsOver() {
    node.configure("import-mode", "yes");
    answers("+OK\r\n", "CLIENT IMPORT-SOURCE ON");
    answers("+OK\r\n", "SET a 1 PX 1");
    answers("+OK\r\n", "SET stays 1");
    node.world().advanceMs(1000);
    node.configure("import-mode", "no");
    answers("$-1\r\n", "GET a");
    answers("+OK\r\n", "SET b 1 PX 1");
    node.world().advanceMs(2000);
    answers(":1\r\n", "DBSIZE");
  }

  @ParameterizedTest
  @CsvSource({"allkeys-lru, keys will be evicted", "noeviction, writes will be refused"})
  void dataAboveMaxmemoryAreReportedOnce(String policy, String outcome) {
    node.configure("maxmemory-policy", policy, "maxmemory", "100mb", "import-mode", "yes");
    answers("+OK\r\n", "SET a 1");
    assertThat(node.world().logged()).noneMatch(line -> line.contains(outcome));
    node.configure("maxmemory", "1");
    answers("+OK\r\n", "SET b 1");
    answers("+OK\r\n", "SET c 1");
    assertThat(node.world().logged()).filteredOn(line -> line.contains(outcome)).hasSize(1);
  }

  @Test
  void nothingIsEvictedMeanwhile() {
    node.configure("maxmemory-policy", "allkeys-lru", "import-mode", "yes");
    for (int i = 0; i < 100; i++) {
      node.run("SET", "key:" + i, "x".repeat(1000));
    }
    node.configure("maxmemory", "1000");
    answers("+OK\r\n", "SET one more");
    answers(":101\r\n", "DBSIZE");
    node.configure("import-mode", "no");
    node.run("SET", "another", "1");
    node.world().advanceMs(1000);
    assertThat(node.text("DBSIZE")).isNotEqualTo(":102\r\n");
  }

  @Test
  void everyCommandThatSetsAPastTtlKeepsTheKey() {
    node.configure("import-mode", "yes");
    answers("+OK\r\n", "CLIENT IMPORT-SOURCE ON");
    node.run("SET", "a", "1");
    String dump = node.text("DUMP", "a");
    String payload = dump.substring(dump.indexOf('\n') + 1, dump.length() - 2);
    assertThat(node.text("RESTORE", "b", "1", payload, "ABSTTL")).isEqualTo("+OK\r\n");
    answers(":1\r\n", "PERSIST b");
    for (String command :
        List.of("GETEX a PXAT 1", "EXPIREAT a 1", "MSETEX 1 a 1 PXAT 1", "INCREX a PXAT 1")) {
      node.run(command.split(" "));
      assertThat(node.text("PERSIST", "a")).as(command).isEqualTo(":1\r\n");
    }
    for (String command :
        List.of(
            "HSETEX h PXAT 1 FIELDS 1 f v",
            "HGETEX h PXAT 1 FIELDS 1 f",
            "HPEXPIREAT h 1 FIELDS 1 f",
            "HPEXPIREAT h 0 FIELDS 1 f",
            "HSETEX h PXAT 0 FIELDS 1 f v")) {
      node.run(command.split(" "));
      assertThat(node.text("HPERSIST", "h", "FIELDS", "1", "f"))
          .as(command)
          .isEqualTo("*1\r\n:1\r\n");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"aof-use-rdb-preamble yes", "aof-use-rdb-preamble no", "vigil-shared-state yes"})
  void anUnfinishedRestoreOutlastsARewriteAndARestart(String line) {
    String options = "appendonly yes\n" + line + "\n";
    String state = "id=restore-1,phase=copying,fence=0";
    CommandTester first = new CommandTester(options);
    for (String command :
        List.of(
            "IMPORT-RUN none " + state,
            "CLIENT SETNAME vigil-import-restore-1",
            "CLIENT IMPORT-SOURCE ON",
            "BGREWRITEAOF",
            "MULTI",
            "SET a 1",
            "SET b 2",
            "EXEC")) {
      first.world().advanceMs(200);
      assertThat(first.text(command.split(" "))).as(command).doesNotStartWith("-");
    }
    first.world().advanceMs(2000);
    CommandTester second = new CommandTester(options, first.disk().copy());
    second.world().advanceMs(200);
    second.run("PING", "vigil-shared:import:run");
    assertThat(second.text("DBSIZE")).startsWith("-LOADING vigil backup restore");
    second.run("IMPORT-RUN", state, "none");
    second.world().advanceMs(2000);
    CommandTester third = new CommandTester(options, second.disk().copy());
    third.world().advanceMs(200);
    assertThat(third.text("DBSIZE")).isEqualTo(":2\r\n");
  }

  @Test
  void aBatchKeepsTtlsAndStopsAtABadEntry() {
    node.configure("repl-diskless-sync-delay", "0");
    TestClient follower = node.follower();
    node.run("HSET", "h", "f", "v");
    String dump = node.text("DUMP", "h");
    byte[] payload = dump.substring(dump.indexOf('\n') + 1, dump.length() - 2).getBytes(ISO_8859_1);
    String lasting = new String(RestoreBatchCommand.entry(payload, 0), ISO_8859_1);
    String expired = new String(RestoreBatchCommand.entry(payload, 1), ISO_8859_1);
    assertThat(node.text("RESTORE-BATCH", "a", lasting)).startsWith("-ERR Only vigil import");
    node.node().replication().service.reserveFor(ByteString.of(Session.IMPORT_NAME + "1"));
    node.run("CLIENT", "SETNAME", Session.IMPORT_NAME + "1");
    answers("+OK\r\n", "CLIENT IMPORT-SOURCE ON");
    node.run("SET", "a", "old", "EX", "100");
    assertThat(node.text("RESTORE-BATCH", "a", lasting, "b", expired, "c", "x", "d", lasting))
        .startsWith("-ERR Bad data format: the key 'c'");
    answers("$1\r\nv\r\n", "HGET a f");
    answers(":0\r\n", "PERSIST a");
    answers(":1\r\n", "PERSIST b");
    answers(":0\r\n", "EXISTS c d");
    follower.pump();
    assertThat(follower.takeText())
        .contains("RESTORE\r\n$1\r\na\r\n$1\r\n0\r\n", "RESTORE\r\n$1\r\nb\r\n$1\r\n1\r\n")
        .doesNotContain("RESTORE-BATCH");
  }

  @ParameterizedTest
  @CsvSource({
    "capa eof, false",
    "capa eof rdb-only 1, false",
    "capa eof capa rdb12 capa CURRENT rdb-only 1, false",
    "capa eof capa rdb12 capa OLDER, false",
    "capa eof capa rdb12 capa CURRENT, true"
  })
  void onlyCurrentReplicasGetAnUnfinishedRestore(String form, boolean served) {
    Position empty = new Position("", 0, "0".repeat(40), 0, 0, "").with(Position.EMPTY, true);
    String options =
        form.replace("OLDER", SyncOffer.CAPABILITY + empty.encode())
            .replace(
                "CURRENT", SyncOffer.CAPABILITY + empty.with(Position.RECORDED, true).encode());
    String state = "id=restore-1,phase=copying,fence=0";
    TestClient early = node.connect();
    TestClient late = node.connect();
    early.call(("REPLCONF " + options).split(" "));
    late.call(("REPLCONF " + options).split(" "));
    early.raw("SYNC");
    node.run("IMPORT-RUN", "none", state);
    assertThat(early.isClosed()).isEqualTo(!served);
    assertThat(late.raw("SYNC").contains("restore has not finished")).isEqualTo(!served);
    node.run("IMPORT-RUN", state, "none");
    assertThat(late.raw("SYNC")).doesNotStartWith("-");
  }
}
