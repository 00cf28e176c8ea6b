package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** COUNT holds for a hashtable or skiplist, however few its elements are. */
class SmallScanTest {
  private final CommandTester tester = Shadow.original();
  private final List<String> seen = new ArrayList<>();

  private List<String> fill(String command, String prefix, int count) {
    List<String> names = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    names.forEach(name -> tester.run(command.replace("@", name).split(" ")));
    return names;
  }

  private String step(String command, String cursor) {
    List<Reply> reply =
        tester.run(command.charAt(0) + "SCAN", "k", cursor, "COUNT", "10").elements();
    reply.get(1).elements().stream()
        .map(Reply::asText)
        .filter(text -> !text.equals("1"))
        .forEach(seen::add);
    return reply.getFirst().asText();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HSET k @ 1", "SADD k @", "ZADD k 1 @"})
  void pagesHaveEachElementOnce(String command) {
    List<String> names = fill(command, "x".repeat(70), 50);
    String cursor = "0";
    for (int page = 1; page <= 5; page++) {
      cursor = step(command, cursor);
      assertThat(seen).hasSize(10 * page);
    }
    assertThat(cursor).isEqualTo("0");
    assertThat(seen).containsExactlyInAnyOrderElementsOf(names);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HSET k @ 1", "SADD k @", "ZADD k 1 @"})
  void aCursorOutlastsGrowthIntoATable(String command) {
    List<String> names = fill(command, "x".repeat(70), 50);
    String cursor = step(command, step(command, "0"));
    fill(command, "more", 600);
    while (!cursor.equals("0")) {
      cursor = step(command, cursor);
    }
    assertThat(seen).containsAll(names).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HSET k @ 1", "ZADD k 1 @"})
  void aListpackComesWhole(String command) {
    List<String> names = fill(command, "x", 50);
    assertThat(step(command, "0")).isEqualTo("0");
    assertThat(seen).containsExactlyInAnyOrderElementsOf(names);
  }
}
