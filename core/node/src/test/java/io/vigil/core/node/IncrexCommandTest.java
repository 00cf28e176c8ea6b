package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** INCREX, as redis-server 8.8.0 answers. */
class IncrexCommandTest {
  private static final String DEADLINE = "33177117420000";

  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  /** Runs INCREX with {@code words}. */
  private void answers(String expected, String words) {
    assertThat(tester.text(("INCREX " + words).split(" "))).as(words).isEqualTo(expected);
  }

  private void counts(long value, long applied, String words) {
    answers("*2\r\n:" + value + "\r\n:" + applied + "\r\n", words);
  }

  private void measures(String value, String applied, String words) {
    answers("*2\r\n" + bulk(value) + bulk(applied), words);
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private void isDue(String expected) {
    assertThat(tester.text("PEXPIRETIME", "a")).isEqualTo(":" + expected + "\r\n");
  }

  @Test
  void integersAreCountedWithinBounds() {
    counts(0, 0, "a UBOUND 0");
    assertThat(tester.text("EXISTS", "a")).isEqualTo(":0\r\n");
    counts(1, 1, "a");
    counts(6, 5, "a byint 5");
    counts(6, 0, "a BYINT 5 UBOUND 10");
    counts(10, 4, "a SATURATE UBOUND 10 BYINT 5");
    counts(10, 0, "a BYINT -11 LBOUND 0");
    counts(0, -10, "a BYINT -11 LBOUND 0 SATURATE");
    counts(-5, -5, "a UBOUND -5 SATURATE");
    assertThat(tester.text("OBJECT", "ENCODING", "a")).isEqualTo("$3\r\nint\r\n");
    shadow.verify();
  }

  @Test
  void integersNeverOverflow() {
    tester.run("SET", "a", "9223372036854775800");
    counts(9223372036854775800L, 0, "a BYINT 100");
    counts(Long.MAX_VALUE, 7, "a BYINT 100 SATURATE");
    answers("-ERR applied increment would overflow\r\n", "a UBOUND -9223372036854775808 SATURATE");
    counts(-1, Long.MIN_VALUE, "a BYINT -9223372036854775808");
    counts(Long.MIN_VALUE, -Long.MAX_VALUE, "a BYINT -9223372036854775808 SATURATE");
    shadow.verify();
  }

  @Test
  void decimalsAreCountedWithinBounds() {
    measures("0.1", "0.1", "a BYFLOAT 0.1");
    measures("0.3", "0.2", "a BYFLOAT 0.2");
    measures("0.3", "0", "a BYFLOAT 1 UBOUND 1.25");
    measures("1.25", "0.95", "a BYFLOAT 1 UBOUND 1.25 SATURATE");
    measures("1.25", "0", "a BYFLOAT -1 LBOUND 0.5");
    measures("0.5", "-0.75", "a BYFLOAT -1 LBOUND 0.5 SATURATE");
    measures("2", "1.5", "a BYFLOAT 1.5 LBOUND -inf UBOUND inf");
    assertThat(tester.text("OBJECT", "ENCODING", "a")).isEqualTo("$6\r\nembstr\r\n");
    shadow.verify();
    tester.run("HELLO", "3");
    answers("*2\r\n,3.5\r\n,1.5\r\n", "a BYFLOAT 1.5");
    answers("*2\r\n,3.5\r\n,0\r\n", "a BYFLOAT 1.5 UBOUND 1");
  }

  @Test
  void decimalsStayFinite() {
    tester.run("SET", "a", "1.1e4932");
    assertThat(tester.text("INCREX", "a", "BYFLOAT", "1.1e4932")).endsWith("\r\n$1\r\n0\r\n");
    assertThat(tester.text("INCREX", "a", "BYFLOAT", "1.1e4932", "SATURATE"))
        .startsWith("*2\r\n$4933\r\n118973149535723176502126385303097020516906332229462420044032");
    shadow.verify();
    String infinite = "-ERR applied increment would be Infinity\r\n";
    answers(infinite, "a BYFLOAT 1.1e4932 UBOUND inf SATURATE");
    answers(infinite, "a BYFLOAT 0 UBOUND -1.1e4932 SATURATE");
    answers("-ERR BYFLOAT increment cannot be Infinity\r\n", "a BYFLOAT inf");
    tester.run("SET", "a", "inf");
    answers("-ERR value cannot be Infinity\r\n", "a BYFLOAT 1");
  }

  @Test
  void theDeadlineIsSetWithTheNumber() {
    counts(1, 1, "a PXAT " + DEADLINE);
    counts(2, 1, "a");
    isDue(DEADLINE);
    counts(3, 1, "a ENX EXAT 33177117421");
    isDue(DEADLINE);
    counts(3, 0, "a EXAT 33177117421 UBOUND 3");
    isDue(DEADLINE);
    counts(3, 0, "a EXAT 33177117421 UBOUND 3 SATURATE");
    isDue("33177117421000");
    shadow.verify();
    counts(4, 1, "a PERSIST");
    isDue("-1");
    shadow.verify();
    measures("4.5", "0.5", "a BYFLOAT 0.5 ENX PXAT " + DEADLINE);
    isDue(DEADLINE);
    counts(1, 1, "b EX 100");
    assertThat(tester.text("TTL", "b")).isEqualTo(":100\r\n");
    shadow.verify();
  }

  @Test
  void aDeadlineThatHasPassedDeletesTheKey() {
    tester.run("SET", "a", "5", "PXAT", DEADLINE);
    counts(6, 1, "a EXAT 1 ENX");
    counts(6, 0, "a EXAT 1 UBOUND 6");
    isDue(DEADLINE);
    counts(7, 1, "a EXAT 1");
    counts(1, 1, "a EXAT 1");
    assertThat(tester.text("DBSIZE")).isEqualTo(":0\r\n");
    shadow.verify();
  }

  @Test
  void eventsTellWhatHappened() {
    tester.notifyEvents("KEA");
    TestClient listener = tester.connect();
    listener.raw("PSUBSCRIBE", "__keyevent*");
    for (String words :
        new String[] {
          "a",
          "a UBOUND 0",
          "a EX 100",
          "a EX 100 ENX",
          "a BYFLOAT 1 PERSIST",
          "a PERSIST",
          "a EXAT 1",
          "a EXAT 1"
        }) {
      tester.run(("INCREX " + words).split(" "));
    }
    listener.pump();
    assertThat(listener.takeText().lines().filter(line -> line.startsWith("__keyevent@")))
        .map(line -> line.substring("__keyevent@0__:".length()))
        .containsExactly(
            "incrby", "incrby", "expire", "incrby", "incrbyfloat", "persist", "incrby", "del");
  }

  @Test
  void wordsThatDoNotFitAreRefused() {
    for (String words :
        new String[] {
          "5",
          "FOO",
          "BYINT",
          "BYINT 1 BYINT 1",
          "BYINT 1 BYFLOAT 1",
          "UBOUND",
          "UBOUND 4 UBOUND 4",
          "LBOUND 4 LBOUND 4",
          "SATURATE SATURATE",
          "EX 100 EX 100",
          "EX 100 PERSIST",
          "PERSIST EX 100",
          "PERSIST PERSIST",
          "PERSIST ENX",
          "ENX PERSIST",
          "EX 100 ENX ENX",
          "LBOUND x FOO"
        }) {
      answers("-ERR syntax error\r\n", "a " + words);
    }
    answers("-ERR wrong number of arguments for 'increx' command\r\n", "");
    answers("-ERR ENX flag requires an expiration\r\n", "a ENX");
    answers("-ERR LBOUND can't be greater than UBOUND\r\n", "a ENX UBOUND 1 LBOUND 2");
    answers("-ERR LBOUND can't be greater than UBOUND\r\n", "a BYFLOAT 1 LBOUND inf");
    answers("-ERR invalid expire time in 'increx' command\r\n", "a EX 0");
  }

  @Test
  void whatIsNoNumberIsRefused() {
    String noInteger = " is not an integer or out of range\r\n";
    answers("-ERR Increment" + noInteger, "a LBOUND x BYINT 1.5 FOO");
    answers("-ERR LBOUND" + noInteger, "a UBOUND x LBOUND 1.5 EX x");
    answers("-ERR UBOUND" + noInteger, "a UBOUND 1.5");
    answers("-ERR value" + noInteger, "a EX x");
    answers("-ERR Increment is not a valid float\r\n", "a BYFLOAT nan");
    answers("-ERR LBOUND is not a valid float\r\n", "a LBOUND x BYFLOAT 1");
    answers("-ERR UBOUND is not a valid float\r\n", "a UBOUND x BYFLOAT 1");
    tester.run("SET", "a", "1.5x");
    answers("-ERR value" + noInteger, "a UBOUND 0");
    answers("-ERR value is not a valid float\r\n", "a BYFLOAT 1 EXAT 1");
    tester.run("RPUSH", "l", "1");
    String wrongType = "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";
    answers(wrongType, "l");
    answers(wrongType, "l BYFLOAT 1");
    shadow.verify();
  }
}
