package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cursors through the router, and on a node that orders the elements differently. */
@Tag("extended")
class ShardScanTest extends ShardFixture {
  private final List<String> names = IntStream.range(0, 1000).mapToObj(i -> "n" + i).toList();
  private final List<String> seen = new ArrayList<>();
  private SimClient client;

  @Test
  void aCallerThatDeletesInBatchesSeesEachElementOnce() {
    start(2);
    for (Entry entry : List.of(Entry.SECOND_REPLICA, Entry.PROXY)) {
      client = at(entry).connect();
      run("SADD B " + String.join(" ", names));
      deleteAll("SSCAN B", "SREM B");
      run("MSET " + String.join(" 1 ", names) + " 1");
      deleteAll("SCAN", "DEL");
    }
  }

  @Test
  void aCursorFromAnotherShardOrEpochStartsOver() {
    start(2);
    client = proxy(0).connect();
    run("SADD B " + String.join(" ", names));
    String cursor = step("SSCAN B", "0", 500);
    removeSecondShard();
    assertStartsOver(cursor);

    cursor = step("SSCAN B", "0", 500);
    groups.primary(0).kill();
    long epoch = groups.awaitPrimary(0).node().mode().groupEpoch();
    assertStartsOver(cursor);

    long halfwayIn060 = (epoch + 1) << 48 | 1L << 47;
    assertStartsOver(Long.toString(halfwayIn060));
  }

  private void assertStartsOver(String cursor) {
    seen.clear();
    assertThat(step("SSCAN B", cursor, 2000)).isEqualTo("0");
    assertThat(seen.size()).isEqualTo(names.size());
  }

  private void deleteAll(String scan, String delete) {
    seen.clear();
    String cursor = "0";
    int deleted = 0;
    do {
      cursor = step(scan, cursor, 37);
      int end = cursor.equals("0") ? seen.size() : Math.max(deleted, seen.size() - 10);
      run(delete + " none " + String.join(" ", seen.subList(deleted, end)));
      deleted = end;
    } while (!cursor.equals("0"));
    assertThat(seen).hasSameSizeAs(names).doesNotHaveDuplicates();
  }

  private String step(String scan, String cursor, int count) {
    List<Reply> page = run(scan + " " + cursor + " COUNT " + count).elements();
    page.getLast().elements().forEach(name -> seen.add(name.asText()));
    return page.getFirst().asText();
  }

  private Reply run(String command) {
    return client.send(fill(command).split(" ")).read();
  }
}
