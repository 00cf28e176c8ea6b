package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Crc64;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/**
 * How Redis 7.4 writes hashes whose fields have deadlines: byte for byte, since files and payloads
 * last.
 */
class FieldDeadlineFormatsTest {
  private static final long DEADLINE_MS = 5_700_000_000_000L;

  /** It as 8 bytes, little-endian. */
  private static final String DEADLINE = HexFormat.of().toHexDigits(Long.reverseBytes(DEADLINE_MS));

  private final CommandTester tester = new CommandTester();

  /** A payload of DUMP: type and value, version 12, checksum. */
  private static String payload(String hex) {
    return payload(hex, "0c00");
  }

  private static String payload(String hex, String version) {
    byte[] body = HexFormat.of().parseHex((hex + version).replace(" ", ""));
    long checksum = Crc64.update(0, body, 0, body.length);
    StringBuilder text = new StringBuilder(new String(body, StandardCharsets.ISO_8859_1));
    for (int i = 0; i < 8; i++) {
      text.append((char) (checksum >>> (8 * i) & 0xFF));
    }
    return text.toString();
  }

  private void restores(String hex, String deadlines) {
    tester.run("DEL", "h");
    assertThat(tester.text("RESTORE", "h", "0", payload(hex))).as(hex).isEqualTo("+OK\r\n");
    assertThat(tester.text("HPEXPIRETIME", "h", "FIELDS", "2", "f", "g")).isEqualTo(deadlines);
    assertThat(tester.text("HMGET", "h", "f", "g")).isEqualTo("*2\r\n$1\r\nv\r\n$1\r\nw\r\n");
  }

  @Test
  void aHashWithDeadlinesIsDumpedAsRedisDoes() {
    tester.run("HSET", "h", "f", "v");
    long deadlineMs = tester.world().wallMs() + 1000;
    tester.run("HPEXPIREAT", "h", Long.toString(deadlineMs), "FIELDS", "1", "f");
    String hex = HexFormat.of().toHexDigits(Long.reverseBytes(deadlineMs));
    String payload = payload("18" + hex + "01 01 0166 0176");
    assertThat(tester.text("DUMP", "h"))
        .isEqualTo("$" + payload.length() + "\r\n" + payload + "\r\n");
    tester.run("HPERSIST", "h", "FIELDS", "1", "f");
    assertThat(tester.text("DUMP", "h")).contains("\n\0");
  }

  @Test
  void everyFormOfItIsRead() {
    tester.configure("sanitize-dump-payload", "yes");
    String expected = "*2\r\n:" + DEADLINE_MS + "\r\n:-1\r\n";
    String bigEndian = HexFormat.of().toHexDigits(DEADLINE_MS);
    restores("18" + DEADLINE + "02 01 0166 0176 00 0167 0177", expected);
    restores("16 02 81" + bigEndian + "0166 0176 00 0167 0177", expected);
    // Fields, values and deadlines in one listpack: 31 bytes, 6 entries.
    String listpack =
        "1f" + "1f000000 0600 816602 817602 f4" + DEADLINE + "09 816702 817702 0001 ff";
    restores("19" + DEADLINE + listpack, expected);
    restores("17" + listpack, expected);
  }

  @Test
  void whatIsWrongIsRefused() {
    String[] wrong = {
      // No triples; a deadline that is text; the same field twice; a deadline out of range.
      "17 0d 0d000000 0200 816602 817602 ff",
      "17 10 10000000 0300 816602 817602 817802 ff",
      "18" + DEADLINE + "02 01 0166 0176 01 0166 0177",
      "18 ffffffffffffff7f 01 02 0166 0176",
    };
    for (String hex : wrong) {
      assertThat(tester.text("RESTORE", "h", "0", payload(hex)))
          .as(hex)
          .isEqualTo("-ERR Bad data format\r\n");
      assertThat(tester.text("EXISTS", "h")).isEqualTo(":0\r\n");
    }
    tester.node().keyspace().verify();
  }

  @Test
  void theValkeyFormatIsReadAndWritten() {
    String payload = payload("16 02 0166 0176" + DEADLINE + "0167 0177 ffffffffffffffff", "5000");
    assertThat(tester.text("RESTORE", "h", "0", payload)).isEqualTo("+OK\r\n");
    tester.configure("vigil-rdb-format", "valkey");
    assertThat(tester.text("DUMP", "h")).contains(payload);
    tester.run("SAVE");
    assertThat(
            new CommandTester("", tester.disk()).text("HPEXPIRETIME", "h", "FIELDS", "2", "f", "g"))
        .isEqualTo("*2\r\n:" + DEADLINE_MS + "\r\n:-1\r\n");
    assertThat(
            tester.text("RESTORE", "bad", "0", payload("16 01 0166 0176 feffffffffffffff", "5000")))
        .isEqualTo("-ERR Bad data format\r\n");
  }
}
