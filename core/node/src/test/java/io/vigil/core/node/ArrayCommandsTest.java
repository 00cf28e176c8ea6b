package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What transcripts cannot show of the commands of arrays: events, great indices, regular
 * expressions. Answers are those of redis-server 8.8.0.
 */
class ArrayCommandsTest {
  private static final String GREATEST = "18446744073709551614";
  private static final String INVALID = "-ERR invalid regular expression: ";

  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  /** A reply without the lengths in it. */
  private void answers(String line, String expected) {
    String reply = tester.text(line.split(" ")).replace("\r\n", " ").strip();
    assertThat(reply.replaceAll("[*$%]\\d+ ", "")).as(line).isEqualTo(expected);
  }

  @Test
  void greatIndicesAreNumbersWithoutASign() {
    answers("ARSET a " + GREATEST + " x", ":1");
    answers("ARSET a " + GREATEST + " x y", "-ERR array index overflow");
    answers("ARLEN a", "18446744073709551615");
    answers("ARSEEK a " + GREATEST, ":1");
    answers("ARINSERT a y z", "-ERR insert index overflow");
    tester.run("HELLO", "3");
    answers("ARINSERT a y", "(" + GREATEST);
    answers("ARNEXT a", "_");
    answers("ARINSERT a z", "-ERR insert index overflow");
    answers("ARSCAN a 5 " + GREATEST, "(" + GREATEST + " y");
    answers("ARGETRANGE a 0 " + GREATEST, "-ERR range exceeds maximum of 1000000 items");
    shadow.verify();
  }

  @Test
  void anotherTypeIsRefusedBehindWrongWords() {
    tester.run("SET", "s", "1");
    for (String line :
        new String[] {
          "ARSET s 0 1",
          "ARGET s x",
          "ARMGET s x",
          "ARDEL s 0",
          "ARDELRANGE s 0 1",
          "ARLEN s",
          "ARCOUNT s",
          "ARGETRANGE s 0 9999999",
          "ARINSERT s 1",
          "ARNEXT s",
          "ARSEEK s 0",
          "ARRING s 1 1",
          "ARLASTITEMS s 1",
          "ARSCAN s 0 1",
          "ARGREP s - + EXACT x",
          "AROP s 0 1 SUM",
          "ARINFO s",
          "ARMSET s 0 1"
        }) {
      answers(line, "-WRONGTYPE Operation against a key holding the wrong kind of value");
    }
    answers("ARSET s x 1", "-ERR invalid array index");
    answers("ARRING s 0 1", "-ERR size must be positive");
    answers("ARLASTITEMS s 0", "*0");
    answers("ARGREP s - + RE (", INVALID + "Missing ')'");
  }

  @Test
  void theyHaveACategoryOfTheirOwn() {
    assertThat(tester.text("ACL", "CAT")).contains("$5\r\narray\r\n");
    assertThat(tester.text("ACL", "CAT", "array")).startsWith("*18\r\n");
    assertThat(tester.text("ACL", "CAT", "nosuch")).startsWith("-ERR Unknown category 'nosuch'");
  }

  @Test
  void eventsTellOfChanges() {
    tester.notifyEvents("Eag");
    TestClient listener = tester.connect();
    listener.send("PSUBSCRIBE", "*");
    listener.takeText();
    tester.run("ARSET", "a", "0", "x");
    tester.run("ARDEL", "a", "7");
    tester.run("ARSEEK", "none", "7");
    tester.run("ARSEEK", "a", "7");
    tester.run("ARRING", "a", "2", "y");
    tester.run("ARDELRANGE", "a", "0", "5");
    String events = listener.takeText().replaceAll("(?s)\\*4.*?__:(\\w+)\r\n\\$1\r\na\r\n", "$1 ");
    assertThat(events).isEqualTo("arset arseek arring ardelrange del ");
    shadow.verify();
  }

  /** A Redis 7.0 would drop a transaction with a command that it does not know. */
  @Test
  void inATransactionTheyTravelInAScript() {
    TestClient replica = tester.follower();
    tester.run("MULTI");
    tester.run("SET", "s", "1");
    tester.run("ARSET", "a", "0", "x");
    assertThat(tester.run("EXEC")).isInstanceOf(Reply.Array.class);
    replica.pump();
    assertThat(replica.takeText())
        .endsWith(
            TestClient.encode("SET", "s", "1")
                + TestClient.encode(
                    "EVAL", "redis.pcall(unpack(ARGV))", "1", "a", "ARSET", "a", "0", "x")
                + TestClient.encode("EXEC"));
    tester.run("ARSET", "a", "1", "y");
    replica.pump();
    assertThat(replica.takeText()).isEqualTo(TestClient.encode("ARSET", "a", "1", "y"));
    tester.run("EVAL", "return redis.call('arinsert', KEYS[1], 'z')", "1", "a");
    shadow.verify();
  }

