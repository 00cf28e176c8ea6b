package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.persist.store.RdbConverter;
import io.vigil.core.persist.store.RdbTarget;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.search.index.RecordReader;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.ItemWriter;
import io.vigil.core.type.ModuleWriter;
import io.vigil.core.type.note.NoteType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What all module types share: framing, dispatch, keys, and the refusal of replicas. */
class ModuleTypesTest {
  private static final DataTypes TYPES = TestTypes.builtinAnd(new NoteType());
  private static final String OK = "+OK\r\n";
  private static final String STOCK = "capa eof capa psync2";
  private static final String OLD_VIGIL = STOCK + " capa rdb12";

  private final CommandTester node = node("repl-diskless-sync-delay 0", new MemoryDisk());

  private static CommandTester node(String options, MemoryDisk disk) {
    return new CommandTester(options, disk, 1L << 30, TYPES);
  }

  private static String payload(String type, int version, Consumer<ModuleWriter> fields) {
    RdbEncoder out = new RdbEncoder(false);
    out.octet(RdbFormat.TYPE_MODULE_2);
    out.length(ModuleId.of(type, version));
    fields.accept(new ModuleWriter(new ItemWriter(out)));
    return new String(DumpPayload.of(out, RdbFormat.WRITTEN_VERSION), ISO_8859_1);
  }

  private static void note(ModuleWriter out) {
    out.integer(-7);
    out.end();
  }

  @Test
  void restoreDispatchesByNameAndVersion() {
    assertThat(node.text("RESTORE", "a", "0", payload("Note-TYPE", 1, ModuleTypesTest::note)))
        .isEqualTo(OK);
    assertThat(node.run("DUMP", "a").asText())
        .isEqualTo(payload("Note-TYPE", 2, ModuleTypesTest::note));
    assertThat(node.text("RESTORE", "b", "0", payload("Note-TYPE", 3, ModuleTypesTest::note)))
        .contains("'b' has encoding version 3 of 'Note-TYPE'");
    assertThat(node.text("RESTORE", "b", "0", payload("graphdata", 0, ModuleTypesTest::note)))
        .contains("'b' needs the module 'graphdata'");
    List<Consumer<ModuleWriter>> damaged =
        List.of(ModuleWriter::end, out -> out.integer(-7), out -> out.beginString(1 << 30));
    for (Consumer<ModuleWriter> fields : damaged) {
      assertThat(node.text("RESTORE", "b", "0", payload("Note-TYPE", 2, fields)))
          .isEqualTo("-ERR Bad data format\r\n");
    }
  }

  @Test
  void scanFindsTheTypeInAnyCase() {
    node.run("NOTE.SET", "n");
    node.run("SET", "s", "1");
    assertThat(node.text("TYPE", "n")).isEqualTo("+Note-TYPE\r\n");
    for (String name : List.of("Note-TYPE", "note-type")) {
      assertThat(node.text("SCAN", "0", "TYPE", name)).endsWith("*1\r\n$1\r\nn\r\n");
    }
  }

  @Test
  void anAofWithoutPreambleRestoresTheValueAndItsTtl() {
    String options = "appendonly yes\naof-use-rdb-preamble no";
    CommandTester first = node(options, new MemoryDisk());
    first.run("NOTE.SET", "n");
    first.run("PEXPIREAT", "n", "9000000000000");
    first.run("BGREWRITEAOF");
    first.world().advanceMs(1000);
    assertThat(first.disk().bytes("appendonlydir/appendonly.aof.2.base.aof"))
        .asString(ISO_8859_1)
        .contains("RESTORE");
    assertThat(node(options, first.disk().copy()).text("PEXPIRETIME", "n"))
        .isEqualTo(":9000000000000\r\n");
  }

