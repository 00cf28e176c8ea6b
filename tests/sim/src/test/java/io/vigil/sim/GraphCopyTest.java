package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.search.index.Catalog;
import io.vigil.core.search.index.GraphCopy;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A chain of replicas that have built their own HNSW graphs, as those of a Redis do. */
@Tag("extended")
@Planted("INDEX_ORDER_NOT_SENT")
final class GraphCopyTest {
  private static final int KEYS = 3000;

  private final Scenario scenario = new Scenario(1);
  private final Rng rng = scenario.rng("vectors");
  private final SimMachine primary = scenario.server("10.0.0.1", "repl-diskless-sync-delay 0");
  private final SimMachine replica =
      scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379", "appendonly yes");
  private final SimMachine last = scenario.server("10.0.0.3", "replicaof 10.0.0.2 6379");

  private void buildApart() {
    scenario.await("the chain", 30_000, () -> last.info("master_link_status").equals("up"));
    try (SimClient client = primary.connect()) {
      IntStream.range(0, KEYS).forEach(key -> client.send("HSET", "k" + key, "v", vector()));
      IntStream.range(0, KEYS).forEach(_ -> client.read());
    }
    primary.require(
        "FT.CREATE i SCHEMA v VECTOR HNSW 10 TYPE INT8 DIM 6 DISTANCE_METRIC L2 M 3 EF_CONSTRUCTION 6"
            .split(" "));
    scenario.await("a copy", 30_000, () -> copy(primary).isSending());
    assertThat(answers(primary)).isNotEqualTo(answers(last));
  }

  private String vector() {
    StringBuilder bytes = new StringBuilder();
    IntStream.range(0, 6).forEach(_ -> bytes.append((char) rng.nextInt(128)));
    return bytes.toString();
  }

  private static GraphCopy copy(SimMachine node) {
    return ((Catalog) node.node().keyspace().indexes()).named("i").graphCopies().getFirst();
  }

  private static String answers(SimMachine node) {
    return node.call(
        "FT.SEARCH;i;*=>[KNN 30 @v $q];PARAMS;2;q;AAAAAA;LIMIT;0;30;NOCONTENT;DIALECT;2"
            .split(";"));
  }

  private long copies() {
    return primary.log().stream().filter(line -> line.contains("Sending a graph")).count();
  }

  private void assertEqualGraphs() {
    for (SimMachine node : List.of(replica, last)) {
      assertThat(copy(node).check()).isEqualTo(copy(primary).check());
      assertThat(answers(node)).isEqualTo(answers(primary));
      node.node().keyspace().verify();
    }
  }

  @Test
  void oneCopyUnderWritesServesAllWithoutAFullSyncAndLastsThroughARestart() {
    buildApart();
    long bytes = Long.parseLong(last.info("search_used_memory_indexes"));
    last.call("BGSAVE");
    int writes = 0;
    SimClient client = primary.connect();
    for (; copy(primary).isSending(); writes++) {
      client.send("HSET", "k" + rng.nextInt(KEYS), "v", vector());
      client.send("DEL", "k" + rng.nextInt(KEYS));
      scenario.run(1);
    }
    assertThat(writes).isGreaterThan(3);
    scenario.run(50);
    assertEqualGraphs();
    scenario.run(1_000);
    long copies = copies();
    scenario.run(12_000);
    assertThat(copies()).isEqualTo(copies);
    assertThat(primary.info("sync_full")).isEqualTo("1");
    assertThat(Long.parseLong(last.info("search_used_memory_indexes"))).isLessThan(bytes + 20_000);

    primary.kill();
    replica.kill().start();
    scenario.run(1_000);
    assertThat(copy(replica).check()).isEqualTo(copy(last).check());
  }

  @Test
  void writesDoNotOutrunACopyThatWaitsForAcknowledgements() {
    buildApart();
    scenario.run(3);
    scenario.partition(List.of(primary), List.of(replica), 3_000);
    SimClient client = primary.connect();
    for (int ms = 0; ms < 2_000 && copy(primary).isSending(); ms++) {
      client.send("HSET", "k" + rng.nextInt(KEYS), "v", vector());
      client.send("DEL", "k" + rng.nextInt(KEYS));
      scenario.run(1);
    }
    assertThat(copy(primary).isSending()).isFalse();
    scenario.run(4_000);
    assertEqualGraphs();
    assertThat(copies()).isEqualTo(1);
  }

  @Test
  void aGraphThatANodeBuiltAloneLastsThroughARestart() {
    buildApart();
    primary.kill();
    scenario.run(1_000);
    byte[] own = copy(replica).check();
    assertThat(own).isNotEqualTo(copy(last).check());
    replica.kill().start();
    scenario.run(1_000);
    assertThat(copy(replica).check()).isEqualTo(own);
  }

  @Test
  void aReplicasReplicaGetsItsRequestPassedOn() {
    buildApart();
    scenario.partition(List.of(last), List.of(replica), 500);
    primary.require("FT.ALTER", "i", "SCHEMA", "ADD", "t", "TAG");
    last.require("CONFIG", "SET", "replica-read-only", "no");
    last.call("HSET", "own", "v", vector());
    scenario.run(30_000);
    assertThat(copy(replica).check()).isEqualTo(copy(primary).check());
    assertThat(copies()).isLessThan(3);

    last.call("DEL", "own");
    scenario.await(
        "equal graphs", 10_000, () -> Arrays.equals(copy(last).check(), copy(primary).check()));
    assertEqualGraphs();
  }

  @Test
  void aDroppedIndexEndsItsCopy() {
    buildApart();
    scenario.run(3);
    primary.require("FT.DROPINDEX", "i");
    scenario.run(1_000);
    assertThat(last.call("FT._LIST")).isEqualTo("[]");
    assertThat(replica.info("vigil_stream_failures")).isEqualTo("0");
    replica.node().keyspace().verify();
  }
}
