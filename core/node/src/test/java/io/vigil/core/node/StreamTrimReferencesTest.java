package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** KEEPREF, DELREF and ACKED of XADD and XTRIM; the answers are those of Redis 8.8. */
class StreamTrimReferencesTest {
  private static final Pattern ENTRY = Pattern.compile("\\$3\r\n(\\d)-1\r\n");

  private final CommandTester tester = Shadow.original();
  private final Shadow shadow = Shadow.of(tester);

  /** Entries 1-1 to 8-1 in nodes of three, all of them pending in a group. */
  @BeforeEach
  void fill() {
    tester.configure("stream-node-max-entries", "3");
    for (int i = 1; i <= 8; i++) {
      run("XADD s " + i + "-1 f v");
    }
    run("XGROUP CREATE s g 0");
    run("XREADGROUP GROUP g me STREAMS s >");
  }

  private String run(String words) {
    return tester.text(words.split(" "));
  }

  private void trims(String options, int removed) {
    assertThat(run("XTRIM s " + options)).as(options).isEqualTo(":" + removed + "\r\n");
    shadow.verify();
  }

  private static String ids(String reply) {
    List<String> ids = new ArrayList<>();
    Matcher matcher = ENTRY.matcher(reply);
    while (matcher.find()) {
      ids.add(matcher.group(1));
    }
    return String.join(" ", ids);
  }

  private void left(String entries, String pending) {
    assertThat(ids(run("XRANGE s - +"))).as("entries").isEqualTo(entries);
    assertThat(ids(run("XPENDING s g - + 10"))).as("pending").isEqualTo(pending);
  }

  @Test
  void referencesStayUnlessAskedFor() {
    trims("KEEPREF MAXLEN 7", 1);
    trims("MAXLEN ~ 3 KEEPREF", 2);
    left("4 5 6 7 8", "1 2 3 4 5 6 7 8");
    trims("MINID 6 DELREF", 2);
    left("6 7 8", "1 2 3 6 7 8");
  }

  /** Only what the trim removes is forgotten, not what had been removed before. */
  @Test
  void wholeNodesAreNotEnoughForReferences() {
    run("XDEL s 2-1");
    trims("DELREF MAXLEN ~ 3 LIMIT 2", 2);
    trims("DELREF MAXLEN ~ 3", 2);
    left("6 7 8", "2 6 7 8");
  }

  @Test
  void whatIsNotAcknowledgedStays() {
    trims("ACKED MAXLEN 2", 0);
    run("XACK s g 1-1 3-1 4-1 5-1 6-1");
    trims("ACKED MINID ~ 5", 3);
    left("2 5 6 7 8", "2 7 8");
    trims("ACKED MAXLEN 0", 2);
    left("2 7 8", "2 7 8");
    assertThat(run("XINFO GROUPS s")).endsWith("$3\r\nlag\r\n:0\r\n");
  }

  @Test
  void whatIsNotReadStays() {
    run("XGROUP CREATE s late 3-1");
    run("XACK s g 1-1 2-1 3-1 4-1 5-1");
    trims("ACKED MAXLEN 0", 3);
    left("4 5 6 7 8", "6 7 8");
  }

  /** Even where entries that must stay keep it from what was asked for. */
  @Test
  void aTrimEndsInTheNodeThatItReaches() {
    run("XACK s g 3-1 4-1 5-1 6-1");
    trims("ACKED MAXLEN 6", 1);
    left("1 2 4 5 6 7 8", "1 2 7 8");
    trims("ACKED MAXLEN 5", 2);
    left("1 2 6 7 8", "1 2 7 8");
  }

  @Test
  void addingTrimsToo() {
    run("XACK s g 1-1 3-1");
    assertThat(run("XADD s ACKED MAXLEN 1 9-1 f v")).isEqualTo("$3\r\n9-1\r\n");
    shadow.verify();
    left("2 4 5 6 7 8 9", "2 4 5 6 7 8");
    run("XADD s MAXLEN = 2 DELREF 9-2 f v");
    shadow.verify();
    left("9", "");
    assertThat(run("XADD new ACKED NOMKSTREAM 1-1 f v")).isEqualTo("$-1\r\n");
    run("XADD new ACKED MAXLEN 0 1-1 f v");
    assertThat(run("XLEN new")).isEqualTo(":0\r\n");
    shadow.verify();
  }

  /** Replicas trim the new entry only if they trim all before it. */
  @Test
  void theNewEntryStaysBehindOneThatMustStay() {
    run("XACK s g 1-1 2-1 4-1 5-1 6-1 7-1 8-1");
    run("XGROUP SETID s g +");
    run("XADD s ACKED MAXLEN 0 9-1 f v");
    shadow.verify();
    left("3 9", "3");
    run("XACK s g 3-1");
    run("XADD s ACKED MAXLEN 0 9-2 f v");
    shadow.verify();
    left("", "");
  }

  @Test
  void manyAreToldInPortions() {
    for (int i = 10; i < 5010; i++) {
      run("XADD s " + i + "-1 f v");
    }
    run("XGROUP SETID s g $");
    trims("ACKED MAXLEN 0", 5000);
    left("1 2 3 4 5 6 7 8", "1 2 3 4 5 6 7 8");
  }

  /** Each one looked at takes some bytes of the heap for its ID. */
  @Test
  void entriesThatAreNotReadAreNotLookedAt() {
    run("XACK s g 1-1 2-1 3-1 4-1 5-1 6-1 7-1 8-1");
    for (int i = 10; i < 5010; i++) {
      run("XADD s " + i + "-1 f v");
    }
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      least = Math.min(least, HeapUse.bytesOf(() -> run("XADD s ACKED MAXLEN 10 * f v")));
    }
    assertThat(least).isLessThan(80_000);
    assertThat(run("XLEN s")).isEqualTo(":5005\r\n");
  }

  @Test
  void wrongWordsAreRefused() {
    String syntax = "-ERR syntax error\r\n";
    assertThat(run("XTRIM s ACKED DELREF MAXLEN x")).isEqualTo(syntax);
    assertThat(run("XTRIM s MAXLEN 1 ACKED ACKED")).isEqualTo(syntax);
    assertThat(run("XTRIM s MAXLEN ACKED")).startsWith("-ERR value is not an integer");
    assertThat(run("XTRIM s ACKED LIMIT 0")).contains("must be called with a trimming strategy");
    assertThat(run("XTRIM s ACKED MAXLEN 1 LIMIT 1")).contains("without the special ~ option");
    // In XADD the second one is where the ID should be.
    assertThat(run("XADD s KEEPREF ACKED 9-1 f v")).startsWith("-ERR Invalid stream ID");
    assertThat(run("XADD s ACKED 9-1 f")).startsWith("-ERR wrong number of arguments");
    run("SET text v");
    assertThat(run("XTRIM text ACKED MAXLEN 1")).startsWith("-WRONGTYPE ");
    assertThat(run("XTRIM none ACKED MAXLEN 1")).isEqualTo(":0\r\n");
    left("1 2 3 4 5 6 7 8", "1 2 3 4 5 6 7 8");
  }
}
