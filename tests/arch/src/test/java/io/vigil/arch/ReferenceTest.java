package io.vigil.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the hand-written reference pages name everything that the sources declare. */
class ReferenceTest {
  private static final Path CLONE = Path.of("../..");
  private static final String CONSTANT = "(?m)^  ([A-Z_]+)\\(";

  @Test
  void infoFieldsAndMetrics() throws IOException {
    assertListed("docs/reference/info.md", declared(".*", "\"(vigil_[a-z0-9_]+)"));
    assertListed("docs/reference/info.md", codes("Obstacle"));
  }

  @Test
  void filesBesideTheRdbFile() throws IOException {
    assertListed(
        "docs/reference/files.md",
        declared(".*", "(?:dbFilename\\.get\\(\\)|voterFile) \\+ \"(\\.[a-z-]+)\""));
  }

  @Test
  void httpRoutes() throws IOException {
    assertListed("docs/operate/monitoring.md", declared("HttpDoor", "case \"(/[a-z]+)\""));
  }

  @Test
  void theDoctorsFindings() throws IOException {
    assertListed("docs/reference/tools.md", codes("Check"));
  }

  /** A name may begin a series, as in {@code vigil_voter0}, but not a longer name. */
  private static void assertListed(String page, List<String> names) throws IOException {
    String text = Files.readString(CLONE.resolve(page));
    assertThat(names)
        .isNotEmpty()
        .filteredOn(name -> !Pattern.compile(Pattern.quote(name) + "[0*` ]").matcher(text).find())
        .as("missing from " + page)
        .isEmpty();
  }

  private static List<String> codes(String enumName) throws IOException {
    return declared(enumName, CONSTANT).stream()
        .map(name -> "`" + name.toLowerCase(Locale.ROOT).replace('_', '-'))
        .toList();
  }

  private static List<String> declared(String classes, String regex) throws IOException {
    Pattern fileName = Pattern.compile("(" + classes + ")\\.java");
    Pattern declaration = Pattern.compile(regex);
    List<String> names = new ArrayList<>();
    for (String module :
        SizeTest.modules().stream().filter(each -> !each.matches("(tests|bench)/.*")).toList()) {
      try (Stream<Path> files = Files.walk(CLONE.resolve(module).resolve("src/main/java"))) {
        for (Path file : files.toList()) {
          if (fileName.matcher(file.getFileName().toString()).matches()) {
            declaration
                .matcher(Files.readString(file))
                .results()
                .forEach(each -> names.add(each.group(1)));
          }
        }
      }
    }
    return names;
  }
}
