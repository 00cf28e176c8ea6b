package io.vigil.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code --bigkeys}, {@code --memkeys} and {@code --hotkeys} against canned replies. The expected
 * texts are those of redis-cli 7.0.15.
 */
class KeySurveyTest {
  private static final String INTRODUCTION =
      """

      # Scanning the entire keyspace to find %s keys as well as
      # average sizes per key type.  You can use -i 0.1 to sleep 0.1 sec
      # per 100 SCAN commands (not usually needed).

      """;
  private static final String BIG = INTRODUCTION.formatted("biggest");
  private static final String HOT = INTRODUCTION.formatted("hot");
  private static final String SUMMARY = "\n-------- summary -------\n\n";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** Runs the whole client; returns the exit code. */
  private int run(FakeServer server, String... arguments) {
    List<byte[]> words = words(arguments);
    words.addAll(words("-p", Integer.toString(server.port())));
    ByteArrayInputStream in = new ByteArrayInputStream(new byte[0]);
    PrintStream errors = new PrintStream(err, true, StandardCharsets.UTF_8);
    return new CliMain(words, Map.of(), in, out, errors, false, false).run();
  }

  private static List<byte[]> words(String... arguments) {
    List<byte[]> words = new ArrayList<>();
    for (String argument : arguments) {
      words.add(argument.getBytes(StandardCharsets.UTF_8));
    }
    return words;
  }

