package io.vigil.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsolePortsTest {
  @TempDir Path folder;

  private List<String> options(String configuration, List<String> command) throws IOException {
    Member node = new Member(Member.Kind.NODE, 6379, folder);
    Files.writeString(node.configuration(), configuration);
    return new ConsolePorts().options(node, command);
  }

  @Test
  void aTakenPortIsSkipped() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<String> options =
          options("vigil-http-port " + taken.getLocalPort(), Installation.command("server"));
      assertThat(Integer.parseInt(options.getLast())).isGreaterThan(taken.getLocalPort());
    }
  }

  @Test
  void theConsoleStaysOffIfDisabledOrForAnotherProgram() throws IOException {
    assertThat(options("vigil-http-port 0", Installation.command("server"))).endsWith("0");
    assertThat(options("", List.of("redis-server"))).isEmpty();
  }
}
