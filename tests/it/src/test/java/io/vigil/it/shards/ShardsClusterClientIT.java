package io.vigil.it.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Programs;
import io.vigil.it.ShardProcesses;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Stock cluster clients on the cluster port, while shards come and go and primaries die. */
@Tag("slow")
@Tag("peer")
@Tag("alone")
class ShardsClusterClientIT {
  private static final int KILLS = 2;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void oneShardGrowsToThreeAndShrinksToTwo() throws IOException {
    try (ShardProcesses shards =
        new ShardProcesses(folder, "--requirepass", "", "--vigil-group-timeout", "2000")) {
      shards.start();
      int port = GroupProcesses.clusterPort(shards.entry);
      // Debian's redis-py 4 cannot refresh its slots after a lost connection.
      Path python = Programs.root().resolve(".build/packages/redis-py/bin/python");
      List<ClusterCounter> counters;
      try (ClusterCounter jedis = ClusterCounter.jedis(port);
          ClusterCounter lettuce = ClusterCounter.lettuce(port);
          ClusterCounter ioredis =
              ClusterCounter.script("ioredis", "node", "cluster_counter.js", port);
          ClusterCounter redisPy =
              ClusterCounter.script("redis-py", python.toString(), "cluster_counter.py", port)) {
        counters = List.of(jedis, lettuce, ioredis, redisPy);
        awaitRound(counters);

        GroupProcesses leaving = shards.add();
        shards.add();
        shards.killDuringMove("from");
        benchmarkUntilBalanced(shards, 3);
        awaitRound(counters);

        shards.remove(leaving);
        shards.killDuringMove("to");
        benchmarkUntilBalanced(shards, 2);
        leaving.close();
        awaitRound(counters);
        benchmark(port);
      }
      counters.forEach(ShardsClusterClientIT::verify);
    }
  }

  /** Waits until each library has incremented all its keys in a row. */
  private static void awaitRound(List<ClusterCounter> counters) {
    for (ClusterCounter counter : counters) {
      int before = counter.results.size();
      Await.until(
          () -> counter.library + " works: " + errors(counter),
          Await.PATIENCE,
          () -> {
            List<String> all = List.copyOf(counter.results);
            int from = all.size() - ClusterCounter.KEYS;
            return from >= before
                && all.stream().skip(from).allMatch(ShardsClusterClientIT::isReply);
          });
    }
  }

  /** It ends, as with Redis Cluster, if a node dies or one that had no slots gets some. */
  private void benchmarkUntilBalanced(ShardProcesses shards, int count) throws IOException {
    InfoFields status =
        shards.await(
            "slots on every shard",
            each ->
                each.numbered("shard").stream().filter(shard -> shard.number("slots") > 0).count()
                    >= count);
    do {
      System.out.println("redis-benchmark with " + status.text("slots_to_move") + " slots to move");
      benchmark(GroupProcesses.clusterPort(shards.entry));
      status = shards.await("a status", each -> each.has("state"));
    } while (!status.is("state", "balanced"));
    shards.awaitBalanced(count);
  }

  private void benchmark(int port) throws IOException {
    String output =
        Tool.run(
                folder,
                "/usr/bin/redis-benchmark",
                "--cluster",
                "-p",
                port,
                "-c",
                6,
                "-n",
                2000,
                "-r",
                1000,
                "-q",
                "-t",
                "set,get,mset")
            .expect(0);
    assertThat(output)
        .containsPattern("(?s)SET: \\S+ requests.*GET: \\S+ requests.*MSET.*requests");
  }

  private static boolean isReply(String result) {
    return result.matches("\\d+ \\d+");
  }

  private static List<String> errors(ClusterCounter counter) {
    return counter.results.stream().filter(result -> !isReply(result)).toList();
  }

  /**
   * No answered increment is lost. A library's own connection to a killed node is lost, so each
   * kill may cost it errors, or make it repeat a command.
   */
  private static void verify(ClusterCounter counter) {
    long[] values = new long[ClusterCounter.KEYS];
    long unanswered = 0;
    for (String result : counter.results.stream().filter(ShardsClusterClientIT::isReply).toList()) {
      int n = Integer.parseInt(result.substring(0, result.indexOf(' ')));
      long value = Long.parseLong(result.substring(result.indexOf(' ') + 1));
      assertThat(value).as(counter.library + ":" + n).isGreaterThan(values[n]);
      unanswered += value - values[n] - 1;
      values[n] = value;
    }
    System.out.printf(
        "%s: %d commands, %d applied without a reply, %d errors %s%n",
        counter.library,
        counter.results.size(),
        unanswered,
        errors(counter).size(),
        errors(counter).stream().map(error -> error.split(" ", 2)[1]).distinct().toList());
    assertThat(unanswered).as(counter.library).isLessThanOrEqualTo(KILLS);
    assertThat(errors(counter))
        .noneMatch(error -> error.matches(".*(MOVED|CROSSSLOT|CLUSTERDOWN|MASTERDOWN|LOADING).*"));
  }
}
