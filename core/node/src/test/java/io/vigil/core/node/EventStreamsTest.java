package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code vigil-event-stream} on one node. */
class EventStreamsTest {
  private static final String BY = " user default client 127.0.0.1:50000";

  private CommandTester tester;
  private Shadow shadow;

  private void start(String lines) {
    tester = Shadow.original();
    shadow = Shadow.of(tester);
    tester.configure("vigil-event-stream", lines);
  }

  private String run(String lines) {
    String reply = "";
    for (String line : lines.split("; ", -1)) {
      reply = tester.text(line.split(" ")).replace("\r\n", " ").strip();
    }
    return reply;
  }

  private List<String> entries(String stream) {
    return tester.connect().call("XRANGE", stream, "-", "+").elements().stream()
        .map(
            entry ->
                entry.elements().get(1).elements().stream()
                    .map(Reply::asText)
                    .collect(Collectors.joining(" ")))
        .toList();
  }

  private List<String> eventsAndKeys() {
    return entries("s").stream()
        .map(entry -> entry.replaceAll("event (\\S+) key (\\S+) (?s).*", "$1 $2"))
        .toList();
  }

  private long counter(String name) {
    return Long.parseLong(run("INFO stats").replaceAll(".* " + name + ":(\\d+).*", "$1"));
  }

  private static String commands(TestClient link) {
    link.pump();
    StringBuilder names = new StringBuilder();
    for (Reply command = link.next(); command != null; command = link.next()) {
      names.append(command.elements().get(0).asText()).append(' ');
    }
    return names.toString().replaceAll("(SELECT|PING) ", "").strip();
  }

  @Test
  void linesChooseEventsAndKeysOfEveryDatabase() {
    start("s del,set a* ; s del *b values ; t all *");
    run("SET ab 1; SET c 1; SELECT 3; SET a 2; APPEND a 3; SELECT 0; GET none; DEL ab c");
    assertThat(entries("s"))
        .containsExactly(
            "event set key ab db 0" + BY,
            "event set key a db 3" + BY,
            "event del key ab db 0" + BY + " type string value 1");
    assertThat(entries("t")).hasSize(6);
    assertThat(counter("vigil_events_written")).isEqualTo(9);
    shadow.verify();
    tester.configure("vigil-event-stream", "s new *");
    run("DEL s; SET fresh 1; SET fresh 2");
    assertThat(entries("s")).containsExactly("event new key fresh db 0" + BY);
    tester.configure("vigil-event-stream", "");
    run("SET other 1");
    assertThat(entries("s")).hasSize(1);
  }

  @Test
  void anEntryIsInTheTransactionOfItsCause() {
    start("s del,expired,evicted,lpop *");
    TestClient link = tester.follower();
    run("SET a 1; DEL a");
    assertThat(commands(link)).isEqualTo("SET MULTI DEL XADD EXEC");
    for (String finder : List.of("GET a", "SCAN 0", "SET a 2 XX")) {
      run("SET a 1 PX 5");
      tester.world().passMs(10);
      run(finder);
      assertThat(commands(link)).as(finder).isEqualTo("SET MULTI DEL XADD EXEC");
    }
    run("SET a 1 PX 5");
    tester.world().advanceMs(200);
    assertThat(commands(link)).isEqualTo("SET MULTI DEL XADD EXEC");
    tester.connect().send("BLPOP", "list", "0");
    run("RPUSH list x");
    assertThat(commands(link)).isEqualTo("RPUSH MULTI LPOP XADD XADD EXEC");
    assertThat(entries("s").getLast()).matches("event del key list db 0 user default client .*");
    assertThat(entries("s").getLast()).doesNotContain(BY);
    run("SET a 1; CONFIG SET maxmemory-policy allkeys-lru maxmemory 1; PING");
    assertThat(commands(link)).isEqualTo("SET MULTI DEL XADD EXEC");
    assertThat(entries("s"))
        .contains("event expired key a db 0")
        .endsWith("event evicted key a db 0");
  }

