package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import io.vigil.core.spec.BundledModule;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Keeps {@code docs/reference/commands.md} what the declarations say. Who adds a command writes the
 * page anew by running this test with {@code VIGIL_WRITE_PAGES=yes} in the environment.
 */
class CommandsPageTest {
  private static final String PAGE =
      """
      # Commands

      This page lists the commands that Vigil supports. For the commands of Redis and Valkey, their
      manuals apply, apart from [a few differences](differences.md).

      <!-- Generated: VIGIL_WRITE_PAGES=yes dev/quick test PageTest -->

      ## Vigil's own commands

      CONSISTENCY manages a group, or the voters in strong mode. SHARDS exists on the nodes of [shards](../operate/shards.md).
      `CONSISTENCY HELP` and `SHARDS HELP` show the arguments.

      | Command | Purpose |
      |---|---|
      %s
      A node of a group also answers the SENTINEL lookups of clients.
      These commands are internal to imports, restores and slot moves: %s.

      ## Commands of Redis and Valkey

      Vigil has %s.

      ### In all three servers

      | Category | Commands |
      |---|---|
      %s
      ### Newer commands

      | From | Commands |
      |---|---|
      %s
      ### What is different

      %s
      ### Missing from newer releases

      Vigil lacks these commands, although it reads the files of these releases:

      - Redis 8.10: %s.
      - Redis 8.12: BLESS, BITRANGEINTARRAY, ZMOVE, BZMOVE, ZMOVEMEMBER, the commands for the TTLs of set members, such as SEXPIRE and STTL, and the new options of the `CMS` commands.
      - Valkey 9.2: the `PH` commands of path hashes, ACL SETROLE, GETROLE, DELROLE, ROLES and DIGEST, CONFIG INFO, Valkey's form of HOTKEYS, and the new options of EXEC, MOVE, SISMEMBER and ZRANGE.

      ## Commands of the bundled modules

      Redis 8 has these commands in modules. In Vigil, [the data types](data-types.md) and
      [search](search.md) are built in. Most names with an underscore are internal to replication.

      | Prefix | Commands |
      |---|---|
      %s\
      """;

  private static final String ALL_SERVERS = "789";
  private static final List<String> SERVERS = List.of("Redis 7.2", "Redis 8.10", "Valkey 9.1");

  /**
   * A command of Redis or Valkey.
   *
   * @param servers which of them have it, as in {@code -89}
   * @param difference what is different here, or null
   */
  private record Known(String servers, String difference) {
    static Known of(String servers, String difference) {
      return difference != null && difference.startsWith("8: ")
          ? new Known(servers, "Compared with Redis 8, " + difference.substring(3))
          : new Known(servers, difference);
    }

    boolean in(int server) {
      return servers.charAt(server) != '-';
    }

    String serverNames() {
      return IntStream.range(0, SERVERS.size())
          .filter(this::in)
          .mapToObj(SERVERS::get)
          .collect(Collectors.joining(" and "));
    }
  }

  /** What COMMAND DOCS says of a command. */
  private record Declared(String category, String summary) {}