  @Test
  void numbersAreComputedWithSixtyFourBitsOfMantissa() {
    tester.run("ARSET", "a", "0", "0.1", "0.2", "text", " 1");
    answers("AROP a 0 9 SUM", "0.3");
    tester.run("ARSET", "a", "0", "9223372036854775807", "1", "-0", "");
    answers("AROP a 0 9 SUM", "9.2233720368547758e+18");
    answers("AROP a 0 9 XOR", ":9223372036854775806");
    answers("AROP a 2 9 MIN", "-0");
    tester.run("ARSET", "a", "0", "-inf", "inf", "1e400", "9223372036854775807.5");
    answers("AROP a 0 9 SUM", "nan");
    answers("AROP a 1 2 MIN", "1e+400");
    answers("AROP a 0 9 AND", "$-1");
    // Kept as a double, and so not as exact as its text.
    tester.run("ARSET", "a", "0", "3.141592653589793");
    answers("AROP a 0 0 MAX", "3.1415926535897931");
  }

  private void finds(String pattern, String expected) {
    String reply = tester.text("ARGREP", "a", "-", "+", "RE", pattern);
    String found =
        reply.startsWith("-") ? reply.strip() : reply.replaceAll("\\*\\d+\r\n|[:\r]", "").strip();
    assertThat(found.replace('\n', ' ')).as(pattern).isEqualTo(expected);
  }

  @Test
  void regularExpressionsAreThoseOfTre() {
    tester.run(
        "ARSET", "a", "0", "a", "aab", "A1", "", "foo bar", "x{2}", "\\", "]", "\u00c3\u00a9");
    finds("^a+b?$", "0 1");
    finds("a{2}", "1");
    finds("(a|x)(b|\\{)", "1 5");
    finds("(?i)^a", "0 1 2");
    finds("(?i:A)b", "1");
    finds("\\bbar\\b", "4");
    finds("\\<b", "4");
    finds("^\\W+$", "6 7 8");
    finds("[[:upper:]]\\d", "2");
    finds("[]]", "7");
    finds("[^]]$", "0 1 2 4 5 6 8");
    finds("^..$", "2 8");
    finds("\\x41|\\Q{2}\\E", "2 5");
    finds("*", "0 1 2 3 4 5 6 7 8");
    finds("(((a*)*)*){255}$", "0 1 2 3 4 5 6 7 8");
    finds("(a", INVALID + "Missing ')'");
    finds("[a", INVALID + "Missing ']'");
    finds("a{2", INVALID + "Missing '}'");
    finds("a{2,1}", INVALID + "Invalid contents of {}");
    finds("a{256}", INVALID + "Maximum repetition in {} larger than 255");
    finds("a**", INVALID + "Invalid use of repetition operators");
    finds("[b-a]", INVALID + "Invalid character range");
    finds("[[:x:]]", INVALID + "Unknown character class name");
    finds("[[.a.]]", INVALID + "Unknown collating element");
    finds("\\", INVALID + "Trailing backslash");
    finds("(?=a)", INVALID + "Invalid regexp");
    finds("\\1", INVALID + "Invalid back reference");
    finds("(a)\\1", "-ERR regular expression backreferences are not supported");
    finds("", "-ERR regular expression is empty");
    finds("((a{255}){255}){255}", INVALID + "Out of memory");
    finds("(".repeat(100_000), INVALID + "Out of memory");
  }

  /** What takes ages where ways are tried one after the other. */
  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void noExpressionTakesLong() {
    tester.run("ARSET", "a", "0", "a".repeat(20_000), "x".repeat(20_000));
    finds("(a*)*(a|aa)+b", "");
    finds("(x+x+)+y", "");
  }

  @Test
  void itsPartsAreDescribed() {
    tester.run("HELLO", "3");
    answers("ARINFO none", "-ERR no such key");
    tester.run("ARSET", "a", "0", "x".repeat(5000), "y", "z");
    assertThat(tester.text("ARINFO", "a"))
        .startsWith("%7\r\n$5\r\ncount\r\n:3\r\n$3\r\nlen\r\n:3\r\n");
    answers(
        "ARINFO a FULL",
        "count :3 len :3 next-insert-index :0 slices :2 directory-size :2 super-dir-entries :0"
            + " slice-size :4096 dense-slices :0 sparse-slices :2 avg-dense-size ,0"
            + " avg-dense-fill ,0 avg-sparse-size ,1.5");
  }
}
