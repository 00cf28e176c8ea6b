package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.persist.store.SizeEstimate;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.type.DataTypes;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What fitted in memory loads again with the same limit. */
class ReloadTest {
  private static final int MIB = 1 << 20;
  private static final long LIMIT_BYTES = 16 * MIB;
  private static final String OK = "+OK\r\n";
  private static final String RDB = "save \"\"\nenable-debug-command yes\ndatabases 64\n";
  private static final String AOF = RDB + "appendonly yes\nauto-aof-rewrite-percentage 0\n";
  private static final String COMMANDS = AOF + "aof-use-rdb-preamble no\n";
  private static final Pattern PLACEHOLDER = Pattern.compile("([#/%@])(\\d*)");

  private final Random random = new Random(1);

  private static CommandTester start(String options, MemoryDisk disk, long limitBytes) {
    CommandTester tester = new CommandTester(options, disk, limitBytes);
    tester.world().advanceMs(1000);
    assertThat(tester.world().exitStatus()).as("%s", tester.world().logged()).isEqualTo(-1);
    return tester;
  }

  private static MemoryAccount memory(CommandTester tester) {
    return tester.node().keyspace().memory();
  }

  private String value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Runs the pipelines of {@code step} until one is refused or there have been {@code most}. */
  private static void fill(CommandTester tester, int most, IntFunction<String> step) {
    for (int i = 0; i < most; i++) {
      tester.client().sendRaw(step.apply(i));
      tester.client().pump();
      tester.world().advanceMs(1);
      if (tester.client().takeText().contains("-OOM")) {
        return;
      }
    }
  }

  private static CommandTester assertRestarts(CommandTester tester, String options) {
    tester.world().advanceMs(3000);
    tester.client().takeText();
    if (!options.contains("appendonly")) {
      assertThat(tester.text("SAVE")).isEqualTo(OK);
    }
    CommandTester again = start(options, tester.disk().copy(), memory(tester).limitBytes());
    assertThat(again.text("DEBUG", "DIGEST")).isEqualTo(tester.text("DEBUG", "DIGEST"));
    again.node().keyspace().verify();
    return again;
  }

  private static void rewrite(CommandTester tester) {
    tester.run("BGREWRITEAOF");
    tester.world().advanceMs(3000);
    assertThat(tester.text("INFO", "persistence"))
        .contains("aof_rewrite_in_progress:0", "aof_last_bgrewrite_status:ok");
  }

  private String setInOneOf(int databases, int i) {
    return TestClient.encode("SELECT", "" + i % databases)
        + TestClient.encode("SET", "k" + i, value(random.nextInt(7000, 9000)));
  }

  @Test
  void databasesSharePages() {
    CommandTester tester = start(RDB, new MemoryDisk(), LIMIT_BYTES);
    fill(tester, 64, i -> setInOneOf(64, i));
    assertThat(tester.node().keyspace().size()).isEqualTo(64);
  }

  @ParameterizedTest
  @ValueSource(strings = {RDB, AOF + "maxmemory-policy allkeys-lru\n"})
  @Tag("extended")
  void aFullNodeWithManyDatabasesRestarts(String options) {
    CommandTester tester = start(options, new MemoryDisk(), LIMIT_BYTES);
    fill(
        tester,
        50,
        batch ->
            IntStream.range(50 * batch, 50 * batch + 50)
                .mapToObj(i -> setInOneOf(16, i))
                .collect(Collectors.joining()));
    assertThat(memory(tester).usedBytes()).isGreaterThan(LIMIT_BYTES * 2 / 3);
    assertRestarts(tester, options);
  }

  @Tag("slow")
  @Test
  void aStringAsLongAsTheLimitLoads() {
    CommandTester tester = start(RDB, new MemoryDisk(), 40 * MIB);
    fill(tester, 1000, i -> TestClient.encode("APPEND", "s", value(100_000)));
    assertRestarts(tester, RDB);
  }

  @Test
  void aRewriteAsCommandsSplitsLongStringsAndAvoidsLongElements() {
    CommandTester tester = start(COMMANDS, new MemoryDisk(), LIMIT_BYTES);
    tester.run("SET", "s", value(MIB), "EX", "100000");
    rewrite(tester);
    assertRestarts(tester, COMMANDS);
    byte[] base = tester.disk().bytes("appendonlydir/appendonly.aof.2.base.aof");
    assertThat(new String(base, StandardCharsets.ISO_8859_1).contains("APPEND")).isTrue();
    assertThat(tester.text("RPUSH", "list", value(2 * MIB + 1))).isEqualTo(":1\r\n");
    rewrite(tester);
    assertThat(tester.disk().exists("appendonlydir/appendonly.aof.3.base.rdb")).isTrue();
    assertRestarts(tester, COMMANDS);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {RDB, COMMANDS})
  void aJsonDocumentThatGrewToTheLimitLoads(String options) {
    CommandTester tester = start(options, new MemoryDisk(), LIMIT_BYTES);
    String element = "[" + "0.1,\"some text\",".repeat(4000) + "null]";
    tester.run("JSON.SET", "k", "$", "[]");
    fill(tester, 1000, i -> TestClient.encode("JSON.ARRAPPEND", "k", "$", element));
    assertThat(memory(tester).usedBytes()).isGreaterThan(LIMIT_BYTES / 4);
    if (options.equals(COMMANDS)) {
      rewrite(tester);
    }
    assertRestarts(tester, options);
  }

