package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Certificates;
import io.vigil.it.Client;
import io.vigil.it.DescriptorRoom;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code vigil proxy} as a process, and the memory of forwarding. */
@Tag("default-heap")
class ProxyIT {
  private static final int CONNECTIONS = 5_000;
  private static final int SLOW_READERS = 100;

  @TempDir Path folder;

  @Test
  void itExplainsItself() throws IOException {
    Path vigil = Programs.root().resolve("vigil");
    assertThat(Tool.run(folder, vigil, "proxy", "--help").expect(0)).contains("--group HOST");
    assertThat(Tool.run(folder, vigil, "proxy", "--group", "127.0.0.1", "--port", "x").expect(1))
        .contains("port");
  }

  @Test
  @Tag("peer")
  @Tag("slow")
  void tlsFilesAreAllThatATlsGroupNeeds() throws IOException {
    Certificates.selfSigned(folder, "a", "127.0.0.1");
    int port = Ports.block(2);
    String common =
        " 127.0.0.1:%d --tls-ca-cert-file a.crt --tls-cert-file a.crt --tls-key-file a.key"
            .formatted(port + 1);
    try (ServerProcess node =
            vigil("server --port 0 --tls-port " + (port + 1) + " --vigil-group" + common);
        ServerProcess proxy = vigil("proxy --port " + port + " --group" + common)) {
      node.awaitReady();
      proxy.awaitOutput("Forwarding to the primary");
      assertThat(Resp.text(port, "SET", "a", "1")).isEqualTo("OK");
    }
  }

  @Test
  @Tag("extended")
  void theCaIsEnoughAndIsReloaded() throws IOException {
    Certificates.selfSigned(folder, "ca");
    Certificates.selfSigned(folder, "a", "127.0.0.1");
    int port = Ports.block(2);
    String address = "127.0.0.1:" + (port + 1);
    String tls =
        " --tls-ca-cert-file a.crt --tls-cert-file a.crt --tls-key-file a.key --tls-auth-clients"
            + " no";
    try (ServerProcess node =
            vigil("server --port 0 --tls-port " + (port + 1) + " --vigil-group " + address + tls);
        ServerProcess proxy =
            vigil("proxy --port " + port + " --tls-ca-cert-file ca.crt --group " + address)) {
      node.awaitReady();
      proxy.awaitOutput("self-signed certificate: CN=a");
      Files.write(folder.resolve("ca.crt"), Files.readAllBytes(folder.resolve("a.crt")));
      proxy.awaitOutput("Forwarding to the primary");
      assertThat(Resp.text(port, "SET", "a", "1")).isEqualTo("OK");
    }
  }