  private static Map<String, Known> known() {
    Map<String, Known> known = new TreeMap<>();
    try (InputStream file = CommandsPageTest.class.getResourceAsStream("/commands-of-others.txt")) {
      String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.lines().filter(each -> !each.startsWith("#")).toList()) {
        String[] halves = line.substring(4).split(" \\| ", 2);
        String difference = halves.length == 2 ? halves[1] : null;
        known.put(halves[0], Known.of(line.substring(0, 3), difference));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return known;
  }

  /** The commands of a node of a shard, which has those of all modes. */
  private static Map<String, Declared> declared() {
    CommandTester tester =
        new CommandTester(
            "bind 127.0.0.1\nvigil-group 127.0.0.1:6379\nvigil-shards 127.0.0.1:6379");
    Map<String, Declared> commands = new TreeMap<>();
    collect(tester.run("COMMAND", "DOCS"), commands);
    return commands;
  }

  private static void collect(Reply docs, Map<String, Declared> commands) {
    pairs(docs)
        .forEach(
            (name, doc) -> {
              Map<String, Reply> fields = pairs(doc);
              commands.put(
                  name.replace('|', ' '),
                  new Declared(fields.get("group").asText(), fields.get("summary").asText()));
              if (fields.containsKey("subcommands")) {
                collect(fields.get("subcommands"), commands);
              }
            });
  }

  private static Map<String, Reply> pairs(Reply reply) {
    Map<String, Reply> pairs = new TreeMap<>();
    List<Reply> elements = reply.elements();
    for (int i = 0; i < elements.size(); i += 2) {
      pairs.put(elements.get(i).asText(), elements.get(i + 1));
    }
    return pairs;
  }

  private static String code(String name) {
    return "`" + name.toUpperCase(Locale.ROOT) + "`";
  }

  private static String page() {
    Map<String, Known> known = known();
    Map<String, Declared> declared = declared();
    StringBuilder own = new StringBuilder();
    StringJoiner internal = new StringJoiner(", ");
    StringBuilder differences = new StringBuilder();
    Table byCategory = new Table();
    Table byServers = new Table();
    Table byPrefix = new Table();
    declared.forEach(
        (name, command) -> {
          Known other = known.get(name);
          if (other != null) {
            if (other.servers.equals(ALL_SERVERS)) {
              byCategory.add(command.category, name);
            } else {
              byServers.add(other.serverNames(), name);
            }
            if (other.difference != null) {
              differences.append("- " + code(name) + ": " + other.difference + "\n");
            }
          } else if (name.contains(".")) {
            // Some exist only so that a Redis primary's stream can be followed.
            if (!BundledModule.leavesOut(name.toUpperCase(Locale.ROOT))) {
              byPrefix.add(code(name.substring(0, name.indexOf('.'))), name);
            }
          } else if (name.matches("(import|restore)-.*")) {
            internal.add(code(name));
          } else if (!name.matches("sentinel.*|(consistency|shards)( help)?")) {
            own.append("| " + code(name) + " | " + command.summary + " |\n");
          }
        });
    String missing =
        known.keySet().stream()
            .filter(name -> !declared.containsKey(name))
            .map(name -> name.toUpperCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    String counts = counts(known, declared.keySet());
    return PAGE.formatted(
        own, internal, counts, byCategory, byServers, differences, missing, byPrefix);
  }

  /** How many of each server's commands Vigil has. */
  private static String counts(Map<String, Known> known, Set<String> declared) {
    List<String> counts = new ArrayList<>();
    for (int i = 0; i < SERVERS.size(); i++) {
      int server = i;
      List<String> all =
          known.keySet().stream().filter(name -> known.get(name).in(server)).toList();
      long here = all.stream().filter(declared::contains).count();
      counts.add(
          here
              + " of the "
              + all.size()
              + (i == 0 ? " commands and subcommands of " : " of ")
              + SERVERS.get(i));
    }
    return counts.get(0) + ", " + counts.get(1) + ", and " + counts.get(2);
  }

  /** The rows of a Markdown table, each with a label and a list of commands. */
  private static final class Table {
    private final Map<String, String> rows = new TreeMap<>();

    void add(String label, String command) {
      rows.merge(label, code(command), (a, b) -> a + ", " + b);
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      rows.forEach((label, commands) -> text.append("| " + label + " | " + commands + " |\n"));
      return text.toString();
    }
  }

  @Test
  void thePageIsCurrent() throws IOException {
    Path file = Path.of("../..", "docs/reference/commands.md");
    String page = page();
    if ("yes".equals(System.getenv("VIGIL_WRITE_PAGES"))) {
      Files.writeString(file, page);
    }
    assertThat(Files.readString(file))
        .as(
            "docs/reference/commands.md; to write it: VIGIL_WRITE_PAGES=yes dev/quick test"
                + " CommandsPage")
        .isEqualTo(page);
  }
}
