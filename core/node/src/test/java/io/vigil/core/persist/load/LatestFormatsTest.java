package io.vigil.core.persist.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Crc64;
import io.vigil.core.base.Latin1;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.Reply;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Files and payloads of Redis 8.12 and Valkey 9.2, written here from their formats. */
class LatestFormatsTest {
  private static final String STRING = "\0" + text("k") + text("v");
  private static final String TEMPLATE = "\362\7\2" + text("id") + text("name");
  private static final String PACKED_VALUES = listpack("7", "12", "Ann");
  private static final String VALUES = "\300\14" + text("Ann");

  /** The four types, each without its key. The first three need no template in the file. */
  private static final List<String> HASHES =
      List.of(
          "\35\0" + listpack("id", "name") + PACKED_VALUES,
          "\37\0" + listpack("id", "name") + VALUES,
          "\37\1\2" + text("id") + text("name") + VALUES,
          "\36" + PACKED_VALUES,
          "\40\7" + VALUES);

  private static String text(String shortText) {
    return (char) shortText.length() + shortText;
  }

  private static String listpack(String... elements) {
    return text(
        new String(Listpack.of(Stream.of(elements).map(Latin1::bytes).toList()), ISO_8859_1));
  }

  private static String entry(String key, String typeAndValue) {
    return typeAndValue.charAt(0) + text(key) + typeAndValue.substring(1);
  }

  private static String sealed(String content) {
    StringBuilder all = new StringBuilder(content);
    long checksum = Crc64.update(0, Latin1.bytes(content), 0, content.length());
    for (int i = 0; i < Long.BYTES; i++) {
      all.append((char) ((checksum >>> (8 * i)) & 0xFF));
    }
    return all.toString();
  }

  private static String file(int version, String items) {
    return sealed((version < 80 ? "REDIS%04d" : "VALKEY%03d").formatted(version) + items + "\377");
  }

  private static String payload(int version, String value) {
    return sealed(value + (char) version + "\0");
  }

  static CommandTester withFile(String file, String options) {
    MemoryDisk disk = new MemoryDisk();
    disk.put("dump.rdb", Latin1.bytes(file));
    return new CommandTester(options, disk);
  }

