package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** XDELEX and XACKDEL; what they answer is what the documentation of Redis 8.2 says. */
class StreamDeletionTest {
  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  /** Entries 1-0 and 2-0, which the groups {@code a} and {@code b} have been given, and 3-0. */
  @BeforeEach
  void fill() {
    run("XADD s 1-0 f v");
    run("XADD s 2-0 f v");
    for (String group : new String[] {"a", "b"}) {
      run("XGROUP CREATE s " + group + " 0");
      run("XREADGROUP GROUP " + group + " me STREAMS s >");
    }
    run("XADD s 3-0 f v");
  }

  private String run(String words) {
    return tester.text(words.split(" "));
  }

  private void answers(String words, int... results) {
    StringBuilder expected = new StringBuilder("*" + results.length + "\r\n");
    for (int result : results) {
      expected.append(':').append(result).append("\r\n");
    }
    assertThat(run(words)).as(words).isEqualTo(expected.toString());
    shadow.verify();
  }

  private void pending(int ofA, int ofB) {
    assertThat(run("XPENDING s a")).startsWith("*4\r\n:" + ofA + "\r\n");
    assertThat(run("XPENDING s b")).startsWith("*4\r\n:" + ofB + "\r\n");
  }

  @Test
  void referencesStayUnlessAskedFor() {
    answers("XDELEX s IDS 2 1-0 9-0", 1, -1);
    pending(2, 2);
    answers("XDELEX s DELREF IDS 1 1-0", -1);
    pending(1, 1);
    answers("XDELEX s IDS 1 2-0 DELREF", 1);
    pending(0, 0);
    answers("XDELEX none IDS 2 1-0 2-0", -1, -1);
  }

  @Test
  void whatIsStillNeededStays() {
    answers("XDELEX s ACKED IDS 3 1-0 3-0 0-1", 2, 2, -1);
    run("XACK s a 1-0");
    answers("XDELEX s ACKED IDS 1 1-0", 2);
    run("XACK s b 1-0");
    answers("XDELEX s ACKED IDS 1 1-0", 1);
    assertThat(run("XLEN s")).isEqualTo(":2\r\n");
  }

  @Test
  void acknowledgedAndRemovedInOne() {
    answers("XACKDEL s a ACKED IDS 2 1-0 3-0", 2, -1);
    pending(1, 2);
    answers("XACKDEL s b ACKED IDS 1 1-0", 1);
    answers("XACKDEL s a IDS 1 2-0", 1);
    answers("XACKDEL s b KEEPREF IDS 1 2-0", 1);
    answers("XACKDEL s b IDS 1 2-0", -1);
    pending(0, 0);
    answers("XACKDEL s none IDS 1 3-0", -1);
    answers("XACKDEL none a IDS 1 3-0", -1);
    assertThat(run("XLEN s")).isEqualTo(":1\r\n");
  }

  @Test
  void whatIsGoneMayStillBeReferredTo() {
    run("XDEL s 1-0");
    answers("XDELEX s ACKED IDS 2 1-0 9-0", 2, 2);
    answers("XACKDEL s a ACKED IDS 1 1-0", 2);
    answers("XACKDEL s b ACKED IDS 1 1-0", 1);
    answers("XDELEX s ACKED IDS 1 1-0", -1);
  }

  @Test
  void theLastListCounts() {
    answers("XDELEX s IDS 1 x IDS 2 1-0 9-0", 1, -1);
    answers("XACKDEL s a IDS 2 1-0 2-0 IDS 1 2-0", 1);
    pending(1, 2);
  }

  @Test
  void idsAreReadOnlyWhereTheyMayBe() {
    answers("XDELEX none IDS 2 x 1-0", -1, -1);
    answers("XACKDEL none a IDS 1 x", -1);
    answers("XACKDEL s none IDS 2 1-0 x", -1, -1);
    run("SET text v");
    for (String words : new String[] {"XDELEX text IDS 0 x", "XACKDEL text a IDS 1 1-0 x"}) {
      assertThat(run(words)).as(words).startsWith("-WRONGTYPE ");
    }
    assertThat(run("XDELEX none IDS 1 x x")).isEqualTo("-ERR syntax error\r\n");
    assertThat(run("XDELEX s IDS 2 1-0 x")).startsWith("-ERR Invalid stream ID");
    assertThat(run("XACKDEL s a IDS 2 1-0 x")).startsWith("-ERR Invalid stream ID");
    assertThat(run("XLEN s")).isEqualTo(":3\r\n");
    pending(2, 2);
  }

  @Test
  void wrongWordsAreRefused() {
    for (String wrong :
        new String[] {"IDS 1 1-1 2-2", "IDS 1 x 2-2", "KEEPREF ACKED IDS 1 1-0", "IDS 1 1-0 IDS"}) {
      assertThat(run("XDELEX s " + wrong)).as(wrong).isEqualTo("-ERR syntax error\r\n");
    }
    assertThat(run("XDELEX s IDS 0 1-0"))
        .isEqualTo("-ERR Number of IDs must be a positive integer\r\n");
    assertThat(run("XACKDEL s a IDS 3 1-0 2-0"))
        .isEqualTo("-ERR The `numids` parameter must match the number of arguments\r\n");
    assertThat(run("XDELEX s IDS 1 x"))
        .isEqualTo("-ERR Invalid stream ID specified as stream command argument\r\n");
  }
}
