package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import io.vigil.core.cluster.Heard;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Time series together with the rest of the server. Recordings cover the replies themselves. */
class TimeSeriesTest {
  private static final String OPTIONS = "enable-debug-command yes\nrepl-diskless-sync-delay 0\n";
  private static final String RULE =
      "TS.CREATE {a}s;TS.CREATE {a}d;TS.CREATERULE {a}s {a}d AGGREGATION sum 10;TS.ADD {a}s 1 5";

  private CommandTester node = new CommandTester(OPTIONS);

  /** Runs commands separated by semicolons, and returns the last reply without its framing. */
  private static String run(TestClient client, String commands) {
    String reply = "";
    for (String command : commands.split(";")) {
      assertThat(reply).as("before %s", command).doesNotStartWith("-");
      reply = client.raw(command.split(" "));
    }
    return reply.replaceAll("(?m)^([*$]\\d+\r\n|[:+])", "").replace("\r\n", " ").strip();
  }

  private String run(String commands) {
    return run(node.client(), commands);
  }

  @ParameterizedTest
  @CsvSource({
    "COMPRESSED, 48, 400",
    "UNCOMPRESSED, 64, 400",
    "COMPRESSED, 65536, 4000",
    "UNCOMPRESSED, 32768, 4000"
  })
  void samplesMatchAModelAndSnapshotsIgnoreLaterWrites(String encoding, int size, int samples) {
    node = new CommandTester(OPTIONS + "rdb-key-save-delay 1000\n");
    Random random = new Random(size);
    NavigableMap<Long, Double> model = new TreeMap<>();
    run("TS.CREATE k DUPLICATE_POLICY LAST ENCODING " + encoding + " CHUNK_SIZE " + size);
    node.client().sendRaw(changes(model, random, samples));
    node.client().pump();
    node.client().takeText();
    String before = run("DEBUG DIGEST");
    node.client().arrives(TestClient.encode("BGSAVE") + changes(model, random, samples / 4));
    node.world().advanceMs(1000);
    assertThat(node.client().takeText()).doesNotContain("\n-");
    assertThat(node.node().keyspace().preImages()).isOne();
    assertThat(run(new CommandTester(OPTIONS, node.disk().copy()).client(), "DEBUG DIGEST"))
        .isEqualTo(before);
    for (int i = 0; i < 6; i++) {
      long from = i == 0 ? 0 : random.nextLong(model.lastKey());
      long to = i == 0 ? Long.MAX_VALUE : from + random.nextLong(model.lastKey());
      NavigableMap<Long, Double> range = model.subMap(from, true, to, true);
      assertThat(samples("TS.RANGE", from, to)).isEqualTo(List.copyOf(range.entrySet()));
      assertThat(samples("TS.REVRANGE", from, to))
          .isEqualTo(List.copyOf(range.descendingMap().entrySet()));
    }
    node.node().keyspace().verify();
  }

  private static String changes(NavigableMap<Long, Double> model, Random random, int count) {
    StringBuilder commands = new StringBuilder();
    for (int i = 0; i < count; i++) {
      long last = model.isEmpty() ? 0 : model.lastKey();
      int kind = random.nextInt(count < 1000 ? 20 : 200);
      long time = kind < 3 ? random.nextLong(last + 1) : last + (kind % 5 << random.nextInt(36));
      if (kind == 0) {
        long to = time + random.nextLong(last / 50 + 1);
        model.subMap(time, true, to, true).clear();
        commands.append("TS.DEL k " + time + " " + to + "\r\n");
      } else {
        time = Math.abs(time);
        double value = random.nextBoolean() ? random.nextInt(4) : random.nextGaussian();
        model.put(time, value);
        commands.append("TS.ADD k " + time + " " + value + "\r\n");
      }
    }
    return commands.toString();
  }

  private List<Map.Entry<Long, Double>> samples(String command, long from, long to) {
    String[] parts = run(command + " k " + from + " " + to).split(" ");
    List<Map.Entry<Long, Double>> samples = new ArrayList<>();
    for (int i = 0; i + 1 < parts.length; i += 2) {
      samples.add(Map.entry(Long.parseLong(parts[i]), Double.parseDouble(parts[i + 1])));
    }
    return samples;
  }

