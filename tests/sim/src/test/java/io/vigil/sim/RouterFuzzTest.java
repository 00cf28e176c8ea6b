package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Arbitrary pipelines, through moves, failovers and tight limits, break none of the router's
 * invariants, repeat no write, and leave no client waiting.
 */
@Tag("extended")
class RouterFuzzTest extends ShardFixture {
  private static final List<String> COMMANDS =
      List.of(
          ("GET K,GET {K}page,MGET {A}page {B}page,MSET A 1 B 2,DEL A"
                  + " B,MULTI,EXEC,EXEC,DISCARD,WATCH K,UNWATCH,SELECT 1,SELECT 0,SELECT 0,HELLO"
                  + " 2,HELLO 3,RESET,PING,NOPE,DBSIZE,KEYS A,SCAN 0,SUBSCRIBE x"
                  + " y,UNSUBSCRIBE,UNSUBSCRIBE,PUBLISH x 1,BLPOP {K}list 0.02,CLIENT TRACKING"
                  + " ON,CLIENT TRACKING ON OPTIN,CLIENT TRACKING OFF,CLIENT CACHING YES,CLIENT"
                  + " ID,CLIENT SETNAME n,CLIENT REPLY SKIP,CLIENT REPLY OFF,CLIENT REPLY ON,EVAL"
                  + " return 1 K,SCRIPT LOAD return,WAIT 1 10,READONLY,AUTH default x,ROLE")
              .split(","));

  private Rng rng;
  private int writes;

  static IntStream seeds() {
    return IntStream.rangeClosed(2, 8);
  }

  @ParameterizedTest
  @Tag("slow")
  @MethodSource("seeds")
  void moreSeedsHold(int seed) {
    aSeedHolds(seed);
  }

  @ParameterizedTest
  @ValueSource(ints = 1)
  void aSeedHolds(int seed) {
    rng = scenario.rng("fuzz " + seed);
    start(
        2,
        "vigil-group-timeout 300",
        "vigil-group-client-timeout " + any(List.of(200, 3_000)),
        any(
            List.of(
                "",
                "timeout 1",
                "maxmemory-clients 1mb",
                "client-output-buffer-limit normal 300kb 0 0")));
    List.of(a, b)
        .forEach(key -> groups.primary(0).require("SET", "{" + key + "}page", "x".repeat(60_000)));
    List<SimMachine> entries = Arrays.stream(Entry.values()).map(this::at).toList();
    List<RawClient> clients = new ArrayList<>();
    for (int round = 0; round < 200; round++) {
      clients.removeIf(RawClient::isClosed);
      SimMachine entry = any(entries);
      if (clients.size() < 8 && !entry.isPaused()) {
        clients.add(connect(entry));
      }
      if (!clients.isEmpty()) {
        sendPipeline(any(clients));
      }
      disturb(round, entries.getLast());
      scenario.run(rng.nextInt(30));
    }
    for (RawClient client : clients) {
      client.send("QUIT").readAll(Integer.MAX_VALUE);
    }
    scenario.run(3_000);
    for (String key : List.of(a, b)) {
      assertThat(groups.awaitPrimary(0).call("ZCOUNT", "{" + key + "}once", "2", "inf"))
          .isEqualTo("0");
    }
  }

  private void sendPipeline(RawClient client) {
    if (rng.nextInt(15) == 0) {
      client.stopReading().write(fill("GET {A}page\r\nGET {B}page\r\n").repeat(rng.nextInt(20)));
      scenario.after(rng.nextInt(2_500), client.connection::resumeReading);
    }
    for (int left = rng.nextInt(15); left >= 0; left--) {
      String command = rng.nextInt(4) == 0 ? "ZINCRBY {K}once 1 " + ++writes : any(COMMANDS);
      client.send(fill(command.replaceAll("\\bK\\b", any(List.of(a, b)))));
    }
  }

  private void disturb(int round, SimMachine proxy) {
    int shard = rng.nextInt(2);
    if (round == 60) {
      connect(proxy).send("SHARDS REMOVE 10.1.2.1:6379");
    } else if (rng.nextInt(50) == 0 && groups.primary(shard) != null) {
      groups.primary(shard).pause(rng.nextInt(1_000));
    } else if (rng.nextInt(150) == 0) {
      for (SimMachine node : groups.shard(shard)) {
        scenario.partition(
            List.of(node),
            groups.shard(shard).stream().filter(each -> each != node).toList(),
            1_500);
      }
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }
}
