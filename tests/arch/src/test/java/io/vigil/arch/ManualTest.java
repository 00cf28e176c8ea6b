package io.vigil.arch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
  private static final String GUIDES = "(start|concepts|clients|operate)/.+";
  private static final String EVERY_PAGE = "(?!adr/).+";
  private static final Pattern LINK = Pattern.compile("(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");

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
    assertThat(find("\\((docs/(?!adr/)[\\w/-]+\\.md)\\)", table))
        .map(CLONE::resolve)
        .containsExactlyInAnyOrderElementsOf(pages(EVERY_PAGE));
  }

  /** A manual that grows with every change stops being read, so an addition needs a cut. */
  @Test
  void theManualIsShort() throws IOException {
    assertThat(pages(GUIDES)).hasSizeLessThanOrEqualTo(28);
    assertThat(words(pages(GUIDES))).as("words in the guides").isLessThanOrEqualTo(34_000);
    assertThat(words(pages(EVERY_PAGE))).as("words in all pages").isLessThanOrEqualTo(57_500);
    assertThat(pages("[^/]+")).containsExactly(CLONE.resolve("docs/ARCHITECTURE.md"));
  }

  private static List<Path> pages(String regex) throws IOException {
    return files(CLONE.resolve("docs")).stream()
        .filter(file -> CLONE.relativize(file).toString().matches("docs/" + regex + "\\.md"))
        .toList();
  }

  private static int words(List<Path> pages) throws IOException {
    int words = 0;
    for (Path page : pages) {
      words += find("(\\S+)", Files.readString(page)).size();
    }
    return words;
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
    assertThat(runbooks)
        .isNotEmpty()
        .hasSameSizeAs(find("- alert: (\\w+)", rules))
        .allMatch(LINK.asMatchPredicate());
  }

  /** Logs, the doctor, the console, alerts, the chart, packages, comments and tests name pages. */
  @Test
  void everyLinkOutsideTheManualWorks() throws IOException {
    List<Path> sources = inModules("src/test/java");
    for (String folder : List.of("bin", "deploy", "packaging", "tests/conformance")) {
      sources.addAll(files(CLONE.resolve(folder)));
    }
    sources.addAll(inModules("src/main"));
    List<Path> pages = files(CLONE.resolve("docs"));
    Set<String> links = new TreeSet<>();
    for (Path source : sources) {
      links.addAll(find(LINK.pattern(), Files.readString(source, ISO_8859_1)));
    }
    assertThat(links).isNotEmpty();
    for (String link : links) {
      assertThat(leadsTo(pages, CLONE.resolve("README.md"), link)).as("%s exists", link).isTrue();
    }
  }

  /**
   * A test claims the blocks under a heading by naming the page and the anchor in its source, as it
   * does to read them.
   */
  @Test
  void everyCodeBlockIsClaimedByATest() throws IOException {
    Set<String> claimed = new TreeSet<>();
    for (Path source : testSources()) {
      claimed.addAll(find(LINK.pattern(), Files.readString(source)));
    }
    List<String> withCode = new ArrayList<>();
    for (Path page : pages("(?!adr/)[a-z]+/.+")) {
      withCode.addAll(sectionsWithCode(page));
    }
    assertThat(withCode)
        .isNotEmpty()
        .filteredOn(section -> !claimed.contains(section))
        .as("sections that no test names")
        .isEmpty();
  }

  private static List<Path> testSources() throws IOException {
    List<Path> sources = inModules("src/test/java");
    sources.addAll(files(CLONE.resolve("packaging/tests")));
    sources.removeIf(file -> !file.toString().matches(".*\\.(java|py)"));
    return sources;
  }

  private static List<Path> inModules(String folder) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String module : SizeTest.modules()) {
      Path root = CLONE.resolve(module).resolve(folder);
      if (Files.isDirectory(root)) {
        sources.addAll(files(root));
      }
    }
    return sources;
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
