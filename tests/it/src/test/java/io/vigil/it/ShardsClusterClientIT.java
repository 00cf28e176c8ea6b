package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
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

  private GroupProcesses first;

  @Test
  void oneShardGrowsToThreeAndShrinksToTwo() throws IOException {
    try (GroupProcesses one = group();
        GroupProcesses two = group();
        GroupProcesses three = group()) {
      first = one;
      one.shardOf(one).start();
      int port = GroupProcesses.clusterPort(one.ports.getFirst());
      Await.until(
          "the port serves", Await.PATIENCE, () -> "OK".equals(Resp.text(port, "SET", "a", "1")));
      List<ClusterCounter> counters;
      try (ClusterCounter jedis = ClusterCounter.jedis(port);
          ClusterCounter lettuce = ClusterCounter.lettuce(port);
          ClusterCounter ioredis =
              ClusterCounter.script("ioredis", "node", "cluster_counter.js", port);
          ClusterCounter redisPy =
              ClusterCounter.script("redis-py", "/usr/bin/python3", "cluster_counter.py", port)) {
        counters = List.of(jedis, lettuce, ioredis, redisPy);
        awaitRound(counters);

        two.shardOf(one).launch();
        three.shardOf(one).launch();
        killPrimaryOnceItHas(one, slots -> slots < 16_384);
        awaitBalanced(3);
        awaitRound(counters);
        benchmark(port);

        int leaving = two.awaitWhole();
        int share = slotsOf(leaving);
        assertThat(Resp.text(one.awaitWhole(), "SHARDS", "REMOVE", "127.0.0.1:" + leaving))
            .isEqualTo("OK");
        killPrimaryOnceItHas(two, slots -> slots < share);
        awaitBalanced(2);
        for (int node : two.ports) {
          two.process(node).close();
        }
        awaitRound(counters);
        benchmark(port);
      }
      counters.forEach(ShardsClusterClientIT::verify);
    }
  }

  private GroupProcesses group() throws IOException {
    return new GroupProcesses(folder).withoutPassword().with("--vigil-group-timeout", "2000");
  }

  private static int slotsOf(int port) throws IOException {
    return Integer.parseInt(Resp.field(Resp.text(port, "INFO"), "vigil_shard_slots"));
  }

  private static void killPrimaryOnceItHas(GroupProcesses group, Predicate<Integer> slots)
      throws IOException {
    int primary = group.awaitWhole();
    Await.until("the moves begin", Await.PATIENCE, () -> slots.test(slotsOf(primary)));
    System.out.printf("Killing %d, which has %d slots%n", primary, slotsOf(primary));
    group.process(primary).close();
    group.awaitSuccessor(primary);
    group.start(primary);
  }

  private void awaitBalanced(int shards) {
    String[] status = {""};
    Await.until(
        () -> shards + " balanced shards: " + status[0],
        Await.PATIENCE,
        () -> {
          status[0] = Resp.text(first.awaitWhole(), "SHARDS", "STATUS");
          return status[0].contains("state:balanced")
              && status[0].contains("shards:" + shards + "\r");
        });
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
   * kill may cost it an error, or make it repeat a command.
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
        .noneMatch(error -> error.matches(".*(MOVED|CROSSSLOT|CLUSTERDOWN).*"));
  }
}
