package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** During an import nothing expires, is evicted, or is touched by another client. */
@Tag("extended")
class ImportTest extends ShardFixture {
  private static final String COPYING = "id=one,phase=copying,fence=1";
  private static final String DONE = "id=one,phase=done,fence=1";
  private static final String[] LOGIN = {
    "CLIENT SETNAME vigil-import-one", "CLIENT IMPORT-SOURCE ON"
  };
  private static final int KEYS = 20;

  private static String await(RawClient client, String... commands) {
    String replies = client.send(commands).send("ECHO end").readAll(1);
    while (!replies.endsWith("end\r\n") && !client.isClosed()) {
      replies += client.readAll(1);
    }
    return replies.replace("$3\r\nend", "").replace("\r\n", " ").strip();
  }

  private static String forKeys(RawClient client, String command) {
    return await(
        client,
        IntStream.range(0, KEYS)
            .mapToObj(i -> command.replace("KEY", "k" + i))
            .toArray(String[]::new));
  }

  private static String times(String reply) {
    return (reply + " ").repeat(KEYS).strip();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void theInvariantHoldsThroughFailovers(long seed) {
    Scenario world = new Scenario(seed);
    Random random = new Random(seed);
    int shards = 1 + (int) (seed % 2);
    ShardedGroups target = ShardedGroups.start(world, shards, "maxmemory-policy allkeys-lru");
    SimMachine proxy = world.proxy("10.0.1.1", ShardedGroups.addresses(0));
    RawClient tool = new RawClient(world, proxy);
    assertThat(await(tool, "IMPORT-RUN none " + COPYING, "SHARDS AWAIT")).isEqualTo("+OK +OK");
    assertThat(await(tool, LOGIN)).isEqualTo("+OK +OK");
    assertThat(forKeys(tool, "SET KEY 0 PXAT 1")).isEqualTo(times("+OK"));
    assertThat(await(tool, "CONFIG SET maxmemory 1")).isEqualTo("+OK");
    int rounds = 6;
    for (int round = 1; round <= rounds; round++) {
      int shard = random.nextInt(shards);
      int fault = random.nextInt(5);
      world.after(random.nextInt(3), () -> strike(world, target, shard, fault));
      assertThat(forKeys(tool, "INCR KEY")).isEqualTo(times(":" + round));
      world.run(6_000);
      target.awaitPrimary(shard);
      for (SimMachine node : target.nodes()) {
        assertThat(forKeys(new RawClient(world, node), "DEL KEY"))
            .contains("-LOADING")
            .doesNotContain(":");
        assertThat(node.info("expired_keys") + node.info("evicted_keys")).isEqualTo("00");
      }
    }
    assertThat(forKeys(tool, "PEXPIRE KEY 600000")).isEqualTo(times(":1"));
    // A former primary keeps its limit, and a primary evicts for the smallest that it has heard of.
    target.nodes().forEach(node -> node.require("CONFIG", "SET", "maxmemory", "0"));
    world.run(1_000);
    await(tool, "IMPORT-RUN " + COPYING + " " + DONE, "SHARDS AWAIT");
    assertThat(forKeys(new RawClient(world, proxy), "GET KEY")).isEqualTo(times("$1 " + rounds));
  }

  @Test
  @Tag("slow")
  void moreSeeds() {
    for (long seed = 3; seed <= 5; seed++) {
      System.out.println("Seed " + seed);
      theInvariantHoldsThroughFailovers(seed);
    }
  }

  private static void strike(Scenario world, ShardedGroups target, int shard, int fault) {
    SimMachine primary = target.primary(shard);
    switch (fault) {
      case 0 -> world.after(2_000, primary.kill()::start);
      case 1 -> primary.pause(3_000);
      case 2 ->
          world.partition(
              List.of(primary),
              target.shard(shard).stream().filter(each -> each != primary).toList(),
              3_000);
      case 3 -> target.shard(shard).forEach(each -> world.after(500, each.powerOff()::start));
      default -> world.after(2_000, primary.kill().wipe()::start);
    }
  }

  @Test
  void onlyTheCurrentAttemptUsesTheData() {
    start(2);
    RawClient blocked = connect(replica(1)).send(fill("BLPOP B 0"));
    RawClient other = connect(replica(1));
    RawClient tool = connect(groups.primary(0));
    assertThat(call(other, "MULTI", "SET B queued")).isEqualTo("+OK +QUEUED");
    assertThat(await(tool, "IMPORT-RUN none " + COPYING, "SHARDS AWAIT")).isEqualTo("+OK +OK");
    await(tool, LOGIN);
    assertThat(call(tool, "RPUSH B x", "LLEN B")).isEqualTo(":1 :1");
    assertThat(blocked.read(100)).startsWith("-LOADING");
    for (String command :
        List.of(
            "EXEC",
            "FLUSHALL",
            "MSET A 1 B 1",
            "DBSIZE",
            "SCAN 0",
            "EVAL return(1) 0",
            "FUNCTION FLUSH")) {
      assertThat(await(other, fill(command))).as(command).contains("LOADING vigil import");
    }
    assertThat(await(other, "ACL SETUSER app", "PING")).isEqualTo("+OK +PONG");
    assertThat(groups.primary(1).info("vigil_writes")).isEqualTo("importing");
    assertThat(await(other, "IMPORT-RUN none " + DONE)).startsWith("-TRYAGAIN");

    String second = COPYING.replace("one", "two");
    await(other, "IMPORT-RUN " + COPYING + " " + second, "SHARDS AWAIT");
    assertThat(call(tool, "DEL B")).contains("another has taken over");
    await(other, "IMPORT-RUN " + second + " " + DONE, "SHARDS AWAIT");
    assertThat(call(tool, "FLUSHALL")).contains("has ended");
    assertThat(call(other, "LLEN B")).isEqualTo(":1");
  }

  @Test
  void importModeHoldsOnEveryNodeAndStopsMoves() {
    start(2);
    RawClient tool = connect(replica(0));
    assertThat(await(tool, "CONFIG SET import-mode yes", LOGIN[1])).isEqualTo("+OK +OK");
    forKeys(tool, "SET KEY 1 PX 1");
    scenario.after(2_000, groups.primary(1).kill()::start);
    groups.primary(0).require("SHARDS", "REMOVE", "10.1.2.1:6379");
    scenario.run(5_000);
    groups.awaitStatus("the end of the import");
    assertThat(forKeys(tool, "PERSIST KEY")).isEqualTo(times(":1"));
    await(tool, "CONFIG SET import-mode no");
    assertThat(groups.awaitBalanced(1).storedKeys(0)).isEqualTo(KEYS);
  }
}
