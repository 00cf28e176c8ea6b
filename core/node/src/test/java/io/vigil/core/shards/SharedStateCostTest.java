package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CallCounter;
import io.vigil.core.node.CommandTester;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The method calls that a change causes on all nodes, periodic tasks included, do not grow with the
 * number of other users, scripts and libraries.
 */
class SharedStateCostTest {
  private static final int FEW = 300;
  private static final int MANY = 1_500;
  private static final int BATCH = 20;
  private static final int ROUNDS = 4;

  /** Counts the calls of each kind of change in a deployment with so many of everything. */
  public static final class Changes
      implements BiFunction<String, Integer, Map<String, Map<String, Integer>>> {
    private TestClient client;
    private LongConsumer run;

    @Override
    public Map<String, Map<String, Integer>> apply(String deployment, Integer others) {
      start(deployment, others);
      // Replaces the state file, so that its next replacement is far away.
      call("FUNCTION", "DELETE", "other0");
      run.accept(1_000);
      Map<String, Map<String, Integer>> calls = new LinkedHashMap<>();
      for (String command :
          List.of(
              "ACL|SETUSER|further%|on|>word",
              "ACL|SETUSER|filed%|+set",
              "ACL|DELUSER|filed%",
              "ACL|DELUSER|further%",
              "CONFIG|SET|timeout|10%",
              "SCRIPT|LOAD|return 'loaded%'",
              "EVAL|return 'new%'|0",
              "FUNCTION|LOAD|" + library("further%"))) {
        calls.put(command, CallCounter.callsOf(() -> repeat(command)));
      }
      return calls;
    }

    private void start(String deployment, int others) {
      String users =
          IntStream.range(0, others)
              .mapToObj(i -> "user filed" + i + " on >word" + i + " +get\n")
              .collect(Collectors.joining());
      if (deployment.equals("cluster")) {
        CommandTester node =
            new CommandTester(
                new ManualEnv(),
                users + "cluster-enabled yes",
                new MemoryDisk(),
                1L << 30,
                BuiltinTypes.ALL);
        client = node.client();
        run = node.world()::advanceMs;
        load(others);
        return;
      }
      ShardNet net = new ShardNet();
      String options = users + "vigil-group-durability " + deployment;
      ShardNode first = net.startPair("a", options, options).get(0);
      client = first.alone().tester.connect();
      run = net::run;
      load(others);
      ShardNode second = net.start("b", options);
      net.await(() -> second.map() != null && second.ledger().owned().cardinality() == 8192);
    }

    private void load(int others) {
      for (int i = 0; i < others; i++) {
        client.send("ACL", "SETUSER", "other" + i, "on", ">word" + i);
        client.send("SCRIPT", "LOAD", "return " + i);
        client.send("FUNCTION", "LOAD", library("other" + i));
        if (i % BATCH == BATCH - 1) {
          awaitReplies(3 * BATCH);
        }
      }
    }

    private static String library(String name) {
      return "#!lua name=%1$s\nredis.register_function('%1$s', function() end)".formatted(name);
    }

    private void repeat(String command) {
      for (int i = 1; i <= ROUNDS; i++) {
        call(command.replace("%", "" + i).split("\\|", -1));
        run.accept(250);
      }
    }

    private void call(String... command) {
      client.send(command);
      awaitReplies(1);
    }

    private void awaitReplies(int count) {
      for (int left = count, waits = 0; left > 0; ) {
        Reply reply = client.next();
        if (reply == null) {
          assertThat(waits++).as("waits for a reply").isLessThan(1_000);
          run.accept(10);
        } else {
          assertThat(reply).isNotInstanceOf(Reply.Failure.class);
          left--;
          waits = 0;
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "memory", "cluster"})
  @SuppressWarnings("unchecked")
  void aChangeVisitsNoOtherUserScriptOrLibrary(String deployment) throws Exception {
    var changes =
        (BiFunction<String, Integer, Map<String, Map<String, Integer>>>)
            new CallCounter().loadClass(Changes.class.getName()).getConstructor().newInstance();
    Map<String, Map<String, Integer>> few = changes.apply(deployment, FEW);
    Map<String, Map<String, Integer>> many = changes.apply(deployment, MANY);

    assertThat(few.keySet())
        .allSatisfy(
            command -> {
              Map<String, Integer> more = new LinkedHashMap<>(many.get(command));
              few.get(command).forEach((method, calls) -> more.merge(method, -calls, Integer::sum));
              more.remove("SnapshotMap.heightOf"); // Each level of a tree calls it many times.
              List<Map.Entry<String, Integer>> most =
                  more.entrySet().stream()
                      .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                      .limit(5)
                      .toList();
              // A visit of all others would call some method once for each.
              assertThat(most.get(0).getValue() / ROUNDS)
                  .as("further calls of %s", most)
                  .isLessThan((MANY - FEW) / 2);
            });
  }
}
