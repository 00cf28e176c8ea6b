package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Crc64;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams as newer versions of Redis write them. */
class StreamFormatsTest {
  /**
   * DUMP by Redis 8.8.0: three entries of two producers, two groups, and of the three entries that
   * are pending in the first the second was given back by its consumer.
   */
  private static final String OF_REDIS_8_8 =
      "1b0110000001a2a321b94500000000000000003838000000160003010001010181660200010201000100018176"
          + "020401020101010001817702040100010101010101018167028178020601ff0381000001a2a321b9460181"
          + "000001a2a321b9450000000302016781000001a2a321b946010303000001a2a321b9450000000000000000"
          + "47b921a3a201000001000001a2a321b9460000000000000000000000000000000001000001a2a321b94600"
          + "0000000000000147b921a3a20100000101026d6547b921a3a201000047b921a3a201000002000001a2a321"
          + "b9450000000000000000000001a2a321b946000000000000000101000001a2a321b9460000000000000000"
          + "016881000001a2a321b9460181ffffffffffffffff0000004064406402056f746865720104696964318100"
          + "0001a2a321b946010470726f6402046969643181000001a2a321b94500046969643281000001a2a321b946"
          + "0003000e004d79fb33aae8cfbf";

  private final CommandTester tester = new CommandTester();

  private static String text(String hex) {
    return new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
  }

  @Test
  void whatIsOnlyInNewerFilesIsReadOver() {
    assertThat(tester.text("RESTORE", "s", "0", text(OF_REDIS_8_8))).isEqualTo("+OK\r\n");
    assertThat(tester.text("XRANGE", "s", "-", "+"))
        .isEqualTo(
            "*3\r\n*2\r\n$15\r\n1798033226053-0\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n"
                + "*2\r\n$15\r\n1798033226054-0\r\n*2\r\n$1\r\nf\r\n$1\r\nw\r\n"
                + "*2\r\n$15\r\n1798033226054-1\r\n*2\r\n$1\r\ng\r\n$1\r\nx\r\n");
    assertThat(tester.text("XPENDING", "s", "h")).isEqualTo("*4\r\n:0\r\n$-1\r\n$-1\r\n*-1\r\n");
    tester.node().keyspace().verify();
  }

  @Test
  void anEntryWithoutOwnerBelongsToAConsumerWithoutName() {
    tester.run("RESTORE", "s", "0", text(OF_REDIS_8_8));
    assertThat(tester.text("XPENDING", "s", "g"))
        .isEqualTo(
            "*4\r\n:3\r\n$15\r\n1798033226053-0\r\n$15\r\n1798033226054-1\r\n"
                + "*2\r\n*2\r\n$0\r\n\r\n$1\r\n1\r\n*2\r\n$2\r\nme\r\n$1\r\n2\r\n");
    assertThat(tester.text("XCLAIM", "s", "g", "you", "1000", "1798033226054-0", "JUSTID"))
        .isEqualTo("*1\r\n$15\r\n1798033226054-0\r\n");
  }

  @Test
  void aPayloadCutShortIsRefusedWhereverItEnds() {
    byte[] whole = HexFormat.of().parseHex(OF_REDIS_8_8);
    int versionAt = whole.length - 10;
    for (int length = 1; length < versionAt; length++) {
      byte[] body = Arrays.copyOf(whole, length + 2);
      System.arraycopy(whole, versionAt, body, length, 2);
      long checksum = Crc64.update(0, body, 0, body.length);
      String payload = text(HexFormat.of().formatHex(body) + littleEndian(checksum));
      assertThat(tester.text("RESTORE", "s", "0", payload))
          .as("%d bytes", length)
          .isEqualTo("-ERR Bad data format\r\n");
    }
  }

  @ParameterizedTest
  @CsvSource({"CREATE s NAME 0, DESTROY s NAME", "CREATECONSUMER s g NAME, DELCONSUMER s g NAME"})
  void memoryUsageCountsGroupsAndConsumers(String create, String delete) {
    String name = "n".repeat(1_000);
    tester.runAll("XGROUP CREATE s g 0 MKSTREAM");
    long before = usage();
    tester.runAll("XGROUP " + create.replace("NAME", name));
    assertThat(usage() - before).isBetween(1_000L, 3_000L);
    tester.runAll("XGROUP " + delete.replace("NAME", name));
    assertThat(usage()).isEqualTo(before);
  }

  private long usage() {
    return Long.parseLong(tester.text("MEMORY", "USAGE", "s").substring(1).strip());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 17})
  void aStreamOfRedisMayArriveInPiecesOfAnySize(int pieceBytes) {
    String dump = text(OF_REDIS_8_8);
    String rdb =
        "REDIS0014"
            + dump.charAt(0)
            + "\1s"
            + dump.substring(1, dump.length() - 10)
            + "\377"
            + "\0".repeat(8);
    var replica = new ReplicationTester("replicaof h 1", "repl-diskless-load swapdb");
    tester.run("CONFIG", "SET", "vigil-redis-version", "8");
    replica.handshake();
    replica.answer("+FULLRESYNC " + ReplicationTester.ID + " 0\r\n$" + rdb.length());
    for (int at = 0; at < rdb.length(); at += pieceBytes) {
      replica.link().sendRaw(rdb.substring(at, Math.min(rdb.length(), at + pieceBytes)));
    }
    tester.run("RESTORE", "s", "0", dump);
    assertThat(replica.client("XINFO STREAM s FULL").takeText())
        .contains("1798033226054-1")
        .isEqualTo(tester.text("XINFO", "STREAM", "s", "FULL"));
  }

  private static String littleEndian(long value) {
    return HexFormat.of().toHexDigits(Long.reverseBytes(value));
  }

  /** A stream is loaded in its small form only if all of its state follows from its entries. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "PING",
        "XSETID k 9",
        "XSETID k 3 ENTRIESADDED 7",
        "XSETID k 3 MAXDELETEDID 1",
        "XTRIM k MAXLEN 1; XSETID k 3 ENTRIESADDED 1",
        "XDEL k 3"
      })
  void aShortStreamKeepsItsCountersThroughAReload(String change) {
    CommandTester node = Shadow.original();
    String before = node.runAll("XADD k 2 f v; XADD k 3 f v;" + change + "; XINFO STREAM k FULL");
    assertThat(node.runAll("DEBUG RELOAD; XINFO STREAM k FULL")).isEqualTo(before);
  }
}