  @ParameterizedTest
  @ValueSource(strings = {"sum", "min", "first", "last", "count", "var.s"})
  void aCompactionEqualsTheAggregateOfItsSource(String aggregator) {
    run("TS.CREATE s CHUNK_SIZE 48 DUPLICATE_POLICY SUM;TS.CREATE d");
    run("TS.CREATERULE s d AGGREGATION " + aggregator + " 10 3");
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      int time = random.nextInt(20 + i / 2);
      String value = random.nextInt(9) == 0 ? "nan" : "" + random.nextInt(100);
      run(
          i % 7 == 6
              ? "TS.DEL s " + time + " " + (time + i % 40)
              : "TS.ADD s " + time + " " + value);
      assertThat(run("TS.RANGE d - + LATEST"))
          .isEqualTo(run("TS.RANGE s - + ALIGN 3 AGGREGATION " + aggregator + " 10"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RENAME {a}s x;RENAME {a}d y;RENAME x {a}s;RENAME y {a}d",
        "DEBUG RELOAD",
        "SWAPDB 0 1;SELECT 1",
        "MOVE {a}s 1;MOVE {a}d 1;SELECT 1",
        "COPY {a}s x;COPY {a}d y;TS.ADD x 30 1;DEL x y",
        "EXPIRE {a}s 100;EXPIRE {a}d 100"
      })
  void aRuleSurvives(String commands) {
    assertThat(run(RULE + ";" + commands + ";TS.ADD {a}s 2 1;TS.ADD {a}s 10 1;TS.RANGE {a}d - +"))
        .isEqualTo("0 6");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEL {a}d;TS.CREATE {a}d",
        "DEL {a}s;TS.CREATE {a}s",
        "PEXPIRE {a}d 1;WAIT;TS.CREATE {a}d",
        "PEXPIRE {a}s 1;WAIT;TS.CREATE {a}s",
        "TS.CREATE x;COPY x {a}d REPLACE",
        "COPY {a}s x;RENAME x {a}s",
        "RENAME {a}d {a}s;TS.CREATE {a}d",
        "RENAME {a}d x;DEL {a}s;TS.CREATE {a}s;RENAME x {a}d",
        "FLUSHALL;TS.CREATE {a}s;TS.CREATE {a}d"
      })
  void aRuleEndsWithEitherKey(String commands) {
    for (String part : (RULE + ";" + commands).split(";WAIT;")) {
      run(part);
      node.world().advanceMs(5);
    }
    assertThat(run("TS.INFO {a}s")).contains("rules ignoreMax");
    assertThat(run("TS.INFO {a}d")).contains("sourceKey $-1");
    assertThat(run("TS.ADD {a}s 10 1;TS.RANGE {a}d - + LATEST")).isEmpty();
    assertThat(run("TS.CREATERULE {a}s {a}d AGGREGATION max 5;TS.ADD {a}s 11 7;TS.GET {a}d LATEST"))
        .isEqualTo("10 7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void replicasAndTheAofFollowWhateverTheirClockAndDefaults(String preamble) {
    String aof = OPTIONS + "appendonly yes\naof-use-rdb-preamble " + preamble + "\n";
    node = new CommandTester(aof);
    CommandTester replica = new CommandTester(OPTIONS + "ts-retention-policy 7\n");
    replica.world().advanceMs(12_345);
    replica.run("REPLICAOF", "10.0.0.1", "6379");
    TestClient link = replica.world().outgoing().getLast();
    TestClient accepted = node.connect();
    Random random = new Random(1);
    for (int round = 0; round < 12; round++) {
      if (round == 4) {
        run(
            "CONFIG SET ts-duplicate-policy sum ts-compaction-policy twa:5m:1h ts-chunk-size-bytes"
                + " 48");
      }
      for (int i = 0; i < 250; i++) {
        node.run(randomCommand(random).split(" "));
        node.world().advanceMs(i % 2);
      }
      if (round == 1) {
        link.accept();
      }
      if (round % 4 == 2) {
        run("BGREWRITEAOF");
      }
      if (round >= 1) {
        relay(node, accepted, replica, link);
        String digest = run("DEBUG DIGEST");
        assertThat(run(replica.client(), "DEBUG DIGEST")).isEqualTo(digest);
        CommandTester restarted = new CommandTester(aof, node.disk().copy());
        assertThat(run(restarted.client(), "DEBUG DIGEST")).isEqualTo(digest);
      }
    }
    assertThat(run("INFO stats")).contains("sync_full:1 ");
    node.node().keyspace().verify();
    replica.node().keyspace().verify();
  }

  private static String randomCommand(Random random) {
    List<String> keys = List.of("a", "b", "c", "d", "a_TWA_5");
    String key = keys.get(random.nextInt(keys.size()));
    String other = keys.get(random.nextInt(keys.size()));
    int time = random.nextInt(60);
    return switch (random.nextInt(24)) {
      case 0 -> "DEL " + key;
      case 1 -> "RENAME " + key + " " + other;
      case 2 -> "COPY " + key + " " + other + " REPLACE";
      case 3 -> "PEXPIRE " + key + " 3";
      case 4 -> "TS.DELETERULE " + key + " " + other;
      case 5 -> "TS.DEL " + key + " " + time + " " + (time + 15);
      case 6 -> "TS.ALTER " + key + " IGNORE 2 3 DUPLICATE_POLICY LAST LABELS n " + time;
      case 7 -> "TS.CREATE " + key + " RETENTION 40 LABELS n 1";
      case 8 -> "TS.INCRBY clock 1";
      case 9 -> "TS.DECRBY clock 2 TIMESTAMP *";
      case 10 -> "TS.MADD clock * 1 " + key + " " + time + " 2 " + other + " 0 nan";
      case 11 -> "TS.ADD clock * 1 ON_DUPLICATE SUM";
      case 12 -> "TS.INFO " + key;
      case 13, 14, 15, 16 ->
          "TS.CREATERULE " + key + " " + other + " AGGREGATION " + (time < 30 ? "twa 5" : "avg 7");
      default -> "TS.ADD " + key + " " + time + " " + random.nextInt(9);
    };
  }

  private static void relay(
      CommandTester one, TestClient end, CommandTester two, TestClient other) {
    for (int i = 0; i < 20; i++) {
      other.sendRaw(end.takeText());
      end.sendRaw(other.takeText());
      one.world().advanceMs(20);
      two.world().advanceMs(20);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PING, a",
    "TS.ALTER a RETENTION 5, a",
    "COPY a b, a",
    "MOVE a 1;SELECT 1, a",
    "TS.CREATE b;RENAME b a, a",
    "RENAME a b, ''",
    "TS.ALTER a LABELS, ''",
    "TS.ALTER a LABELS k w, ''",
    "DEL a;TS.CREATE a, ''"
  })
  void labelsThatRenameOverwroteSelectAnUnlabelledSeries(String commands, String found) {
    for (String preamble : List.of("yes", "no")) {
      String options = OPTIONS + "appendonly yes\naof-use-rdb-preamble " + preamble;
      node = new CommandTester(options);
      run("TS.CREATE a LABELS k v;TS.ADD new 1 1;RENAME new a;BGREWRITEAOF");
      node.world().advanceMs(1000);
      assertThat(run(commands + ";TS.QUERYINDEX k=v")).isEqualTo(found);
      node.node().keyspace().verify();
      TestClient restarted = new CommandTester(options, node.disk().copy()).client();
      assertThat(run(restarted, "DEBUG DIGEST")).isEqualTo(run("DEBUG DIGEST"));
    }
  }

  @Test
  void anExpiredSeriesLeavesNoLabels() {
    run("DEBUG SET-ACTIVE-EXPIRE 0;TS.CREATE a LABELS k v;PEXPIRE a 1;TS.CREATE b");
    node.world().advanceMs(5);
    assertThat(run("RENAME b a;TS.QUERYINDEX k=v")).isEmpty();
  }

  @Test
  void memoryUsageCountsLabels() {
    long bare = Long.parseLong(run("TS.CREATE a;MEMORY USAGE a"));
    assertThat(Long.parseLong(run("TS.ALTER a LABELS k " + "v".repeat(5000) + ";MEMORY USAGE a")))
        .isGreaterThan(bare + 5000);
  }

  @Test
  void theIndexFollowsTheKeyspace() {
    String query = ";TS.QUERYINDEX k=v";
    assertThat(run("TS.CREATE a LABELS k v;COPY a b;RENAME a c" + query)).isEqualTo("b c");
    assertThat(run("TS.CREATE other LABELS k w;RENAME other b" + query)).isEqualTo("c");
    node.run("RESTORE", "r", "0", node.run("DUMP", "c").asText());
    assertThat(run("SET c v" + query)).isEqualTo("r");
    assertThat(run("SELECT 1;TS.CREATE one LABELS k v" + query)).isEqualTo("one");
    assertThat(run("SWAPDB 0 1" + query)).isEqualTo("r");
    assertThat(run("MOVE r 0;SELECT 0;DEBUG RELOAD" + query)).isEqualTo("one r");
    run("DEBUG SET-ACTIVE-EXPIRE 0;PEXPIRE r 1");
    node.world().advanceMs(5);
    assertThat(run("PING" + query)).isEqualTo("one");
    assertThat(run("FLUSHDB" + query)).isEmpty();
  }

  @Test
  void theIndexOutlastsTheReleaseOfPages() {
    run("TS.CREATE a LABELS k v;SELECT 1;SETRANGE big 20000000 x;FLUSHDB;SELECT 0");
    node.world().advanceMs(5000);
    assertThat(run("TS.CREATE b LABELS k v;TS.QUERYINDEX k=v")).isEqualTo("a b");
  }

  @Test
  void keyPermissionsCoverTheKeysThatFiltersFind() {
    run("TS.ADD mine 1 1 LABELS k v own y;TS.ADD shown 1 2 LABELS k v;TS.ADD drop 1 3 LABELS k v");
    run("ACL SETUSER u on nopass +@all ~mine %R~shown %W~drop;AUTH u x");
    assertThat(run("TS.QUERYINDEX k=v")).isEqualTo("mine shown");
    assertThat(run("TS.MGET FILTER own=y")).isEqualTo("mine 1 1");
    for (String command :
        List.of(
            "TS.MGET FILTER k=v",
            "TS.MREVRANGE - + FILTER k=v GROUPBY k REDUCE sum",
            "TS.RANGE drop - +",
            "TS.DEL shown - +",
            "TS.CREATERULE mine shown AGGREGATION sum 1",
            "TS.CREATERULE shown mine AGGREGATION sum 1",
            "TS.CREATERULE drop mine AGGREGATION sum 1",
            "EVAL return(redis.call('TS.MGET','FILTER','k=v')) 0")) {
      assertThat(run(command)).as(command).startsWith("-NOPERM");
    }
  }

  @Test
  void aCompactionInvalidatesWatchersAndCaches() {
    run(RULE + ";TS.ADD m 1 1 LABELS k v");
    TestClient reader = node.connect();
    run(reader, "HELLO 3;CLIENT TRACKING ON;TS.GET {a}d LATEST;TS.MGET FILTER k=v;WATCH {a}d");
    run("TS.ADD {a}s 2 1;TS.ADD m 2 1");
    reader.pump();
    assertThat(reader.takeText()).contains("{a}d\r\n", "\nm\r\n");
    run("TS.ADD {a}s 10 1");
    assertThat(run(reader, "MULTI;EXEC")).isEqualTo("_");
  }

  @Test
  void endlessEmptyBucketsAreRefused() {
    run("TS.ADD k 0 1;TS.ADD k 9223372036854775807 2");
    assertThat(run("TS.RANGE k - + COUNT 2 AGGREGATION sum 1 EMPTY")).isEqualTo("0 1 1 0");
    assertThat(run("TS.REVRANGE k - + AGGREGATION max 9223372036854775807 EMPTY"))
        .isEqualTo("9223372036854775807 2 0 1");
    node.client().send("TS.RANGE", "k", "-", "+", "AGGREGATION", "sum", "1", "EMPTY").pump();
    node.world().advanceMs(1000);
    assertThat(node.client().takeText()).startsWith("-OOM");
  }

  @Test
  void aDamagedPayloadIsRefusedOrConsistent() {
    run("CONFIG SET rdbcompression no;DEBUG SET-SKIP-CHECKSUM-VALIDATION 1");
    run(
        "TS.CREATE k CHUNK_SIZE 48 LABELS a b;TS.MADD k 1 0.1 k 9 0.7 k 70 3.3 k 71 1e9 k 9999"
            + " 5.1");
    String payload = node.run("DUMP", "k").asText();
    int refused = 0;
    for (int at = 10; at < payload.length() - 10; at++) {
      for (int flip : List.of(1, 0x80, 0xFF)) {
        char[] damaged = payload.toCharArray();
        damaged[at] ^= (char) flip;
        Reply reply = node.run("RESTORE", "r", "0", new String(damaged), "REPLACE");
        refused += reply instanceof Reply.Failure ? 1 : 0;
        run("TS.ADD r 5 1");
        run("TS.REVRANGE r - +");
      }
    }
    assertThat(refused).isBetween(100, 3 * payload.length() - 100);
    node.node().keyspace().verify();
  }

  private static final String FROM = "a".repeat(40);
  private static final String TO = "b".repeat(40);

  private static CommandTester shard(boolean first, String firstSlots, String secondSlots) {
    MemoryDisk disk = new MemoryDisk();
    String line = "%s 10.0.0.%d:6379@16379 %smaster - 0 0 %2$d connected %s";
    disk.put(
        "nodes.conf",
        Ascii.bytes(
            line.formatted(FROM, 1, first ? "myself," : "", firstSlots).strip()
                + "\n"
                + line.formatted(TO, 2, first ? "" : "myself,", secondSlots).strip()
                + "\nvars currentEpoch 2 lastVoteEpoch 0\n"));
    CommandTester shard = new CommandTester(OPTIONS + Heard.WITHOUT_BUS, disk);
    Heard.from(shard.node().cluster(), first ? TO : FROM);
    shard.world().advanceMs(3000);
    return shard;
  }

  @Test
  void aClusterAnswersLabelQueriesOnlyIfOneShardHasAllKeys() {
    node = shard(true, "0-16383", "");
    assertThat(run("TS.CREATE a LABELS k v;TS.QUERYINDEX k=v")).isEqualTo("a");
    assertThat(run("CLUSTER SETSLOT 1 MIGRATING " + TO + ";TS.QUERYINDEX k=v")).contains("shards");
    node = shard(true, "0-15999", "16000-16383");
    for (String query : List.of("TS.QUERYINDEX", "TS.MGET FILTER", "TS.MRANGE - + FILTER")) {
      assertThat(run(query + " k=v")).startsWith("-ERR").contains("shards");
    }
  }

  @Test
  void aRuleMovesWithItsSlot() {
    node = shard(true, "0-15999", "16000-16383");
    CommandTester target = shard(false, "0-15999", "16000-16383");
    run(RULE + ";CLUSTER MIGRATESLOTS SLOTSRANGE 15495 15495 NODE " + TO);
    TestClient link = node.world().outgoing().getLast();
    link.accept();
    TestClient accepted = target.connect();
    relay(node, link, target, accepted);
    relay(node, link, target, accepted);
    assertThat(run(target.client(), "TS.ADD {a}s 10 1;TS.RANGE {a}d - +")).isEqualTo("0 5");
  }

  @ParameterizedTest
  @CsvSource({"{a}s, {a}d", "{a}d, {a}s"})
  void aRuleMovesKeyByKey(String first, String second) {
    node = shard(true, "0-15999", "16000-16383");
    CommandTester target = shard(false, "0-15999", "16000-16383");
    run(RULE + ";CLUSTER SETSLOT 15495 MIGRATING " + TO);
    run(target.client(), "CLUSTER SETSLOT 15495 IMPORTING " + FROM);
    node.client().send("MIGRATE", "10.0.0.2", "6379", first, "0", "9000").pump();
    TestClient link = node.world().outgoing().getLast();
    link.accept();
    TestClient accepted = target.connect();
    relay(node, link, target, accepted);
    assertThat(node.client().takeText()).isEqualTo("+OK\r\n");
    CommandTester holder = first.equals("{a}s") ? target : node;
    assertThat(run(holder.client(), "ASKING;TS.ADD {a}s 10 1")).startsWith("-TRYAGAIN");
    node.client().send("MIGRATE", "10.0.0.2", "6379", second, "0", "9000").pump();
    relay(node, link, target, accepted);
    assertThat(run(target.client(), "ASKING;TS.ADD {a}s 10 1;ASKING;TS.RANGE {a}d - +"))
        .isEqualTo("0 5");
  }
}
