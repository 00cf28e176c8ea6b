package io.vigil.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestClient;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The RDB version of a full sync. */
class SyncFormatTest extends PlayedPrimary {
  private static final Map<String, String> HANDSHAKES =
      Map.of(
          "redis7", "",
          "redis8", " capa rdb-channel-repl",
          "valkey8", " version 8.1.0",
          "valkey9", " version 9.1.0",
          "garbled", " version x",
          "firstVigil", " capa rdb12",
          "vigil", " capa rdb12 version 9.0.0",
          "disklessVigil", " capa rdb12 capa rdb14 version 9.0.0");

  @BeforeEach
  void delaySyncs() {
    tester.configure("repl-diskless-sync-delay", "1");
  }

  private TestClient ask(String kind) {
    TestClient replica = tester.connect();
    replica.send(("REPLCONF capa eof capa psync2" + HANDSHAKES.get(kind)).split(" "));
    replica.send("PSYNC", "?", "-1");
    return replica;
  }

  private String received(TestClient replica) {
    tester.world().advanceMs(3000);
    replica.pump();
    return replica.takeText();
  }

  @ParameterizedTest
  @CsvSource({
    "redis7, REDIS0010, REDIS0010",
    "garbled, REDIS0010, REDIS0010",
    "valkey8, REDIS0011, REDIS0011",
    "valkey9, VALKEY080, VALKEY080",
    "redis8, REDIS0012, REDIS0012",
    "firstVigil, REDIS0010, REDIS0012",
    "vigil, REDIS0010, REDIS0012",
    "disklessVigil, REDIS0014, REDIS0014"
  })
  void theHandshakeSelectsTheVersion(String kind, String plain, String withFieldTtls) {
    assertThat(received(ask(kind))).contains(plain);
    tester.run("HSETEX", "h", "EX", "100", "FIELDS", "1", "field", "value");
    assertThat(received(ask(kind))).contains(withFieldTtls);
  }

  @ParameterizedTest
  @CsvSource({
    "valkey9, valkey9, VALKEY080",
    "valkey9, redis8, REDIS0011",
    "valkey8, valkey9, REDIS0011",
    "valkey9, redis7, REDIS0010",
    "disklessVigil, redis8, REDIS0012"
  })
  void replicasThatWaitTogetherShareAVersionThatBothRead(String one, String other, String shared) {
    TestClient first = ask(one);
    TestClient second = ask(other);
    assertThat(received(first)).contains(shared);
    assertThat(received(second)).contains(shared);
    assertThat(tester.text("INFO", "persistence")).contains("rdb_saves:1\r\n");
  }

  @ParameterizedTest
  @CsvSource({"valkey9, 127", "redis7, 0", "vigil, 0"})
  void aReplicaGetsItsFormOfATrailingLength(String kind, int firstByte) {
    tester.configure("rdbcompression", "no");
    tester.run("XADD", "s", "1-1", "f", "x".repeat(16_378));
    assertThat(received(ask(kind)).contains("xxx" + (char) firstByte + "\377")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"redis7, true", "valkey8, true", "valkey9, false", "redis8, false", "vigil, false"})
  void aServerThatCannotHoldFieldTtlsIsRefusedWhileThereAreSome(String kind, boolean refused) {
    TestClient attached = askAsServer(kind);
    received(attached);
    tester.run("HSET", "h", "field", "value");
    tester.run("HEXPIRE", "h", "100", "FIELDS", "1", "field");
    received(attached);
    assertThat(attached.isClosed()).isEqualTo(refused);
    assertThat(received(askAsServer(kind))).contains(refused ? "field TTLs" : "+FULLRESYNC");
    tester.run("DEL", "h");
    assertThat(received(askAsServer(kind))).contains("+FULLRESYNC");
  }

  @ParameterizedTest
  @CsvSource({
    "redis7, yes, true",
    "valkey9, yes, true",
    "redis8, no, true",
    "redis8, yes, false",
    "vigil, no, false"
  })
  void soIsOneThatMayNotHoldArrays(String kind, String assumed, boolean refused) {
    tester.configure("vigil-always-sync-module-types", assumed);
    TestClient attached = askAsServer(kind);
    received(attached);
    tester.run("ARSET", "a", "0", "value");
    received(attached);
    assertThat(attached.isClosed()).isEqualTo(refused);
    assertThat(received(askAsServer(kind))).contains(refused ? "has arrays" : "+FULLRESYNC");
    tester.run("DEL", "a");
    assertThat(received(askAsServer(kind))).contains("+FULLRESYNC");
  }

  private TestClient askAsServer(String kind) {
    TestClient replica = tester.connect();
    replica.send(("REPLCONF listening-port 7001 capa eof" + HANDSHAKES.get(kind)).split(" "));
    replica.pump();
    replica.takeText();
    replica.send("PSYNC", "?", "-1");
    return replica;
  }

  @Test
  void aSyncByDiskSendsTheRdbFile() {
    tester.configure("repl-diskless-sync", "no");
    assertThat(received(ask("valkey9"))).contains("REDIS0010").doesNotContain("$EOF:");
  }

  @Test
  void forcedFieldTtlsAreNotSentToAValkeyThatCannotReadThem() {
    tester.configure("vigil-always-sync-field-ttls", "yes");
    tester.run("HSETEX", "h", "EX", "100", "FIELDS", "1", "field", "value");
    assertThat(received(ask("valkey8"))).contains("REDIS0011");
    assertThat(received(ask("redis7"))).contains("REDIS0012");
  }

  @ParameterizedTest
  @CsvSource({"disabled, false", "on-empty-db, false", "swapdb, true"})
  void aReplicaAsksForTheNewestVersionOnlyIfItKeepsNoFile(String load, boolean asks) {
    tester.configure("repl-diskless-load", load);
    follow();
    lastLink().accept();
    lastLink().sendRaw("+PONG\r\n");
    assertThat(lastLink().takeText().contains("rdb14")).isEqualTo(asks);
  }

  @ParameterizedTest
  @ValueSource(strings = {"valkey8", "valkey9", "redis8", "disklessVigil"})
  void consumersKeepTheirActiveTime(String kind) {
    tester.run("XGROUP", "CREATE", "s", "group", "0", "MKSTREAM");
    tester.run("XADD", "s", "1-1", "a", "1");
    tester.run("XADD", "s", "2-1", "a", "1");
    tester.run("XREADGROUP", "GROUP", "group", "busy", "STREAMS", "s", ">");
    tester.world().advanceMs(500);
    tester.run("XREADGROUP", "GROUP", "group", "busy", "STREAMS", "s", ">");
    tester.run("XGROUP", "CREATECONSUMER", "s", "group", "unused");
    String sync = received(ask(kind));
    int start = sync.indexOf('\n', sync.indexOf("$EOF:")) + 1;
    String file = sync.substring(start, sync.lastIndexOf(sync.substring(start - 42, start - 2)));

    CommandTester loaded = new CommandTester("enable-debug-command yes");
    loaded.disk().put("dump.rdb", file.getBytes(StandardCharsets.ISO_8859_1));
    assertThat(loaded.text("DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK\r\n");
    assertThat(loaded.text("XINFO", "STREAM", "s", "FULL"))
        .contains("active-time\r\n:-1\r\n")
        .isEqualTo(tester.text("XINFO", "STREAM", "s", "FULL"));
  }
}
