package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The units of systemd in packaging/service/, as text. */
class ServiceUnitsTest {

  /** {@code ProtectSystem=full} takes /etc away, where both programs write down a failover. */
  @ParameterizedTest
  @ValueSource(strings = {"vigil-server", "vigil-sentinel"})
  void theFolderOfTheConfigurationIsWritable(String name) throws Exception {
    List<String> unit = Files.readAllLines(Path.of("..", "packaging/service", name + ".service"));
    String start =
        unit.stream().filter(line -> line.startsWith("ExecStart=")).findFirst().orElseThrow();
    Path configuration = Path.of(start.split(" ")[1]);
    assertThat(unit).contains("ProtectSystem=full", "ReadWritePaths=-" + configuration.getParent());
  }
}
