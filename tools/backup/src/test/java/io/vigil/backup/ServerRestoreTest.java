package io.vigil.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.backup.capture.Recording;
import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.config.ConfigError;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.resp.Reply;
import io.vigil.core.shared.ImportState;
import io.vigil.server.ScratchNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores into a node in this process that cannot simply take the data. */
@Tag("extended")
class ServerRestoreTest {
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 7 end)";

  @TempDir Path folder;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ScratchNode node =
      new ScratchNode(0, UnaryOperator.identity(), warning -> {}, ended::completeExceptionally);
  private Restores tool;
  private Recording recording;
  private Recording.Feed feed;
  private String socket;
  private RedisConnection client;

  @BeforeEach
  void start() throws IOException {
    tool = new Restores(folder, folder.resolve("archive"));
    recording = new Recording(tool.archive);
    feed = recording.follow('a', 100).snapshot("old", "1");
    recording.settle();
    socket = folder.resolve("s").toString();
    Thread.ofPlatform().daemon().start(this::serve);
    assertThat(node.awaitLoaded()).isTrue();
    client = RedisConnection.open(new Address.Unix(socket));
  }

  private void serve() {
    try {
      node.open(folder, "port 0\nsave \"\"\nenable-debug-command yes\nunixsocket " + socket, false);
    } catch (IOException | ConfigError e) {
      ended.completeExceptionally(e);
      node.stop();
    }
    node.run();
    ended.complete(null);
  }

  @AfterEach
  void stop() throws IOException {
    node.stop();
    ended.join();
    client.close();
    recording.close();
  }

  private int restore(String... options) throws IOException {
    recording.tick(0);
    List<String> all = new ArrayList<>(List.of("--at", "latest", "-s", socket));
    all.addAll(List.of(options));
    return tool.run("restore", all.toArray(String[]::new));
  }

  private void limitMemory(long roomBytes) throws IOException {
    long used = InfoFields.parse(client.call("INFO", "memory").utf8()).number("used_memory");
    assertThat(client.call("CONFIG", "SET", "maxmemory", "" + (used + roomBytes)).asText())
        .isEqualTo("OK");
  }

  @Test
  void withoutAnAnswerOrTheRightToFlushNothingIsChanged() throws IOException {
    client.call("FUNCTION", "LOAD", LIBRARY);
    assertThat(restore()).isOne();
    assertThat(tool.output).contains("--yes", "Nothing was changed.");

    client.call("ACL", "SETUSER", "default", "-flushall");
    assertThat(restore("--yes")).isOne();
    assertThat(tool.output).contains("refuses FLUSHALL", "Nothing was changed.");
    assertThat(client.call("FCALL", "f", "0")).isEqualTo(new Reply.Int(7));
  }

  @Test
  void aTargetThatCannotBeClosedIsRestoredOnlyOnRequest() throws IOException {
    client.call("SET", "other", "1");
    client.call(
        "ACL SETUSER u on nopass ~* +info +select +restore +flushall +function|restore".split(" "));
    String login = "--user u -a x --no-auth-warning --yes";
    assertThat(restore(login.split(" "))).isOne();
    assertThat(tool.output).contains("--allow open-target", "Nothing was changed.");
    assertThat(restore((login + " --allow everything").split(" "))).isEqualTo(2);
    assertThat(restore((login + " --allow open-target").split(" "))).as(tool.output).isZero();
    assertThat(client.call("KEYS", "*").elements()).map(Reply::utf8).containsExactly("old");
  }

  @Test
  void anArchivesRestoreThatStopsHalfwayLeavesTheTargetClosed() throws IOException {
    feed.write("SET denied 1");
    client.call("ACL SETUSER u on nopass ~old ~vigil-* +@all".split(" "));
    assertThat(restore("--user", "u", "-a", "x", "--no-auth-warning", "--yes")).isOne();
    assertThat(tool.output).contains("The restore is incomplete", "LOADING");
    assertThat(client.call("GET", "old").toString()).contains("LOADING");

    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("DBSIZE")).isEqualTo(new Reply.Int(2));
  }

  @Test
  void aRestoreOfChosenKeysNeverClosesTheTarget() throws IOException {
    assertThat(restore("--yes", "--keys", "*")).as(tool.output).isZero();
    assertThat(client.call("INFO", "commandstats").utf8()).doesNotContain("import-run");
  }

  @Test
  void aHashWhoseFieldsHaveAllExpiredDoesNotKeepTheTargetClosed() throws IOException {
    feed.write("HSET small f v", "HSET large f " + noise(new Random(1), 700_000));
    long pastMs = System.currentTimeMillis() - 1;
    feed.write(
        "HPEXPIREAT small " + pastMs + " FIELDS 1 f", "HPEXPIREAT large " + pastMs + " FIELDS 1 f");
    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("HEXISTS", "small", "f")).isEqualTo(new Reply.Int(0));
    assertThat(client.call("HEXISTS", "large", "f")).isEqualTo(new Reply.Int(0));
  }

  @ParameterizedTest
  @CsvSource({
    "volatile-lru, --yes, 90",
    "allkeys-lfu, --yes, 90",
    "noeviction, --yes, 100",
    "volatile-lru, --yes --keys * --allow eviction, 90"
  })
  void aFullServerAcceptsItsOwnFile(String policy, String options, int percent) throws IOException {
    client.call("CONFIG", "SET", "maxmemory-policy", policy);
    limitMemory(8_000_000);
    for (int i = 0; i < 2500; i++) {
      client.call("SET", "k" + i, "v".repeat(4000), "EX", "9999");
    }
    long keys = ((Reply.Int) client.call("DBSIZE")).value();
    saveAs("full.rdb");
    client.call("FLUSHALL");
    assertThat(restoreFile(0, options.split(" ")))
        .containsPattern("the data fill the memory|would evict keys");
    assertThat(((Reply.Int) client.call("DBSIZE")).value()).isBetween(keys * percent / 100, keys);
  }

  @Test
  void anOpenTargetThatCouldNotEvictTheExcessIsLeftAlone() throws IOException {
    for (int i = 0; i < 80; i++) {
      feed.write("SETRANGE k" + i + " 100000 x");
    }
    assertThat(restore("--yes")).as(tool.output).isZero();
    limitMemory(200_000);
    client.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
    client.call("ACL", "SETUSER", "default", "-import-run");
    assertThat(restore("--yes", "--allow", "open-target,eviction")).as(tool.output).isOne();
    assertThat(tool.output).contains("the restore needs", "Nothing was changed.");

    client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    assertThat(restore("--yes", "--allow", "open-target")).as(tool.output).isOne();
    assertThat(tool.output).contains("--allow eviction", "Nothing was changed.");
    assertThat(restore("--yes", "--allow", "open-target", "--allow", "eviction"))
        .as(tool.output)
        .isZero();
    assertThat(tool.output).contains("cannot be closed", "would evict");
  }

  @Test
  void aFullServerIsEmptiedAndRestored() throws IOException {
    feed.writeWords(List.of("FUNCTION", "LOAD", LIBRARY));
    client.call("SETRANGE", "filler", "8000000", "x");
    limitMemory(-4_000_000);
    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("KEYS", "*").elements()).map(Reply::utf8).containsExactly("old");
    assertThat(client.call("FCALL", "f", "0")).isEqualTo(new Reply.Int(7));
  }

  @ParameterizedTest
  @ValueSource(strings = {"noeviction", "allkeys-lru"})
  void dataThatAreSmallOnlyWhenCompressedAreRefusedBeforeAnythingIsDeleted(String policy)
      throws IOException {
    for (int i = 0; i < 80; i++) {
      feed.write("SETRANGE k" + i + " 100000 x");
    }
    client.call("SET", "own", "1");
    client.call("CONFIG", "SET", "maxmemory-policy", policy);
    limitMemory(7_000_000);
    assertThat(restore("--yes")).as(tool.output).isOne();
    assertThat(tool.output).contains("the restore needs", "Nothing was changed.");
    assertThat(client.call("KEYS", "*").elements()).map(Reply::utf8).containsExactly("own");

    limitMemory(11_000_000);
    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("DBSIZE")).isEqualTo(new Reply.Int(81));
  }

  @Test
  void chosenKeysMustFitBesideThoseThatStay() throws IOException {
    feed.write("SETRANGE big 6000000 x");
    client.call("SETRANGE", "other", "6000000", "x");
    limitMemory(3_000_000);
    assertThat(restore("--yes", "--keys", "big")).as(tool.output).isOne();
    assertThat(tool.output).contains("the restore needs", "Nothing was changed.");

    client.call("RENAME", "other", "big");
    assertThat(restore("--yes", "--keys", "big")).as(tool.output).isZero();
  }

  @Test
  void chosenKeysEvictOthersOnlyOnRequest() throws IOException {
    for (int i = 0; i < 60; i++) {
      feed.write("SETRANGE saved" + i + " 100000 x");
      client.call("SETRANGE", "live" + i, "100000", "x");
    }
    client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    limitMemory(3_000_000);
    assertThat(restore("--yes", "--keys", "saved*")).as(tool.output).isOne();
    assertThat(tool.output).contains("--allow eviction", "Nothing was changed.");
    assertThat(client.call("DBSIZE")).isEqualTo(new Reply.Int(60));

    assertThat(restore("--yes", "--keys", "saved1")).as(tool.output).isZero();
    assertThat(restore("--yes", "--keys", "saved*", "--allow", "eviction"))
        .as(tool.output)
        .isZero();
    assertThat(tool.output).contains("to make room");
  }

  @Test
  void aFileWithAPartOfTheSlotsIsRestoredOnlyOnRequest() throws IOException {
    for (int i = 0; i < 300; i++) {
      if (KeySlot.of(Arguments.of("k" + i), 0) < KeySlot.COUNT / 2) {
        client.call("SET", "k" + i, "v");
      }
    }
    saveAs("shard.rdb");
    client.call("FLUSHALL");
    assertThat(restoreFile(1, "--yes")).contains("the slots", "--allow missing-shards");
    assertThat(tool.refusal("latest")).contains("--allow missing-shards");
    assertThat(client.call("DBSIZE")).isEqualTo(new Reply.Int(0));
    assertThat(restoreFile(0, "--yes", "--allow", "missing-shards")).contains("Warning: no file");
  }

  /** Saves the node's data, and makes that file the tool's source. */
  private Path saveAs(String name) throws IOException {
    client.call("SAVE");
    tool = new Restores(folder, Files.move(folder.resolve("dump.rdb"), folder.resolve(name)));
    return tool.archive;
  }

  private String restoreFile(int code, String... options) {
    String[] all =
        Stream.concat(Stream.of("-s", socket), Stream.of(options)).toArray(String[]::new);
    assertThat(tool.run("restore", all)).as(tool.output).isEqualTo(code);
    return tool.output;
  }

  private Reply produce(int message) throws IOException {
    return client.call("XADD", "s", "IDMP", "p", "m" + message, "*", "f", "v");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 600_000})
  void aRetryAddsNoDuplicateAfterARestoreThroughAFile(int valueBytes) throws IOException {
    client.call("SELECT", "3");
    client.call("XADD", "s", "*", "f", "x".repeat(valueBytes));
    client.call("XCFGSET", "s", "IDMP-DURATION", "5000", "IDMP-MAXSIZE", "300");
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      ids.add(produce(i).utf8());
    }
    saveAs("first.rdb");
    tool.restore();
    tool = new Restores(folder, tool.rdb);
    for (String options : List.of("--yes", "--yes --keys s")) {
      client.call("FLUSHALL");
      assertThat(restoreFile(0, options.split(" "))).doesNotContain("IDMP");
      for (int i = 0; i < ids.size(); i++) {
        assertThat(produce(i).utf8()).isEqualTo(ids.get(i));
      }
      assertThat(client.call("XINFO", "STREAM", "s").elements()).contains(new Reply.Int(5000));
    }
  }

  @Test
  void archivedNotesAreRestoredOrReported() throws IOException {
    byte[] limits = ByteBuffer.allocate(32).putLong(5000).putLong(300).array();
    feed.write("XADD a 1-1 f v", "XADD plain 1-1 f v");
    feed.writeWords(List.of("PING", new ValueNote(new byte[] {'a'}, limits).command().text(1)));
    feed.write("RENAME a s", "COPY s t");
    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("XINFO", "STREAM", "s").elements()).contains(new Reply.Int(5000));

    client.call("ACL", "SETUSER", "default", "-restore-note");
    assertThat(restore("--yes")).as(tool.output).isOne();
    assertThat(restore("--yes", "--allow", "omissions")).as(tool.output).isZero();
    assertThat(tool.output).containsOnlyOnce("IDMP").contains("2 streams", "NOPERM");
    assertThat(client.call("XLEN", "s")).isEqualTo(new Reply.Int(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 5000})
  void idmpSettingsInAFileOfRedisAreReported(int seconds) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(file::write, false, true, 13);
    writer.begin(Map.of());
    for (String key : List.of("a", "b")) {
      writer.entry().octet(26); // An empty stream of Redis 8.6.
      writer.entry().string(key);
      IntStream.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, seconds, 100, 0, 0, 0)
          .forEach(writer.entry()::length);
    }
    writer.finish();
    tool = new Restores(folder, Files.write(folder.resolve("redis.rdb"), file.toByteArray()));
    assertThat(tool.run("restore", "--rdb", tool.rdb.toString())).isEqualTo(seconds == 100 ? 0 : 1);
    assertThat(tool.restore("--allow", "omissions")).containsExactly("a", "b");
    assertThat(tool.output.lines().filter(line -> line.contains("IDMP")))
        .hasSize(seconds == 100 ? 0 : 1);
  }

  @Test
  void aFileReplacesKeysFunctionsAndIndexes() throws IOException {
    client.call("FUNCTION", "LOAD", LIBRARY);
    for (String command :
        List.of(
            "FT.CREATE kept SCHEMA t TAG",
            "HSET h t x",
            "SELECT 3",
            "SETRANGE big 2000000 x",
            "RPUSH jobs a",
            "EXPIRE jobs 9999",
            "SELECT 0")) {
      client.call(command.split(" "));
    }
    Reply digest = client.call("DEBUG", "DIGEST");
    Path file = saveAs("copy.rdb.gz");
    byte[] plain = Files.readAllBytes(file);
    try (GZIPOutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(Arrays.copyOf(plain, plain.length + 512));
    }
    for (String command :
        List.of("FLUSHALL", "FUNCTION FLUSH", "FT.CREATE later SCHEMA t TAG", "SET later 1")) {
      client.call(command.split(" "));
    }
    try (RedisConnection worker = RedisConnection.open(new Address.Unix(socket))) {
      worker.call("SELECT", "3");
      worker.send(RedisConnection.words("BLPOP", "jobs", "0"));
      assertThat(restoreFile(0, "--yes")).contains("This deletes 1 key", "Restored 3 keys.");
      assertThat(worker.read().toString()).contains("LOADING");
    }
    assertThat(client.call("DEBUG", "DIGEST")).isEqualTo(digest);
    assertThat(client.call("FCALL", "f", "0")).isEqualTo(new Reply.Int(7));
    assertThat(client.call("FT._LIST").elements()).map(Reply::asText).containsExactly("kept");
    assertThat(client.call("FT.SEARCH", "kept", "@t:{x}").elements()).hasSize(3);
  }

  @Test
  void aFileChangesNothingUnlessItIsWholeFitsAndIsConfirmed() throws IOException {
    client.call("SETRANGE", "big", "6000000", "x");
    Path twin = saveAs("twin.rdb");
    Path file = saveAs("copy.rdb");
    client.call("FLUSHALL");
    client.call("SET", "own", "1");
    assertThat(restoreFile(1)).contains("not confirmed");
    assertThat(restoreFile(2, "--yes", "--at", "2026-03-01T14:30:00Z")).contains("one moment");
    assertThat(restoreFile(2, "--yes", "--from", "absent.rdb")).contains("no file absent.rdb");
    assertThat(restoreFile(1, "--yes", "--from", twin.toString()))
        .contains("'big' is in two files");
    limitMemory(3_000_000);
    assertThat(restoreFile(1, "--yes")).contains("the restore needs");
    client.call("ACL", "SETUSER", "default", "-import-run");
    assertThat(restoreFile(1, "--yes")).contains("cannot be closed");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    for (int length : List.of(bytes.length, bytes.length - 20, 0)) {
      Files.write(file, Arrays.copyOf(bytes, length));
      assertThat(restoreFile(1, "--yes"))
          .contains("cannot restore " + file, "Nothing was changed.");
    }
    assertThat(client.call("KEYS", "*").elements()).map(Reply::utf8).containsExactly("own");
  }

  @Test
  void aNodesOwnFileIsCopiedBeforeTheNodeOverwritesIt() throws IOException {
    client.call("CONFIG", "SET", "save", "3600 1");
    client.call("SET", "k", "saved");
    byte[] saved = Files.readAllBytes(saveAs("dump.rdb"));
    client.call(
        "ACL SETUSER u on nopass ~* +info +select +restore +flushall +function|restore +import-run +client|setname +client|import-source +config|get +bgsave"
            .split(" "));
    String output = restoreFile(0, "--yes", "--user", "u", "-a", "x", "--no-auth-warning");
    assertThat(Path.of(output.replaceFirst("(?s).*use the copy (\\S+rdb).*", "$1")))
        .hasBinaryContent(saved);
    client.call("DEBUG", "RELOAD", "NOSAVE");
    assertThat(client.call("GET", "k").utf8()).isEqualTo("saved");
  }

  @Test
  void noCopyOfAnUnfinishedRestorePassesForWhole() throws IOException {
    String state = ImportState.text(ImportState.ofRestore("1"));
    Restores archive = tool;
    client.call("IMPORT-RUN", "none", state);
    saveAs("half.rdb");
    assertThat(restoreFile(1, "--yes")).contains("saved during an unfinished restore");

    tool = archive;
    share("import:run", state);
    assertThat(restore("--yes", "--keys", "*")).isOne();
    assertThat(tool.output).contains("Repeat that first");
    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("GET", "old").utf8()).isEqualTo("1");
    feed.write("FLUSHALL", "SET part 1");
    assertThat(restore("--yes")).isOne();
    assertThat(tool.output).contains("a restore was unfinished at that time");
    share("import:run", null);
    assertThat(restore("--yes")).as(tool.output).isZero();
  }

  /** Runs a command on the target too, which then has what the archive has. */
  private void both(Object... arguments) throws IOException {
    List<String> command = Stream.of(arguments).map(Object::toString).toList();
    feed.writeWords(command);
    assertThat(client.call(command.toArray(String[]::new))).isNotInstanceOf(Reply.Failure.class);
  }

  private static String noise(Random random, int length) {
    return random
        .ints(length, 'a', 'z' + 1)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  @Test
  void valuesOfEveryTypeAboveTheBulkLimitAreRestored() throws IOException {
    Random random = new Random(1);
    client.call("SET", "old", "1");
    both("JSON.SET", "json", "$", "[]");
    for (int i = 1; i <= 60; i++) {
      String text = noise(random, 20_000);
      both("RPUSH", "list", text);
      both("SADD", "set", text);
      both("HSET", "hash", "f" + i, text);
      both("ZADD", "zset", i / 7.0, text);
      both("XADD", "stream", i + "-1", "f", text);
      both("ARSET", "array", i * 1000, text);
      both("APPEND", "string", text);
      both("JSON.ARRAPPEND", "json", "$", '"' + text + '"');
    }
    both("RPUSH", "long-element", "a", noise(random, 1_200_000));
    both("HPEXPIREAT", "hash", 4_000_000_000_000L, "FIELDS", 1, "f7");
    both("XGROUP", "CREATE", "stream", "g", 0);
    both("XREADGROUP", "GROUP", "g", "c", "COUNT", 5, "STREAMS", "stream", ">");
    both("XDEL", "stream", "1-1", "3-1");
    both("BF.RESERVE", "bloom", 0.001, 1_000_000);
    both("BF.ADD", "bloom", "a");
    both("CF.RESERVE", "cuckoo", 2_000_000);
    both("CF.ADD", "cuckoo", "a");
    both("CMS.INITBYDIM", "sketch", 100_000, 4);
    both("CMS.INCRBY", "sketch", "a", 3);
    both("TOPK.RESERVE", "top", 5, 50_000, 4, 0.9);
    both("TOPK.ADD", "top", "a");
    both("TS.CREATE", "series", "ENCODING", "UNCOMPRESSED");
    both("TS.CREATE", "sums");
    both("TS.CREATERULE", "series", "sums", "AGGREGATION", "sum", 1_000_000);
    for (int i = 0; i < 80; i++) {
      List<Object> add = new ArrayList<>(List.of("TS.MADD"));
      for (int j = 0; j < 1000; j++) {
        add.addAll(List.of("series", i * 1000 + j, random.nextInt()));
      }
      both(add.toArray());
    }
    both("PEXPIREAT", "list", 4_000_000_000_000L);
    both("PEXPIREAT", "json", 4_000_000_000_000L);
    List<String[]> questions =
        Stream.of(
                "DEBUG DIGEST",
                "DBSIZE",
                "PEXPIRETIME list",
                "PEXPIRETIME json",
                "HPEXPIRETIME hash FIELDS 1 f7",
                "XPENDING stream g",
                "XINFO GROUPS stream",
                "TS.GET sums LATEST")
            .map(each -> each.split(" "))
            .toList();
    List<Reply> before = new ArrayList<>();
    for (String[] question : questions) {
      before.add(Connector.checked(client.call(question)));
    }

    client.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
    client.call("FLUSHALL");
    assertThat(restore("--yes")).as(tool.output).isZero();
    for (int i = 0; i < questions.size(); i++) {
      assertThat(client.call(questions.get(i))).as(questions.get(i)[0]).isEqualTo(before.get(i));
    }
  }

  @Test
  void aUserWithoutTheRightsForPartsRestoresLargeValuesWholeOrNotAtAll() throws IOException {
    feed.write("SET big " + noise(new Random(1), 1_500_000));
    client.call(
        "ACL SETUSER u on nopass ~* +info +select +restore +flushall +function|restore".split(" "));
    String[] login = "--user u -a x --no-auth-warning --yes --allow open-target".split(" ");
    assertThat(restore(login)).as(tool.output).isZero();
    assertThat(client.call("STRLEN", "big")).isEqualTo(new Reply.Int(1_500_000));

    client.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
    assertThat(restore(login)).as(tool.output).isOne();
    assertThat(tool.output).contains("'big'", "proto-max-bulk-len", "NOPERM", "Nothing was");
  }

  @Test
  void badPartsCreateNoKey() throws IOException {
    ByteArrayOutputStream rdb = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(rdb::write, false, true, RdbFormat.WRITTEN_VERSION);
    writer.begin(Map.of());
    writer.entry().octet(RdbFormat.TYPE_STRING);
    writer.entry().string("");
    writer.entry().string("v".repeat(300_000));
    writer.finish();
    String good = rdb.toString(StandardCharsets.ISO_8859_1);
    for (String bad : List.of("", "junk", good.substring(0, 200_000), good.replace("vv", "vw"))) {
      client.call(RedisConnection.rawWords("SET", "part", bad));
      assertThat(client.call("RESTORE-PARTS", "k", "part").toString()).contains("Bad data format");
      assertThat(client.call("EXISTS", "k")).isEqualTo(new Reply.Int(0));
    }
    client.call(RedisConnection.rawWords("SET", "part", good));
    assertThat(client.call("RESTORE-PARTS", "k", "part", "part").toString()).contains("follow");
    assertThat(client.call("RESTORE-PARTS", "k", "absent").toString()).contains("no such key");
    assertThat(client.call("RESTORE-PARTS", "part", "part").toString()).contains("BUSYKEY");
    assertThat(client.call("RESTORE-PARTS", "k", "part").asText()).isEqualTo("OK");
  }

  private void share(String name, String value) throws IOException {
    feed.writeWords(List.of("PING", new SharedRecord(name, value).text()));
  }

  @Test
  void usersScriptsAndSettingsAreRestoredOnRequest() throws IOException {
    assertThat(restore("--yes", "--with", "users")).isOne();
    assertThat(tool.output).contains("vigil-shared-state", "Nothing was changed.");
    assertThat(restore("--yes", "--with", "user")).isEqualTo(2);

    String digest = client.call("SCRIPT", "LOAD", "return 5").utf8();
    client.call("SCRIPT", "FLUSH");
    share("user:default", "on #" + PortableUsers.hash("old") + " ~* &* +@all");
    share("user:app", "on #" + PortableUsers.hash("pw") + " ~a:* -@all +get (~b:* -@all +set)");
    share("user:gone", "on nopass");
    share("user:gone", null);
    share("script:" + digest, "return 5");
    share("config:maxmemory-policy", "volatile-ttl");
    share("config:of-a-later-release", "1");
    assertThat(restore("--yes", "--with", "scripts")).as(tool.output).isZero();
    assertThat(client.call("EVALSHA", digest, "0")).isEqualTo(new Reply.Int(5));
    assertThat(client.call("ACL", "USERS").elements()).hasSize(1);

    assertThat(restore("--yes", "--with", "users,settings")).as(tool.output).isZero();
    assertThat(tool.output).contains("1 user", "default user is not", "of-a-later-release");
    assertThat(client.call("CONFIG", "GET", "maxmemory-policy").toString()).contains("-ttl");
    assertThat(client.call("ACL", "USERS").elements()).hasSize(2);
    assertThat(client.call("AUTH", "default", "any").asText()).isEqualTo("OK");
    assertThat(client.call("AUTH", "app", "pw").asText()).isEqualTo("OK");
    assertThat(client.call("SET", "b:1", "1").asText()).isEqualTo("OK");
    assertThat(client.call("SET", "a:1", "1").toString()).contains("NOPERM");
  }

  @Test
  void searchIndexesReturnWithTheirGraphs() throws IOException {
    Random random = new Random(1);
    Supplier<String> vector =
        () ->
            IntStream.range(0, 8)
                .mapToObj(i -> "aa" + (char) ('0' + random.nextInt(70)) + "A")
                .collect(Collectors.joining());
    List<String> writes =
        new ArrayList<>(
            List.of(
                "FLUSHALL",
                "FT.CREATE i SCHEMA v VECTOR HNSW 10 TYPE FLOAT32 DIM 8 DISTANCE_METRIC L2 M 3"
                    + " EF_CONSTRUCTION 6",
                "FT.ALIASADD a i"));
    IntStream.range(0, 900).forEach(i -> writes.add("HSET d" + i % 700 + " v " + vector.get()));
    for (String write : writes) {
      feed.write(write);
      client.call(write.split(" "));
    }
    List<String> probes = Stream.generate(vector).limit(20).toList();
    List<Reply> expected = nearest(probes);
    assertThat(expected).allMatch(reply -> reply.elements().size() == 11);

    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(nearest(probes)).isEqualTo(expected);

    client.call("ACL", "SETUSER", "default", "-ft._restore");
    assertThat(restore("--yes")).as(tool.output).isOne();
    assertThat(nearest(probes)).isEqualTo(expected);
    assertThat(restore("--yes", "--allow", "omissions")).as(tool.output).isZero();
    assertThat(tool.output)
        .contains("cannot be restored", "FT.CREATE i ON HASH", "FT.ALIASADD a i");

    assertThat(tool.run("restore", "--at", "latest", "--yes", "--rdb", folder + "/dump.rdb"))
        .isZero();
    assertThat(client.call("DEBUG", "RELOAD", "NOSAVE").asText()).isEqualTo("OK");
    assertThat(nearest(probes)).isEqualTo(expected);
  }

  @Test
  void anUnsupportedIndexOfRedisIsReportedAndItsKeysReturn() throws IOException {
    feed.write("FT._CREATEIFNX odd LANGUAGE german SCHEMA t TEXT", "HSET a t x");
    assertThat(restore("--yes")).as(tool.output).isOne();
    assertThat(restore("--yes", "--allow", "omissions")).as(tool.output).isZero();
    assertThat(tool.output).contains("index \"odd\": LANGUAGE german is not supported");
    assertThat(client.call("HGET", "a", "t").asText()).isEqualTo("x");
  }

  private List<Reply> nearest(List<String> probes) throws IOException {
    List<Reply> replies = new ArrayList<>();
    for (String probe : probes) {
      replies.add(
          client.call(
              "FT.SEARCH", "a", "*=>[KNN 5 @v $q]", "PARAMS", "2", "q", probe, "DIALECT", "2"));
    }
    return replies;
  }

  @Test
  void anIndexThatArrivedAsRecordsInTheStreamIsRestored() throws IOException {
    feed.writeWords(
        List.of(
            "PING",
            IndexRecord.PREFIX + "D" + "\0".repeat(8) + "\5\tFT.CREATE\1i\6SCHEMA\1t\3TAG\0\0"));
    feed.write("HSET k t a");
    feed.write("PING " + IndexRecord.PREFIX + "E");
    assertThat(restore("--yes")).as(tool.output).isZero();
    assertThat(client.call("FT.SEARCH", "i", "@t:{a}").elements()).hasSize(3);
  }
}
