package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real processes signal a slow command to their group and its proxies. */
@Tag("slow")
class SlowCommandIT {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"1", "3"})
  void aSlowCommandCausesNoElectionButAFreezeDoes(String ioThreads) throws IOException {
    int port = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder)) {
      group.with("--enable-debug-command", "yes", "--io-threads", ioThreads).start();
      int primary = group.awaitWhole();
      try (ServerProcess proxy = group.startProxy(port);
          Client client = connect(proxy, port);
          Client slow = new Client(primary)) {
        String epoch = epoch(primary);
        slow.call("AUTH", PASSWORD);
        assertThat(client.call("INCR", "n")).isEqualTo("1");
        slow.send("DEBUG", "SLEEP", "" + (10 + TestGroup.DOWN_AFTER_MS / 1000));
        Await.sleep(500);
        assertThat(client.call("INCR", "n")).isEqualTo("2");
        assertThat(Client.text(slow.receive())).isEqualTo("OK");
        assertThat(epoch(primary)).isNotEmpty().isEqualTo(epoch);

        slow.send("DEBUG", "SLEEP", "1000");
        Await.sleep(500);
        ServerProcess.stop(group.process(primary).pid());
        group.awaitSuccessor(primary);
      }
    }
  }

  private static Client connect(ServerProcess proxy, int port) throws IOException {
    proxy.awaitOutput("Forwarding to the primary");
    Client client = new Client(port);
    client.call("AUTH", PASSWORD);
    return client;
  }

  private static String epoch(int port) throws IOException {
    return Resp.field(ask(port, "INFO").utf8(), "vigil_epoch");
  }
}