  private static String page(String cursor, String... keys) {
    StringBuilder page = new StringBuilder("*2\r\n" + bulk(cursor) + "*" + keys.length + "\r\n");
    for (String key : keys) {
      page.append(bulk(key));
    }
    return page.toString();
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  /** A server whose replies are given by blanks, but for the pages of keys. */
  private static FakeServer server(Object... replies) throws IOException {
    List<String> wire = new ArrayList<>();
    for (Object reply : replies) {
      String text = reply.toString();
      if (text.startsWith("*")) {
        wire.add(text);
      } else {
        for (String line : text.split(" ")) {
          wire.add(line + "\r\n");
        }
      }
    }
    return new FakeServer(wire.toArray(String[]::new));
  }

  @Test
  void theBiggestKeyOfEachTypeIsNamed() throws IOException {
    try (FakeServer server =
        server(
            ":16",
            page("7", "a", "\"\n\0\u00ff", "gone", "l", "s"),
            "+string +string +none +list +set :3 :9 :2 :4",
            page("0", "h", "z", "x", "changed", "b"),
            "+hash +zset +stream +set +string :5 :6 :7 -WRONGTYPE :5")) {
      assertThat(run(server, "--bigkeys")).isZero();
      assertThat(server.commands())
          .startsWith("DBSIZE", "SCAN 0", "TYPE a")
          .contains("STRLEN a", "LLEN l", "SCARD s", "SCAN 7", "HLEN h", "ZCARD z", "XLEN x")
          .hasSize(22);
    }
    assertThat(out.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            BIG
                + """
                [00.00%] Biggest string found so far '"a"' with 3 bytes
                [00.00%] Biggest string found so far '"\\"\\n\\x00\\xff"' with 9 bytes
                [00.00%] Biggest list   found so far '"l"' with 2 items
                [00.00%] Biggest set    found so far '"s"' with 4 members
                [25.00%] Biggest hash   found so far '"h"' with 5 fields
                [25.00%] Biggest zset   found so far '"z"' with 6 members
                [25.00%] Biggest stream found so far '"x"' with 7 entries
                """
                + SUMMARY
                + """
                Sampled 9 keys in the keyspace!
                Total key length in bytes is 18 (avg len 2.00)

                Biggest   list found '"l"' has 2 items
                Biggest   hash found '"h"' has 5 fields
                Biggest string found '"\\"\\n\\x00\\xff"' has 9 bytes
                Biggest stream found '"x"' has 7 entries
                Biggest    set found '"s"' has 4 members
                Biggest   zset found '"z"' has 6 members

                1 lists with 2 items (11.11% of keys, avg size 2.00)
                1 hashs with 5 fields (11.11% of keys, avg size 5.00)
                3 strings with 17 bytes (33.33% of keys, avg size 5.67)
                1 streams with 7 entries (11.11% of keys, avg size 7.00)
                2 sets with 4 members (22.22% of keys, avg size 2.00)
                1 zsets with 6 members (11.11% of keys, avg size 6.00)
                """);
    assertThat(err.toString(StandardCharsets.UTF_8))
        .isEqualTo("Warning:  SCARD on 'changed' failed (may have changed type)\n");
  }

  @Test
  void anEmptyServerHasASummaryToo() throws IOException {
    try (FakeServer server = server(":0", page("0"))) {
      assertThat(run(server, "--bigkeys")).isZero();
    }
    assertThat(out.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            BIG
                + SUMMARY
                + """
                Sampled 0 keys in the keyspace!
                Total key length in bytes is 0 (avg len 0.00)


                0 hashs with 0 fields (00.00% of keys, avg size 0.00)
                0 lists with 0 items (00.00% of keys, avg size 0.00)
                0 strings with 0 bytes (00.00% of keys, avg size 0.00)
                0 streams with 0 entries (00.00% of keys, avg size 0.00)
                0 sets with 0 members (00.00% of keys, avg size 0.00)
                0 zsets with 0 members (00.00% of keys, avg size 0.00)
                """);
  }

  @Test
  void memoryIsAskedForWithAndWithoutSamples() throws IOException {
    try (FakeServer server = server(":1", page("0", "k"), "+hash :64")) {
      assertThat(run(server, "--memkeys-samples", "5", "--pattern", "k*")).isZero();
      assertThat(server.commands())
          .containsExactly("DBSIZE", "SCAN 0 MATCH k*", "TYPE k", "MEMORY USAGE k SAMPLES 5");
    }
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("\nBiggest   hash found '\"k\"' has 64 bytes\n\n0 strings with 0 bytes (00.00%")
        .contains("\n1 hashs with 64 bytes (100.00% of keys, avg size 64.00)\n");
    try (FakeServer server = server(":1", page("0", "k"), "+module-type :64")) {
      assertThat(run(server, "--memkeys")).isZero();
      assertThat(server.commands()).endsWith("MEMORY USAGE k");
    }
    assertThat(out.toString(StandardCharsets.UTF_8))
        .endsWith("\n1 module-types with 64 bytes (100.00% of keys, avg size 64.00)\n");
  }

  @Test
  void keysUsedMostComeFirst() throws IOException {
    try (FakeServer server =
        server(":4", page("0", "a", "gone", "b", "c", "d"), ":5 $-1 :7 :5 :0")) {
      assertThat(run(server, "--hotkeys")).isZero();
      assertThat(server.commands()).contains("OBJECT FREQ a");
    }
    assertThat(out.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            HOT
                + """
                [00.00%] Hot key '"a"' found so far with counter 5
                [00.00%] Hot key '"b"' found so far with counter 7
                [00.00%] Hot key '"c"' found so far with counter 5
                """
                + SUMMARY
                + "Sampled 5 keys in the keyspace!\n"
                + "hot key found with counter: 7\tkeyname: \"b\"\n"
                + "hot key found with counter: 5\tkeyname: \"a\"\n"
                + "hot key found with counter: 5\tkeyname: \"c\"\n");
    assertThat(err.toString(StandardCharsets.UTF_8))
        .isEqualTo("Warning: OBJECT freq on '\"gone\"' failed (may have been deleted)\n");
  }

  @Test
  void sixteenHotKeysAreKept() throws IOException {
    String sixteen = "a b c d e f g h i j k l m n o p";
    String counters = ":2 " + ":3 ".repeat(15);
    try (FakeServer server =
        server(
            ":18", page("7", sixteen.split(" ")), counters, page("0", "cool", "warm"), ":2 :3")) {
      assertThat(run(server, "--hotkeys")).isZero();
    }
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("Hot key '\"warm\"' found so far with counter 3\n")
        .doesNotContain("cool")
        .endsWith("keyname: \"p\"\nhot key found with counter: 3\tkeyname: \"warm\"\n");
  }

  @Test
  void withoutAnLfuPolicyThereAreNoCounters() throws IOException {
    try (FakeServer server = server(":1", page("0", "a"), "-ERR")) {
      assertThat(run(server, "--hotkeys")).isEqualTo(1);
    }
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo(HOT);
    assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo("Error: ERR\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-NOAUTH | Couldn't determine DBSIZE: NOAUTH",
        "+OK | Non INTEGER response from DBSIZE!",
        ":1 -ERR | SCAN error: ERR",
        ":1 | '\nI/O error'",
        ":1 page | Error getting type for key 'a' (3: Server closed the connection)",
        ":1 page -ERR | TYPE returned an error: ERR",
        ":1 page +set | Error getting size for key 'a' (3: Server closed the connection)",
      })
  void errorsEndIt(String replies, String message) throws IOException {
    Object[] wire = replies.split(" ");
    for (int i = 0; i < wire.length; i++) {
      wire[i] = wire[i].equals("page") ? page("0", "a") : wire[i];
    }
    try (FakeServer server = server(wire)) {
      assertThat(run(server, "--bigkeys")).isEqualTo(1);
    }
    assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo(message + "\n");
  }

  /** Ctrl-C during the second pause. */
  private static final class SecondPause implements Interrupts {
    final List<Long> pauses = new ArrayList<>();

    @Override
    public boolean hasCome() {
      return pauses.size() == 2;
    }

    @Override
    public void pause(long milliseconds) {
      pauses.add(milliseconds);
    }

    @Override
    public void close() {}
  }

  @Test
  void anInterruptEndsTheWalkButNotTheSummary() throws IOException {
    List<Object> replies = new ArrayList<>(List.of(":800"));
    for (int i = 0; i < 300; i++) {
      Collections.addAll(replies, page("7", "a"), ":1");
    }
    SecondPause interrupts = new SecondPause();
    try (FakeServer server = server(replies.toArray());
        RedisConnection connection =
            RedisConnection.open(new Address.Tcp("127.0.0.1", server.port()))) {
      CliOptions options = OptionsParser.parse(words("--hotkeys", "-i", "0.5"), false);
      PrintStream errors = new PrintStream(err, true, StandardCharsets.UTF_8);
      assertThat(new HotKeys(options, connection, out, errors, interrupts).run()).isZero();
    }
    assertThat(interrupts.pauses).containsExactly(500L, 500L);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains(SUMMARY + "[24.88%] Sampled 200 keys in the keyspace!\nhot key found");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 7, 00.00",
    "1, 800, 00.12",
    "3, 800, 00.38",
    "7, 7, 100.00",
    "0, 0, ' -nan'",
    "3, 0, '  inf'"
  })
  void percentagesAreThoseOfC(long part, long whole, String text) {
    assertThat(KeySurvey.percentage(part, whole)).isEqualTo(text);
  }
}
