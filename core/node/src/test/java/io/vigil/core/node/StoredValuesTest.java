package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.store.RdbConverter;
import io.vigil.core.persist.store.RdbTarget;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.resp.Reply;
import io.vigil.core.search.index.RecordReader;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values of the core types in files for other versions, and in damaged payloads. */
class StoredValuesTest {
  private static final String TABLES =
      "CONFIG SET hash-max-listpack-entries 0 zset-max-listpack-entries 0 list-max-listpack-size"
          + " 2;";
  private static final String STREAM =
      "CONFIG SET stream-node-max-entries 2; {XADD k %-1 f %;}*3 XADD k 4-1 g v h w; XDEL k"
          + " 2-1;XGROUP CREATE k g 0; XGROUP CREATE k h $; {XREADGROUP GROUP g c% COUNT 1 STREAMS"
          + " k >;}*2";
  private static final String FIELD_TTLS = "HSET k a 1 b 2 c 3; HEXPIRE k 9 FIELDS 2 a c";

  private final CommandTester tester = Shadow.original("rdbcompression no\ndatabases 1\n");

  @ParameterizedTest
  @CsvSource({
    "redis-6.2, " + STREAM + ", XPENDING k g - + 9",
    "redis-7.0, " + STREAM + ", XINFO STREAM k FULL",
    "redis-8.8, " + STREAM + "XNACK k g FAIL IDS 1 1-1, XINFO STREAM k FULL",
    "redis-8.8, " + FIELD_TTLS + ", HPEXPIRETIME k FIELDS 3 a b c",
    "valkey-9.0, " + TABLES + FIELD_TTLS + ", HPEXPIRETIME k FIELDS 3 a b c",
    "redis-6.2, ZADD k 1.5 a inf b -inf c, ZRANGE k 0 -1 WITHSCORES",
    "redis-6.2, " + TABLES + "ZADD k 1.5 a inf b -inf c, ZRANGE k 0 -1 WITHSCORES"
  })
  void aConvertedFileHasTheSameValue(String target, String fill, String query) throws Exception {
    tester.runAll(fill + "; DEBUG RELOAD");
    String expected = tester.runAll(query) + tester.runAll("DEBUG DIGEST");
    // The second conversion reads the target's format.
    for (String each : List.of(target, "redis-8.8")) {
      convert(each, Assertions::fail);
      assertThat(tester.runAll(query) + tester.runAll("DEBUG DIGEST")).isEqualTo(expected);
    }
  }

  @Test
  void fieldTtlsThatATargetCannotHoldAreReported() throws Exception {
    tester.runAll(FIELD_TTLS + "; HSET plain a 1; SAVE");
    List<String> dropped = new ArrayList<>();
    convert("redis-7.0", dropped::add);
    assertThat(dropped).singleElement().asString().contains("field TTLs");
    assertThat(tester.runAll("HTTL k FIELDS 1 a")).isEqualTo("*1\r\n:-1\r\n");
  }

  private void convert(String name, Consumer<String> dropped) throws Exception {
    RdbTarget target = RdbTarget.parse(name);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out::write, true, true, target.version());
    writer.begin(Map.of());
    RdbConverter converter =
        new RdbConverter(TestTypes.ALL, RecordReader::describe, writer, target, dropped);
    RdbReader reader = new RdbReader(TestTypes.ALL, converter, 16, true);
    byte[] file = tester.disk().bytes("dump.rdb");
    for (int at = 0; at < file.length; at++) {
      reader.feed(file, at, 1);
    }
    reader.end();
    writer.finish();
    tester.disk().put("dump.rdb", out.toByteArray());
    tester.runAll("DEBUG RELOAD NOSAVE");
  }

  /** A change by one makes neighbouring names and IDs equal, and lengths just wrong. */
  @ParameterizedTest
  @CsvSource({
    "RPUSH k a 1 300, ",
    TABLES + "RPUSH k a b 1, ",
    "SADD k 1 2 3, SMEMBERS",
    "SADD k a b c, SMEMBERS",
    "HSET k a 1 b 2, HKEYS",
    TABLES + "HSET k a 1 b 2, HKEYS",
    FIELD_TTLS + ", HKEYS",
    TABLES + FIELD_TTLS + ", HKEYS",
    "ZADD k 1 a 1 b 2.5 c, ",
    TABLES + "ZADD k 1 a 1 b inf c, ",
    STREAM + ", "
  })
  void aDamagedPayloadIsRefusedOrGivesAConsistentValue(String fill, String listing) {
    tester.runAll("DEBUG SET-SKIP-CHECKSUM-VALIDATION 1; SET other 1;" + fill);
    byte[] payload = tester.run("DUMP", "k").bytes();
    tester.run("DEL", "k");
    Keyspace keyspace = tester.node().keyspace();
    keyspace.verify();
    long used = keyspace.usedBytes();
    for (int change = 2; change < 2 * (payload.length - 10); change++) {
      byte[] damaged = payload.clone();
      damaged[change / 2] += (byte) (change % 2 == 0 ? 1 : -1);
      String reply = tester.text("RESTORE", "k", "0", new String(damaged, ISO_8859_1));
      assertThat(reply).as("change %d", change).isIn("+OK\r\n", "-ERR Bad data format\r\n");
      keyspace.verify();
      assertConsistent(listing);
      tester.run("DEL", "k");
      keyspace.verify();
      assertThat(keyspace.usedBytes()).as("change %d", change).isEqualTo(used);
    }
  }

  private void assertConsistent(String listing) {
    switch (tester.run("TYPE", "k").asText()) {
      case "set", "hash" -> assertThat(tester.run(listing, "k").elements()).doesNotHaveDuplicates();
      case "list" -> assertLength("LLEN", tester.run("LRANGE", "k", "0", "-1").elements());
      case "zset" -> {
        assertThat(tester.run("ZRANGE", "k", "0", "-1").elements()).doesNotHaveDuplicates();
        assertThat(tester.runAll("ZRANGE k 0 -1 WITHSCORES"))
            .isEqualTo(tester.runAll("ZUNION 1 k WITHSCORES"));
      }
      case "stream" -> {
        List<Reply> entries = tester.run("XRANGE", "k", "-", "+").elements();
        assertLength("XLEN", entries);
        assertThat(tester.run("XREVRANGE", "k", "+", "-").elements()).isEqualTo(entries.reversed());
        assertThat(entries)
            .extracting(entry -> entry.elements().getFirst())
            .doesNotHaveDuplicates();
        assertThat(tester.runAll("XINFO STREAM k FULL")).startsWith("*");
      }
      default -> assertThat(tester.text("DBSIZE")).isEqualTo(":1\r\n");
    }
  }

  private void assertLength(String command, List<Reply> elements) {
    assertThat(tester.run(command, "k")).isEqualTo(new Reply.Int(elements.size()));
  }
}
