package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** SET with a condition on the value, DELEX, DELIFEQ, DIGEST and MSETEX. */
class ComparingCommandsTest {
  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  private void answers(String expected, String... words) {
    assertThat(tester.text(words)).as(String.join(" ", words)).isEqualTo(expected);
  }

  @Test
  void aStringIsSetOnlyInThePlaceOfACertainOne() {
    answers("$-1\r\n", "SET", "a", "v1", "IFEQ", "x");
    answers("+OK\r\n", "SET", "a", "v1", "IFNE", "x");
    answers("$-1\r\n", "SET", "a", "v2", "IFNE", "v1");
    answers("+OK\r\n", "SET", "a", "v2", "IFEQ", "v1", "PXAT", "33177117420000");
    answers(":33177117420\r\n", "EXPIRETIME", "a");
    answers("+OK\r\n", "SET", "a", "11", "ifeq", "v2", "KEEPTTL");
    answers(":33177117420\r\n", "EXPIRETIME", "a");
    answers("$2\r\n11\r\n", "SET", "a", "12", "GET", "IFEQ", "10");
    answers("$2\r\n11\r\n", "SET", "a", "12", "IFEQ", "11", "GET");
    answers("$2\r\n12\r\n", "GET", "a");
    for (String other : new String[] {"NX", "XX"}) {
      answers("-ERR syntax error\r\n", "SET", "a", "x", "IFEQ", "12", other);
      answers("-ERR syntax error\r\n", "SET", "a", "x", other, "IFEQ", "12");
    }
    answers("-ERR syntax error\r\n", "SET", "a", "x", "IFEQ", "12", "IFNE", "12");
    answers("-ERR syntax error\r\n", "SET", "a", "x", "IFEQ");
    tester.run("HSET", "h", "f", "v");
    assertThat(tester.text("SET", "h", "x", "IFEQ", "v")).startsWith("-WRONGTYPE");
    assertThat(tester.text("SET", "h", "x", "IFNE", "v")).startsWith("-WRONGTYPE");
    shadow.verify();
  }

  @Test
  void aValueIsKnownByItsDigest() {
    answers("$-1\r\n", "DIGEST", "a");
    tester.run("SET", "a", "hello");
    answers("$16\r\n9555e8555c62dcfd\r\n", "DIGEST", "a");
    tester.run("SET", "a", "123");
    answers("$16\r\n404a763b3f4c8c9a\r\n", "DIGEST", "a");
    tester.run("SET", "a", "v8");
    answers("$16\r\n0cc76dbb41381419\r\n", "DIGEST", "a");
    answers("$-1\r\n", "SET", "a", "x", "IFDNE", "0CC76DBB41381419");
    answers("+OK\r\n", "SET", "a", "x", "IFDEQ", "0cc76dbb41381419");
    answers(
        "-ERR must be exactly 16 hexadecimal characters\r\n", "SET", "a", "x", "IFDEQ", "0cc76");
    tester.run("RPUSH", "l", "x");
    assertThat(tester.text("DIGEST", "l")).startsWith("-WRONGTYPE");
    shadow.verify();
  }

  @Test
  void aKeyIsDeletedOnlyWithACertainValue() {
    answers(":0\r\n", "DELEX", "a");
    answers(":0\r\n", "DELEX", "a", "FOO", "x");
    tester.run("SET", "a", "0123");
    answers(":0\r\n", "DELEX", "a", "IFEQ", "123");
    answers(":0\r\n", "DELEX", "a", "IFNE", "0123");
    answers(
        "-ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE\r\n", "DELEX", "a", "FOO", "x");
    answers("-ERR wrong number of arguments for 'delex' command\r\n", "DELEX", "a", "IFEQ");
    answers("-ERR must be exactly 16 hexadecimal characters\r\n", "DELEX", "a", "IFDEQ", "123");
    answers(":1\r\n", "DELEX", "a", "IFNE", "123");
    answers(":0\r\n", "DELIFEQ", "a", "x");
    tester.run("SET", "a", "x");
    answers(":0\r\n", "DELIFEQ", "a", "y");
    answers(":1\r\n", "DELIFEQ", "a", "x");
    tester.run("RPUSH", "l", "x");
    answers(
        "-ERR Key should be of string type if conditions are specified\r\n",
        "DELEX",
        "l",
        "IFEQ",
        "x");
    assertThat(tester.text("DELIFEQ", "l", "x")).startsWith("-WRONGTYPE");
    answers(":1\r\n", "DELEX", "l");
    answers(":0\r\n", "DBSIZE");
    shadow.verify();
  }

  @Test
  void severalStringsShareADeadline() {
    answers(":1\r\n", "MSETEX", "2", "a", "1", "b", "2", "PXAT", "33177117420000");
    answers(":33177117420000\r\n", "PEXPIRETIME", "b");
    answers(":0\r\n", "MSETEX", "2", "c", "1", "b", "2", "NX");
    answers(":0\r\n", "MSETEX", "2", "c", "1", "b", "2", "XX");
    answers(":1\r\n", "MSETEX", "2", "a", "3", "b", "4", "XX", "KEEPTTL");
    answers(":33177117420000\r\n", "PEXPIRETIME", "a");
    answers("*3\r\n$1\r\n3\r\n$1\r\n4\r\n$-1\r\n", "MGET", "a", "b", "c");
    answers(":1\r\n", "MSETEX", "1", "a", "5");
    answers(":-1\r\n", "PEXPIRETIME", "a");
    answers("-ERR syntax error\r\n", "MSETEX", "1", "a", "5", "GET");
    answers("-ERR syntax error\r\n", "MSETEX", "1", "a", "5", "NX", "XX");
    answers("-ERR invalid numkeys value\r\n", "MSETEX", "0", "a", "5");
    answers("-ERR wrong number of key-value pairs\r\n", "MSETEX", "2", "a", "5");
    shadow.verify();
  }
}
