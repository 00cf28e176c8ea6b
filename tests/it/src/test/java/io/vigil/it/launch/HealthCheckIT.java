package io.vigil.it.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sign by which the image's health check knows that a server is not ready. */
@Tag("extended")
class HealthCheckIT {
  private static final String SEARCH = "grep -lsx vigil-not-ready /proc/%s/task/*/comm";

  @TempDir Path folder;

  private boolean isMarked(ServerProcess server) throws IOException {
    List<String> command = List.of("sh", "-c", SEARCH.formatted(server.pid()));
    try (ServerProcess search = ServerProcess.run(folder, List.of(), command)) {
      search.awaitExit();
      return !search.output().isEmpty();
    }
  }

  @Test
  void aReplicaIsMarkedWhileItWaitsForItsSync() throws IOException {
    assertThat(Files.readString(ServerProcess.script("../packaging/image/vigil-healthcheck")))
        .contains(SEARCH.formatted("[0-9]*"));
    int port = ServerProcess.freePort();
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        ServerProcess replica =
            ServerProcess.start(
                folder,
                "--port",
                "" + port,
                "--repl-diskless-sync-delay",
                "600",
                "--replicaof",
                "127.0.0.1",
                "" + silent.getLocalPort())) {
      Await.until("the mark", Await.PATIENCE, () -> isMarked(replica));
      assertThat(Resp.info(port, "vigil_ready")).isEqualTo("0");
      Resp.ask(port, "REPLICAOF", "NO", "ONE");
      Await.until("the end of the mark", Await.PATIENCE, () -> !isMarked(replica));
      assertThat(Resp.info(port, "vigil_ready")).isEqualTo("1");
    }
  }
}
