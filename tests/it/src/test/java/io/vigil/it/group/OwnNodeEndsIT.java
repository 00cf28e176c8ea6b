package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.httpPort;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Applications;
import io.vigil.it.Await;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What client libraries do when the node that they are connected to goes away. */
@Tag("slow")
@Tag("peer")
class OwnNodeEndsIT {
  private static final Pattern KEY = Pattern.compile("crash-([\\w-]+)");

  @TempDir Path folder;

  @Test
  void aRollingRestartBehindHaproxyAppliesNothingTwice() throws IOException {
    int port = Ports.block(1);
    try (GroupProcesses group = new GroupProcesses(folder);
        ServerProcess haproxy = haproxy(port, group.ports);
        Applications applications = new Applications(folder, "haproxy", "", List.of(port))) {
      group.start();
      Await.until(
          "HAProxy forwards, see " + haproxy.output(),
          Await.PATIENCE,
          () -> GroupProcesses.ask(port, "PING").utf8().equals("PONG"));
      applications.start(Applications.COUNTERS);
      applications.awaitWork();
      for (int node : group.ports) {
        group.process(node).signal("TERM");
        assertThat(group.process(node).awaitExit()).isZero();
        group.restart(node);
        group.awaitWhole();
        applications.awaitWork();
      }
      assertThat(applications.tallies)
          .allSatisfy(
              (library, tally) ->
                  assertThat(tally.lostUpTo(0) + tally.duplicated()).as(library).isZero());
    }
  }

  private ServerProcess haproxy(int port, List<Integer> nodes) throws IOException {
    StringBuilder configuration =
        new StringBuilder(
            """
            listen vigil
              bind 127.0.0.1:%d
              timeout connect 5s
              timeout client 1h
              timeout server 1h
              option redispatch 1
              option httpchk GET /ready
            """
                .formatted(port));
    for (int node : nodes) {
      String line = "  server n%1$d 127.0.0.1:%1$d check port %2$d inter 500ms\n";
      configuration.append(line.formatted(node, httpPort(node)));
    }
    Files.writeString(folder.resolve("haproxy.cfg"), configuration);
    return ServerProcess.run(folder, List.of(), List.of("haproxy", "-db", "-f", "haproxy.cfg"));
  }

  /** docs/clients/connect.md names them. */
  @Test
  void afterACrashTheseLibrariesResend() throws IOException {
    try (DataNode node = DataNode.ours(folder);
        ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        Applications applications =
            new Applications(folder, "crash", "", List.of(listener.getLocalPort()))) {
      node.call("CONFIG", "SET", "requirepass", PASSWORD);
      Set<String> toCut = ConcurrentHashMap.newKeySet();
      Thread.ofVirtual().start(() -> accept(listener, node.port(), toCut));
      applications.start(Applications.COUNTERS);
      applications.awaitWork();
      toCut.addAll(Applications.COUNTERS);
      Await.until("a cut of " + toCut, Await.PATIENCE, toCut::isEmpty);
      applications.awaitWork();
      applications.awaitWork(); // The first reply may have preceded the cut.
      assertThat(Applications.COUNTERS)
          .filteredOn(library -> applications.tallies.get(library).duplicated() > 0)
          .containsExactly("lettuce", "ioredis", "redis-py");
    }
  }

  /** Loses the reply to the next increment of each library in {@code toCut}, and its connection. */
  private static void accept(ServerSocket listener, int port, Set<String> toCut) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
        Set<String> cut = ConcurrentHashMap.newKeySet();
        Predicate<String> request =
            text -> {
              Matcher key = KEY.matcher(text);
              if (key.find() && toCut.remove(key.group(1))) {
                cut.add(key.group(1));
              }
              return true;
            };
        Thread.ofVirtual().start(() -> copy(client, server, request));
        Thread.ofVirtual().start(() -> copy(server, client, reply -> cut.isEmpty()));
      }
    } catch (IOException ignored) {
      // The test has closed the listener.
    }
  }

  private static void copy(Socket from, Socket to, Predicate<String> passes) {
    byte[] buffer = new byte[16 * 1024];
    try (from;
        to) {
      int length;
      while ((length = from.getInputStream().read(buffer)) > 0
          && passes.test(new String(buffer, 0, length, ISO_8859_1))) {
        to.getOutputStream().write(buffer, 0, length);
      }
    } catch (IOException ignored) {
      // The other direction has closed both sockets.
    }
  }
}
