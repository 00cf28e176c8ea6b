package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shutdown delivers the replies that wait in the kernel, to a client that keeps sending. */
@Tag("slow")
class DrainIT {
  private static final String PAGE = "x".repeat(50_000);
  private static final int PAGES = 10;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"primary", "replica", "proxy"})
  void everyAppliedCommandIsAnswered(String entry) throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder).withoutPassword()) {
      group.with("--shutdown-timeout", "3600").start();
      int primary = group.awaitWhole();
      int replica = group.otherThan(primary);
      ask(primary, "SET", "page", PAGE);
      int port =
          entry.equals("proxy") ? Ports.block(1) : entry.equals("primary") ? primary : replica;
      int witness = group.otherThan(replica);
      try (ServerProcess process =
              entry.equals("proxy") ? group.startProxy(port).awaitReady() : group.process(port);
          Socket idle = connect(port);
          Socket slow = connect(port);
          Socket blocked = connect(port)) {
        send(idle, "PING\r\n");
        assertThat(read(idle, 7)).isEqualTo("+PONG\r\n");
        send(slow, "GET page\r\n".repeat(PAGES) + "INCR a\r\n");
        send(blocked, "GET page\r\n".repeat(PAGES) + "INCR b\r\nBLPOP list 0\r\n");
        Await.until(
            "both writes",
            Await.PATIENCE,
            () -> ask(witness, "EXISTS", "a", "b").asText().equals("2"));

        process.signal("TERM");
        assertThat(idle.getInputStream().read()).isEqualTo(-1);
        for (int i = 0; i < PAGES; i++) {
          for (Socket client : new Socket[] {slow, blocked}) {
            send(client, "INCR late\r\n");
            assertThat(read(client, PAGE.length() + 10).contains(PAGE)).isTrue();
          }
        }
        assertThat(read(slow, 5)).isEqualTo(":1\r\n");
        assertThat(read(blocked, 5)).isEqualTo(":1\r\n");
        assertThat(process.awaitExit()).as(process.output()).isZero();
        assertThat(ask(witness, "EXISTS", "late").asText()).isEqualTo("0");
      }
    }
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout(Await.PATIENCE_MS);
    socket.connect(new InetSocketAddress("127.0.0.1", port));
    return socket;
  }

  private static void send(Socket socket, String commands) throws IOException {
    socket.getOutputStream().write(commands.getBytes(StandardCharsets.US_ASCII));
  }

  private static String read(Socket socket, int bytes) throws IOException {
    InputStream in = socket.getInputStream();
    return new String(in.readNBytes(bytes), StandardCharsets.US_ASCII);
  }
}
