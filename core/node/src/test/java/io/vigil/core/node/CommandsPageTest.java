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
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Keeps {@code docs/commands.md} what the declarations say. Who adds a command writes the page anew
 * by running this test with {@code VIGIL_WRITE_PAGES=yes} in the environment.
 */
class CommandsPageTest {
  private static final String HEAD =
      """
      # Commands

      Vigil's support for each command of Redis 7.2, Redis 8.10 (without its bundled modules) and
      Valkey 9.1. An empty cell means that the server in that column lacks the command. See also
      [Differences](differences.md).

      <!-- Generated: VIGIL_WRITE_PAGES=yes dev/quick test PageTest -->

      | | Redis 7.2 | Redis 8 | Valkey 9 |
      |---|---|---|---|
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
          ? new Known(servers, "8", "compared with Redis 8, " + difference.substring(3))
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

  private static TreeSet<String> declared() {
    TreeSet<String> names = new TreeSet<>();
    CommandTester tester = new CommandTester();
    for (Reply each : ((Reply.Array) tester.run("COMMAND")).elements()) {
      List<Reply> fields = ((Reply.Array) each).elements();
      names.add(fields.getFirst().asText());
      for (Reply sub : ((Reply.Array) fields.get(9)).elements()) {
        String name = ((Reply.Array) sub).elements().getFirst().asText();
        names.add(name.replace('|', ' '));
      }
    }
    return names;
  }

  private static String page() {
    Map<String, Known> known = known();
    TreeSet<String> declared = declared();
    StringBuilder page = new StringBuilder();
    int[] here = new int[3];
    int[] all = new int[3];
    StringBuilder rows = new StringBuilder();
    known.forEach(
        (name, command) -> {
          boolean has = declared.contains(name);
          rows.append("| `").append(name.toUpperCase(java.util.Locale.ROOT)).append("` |");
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
    page.append(HEAD);
    page.append("| Supported |");
    for (int i = 0; i < 3; i++) {
      page.append(' ').append(here[i]).append(" of ").append(all[i]).append(" |");
    }
    page.append('\n').append(rows).append("\n## What is different\n\n");
    known.forEach(
        (name, command) -> {
          if (command.difference != null && declared.contains(name)) {
            page.append("- `").append(name.toUpperCase(java.util.Locale.ROOT)).append("`: ");
            page.append(command.difference).append('\n');
          }
        });
    declared.removeAll(known.keySet());
    // These exist only so that a Redis primary's stream can be followed.
    declared.removeIf(name -> BundledModule.leavesOut(name.toUpperCase(java.util.Locale.ROOT)));
    page.append("\n## Other commands\n\n");
    page.append(
        "These are the commands of Redis's bundled modules, and Vigil's own. A group also has\n");
    page.append(
        "`IMPORT-RUN`, which `vigil import` uses, and with shards [`SHARDS`](shards.md).\n\n");
    declared.forEach(
        name -> page.append("- `").append(name.toUpperCase(java.util.Locale.ROOT)).append("`\n"));
    if (declared.isEmpty()) {
      page.append("Nothing.\n");
    }
    return page.toString();
  }

  @Test
  void thePageIsCurrent() throws IOException {
    Path file = Path.of("../..", "docs", "commands.md");
    String page = page();
    if ("yes".equals(System.getenv("VIGIL_WRITE_PAGES"))) {
      Files.writeString(file, page);
    }
    assertThat(Files.readString(file))
        .as("docs/commands.md; to write it: VIGIL_WRITE_PAGES=yes dev/quick test CommandsPage")
        .isEqualTo(page);
  }
}
