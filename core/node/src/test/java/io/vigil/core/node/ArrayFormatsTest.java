package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Crc64;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** How Redis 8.8 writes arrays: byte for byte, since files and payloads last. */
class ArrayFormatsTest {
  private static final String GREATEST = "18446744073709551614";

  private final CommandTester tester = new CommandTester("enable-debug-command yes");

  /** A data file of redis-server 8.8.0: six databases with an array each. */
  private static byte[] fileOfRedis() throws IOException {
    try (InputStream file = ArrayFormatsTest.class.getResourceAsStream("/arrays/redis-8.8.0.rdb")) {
      return file.readAllBytes();
    }
  }

  /** What stands between the facts about a file, which differ, and the checksum. */
  private static String data(byte[] file) {
    String text = new String(file, StandardCharsets.ISO_8859_1);
    return text.substring(text.indexOf("\u00fe\0\u00fb"), text.length() - 8);
  }

  @Test
  void aFileOfRedisIsReadAndWrittenAgain() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    disk.put("dump.rdb", fileOfRedis());
    CommandTester loaded = new CommandTester("enable-debug-command yes", disk);
    loaded.run("SAVE");
    assertThat(data(disk.bytes("dump.rdb"))).isEqualTo(data(fileOfRedis()));
    // Redis counts all places of an array for its digest: those of this one are too many.
    loaded.run("SELECT", "5");
    assertThat(loaded.text("ARSCAN", "sparse", GREATEST, "71", "LIMIT", "1"))
        .isEqualTo("*1\r\n*2\r\n$20\r\n" + GREATEST + "\r\n$4\r\nlast\r\n");
    loaded.run("FLUSHDB");
    assertThat(loaded.text("DEBUG", "DIGEST"))
        .isEqualTo("+fc590e3b91447d51f5c1eac98b20acb2b4b4fbab\r\n");
    loaded.node().keyspace().verify();
  }

  @Test
  void onlyAFileWithArraysIsOfTheirVersion() {
    tester.run("SET", "a", "1");
    tester.run("SAVE");
    assertThat(tester.disk().bytes("dump.rdb")).startsWith("REDIS0010".getBytes());
    tester.run("ARSET", "b", "0", "1");
    tester.run("SAVE");
    assertThat(tester.disk().bytes("dump.rdb")).startsWith("REDIS0014".getBytes());
    tester.run("DEL", "b");
    tester.run("SAVE");
    assertThat(tester.disk().bytes("dump.rdb")).startsWith("REDIS0010".getBytes());
  }

  @Test
  void theCommandsOfAFileMakeTheSameArrays() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    disk.put("dump.rdb", fileOfRedis());
    CommandTester loaded = new CommandTester("enable-debug-command yes", disk);
    String digest = loaded.text("DEBUG", "DIGEST");
    loaded.configure("aof-use-rdb-preamble", "no");
    loaded.configure("appendonly", "yes");
    loaded.world().advanceMs(1000);
    String base =
        new String(
            disk.bytes("appendonlydir/appendonly.aof.1.base.aof"), StandardCharsets.ISO_8859_1);
    assertThat(base)
        .contains(TestClient.encode("ARSEEK", "long", "18446744073709551615"))
        .contains(
            TestClient.encode("ARMSET", "ring", "0", "f", "1", "g", "2", "c", "3", "d", "4", "e")
                + TestClient.encode("ARSEEK", "ring", "2")
                + TestClient.encode("PEXPIREAT", "ring", "33177117420000"));
    CommandTester restarted =
        new CommandTester("enable-debug-command yes\nappendonly yes", disk.copy());
    assertThat(restarted.text("DEBUG", "DIGEST")).isEqualTo(digest);
    restarted.run("SELECT", "3");
    assertThat(restarted.text("ARNEXT", "long")).isEqualTo("$-1\r\n");
  }

  /** A payload of DUMP: type and value, version 14, checksum. */
  private static String payload(String hex) {
    byte[] body = HexFormat.of().parseHex((hex + "0e00").replace(" ", ""));
    long checksum = Crc64.update(0, body, 0, body.length);
    StringBuilder text = new StringBuilder(new String(body, StandardCharsets.ISO_8859_1));
    for (int i = 0; i < 8; i++) {
      text.append((char) (checksum >>> (8 * i) & 0xFF));
    }
    return text.toString();
  }

  /** Elements of a payload may stand in any order; of those at one index the last one counts. */
  @Test
  void payloadsNeedNotBeInOrder() {
    String disorder = payload("1c 03 01 02 05 030161 01 030162 05 030163");
    assertThat(tester.text("RESTORE", "a", "0", disorder)).isEqualTo("+OK\r\n");
    assertThat(tester.text("ARSCAN", "a", "0", "9"))
        .isEqualTo("*2\r\n*2\r\n:1\r\n$1\r\nb\r\n*2\r\n:5\r\n$1\r\nc\r\n");
    assertThat(tester.text("ARNEXT", "a")).isEqualTo(":3\r\n");
    String order = payload("1c 02 01 02 01 030162 05 030163");
    assertThat(tester.text("DUMP", "a")).isEqualTo("$" + order.length() + "\r\n" + order + "\r\n");
  }

  @Test
  void whatIsWrongIsRefused() {
    String[] wrong = {
      // No element, one too few, an unknown kind, a short string that is long.
      "1c 00 00",
      "1c 02 00 05 030161",
      "1c 01 00 05 040161",
      "1c 01 00 05 03086162636465666768",
      // Neither an insertion nor none; an insertion, and an element, behind the greatest index.
      "1c 01 02 03 05 030161",
      "1c 01 01 81ffffffffffffffff 05 030161",
      "1c 01 00 81ffffffffffffffff 030161",
    };
    for (String hex : wrong) {
      assertThat(tester.text("RESTORE", "a", "0", payload(hex)))
          .as(hex)
          .isEqualTo("-ERR Bad data format\r\n");
      assertThat(tester.text("EXISTS", "a")).isEqualTo(":0\r\n");
    }
    tester.node().keyspace().verify();
  }
}
