package io.vigil.core.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Latin1;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.structure.Listpack;
import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams that one server saves and another would refuse. */
class StreamRepairTest {
  private final CommandTester tester = new CommandTester("enable-debug-command yes");

  /** A node whose entries are 1-0 and, deleted, 2-0. */
  private static byte[] node(boolean firstIsLive, String value) {
    String first = firstIsLive ? "1 1 1 f 0 2" : "0 2 1 f 0 3";
    String elements = first + " 0 0 " + value + " 4 3 1 0 v 4";
    return Listpack.of(Stream.of(elements.split(" ")).map(Latin1::bytes).toList());
  }

  /** Restores the key s, with one group. */
  private void restore(byte[] node, long length, long lastMs, long added, long read) {
    RdbEncoder out = new RdbEncoder(false);
    out.octet(19);
    out.length(1);
    out.string(ByteBuffer.allocate(16).putLong(1).array(), 0, 16);
    out.string(node, 0, node.length);
    LongStream.of(length, lastMs, 0, length, 0, 0, 0, added, 1).forEach(out::length);
    out.string(Latin1.bytes("g"), 0, 1);
    LongStream.of(0, 0, read, 0, 0).forEach(out::length);
    String payload = new String(DumpPayload.of(out, 10), ISO_8859_1);
    assertThat(tester.text("RESTORE", "s", "0", payload, "REPLACE")).isEqualTo("+OK\r\n");
    tester.node().keyspace().verify();
  }

  private String info() {
    return tester.text("XINFO", "STREAM", "s", "FULL").replace("\r\n", " ");
  }

  @ParameterizedTest
  @ValueSource(ints = {16378, 2097146})
  void bothFormsOfATrailingLengthLoadAndTheUsualOneIsKept(int size) {
    byte[] padded = node(true, "x".repeat(size));
    byte[] shorter = Listpack.withLengths(padded, false);
    assertThat(shorter.length).isEqualTo(padded.length - 1);
    restore(padded, 1, 2, 2, 0);
    String expected = tester.text("DUMP", "s");
    restore(shorter, 1, 2, 2, 0);
    assertThat(tester.text("DUMP", "s").equals(expected)).isTrue();
    assertThat(Listpack.length(shorter, Listpack.seek(shorter, 0, -7))).isEqualTo(size);
  }

  @Test
  void aNodeWithoutLiveEntriesIsNeitherLoadedNorLeftByATrim() {
    restore(node(false, "v"), 0, 2, 2, 0);
    assertThat(info()).contains("radix-tree-keys :0");
    restore(node(true, "v"), 1, 2, 2, 0);
    tester.runAll("XTRIM s MINID 2");
    assertThat(info()).contains("radix-tree-keys :0");
  }

  @Test
  void countersStayInTheirRanges() {
    restore(node(true, "v"), 1, 2, 0, 9);
    assertThat(info()).contains("entries-added :1", "entries-read :1");
    restore(node(true, "v"), 1, 2, 9, 9);
    tester.runAll("XSETID s 2 ENTRIESADDED 3");
    assertThat(info()).contains("entries-read :3");
    tester.runAll("XSETID s 2 ENTRIESADDED " + Long.MAX_VALUE + "; XADD s 3 f v");
    assertThat(info()).contains("entries-added :" + Long.MAX_VALUE);
  }

  @Test
  void aDeletedEntryBeyondTheLastIdIsDropped() {
    restore(node(true, "v"), 1, 1, 2, 0);
    tester.runAll("XADD s 1-5 f v; XADD s 9 f v; XDEL s 9; XSETID s 9 MAXDELETEDID 0-1");
    tester.runAll("XSETID s 2; XADD s 3 f v; DEBUG RELOAD");
    assertThat(tester.text("XDEL", "s", "1", "1-5", "3")).isEqualTo(":3\r\n");
  }
}
