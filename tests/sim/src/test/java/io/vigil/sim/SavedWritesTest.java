package io.vigil.sim;

import static io.vigil.sim.TwoSites.EAST;
import static io.vigil.sim.TwoSites.WEST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays what two shards' old site has saved after a forced switch. */
@Tag("extended")
class SavedWritesTest {
  private static final String LINE =
      ShardedGroups.SPLIT_MSET + "\nvigil-shards " + TwoSites.addresses(0, 2);

  private final Scenario scenario = new Scenario(1);
  private final TwoSites first;
  private final SimMachine old;
  private final SimMachine promoted;
  private TwoSites second;

  SavedWritesTest() {
    scenario.synchronizesClocks = true;
    first = TwoSites.start(scenario, 0, 1, 1, LINE);
    first.awaitSettled();
    old = first.in(EAST).getFirst();
    promoted = first.in(WEST).getFirst();
  }

  private void spreadAndCut() {
    second = TwoSites.start(scenario, 1, 1, 1, LINE);
    scenario.await("half of the slots", 60_000, () -> old.info("vigil_shard_slots").equals("8192"));
    scenario.run(2_000);
    cut();
  }

  private void cut() {
    Scenario.ways(
            List.of(old, second.nodes().getFirst()), List.of(promoted, second.nodes().getLast()))
        .forEach(scenario.network::cut);
  }

  private String call(SimMachine node, String... commands) {
    return new RawClient(scenario, node).send(commands).read(1_000);
  }

  private static String[] forKeys(int count, String command) {
    return IntStream.range(0, count).mapToObj(i -> command + " key" + i).toArray(String[]::new);
  }

  /** Returns the files' content. */
  private String forceAndReplay() {
    scenario.run(3_000);
    first.switchTo(WEST, true);
    scenario.network.heal();
    StringBuilder all = new StringBuilder();
    for (TwoSites shard : List.of(first, second)) {
      shard.awaitSettled();
      SimMachine node = shard.in(EAST).getFirst();
      String file = node.info("vigil_kept_tail");
      all.append(file.isEmpty() ? "" : new String(node.disk().contentOf(file), ISO_8859_1));
    }
    assertThat(new RawClient(scenario, promoted).write(all.toString()).read(3_000))
        .doesNotContain(" -");
    return all.toString().replaceAll("[*$]\\d+\r\n", "").replace("\r\n", " ");
  }

  @Test
  void everyWriteReturnsOnceAndTransactionsStayWhole() {
    spreadAndCut();
    for (SimMachine entry : List.of(old, second.nodes().getFirst())) {
      call(entry, forKeys(50, "INCR"));
      call(
          entry,
          "MSET a 1 b 2 c 3 d 4",
          "DEL c d",
          "MULTI",
          "INCR {t}1",
          "INCR {t}2",
          "EXEC",
          "HSET h f 1",
          "HEXPIRE h 900 FIELDS 1 f",
          "SELECT 1",
          "MULTI",
          "INCR x",
          "INCR y",
          "EXEC");
    }
    assertThat(forceAndReplay())
        .contains("MULTI INCR {t}1 INCR {t}2 EXEC", "MULTI INCR x INCR y EXEC");
    assertThat(call(promoted, forKeys(50, "GET"))).isEqualTo("$1 2 ".repeat(50).strip());
    assertThat(
            call(
                promoted,
                "EXISTS a b c d",
                "GET {t}2",
                "HPERSIST h FIELDS 1 f",
                "SELECT 1",
                "GET y"))
        .isEqualTo(":2 $1 2 *1 :1 +OK $1 2");
  }

  @Test
  void oneShardsFlushDoesNotUndoAnothersReplay() {
    spreadAndCut();
    call(old, "MSET a 1 b 2", "FLUSHALL");
    call(old, forKeys(50, "INCR"));
    forceAndReplay();
    assertThat(promoted.call("DBSIZE")).isEqualTo("50");
  }

  @Test
  void theCleanupAfterAMoveIsNotReplayed() {
    call(old, forKeys(2_000, "INCR"));
    scenario.await("all keys", 20_000, () -> promoted.node().keyspace().size() == 2_000);
    second = TwoSites.start(scenario, 1, 1, 1, LINE);
    scenario.await(
        "a copied key", 60_000, () -> second.nodes().getFirst().node().keyspace().size() > 0);
    first.cutLink();
    scenario.await("the first deletion", 60_000, () -> old.node().keyspace().size() < 2_000);
    cut();
    scenario.run(1_000);
    assertThat(promoted.node().keyspace().size()).isGreaterThan(old.node().keyspace().size());
    forceAndReplay();
    assertThat(promoted.call("DBSIZE")).isEqualTo("2000");
  }
}