  @Test
  void debugReloadNeedsRoomForOneCopy() {
    CommandTester tester = start(RDB, new MemoryDisk(), LIMIT_BYTES);
    fill(tester, 3000, i -> setInOneOf(1, i));
    long keys = tester.node().keyspace().size();
    assertThat(tester.text("DEBUG", "RELOAD")).isEqualTo(OK);
    assertThat(tester.node().keyspace().size()).isEqualTo(keys);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"HSET big f", "ZADD big 1", "XADD big * f"})
  void writesLeaveRoomToLoadTheLongestElementLast(String command) {
    long limitBytes = 40 * MIB;
    CommandTester tester = start(RDB, new MemoryDisk(), limitBytes);
    tester.run("SELECT", "1");
    String[] words = (command + " -").split(" ");
    words[words.length - 1] = value(9 * MIB);
    assertThat(tester.text(words)).doesNotStartWith("-");
    tester.run("SELECT", "0");
    fill(tester, 1000, i -> TestClient.encode("SET", "k" + i, value(100_000)));
    assertRestarts(tester, RDB);
    tester.run("SELECT", "1");
    tester.run("DEL", "big");
    tester.world().advanceMs(1000);
    assertThat(memory(tester).writeLimitBytes()).isEqualTo(limitBytes);
  }

  @Test
  @Tag("extended")
  void aNodeThatLoadedBeyondItsLimitTakesWritesOnceKeysAreDeleted() {
    CommandTester tester = start(RDB, new MemoryDisk(), LIMIT_BYTES);
    fill(tester, 3000, i -> setInOneOf(1, i));
    tester.run("SAVE");
    CommandTester smaller = start(RDB, tester.disk().copy(), LIMIT_BYTES - 4 * MIB);
    assertThat(smaller.text("SET", "new", "1")).startsWith("-OOM");
    for (int i = 0; i < 3000; i += 2) {
      smaller.run("DEL", "k" + i);
    }
    smaller.world().advanceMs(3000);
    assertThat(smaller.text("SET", "new", "1")).isEqualTo(OK);
  }

  /** In a template, # is a counter, /N and %N divide it, and @N is a random number below N. */
  private String expand(String template, int i) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(
            match ->
                ""
                    + switch (match.group(1)) {
                      case "/" -> i / Integer.parseInt(match.group(2));
                      case "%" -> i % Integer.parseInt(match.group(2));
                      case "@" -> random.nextInt(Integer.parseInt(match.group(2)));
                      default -> i;
                    });
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "SET k# # EX 100000",
    "APPEND k/9 abcdefghijklmnop",
    "HSET k/20 f# v#",
    "HSET k/600 f# v#",
    "SADD k m#",
    "SADD k/600 #",
    "ZADD k # m#",
    "ZADD k/200 # m#",
    "ZADD k/2000 # m#",
    "LPUSH k/1000 element#",
    "XADD k/3 * field value#",
    "JSON.SET k# $ {\"name\":[\"value#\"]}",
    "BF.ADD k/50 #",
    "CF.ADD k/500 #",
    "TS.ADD k/3000 # @1000 LABELS a b",
    "VADD k/100 VALUES 2 # 1 element# M 4 EF 4",
    "ARSET k # value#"
  })
  void loadedDataTakeNoMoreThanTheOriginal(String template) throws RdbException {
    CommandTester tester = start(RDB, new MemoryDisk(), 1L << 30);
    fill(
        tester,
        100,
        batch -> {
          StringBuilder pipeline = new StringBuilder();
          for (int i = batch * 1000; i < batch * 1000 + 1000; i++) {
            pipeline.append(TestClient.encode(expand(template, i).split(" ")));
          }
          return pipeline.toString();
        });
    long usedBytes = memory(tester).usedBytes();
    // Nearly full, so that tables are not sized in advance.
    memory(tester).setLimitBytes(Math.max(4 * MIB, usedBytes / 4 * 5) + MIB / 4);
    long mostBytes = usedBytes + usedBytes / 64;
    MemoryAccount loaded = memory(assertRestarts(tester, RDB));
    assertThat(loaded.usedBytes()).as("from RDB").isLessThan(mostBytes);
    assertThat(estimate(tester)).isBetween(usedBytes * 4 / 5, usedBytes + MIB);
    tester.configure("aof-use-rdb-preamble", "no", "appendonly", "yes");
    assertThat(memory(assertRestarts(tester, COMMANDS)).usedBytes())
        .as("from commands")
        .isLessThan(mostBytes);
  }

  @Test
  void aFilterThatArrivesInPiecesIsCountedOnce() throws RdbException {
    CommandTester tester = start(RDB, new MemoryDisk(), LIMIT_BYTES);
    tester.run("CF.RESERVE", "f", "" + 8 * MIB);
    tester.run("SAVE");
    SizeEstimate size = new SizeEstimate(tester.node().keyspace(), TestTypes.ALL);
    RdbReader reader = new RdbReader(TestTypes.ALL, size, 64, true);
    byte[] file = tester.disk().bytes("dump.rdb");
    for (int at = 0; at < file.length; at += MIB / 4) {
      reader.feed(file, at, Math.min(MIB / 4, file.length - at));
    }
    reader.end();
    assertThat(size.bytes(0)).isBetween(8L * MIB, 9L * MIB);
    assertRestarts(tester, RDB);
  }

  private static long estimate(CommandTester tester) throws RdbException {
    DataTypes types = tester.node().persistence().types();
    SizeEstimate size = new SizeEstimate(tester.node().keyspace(), types);
    RdbReader reader = new RdbReader(types, size, 64, true);
    byte[] file = tester.disk().bytes("dump.rdb");
    reader.feed(file, 0, file.length);
    reader.end();
    return size.bytes(0);
  }
}