  @Test
  void conversionKeepsEveryFieldOrReportsTheKey() throws Exception {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(file::write, false, true, RdbFormat.ALL_TYPES_VERSION);
    writer.begin(Map.of());
    writer.database(0, 0, 0);
    RdbEncoder out = writer.entry();
    out.octet(RdbFormat.TYPE_MODULE_2);
    out.string("k");
    out.length(ModuleId.of("Note-TYPE", 1));
    ModuleWriter fields = new ModuleWriter(new ItemWriter(out));
    fields.real(-0.0);
    fields.string(new byte[300_000]);
    fields.string(new byte[0]);
    note(fields);
    writer.entryDone();
    writer.finish();
    List<String> left = new ArrayList<>();
    assertThat(convert(file.toByteArray(), "redis-8.8", left)).isEqualTo(file.toByteArray());
    assertThat(left).isEmpty();
    convert(file.toByteArray(), "redis-7.4", left);
    convert(file.toByteArray(), "valkey-9", left);
    assertThat(left).hasSize(2).containsOnly("the Note-TYPE 'k' in database 0");
  }

  private static byte[] convert(byte[] file, String name, List<String> left) throws Exception {
    ByteArrayOutputStream converted = new ByteArrayOutputStream();
    RdbTarget target = RdbTarget.parse(name);
    RdbWriter writer = new RdbWriter(converted::write, false, true, target.version());
    writer.begin(Map.of());
    RdbReader reader =
        new RdbReader(
            TYPES,
            new RdbConverter(TYPES, RecordReader::describe, writer, target, left::add),
            16,
            true);
    for (int at = 0; at < file.length; at++) {
      reader.feed(file, at, 1);
    }
    reader.end();
    writer.finish();
    return converted.toByteArray();
  }

  @Test
  void theRecordsOfAnUnusedSearchModuleAreSkipped() throws Exception {
    String file = "search/files/unused-search-2.x";
    Recording.of(file + ".jsonl").afterLoading(file + ".rdb").replay();
    assertThat(convert(Recording.resource(file + ".rdb"), "redis-7.0", List.of())).isNotEmpty();
  }

  @Test
  void aFileWithADamagedSearchIndexIsRefused() {
    byte[] file = Recording.resource("search/files/unused-search-2.x.rdb");
    file[0x69] = 1; // The number of indexes.
    Arrays.fill(file, file.length - 8, file.length, (byte) 0);
    MemoryDisk disk = new MemoryDisk();
    disk.put("dump.rdb", file);
    CommandTester refusing = node("", disk);
    assertThat(refusing.world().exitStatus()).isOne();
    assertThat(String.join("\n", refusing.world().logged()))
        .contains("search indexes: the definition is damaged");
  }

  @Test
  void accessControlCoversUndeclaredKeysAndImpliedRights() {
    node.run("ACL", "SETUSER", "u", "on", "nopass", "+@json", "%W~w", "%R~r");
    assertThat(node.text("ACL", "DRYRUN", "u", "NOTE.SET", "w", "r")).isEqualTo(OK);
    assertThat(node.text("ACL", "DRYRUN", "u", "NOTE.SET", "r")).contains("no permissions");
    assertThat(node.text("ACL", "DRYRUN", "u", "NOTE.SET", "w", "w")).contains("no permissions");
    assertThat(node.text("ACL", "DRYRUN", "u", "NOTE.SET", "w", "x")).contains("no permissions");
    assertThat(node.text("COMMAND", "GETKEYS", "NOTE.SET", "w", "r")).startsWith("*1\r\n");
    node.run("ACL", "SETUSER", "u", "+@all", "-@json");
    assertThat(node.text("ACL", "DRYRUN", "u", "NOTE.SET", "w")).contains("no permissions");
  }

  // ---- Replicas

  private TestClient replica(String capabilities, String... request) {
    TestClient replica = node.connect();
    replica.raw(("REPLCONF listening-port 7000 " + capabilities).split(" "));
    replica.send(request).pump();
    return replica;
  }

  private String fullSync(String capabilities) {
    return replica(capabilities, "PSYNC", "?", "-1").takeText();
  }

  /** The PSYNC with which a replica that has everything so far resumes. */
  private String[] resumption() {
    String info = node.text("INFO", "replication");
    String id = info.replaceAll("(?s).*master_replid:(\\w+).*", "$1");
    long offset = Long.parseLong(info.replaceAll("(?s).*master_repl_offset:(\\d+).*", "$1"));
    return new String[] {"PSYNC", id, Long.toString(offset + 1)};
  }

