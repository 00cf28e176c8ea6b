package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** HIMPORT, as clients expect it of Redis 8.10. */
class HashImportTest {
  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  private void answers(String expected, String words) {
    assertThat(tester.text(words.split(" "))).as(words).isEqualTo(expected);
  }

  @Test
  void aHashIsMadeOfNamedFields() {
    answers("+OK\r\n", "HIMPORT PREPARE user name id email");
    answers("+OK\r\n", "HIMPORT SET u:1 user Ann 7 ann@host");
    answers(
        "*6\r\n$2\r\nid\r\n$1\r\n7\r\n$4\r\nname\r\n$3\r\nAnn\r\n$5\r\nemail\r\n$8\r\nann@host\r\n",
        "HGETALL u:1");
    // Another hash is replaced, and its deadline goes with it.
    answers(":1\r\n", "HSET u:2 old 1");
    answers(":1\r\n", "EXPIRE u:2 1000");
    answers("+OK\r\n", "HIMPORT SET u:2 user Bo 8 bo@host");
    answers(":3\r\n", "HLEN u:2");
    answers(":-1\r\n", "TTL u:2");
    shadow.verify();
  }

  @Test
  void whatDoesNotFitIsRefused() {
    answers("+OK\r\n", "HIMPORT PREPARE f a b");
    answers("-ERR duplicate field name in fieldset\r\n", "HIMPORT PREPARE f x y x");
    answers("-ERR no such fieldset\r\n", "HIMPORT SET h F 1 2");
    answers("-ERR value count does not match fieldset field count\r\n", "HIMPORT SET h f 1");
    answers("+OK\r\n", "SET s text");
    answers(
        "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n",
        "HIMPORT SET s none 1");
    answers(":0\r\n", "EXISTS h");
    answers("+OK\r\n", "HIMPORT SET h f 1 2");
    answers("$1\r\n2\r\n", "HGET h b");
  }

  @Test
  void namesBelongToTheConnection() {
    answers("+OK\r\n", "HIMPORT PREPARE f a");
    answers("+OK\r\n", "HIMPORT PREPARE g a");
    assertThat(tester.connect().raw("HIMPORT", "SET", "h", "f", "1"))
        .isEqualTo("-ERR no such fieldset\r\n");
    answers(":1\r\n", "HIMPORT DISCARD f");
    answers(":0\r\n", "HIMPORT DISCARD f");
    answers(":1\r\n", "HIMPORT DISCARDALL");
    answers("+OK\r\n", "HIMPORT PREPARE f a");
    answers("+RESET\r\n", "RESET");
    answers("-ERR no such fieldset\r\n", "HIMPORT SET h f 1");
  }

  @Test
  void namedFieldsCountAsMemoryOfTheClient() {
    String before = tester.text("CLIENT", "INFO");
    tester.run("HIMPORT", "PREPARE", "f", "x".repeat(100_000));
    tester.run("PING");
    assertThat(memoryBytes(tester.text("CLIENT", "INFO")))
        .isGreaterThan(memoryBytes(before) + 90_000);
    tester.run("HIMPORT", "DISCARD", "f");
    tester.run("PING");
    assertThat(memoryBytes(tester.text("CLIENT", "INFO"))).isLessThan(memoryBytes(before) + 50_000);
  }

  private static long memoryBytes(String client) {
    return Long.parseLong(client.replaceAll("(?s).* tot-mem=(\\d+) .*", "$1"));
  }
}
