package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** XREADGROUP CLAIM, with answers of Redis 8.8. */
class StreamClaimTest {
  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);
  private final TestClient waiting = tester.connect();

  /** Entries 1-0 to 3-0, of which the consumer {@code one} has the first two. */
  @BeforeEach
  void fill() {
    run("XGROUP CREATE s g $ MKSTREAM");
    for (int i = 1; i <= 3; i++) {
      run("XADD s " + i + "-0 f v");
    }
    run("XREADGROUP GROUP g one COUNT 2 STREAMS s >");
    tester.world().advanceMs(100);
  }

  private String run(String words) {
    return tester.text(words.split(" "));
  }

  /** A reply with entries of one stream, each told as {@code id idle deliveries}. */
  private static String claimed(String key, String... entries) {
    StringBuilder text = new StringBuilder("*2\r\n$1\r\n" + key + "\r\n*" + entries.length);
    for (String entry : entries) {
      String[] facts = entry.split(" ");
      text.append("\r\n*4\r\n$3\r\n" + facts[0] + "\r\n*2\r\n$1\r\nf\r\n$1\r\nv");
      text.append("\r\n:" + facts[1] + "\r\n:" + facts[2]);
    }
    return text + "\r\n";
  }

  private void answers(String words, String expected) {
    assertThat(run(words)).as(words).isEqualTo(expected);
    shadow.verify();
  }

  @Test
  void whatWasIdleComesBeforeWhatIsNew() {
    answers(
        "XREADGROUP GROUP g two CLAIM 101 COUNT 9 STREAMS s 0", "*1\r\n*2\r\n$1\r\ns\r\n*0\r\n");
    answers(
        "XREADGROUP GROUP g two COUNT 1 CLAIM 100 STREAMS s >",
        "*1\r\n" + claimed("s", "1-0 100 1"));
    answers(
        "XREADGROUP GROUP g two CLAIM 100 STREAMS s >",
        "*1\r\n" + claimed("s", "2-0 100 1", "3-0 0 0"));
    answers("XREADGROUP GROUP g two CLAIM 100 STREAMS s >", "*-1\r\n");
    assertThat(run("XPENDING s g - + 9 two"))
        .isEqualTo(
            "*3\r\n*4\r\n$3\r\n1-0\r\n$3\r\ntwo\r\n:0\r\n:2\r\n*4\r\n$3\r\n2-0\r\n$3\r\ntwo\r\n"
                + ":0\r\n:2\r\n*4\r\n$3\r\n3-0\r\n$3\r\ntwo\r\n:0\r\n:1\r\n");
  }

  @Test
  void whoeverWasLeftAloneForLongestIsFirst() {
    run("XCLAIM s g one 0 2-0 IDLE 5000 JUSTID");
    answers(
        "XREADGROUP GROUP g two CLAIM 100 COUNT 2 STREAMS s >",
        "*1\r\n" + claimed("s", "2-0 5000 1", "1-0 100 1"));
    run("XCLAIM s g one 0 1-0 IDLE 70 RETRYCOUNT 7 JUSTID");
    tester.world().advanceMs(1);
    answers(
        "XREADGROUP GROUP g two CLAIM 0 COUNT 9 STREAMS s >",
        "*1\r\n" + claimed("s", "1-0 71 7", "2-0 1 2", "3-0 0 0"));
  }

  @Test
  void manyAreClaimedInOrder() {
    for (int i = 10; i < 2010; i++) {
      run("XADD s " + i + "-0 f v");
    }
    run("XREADGROUP GROUP g one STREAMS s >");
    run("XACK s g 1-0 2-0 3-0 10-0");
    tester.world().advanceMs(1);
    run("XCLAIM s g one 0 500-0 IDLE 50 JUSTID");
    assertThat(run("XREADGROUP GROUP g two CLAIM 1 COUNT 1 STREAMS s >")).contains("\r\n500-0\r\n");
    String expected = "";
    for (int i = 11; i <= 710; i++) {
      expected += i == 500 ? "" : i + "-0 ";
    }
    String got = "";
    for (int count : new int[] {10, 600, 89}) {
      String reply = run("XREADGROUP GROUP g two CLAIM 1 COUNT " + count + " STREAMS s >");
      got += String.join(" ", reply.lines().filter(line -> line.endsWith("-0")).toList()) + " ";
    }
    assertThat(got).isEqualTo(expected);
    assertThat(run("XREADGROUP GROUP g two CLAIM 1 STREAMS s >"))
        .startsWith("*1\r\n*2\r\n$1\r\ns\r\n*1299\r\n");
    shadow.verify();
  }

  @Test
  void nothingIsNewBehindTheGreatestId() {
    run("XGROUP SETID s g +");
    run("XACK s g 1-0");
    answers("XREADGROUP GROUP g two CLAIM 100 STREAMS s >", "*1\r\n" + claimed("s", "2-0 100 1"));
    assertThat(run("XINFO GROUPS s")).contains("18446744073709551615-18446744073709551615");
  }

  @Test
  void aStreamNamedTwiceIsLookedAtAgain() {
    answers(
        "XREADGROUP GROUP g two CLAIM 100 COUNT 1 STREAMS s s > >",
        "*2\r\n" + claimed("s", "1-0 100 1") + claimed("s", "2-0 100 1"));
    answers("XREADGROUP GROUP g two CLAIM 100 STREAMS s s > >", "*1\r\n" + claimed("s", "3-0 0 0"));
  }

  @Test
  void severalStreamsAndDeletedEntries() {
    run("XGROUP CREATE t g 0 MKSTREAM");
    run("XADD t 5-0 f v");
    run("XDEL s 1-0");
    answers(
        "XREADGROUP GROUP g two CLAIM 100 NOACK STREAMS s t > >",
        "*2\r\n" + claimed("s", "2-0 100 1", "3-0 0 0") + claimed("t", "5-0 0 0"));
    assertThat(run("XPENDING s g")).startsWith("*4\r\n:2\r\n$3\r\n1-0\r\n$3\r\n2-0\r\n");
    assertThat(run("XPENDING t g")).startsWith("*4\r\n:0\r\n");
    answers("XREADGROUP GROUP g two CLAIM 100 STREAMS s t > >", "*-1\r\n");
    tester.world().advanceMs(100);
    answers(
        "XREADGROUP GROUP g two CLAIM 100 STREAMS t s 0 >",
        "*2\r\n*2\r\n$1\r\nt\r\n*0\r\n" + claimed("s", "2-0 100 2"));
  }

  @Test
  void mapsInResp3() {
    run("HELLO 3");
    answers(
        "XREADGROUP GROUP g two CLAIM 100 COUNT 1 STREAMS s >",
        "%1\r\n" + claimed("s", "1-0 100 1").substring("*2\r\n".length()));
    answers(
        "XREADGROUP GROUP g two CLAIM 1000 COUNT 1 BLOCK 1 STREAMS s 3-0",
        "%1\r\n$1\r\ns\r\n*0\r\n");
  }

  @Test
  void whoWaitsIsWokenByTheClock() {
    run("XREADGROUP GROUP g one STREAMS s >");
    String wait = "XREADGROUP GROUP g two CLAIM 1000 BLOCK 0 STREAMS s >";
    assertThat(waiting.raw(wait.split(" "))).isEmpty();
    tester.world().advanceMs(800);
    assertThat(waiting.takeText()).isEmpty();
    tester.world().advanceMs(250);
    assertThat(waiting.takeText()).startsWith("*1\r\n*2\r\n$1\r\ns\r\n*").contains("1-0", "2-0");
    shadow.verify();
    run("XACK s g 1-0 2-0 3-0");
    assertThat(waiting.raw(wait.split(" "))).isEmpty();
    run("XADD s 4-0 f v");
    assertThat(waiting.takeText()).isEqualTo("*1\r\n" + claimed("s", "4-0 0 0"));
    shadow.verify();
  }

  @Test
  void whatIsTakenDuringAWaitComesBackLater() {
    run("XREADGROUP GROUP g one NOACK STREAMS s >");
    run("XACK s g 1-0 2-0");
    TestClient first = tester.connect();
    first.raw("XREADGROUP GROUP g one BLOCK 0 STREAMS s >".split(" "));
    String wait = "XREADGROUP GROUP g two CLAIM 1000 BLOCK 5000 STREAMS s >";
    assertThat(waiting.raw(wait.split(" "))).isEmpty();
    tester.world().advanceMs(500);
    run("XADD s 4-0 f v");
    assertThat(first.takeText()).contains("4-0");
    tester.world().advanceMs(900);
    assertThat(waiting.takeText()).isEmpty();
    tester.world().advanceMs(200);
    assertThat(waiting.takeText()).contains("4-0").endsWith(":1\r\n");
    assertThat(waiting.raw(wait.split(" "))).isEmpty();
    run("XACK s g 4-0");
    tester.world().advanceMs(5000);
    assertThat(waiting.takeText()).isEqualTo("*-1\r\n");
    shadow.verify();
  }

  @Test
  void whoWaitsIsToldOfTheEndOfTheGroup() {
    String noGroup =
        "-NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option\r\n";
    for (String end : new String[] {"XGROUP DESTROY s g", "DEL s"}) {
      run("DEL s");
      run("XGROUP CREATE s g $ MKSTREAM");
      assertThat(waiting.raw("XREADGROUP GROUP g two CLAIM 9 BLOCK 0 STREAMS s >".split(" ")))
          .isEmpty();
      run(end);
      assertThat(waiting.takeText()).as(end).isEqualTo(noGroup);
    }
  }

  @Test
  void wrongWordsAreRefused() {
    answers(
        "XREADGROUP GROUP g two CLAIM x STREAMS s >",
        "-ERR min-idle-time is not an integer or out of range\r\n");
    answers(
        "XREADGROUP GROUP g two CLAIM -1 STREAMS s 0",
        "-ERR min-idle-time must be a positive integer\r\n");
    answers(
        "XREAD CLAIM x STREAMS s 0",
        "-ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.\r\n");
    answers("XREADGROUP GROUP g two COUNT 1 CLAIM", "-ERR syntax error\r\n");
    answers(
        "XREADGROUP GROUP g two CLAIM 9223372036854775807 BLOCK 1 STREAMS s 0",
        "*1\r\n*2\r\n$1\r\ns\r\n*0\r\n");
  }
}
