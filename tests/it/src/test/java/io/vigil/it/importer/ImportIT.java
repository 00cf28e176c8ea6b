package io.vigil.it.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.it.Await;
import io.vigil.it.Certificates;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.ImportTool;
import io.vigil.it.Peer;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.SampleData;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code vigil import} from one server or from files into a group. */
@Tag("extended")
@Tag("peer")
class ImportIT {
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 7 end)";

  private static final String RANDOM_VECTORS =
      """
      redis.call('SELECT', 1)
      for i = 1, 30 do
        local v = {}
        for j = 1, 128 do v[j] = math.random() - 0.5 end
        v[129] = 'e' .. i
        redis.call('VADD', 'random', 'VALUES', 128, unpack(v))
        redis.call('VADD', 'random-reduced', 'REDUCE', 32, 'VALUES', 128, unpack(v))
        v[130] = 'NOQUANT'
        redis.call('VADD', 'random-exact', 'VALUES', 128, unpack(v))
      end
      """;

  @TempDir static Path folder;
  private static GroupProcesses group;
  private static int port;
  private ImportTool tool;
  private DataNode source;

  @BeforeAll
  static void startTarget() throws IOException {
    group = new GroupProcesses(folder).withoutPassword();
    port = group.neverElectLast();
    group.start();
  }

  @AfterAll
  static void stopTarget() throws IOException {
    group.close();
  }

  @BeforeEach
  void startSource() throws IOException {
    tool = new ImportTool(folder, port);
    source = DataNode.stock(folder, "--save", "");
    source.call("MSET", "a", "1", "b", "2");
  }

  @AfterEach
  void reset() throws IOException {
    source.close();
    resetTarget();
  }

  private static void resetTarget() throws IOException {
    target("IMPORT-RUN " + Resp.info(group.awaitWhole(), "vigil_import") + " none");
    target("CONFIG SET maxmemory 0 timeout 0");
    target("FUNCTION FLUSH");
    assertThat(target("FLUSHALL")).isEqualTo("OK");
  }

  private static String target(String command) throws IOException {
    return Client.text(Resp.ask(port, command.split(" ")));
  }

  private void write(String commands) throws IOException {
    try (Client client = new Client(source.port())) {
      SampleData.run(client, commands);
    }
  }

  private void replaceSource(DataNode other) {
    source.close();
    source = other;
  }

  private Path export() throws IOException {
    source.call("SAVE");
    return source.folder().resolve("dump.rdb");
  }

  @Test
  @Tag("slow")
  void goesOnThroughAHandOverAndABrokenLink() throws IOException {
    source.call("FUNCTION", "LOAD", LIBRARY);
    source.call(
        "EVAL",
        "for i=1,20000 do local v=redis.sha1hex(i) redis.call('RPUSH','long',v)"
            + " redis.call('APPEND','text',v) end",
        "0");
    write("PEXPIREAT long 4000000000000\nSETRANGE zeros 900000 x\nSELECT 3\nSET other 1");
    tool.at("Copying", () -> group.handOver(group.awaitWhole()))
        .at("Copied", () -> write("SELECT 3\nINCR other\nCLIENT KILL TYPE replica"))
        .at(
            "Opening",
            () -> {
              assertThat(target("GET a")).startsWith("-LOADING vigil import");
              assertThat(source.call("SET", "a", "9")).startsWith("-NOREPLICAS");
            });
    try (ImportLoad load = new ImportLoad(List.of(source))) {
      assertThat(tool.expect(0, source))
          .contains(
              "Going on", "Not copied: users (default)", "CONFIG SET min-replicas-to-write 0");
      load.stop();
      assertThat(target("GET {a}counter")).isEqualTo(load.acknowledged.get("{a}counter"));
    }
    ImportLoad.assertSameData(List.of(source), port);
    assertThat(target("FCALL f 0")).isEqualTo("7");
    assertThat(target("EVAL redis.call('SELECT',3);return(redis.call('GET','other')) 0"))
        .isEqualTo("2");
    assertThat(tool.expect(1, source, "--abort")).contains("has been cut over");
    assertThat(tool.expect(1, source)).contains("has been cut over");
    assertThat(source.call("SET", "a", "9")).startsWith("-NOREPLICAS");
    resetTarget();
    assertThat(tool.expect(1, source)).contains("closed by another import");
  }

  @Test
  void refusesWithoutChangingAnything() throws IOException {
    assertThat(tool.expect(1, ImportTool.uri(group.ports.getFirst()))).contains("is the source");
    assertThat(tool.expect(2, ImportTool.uri(source.port()) + "/3")).contains("without a database");
    assertThat(new ImportTool(folder, source.port()).expect(1, export()))
        .contains("must be a Vigil group");
    Path cut =
        Files.write(folder.resolve("cut.rdb"), Arrays.copyOf(Files.readAllBytes(export()), 90));
    assertThat(tool.expect(1, cut)).contains("Unexpected EOF");
    tool.at("Checking", () -> target("SET mine 1"));
    assertThat(tool.expect(1, source)).contains("the target has keys");
    assertThat(tool.expect(1, source)).contains("the target has keys").doesNotContain("Reading");
    tool.expect(0, source, "--abort");
    assertThat(target("GETDEL mine")).isEqualTo("1");
    write("SETRANGE large 9000000 x");
    target("CONFIG SET maxmemory 8mb");
    assertThat(tool.expect(1, source)).contains("need at least 8.6 MiB");
    assertThat(target("DBSIZE")).isEqualTo("0");
  }

  @Test
  void abortReopensBothSidesAfterAnInterruptedCutOver() throws IOException {
    write("CONFIG SET min-replicas-to-write 2 min-replicas-max-lag 0");
    tool.killedAt("Opening").expect(ImportTool.KILLED, source);
    assertThat(source.call("INCR", "a")).startsWith("-NOREPLICAS");
    tool.expect(0, source, "--abort");
    assertThat(source.call("INCR", "a")).isEqualTo("2");
    assertThat(source.call("CONFIG", "GET", "min-replicas-to-write")).endsWith(" 2]");
    assertThat(target("DBSIZE")).isEqualTo("0");
  }

  @Test
  void aReplacedRunNeitherWritesNorReopensTheSource() throws IOException {
    tool.at("The source is closed", () -> new ImportTool(folder, port).expect(0, source));
    assertThat(tool.expect(1, source)).contains("has taken over");
    assertThat(source.call("INCR", "a")).startsWith("-NOREPLICAS");
    assertThat(target("GET a")).isEqualTo("1");
  }

  /** DEBUG POPULATE and such a script change data without replicating. */
  @Test
  void aDifferenceBlocksTheCutOver() throws IOException {
    String unreplicated =
        "EVAL redis.set_repl(redis.REPL_NONE);redis.call('INCR','a');redis.call('EXPIRE','b',999)"
            + " 0";
    assertThat(tool.at("Copied", () -> write(unreplicated)).expect(1, source))
        .contains("the key \"a\"", "the key \"b\"");
    assertThat(tool.at("Verified", () -> write("DEBUG POPULATE 1")).expect(1, source))
        .contains("keys=3", "keys=2", "Reopened");
    assertThat(target("GET a")).startsWith("-LOADING");
  }

  @Test
  void theLastCopyIsKept() throws IOException {
    write("DEBUG POPULATE 100");
    tool.at(
        "Verified",
        () -> {
          source.close();
          source.startAgain().call("SET", "new", "1");
        });
    assertThat(tool.expect(1, source)).contains("102 keys may be the last copy");
    assertThat(tool.expect(1, source)).contains("102 keys may be the last copy");
    source.close();
    String advice = tool.expect(1, source, "--abort");
    assertThat(target(advice.substring(advice.indexOf("IMPORT-RUN")))).isEqualTo("OK");
    assertThat(target("DBSIZE")).isEqualTo("102");
  }

  @Test
  void aReplicaThatIsDownAtTheCutOverIsNamed() throws IOException {
    try (DataNode replica = DataNode.stock(folder)) {
      replica.follow(source);
      assertThat(tool.at("Copied", replica::close).expect(0, source))
          .contains(replica.port() + " is down and was not closed");
    }
  }

  @Test
  void aManagedSourceNeedsStoppedWriters() throws IOException {
    source.call("FUNCTION", "LOAD", LIBRARY);
    write("ACL SETUSER mover on >secret ~* +@all -psync -sync -replconf -config\nEXPIRE b 999");
    tool.environment.put("VIGIL_FROM_AUTH", "secret");
    assertThat(tool.expect(1, source, "--from-user", "mover"))
        .contains("refuses CONFIG", "refuses REPLCONF");
    assertThat(tool.expect(1, source, "--from-user", "mover", "--writers-stopped"))
        .contains("pass --scan");
    tool.at("Verified", () -> write("EVAL redis.call('INCR','a') 0\nSAVE"));
    assertThat(tool.expect(1, source, "--from-user", "mover", "--scan"))
        .contains("have not stopped", "INCR");
    assertThat(tool.expect(0, source, "--from-user", "mover", "--scan")).contains("was not closed");
    ImportLoad.assertSameData(List.of(source), port);
    assertThat(target("FCALL f 0")).isEqualTo("7");
  }

  @Test
  void aCheckNamesAllThatIsMissingAndChangesNothing() throws IOException {
    assertThat(tool.expect(0, source, "--check"))
        .contains(
            "close these nodes to writes: 127.0.0.1:" + source.port(),
            "Found 2 keys",
            "The data fit");
    write("ACL SETUSER weak on >p@ss ~* +@all -psync -config|set -time");
    target("ACL SETUSER weak on >secret ~* +@all -flushall -import-run -psync");
    tool.environment.put("VIGIL_TO_AUTH", "secret");
    assertThat(
            tool.expect(
                1, "redis://weak:p@ss@127.0.0.1:" + source.port(), "--check", "--to-user", "weak"))
        .contains(
            "refuses PSYNC",
            "refuses CONFIG SET",
            "refuses TIME",
            "denies FLUSHALL",
            "denies IMPORT-RUN",
            "denies PSYNC");
    assertThat(Resp.info(port, "vigil_import")).isEqualTo("none");
    assertThat(source.call("INCR", "a")).isEqualTo("2");
  }

  @Test
  void usersComeAlongAsTheyAreAtTheCutOver() throws IOException {
    write("ACL SETUSER app on >old ~a +get (~b +incr)\nACL SETUSER mover on >secret ~* +@all");
    tool.environment.put("VIGIL_FROM_AUTH", "secret");
    tool.at(
            "Verified",
            () -> {
              assertThat(Resp.info(group.awaitWhole(), "vigil_import_closed")).isEqualTo("1");
              write("ACL SETUSER app <old >new\nACL SETUSER default -info");
            })
        .expect(0, "redis://mover@127.0.0.1:" + source.port(), "--with", "users");
    assertThat(Resp.info(group.awaitWhole(), "vigil_import_closed")).isEqualTo("0");
    assertThat(target("AUTH app old")).startsWith("-WRONGPASS");
    assertThat(target("AUTH app new")).isEqualTo("OK");
    assertThat(target("ACL DRYRUN app INCR b")).isEqualTo("OK");
    assertThat(target("ACL DRYRUN app INCR a")).isNotEqualTo("OK");
  }

  @Test
  @Tag("slow")
  void aScanOfANearlyFullSourceEvictsNothing() throws IOException {
    source.call(
        "EVAL",
        "for i=1,60 do local v=string.rep('x',100000) redis.call('SET',i,v,'EX',999)"
            + " redis.call('RPUSH','list',v) redis.call('APPEND','text',v) end",
        "0");
    write(
        "CONFIG SET rdbcompression no maxmemory-policy allkeys-lru\n"
            + "ACL SETUSER default -pexpiretime");
    leaveFree(3_000_000);
    assertThat(tool.expect(1, source, "--scan")).contains("reading \"list\" could evict");
    write("ACL SETUSER default -memory");
    assertThat(tool.expect(1, source, "--scan")).contains("allow MEMORY USAGE");
    write("DEL list\nHSET small f v");
    leaveFree(3_000_000);
    tool.expect(0, source, "--scan");
    assertThat(source.info("evicted_keys")).isEqualTo("0");
    assertThat(target("STRLEN text")).isEqualTo("6000000");
    write("ACL SETUSER default +pexpiretime");
    assertThat(target("PEXPIRETIME 7")).isEqualTo(source.call("PEXPIRETIME", "7"));
  }

  @Test
  void aLoneNameInTheUriIsThePasswordUnlessTheEnvironmentHasAnother() throws IOException {
    write("CONFIG SET requirepass secret");
    assertThat(tool.expect(0, "redis://secret@127.0.0.1:" + source.port(), "--check"))
        .contains("has passed");
    tool.environment.put("VIGIL_FROM_AUTH", "secret");
    assertThat(tool.expect(0, "redis://default@127.0.0.1:" + source.port(), "--check"))
        .contains("has passed");
  }

  private void leaveFree(long bytes) throws IOException {
    write("CONFIG SET maxmemory " + (Long.parseLong(source.info("used_memory")) + bytes));
  }

  @Test
  void aBrokenCutOverReopensTheSourceBeforeItCopiesAgain() throws IOException {
    tool.at("The source is closed", () -> write("CLIENT KILL TYPE normal"))
        .at("Starting over", () -> assertThat(source.call("INCR", "a")).isEqualTo("2"))
        .killedAt("Opening")
        .expect(ImportTool.KILLED, source);
    resetTarget();
    assertThat(tool.expect(1, source, "--abort")).contains("still refuses writes");
  }

  @Test
  @Tag("slow")
  void vectorsThatRedisDoesNotReplicateArrive() throws IOException {
    replaceSource(DataNode.of(Peer.REDIS_8, folder));
    write("SELECT 1\nVADD old VALUES 2 1 0 e7");
    tool.at(
            "Verified",
            () ->
                write(
                    "SELECT 1\n"
                        + "RENAME old new\n"
                        + "VADD new VALUES 2 0 1 e7\n"
                        + "ACL SETUSER default -dump"))
        .expect(0, source);
    assertThat(vector(port, "new")).containsExactly(0, 1);
  }

  @Test
  void filesMustNotOverlap() throws IOException {
    Path first = Files.copy(export(), folder.resolve("first.rdb"));
    write("RENAME b c");
    assertThat(tool.expect(1, first, export())).contains("the key \"a\"", "two files");
    write("DEL a");
    tool.expect(0, first, export());
    assertThat(target("MGET a b c")).isEqualTo("[1, 2, 2]");
  }

  @Test
  void filesMustCoverAllSlots() throws IOException {
    write("FLUSHALL");
    for (int i = 0; i < 300; i++) {
      if (KeySlot.of(Arguments.of("k" + i), 0) < KeySlot.COUNT / 2) {
        source.call("SET", "k" + i, "v");
      }
    }
    assertThat(tool.expect(1, export())).contains("--allow missing-shards", "Nothing was written");
    tool.expect(0, export(), "--allow", "missing-shards");
  }

  @Test
  void filesOfTheLatestReleasesAreImported() throws IOException {
    String end = "\377" + "\0".repeat(8);
    String longValue = "\200\0\5\0\0" + "x".repeat(5 << 16);
    Path templates =
        Files.writeString(
            folder.resolve("templates.rdb"),
            "REDIS0018\362\7\2\1a\1b" + "\361\40\1h\7\1x\1y" + "\40\4long\7\1x" + longValue + end,
            StandardCharsets.ISO_8859_1);
    String plain = "VALKEY081\0\1k\1v" + end;
    String frame =
        "\4\42\115\30\140\100\202" + (char) plain.length() + "\0\0\200" + plain + "\0\0\0\0";
    Path packed =
        Files.writeString(
            folder.resolve("lz4.rdb"), "VCS\1\1\0\1" + frame, StandardCharsets.ISO_8859_1);
    assertThat(tool.expect(1, templates, packed))
        .contains("version 18", "--rdb-version-check relaxed");
    assertThat(tool.expect(0, templates, packed, "--rdb-version-check", "relaxed"))
        .contains("\"h\" loses its protection");
    assertThat(target("HGETALL h")).isEqualTo("[a, x, b, y]");
    assertThat(target("HSTRLEN long b")).isEqualTo(Integer.toString(5 << 16));
    assertThat(target("GET k")).isEqualTo("v");
  }

  @Test
  @Tag("slow")
  void withoutAFenceTheWritersMustHaveStopped() throws IOException {
    target("CONFIG SET timeout 1");
    try (ImportLoad load = new ImportLoad(List.of(source))) {
      assertThat(tool.expect(1, source, "--writers-stopped")).contains("have not stopped");
      tool.at("Comparing", () -> Await.sleep(3000)).at("Verified", load::stop);
      assertThat(tool.expect(0, source, "--writers-stopped")).containsOnlyOnce("Copying");
    }
    ImportLoad.assertSameData(List.of(source), port);
  }

  @Test
  @Tag("slow")
  void filesOfRedisModulesAreImported() throws IOException {
    try (Stream<Path> tree = Files.walk(Programs.root().resolve("core"))) {
      List<Path> files =
          tree.filter(each -> each.toString().matches(".*/src/test/resources/.*\\.rdb")).toList();
      assertThat(files).hasSizeGreaterThan(5);
      for (Path file : files) {
        tool.expect(0, file, "--allow", "omissions");
        resetTarget();
      }
    }
  }

  @Test
  @Tag("slow")
  void indexesAndModuleTypesFollow() throws IOException {
    replaceSource(DataNode.ours(folder));
    write(
        """
        FT.CREATE idx ON JSON SCHEMA $.n AS n NUMERIC $.t AS t TAG
        JSON.SET doc $ {"n":1,"t":"x"}
        TOPK.RESERVE top 2 2 2 0.9
        TDIGEST.CREATE digest
        TS.CREATE raw LABELS a b
        TS.CREATE sums
        TS.CREATERULE raw sums AGGREGATION sum 10
        """);
    String writes =
        """
        JSON.NUMINCRBY doc $.n 1
        TOPK.ADD top a b c d e f a b #
        TDIGEST.ADD digest # 5 7
        TDIGEST.QUANTILE digest 0.5
        BF.ADD bloom #
        TS.ADD raw #0 #
        HSETEX hash EX 999 FIELDS 1 f# v
        """;
    tool.at("Copying", () -> write("FT.ALIASADD alias idx"))
        .at("Starting over", () -> tool.at("Copied", () -> write(writes.replace("#", "1"))))
        .at("Verified", () -> write(writes.replace("#", "2") + "RENAME top renamed"))
        .expect(0, source);
    for (String read :
        List.of(
            "FT.SEARCH alias @n>2 DIALECT 2",
            "FT.SEARCH alias @t:{x}",
            "DUMP renamed",
            "DUMP bloom",
            "TDIGEST.QUANTILE digest 0.3",
            "TS.RANGE sums - +",
            "HPEXPIRETIME hash FIELDS 2 f1 f2")) {
      assertThat(target(read)).doesNotStartWith("-").isEqualTo(source.call(read.split(" ")));
    }
    resetTarget();
    assertThat(tool.expect(1, source, "--scan", "--writers-stopped")).contains("search indexes");
    write("CONFIG SET min-replicas-to-write 0\nFT.DROPINDEX idx");
    assertThat(tool.expect(1, source, "--scan")).contains("compaction rules");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void newerTypesAndCommandsFollow(Peer peer) throws IOException {
    replaceSource(DataNode.of(peer, folder));
    SampleData.write(source.port());
    String writes =
        """
        HSETEX timed PX 1 FIELDS 1 gone# v
        HSETEX timed PX 200 FIELDS 1 kept# 1
        HINCRBYFLOAT timed kept# 0.5
        HPEXPIREAT timed 4000000000000 FIELDS 1 kept#
        PFADD visitors a# b# c#
        PFMERGE merged visitors
        """
            + (peer == Peer.VALKEY_9
                ? ""
                : """
                ARSET array # v
                XADD {b}3:stream IDMP producer # * f v
                SELECT 1
                XADD jobs #-1 f v
                XGROUP CREATE jobs g# 0
                XREADGROUP GROUP g# c STREAMS jobs >
                XNACK jobs g# FAIL IDS 1 #-1
                VADD binary VALUES 3 0.# -1.7 3.14 e# BIN
                VADD vectors VALUES 3 0.# -1.7 3.14 e#
                VADD exact VALUES 3 0.# -1.7 3.14 e# NOQUANT
                VADD reduced REDUCE 2 VALUES 3 0.# -1.7 3.14 e#
                """);
    write("DEBUG SET-ACTIVE-EXPIRE 0\n" + writes.replace("#", "1"));
    tool.at(
            "Copying",
            () -> {
              write(writes.replace("#", "2"));
              Await.sleep(201);
              if (peer == Peer.REDIS_8) {
                assertThat(source.call("EVAL", RANDOM_VECTORS, "0")).isEqualTo("(nil)");
              }
            })
        .at("Verified", () -> write(writes.replace("#", "3") + "DEBUG SET-ACTIVE-EXPIRE 1"))
        .expect(0, source, "--allow", "omissions");
    ImportLoad.assertSameData(List.of(source), port);
    for (String key :
        peer == Peer.REDIS_8
            ? List.of("random", "random-exact", "random-reduced")
            : List.<String>of()) {
      assertThat(vector(port, key))
          .isNotEmpty()
          .containsExactly(vector(source.port(), key), within(1e-5));
    }
    resetTarget();
    if (peer == Peer.REDIS_8) {
      assertThat(tool.expect(1, source)).contains("IDMP", "--allow omissions");
    }
    tool.expect(0, source, "--scan", "--writers-stopped", "--allow", "omissions");
    ImportLoad.assertSameData(List.of(source), port);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void writesThatReplayDifferentlyAreCopiedAgain(Peer peer) throws IOException {
    replaceSource(DataNode.of(peer, folder));
    source.call(
        "EVAL",
        "for i=1,300 do redis.call('RPUSH','list',i) redis.call('HSET','w'..i%9,'f',i%2) end",
        "0");
    String writes =
        """
        DEBUG SET-ACTIVE-EXPIRE 0
        SORT list BY w*->f ALPHA LIMIT 0 5 STORE sorted#
        RPOPLPUSH sorted# taken#
        RENAME sorted# renamed#
        HSETEX one# EX 999 FIELDS 2 a 1 b 2
        HPEXPIRE one# 50 FIELDS 1 a
        COPY one# two#
        DEBUG SLEEP 0.06
        HPERSIST one# FIELDS 2 a b
        HEXPIRE two# 9999 FIELDS 2 a b
        """;
    tool.at("Copied", () -> write(writes.replace("#", "1")))
        .at("Verified", () -> write(writes.replace("#", "2")))
        .expect(0, source);
    ImportLoad.assertSameData(List.of(source), port);
  }

  @Test
  void aHyperLogLogMayBeEncodedDifferently() throws IOException {
    write("CONFIG SET hll-sparse-max-bytes 0");
    tool.at("Copied", () -> write("PFADD visitors a b c")).expect(0, source);
    assertThat(target("PFCOUNT visitors")).isEqualTo("3");
  }

  @Test
  @Tag("slow")
  void eachSideHasItsOwnLoginAndTls() throws IOException {
    List<String> options = new ArrayList<>();
    Map<String, String> tls = new TreeMap<>();
    for (String side : List.of("from", "to")) {
      String files = folder.resolve(side).toString();
      Certificates.selfSigned(folder, side, "127.0.0.1");
      options.addAll(
          List.of(
              "--#-cacert @.crt --#-cert @.crt --#-key @.key"
                  .replace("#", side)
                  .replace("@", files)
                  .split(" ")));
      int tlsPort = Ports.block(1);
      options.addAll(List.of("--" + side, "rediss://127.0.0.1:" + tlsPort));
      tls.put(
          side,
          "--tls-cert-file @.crt --tls-key-file @.key --tls-ca-cert-file @.crt --tls-replication yes --tls-port "
                  .replace("@", files)
              + tlsPort
              + (side.equals("to") ? " --vigil-group 127.0.0.1:" + tlsPort : ""));
    }
    replaceSource(DataNode.stock(folder, tls.get("from").split(" ")));
    write("SET a 1\nCONFIG SET requirepass old");
    try (DataNode node = DataNode.ours(folder, tls.get("to").split(" "))) {
      Await.until(
          "a group",
          Await.PATIENCE,
          () -> node.call("CONFIG", "SET", "requirepass", "new").equals("OK"));
      Path password = Files.writeString(folder.resolve("password"), "new\n");
      options.addAll(
          0,
          List.of(
              Programs.root().resolve("vigil").toString(),
              "import",
              "--cutover-when",
              password.toString()));
      try (ServerProcess run =
          ServerProcess.run(
              folder, List.of("VIGIL_FROM_AUTH=old", "VIGIL_TO_AUTH_FILE=" + password), options)) {
        assertThat(run.awaitExit()).as(run.output()).isZero();
      }
      assertThat(Resp.askWith("new", node.port(), "GET", "a").utf8()).isEqualTo("1");
    }
  }

  private static double[] vector(int node, String key) throws IOException {
    try (Client client = new Client(node)) {
      client.call("SELECT", "1");
      client.send("VEMB", key, "e7");
      return client.receive().elements().stream()
          .mapToDouble(each -> Double.parseDouble(each.asText()))
          .toArray();
    }
  }
}
