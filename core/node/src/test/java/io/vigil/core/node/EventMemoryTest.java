package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.KeyspaceStats;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code vigil-event-stream} where memory is short. */
class EventMemoryTest {
  /** The entries of so many keys do not fit in the heap, although the command does. */
  private static final int MANY = 100_000;

  private static final String VALUE = "x".repeat(4_000);

  private CommandTester tester;
  private KeyspaceStats stats;

  private void start(String lines) {
    start(lines, "no");
  }

  private void start(String lines, String aof) {
    String options = "appendonly " + aof + "\nvigil-event-stream " + lines;
    tester = new CommandTester(options, new MemoryDisk(), 40 << 20);
    stats = tester.node().keyspace().stats();
    tester.world().advanceMs(200);
  }

  /** Also waits while the node makes room. */
  private Reply call(String line) {
    TestClient client = tester.client();
    client.send(line.split(" "));
    for (int i = 0; i < 2_000; i++) {
      client.pump();
      Reply reply = client.next();
      if (reply != null) {
        return reply;
      }
      tester.world().advanceMs(10);
    }
    throw new AssertionError("no reply");
  }

  private String error(String line) {
    return call(line) instanceof Reply.Failure failure ? failure.text() : "";
  }

  private long keys() {
    return tester.node().keyspace().size();
  }

  private static String words(int from, int to, String suffix) {
    return String.join(" ", IntStream.range(from, to).mapToObj(i -> "k" + i + suffix).toList());
  }

  private void setMany(String options) {
    for (int i = 0; i < MANY; i += 1_000) {
      assertThat(error("MSETEX 1000 " + words(i, i + 1_000, " v") + options)).isEmpty();
    }
  }

