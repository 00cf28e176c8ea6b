package io.vigil.it.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.InfoFields;
import io.vigil.it.Applications;
import io.vigil.it.Await;
import io.vigil.it.FaultDrill;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import io.vigil.it.ShardProcesses;
import io.vigil.it.Tally;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/** The clients of {@code AnyClientIT} while shards join and leave, and primaries die in moves. */
@Tag("slow")
@Tag("peer")
@Tag("alone")
class ShardClientsIT {
  private static final int KEYS = 20_000;

  @TempDir Path folder;

  @Test
  void clientsOfTheSpreadDatabaseNoticeNothing() throws IOException {
    List<String> libraries = new ArrayList<>(Applications.COUNTERS);
    libraries.addAll(List.of("redisson-rlock", "socket.io"));
    growAndShrink(0, libraries);
  }

  /** These combine keys of different slots, so their database 0 stays whole. */
  @Test
  void frameworksInAWholeDatabaseNoticeNothing() throws IOException {
    growAndShrink(1, List.of("bullmq", "celery", "celery-results", "spring-session"));
  }

  private void growAndShrink(int database, List<String> libraries) throws IOException {
    int proxyPort = Ports.block(1);
    try (ShardProcesses shards =
        new ShardProcesses(
            folder, "--vigil-group-timeout", "1000", "--vigil-shards-database", "" + database)) {
      shards.start();
      fill(shards.entry, database);
      try (ServerProcess proxy = shards.shard(0).startProxy(proxyPort);
          Applications atReplica = new Applications(folder, "replica", "", List.of(shards.entry));
          Applications atProxy = new Applications(folder, "proxy", "", List.of(proxyPort))) {
        proxy.awaitReady();
        List<Applications> entries = List.of(atReplica, atProxy);
        for (Applications entry : entries) {
          entry.start(libraries);
        }
        entries.forEach(Applications::awaitWork);
        tallies(entries).forEach(Tally::forgetErrors);

        InfoFields status = shards.await("a status", each -> each.has("cross_slot_commands"));
        if (libraries.contains("redisson")) { // It holds one lock at a time, so it is safe.
          assertThat(status.text("cross_slot_commands")).isEqualTo("eval redisson");
          GroupProcesses.ask(shards.entry, "SHARDS", "SPREAD");
        } else {
          assertThat(status.text("cross_slot_commands")).isEmpty();
        }
        GroupProcesses second = shards.add();
        shards.killDuringMove("from");
        shards.awaitBalanced(2);
        shards.add();
        shards.killDuringMove("to");
        assertAllKeysAreSpread(shards.awaitBalanced(3));
        shards.remove(second);
        shards.killDuringMove("from");
        assertAllKeysAreSpread(shards.awaitBalanced(2));
        second.close();

        entries.forEach(Applications::awaitWork);
        assertThat(entries.stream().flatMap(ShardClientsIT::faults)).isEmpty();
        assertFilled(proxyPort, database);
      }
    }
  }

  private static Stream<Tally> tallies(List<Applications> entries) {
    return entries.stream().flatMap(entry -> entry.tallies.values().stream());
  }

  private static Stream<String> faults(Applications entry) {
    List<String> faults = new ArrayList<>();
    entry.tallies.forEach(
        (library, tally) -> {
          long last = tally.last();
          FaultDrill.awaitUnlessStuck(System.nanoTime(), () -> !tally.hasPendingUpTo(last));
          if (tally.errors() + tally.lostUpTo(last) + tally.duplicated() > 0) {
            faults.add(
                "%s through the %s: %d errors, %d lost, %d duplicated; %s"
                    .formatted(
                        library,
                        entry.label,
                        tally.errors(),
                        tally.lostUpTo(last),
                        tally.duplicated(),
                        tally));
          }
        });
    return faults.stream();
  }

  private static void assertAllKeysAreSpread(InfoFields status) {
    assertThat(status.numbered("shard")).allMatch(shard -> shard.number("keys") > KEYS / 5);
  }

  private static Jedis connect(int port, int database) {
    Jedis client = new Jedis("127.0.0.1", port, Await.PATIENCE_MS);
    client.auth(GroupProcesses.PASSWORD);
    client.select(database);
    return client;
  }

  private static void fill(int port, int database) {
    try (Jedis client = connect(port, database);
        Pipeline pipeline = client.pipelined()) {
      for (int i = 0; i < KEYS; i++) {
        pipeline.set("filler:" + i, Integer.toString(i));
      }
    }
  }

  private static void assertFilled(int port, int database) {
    try (Jedis client = connect(port, database)) {
      String[] keys = client.keys("filler:*").toArray(String[]::new);
      assertThat(keys).hasSize(KEYS);
      assertThat(client.mget(keys))
          .isEqualTo(Stream.of(keys).map(key -> key.replace("filler:", "")).toList());
    }
  }
}
