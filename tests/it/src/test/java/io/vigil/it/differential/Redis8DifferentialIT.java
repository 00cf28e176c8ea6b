package io.vigil.it.differential;

import static io.vigil.it.differential.DifferentialIT.SCRIPT_CALLS;
import static io.vigil.it.differential.DifferentialIT.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.DataNode;
import io.vigil.it.Peer;
import io.vigil.it.differential.Comparison.Call;
import io.vigil.it.differential.Comparison.Difference;
import io.vigil.it.differential.Comparison.Exactness;
import io.vigil.it.differential.DifferentialIT.Runner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link DifferentialIT} for {@code vigil-redis-version 8} against Redis 8.8, with that server's
 * grammar. Scripts start on keys of every type, and after each a Vigil replica must equal its
 * primary. {@link Redis8Rules} has the permitted differences.
 */
@Tag("peer")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class Redis8DifferentialIT {
  private static final int CALLS = DifferentialIT.setting("VIGIL_DIFFERENTIAL_CALLS", 20_000);
  private static final int MAX_DIFFERENCES = 25;

  static final List<Call> INITIAL_DATA =
      """
      SET string:0 10
      SET generic:0 foobar
      RPUSH list:0 a b c a
      SADD set:0 1 2 3
      HSET hash:0 a 1 b 2 c 3
      ZADD sorted-set:0 0.1 a 2 b 3.1 c
      GEOADD geo:0 13.361389 38.115556 a 15.087269 37.502669 b
      XGROUP CREATE stream:0 g 0 MKSTREAM
      XGROUP CREATE stream:0 h 0
      XGROUP CREATE stream:1 g 0 MKSTREAM
      XADD stream:0 1-1 a 1
      XADD stream:0 1-2 a 2
      XADD stream:0 2 a 3
      XADD stream:0 3-1 a 4
      XREADGROUP GROUP g one COUNT 2 STREAMS stream:0 >
      """
          .lines()
          .map(line -> new Call(List.of(line.split(" ")), Exactness.BYTES))
          .toList();

  @AutoClose private DataNode ours;
  @AutoClose private DataNode replica;
  @AutoClose private DataNode stock;
  @AutoClose private Comparison replication;
  private List<Grammar> grammars;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    List<String> options = new ArrayList<>(List.of(DifferentialIT.OPTIONS));
    options.addAll(List.of("--vigil-redis-version", "8"));
    ours = DataNode.ours(folder, options.toArray(String[]::new));
    options.addAll(List.of("--replicaof", "127.0.0.1", Integer.toString(ours.port())));
    replica = DataNode.ours(folder, options.toArray(String[]::new));
    stock = DataNode.of(Peer.REDIS_8, folder, DifferentialIT.OPTIONS);
    replication = new Comparison(replica.port(), ours.port());
    try (RawClient client = new RawClient(stock.port())) {
      grammars = Grammar.of(client).stream().filter(Redis8Rules::isCompared).toList();
    }
  }

  @Test
  void oneConnection() throws IOException {
    try (Comparison comparison = new Comparison(ours.port(), stock.port())) {
      check(CALLS, this::script, protocol -> calls -> comparison.run(calls, protocol));
    }
  }

  @Test
  void severalConnectionsThatBlock() throws IOException {
    List<Grammar> exact = grammars.stream().filter(DifferentialIT::isForCrowds).toList();
    check(
        CALLS / 4,
        random ->
            DifferentialIT.crowdScript(exact, random).stream()
                .filter(call -> Redis8Rules.isExact(call.words()))
                .toList(),
        protocol -> calls -> DifferentialIT.runCrowds(ours.port(), stock.port(), calls, protocol));
  }

  private void check(int total, Function<Random, List<Call>> scripts, IntFunction<Runner> runners)
      throws IOException {
    Map<String, String> differences = new TreeMap<>();
    for (int i = 0, made = 0; made < total && differences.size() < MAX_DIFFERENCES; i++) {
      int protocol = 2 + i % 2;
      List<Call> calls = new ArrayList<>(scripts.apply(new Random(SEED * 1_000_003L + i)));
      made += calls.size();
      calls.addAll(0, INITIAL_DATA);
      Runner runner =
          script -> {
            Difference found = runners.apply(protocol).run(script);
            return found != null ? found : replication.compareReplica();
          };
      Difference difference = runner.run(calls);
      if (difference != null && !differences.containsKey(difference.call().words().getFirst())) {
        differences.put(
            difference.call().words().getFirst(),
            difference + "\n after" + DifferentialIT.shortest(runner, calls, protocol));
      }
    }
    assertThat(differences.values()).as("differences, seed " + SEED).isEmpty();
  }

  private List<Call> script(Random random) {
    List<String> groups =
        new ArrayList<>(grammars.stream().map(Grammar::group).distinct().toList());
    while (groups.size() > 3) {
      groups.remove(random.nextInt(groups.size()));
    }
    List<Grammar> chosen =
        grammars.stream()
            .filter(
                command ->
                    groups.contains(command.group()) && DifferentialIT.isFit(command, groups))
            .toList();
    CallGenerator generator = new CallGenerator(random, false);
    List<Call> calls = new ArrayList<>();
    while (calls.size() < SCRIPT_CALLS) {
      Grammar command = chosen.get(random.nextInt(chosen.size()));
      List<String> words = generator.call(command);
      // EXEC returns all replies at once, so none of them may need a rule of its own.
      if (groups.contains("transactions")
          ? Redis8Rules.isExact(words)
          : !Redis8Rules.diverges(words)) {
        calls.add(new Call(words, Redis8Rules.exactness(command, words)));
      }
    }
    return calls;
  }
}
