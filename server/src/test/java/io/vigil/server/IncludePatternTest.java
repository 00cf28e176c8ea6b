package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.transport.SystemDisk;
import io.vigil.transport.SystemHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses real directories, because their listings omit "." and "..". */
class IncludePatternTest {
  private final SystemHost host = new SystemHost(_ -> {});
  private final ConfigRegistry registry = new ConfigRegistry(new Settings(host));

  @TempDir Path root;

  private void write(String name, String content) throws IOException {
    Path file = root.resolve("run").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
  }

  private String passwordAfterIncluding(String pattern) throws IOException, ConfigError {
    write("conf.d/1-auth.conf", "requirepass secret\n");
    write("main.conf", "include " + pattern.replace("ROOT", root.toString()));
    host.changeDirectory(root.resolve("run").toString());
    try (SystemDisk disk = new SystemDisk(host)) {
      new ConfigLoader(registry, disk, host, new ProcessLog(), false).load("main.conf", null, "");
    }
    return registry.get(List.of("requirepass")).get("requirepass");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./conf.d/*.conf",
        "../run/conf.d/*.conf",
        "ROOT/run/../run/.//conf.d/*",
        "*/./1-auth.conf",
        "c*/../conf.d/?-auth.conf",
        "conf.d/[!x]*",
        "conf.d/[[:digit:]]*"
      })
  void readsMatchingFiles(String pattern) throws Exception {
    assertThat(passwordAfterIncluding(pattern)).isEqualTo("secret");
  }

  @Test
  void aCommentWithoutNewlineDoesNotSwallowTheNextFile() throws Exception {
    write("conf.d/0.conf", "# no newline");
    assertThat(passwordAfterIncluding("conf.d/*")).isEqualTo("secret");
  }

  @Test
  void skipsADirectoryThatMatches() throws Exception {
    write("conf.d/old/auth.conf", "requirepass outdated\n");
    assertThat(passwordAfterIncluding("conf.d/*")).isEqualTo("secret");
  }

  @Test
  void anErrorNamesTheMatchedFileAndItsLine() throws Exception {
    write("conf.d/2.conf", "port x\n");
    assertThatThrownBy(() -> passwordAfterIncluding("conf.d/*"))
        .hasMessageContaining("at line 1\n")
        .hasMessageEndingWith("conf.d/2.conf");
  }

  @Test
  void aDirectoryThatCannotBeListedIsAnError() throws Exception {
    Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));
    assertThatThrownBy(() -> passwordAfterIncluding("../loop/*"))
        .hasMessageStartingWith("Fatal error, can't open config file '../loop/*'");
  }
}
