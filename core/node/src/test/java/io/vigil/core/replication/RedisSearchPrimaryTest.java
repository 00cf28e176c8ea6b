package io.vigil.core.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.node.TestClient;
import io.vigil.core.rdb.ModuleRecords;
import io.vigil.core.resp.Reply;
import io.vigil.core.search.index.Catalog;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica of a Redis that has search indexes. */
class RedisSearchPrimaryTest extends PlayedPrimary {
  private static final String KNN =
      "FT.SEARCH;alias;*=>[KNN 1 @v $q];PARAMS;2;q;BBBB;DIALECT;2;NOCONTENT";

  @BeforeEach
  void synchronize() {
    byte[] definitions =
        ModuleRecords.record(
            26,
            "1 idx! 83 2 t! 0 8 0 -1 2 , v! 0 16 0 -1 4 2 1 1024 0 1 0 0 16 200 10 0.01 HASH! 1 ! 0"
                + " 0 0 0 1.0 0 0 0 1 alias!");
    String hash = "\4\1a\2\1t\1x\1v\4AAAA";
    String payload =
        "REDIS0012\367" + new String(definitions, ISO_8859_1) + hash + "\377" + "\0".repeat(8);
    follow();
    handshake();
    sendInPieces(
        lastLink(), "+FULLRESYNC " + ID + " 0\r\n$" + payload.length() + "\r\n" + payload, 3);
    tester.world().advanceMs(200);
  }

  private static String encode(String commands) {
    return Stream.of(commands.split(";"))
        .map(each -> TestClient.encode(each.split(" ")))
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(strings = {"FT._", "_FT._"})
  void itLoadsTheDefinitionsAndFollowsTheirChanges(String prefix) {
    assertThat(tester.text(KNN.split(";"))).endsWith(bulk("a"));
    String changes =
        "HSET b v BBBB n 5;@CREATEIFNX two SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 1"
            + " DISTANCE_METRIC L2;@ALTERIFNX two SCHEMA ADD n NUMERIC;@ALIASDELIFX"
            + " alias;@ALIASADDIFNX alias two;@DROPINDEXIFX idx _FORCEKEEPDOCS";
    lastLink().sendRaw(encode(changes.replace("@", prefix)).repeat(2));
    assertThat(tester.text(KNN.split(";"))).endsWith(bulk("b"));
    assertThat(tester.text("FT.SEARCH", "two", "@n:[5 5]", "NOCONTENT")).endsWith(bulk("b"));
    assertThat(tester.run("FT._LIST").elements()).map(Reply::utf8).containsExactly("two");
    assertThat(tester.text("INFO", "replication")).contains("vigil_stream_failures:0");
  }

  @Test
  void costlyWritesAreAppliedInSeveralIterations() {
    String writes = encode("HSET b v BBBB").repeat(50);
    tester.world().eachLookTakes(500_000);
    lastLink().arrives(writes);
    assertThat(tester.node().stream().offset()).isBetween(1L, writes.length() / 5L);
    assertThat(lastLink().isReadingPaused()).isTrue();
    tester.world().runTurns();
    assertThat(tester.node().stream().offset()).isEqualTo(writes.length());
    assertThat(lastLink().isReadingPaused()).isFalse();
  }

  @Test
  void afterAPromotionItsReplicasGetEveryKeyOfAnUnfinishedBuild() {
    IntStream.range(1000, 4000)
        .forEach(key -> lastLink().sendRaw(encode("HSET key" + key + " w " + key)));
    lastLink()
        .arrives(
            encode(
                "FT._CREATEIFNX two SCHEMA w VECTOR HNSW 8 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"
                    + " EF_CONSTRUCTION 9"));
    long offset = tester.node().stream().offset();
    tester
        .world()
        .schedule(0, () -> tester.client().arrives(encode("FT.INFO two;REPLICAOF NO ONE")));
    tester.world().advanceMs(300);
    assertThat(tester.client().takeText())
        .contains("indexing\r\n:1")
        .doesNotContain("num_docs\r\n:0");
    TestClient replica = tester.connect();
    replica.send("PSYNC", ID, Long.toString(offset + 1)).pump();
    assertThat(replica.takeText())
        .startsWith("+CONTINUE")
        .contains("vigil-index:B\3idx\2")
        .contains(IntStream.range(1000, 4000).mapToObj(key -> "key" + key).toList());
  }

  @Test
  void itAsksForThePrimarysGraphLessOftenIfThatDoesNotHelp() {
    KeyIndexes indexes = tester.node().keyspace().indexes();
    byte[] check = ((Catalog) indexes).named("idx").graphCopies().getFirst().check();
    assertThat(asksAfter(check)).isFalse();
    check[check.length - 1]++;
    assertThat(IntStream.rangeClosed(1, 9).filter(round -> asksAfter(check)))
        .containsExactly(1, 2, 4, 8);
    tester.run("REPLICAOF", "NO", "ONE");
    assertThat(tester.text("FT._RESTORE", new String(check, ISO_8859_1))).contains("syntax");
  }

  private boolean asksAfter(byte[] check) {
    lastLink().sendRaw(TestClient.encode("PING", "vigil-graph:" + new String(check, ISO_8859_1)));
    tester.world().advanceMs(200);
    return lastLink().takeText().contains(bulk("GRAPH") + bulk("idx") + bulk("FIELD") + bulk("1"));
  }
}
