package io.vigil.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the manual complete, and in agreement with the files that it describes. */
class ManualTest {
  private static final Path CLONE = Path.of("../..").toAbsolutePath().normalize();
  private static final Path TROUBLESHOOTING = CLONE.resolve("docs/operate/troubleshooting.md");

  /** The archive and the Debian package have only the files that packaging/manual-files names. */
  @Test
  void everyLinkWorksInThePackages() throws IOException {
    List<Path> shipped = new ArrayList<>();
    for (String entry : Files.readAllLines(CLONE.resolve("packaging/manual-files"))) {
      shipped.addAll(files(CLONE.resolve(entry)));
    }
    List<String> dead = new ArrayList<>();
    for (Path page : shipped.stream().filter(file -> file.toString().endsWith(".md")).toList()) {
      for (String link : find("]\\((?!https?:)([^)\\s]+)\\)", prose(page))) {
        if (!leadsTo(shipped, page, link)) {
          dead.add(CLONE.relativize(page) + ": " + link);
        }
      }
    }
    assertThat(shipped).contains(TROUBLESHOOTING);
    assertThat(dead).isEmpty();
  }

  private static boolean leadsTo(List<Path> shipped, Path page, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
    return shipped.stream().anyMatch(file -> file.startsWith(target))
        && (parts.length == 1 || anchors(target).contains(parts[1]));
  }

  private static List<String> anchors(Path page) throws IOException {
    return find("(?m)^#+ (.+)", prose(page)).stream().map(ManualTest::anchor).toList();
  }

  private static String anchor(String title) {
    return title.toLowerCase(Locale.ROOT).replaceAll("]\\(.*?\\)|[^\\w -]", "").replace(' ', '-');
  }

  private static String prose(Path page) throws IOException {
    return Files.readString(page).replaceAll("(?s)```.*?```", "");
  }

  @Test
  void theReadmeListsEveryPage() throws IOException {
    String readme = Files.readString(CLONE.resolve("README.md"));
    String table = readme.substring(readme.indexOf("## Documentation"));
    try (Stream<Path> files = Files.list(CLONE.resolve("docs"))) {
      assertThat(find("\\(docs/([\\w-]+\\.md)\\)", table))
          .containsExactlyInAnyOrderElementsOf(
              files
                  .map(file -> file.getFileName().toString())
                  .filter(name -> name.endsWith(".md"))
                  .toList());
    }
  }

  @Test
  void theIndexListsEveryDesignDecision() throws IOException {
    Path index = CLONE.resolve("docs/adr/README.md");
    assertThat(find("\\((\\d[\\w-]+\\.md)\\)", Files.readString(index)))
        .map(index::resolveSibling)
        .containsExactlyInAnyOrderElementsOf(
            files(index.getParent()).stream().filter(file -> !file.equals(index)).toList());
  }

  @Test
  void everyAlertLinksToItsTask() throws IOException {
    String rules = Files.readString(CLONE.resolve("deploy/monitoring/alerts.yml"));
    List<String> runbooks = find("(?s)- alert: .*?runbook: (\\S+)", rules);
    assertThat(runbooks).isNotEmpty().hasSameSizeAs(find("- alert: (\\w+)", rules));
    List<Path> pages = files(CLONE.resolve("docs"));
    for (String link : runbooks) {
      assertThat(leadsTo(pages, CLONE.resolve("README.md"), link)).as("%s exists", link).isTrue();
    }
  }

  /**
   * A test claims the blocks under a heading by naming the page and the anchor in its source, as it
   * does to read them. The tests themselves are slow, so this also finds a renamed heading early.
   */
  @Test
  void everyCodeBlockIsClaimedByATest() throws IOException {
    Set<String> claimed = new TreeSet<>();
    for (Path source : testSources()) {
      claimed.addAll(find("(docs/[\\w-]+\\.md#[\\w-]+)", Files.readString(source)));
    }
    List<Path> pages = files(CLONE.resolve("docs"));
    List<String> withCode = new ArrayList<>();
    for (Path page : pages) {
      if (CLONE.relativize(page).toString().matches("docs/[a-z-]+\\.md")) {
        withCode.addAll(sectionsWithCode(page));
      }
    }
    assertThat(withCode)
        .isNotEmpty()
        .filteredOn(section -> !claimed.contains(section))
        .as("sections that no test names")
        .isEmpty();
    for (String link : claimed) {
      assertThat(leadsTo(pages, CLONE.resolve("README.md"), link)).as("%s exists", link).isTrue();
    }
  }

  private static List<Path> testSources() throws IOException {
    List<Path> sources = new ArrayList<>(files(CLONE.resolve("packaging/tests")));
    for (String module : SizeTest.modules()) {
      Path tests = CLONE.resolve(module).resolve("src/test/java");
      if (Files.isDirectory(tests)) {
        sources.addAll(files(tests));
      }
    }
    return sources.stream().filter(file -> file.toString().matches(".*\\.(java|py)")).toList();
  }

  private static Set<String> sectionsWithCode(Path page) throws IOException {
    Set<String> sections = new TreeSet<>();
    String heading = "";
    for (String part : find("(?ms)(```.*?```|^#+ [^\n]+)", Files.readString(page))) {
      if (part.startsWith("#")) {
        heading = part.substring(part.indexOf(' ') + 1);
      } else if (!part.startsWith("```mermaid") && !part.startsWith("```drawing")) {
        sections.add(CLONE.relativize(page) + "#" + anchor(heading));
      }
    }
    return sections;
  }

  /** Readers search the page for the message that they got. */
  @Test
  void theMessagesToLookUpAreThoseOfTheCode() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String module :
        SizeTest.modules().stream().filter(each -> !each.matches("(tests|bench)/.*")).toList()) {
      for (Path file : files(CLONE.resolve(module).resolve("src/main/java"))) {
        sources.append(Files.readString(file));
      }
    }
    String code = sources.toString().replaceAll("\"\\s*\\+ \"", "");
    String firstColumns = String.join("\n", find("(?m)^\\| ([^|]+)", prose(TROUBLESHOOTING)));
    assertThat(find("`([^`]+)`", firstColumns))
        .filteredOn(quoted -> quoted.contains(" "))
        .isNotEmpty()
        .filteredOn(message -> !code.contains(message))
        .isEmpty();
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }

  private static List<Path> files(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.filter(Files::isRegularFile).toList();
    }
  }
}
