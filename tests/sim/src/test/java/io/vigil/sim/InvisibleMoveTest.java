package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.store.DumpCommands;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients cannot tell that a key has moved to another shard. */
@Tag("extended")
class InvisibleMoveTest extends ShardFixture {
  private static final int LARGE_WRITES = 80;
  private static final int PART_BYTES = 128 << 10;

  /**
   * For each type, the commands that create the key {@code @}, and last the one that is repeated
   * with a number for {@code #} and 4 KB of noise for {@code %}.
   */
  private static final Map<String, String> SAMPLES =
      Map.ofEntries(
          Map.entry("string", "APPEND @ %"),
          Map.entry("list", "RPUSH @ %"),
          Map.entry("set", "SADD @ %"),
          Map.entry("hash", "HSET @ f v; HEXPIRE @ 9000 FIELDS 1 f; HSET @ # %"),
          Map.entry("zset", "ZADD @ # %"),
          Map.entry(
              "stream",
              "XADD @ 0-1 a b; XADD @ 0-2 a b; XGROUP CREATE @ g 0; XREADGROUP GROUP g c STREAMS @"
                  + " >; XGROUP CREATECONSUMER @ g idle; XDEL @ 0-1; XADD @ # f %"),
          Map.entry("array", "ARSET @ #0 %"),
          Map.entry("ReJSON-RL", "JSON.SET @ $ []; JSON.ARRAPPEND @ $ \"%\""),
          Map.entry("MBbloom--", "BF.RESERVE @ 1e-200 20; BF.MADD @" + items(20)),
          Map.entry("MBbloomCF", "CF.RESERVE @ 4096 EXPANSION 4; CF.INSERT @ ITEMS" + items(1200)),
          Map.entry("CMSk-TYPE", "CMS.INITBYDIM @ 20000 5; CMS.INCRBY @" + items(400, " #777")),
          Map.entry("TopK-TYPE", "TOPK.RESERVE @ 100 999 3 0.9; TOPK.ADD @ %"),
          Map.entry("TDIS-TYPE", "TDIGEST.CREATE @ COMPRESSION 99999; TDIGEST.ADD @" + items(999)),
          Map.entry("TSDB-TYPE", "TS.CREATE @ ENCODING UNCOMPRESSED; TS.MADD" + samples()),
          Map.entry("vectorset", "VADD @ VALUES 3 # 0.# -5 % M 4 SETATTR {}"));

  /** Values whose encoding, or order, a load would not choose. */
  private static final List<String> HISTORIES =
      List.of(
          "SET @ 1; APPEND @ 2",
          "SET @ short; SETRANGE @ 0 S",
          "INCRBYFLOAT @ 3",
          "SET @ 12",
          "SET @ short",
          "SET @ " + "x".repeat(400),
          "HSET @ b 1 long % a 2; HDEL @ long",
          "HSET @ b 1 a 2; HEXPIRE @ 9000 FIELDS 1 b",
          "SADD @ x 3 1 2; SREM @ x",
          "SADD @ 3 1 2",
          "SADD @ " + "x".repeat(99) + " 3 1; SREM @ " + "x".repeat(99),
          "ZADD @ 1 % -0 a; ZPOPMAX @");

  private final Random random = new Random(1);
  private final List<String> keys = new ArrayList<>();

  private static String items(int count) {
    return items(count, "");
  }

  private static String items(int count, String suffix) {
    StringBuilder items = new StringBuilder();
    for (int i = 0; i < count; i++) {
      items.append(" #.").append(i).append(suffix);
    }
    return items.toString();
  }

  private static String samples() {
    StringBuilder samples = new StringBuilder();
    for (int i = 1000; i < 1400; i++) {
      samples.append(" @ #").append(i).append(" #.").append(i);
    }
    return samples.toString();
  }

  @Test
  @Tag("slow")
  void everyTypeArrivesAsItWasUnderLru() {
    everyTypeArrivesAsItWas("allkeys-lru");
  }

