package io.vigil.it.differential;

import static java.util.stream.Collectors.partitioningBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.vigil.it.DataNode;
import io.vigil.it.differential.Comparison.Call;
import io.vigil.it.differential.Comparison.Difference;
import io.vigil.it.differential.Comparison.Exactness;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every command on data of Redis 7.0.15, made up from the stock server's own description of it,
 * asked of both servers: answers, errors, encodings, deadlines and digests must be equal.
 *
 * <p>A script of {@value #SCRIPT_CALLS} calls starts on empty data, in turn with RESP2 and RESP3.
 * One that finds a difference is cut down to the calls it needs. VIGIL_DIFFERENTIAL_CALLS makes the
 * run longer, VIGIL_DIFFERENTIAL_SEED another one.
 */
@Tag("peer")
@Tag("extended")
class DifferentialIT {

  static final int SEED = setting("VIGIL_DIFFERENTIAL_SEED", 1);
  static final int SCRIPT_CALLS = 250;

  /** Calls of several clients take longer, so there are this many times fewer. */
  private static final int CROWD_COST = 4;

  private static final int CROWD = 4;

  /** Groups of commands that wait, and of what they wait for. */
  private static final Set<String> CROWD_GROUPS =
      Set.of("list", "sorted-set", "stream", "generic", "transactions");

  /** Commands that answer the same to the byte there, though not everywhere. */
  private static final Set<String> EXACT_IN_CROWDS =
      Set.of("xadd", "exec", "object encoding", "xinfo groups");

  /** How many differences, each of another command, a long run gathers before it ends. */
  private static final int MOST_DIFFERENCES = 12;

  static final Set<String> GROUPS =
      Set.of(
          "string",
          "bitmap",
          "list",
          "set",
          "hash",
          "sorted-set",
          "stream",
          "geo",
          "hyperloglog",
          "generic",
          "transactions");

  /**
   * Commands whose effects are chosen at random, that wait for other servers, or that ask for an
   * order of members whose scores differ, which Redis leaves open.
   */
  static final Set<String> LEFT_OUT =
      Set.of(
          "spop",
          "migrate",
          "wait",
          "object freq",
          "pfdebug",
          "pfselftest",
          "zrangebylex",
          "zrevrangebylex",
          "zlexcount",
          "zremrangebylex");

  /**
   * What the tips do not tell: times, transactions of any commands, and commands that grew since.
   */
  private static final Map<String, Exactness> EXACTNESS =
      Map.ofEntries(
          Map.entry("exec", Exactness.ELEMENTS),
          Map.entry("ttl", Exactness.TIMES),
          Map.entry("pttl", Exactness.TIMES),
          Map.entry("expiretime", Exactness.TIMES),
          Map.entry("pexpiretime", Exactness.TIMES),
          Map.entry("object idletime", Exactness.TIMES),
          Map.entry("xinfo groups", Exactness.WITHOUT_LAG),
          Map.entry("xinfo stream", Exactness.SUCCESS),
          Map.entry("object encoding", Exactness.ENCODING),
          Map.entry("object refcount", Exactness.SUCCESS),
          Map.entry("set", Exactness.BYTES_OR_ERRORS),
          Map.entry("zrank", Exactness.BYTES_OR_ERRORS),
          Map.entry("zrevrank", Exactness.BYTES_OR_ERRORS),
          Map.entry("geosearch", Exactness.BYTES_OR_ERRORS),
          Map.entry("geosearchstore", Exactness.BYTES_OR_ERRORS));

  /**
   * Strings end at 16 MiB: a far offset would else make one of half a gigabyte, again and again.
   */
  static final String[] OPTIONS = {"--save", "", "--proto-max-bulk-len", "16mb"};

  @TempDir Path folder;

  /** Runs a script on empty data; null when both servers agree. */
  interface Runner {
    Difference run(List<Call> script) throws IOException;
  }

  /** Where Vigil takes the calls. */
  record Subject(int port, Closeable servers) implements Closeable {
    @Override
    public void close() throws IOException {
      servers.close();
    }
  }

  Subject ours() throws IOException {
    DataNode node = DataNode.oursWithFullHeap(folder, OPTIONS);
    node.call("CONFIG", "SET", "vigil-redis-version", "7");
    return new Subject(node.port(), node::close);
  }

  int defaultCalls() {
    return 20_000;
  }

  private int scripts() {
    return setting("VIGIL_DIFFERENTIAL_CALLS", defaultCalls()) / SCRIPT_CALLS;
  }

  static int setting(String name, int usual) {
    String value = System.getenv(name);
    return value == null ? usual : Integer.parseInt(value);
  }

  @Test
  void everyCommandAnswersAsStock() throws IOException {
    Map<String, String> differences = new TreeMap<>();
    try (Subject ours = ours();
        DataNode stock = DataNode.stock(folder, OPTIONS);
        Comparison comparison = new Comparison(ours.port(), stock.port())) {
      List<Grammar> grammars = grammars(stock.port());
      for (int script = 0; script < scripts(); script++) {
        int protocol = 2 + script % 2;
        List<Call> calls = script(grammars, new Random(SEED * 1_000_003L + script));
        Difference difference = comparison.run(calls, protocol);
        if (difference != null && !differences.containsKey(difference.call().words().getFirst())) {
          String told =
              difference
                  + "\n after"
                  + shortest(fewer -> comparison.run(fewer, protocol), calls, protocol);
          differences.put(difference.call().words().getFirst(), told);
        }
        if (differences.size() == MOST_DIFFERENCES) {
          break;
        }
      }
    }
    assertThat(differences.values()).as("differences, seed " + SEED).isEmpty();
  }

  /** Clients wait in the rows of keys, and are served by what others do, in the same order. */
  @Test
  void clientsThatWaitAreServedAsByStock() throws IOException {
    try (Subject ours = ours();
        DataNode stock = DataNode.stock(folder, OPTIONS)) {
      List<Grammar> grammars =
          grammars(stock.port()).stream().filter(DifferentialIT::isForCrowds).toList();
      for (int script = 0; script < scripts() / CROWD_COST; script++) {
        int protocol = 2 + script % 2;
        List<Call> calls = crowdScript(grammars, new Random(SEED * 1_000_003L + script));
        Runner runner = fewer -> runCrowds(ours.port(), stock.port(), fewer, protocol);
        Difference difference = runner.run(calls);
        if (difference != null) {
          fail("%s%n after%s", difference, shortest(runner, calls, protocol));
        }
      }
    }
  }

  /** Those whose answers follow from the calls before them. */
  static boolean isForCrowds(Grammar command) {
    return CROWD_GROUPS.contains(command.group())
        && (exactness(command) == Exactness.BYTES || EXACT_IN_CROWDS.contains(command.name()))
        && !command.name().startsWith("sort");
  }

  /** The first client never waits, so that there is always one who serves the others. */
  static List<Call> crowdScript(List<Grammar> grammars, Random random) {
    Map<Boolean, List<Grammar>> byPatience =
        grammars.stream()
            .collect(partitioningBy(command -> CallGenerator.mayWait(command.arguments())));
    CallGenerator generator = new CallGenerator(random, true);
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < SCRIPT_CALLS; i++) {
      int client = random.nextInt(CROWD);
      List<Grammar> choice = byPatience.get(client > 0 && random.nextBoolean());
      Grammar command = choice.get(random.nextInt(choice.size()));
      calls.add(new Call(client, generator.call(command), Exactness.BYTES));
    }
    return calls;
  }

  static Difference runCrowds(int oursPort, int stockPort, List<Call> calls, int protocol)
      throws IOException {
    try (Crowd ours = new Crowd(oursPort, CROWD, protocol);
        Crowd stock = new Crowd(stockPort, CROWD, protocol)) {
      for (Call call : calls) {
        String our = ours.call(call);
        String their = stock.call(call);
        if (!our.equals(their)) {
          return new Difference(call, our, their);
        }
      }
      String our = ours.digest();
      String their = stock.digest();
      return our.equals(their) ? null : new Difference(calls.getLast(), our, their);
    }
  }

  private static List<Grammar> grammars(int port) throws IOException {
    try (RawClient client = new RawClient(port)) {
      return Grammar.of(client).stream()
          .filter(command -> GROUPS.contains(command.group()))
          .filter(command -> !LEFT_OUT.contains(command.name()))
          .toList();
    }
  }

  private static List<Call> script(List<Grammar> grammars, Random random) {
    CallGenerator generator = new CallGenerator(random, false);
    // A few groups a script, so that its keys see many calls.
    List<String> groups = new ArrayList<>(GROUPS.stream().sorted().toList());
    while (groups.size() > 3) {
      groups.remove(random.nextInt(groups.size()));
    }
    List<Grammar> chosen =
        grammars.stream()
            .filter(command -> groups.contains(command.group()) && isFit(command, groups))
            .toList();
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < SCRIPT_CALLS; i++) {
      Grammar command = chosen.get(random.nextInt(chosen.size()));
      List<String> words = generator.call(command);
      Exactness exactness = takesAnyElements(words) ? Exactness.SUCCESS : exactness(command);
      if (!isValkeyForm(words)) {
        calls.add(new Call(words, exactness));
      }
    }
    return calls;
  }

  /** BITCOUNT with a start but no end, which is a syntax error in Redis. */
  static boolean isValkeyForm(List<String> words) {
    return words.getFirst().equals("bitcount") && words.size() == 3;
  }

  /** SORT of a set in no order: which of its elements a LIMIT leaves is open. */
  static boolean takesAnyElements(List<String> words) {
    List<String> upper = words.stream().map(word -> word.toUpperCase(Locale.ROOT)).toList();
    int by = upper.indexOf("BY");
    return upper.getFirst().startsWith("SORT")
        && upper.contains("LIMIT")
        && by > 0
        && by + 1 < words.size()
        && !words.get(by + 1).contains("*");
  }

  static boolean isFit(Grammar command, List<String> groups) {
    // A stock server turns a small sorted set that is sorted into a skiplist; ours leaves it.
    boolean scores = groups.contains("sorted-set") || groups.contains("geo");
    if (scores && command.name().startsWith("sort")) {
      return false;
    }
    // EXEC answers for all of a transaction at once, and a wrong call spoils it for both servers.
    Exactness exactness = exactness(command);
    return !groups.contains("transactions")
        || !command.hasTip("nondeterministic_output")
            && exactness != Exactness.BYTES_OR_ERRORS
            && exactness != Exactness.SUCCESS;
  }

  static Exactness exactness(Grammar command) {
    if (EXACTNESS.containsKey(command.name())) {
      return EXACTNESS.get(command.name());
    }
    if (command.hasTip("nondeterministic_output")) {
      return Exactness.SUCCESS;
    }
    return command.hasTip("nondeterministic_output_order") ? Exactness.ELEMENTS : Exactness.BYTES;
  }

  /** The script without calls, first many at once, that are not needed to find a difference. */
  static String shortest(Runner runner, List<Call> script, int protocol) throws IOException {
    List<Call> calls = script;
    for (int size = calls.size() / 2; size > 0; size /= 2) {
      for (int start = 0; start < calls.size(); ) {
        List<Call> fewer = new ArrayList<>(calls);
        fewer.subList(start, Math.min(start + size, fewer.size())).clear();
        if (runner.run(fewer) != null) {
          calls = fewer;
        } else {
          start += size;
        }
      }
    }
    StringBuilder text = new StringBuilder("\nHELLO " + protocol + "\n");
    for (Call call : calls) {
      text.append(call.client()).append("> ");
      text.append(Comparison.quoted(call.words())).append('\n');
    }
    return text.toString();
  }
}
