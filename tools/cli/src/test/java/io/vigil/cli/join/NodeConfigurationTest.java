package io.vigil.cli.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.core.env.Log;
import io.vigil.transport.SystemHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeConfigurationTest {
  private static final Log NO_WARNINGS =
      new Log() {
        @Override
        public boolean isEnabled(Level level) {
          return true;
        }

        @Override
        public void log(Level level, String message) {
          throw new AssertionError(message);
        }
      };

  @TempDir Path folder;

  @Test
  void aGroupNodeGetsTheListAndNoRole() throws Exception {
    SystemHost host = new SystemHost(status -> {});
    host.changeDirectory(folder.toString());
    JoinOptions options =
        JoinOptions.parse(
            "group", "--self=b:7001", "--servers=a:7000,b:7001,[::1]:7002", "--name=g");
    new NodeConfiguration(options, "secret", host, NO_WARNINGS).write(options.self());
    assertThat(Files.readAllLines(folder.resolve("join-group.conf")))
        .contains("port 7001", "requirepass secret", "vigil-group-name g")
        .contains("vigil-group a:7000 b:7001 [::1]:7002")
        .noneMatch(line -> line.matches("(replicaof|masterauth) .*"));
  }

  @Test
  void aWitnessIsOneOfAGroupsServers() throws Exception {
    SystemHost host = new SystemHost(status -> {});
    host.changeDirectory(folder.toString());
    String nodes = " --self=a:1 --servers=a:1,b:1,[::1]:1 --witness=";
    JoinOptions options = JoinOptions.parse(("group" + nodes + "[::1]:1").split(" "));
    new NodeConfiguration(options, "", host, NO_WARNINGS).write(options.self());
    assertThat(Files.readAllLines(folder.resolve("join-group.conf")))
        .contains("vigil-group a:1 b:1 [::1]:1", "vigil-group-witness [::1]:1");
    assertThatThrownBy(() -> JoinOptions.parse(("group" + nodes + "c:1").split(" ")))
        .hasMessageContaining("must be one of --servers");
    assertThatThrownBy(() -> JoinOptions.parse(("group" + nodes + "a:1 --witness=b:1").split(" ")))
        .hasMessageContaining("given twice");
    assertThatThrownBy(() -> JoinOptions.parse(("cluster" + nodes + "b:1").split(" ")))
        .hasMessageContaining("--witness does not apply to a cluster");
  }

  @ParameterizedTest
  @CsvSource({
    "vigil-shards a:7000 b:7000",
    "vigil-group-witness a:7000",
    "vigil-group-durability memory"
  })
  void aGroupNodesFileMayHaveLinesThatNeedTheList(String line) throws Exception {
    Files.writeString(folder.resolve("my.conf"), line);
    SystemHost host = new SystemHost(status -> {});
    host.changeDirectory(folder.toString());
    JoinOptions options =
        JoinOptions.parse("group", "--self=b:7000", "--servers=a:7000,b:7000", "--config=my.conf");
    new NodeConfiguration(options, "secret", host, NO_WARNINGS).write(options.self());
    assertThat(Files.readAllLines(folder.resolve("join-group.conf")))
        .contains(line, "vigil-group a:7000 b:7000");
  }

  @ParameterizedTest
  @CsvSource({"my.conf", "m*.conf"})
  void theFileIsCopiedAsTheServerReadsIt(String name) throws Exception {
    Files.writeString(folder.resolve("my.conf"), "\ufeffhz 20\r\nrequirepass é\r\n");
    SystemHost host = new SystemHost(status -> {});
    host.changeDirectory(folder.toString());
    Tcp self = new Tcp("127.0.0.1", 7000);
    JoinOptions options =
        new JoinOptions(
            JoinOptions.Mode.SERVER, self, List.of(self), List.of(), null, "m", 1, name);
    new NodeConfiguration(options, "", host, NO_WARNINGS).write(self);
    assertThat(Files.readAllLines(folder.resolve("join-server.conf")))
        .containsSequence("hz 20", "requirepass é");
  }
}
