package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** LMOVEM and BLMOVEM, as clients expect them of Redis 8.10. */
class ListMoveManyTest {
  private static final String TOO_FEW = "*-1\r\n";

  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);
  private final TestClient waiting = tester.connect();

  private static String array(String... elements) {
    StringBuilder text = new StringBuilder("*" + elements.length + "\r\n");
    for (String element : elements) {
      text.append('$').append(element.length()).append("\r\n").append(element).append("\r\n");
    }
    return text.toString();
  }

  private void answers(String expected, String words) {
    assertThat(tester.text(words.split(" "))).as(words).isEqualTo(expected);
  }

  private void holds(String list, String... elements) {
    answers(array(elements), "LRANGE " + list + " 0 -1");
  }

  @Test
  void elementsGoOneByOneOrInBulk() {
    answers(":5\r\n", "RPUSH a 1 2 3 4 5");
    answers(array("1"), "LMOVEM a b LEFT LEFT");
    answers(array("3", "2"), "LMOVEM a b LEFT LEFT COUNT 2 OBO");
    answers(array("4", "5"), "LMOVEM a b LEFT LEFT count 9 bulk");
    holds("b", "4", "5", "3", "2", "1");
    answers(":0\r\n", "EXISTS a");
    answers(array("1", "2"), "LMOVEM b a RIGHT RIGHT EXACTLY 2 OBO");
    answers(array("5", "3"), "LMOVEM b a RIGHT RIGHT EXACTLY 2 BULK");
    holds("a", "1", "2", "5", "3");
    answers(array("5", "3"), "LMOVEM a c RIGHT LEFT COUNT 2 OBO");
    answers(array("1", "2"), "LMOVEM a c LEFT RIGHT COUNT 2 BULK");
    holds("c", "5", "3", "1", "2");
    shadow.verify();
  }

  @Test
  void nothingMovesWhereTooFewAre() {
    answers(TOO_FEW, "LMOVEM none b LEFT LEFT");
    answers(TOO_FEW, "LMOVEM none b LEFT LEFT COUNT 2 BULK");
    answers(":2\r\n", "RPUSH a 1 2");
    answers(TOO_FEW, "LMOVEM a b LEFT LEFT EXACTLY 3 BULK");
    holds("a", "1", "2");
    answers("+OK\r\n", "SET s text");
    answers(
        "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n",
        "LMOVEM a s LEFT LEFT COUNT 2 BULK");
    holds("a", "1", "2");
    answers("-ERR count should be greater than 0\r\n", "LMOVEM a b LEFT LEFT COUNT 0 OBO");
    answers("-ERR syntax error\r\n", "LMOVEM a b LEFT LEFT COUNT 1");
    answers("-ERR syntax error\r\n", "LMOVEM a b LEFT LEFT COUNT 1 ALL");
    answers("-ERR syntax error\r\n", "LMOVEM a b LEFT LEFT MOST 1 OBO");
    shadow.verify();
  }

  /** Nor does the key lose its deadline, even when all elements go out and in again. */
  @Test
  void elementsTurnWithinAList() {
    answers(":3\r\n", "RPUSH a 1 2 3");
    answers(":1\r\n", "PEXPIREAT a 33177117420000");
    answers(array("2", "1"), "LMOVEM a a LEFT LEFT EXACTLY 2 OBO");
    holds("a", "2", "1", "3");
    answers(array("3", "1"), "LMOVEM a a RIGHT RIGHT EXACTLY 2 OBO");
    holds("a", "2", "3", "1");
    answers(array("2", "3", "1"), "LMOVEM a a LEFT LEFT COUNT 5 BULK");
    answers(array("2", "3", "1"), "LMOVEM a a LEFT RIGHT COUNT 5 BULK");
    answers(array("3", "1"), "LMOVEM a a RIGHT LEFT COUNT 2 OBO");
    holds("a", "3", "1", "2");
    answers(":33177117420000\r\n", "PEXPIRETIME a");
    shadow.verify();
  }

  @Test
  void whoWantsSeveralWaitsForTheLast() {
    answers(":1\r\n", "RPUSH a 1");
    assertThat(waiting.raw("BLMOVEM", "a", "b", "LEFT", "RIGHT", "0", "EXACTLY", "3", "BULK"))
        .isEmpty();
    answers(":2\r\n", "RPUSH a 2");
    assertThat(waiting.takeText()).isEmpty();
    answers(":3\r\n", "LINSERT a BEFORE 2 x");
    assertThat(waiting.takeText()).isEqualTo(array("1", "x", "2"));
    answers(":0\r\n", "EXISTS a");
    assertThat(waiting.raw("BLMOVEM", "a", "b", "LEFT", "RIGHT", "0", "COUNT", "3", "BULK"))
        .isEmpty();
    answers(":1\r\n", "RPUSH a 4");
    assertThat(waiting.takeText()).isEqualTo(array("4"));
    holds("b", "1", "x", "2", "4");
    shadow.verify();
  }

  @Test
  void aWaitEndsByItsTimeAndNotWithinATransaction() {
    assertThat(waiting.raw("BLMOVEM", "a", "b", "LEFT", "RIGHT", "0.5")).isEmpty();
    tester.world().advanceMs(600);
    waiting.pump();
    assertThat(waiting.takeText()).isEqualTo(TOO_FEW);
    tester.run("MULTI");
    tester.run("BLMOVEM", "a", "b", "LEFT", "RIGHT", "0");
    answers("*1\r\n" + TOO_FEW, "EXEC");
  }
}