  @Test
  void entriesOfATransactionOrScriptFollowItsEnd() {
    start("s set,del *");
    assertThat(run("MULTI; SET a 1; DEL a s; XLEN s; EXEC")).isEqualTo("*3 +OK :1 :0");
    String failing = "redis.call('SET','b',1) redis.call('DEL','b') return redis.call('INCR')";
    assertThat(tester.text("EVAL", failing, "0")).startsWith("-ERR");
    assertThat(eventsAndKeys()).containsExactly("set a", "del a", "set b", "del b");
    assertThat(entries("s")).allMatch(entry -> entry.endsWith(BY));
    shadow.verify();
  }

  @Test
  void aScriptThatSpansIterationsIsOneTransaction() {
    start("s set *");
    TestClient link = tester.follower();
    tester.world().eachLookTakes(1_000_000);
    String slow = "redis.call('SET','a',1) for i=1,3000000 do end redis.call('SET','b',1)";
    tester.client().arrives(TestClient.encode("EVAL", slow, "0"));
    assertThat(tester.node().sessions().exclusive().isActive()).isTrue();
    tester.client().pump();
    tester.world().eachLookTakes(0);
    assertThat(commands(link)).isEqualTo("MULTI SET SET XADD XADD EXEC");
    assertThat(entries("s"))
        .containsExactly("event set key a db 0" + BY, "event set key b db 0" + BY);
  }