  /** Returns how many entries it has read and acknowledged. */
  private int consume() {
    Reply reply = call("XREADGROUP GROUP g c COUNT 100 STREAMS s >");
    assertThat(reply).isNotInstanceOf(Reply.Failure.class);
    if (!(reply instanceof Reply.Array)) {
      return 0;
    }
    List<String> ids = new ArrayList<>();
    for (Reply entry : reply.elements().getFirst().elements().get(1).elements()) {
      ids.add(entry.elements().getFirst().asText());
    }
    call("XACK s g " + String.join(" ", ids));
    return ids.size();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL", "UNLINK"})
  void aDeletionWhoseEntriesDoNotFitIsRefusedWhole(String command) {
    start("s del k*", "yes");
    setMany("");
    assertThat(error(command + " " + words(0, MANY, ""))).startsWith("OOM");
    assertThat(keys()).isEqualTo(MANY);
    assertThat(error(command + " " + words(0, 20_000, ""))).isEmpty();
    assertThat(stats.eventsWritten).isEqualTo(20_000);
    tester.configure("vigil-event-stream", "s del other* ; s set,expired *");
    assertThat(error(command + " " + words(0, MANY, ""))).isEmpty();
    assertThat(stats.eventsDropped).isZero();
  }

  @Test
  void soAreManyWritesInOneCommandOrTransaction() {
    start("s set,incrby * ; t all *", "yes");
    assertThat(error("MSET " + words(0, MANY / 2, " v"))).startsWith("OOM");
    call("MULTI");
    IntStream.range(0, 30_000).forEach(i -> call("INCR k"));
    assertThat(error("EXEC")).startsWith("EXECABORT").contains("OOM");
    assertThat(keys()).isZero();
  }

  @Test
  void aScriptEndsBeforeTheWriteWhoseEntryDoesNotFit() {
    start("s incrby *", "yes");
    assertThat(error("EVAL while(1)do\tredis.call('INCR','k')end 0")).startsWith("OOM");
    assertThat(call("GET k").asText()).isEqualTo(Long.toString(stats.eventsWritten));
    assertThat(stats.eventsWritten).isBetween(10_000L, 60_000L);
    assertThat(stats.eventsDropped).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SCAN 0 COUNT 1000000", "RANDOMKEY", "EXISTS"})
  void aReadExpiresNoMoreKeysThanEntriesFit(String read) {
    start("s expired *", "yes");
    tester.node().keyspace().settings().activeExpiry = false;
    setMany(" PX 5000");
    tester.world().passMs(10_000);
    call(read.equals("EXISTS") ? read + " " + words(0, MANY, "") : read);
    assertThat(stats.eventsWritten).isLessThan(MANY / 2);
    tester.node().keyspace().settings().activeExpiry = true;
    tester.world().advanceMs(10_000);
    assertThat(stats.eventsWritten).isEqualTo(MANY);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 600})
  void theFieldsOfAHashWithALongNameExpireInSteps(int fields) {
    start("s expired * maxlen 3");
    String key = "h".repeat(200_000);
    String expiring = "HSETEX " + key + " PX 50 FIELDS " + fields + " " + words(0, fields, " v");
    assertThat(error(expiring)).isEmpty();
    tester.world().passMs(60);
    tester.node().keyspace().settings().activeExpiry = false;
    assertThat(error("HDEL " + key + " " + words(0, fields, ""))).startsWith("OOM");
    tester.node().keyspace().settings().activeExpiry = true;
    tester.world().advanceMs(30_000);
    assertThat(stats.eventsWritten).isEqualTo(fields);
    assertThat(stats.eventsDropped).isZero();
    tester.node().keyspace().verify();
  }

  @Test
  void anExpiryThatCannotBeDividedCountsTheEntriesThatDoNotFit() {
    start(String.join(" ; ", IntStream.range(0, 60).mapToObj(i -> i + " expired *").toList()));
    call("SET " + "k".repeat(500_000) + " v PX 50");
    tester.world().advanceMs(500);
    assertThat(stats.eventsDropped).isPositive().isEqualTo(60 - stats.eventsWritten);
    assertThat(tester.world().logged()).anyMatch(line -> line.contains("the buffers are full"));
    assertThat(tester.node().sessions().budget().chargedBytes()).isLessThan(2 << 20);
  }

  @Test
  void keysThatExpireTogetherKeepTheirValues() {
    start("s expired * values");
    IntStream.range(0, 1_000).forEach(i -> call("SET k" + i + " " + VALUE.repeat(4) + " PX 5000"));
    tester.world().advanceMs(10_000);
    assertThat(stats.eventsWritten).isEqualTo(1_000);
    for (int i = 0; i < 10; i++) {
      assertThat(tester.text("XRANGE", "s", "-", "+", "COUNT", "100")).doesNotContain("omitted");
      call("XTRIM s MAXLEN " + (900 - 100 * i));
    }
    tester.node().keyspace().verify();
  }

  @Test
  void aConsumerEmptiesAStreamThatHasFilledTheHeap() {
    start("s expire *");
    call("XGROUP CREATE s g 0 MKSTREAM");
    call("SET " + VALUE + " v");
    while (stats.eventsDropped == 0) {
      call("EXPIRE " + VALUE + " 1000");
    }
    assertThat(error("SET k v")).startsWith("OOM");
    tester.world().advanceMs(200);
    assertThat(tester.world().logged()).anyMatch(line -> line.contains("\"s\" fills the memory"));
    long read = 0;
    for (int entries = consume(); entries > 0; entries = consume()) {
      read += entries;
    }
    assertThat(read).isEqualTo(stats.eventsWritten);
    assertThat(error("SET k v")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "10mb, allkeys-lru, true", "10mb, allkeys-lru, false", "10mb, noeviction, true",
    "0, allkeys-lru, true", "0, noeviction, true", "0, noeviction, false"
  })
  void entriesThatNobodyNeedsGoBeforeKeysAndWrites(String limit, String policy, boolean grouped) {
    start("s del job values");
    tester.configure("maxmemory", limit, "maxmemory-policy", policy);
    call(grouped ? "XGROUP CREATE s g 0 MKSTREAM" : "PING");
    call("MSET " + words(0, 1_000, " v"));
    for (int i = 1; i <= 12_000; i++) {
      assertThat(error("SET job " + VALUE)).isEmpty();
      call("DEL job");
      if (grouped && i % 100 == 0) {
        assertThat(consume()).isEqualTo(100);
      }
    }
    assertThat(keys()).isEqualTo(1_001);
    assertThat(stats.eventsWritten).isEqualTo(12_000);
    assertThat(stats.eventsRemovedUnread).isZero();
    assertThat(tester.world().logged()).noneMatch(line -> line.contains("event stream"));
  }

  @Test
  void replicasLoseTheSameEntries() {
    tester = Shadow.original();
    Shadow shadow = Shadow.of(tester);
    tester.configure("vigil-event-stream", "s set *");
    call("XGROUP CREATE s g 0 MKSTREAM");
    call("MSET " + words(0, 1_000, " v"));
    IntStream.range(0, 3).forEach(i -> consume());
    call("XREADGROUP GROUP g c COUNT 300 STREAMS s >");
    tester.configure("maxmemory", "1");
    assertThat(error("SET k v")).startsWith("OOM");
    assertThat(Long.parseLong(tester.text("XLEN", "s").substring(1).strip())).isBetween(700L, 799L);
    shadow.verify();
  }

  @Test
  void theEntriesOfEvictedKeysEvictNoFurtherKeys() {
    assertThat(evictedBySomeWrites("s evicted *"))
        .isBetween(1L, evictedBySomeWrites("s del *") * 5 / 4);
  }

  private long evictedBySomeWrites(String line) {
    start(line);
    setMany("");
    long used = tester.node().keyspace().memory().usedBytes();
    tester.configure("maxmemory-policy", "allkeys-lru", "maxmemory", Long.toString(used));
    for (int i = 0; i < 100; i++) {
      assertThat(error("SET x" + i + " " + "y".repeat(500))).isEmpty();
      tester.world().advanceMs(10);
    }
    return stats.evictedKeys;
  }
}
