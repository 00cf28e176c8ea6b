package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** XNACK, with answers of Redis 8.8. */
class StreamReleaseTest {
  private static final long MOST = Long.MAX_VALUE;

  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  /** Entries 1-0 to 3-0, which the consumer {@code one} has, the first delivered five times. */
  @BeforeEach
  void fill() {
    run("XGROUP CREATE s g $ MKSTREAM");
    for (int i = 1; i <= 3; i++) {
      run("XADD s " + i + "-0 f v");
    }
    run("XREADGROUP GROUP g one STREAMS s >");
    run("XCLAIM s g one 0 1-0 RETRYCOUNT 5 JUSTID");
  }

  private String run(String words) {
    return tester.text(words.split(" "));
  }

  private void releases(int count, String words) {
    assertThat(run("XNACK s g " + words)).as(words).isEqualTo(":" + count + "\r\n");
    shadow.verify();
  }

  /** Nobody has an entry, which was delivered so many times. */
  private void isReleased(String id, long deliveries) {
    assertThat(run("XPENDING s g " + id + " " + id + " 1"))
        .isEqualTo("*1\r\n*4\r\n$3\r\n" + id + "\r\n$0\r\n\r\n:-1\r\n:" + deliveries + "\r\n");
  }

  @Test
  void theModeSaysHowManyDeliveriesCount() {
    releases(2, "SILENT IDS 3 1-0 2-0 9-0");
    isReleased("1-0", 4);
    isReleased("2-0", 0);
    releases(2, "fail ids 2 1-0 2-0");
    isReleased("1-0", 4);
    isReleased("2-0", 0);
    releases(2, "FATAL IDS 2 1-0 3-0");
    isReleased("1-0", MOST);
    isReleased("3-0", MOST);
    releases(1, "FATAL IDS 1 1-0 RETRYCOUNT 3");
    isReleased("1-0", 3);
  }

  @Test
  void forceMakesPendingWhatIsThere() {
    run("XACK s g 1-0 2-0");
    releases(0, "FAIL IDS 1 1-0");
    releases(1, "FAIL FORCE IDS 2 1-0 9-0");
    isReleased("1-0", 0);
    releases(1, "SILENT RETRYCOUNT 2 IDS 1 2-0 FORCE");
    isReleased("2-0", 2);
  }

  @Test
  void othersMayClaimAtOnce() {
    releases(3, "FATAL IDS 3 1-0 2-0 3-0");
    assertThat(run("XREADGROUP GROUP g one STREAMS s 0")).endsWith("$1\r\ns\r\n*0\r\n");
    assertThat(run("XREADGROUP GROUP g two CLAIM 99999 COUNT 1 STREAMS s >"))
        .contains("1-0")
        .endsWith(":" + MOST + "\r\n");
    assertThat(run("XCLAIM s g two 99999 2-0")).contains("2-0");
    assertThat(run("XAUTOCLAIM s g two 99999 -")).contains("3-0");
    shadow.verify();
    for (String again : new String[] {"XREADGROUP GROUP g two STREAMS s 0", "XPENDING s g - + 9"}) {
      assertThat(run(again)).contains("1-0", "2-0", "3-0").doesNotContain(":-9");
    }
    assertThat(run("XPENDING s g - + 9 two")).startsWith("*3\r\n").endsWith(":" + MOST + "\r\n");
  }

  @Test
  void whoWaitsForClaimsIsServed() {
    TestClient waiting = tester.connect();
    assertThat(waiting.raw("XREADGROUP GROUP g two CLAIM 99999 BLOCK 0 STREAMS s >".split(" ")))
        .isEmpty();
    releases(1, "FAIL IDS 1 2-0");
    assertThat(waiting.takeText()).contains("2-0").endsWith(":1\r\n");
    shadow.verify();
  }

  @Test
  void whatIsDeletedIsNoLongerPending() {
    run("XDEL s 2-0");
    releases(1, "FAIL IDS 1 2-0");
    assertThat(run("XPENDING s g")).startsWith("*4\r\n:2\r\n");
    releases(0, "FAIL FORCE IDS 1 2-0");
  }

  @Test
  void wrongWordsAreRefused() {
    run("SET string x");
    String[][] wrong = {
      {"none g BAD IDS 1 1-0", "NOGROUP No such key 'none' or consumer group 'g'"},
      {"s x FAIL IDS 1 1-0", "NOGROUP No such key 's' or consumer group 'x'"},
      {
        "string g FAIL IDS 1 1-0",
        "WRONGTYPE Operation against a key holding the wrong kind of value"
      },
      {"s g BAD IDS 1 1-0", "ERR mode must be SILENT, FAIL, or FATAL"},
      {"s g FAIL IDS 0 1-0", "ERR numids must be a positive integer"},
      {"s g FAIL IDS 2 1-0", "ERR number of IDs doesn't match numids"},
      {"s g FAIL IDS 1 1-0 2-0", "ERR Unrecognized XNACK option '2-0'"},
      {"s g FAIL IDS 1 x", "ERR Invalid stream ID specified as stream command argument"},
      {"s g FAIL IDS 1 1-0 RETRYCOUNT -1", "ERR Invalid RETRYCOUNT value, must be >= 0"},
      {"s g FAIL IDS 1 1-0 RETRYCOUNT x", "ERR value is not an integer or out of range"},
      {"s g FAIL FORCE FORCE FORCE", "ERR syntax error, expected IDS keyword"},
    };
    for (String[] each : wrong) {
      assertThat(run("XNACK " + each[0])).as(each[0]).isEqualTo("-" + each[1] + "\r\n");
    }
    shadow.verify();
  }
}
