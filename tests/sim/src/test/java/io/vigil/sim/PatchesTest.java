package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The patches of the {@link PlantedBug}s fit today's sources. */
final class PatchesTest {
  static List<PlantedBug> bugs() throws IOException {
    try (Stream<Path> files = Files.list(PlantedBug.PATCHES)) {
      return files
          .sorted()
          .map(file -> new PlantedBug(file.getFileName().toString().replace(".patch", "")))
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void eachPatchApplies(PlantedBug bug) {
    assertThat(SourcePatch.apply(bug.patch())).isNotEmpty();
  }

  @Tag("extended")
  @ParameterizedTest
  @MethodSource("bugs")
  void eachPatchCompiles(PlantedBug bug) {
    assertThatCode(() -> new PatchedLoader(SourcePatch.apply(bug.patch())))
        .doesNotThrowAnyException();
  }

  @Test
  void eachPatchIsNamedByATest() throws IOException {
    StringBuilder tests = new StringBuilder();
    try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        tests.append(Files.readString(file));
      }
    }
    // Whole words only, because some names contain others.
    Set<String> words = new HashSet<>(List.of(tests.toString().split("\\W+")));
    assertThat(bugs()).filteredOn(bug -> !words.contains(bug.name())).isEmpty();
  }

  @Test
  void aFragmentMatchesInAnyLayoutButOnlyInOnePlace() {
    assertThat(SourcePatch.replace("if (a\n    .b()) c();", "a.b()", "true"))
        .isEqualTo("if (true) c();");
    assertThatThrownBy(() -> SourcePatch.replace("a(); a();", "a()", ""))
        .hasMessageContaining("2 occurrences of a()");
    assertThatThrownBy(() -> SourcePatch.replace("b();", "a()", ""))
        .hasMessageContaining("0 occurrences of a()");
  }
}