  private ServerProcess vigil(String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(ServerProcess.script("launch").toString()));
    command.addAll(List.of(arguments.split(" ")));
    return ServerProcess.run(folder, List.of(), command);
  }

  @Test
  void aClientKeepsItsLoginThroughAFreezeOfThePrimary() throws IOException {
    int port = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder)) {
      group.start();
      try (ServerProcess proxy =
              group.startProxy(port, "--vigil-group-client-timeout", "60000").awaitReady();
          Client client = new Client(port)) {
        assertThat(client.call("INCR", "n")).contains("NOAUTH");
        assertThat(client.call("AUTH", PASSWORD)).isEqualTo("OK");
        ServerProcess.stop(group.process(group.awaitWhole()).pid());
        assertThat(client.call("INCR", "n")).isEqualTo("1");
        proxy.signal("TERM");
        assertThat(proxy.awaitExit()).as(proxy.output()).isZero();
      }
    }
  }

  @Test
  @Tag("slow")
  void manyClientsAndSlowReadersStayWithinTheBudget() throws Exception {
    DescriptorRoom.need(CONNECTIONS + SLOW_READERS + 500);
    int port = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder, 2).withoutPassword().withHeapMib(96)) {
      int replica = group.with("--vigil-group-timeout", "60000").neverElectLast();
      group.start();
      int primary = group.awaitWhole();
      ask(primary, "SET", "large", "x".repeat(100_000));
      crowd(replica, group);
      try (ServerProcess proxy = group.startProxy(port).awaitReady()) {
        crowd(port, group);

        String status = Files.readString(Path.of("/proc/" + proxy.pid() + "/status"));
        long peakKib = Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
        System.out.println("The proxy's peak resident size: " + peakKib + " KiB");
        // About 100 MB, plus 3 MiB for each young collection that SerialHeap's thread is late for.
        assertThat(peakKib * 1024).isLessThan(120_000_000);
        assertThat(ask(port, "SET", "larger", "x".repeat(12_000_000)).utf8()).isEqualTo("OK");
        assertThat(ask(port, "GET", "larger").utf8()).hasSize(12_000_000);
        assertThat(ask(port, "SET", "too large", "x".repeat(30_000_000)).utf8()).startsWith("OOM");
      }
      assertThat(ask(replica, "GET", "count").utf8()).isEqualTo("" + 4 * CONNECTIONS);
    }
  }

  /** Both the 50 MB of commands and their 100 MB of replies exceed the proxy's heap. */
  @Test
  @Tag("slow")
  void aPipelineMayBeSentBeforeAnyReplyIsRead() throws IOException {
    int port = Ports.block(1);
    int count = 200_000;
    String key = "k".repeat(250);
    String value = "x".repeat(500);
    try (GroupProcesses group = new GroupProcesses(folder, 1).withoutPassword().withHeapMib(1024)) {
      group.start();
      try (ServerProcess proxy = group.startProxy(port).awaitReady();
          Client client = new Client(port)) {
        proxy.awaitOutput("Forwarding to the primary");
        client.call("SET", key, value);
        client.sendRaw(("GET " + key + "\r\n").repeat(count).getBytes(StandardCharsets.US_ASCII));
        for (int i = 0; i < count; i++) {
          assertThat(client.receive().utf8()).isEqualTo(value);
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void aClientThatClosesItsSendingSideGetsItsReplies() throws IOException {
    int port = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder, 2).withoutPassword()) {
      int replica = group.with("--vigil-group-timeout", "60000").neverElectLast();
      group.start();
      try (ServerProcess proxy = group.startProxy(port).awaitReady()) {
        proxy.awaitOutput("Forwarding to the primary");
        for (int endpoint : List.of(group.awaitWhole(), replica, port)) {
          assertThat(Resp.text(endpoint, "SET", "n", "0")).isEqualTo("OK");
          try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint)) {
            socket
                .getOutputStream()
                .write("INCR n\r\nINCR n\r\nBLPOP l 0\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            assertThat(socket.getInputStream()).hasContent(":1\r\n:2\r\n");
          }
        }
      }
    }
  }

  /** Every connection writes, before and while readers leave 10 GB of replies unread. */
  private static void crowd(int port, GroupProcesses group) throws IOException {
    List<Client> clients = new ArrayList<>();
    List<Client> readers = new ArrayList<>();
    try {
      for (int i = 0; i < CONNECTIONS; i++) {
        clients.add(new Client(port));
      }
      increment(clients);
      for (int i = 0; i < SLOW_READERS; i++) {
        readers.add(new Client(port));
        readers.getLast().sendRaw("GET large\r\n".repeat(1000).getBytes(StandardCharsets.US_ASCII));
      }
      increment(clients);
      for (int node : group.ports) {
        assertThat(field(node, "vigil_memory_buffers"))
            .isLessThanOrEqualTo(field(node, "vigil_memory_budget"));
      }
    } finally {
      for (Client client : Stream.concat(clients.stream(), readers.stream()).toList()) {
        client.close();
      }
    }
    for (int node : group.ports) {
      Await.until(
          "free buffers", Await.PATIENCE, () -> field(node, "vigil_relay_buffer_bytes") == 0);
    }
  }

  private static void increment(List<Client> clients) throws IOException {
    for (Client client : clients) {
      client.send("INCR", "count");
    }
    for (Client client : clients) {
      assertThat(Client.text(client.receive())).containsOnlyDigits();
    }
  }

  private static long field(int port, String name) throws IOException {
    return Long.parseLong(Resp.field(Resp.text(port, "INFO"), name));
  }
}