  @Test
  void aReplicaWithoutTheTypeIsRefusedBeforeAnySnapshot() {
    node.run("NOTE.SET", "n");
    assertThat(fullSync(STOCK))
        .startsWith("-NOMASTERLINK")
        .contains("Note-TYPE", "vigil-always-sync-module-types");
    assertThat(replica(STOCK, "SYNC").takeText()).startsWith("-NOMASTERLINK");
    assertThat(fullSync(OLD_VIGIL)).contains("Upgrade the replica");
    assertThat(fullSync(OLD_VIGIL + " capa vigil-types=ReJSON-RL")).contains("Upgrade the replica");
    assertThat(node.text("INFO", "stats")).contains("sync_full:0\r\n");
    assertThat(node.world().logged()).filteredOn(line -> line.contains("is refused")).hasSize(1);

    assertThat(fullSync(OLD_VIGIL + " capa vigil-types=x,Note-TYPE")).startsWith("+FULLRESYNC");
    assertThat(fullSync(STOCK + " rdb-only 1")).startsWith("+FULLRESYNC");
    node.configure("vigil-always-sync-module-types", "yes");
    assertThat(fullSync(STOCK)).startsWith("+FULLRESYNC");
    assertThat(fullSync(OLD_VIGIL)).contains("Upgrade the replica");
  }

  @Test
  void aReplicaWithoutSearchIsRefusedWhileThereIsAnIndex() {
    node.run("FT.CREATE", "i", "SCHEMA", "t", "TAG");
    assertThat(fullSync(OLD_VIGIL + " capa vigil-types=ReJSON-RL"))
        .contains("search indexes", "Upgrade the replica");
    assertThat(fullSync(STOCK)).startsWith("-NOMASTERLINK");
    node.configure("vigil-always-sync-module-types", "yes");
    assertThat(fullSync(STOCK)).startsWith("+FULLRESYNC");
    assertThat(node.world().logged()).anyMatch(line -> line.contains("without the search indexes"));
  }

  @Test
  void anOnlineReplicaIsDroppedBeforeTheFirstValueAndReturnsAfterTheLast() {
    TestClient replica = replica(STOCK, "PSYNC", "?", "-1");
    replica.send("REPLCONF", "ACK", "0").pump();
    node.run("SET", "before", "1");
    replica.pump();
    String[] resume = resumption();
    node.run("NOTE.SET", "n");
    replica.pump();
    assertThat(replica.takeText()).contains("before").doesNotContain("NOTE.SET");
    assertThat(replica.closedBecause()).isEqualTo("module-type");
    assertThat(replica(STOCK, resume).takeText()).startsWith("-NOMASTERLINK");
    node.run("DEL", "n");
    assertThat(replica(STOCK, resume).takeText()).startsWith("+FULLRESYNC");
  }

  @Test
  void aValueThatLivesOnlyWithinATransactionIsNotSent() {
    TestClient replica = replica(STOCK, "PSYNC", "?", "-1");
    replica.send("REPLCONF", "ACK", "0").pump();
    String[] resume = resumption();
    node.client().sendRaw("MULTI\r\nNOTE.SET n\r\nSET s 1\r\nDEL n\r\nEXEC\r\n");
    replica.pump();
    assertThat(replica.takeText()).doesNotContain("NOTE.SET");
    assertThat(replica.isClosed()).isTrue();
    node.client().takeText();
    assertThat(replica(STOCK, resume).takeText()).startsWith("+FULLRESYNC");
  }

  @Test
  void aReplicaThatAlreadyHasValuesResumes() {
    node.follower();
    node.run("NOTE.SET", "n");
    node.world().advanceMs(1000);
    node.run("SET", "later", "1");
    TestClient replica = replica(STOCK, resumption());
    node.run("DEL", "n");
    node.world().advanceMs(1000);
    node.run("NOTE.SET", "again");
    replica.pump();
    assertThat(replica.takeText()).startsWith("+CONTINUE").contains("again");
  }

  @Test
  void aReplicaAnnouncesItsTypes() {
    node.run("REPLICAOF", "10.0.0.1", "6379");
    TestClient link = node.world().outgoing().getLast();
    link.accept();
    link.sendRaw("+PONG\r\n");
    link.pump();
    assertThat(link.takeText()).containsPattern("vigil-types=.*Note-TYPE");
  }
}
