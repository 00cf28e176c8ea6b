package io.vigil.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.it.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's Python client. */
@Tag("extended")
@Tag("peer")
class ReadmeClientIT {
  @Test
  void itWritesThroughAReplica(@TempDir Path folder) throws IOException {
    try (VigilGroup group = VigilGroup.selfManaged()) {
      String port = Integer.toString(group.replicas().getFirst().port());
      String code = Page.read("README.md#connect").blocks("python").getFirst().lines();
      assertThat(
              Script.run(
                  folder,
                  Map.of("code", code.replace("6379", port)),
                  "/usr/bin/python3 -c \"$code\""))
          .isEqualTo(new Script.Result(0, "1\n"));
    }
  }
}