  @Test
  void valuesAreStringsAndHashesUpToALimit() {
    start("s del,expired * values");
    tester.run("HSET", "h", "a\"", "1", "b", "x\n\\\u00ff");
    tester.run("SET", "fits", "x".repeat(16_384));
    tester.run("SET", "long", "x".repeat(16_385));
    tester.run("HSET", "wide", "f", "\n".repeat(4_000));
    run("RPUSH list a; HSET last f v; PEXPIRE h 5; DEL fits long wide list; HDEL last f");
    run("SET old 1; SET new 2; RENAME new old; HSET last f v; HDEL last f");
    tester.world().advanceMs(200);
    assertThat(entries("s"))
        .map(entry -> entry.replace(BY, "").replace(" db 0", ""))
        .containsExactly(
            "event del key fits type string value " + "x".repeat(16_384),
            "event del key long type string omitted too-large",
            "event del key wide type hash omitted too-large",
            "event del key list type list omitted type",
            "event del key last omitted empty",
            "event del key last omitted empty",
            "event expired key h type hash value {\"a\\\"\":\"1\",\"b\":\"x\\u000a\\\\\u00ff\"}");
    assertThat(tester.node().sessions().budget().chargedBytes()).isLessThan(1 << 20);
    shadow.verify();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 2_000})
  void eachExpiredFieldHasAnEntry(int fields) {
    start("s expired,del h values");
    for (int i = 0; i < fields; i++) {
      run("HSETEX h PX " + (i == 0 ? 5 : 50) + " FIELDS 1 f" + i + " v" + i);
    }
    tester.world().passMs(10);
    run("HDEL h f0");
    tester.world().advanceMs(1_000);
    assertThat(entries("s").subList(0, fields))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, fields)
                .mapToObj(i -> "event hexpired key h db 0 field f" + i + " value v" + i)
                .toList());
    assertThat(entries("s")).hasSize(fields + 1).endsWith("event del key h db 0 omitted empty");
    shadow.verify();
  }

  @Test
  void manyKeysExpireOnceEachBesideAStreamThatExpiresToo() {
    start("s expired * values");
    run("XADD s * a b; PEXPIRE s 50");
    IntStream.range(0, 5_000)
        .forEach(i -> run("SET k" + i + " " + "v".repeat(i % 200 + 1) + " PX 50"));
    tester.world().advanceMs(2_000);
    assertThat(eventsAndKeys()).hasSize(5_000).doesNotHaveDuplicates();
    shadow.verify();
  }

  @Test
  void theStreamIsBoundedAndCountsWhatAGroupHasNotAcknowledged() {
    start("s set * maxlen 5");
    run("XGROUP CREATE s g 0 MKSTREAM; MSET a 1 b 1 c 1; XREADGROUP GROUP g c COUNT 2 STREAMS s >");
    run("XACK s g " + firstId() + "; MSET d 1 e 1 f 1");
    assertThat(counter("vigil_events_removed_unread")).isZero();
    run("SET g 1");
    assertThat(counter("vigil_events_removed_unread")).as("delivered only").isOne();
    run("MSET h 1 i 1");
    assertThat(eventsAndKeys()).containsExactly("set e", "set f", "set g", "set h", "set i");
    assertThat(counter("vigil_events_removed_unread")).isEqualTo(3);
    assertThat(tester.world().logged()).filteredOn(line -> line.contains("not read")).hasSize(1);
    shadow.verify();
    run("FLUSHALL");
    assertThat(run("DBSIZE")).isEqualTo(":0");
    assertThat(counter("vigil_events_removed_unread")).isEqualTo(8);
    run("XGROUP CREATE s g 0 MKSTREAM; SET a 1; DEL s");
    assertThat(counter("vigil_events_removed_unread")).isEqualTo(9);
  }

  private String firstId() {
    return tester.run("XRANGE", "s", "-", "+").elements().get(0).elements().get(0).asText();
  }

  /** Of four entries, the first is acknowledged and the second pending. */
  @ParameterizedTest
  @CsvSource({
    "XTRIM s MAXLEN 3, 0",
    "XTRIM s MAXLEN 1, 2",
    "XTRIM s MAXLEN ~ 0, 3",
    "XTRIM s MINID 3, 1",
    "XTRIM s MAXLEN 0 DELREF, 3",
    "XTRIM s MAXLEN 0 ACKED, 0",
    "XADD s MAXLEN 2 * a b, 2",
    "XDEL s 1 2 3 3 9, 2",
    "XDELEX s DELREF IDS 2 1 2, 1",
    "XDELEX s ACKED IDS 2 2 3, 0",
    "XACKDEL s g IDS 1 2, 0",
    "SET s x, 3",
    "MSET s x, 3",
    "SADD set a; SUNIONSTORE s set, 3",
    "RPUSH list 1; SORT list STORE s, 3",
    "ZADD z 1 a; ZRANGESTORE s z 0 1, 3",
    "DEL s, 3",
    "COPY s t; XTRIM t MAXLEN 0; SET t x, 0"
  })
  void whatClientsRemoveIsCounted(String command, int lost) {
    start("s expired *");
    run("XADD s 1 a b; XADD s 2 a b; XADD s 3 a b; XADD s 4 a b; XGROUP CREATE s g 0");
    run("XREADGROUP GROUP g c COUNT 2 STREAMS s >; XACK s g 1");
    assertThat(run(command)).doesNotStartWith("-");
    assertThat(counter("vigil_events_removed_unread")).isEqualTo(lost);
    shadow.verify();
  }

  @Test
  void sharedLinesStopANodeThatGetsShards() {
    String group = "vigil-group 127.0.0.1:6379\n";
    String shards = group + "vigil-shards 127.0.0.1:6379";
    tester = new CommandTester("appendonly no\nvigil-shared-state yes");
    tester.run("CONFIG", "SET", "vigil-event-stream", "s del *");
    run("SAVE");
    ManualEnv refused = new CommandTester(shards, tester.disk().copy()).world();
    assertThat(refused.exitStatus()).isOne();
    assertThat(refused.logged()).anyMatch(line -> line.contains("without vigil-shards"));
    tester.run("CONFIG", "SET", "vigil-event-stream", "");
    run("SAVE");
    assertThat(new CommandTester(shards, tester.disk().copy()).world().exitStatus()).isNegative();
  }

  @Test
  void theDefaultLengthHolds() {
    start("s set *");
    tester.run("EVAL", "for i=1,100500 do redis.call('SET','k',i) end", "0");
    assertThat(Long.parseLong(run("XLEN s").substring(1))).isBetween(100_000L, 100_100L);
  }

  @Test
  void changesOfTheStreamItselfMakeNoEntry() {
    start("s all * ; t all t");
    run("SET a 1; XGROUP CREATE s g 0; XADD t * a b; EXPIRE s 100; RENAME s old");
    assertThat(eventsAndKeys()).containsExactly("rename_to old");
    run("SWAPDB 0 1; SET b 1; SELECT 1; DEL s");
    assertThat(eventsAndKeys()).containsExactly("set b", "del s");
    shadow.verify();
  }

  @Test
  void aKeyOfAnotherTypeIsKeptAndItsEventsAreCounted() {
    start("s set *");
    run("SET s mine; SET a 1");
    assertThat(run("MGET s a")).isEqualTo("*2 $4 mine $1 1");
    assertThat(counter("vigil_events_dropped")).isOne();
    assertThat(tester.world().logged())
        .anyMatch(line -> line.contains("\"s\" can take no events: its key holds a string."));
    assertThat(tester.text("CONFIG", "SET", "vigil-event-stream", "a del *"))
        .contains("\"a\" can take no events: its key holds a string. Choose another name.");
    run("DEL s; SET b 1; XSETID s 18446744073709551615-18446744073709551615; SET c 1");
    assertThat(eventsAndKeys()).containsExactly("set b");
    assertThat(counter("vigil_events_dropped")).isEqualTo(2);
    shadow.verify();
  }

  @Test
  void theWriterNeedsNoRightToTheStream() {
    start("s del *");
    run("ACL SETUSER app on >pw ~order:* +set +del; AUTH app pw; SET order:1 x; DEL order:1");
    assertThat(entries("s"))
        .containsExactly("event del key order:1 db 0 user app client 127.0.0.1:50000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "allkeys-random", "volatile-ttl", "volatile-random"})
  void evictionSparesTheStreamAndWakesItsConsumer(String policy) {
    start("s evicted *");
    run("XGROUP CREATE s g 0 MKSTREAM; EXPIRE s 10");
    IntStream.range(0, 100).forEach(i -> run("SET k" + i + " v EX 100"));
    TestClient consumer = tester.connect();
    consumer.send("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "s", ">");
    tester.configure("maxmemory-policy", policy, "maxmemory", "1");
    consumer.pump();
    assertThat(consumer.takeText()).contains("evicted");
    assertThat(run("SET more v")).startsWith("-OOM");
    assertThat(run("KEYS *")).isEqualTo("*1 $1 s");
    assertThat(eventsAndKeys()).hasSize(100).doesNotHaveDuplicates();
    shadow.verify();
  }

  /** Fills the heap until writes are refused, and makes 20 MB of events that free nothing. */
  private void makeEventsInAFullHeap(String preparation) {
    String options = "appendonly no\nvigil-event-stream s expire *";
    tester = new CommandTester(options, new MemoryDisk(), 40 << 20);
    tester.world().advanceMs(200);
    String key = "x".repeat(1_000);
    run(preparation + "; SET " + key + " v EX 100");
    int keys = 0;
    while (tester.text("SET", "k" + keys, key).equals("+OK\r\n")) {
      keys++;
    }
    for (int i = 0; i < 20_000; i++) {
      assertThat(tester.text("EXPIRE", key, "100")).isEqualTo(":1\r\n");
    }
    assertThat(counter("vigil_events_written") + counter("vigil_events_dropped")).isEqualTo(20_001);
    tester.node().keyspace().verify();
  }

  @Test
  void inAFullHeapOldEntriesMakeRoom() {
    makeEventsInAFullHeap("PING");
    assertThat(counter("vigil_events_dropped")).isZero();
    assertThat(Long.parseLong(run("XLEN s").substring(1))).isBetween(1_000L, 19_000L);
  }

  @Test
  void inAFullHeapUnreadEntriesStayAndFurtherEventsAreCounted() {
    makeEventsInAFullHeap("XGROUP CREATE s g 0 MKSTREAM");
    long written = counter("vigil_events_written");
    assertThat(written).isBetween(5_000L, 19_000L);
    assertThat(run("XLEN s")).isEqualTo(":" + written);
    run("XGROUP SETID s g $; EXPIRE k0 100");
    assertThat(counter("vigil_events_written")).isEqualTo(written + 1);
  }

  @Test
  void readersOfTheStreamLearnOfAnEntry() {
    start("s expired *");
    run("XGROUP CREATE s g 0 MKSTREAM; SET a 1 PX 5");
    TestClient consumer = tester.connect();
    consumer.send("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "s", ">");
    run("HELLO 3; CLIENT TRACKING ON NOLOOP; XLEN s; WATCH s");
    tester.world().advanceMs(200);
    consumer.pump();
    assertThat(consumer.takeText()).contains("expired");
    tester.client().pump();
    assertThat(tester.client().takeText()).contains("invalidate");
    assertThat(run("MULTI; PING; EXEC")).isEqualTo("_");
  }

  @ParameterizedTest
  @ValueSource(strings = {"appendonly yes\nappendfsync always", "appendonly no"})
  void aRestartRepeatsNoEntryAndReportsWhatExpiredMeanwhile(String files) {
    String options = files + "\nvigil-event-stream s all * values\nvigil-event-stream t new *";
    tester = new CommandTester(options);
    run("SET a 1; SET job payload PX 1000; HSETEX h PX 2000 FIELDS 1 f v; SAVE");
    List<String> before = entries("s");
    ManualEnv later = new ManualEnv();
    later.passMs(60_000);
    tester = new CommandTester(later, options, tester.disk().copy(), 1 << 30, BuiltinTypes.ALL);
    tester.world().advanceMs(500);
    List<String> after = entries("s");
    assertThat(after.subList(0, before.size())).isEqualTo(before);
    assertThat(after.subList(before.size(), after.size()))
        .containsExactlyInAnyOrder(
            "event expired key job db 0 type string value payload",
            "event hexpired key h db 0 field f value v",
            "event del key h db 0 omitted empty");
    assertThat(entries("t")).hasSize(3);
  }

  @Test
  void sharedLinesInTheFileKeepItsExpiredKeys() {
    String options = "appendonly no\nvigil-shared-state yes";
    tester = new CommandTester(options);
    tester.run("CONFIG", "SET", "vigil-event-stream", "s expired *");
    run("SET job 1 PX 1000; SAVE");
    ManualEnv later = new ManualEnv();
    later.passMs(60_000);
    tester = new CommandTester(later, options, tester.disk().copy(), 1 << 30, BuiltinTypes.ALL);
    tester.world().advanceMs(500);
    assertThat(eventsAndKeys()).containsExactly("expired job");
  }

  @Test
  void anImportMakesNoEntryButItsKeysExpireWithOne() {
    start("s all *");
    run("CONFIG SET import-mode yes; CLIENT IMPORT-SOURCE ON; SET a 1 PXAT 1; XADD s 1-1 own x");
    tester.world().advanceMs(200);
    assertThat(entries("s")).containsExactly("own x");
    run("CONFIG SET import-mode no");
    tester.world().advanceMs(200);
    assertThat(entries("s")).containsExactly("own x", "event expired key a db 0");
  }

  @Test
  void aWritableReplicaMakesNoEntry() {
    start("s all *");
    run("CONFIG SET replica-read-only no; REPLICAOF 10.0.0.1 6379");
    assertThat(run("SET a 1 PX 5")).isEqualTo("+OK");
    tester.world().advanceMs(300);
    assertThat(run("DBSIZE")).isEqualTo(":0");
  }
}
