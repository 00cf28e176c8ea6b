package io.vigil.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModulesTest {
  /** The module path refuses two jars that share a package. */
  @Test
  void eachPackageIsInOneModule() throws IOException {
    List<Path> packages = new ArrayList<>();
    for (String module : SizeTest.modules()) {
      Path sources = Path.of("../..", module, "src/main/java");
      if (!module.matches("(tests|bench)/.*")) {
        try (Stream<Path> files = Files.walk(sources)) {
          files
              .filter(Files::isRegularFile)
              .map(file -> sources.relativize(file.getParent()))
              .distinct()
              .forEach(packages::add);
        }
      }
    }
    assertThat(packages).contains(Path.of("io/vigil/core/type")).doesNotHaveDuplicates();
  }
}
