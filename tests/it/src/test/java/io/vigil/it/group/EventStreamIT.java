package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.PreviousRelease;
import io.vigil.it.ServerProcess;
import io.vigil.it.manual.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.StreamEntry;

/** Event streams with real processes. */
@Tag("slow")
class EventStreamIT {
  private static final int ROUNDS = 2;
  private static final int KEYS_PER_ROUND = 1_000;
  private static final int LONGEST_TTL_MS = 4_000;
  private static final String STREAM = "expiries";

  @TempDir Path folder;

  /** The manual's first lines, as options. */
  private static String[] manualOptions() throws IOException {
    String lines =
        Page.read("docs/clients/events.md#key-events-in-a-stream")
            .blocks("conf")
            .getFirst()
            .lines();
    return lines.strip().replaceAll("(?m)^", "--").split("\\s");
  }

  @Test
  void aConsumerGetsEachExpiryThroughKillsOfThePrimaryAndRestartsOfItsProxy() throws Exception {
    int port = Ports.block(1);
    AtomicInteger progress = new AtomicInteger();
    try (GroupProcesses group = new GroupProcesses(folder).withoutPassword()) {
      group.with(manualOptions()).start();
      int primary = group.awaitWhole();
      ask(primary, "XGROUP", "CREATE", STREAM, "g", "0", "MKSTREAM");
      CompletableFuture<Map<StreamEntryID, String>> consumer =
          CompletableFuture.supplyAsync(() -> consume(port, progress));
      List<String> keys = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++) {
        try (ServerProcess _ = group.startProxy(port).awaitReady()) {
          keys.addAll(setKeys(port, round));
          awaitMore(progress);
          group.process(primary).signal("KILL");
          group.awaitSuccessor(primary);
          awaitMore(progress);
        }
        group.restart(primary);
        primary = group.awaitWhole();
      }
      try (ServerProcess _ = group.startProxy(port).awaitReady()) {
        Map<StreamEntryID, String> got = consumer.get(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(got.values()).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(List.copyOf(got.keySet())).isSorted();
        assertThat(Client.text(ask(primary, "XLEN", STREAM))).isEqualTo("" + keys.size());
      }
    }
  }

  private static List<String> setKeys(int port, int round) throws IOException {
    List<String> keys = new ArrayList<>();
    try (Client writer = new Client(port)) {
      for (int i = 0; i < KEYS_PER_ROUND; i++) {
        keys.add("session:" + round + ":" + i);
        String ttl = Integer.toString(1 + i * LONGEST_TTL_MS / KEYS_PER_ROUND);
        writer.send("SET", keys.getLast(), keys.getLast(), "PX", ttl);
      }
      for (String key : keys) {
        assertThat(Client.text(writer.receive())).as(key).isEqualTo("OK");
      }
    }
    return keys;
  }

  /** Also ends once the keys of a round have all been reported. */
  private static void awaitMore(AtomicInteger progress) {
    int before = progress.get();
    Await.until(
        "more entries",
        Await.PATIENCE,
        () -> progress.get() > before || (before > 0 && before % KEYS_PER_ROUND == 0));
  }

  /** Reads as the manual says, until it has an entry for each key. Returns their values. */
  private static Map<StreamEntryID, String> consume(int port, AtomicInteger progress) {
    Map<StreamEntryID, String> got = new LinkedHashMap<>();
    Await.until(
        "all entries",
        Await.PATIENCE.multipliedBy(3),
        () -> {
          try (Jedis jedis = new Jedis("127.0.0.1", port)) {
            StreamEntryID from = new StreamEntryID();
            while (got.size() < ROUNDS * KEYS_PER_ROUND) {
              XReadGroupParams blocking = XReadGroupParams.xReadGroupParams().block(0);
              for (StreamEntry entry :
                  jedis
                      .xreadGroup("g", "c", blocking, Map.of(STREAM, from))
                      .getFirst()
                      .getValue()) {
                got.put(entry.getID(), entry.getFields().get("value"));
                jedis.xack(STREAM, "g", entry.getID());
                progress.set(got.size());
              }
              from = StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY;
            }
            return true;
          } catch (JedisConnectionException e) {
            return false;
          }
        });
    return got;
  }

  @Test
  void aRestoreRepeatsNoEntryAndReportsWhatHasExpiredSince() throws IOException {
    String[] options = {"--vigil-event-stream", "events all * values"};
    try (BackupTool tool = new BackupTool(folder);
        DataNode node = DataNode.ours(folder, options)) {
      node.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
      node.call("SET", "kept", "1");
      node.call("SET", "job", "payload", "PX", "8000");
      tool.call("run", "--once", "-p", node.port()).expect(0);
      Await.until("the expiry", Await.PATIENCE, () -> node.call("EXISTS", "job").equals("0"));
      node.call("DEBUG", "SET-ACTIVE-EXPIRE", "1");
      tool.call("restore", "--at", "latest", "-p", node.port(), "--yes").expect(0);
      Await.until("its entry", Await.PATIENCE, () -> node.call("DBSIZE").equals("2"));
      assertThat(node.call("XLEN", "events")).isEqualTo("4");
      assertThat(node.call("XREVRANGE", "events", "+", "-", "COUNT", "1"))
          .containsSubsequence("expired", "job", "payload");
    }
  }

  @Test
  void aReplicaOfThePreviousReleaseHasTheEntries() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder).withoutPassword()) {
      int old = group.neverElectLast();
      for (int node : group.ports) {
        if (node == old) {
          group.start(node, PreviousRelease.of(PreviousRelease.LATEST).server());
        } else {
          group.start(node);
        }
      }
      int primary = group.awaitWhole();
      ask(primary, "CONFIG", "SET", "vigil-event-stream", "events set * maxlen 2");
      ask(primary, "MSET", "a", "1", "b", "1", "c", "1");
      String entries = Client.text(ask(primary, "XRANGE", "events", "-", "+"));
      assertThat(entries).contains("user");
      try (Client local = new Client(old)) {
        local.call("READONLY");
        Await.until(
            "the entries",
            Await.PATIENCE,
            () -> local.call("XRANGE", "events", "-", "+").equals(entries));
      }
      assertThat(group.process(old).output()).contains("vigil-event-stream");
    }
  }
}
