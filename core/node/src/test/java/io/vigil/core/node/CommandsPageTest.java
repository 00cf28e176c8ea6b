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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Keeps {@code docs/reference/commands.md} what the declarations say. Who adds a command writes the page anew
 * by running this test with {@code VIGIL_WRITE_PAGES=yes} in the environment.
 */
class CommandsPageTest {
  private static final String PAGE =
      """
      # Commands

      This page lists the commands that Vigil supports. For the commands of Redis and Valkey, their
      manuals apply, apart from [a few differences](differences.md).

      <!-- Generated: VIGIL_WRITE_PAGES=yes dev/quick test PageTest -->

      ## Vigil's own commands

      CONSISTENCY manages a [group](../start/try-it.md) or [strong mode](../concepts/guarantees.md#strong-mode).
      SHARDS exists on the nodes of [shards](../operate/shards.md). Their HELP subcommands show the arguments.
      The other commands are internal to `vigil import`, restores and slot moves.

      | Command | Purpose |
      |---|---|
      %s
      A node of a group also answers the [SENTINEL lookups](../clients/connect.md#sentinel-clients) of clients.

      ## Commands of the bundled modules

      Redis 8 has these commands in modules. In Vigil, [the data types](data-types.md) and
      [search](search.md) are built in. Most names with an underscore are internal to replication.

      | Prefix | Commands |
      |---|---|
      %s
      ## Commands of Redis and Valkey

      The columns stand for Redis 7.2, Redis 8.10 and Valkey 9.1. "Yes" means that Vigil supports
      that server's command, and "different" refers to [the list below](#what-is-different).
      An empty cell means that the server in that column lacks the command.

      | | Redis 7.2 | Redis 8 | Valkey 9 |
      |---|---|---|---|
      %s
      ## Missing from newer releases

      Vigil reads [the files](../operate/persistence.md#file-compatibility) of Redis 8.12 and Valkey 9.2, but lacks these commands of theirs:

      - Redis 8.12: BLESS, BITRANGEINTARRAY, ZMOVE, BZMOVE, ZMOVEMEMBER, the commands for the TTLs of set members, such as SEXPIRE and STTL, and the new options of the `CMS` commands.
      - Valkey 9.2: the `PH` commands of path hashes, ACL SETROLE, GETROLE, DELROLE, ROLES and DIGEST, CONFIG INFO, Valkey's form of HOTKEYS, and the new options of EXEC, MOVE, SISMEMBER and ZRANGE.

      ## What is different

      %s\
      """;

  /**
   * A command of others.
   *
   * @param servers which of them have it
   * @param differsFrom from which of them it differs here
   * @param difference what is different, or null
   */
  private record Known(String servers, String differsFrom, String difference) {
    static Known of(String servers, String difference) {
      return difference != null && difference.startsWith("8: ")
          ? new Known(servers, "8", "Compared with Redis 8, " + difference.substring(3))
          : new Known(servers, difference == null ? "" : servers, difference);
    }

    boolean in(char server) {
      return servers.indexOf(server) >= 0;
    }

    boolean differsFrom(char server) {
      return differsFrom.indexOf(server) >= 0;
    }
  }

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

  /** The summaries by command name, from a node of a shard, which has the commands of all modes. */
  private static Map<String, String> declared() {
    CommandTester tester =
        new CommandTester(
            "bind 127.0.0.1\nvigil-group 127.0.0.1:6379\nvigil-shards 127.0.0.1:6379");
    Map<String, String> summaries = new TreeMap<>();
    collect(tester.run("COMMAND", "DOCS"), summaries);
    return summaries;
  }

  private static void collect(Reply docs, Map<String, String> summaries) {
    pairs(docs)
        .forEach(
            (name, doc) -> {
              Map<String, Reply> fields = pairs(doc);
              summaries.put(name.replace('|', ' '), fields.get("summary").asText());
              if (fields.containsKey("subcommands")) {
                collect(fields.get("subcommands"), summaries);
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
    Map<String, String> declared = declared();
    StringBuilder own = new StringBuilder();
    StringBuilder differences = new StringBuilder();
    Map<String, String> byPrefix = new TreeMap<>();
    declared.forEach(
        (name, summary) -> {
          if (known.containsKey(name)) {
            if (known.get(name).difference != null) {
              differences.append("- " + code(name) + ": " + known.get(name).difference + "\n");
            }
          } else if (name.contains(".")) {
            // Some exist only so that a Redis primary's stream can be followed.
            if (!BundledModule.leavesOut(name.toUpperCase(Locale.ROOT))) {
              byPrefix.merge(
                  code(name.substring(0, name.indexOf('.'))), code(name), (a, b) -> a + ", " + b);
            }
          } else if (!name.startsWith("sentinel")) {
            own.append("| " + code(name) + " | " + summary + " |\n");
          }
        });
    StringBuilder modules = new StringBuilder();
    byPrefix.forEach((prefix, names) -> modules.append("| " + prefix + " | " + names + " |\n"));
    return PAGE.formatted(own, modules, support(known, declared.keySet()), differences);
  }

  private static String support(Map<String, Known> known, Set<String> declared) {
    StringBuilder page = new StringBuilder();
    int[] here = new int[3];
    int[] all = new int[3];
    StringBuilder rows = new StringBuilder();
    known.forEach(
        (name, command) -> {
          boolean has = declared.contains(name);
          rows.append("| ").append(code(name)).append(" |");
          for (int i = 0; i < 3; i++) {
            char server = "789".charAt(i);
            boolean there = command.in(server);
            all[i] += there ? 1 : 0;
            here[i] += there && has ? 1 : 0;
            String answer = !has ? "no" : command.differsFrom(server) ? "different" : "yes";
            rows.append(' ').append(there ? answer : "").append(" |");
          }
          rows.append('\n');
        });
    page.append("| Supported |");
    for (int i = 0; i < 3; i++) {
      page.append(' ').append(here[i]).append(" of ").append(all[i]).append(" |");
    }
    return page.append('\n').append(rows).toString();
  }

  @Test
  void thePageIsCurrent() throws IOException {
    Path file = Path.of("../..", "docs/reference/commands.md");
    String page = page();
    if ("yes".equals(System.getenv("VIGIL_WRITE_PAGES"))) {
      Files.writeString(file, page);
    }
    assertThat(Files.readString(file))
        .as("docs/reference/commands.md; to write it: VIGIL_WRITE_PAGES=yes dev/quick test CommandsPage")
        .isEqualTo(page);
  }
}
