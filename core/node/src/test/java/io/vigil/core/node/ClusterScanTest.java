package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * CLUSTERSCAN; its errors and the way of its cursors were taken from Valkey 9.1. This node has the
 * slots up to 9999; the keys b and c are of the slots 3300 and 7365.
 */
class ClusterScanTest {
  private final CommandTester tester = ClusterModeTest.tester("0-9999");

  private String run(String line) {
    return tester.text(line.split(" "));
  }

  /** A cursor and keys. */
  private record Step(String cursor, List<String> keys) {
    /** The slot whose beginning the cursor is, or -1. */
    String slot(CommandTester tester) {
      return cursor.startsWith("0-") && cursor.endsWith("-0")
          ? tester.text("CLUSTER", "KEYSLOT", cursor).strip()
          : "none";
    }
  }

  private Step scan(String words) {
    Reply reply = tester.run(("CLUSTERSCAN " + words).split(" "));
    assertThat(reply).as(words).isInstanceOf(Reply.Array.class);
    List<Reply> parts = ((Reply.Array) reply).elements();
    return new Step(
        ((Reply.Bulk) parts.get(0)).text(),
        ((Reply.Array) parts.get(1))
            .elements().stream().map(key -> ((Reply.Bulk) key).text()).toList());
  }

  private void fill(String tag, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(run("SET {" + tag + "}" + i + " 1")).isEqualTo("+OK\r\n");
    }
  }

  @Test
  void aWalkBeginsWhereItsFirstCursorBelongs() {
    assertThat(run("CLUSTERSCAN 0")).isEqualTo("-MOVED 13907 10.0.0.2:7000\r\n");
    run("CLUSTER SETSLOT 13907 NODE " + "a".repeat(40));
    assertThat(scan("0").slot(tester)).isEqualTo(":0");
    assertThat(scan("0 SLOT 77").slot(tester)).isEqualTo(":77");
    assertThat(scan("0 MATCH {b}*").slot(tester)).isEqualTo(":3300");
    assertThat(scan("0 MATCH {b}* SLOT 77")).isEqualTo(new Step("0", List.of()));
  }

  @Test
  void aWalkShowsEveryKeyAndThenLeadsToTheNextNode() {
    Set<String> all = new HashSet<>();
    for (int i = 0; i < 1000; i++) {
      if (run("SET key:" + i + " 1").startsWith("+")) {
        all.add("key:" + i);
      }
    }
    fill("b", 100);
    for (int i = 0; i < 100; i++) {
      all.add("{b}" + i);
    }
    List<String> seen = new ArrayList<>();
    Step step = scan("0-{AKOB}-0 COUNT 7");
    while (!step.slot(tester).equals(":10000")) {
      seen.addAll(step.keys);
      step = scan(step.cursor + " COUNT 7");
    }
    seen.addAll(step.keys);
    assertThat(seen).containsExactlyInAnyOrderElementsOf(all);
    assertThat(run("CLUSTERSCAN " + step.cursor)).isEqualTo("-MOVED 10000 10.0.0.2:7000\r\n");
  }

  @Test
  void thePlaceWithinASlotIsThatOfOneNode() {
    fill("b", 1000);
    Step first = scan("0-{b}-0 COUNT 10 SLOT 3300");
    Step second = scan(first.cursor + " COUNT 10 SLOT 3300");
    assertThat(first.keys).hasSizeBetween(10, 60).doesNotContainAnyElementsOf(second.keys);
    String elsewhere = "other" + first.cursor.substring(first.cursor.indexOf('-'));
    assertThat(scan(elsewhere + " COUNT 10 SLOT 3300")).isEqualTo(first);
    assertThat(scan("0-{b}-0 COUNT 100000 SLOT 3300").keys).hasSize(1000);
  }

  @Test
  void optionsChooseKeys() {
    run("SET b 1");
    run("RPUSH {b}list 1");
    run("SET c 1");
    run("SET {c}short 1 PX 5");
    tester.world().advanceMs(10);
    assertThat(scan("0-{b}-0 SLOT 3300").keys).containsExactlyInAnyOrder("b", "{b}list");
    assertThat(scan("0-{b}-0").keys).containsExactlyInAnyOrder("b", "{b}list", "c");
    assertThat(scan("0-{b}-0 TYPE List").keys).containsExactly("{b}list");
    assertThat(scan("0-{b}-0 MATCH *list").keys).containsExactly("{b}list");
    assertThat(scan("0-{b}-0 MATCH {b}*")).isEqualTo(new Step("0", List.of("{b}list")));
    assertThat(scan("0-{b}-0 MATCH c").slot(tester)).isEqualTo(":7365");
    assertThat(scan("0-{c}-0 MATCH b")).isEqualTo(new Step("0", List.of()));
    assertThat(scan("0-{c}-0 MATCH {[bc]}*").keys).isEmpty();
    assertThat(scan("0-{b}-0 MATCH {}*").slot(tester)).isEqualTo(":10000");
  }

  @Test
  void errorsAreThoseOfValkey() {
    String[][] cases = {
      {"0-{b}", "Invalid cursor"},
      {"0-{b}-x", "Invalid cursor"},
      {"0-{b}--7", "Invalid cursor"},
      {"0-{b}-7-7", "Invalid cursor"},
      {"0-{b}-18446744073709551616", "Invalid cursor"},
      {"{b} SLOT x", "Invalid or out of range slot"},
      {"{b} FOO", "syntax error"},
      {"0-{b}-0 MATCH", "syntax error"},
      {"0-{b}-0 COUNT 0", "syntax error"},
      {"0-{b}-0 COUNT x", "value is not an integer or out of range"},
      {"0-{b}-0 SLOT 16384", "Invalid or out of range slot"},
      {"0-{b}-0 SLOT 5", "Cursor slot mismatch with SLOT argument"},
      {"0-{b}-0 SLOT 5 SLOT 5", "SLOT option can only be specified once"},
      {"0-{b}-0 TYPE nosuch", "unknown type name 'nosuch'"},
    };
    for (String[] words : cases) {
      assertThat(run("CLUSTERSCAN " + words[0]))
          .as(words[0])
          .isEqualTo("-ERR " + words[1] + "\r\n");
    }
    assertThat(new CommandTester().text("CLUSTERSCAN", "0"))
        .isEqualTo("-ERR This instance has cluster support disabled\r\n");
  }
}