  @ParameterizedTest
  @ValueSource(strings = "allkeys-lfu")
  void everyTypeArrivesAsItWas(String policy) {
    start(policy);
    List<String> types = new ArrayList<>(List.of("string"));
    BuiltinTypes.ALL.valueTypes().stream().map(ValueType::redisName).forEach(types::add);
    assertThat(SAMPLES).containsOnlyKeys(types);
    for (String type : types) {
      create(SAMPLES.get(type), 1);
      String large = create(SAMPLES.get(type), LARGE_WRITES);
      assertThat(serializedBytes(large)).as(type).isGreaterThan(PART_BYTES);
      assertThat(groups.primary(1).call("TYPE", large)).isEqualTo(type);
    }
    moveAndCompare(policy);
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lfu", "allkeys-lru"})
  @Tag("slow")
  void encodingsAndOrderAreKept(String policy) {
    start(policy);
    for (String commands : HISTORIES) {
      create(commands, 1);
      run("PERSIST @", create(commands, 1), 0); // Short strings then move in batches.
    }
    moveAndCompare(policy);
  }

  /** Such a node sends every large collection in parts. */
  @Test
  @Tag("slow")
  void aLongElementArrives() {
    start("allkeys-lfu");
    create("HSET @ f v; HEXPIRE @ 9000 FIELDS 1 f; HSET @ long " + "%".repeat(5000), 1);
    assertThat(groups.primary(1).node().keyspace().memory().hasLongElements()).isTrue();
    moveAndCompare("allkeys-lfu");
  }

  private void start(String policy) {
    start(
        2,
        "enable-debug-command yes",
        "notify-keyspace-events KAn",
        "lfu-log-factor 0",
        "lfu-decay-time 0",
        "maxmemory-policy " + policy);
  }

  private String create(String script, int repeats) {
    String key = "{" + b + "}" + keys.size() + "\u00ff";
    keys.add(key);
    String[] commands = script.split("; ");
    for (int i = 0; i < commands.length - 1; i++) {
      run(commands[i], key, 0);
    }
    for (int i = 1; i <= repeats; i++) {
      run(commands[commands.length - 1], key, i);
    }
    if (keys.size() % 3 != 0) {
      run("EXPIRE @ 8000", key, 0);
    }
    return key;
  }

  private void run(String command, String key, int number) {
    byte[] noise = new byte[2000];
    random.nextBytes(noise);
    String[] words =
        command
            .replace("#", "" + number)
            .replace("%", HexFormat.of().formatHex(noise))
            .replace("@", key)
            .split(" ");
    assertThat(groups.primary(1).reply(words)).as(words[0]).isNotInstanceOf(Reply.Failure.class);
  }

  private long serializedBytes(String key) {
    Database database = groups.primary(1).node().keyspace().database(0);
    long record = database.peek(Arguments.of(key), 0);
    return DumpCommands.serializedBytes(BuiltinTypes.ALL, database, record, 1 << 30);
  }

  private void moveAndCompare(String policy) {
    boolean lfu = policy.endsWith("lfu");
    scenario.run(20_000);
    Map<String, String> replies = replies();
    String digest = groups.primary(1).call("DEBUG", "DIGEST");
    Map<String, Integer> clocks = clocks(groups.primary(1), lfu);
    RawClient subscriber = connect(groups.primary(0));
    subscriber.call("PSUBSCRIBE __key*");
    groups.primary(0).require("CONFIG", "RESETSTAT");

    removeSecondShard();

    assertThat(subscriber.read(100)).isEmpty();
    assertThat(groups.primary(0).call("INFO", "commandstats"))
        .doesNotContain("restore", "mset", "_del");
    for (SimMachine node : groups.shard(0)) {
      assertThat(node.call("DEBUG", "DIGEST")).isEqualTo(digest);
      clocks(node, lfu)
          .forEach(
              (key, clock) ->
                  assertThat(clock - clocks.get(key)).as(key).isBetween(0, lfu ? 0 : 2));
    }
    assertThat(replies()).isEqualTo(replies);
    groups.primary(0).kill();
    groups.awaitPrimary(0);
    assertThat(replies()).isEqualTo(replies);
  }

  /** The LFU counters, or the seconds of the last use. */
  private Map<String, Integer> clocks(SimMachine node, boolean lfu) {
    Database database = node.node().keyspace().database(0);
    Map<String, Integer> clocks = new TreeMap<>();
    for (String key : keys) {
      int clock = database.usage().accessClock(database.peek(Arguments.of(key), 0));
      clocks.put(key, lfu ? clock & 0xff : clock);
    }
    return clocks;
  }

  private Map<String, String> replies() {
    RawClient client = connect(groups.primary(0));
    client.call("CLIENT NO-TOUCH ON");
    Map<String, String> replies = new TreeMap<>();
    for (String key : keys) {
      String reply = client.call("OBJECT ENCODING " + key, "PEXPIRETIME " + key);
      // A large table is in the order of its process's hash function.
      boolean isTable = reply.contains("hashtable") || reply.contains("skiplist");
      boolean unordered = isTable && client.call("MEMORY USAGE " + key).trim().length() > 5;
      String value = unordered ? "" : client.call("DUMP " + key, "XINFO STREAM " + key + " FULL");
      replies.put(key, reply + value.length() + ":" + value.hashCode());
    }
    return replies;
  }
}
