package io.vigil.it.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Programs;
import io.vigil.it.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of dev/build, in a clone whose Maven and AOT training are scripts. */
class BuildIT {
  private static final String CLONE =
      """
      mkdir -p dev jdk/bin
      cp "$root"/dev/build "$root"/dev/*.sh dev
      echo 'JAVA_VERSION="25"' > jdk/release
      cat > mvnw << 'END'
      #!/bin/bash
      echo "$*" > arguments
      echo '[INFO] Building Vigil Core 1.0     [3/8]'
      for file in tools/cli/target/{cli,libraries/core}.jar tools/backup/target/{backup.jar,libraries/s3} \
        core/base/target/classes/io; do
        mkdir -p "${file%/*}"
        [ -e "$file" ] || echo "${INTERRUPTED:-whole}" > "$file"
      done
      [ -z "$INTERRUPTED" ]
      END
      cat > jdk/bin/java << 'END'
      #!/bin/sh
      for folder; do :; done
      echo "${INTERRUPTED:-whole}" > "$folder/server.aot"
      [ -z "$INTERRUPTED" ] && touch "$folder/server.done"
      END
      cat > jdk/bin/jar << 'END'
      #!/bin/sh
      until [ "$1" = --file ]; do shift; done
      cat core/*/target/classes/io > "$2"
      END
      touch jdk/bin/javac
      chmod +x mvnw jdk/bin/*
      """;

  @TempDir Path clone;

  @BeforeEach
  void setUp() throws IOException {
    assertThat(Script.run(clone, Map.of("root", "" + Programs.root()), CLONE).output()).isEmpty();
  }

  private String run(String line) throws IOException {
    Map<String, String> jdk = Map.of("VIGIL_JDK", clone + "/jdk");
    return Script.run(clone, jdk, line).output();
  }

  private Path built(String file) throws IOException {
    return clone.resolve(Files.readAllLines(clone.resolve("target/built")).getFirst(), file);
  }

  @Test
  void aFirstStartShowsProgressAndWaitsForNeitherChecksNorTraining() throws IOException {
    assertThat(run("dev/build --if-stale")).contains("[3/8] Vigil Core").doesNotContain("training");
    assertThat(clone.resolve("arguments")).content().contains("-Dvigil.unchecked");
    assertThat(run("dev/build --if-stale")).isEmpty();
  }

  @Test
  void anInterruptedBuildIsRepeatedWithoutItsFiles() throws IOException {
    assertThat(run("INTERRUPTED=half dev/build --if-stale")).contains("the build failed");
    run("dev/build --if-stale");
    assertThat(built("core.jar")).hasContent("whole");
  }

  @Test
  void anInterruptedTrainingLeavesNoCacheAndIsRepeated() throws IOException {
    run("dev/build --if-stale; INTERRUPTED=half dev/build");
    assertThat(built("server.aot")).doesNotExist();
    assertThat(run("dev/build")).contains("training").doesNotContain("Vigil Core");
    assertThat(built("server.aot")).hasContent("whole");
    assertThat(run("dev/build")).isEmpty();
  }

  @Test
  void aSecondBuildWaitsForTheFirst() throws IOException {
    String output =
        run(
            """
            mkdir target; exec 7> target/lock; . dev/lock.sh; lock 7 nobody
            dev/build --if-stale 7>&- 2> second &
            until grep -qs vigil second; do sleep 0.1; done
            ls target; exec 7>&-; wait; cat second
            """);
    assertThat(output).startsWith("lock\nvigil: another build is running").contains("built in");
  }
}
