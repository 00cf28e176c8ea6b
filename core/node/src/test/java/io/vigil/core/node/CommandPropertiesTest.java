package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.keyspace.Database;
import io.vigil.core.resp.Reply;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What every command on data must keep, whatever it is called with. Names, options and flags come
 * from the declarations, so a command that is added is tried too.
 *
 * <ul>
 *   <li>It has exactly one reply and the client stays.
 *   <li>Declared READONLY, it changes nothing and tells replicas nothing.
 *   <li>Answering with an error, it has changed nothing.
 *   <li>It looks up no key but those by which access control lists judge it, and changes only those
 *       of them that are declared to be written.
 *   <li>Replicas come out equal, and the data survive a data file ({@link Shadow}).
 * </ul>
 */
class CommandPropertiesTest {
  private static final int CALLS = 10_000;
  private static final int EXTRA_CALLS = 500;
  private static final int CALLS_PER_SHADOW_CHECK = 100;
  private static final int CALLS_PER_FLUSH = 300;
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "", "\0", "{t}1", "{t}2");
  private static final List<String> NUMBERS = numbers();
  private static final List<String> VALUES =
      List.of("x", "hello", "3.14", "nan", "inf", "-inf", "*", "[", "(1", "[a", "+", "-", "\u00ff");

  /** Every other group of the command table is tried, so a new data type needs no entry here. */
  private static final Set<String> GROUPS_WITHOUT_DATA =
      Set.of("connection", "server", "cluster", "sentinel", "pubsub", "scripting", "transactions");

  /** MIGRATE talks to another server and PFSELFTEST takes seconds; both have tests of their own. */
  private static final Set<String> ELSEWHERE = Set.of("migrate", "pfselftest");

  /**
   * Commands that make names of keys from elements, and ask for the right to every key; and SCAN,
   * which looks at the types of what it finds.
   */
  private static final Set<String> BUILDS_KEYS = Set.of("sort", "sort_ro", "scan");

  /** Commands that look at where an element goes only once they have one: chance may miss it. */
  private static final Set<String> MOVES =
      Set.of("lmove", "lmovem", "rpoplpush", "blmove", "blmovem", "brpoplpush");

  private static final int WRITES =
      KeyFlag.INSERT.mask() | KeyFlag.UPDATE.mask() | KeyFlag.DELETE.mask();

  private static List<String> numbers() {
    List<String> numbers = new ArrayList<>(List.of("0", "1", "-1", "2", "3", "10"));
    for (int bits : List.of(31, 32, 62, 63)) {
      java.math.BigInteger power = java.math.BigInteger.TWO.pow(bits);
      for (long near : List.of(-1L, 0L, 1L)) {
        numbers.add(power.add(java.math.BigInteger.valueOf(near)).toString());
        numbers.add(power.negate().add(java.math.BigInteger.valueOf(near)).toString());
      }
    }
    return List.copyOf(numbers);
  }

  /** A command as COMMAND and COMMAND DOCS describe it. */
  private record Declared(String name, int arity, Set<String> flags, List<String> tokens) {}

  private CommandTester tester = Shadow.original();
  private TestClient observer = tester.connect();
  private final List<String> history = new ArrayList<>();
  private final Set<String> fullyUsed = new LinkedHashSet<>();
  private final Set<String> partlyUsed = new LinkedHashSet<>();

  /** There the keys lie in a table for each slot, and most commands with several keys fail. */
  @Test
  @Tag("slow")
  void everyCommandKeepsItInAClusterToo() {
    tester = Shadow.original("cluster-enabled yes\n");
    observer = tester.connect();
    tester.run("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
    tester.world().advanceMs(3000);
    assertThat(tester.text("SET", "a", "1")).isEqualTo("+OK\r\n");
    tester.run("DEL", "a"); // A shadow begins beside an empty node.
    everyCommandKeepsWhatItDeclares(4);
  }

  @ParameterizedTest
  @ValueSource(longs = 2)
  @Tag("slow")
  void everyCommandKeepsItWithMoreSeeds(long seed) {
    everyCommandKeepsWhatItDeclares(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void everyCommandKeepsWhatItDeclares(long seed) {
    // SETRANGE and SETBIT far out are errors then, not hundreds of megabytes.
    tester.configure("proto-max-bulk-len", "1mb");
    Shadow shadow = Shadow.of(tester);
    List<Declared> commands = declared();
    assertThat(commands)
        .hasSizeGreaterThan(40)
        .extracting(Declared::name)
        .contains("set", "arset")
        .containsAll(TestTypes.ALL.commands().stream().map(CommandSpec::name).toList());
    Random random = new Random(seed);
    for (int call = 1; call <= CALLS; call++) {
      Declared command = commands.get(random.nextInt(commands.size()));
      check(command, words(command, random));
      if (call % CALLS_PER_SHADOW_CHECK == 0) {
        shadow.verify();
        history.clear();
        if (call % CALLS_PER_FLUSH == 0) {
          // Streams and strings stay for good and would leave no room for the rest.
          tester.run("FLUSHALL");
        }
      }
    }
    // Chance may have drawn only calls that need no key, such as ARLASTITEMS with a count of 0.
    for (Declared command : commands) {
      for (int call = 0; call < EXTRA_CALLS && isOnlyPartlyUsed(command); call++) {
        check(command, words(command, random));
      }
    }
    partlyUsed.removeAll(fullyUsed);
    partlyUsed.removeAll(MOVES);
    assertThat(partlyUsed).as("judged by keys that are never looked up").isEmpty();
  }

  private boolean isOnlyPartlyUsed(Declared command) {
    return partlyUsed.contains(command.name) && !fullyUsed.contains(command.name);
  }

  /**
   * Commands whose keys may stand anywhere, called by their own grammar: options come in any order
   * and twice, and names look like options. Not MSETEX: what it makes is due a moment later, when a
   * command that reads finds it.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("extended")
  void keysAreFoundBehindWhateverStandsBeforeThem(long seed) {
    List<Declared> commands =
        declared().stream()
            .filter(each -> each.flags.contains("movablekeys") && !each.name.equals("msetex"))
            .toList();
    assertThat(commands).hasSizeGreaterThan(10);
    Random random = new Random(seed);
    for (int call = 1; call <= CALLS; call++) {
      Declared command = commands.get(random.nextInt(commands.size()));
      List<String> words = new ArrayList<>(List.of(command.name));
      Command inTable = tester.node().services().table().find(Arguments.of(command.name), 0);
      addByGrammar(words, inTable.spec().arguments(), command.tokens, random);
      check(command, words.toArray(String[]::new));
      if (call % CALLS_PER_FLUSH == 0) {
        history.clear();
        tester.run("FLUSHALL");
      }
      if (call % CALLS_PER_FLUSH == 1) {
        tester.run("RPUSH", "a", "1", "2");
        tester.run("GEOADD", "b", "1", "1", "here");
      }
    }
  }

  private static void addByGrammar(
      List<String> words, List<ArgumentSpec> grammar, List<String> tokens, Random random) {
    List<ArgumentSpec> parts = new ArrayList<>(grammar);
    Collections.swap(parts, random.nextInt(parts.size()), random.nextInt(parts.size()));
    for (ArgumentSpec part : parts) {
      for (int times = part.isOptional() ? random.nextInt(3) : 1; times > 0; times--) {
        if (part.tokenWord() != null) {
          words.add(part.tokenWord());
        }
        switch (part.type()) {
          case PURE_TOKEN -> {}
          case INTEGER, DOUBLE, UNIX_TIME -> words.add("1");
          case BLOCK -> addByGrammar(words, part.parts(), tokens, random);
          case ONEOF -> {
            ArgumentSpec one = part.parts().get(random.nextInt(part.parts().size()));
            addByGrammar(words, List.of(one), tokens, random);
          }
          case STRING, KEY, PATTERN ->
              words.add(pick(tokens.isEmpty() || random.nextBoolean() ? KEYS : tokens, random));
        }
      }
    }
  }

  private void check(Declared command, String[] words) {
    history.add(String.join(" ", words));
    String digest = observer.raw("DEBUG", "DIGEST");
    List<Reply> before = values();
    long offset = tester.node().stream().offset();
    Set<String> lookedUp = new LinkedHashSet<>();
    onLookup((key, from, length) -> lookedUp.add(text(key, from, length)));
    Reply reply = call(words);
    onLookup(null);
    checkLookups(command, words, lookedUp, reply);
    assertThat(tester.client().isClosed()).as("closed; %s", lastOnes()).isFalse();
    assertThat(tester.client().takeText()).as("a second reply; %s", lastOnes()).isEmpty();
    boolean same = observer.raw("DEBUG", "DIGEST").equals(digest);
    if (reply instanceof Reply.Failure) {
      assertThat(same).as("failed with %s, and changed data; %s", reply, lastOnes()).isTrue();
    }
    // PFCOUNT keeps its result in the value, and Redis declares CF.COMPACT read-only by mistake.
    if (command.flags.contains("readonly")
        && !List.of("pfcount", "cf.compact").contains(command.name)) {
      assertThat(same).as("readonly, and changed data; %s", lastOnes()).isTrue();
      assertThat(tester.node().stream().offset()).as("readonly; %s", lastOnes()).isEqualTo(offset);
    }
    if (!same && !(reply instanceof Reply.Failure)) {
      checkKeys(before, words);
    }
  }

  private List<String> lastOnes() {
    return history.subList(Math.max(0, history.size() - 5), history.size());
  }

  private void onLookup(Database.LookupListener listener) {
    for (int i = 0; i < tester.node().keyspace().databaseCount(); i++) {
      tester.node().keyspace().database(i).onLookup(listener);
    }
  }

  private static String text(byte[] bytes, int from, int length) {
    return new String(bytes, from, length, StandardCharsets.ISO_8859_1);
  }

  /** By name, the flags of the keys by which access control lists judge the words. */
  private Map<String, Integer> judgedKeys(String[] words) {
    Map<String, Integer> judged = new LinkedHashMap<>();
    Arguments arguments = Arguments.of(words);
    Command command = tester.node().services().table().find(arguments, 0);
    KeyPositions positions = new KeyPositions();
    // With fewer words than it takes a command is refused before anybody looks for its keys.
    if (command != null && words.length >= Math.abs(command.spec().arity())) {
      command.findJudgedKeys(arguments, 0, positions);
      for (int i = 0; i < positions.count(); i++) {
        judged.merge(
            arguments.text(positions.position(i)), positions.flags(i), (one, other) -> one | other);
      }
    }
    return judged;
  }

  private void checkLookups(Declared command, String[] words, Set<String> lookedUp, Reply reply) {
    Set<String> judged = judgedKeys(words).keySet();
    if (!BUILDS_KEYS.contains(command.name)) {
      assertThat(judged).as("looked up; %s", lastOnes()).containsAll(lookedUp);
    }
    if (!judged.isEmpty() && lookedUp.containsAll(judged)) {
      fullyUsed.add(command.name);
    } else if (!judged.isEmpty() && !(reply instanceof Reply.Failure)) {
      partlyUsed.add(command.name);
    }
  }

  /** Not SWAPDB, which has no keys, and not PFCOUNT, which keeps its result in the value. */
  private void checkKeys(List<Reply> before, String[] words) {
    if (words[0].equals("swapdb") || words[0].equals("pfcount")) {
      return;
    }
    List<Reply> after = values();
    Map<String, Integer> judged = judgedKeys(words);
    for (int i = 0; i < KEYS.size(); i++) {
      if (!before.get(i).equals(after.get(i))) {
        int flags = judged.getOrDefault(KEYS.get(i), 0);
        // Commands of Redis's modules declare a key that they write with RW alone.
        assertThat(flags & (words[0].contains(".") ? WRITES | KeyFlag.RW.mask() : WRITES))
            .as("flags of a key changed by %s", history.getLast())
            .isNotZero();
      }
    }
  }

  /** Digests of the values of all keys. */
  private List<Reply> values() {
    List<String> words = new ArrayList<>(List.of("DEBUG", "DIGEST-VALUE"));
    words.addAll(KEYS);
    return ((Reply.Array) observer.call(words.toArray(String[]::new))).elements();
  }

  /** The reply; a client that waits is told that its time is up. */
  private Reply call(String[] words) {
    TestClient client = tester.client();
    Reply reply = client.call(words);
    if (reply == null && !client.isClosed()) {
      observer.call("CLIENT", "UNBLOCK", "1");
      observer.call("CLIENT", "UNBLOCK", "2");
      client.pump();
      reply = client.next();
    }
    assertThat(reply).as("no reply; %s", lastOnes()).isNotNull();
    return reply;
  }

  private String[] words(Declared command, Random random) {
    int least = Math.abs(command.arity);
    int most = command.arity < 0 ? least + 6 : least;
    int count = least + random.nextInt(most - least + 1);
    if (random.nextInt(20) == 0) {
      count += random.nextInt(3) - 1;
    }
    String[] words = new String[Math.max(1, count)];
    words[0] = command.name;
    for (int i = 1; i < words.length; i++) {
      words[i] = word(command, i, random);
    }
    return words;
  }

  private static String word(Declared command, int index, Random random) {
    int kind = random.nextInt(index == 1 ? 7 : 14);
    if (kind < 5) {
      return pick(KEYS, random);
    }
    if (kind < 7) {
      return pick(VALUES, random);
    }
    if (kind < 11 || command.tokens.isEmpty()) {
      return modest(pick(NUMBERS, random), random);
    }
    return pick(command.tokens, random);
  }

  /** A large number in one of three cases only: most calls are to do something. */
  private static String modest(String number, Random random) {
    return number.length() > 2 && random.nextInt(3) > 0 ? "1" : number;
  }

  private static String pick(List<String> from, Random random) {
    return from.get(random.nextInt(from.size()));
  }

  private List<Declared> declared() {
    List<Declared> declared = new ArrayList<>();
    for (Reply each : ((Reply.Array) observer.call("COMMAND")).elements()) {
      List<Reply> fields = ((Reply.Array) each).elements();
      String name = fields.getFirst().asText();
      Set<String> flags = new LinkedHashSet<>();
      members(fields.get(2)).forEach(flag -> flags.add(flag.asText()));
      Reply docs = observer.call("COMMAND", "DOCS", name);
      if (!GROUPS_WITHOUT_DATA.contains(textBehind(docs, "group")) && !ELSEWHERE.contains(name)) {
        List<String> tokens = new ArrayList<>();
        collectTokens(docs, tokens);
        members(fields.get(9))
            .forEach(sub -> tokens.add(afterBar(members(sub).getFirst().asText())));
        int arity = (int) ((Reply.Int) fields.get(1)).value();
        declared.add(new Declared(name, arity, flags, tokens));
      }
    }
    return declared;
  }

  private static String afterBar(String name) {
    return name.substring(name.indexOf('|') + 1);
  }

  private static List<Reply> members(Reply reply) {
    return switch (reply) {
      case Reply.Array array -> array.elements();
      case Reply.SetReply set -> set.elements();
      default -> List.of();
    };
  }

  private static String textBehind(Reply reply, String name) {
    List<Reply> elements = members(members(reply).get(1));
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      if (elements.get(i).asText().equals(name)) {
        return elements.get(i + 1).asText();
      }
    }
    return "";
  }

  private static void collectTokens(Reply reply, List<String> tokens) {
    List<Reply> elements = members(reply);
    for (int i = 0; i < elements.size(); i++) {
      Reply element = elements.get(i);
      if (element instanceof Reply.Bulk bulk
          && bulk.text().equals("token")
          && i + 1 < elements.size()) {
        tokens.add(elements.get(i + 1).asText());
      }
      collectTokens(element, tokens);
    }
  }
}
