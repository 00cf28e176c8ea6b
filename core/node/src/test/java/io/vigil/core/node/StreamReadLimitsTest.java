package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** MAXCOUNT and MAXSIZE of XREAD and XREADGROUP, as clients expect them of Redis 8.10. */
class StreamReadLimitsTest {
  private static final int ENTRIES = 50;

  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  @BeforeEach
  void fill() {
    for (String stream : List.of("a", "b", "c")) {
      for (int i = 1; i <= ENTRIES; i++) {
        tester.run("XADD", stream, i + "-0", "field", "v".repeat(20));
      }
      tester.run("XGROUP", "CREATE", stream, "g", "0");
    }
  }

  /** How many entries of each stream the answer has. */
  private List<Integer> read(String words) {
    Reply reply = tester.run(words.split(" "));
    return ((Reply.Array) reply)
        .elements().stream()
            .map(stream -> ((Reply.Array) stream).elements().get(1))
            .map(entries -> ((Reply.Array) entries).elements().size())
            .toList();
  }

  private void refuses(String error, String words) {
    assertThat(tester.text(words.split(" "))).isEqualTo("-ERR " + error + "\r\n");
  }

  @Test
  void entriesOfAllStreamsCountTogether() {
    assertThat(read("XREAD MAXCOUNT 80 STREAMS a b c 0 0 0")).containsExactly(50, 30);
    assertThat(read("XREAD COUNT 20 MAXCOUNT 45 STREAMS a b c 0 0 0")).containsExactly(20, 20, 5);
    assertThat(read("XREAD MAXCOUNT 50 STREAMS a b c 0 0 0")).containsExactly(50);
    assertThat(read("XREADGROUP GROUP g me COUNT 20 MAXCOUNT 30 STREAMS a b c > > >"))
        .containsExactly(20, 10);
    assertThat(read("XREADGROUP GROUP g me MAXCOUNT 25 STREAMS a b c 0 0 0"))
        .containsExactly(20, 5);
    assertThat(tester.text("XPENDING", "b", "g")).startsWith("*4\r\n:10\r\n");
    assertThat(tester.text("XPENDING", "c", "g")).startsWith("*4\r\n:0\r\n");
    shadow.verify();
  }

  @Test
  void aReplyThatIsLongEnoughGetsNoFurtherEntry() {
    int ofOne = tester.text("XREAD", "MAXSIZE", "1", "STREAMS", "a", "b", "0", "0").length();
    assertThat(read("XREAD MAXSIZE 1 STREAMS a b 0 0")).containsExactly(1);
    String text = tester.text("XREAD", "MAXSIZE", "1000", "STREAMS", "a", "b", "c", "0", "0", "0");
    assertThat(text.length()).isBetween(1000, 1000 + ofOne);
    assertThat(read("XREAD MAXSIZE 1000000 STREAMS a b 0 0")).containsExactly(50, 50);
    assertThat(read("XREAD MAXSIZE 1000000 MAXCOUNT 5 STREAMS a b 0 0")).containsExactly(5);
    assertThat(read("XREADGROUP GROUP g me MAXSIZE 500 STREAMS a b > >")).hasSize(1);
    shadow.verify();
  }

  @Test
  void whatWasAnsweredBeforeDoesNotCount() {
    List<Integer> alone = read("XREAD MAXSIZE 1000 STREAMS a 0");
    tester.run("MULTI");
    tester.run("XRANGE", "a", "-", "+");
    tester.run("XREAD", "MAXSIZE", "1000", "STREAMS", "a", "0");
    Reply second = ((Reply.Array) tester.run("EXEC")).elements().get(1);
    Reply stream = ((Reply.Array) second).elements().getFirst();
    Reply entries = ((Reply.Array) stream).elements().get(1);
    assertThat(((Reply.Array) entries).elements()).hasSize(alone.getFirst());
  }

  @Test
  void limitsMustMakeSense() {
    refuses("MAXCOUNT must be a positive integer", "XREAD MAXCOUNT 0 STREAMS a 0");
    refuses("MAXSIZE must be a positive integer", "XREAD MAXSIZE -5 STREAMS a 0");
    refuses("value is not an integer or out of range", "XREAD MAXCOUNT x STREAMS a 0");
    refuses(
        "MAXCOUNT must be greater than or equal to COUNT",
        "XREAD MAXCOUNT 10 COUNT 50 STREAMS a 0");
  }
}
