package io.vigil.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No code decides by a sentence. An outcome is a type, an error is told by its code, and wording
 * that crosses the wire without a code is a {@code Phrase}.
 */
@Tag("extended")
class WordingTest {
  /** A comparison with a literal in which a word is followed by a lower-case one, or with OK. */
  private static final Pattern COMPARISON =
      Pattern.compile(
          "(\\.(startsWith|endsWith|contains|equals|indexOf|matches)\\(\\s*|case )"
              + "\"[^\"\n]*[A-Za-z]:? [a-z]{2}[^\"\n]*\"|\\.startsWith\\(\"OK");

  @Test
  void noSourceComparesWithASentence() throws IOException {
    List<String> found = new ArrayList<>();
    List<String> product =
        SizeTest.modules().stream().filter(each -> !each.matches("(tests|bench)/.*")).toList();
    SizeTest.sources(product)
        .forEach(
            (file, text) ->
                COMPARISON
                    .matcher(text)
                    .results()
                    .forEach(each -> found.add(Path.of(file).getFileName() + each.group())));
    // The JDK has no errno. This class also compares with the text in the system's language.
    assertThat(found).containsExactly("DirectorySync.java.startsWith(\"Invalid argument\"");
  }

  @Test
  void sentencesAreToldFromCodesAndKeywords() {
    assertThat(
            List.of("a.contains(\"has been removed\")", "case \"Node up\"", "a.startsWith(\"OK\")"))
        .allMatch(COMPARISON.asPredicate());
    assertThat(List.of("a.startsWith(\"NOAUTH \")", "case \"PRIVATE KEY\"", "a.equals(\"up\")"))
        .noneMatch(COMPARISON.asPredicate());
  }
}