  static CommandTester withAof(String base, String commands, String options) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    disk.createDirectory("appendonlydir");
    String name = "appendonlydir/appendonly.aof.";
    disk.put(name + "1.base.rdb", Latin1.bytes(base));
    disk.put(name + "1.incr.aof", Latin1.bytes(commands));
    disk.put(
        name + "manifest",
        Latin1.bytes(
            "file appendonly.aof.1.base.rdb seq 1 type b\n"
                + "file appendonly.aof.1.incr.aof seq 1 type i\n"));
    return new CommandTester("appendonly yes\n" + options, disk);
  }

  private static CommandTester afterFullSync(String file, String options) {
    CommandTester node = new CommandTester(options);
    node.run("REPLICAOF", "127.0.0.1", "7000");
    node.world().advanceMs(100);
    TestClient link = node.world().outgoing().getLast();
    link.accept();
    for (int round = 0; round < 10; round++) {
      link.pump();
      for (String line : link.takeText().lines().toList()) {
        switch (line) {
          case "PING" -> link.arrives("+PONG\r\n");
          case "REPLCONF" -> link.arrives("+OK\r\n");
          case "PSYNC" -> {
            link.arrives(
                "+FULLRESYNC " + "a".repeat(40) + " 0\r\n$" + file.length() + "\r\n" + file);
            node.world().advanceMs(100);
            return node;
          }
          default -> {}
        }
      }
    }
    throw new AssertionError("no PSYNC: " + node.world().logged());
  }

  private static List<CommandTester> loadedInEachWay(String file, String options)
      throws IOException {
    return List.of(
        withFile(file, options),
        withAof(file, "", options),
        afterFullSync(file, options),
        afterFullSync(file, options + "\nrepl-diskless-load swapdb"));
  }

  private static List<String> fieldsAndValues(CommandTester node, String key) {
    return node.run("HGETALL", key).elements().stream().map(Reply::asText).toList();
  }

  private static String length(int length) {
    return "\200" + new String(ByteBuffer.allocate(4).putInt(length).array(), ISO_8859_1);
  }

  /** About 264 zeros for each run, in LZF. */
  private static String zeros(int runs) {
    String body = "\0\0" + "\340\377\0".repeat(runs);
    return "\303" + length(body.length()) + length(1 + 264 * runs) + body;
  }

  @Test
  void whatIsUnpackedAtOnceSharesOneLimit() {
    String names = length(20) + zeros(400).repeat(20);
    String library = "\365" + zeros(400);
    List<ThrowingCallable> reads =
        List.of(
            () -> read("\37\1" + names),
            () -> read("\37\1" + length(50_000) + "\0".repeat(50_000)),
            () -> DumpPayload.libraries(Latin1.bytes(payload(10, library.repeat(20))), 1 << 20));
    for (ThrowingCallable read : reads) {
      assertThatThrownBy(read).hasMessageContaining("no memory for strings");
    }
  }

  private static void read(String value) throws RdbException {
    byte[] bytes = Latin1.bytes(payload(17, value));
    DumpPayload.read(
        BuiltinTypes.ALL,
        bytes,
        0,
        bytes.length,
        () -> 1 << 20,
        (type, start) -> ValueVisitor.SKIP);
  }

  @Test
  void theLinesThatTheLatestServersRewriteLoad() {
    CommandTester node =
        new CommandTester(
            "commandlog-reply-larger-than 2mb\ncommandlog-request-larger-than -1\n"
                + "io-threads-client-types normal replica\n");
    assertThat(node.text("CONFIG", "GET", "commandlog-re*")).contains("\n2097152\r", "\n-1\r");
  }

  private static void assertStops(String file, String... words) {
    CommandTester node = withFile(file, "rdb-version-check relaxed");
    assertThat(node.world().exitStatus()).isOne();
    assertThat(String.join("\n", node.world().logged())).contains(words);
  }

  @Test
  void checkedVersionsLoadAndLaterOnesOnlyIfTheCheckIsRelaxed() throws IOException {
    for (int version : new int[] {16, 17, 18, 79, 81, 82}) {
      for (String check : List.of("strict", "relaxed")) {
        boolean loads = check.equals("relaxed") || List.of(16, 17, 81).contains(version);
        String options = "rdb-version-check " + check;
        for (CommandTester node : loadedInEachWay(file(version, STRING), options)) {
          if (loads) {
            assertThat(node.text("GET", "k")).isEqualTo("$1\r\nv\r\n");
          } else {
            assertThat(String.join("\n", node.world().logged()))
                .contains(
                    "Can't handle RDB format version " + version, "rdb-version-check relaxed");
          }
        }
        CommandTester node = new CommandTester(options);
        String reply = loads ? "+OK\r\n" : "-ERR DUMP payload version or checksum are wrong\r\n";
        assertThat(node.text("RESTORE", "k", "0", payload(version, "\0\1v"))).isEqualTo(reply);
        assertThat(node.text("FUNCTION", "RESTORE", payload(version, ""))).isEqualTo(reply);
      }
    }
  }

  @Test
  void aSignatureMustFitItsVersion() {
    assertStops(sealed("REDIS0081\377"), "Can't handle RDB format version 81");
    assertStops(sealed("VALKEY017\377"), "Can't handle RDB format version 17");
  }

  @Test
  void replicasGetPayloadsThatEveryReleaseReads() {
    CommandTester node = new CommandTester("repl-diskless-sync-delay 0");
    TestClient replica = node.follower();
    String library = "\365" + text("#!lua name=l\nredis.register_function('f', function() end)");
    node.run("RESTORE", "h", "0", payload(17, HASHES.getFirst()));
    node.run("FUNCTION", "RESTORE", payload(81, library));
    replica.pump();
    assertThat(replica.takeText())
        .contains(node.run("DUMP", "h").asText(), node.run("FUNCTION", "DUMP").asText());
  }

  @Test
  void hashesWithTemplatesLoadAsOrdinaryHashes() throws IOException {
    StringBuilder items = new StringBuilder(TEMPLATE);
    for (int i = 0; i < HASHES.size(); i++) {
      items.append(entry("h" + i, HASHES.get(i)));
    }
    for (int version : new int[] {15, 17}) {
      for (CommandTester node : loadedInEachWay(file(version, items.toString()), "")) {
        for (int i = 0; i < HASHES.size(); i++) {
          assertThat(fieldsAndValues(node, "h" + i)).containsExactly("id", "12", "name", "Ann");
        }
      }
    }
  }

  @Test
  void templatesMayArriveByteByByte() throws RdbException {
    StringBuilder items = new StringBuilder(TEMPLATE);
    HASHES.forEach(each -> items.append(entry("h", each)));
    List<String> seen = new ArrayList<>();
    ValueVisitor elements =
        new ValueVisitor() {
          @Override
          public void element(byte[] array, int offset, int length) {
            seen.add(new String(array, offset, length, ISO_8859_1));
          }
        };
    RdbReader reader = new RdbReader(BuiltinTypes.ALL, (RdbEntry entry) -> elements, 1, true);
    byte[] file = Latin1.bytes(file(17, items.toString()));
    for (int at = 0; at < file.length; at++) {
      reader.feed(file, at, 1);
    }
    reader.end();
    assertThat(String.join("", seen)).isEqualTo("id12nameAnn".repeat(HASHES.size()));
  }

  @Test
  void restoreTakesOnlyHashesThatIncludeTheirTemplate() {
    CommandTester node = new CommandTester();
    for (int i = 0; i < HASHES.size(); i++) {
      String reply = node.text("RESTORE", "h" + i, "0", payload(17, HASHES.get(i)));
      assertThat(reply).startsWith(i < 3 ? "+OK" : "-ERR Bad data format");
      assertThat(fieldsAndValues(node, "h" + i))
          .isEqualTo(i < 3 ? List.of("id", "12", "name", "Ann") : List.of());
    }
  }

  @Test
  void anAofMayHaveThePayloadsOfHimportWhichLackAChecksum() throws IOException {
    String restore =
        TestClient.encode(
            "RESTORE", "h", "0", HASHES.getFirst() + "\21" + "\0".repeat(9), "REPLACE");
    assertThat(fieldsAndValues(withAof(file(17, ""), restore, ""), "h"))
        .containsExactly("id", "12", "name", "Ann");
  }

  @Test
  void invalidTemplatesStopTheLoad() {
    assertStops(file(17, entry("h", HASHES.getLast())), "template 7 is not defined");
    assertStops(file(17, TEMPLATE + TEMPLATE), "defined twice");
    assertStops(file(17, "\362\1\0"), "without fields");
    assertStops(file(17, TEMPLATE + entry("h", "\36" + listpack("7", "1"))), "1 values for");
    assertStops(file(17, TEMPLATE + entry("h", "\36" + listpack("x", "1", "2"))), "not a number");
    assertStops(file(17, entry("h", "\37\1\2\1a\1a\1x\1y")), "uplicate");
  }

  @Test
  void whatIsUnknownIsNamedWithItsKeyAndAWayOut() {
    String key = "the key 'odd' in database 0";
    assertStops(file(17, STRING + entry("odd", "\41x")), key, "type 33", "Roaring", "--scan");
    assertStops(file(17, entry("odd", "\42x")), key, "type 34", "member TTLs", "delete the key");
    assertStops(file(18, entry("odd", "\74x")), key, "type 60", "--scan");
    assertStops(file(17, entry("odd", "\0\304")), key, "string encoding 4", "type 0", "--scan");
    assertStops(file(17, entry("odd", "\37\2")), key, "encoding 2 of a hash template", "type 31");
    assertStops(file(17, "\363\1name\2\5\5\1x\0" + entry("odd", "\0\1v")), key, "metadata");
    assertStops(file(18, "\360" + STRING), "type 240", "--scan");
    assertThat(new CommandTester().text("RESTORE", "odd", "0", payload(17, "\74x")))
        .contains("-ERR Bad data format", "'odd'", "type 60", "--scan");
  }

  @Test
  void aNumberMeansWhatItDoesInTheServerThatWroteIt() {
    String early = "\27" + listpack("f", "v", "0");
    assertThat(fieldsAndValues(withFile(file(17, entry("h", early)), ""), "h"))
        .containsExactly("f", "v");
    assertStops(file(81, entry("h", early)), "'h'", "type 23", "path hash", "Delete the key");
    assertStops(file(82, entry("h", "\30x")), "'h'", "type 24");
    assertStops(file(81, entry("h", HASHES.getFirst())), "'h'", "type 29");
    assertStops(file(14, entry("h", HASHES.getFirst())), "'h'", "GCRA");
    assertStops(file(81, TEMPLATE), "opcode 242", "forkless-policy require-fork");
    String valkeyHash = "\26\1" + text("f") + text("v") + "\0\0\0\0\0\2\0\0";
    assertThat(
            withFile(file(81, entry("h", valkeyHash)), "")
                .text("HPEXPIRETIME", "h", "FIELDS", "1", "f"))
        .contains(":" + (2L << 40));
  }

  @Test
  void aCountMinSketchLoadsWithTheDefaultCellSize() {
    String id =
        new String(ByteBuffer.allocate(8).putLong(ModuleId.of("CMSk-TYPE", 1)).array(), ISO_8859_1);
    String head = "\7\201" + id + "\2\1\2\1\2\11";
    CommandTester node = withFile(file(17, entry("c", head + "\2\4\5\4\11\0\0\0\0")), "");
    assertThat(node.text("CMS.QUERY", "c", "x")).isEqualTo("*1\r\n:9\r\n");
    assertStops(file(17, entry("c", head + "\2\1\5\1\11\0")), "'c'", "CELL_SIZE 1");
  }

  @Test
  void aKeyThatIsProtectedFromEvictionLoadsWithAWarning() {
    CommandTester restored = new CommandTester();
    restored.run("RESTORE", "k", "0", payload(17, "\361\0\1v"));
    for (CommandTester node : List.of(withFile(file(17, "\361" + STRING), ""), restored)) {
      assertThat(node.run("GET", "k").asText()).isEqualTo("v");
      assertThat(node.world().logged())
          .anyMatch(line -> line.contains("\"k\" loses its protection"));
    }
  }
}
