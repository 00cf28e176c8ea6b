package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.it.Await;
import io.vigil.it.GroupProcesses;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A connection to each node of a group counts through failovers, without an error or a gap. */
@Tag("slow")
class ForwardingIT {
  private static final int PIPELINE = 500;

  @TempDir Path folder;

  private final Map<Integer, RedisConnection> clients = new LinkedHashMap<>();
  private int count;

  @Test
  void aFailoverIsOnlyAPause() throws IOException {
    try (GroupProcesses group = new GroupProcesses(folder)) {
      group.start();
      for (int port : group.ports) {
        Address.Tcp address = new Address.Tcp("127.0.0.1", port);
        clients.put(port, RedisConnection.open(address, Await.PATIENCE_MS));
        clients.get(port).call("AUTH", GroupProcesses.PASSWORD);
      }

      int primary = group.awaitWhole();
      send();
      assertThat(ask(primary, "FAILOVER").utf8()).isEqualTo("OK");
      countThrough(group, primary);

      primary = group.awaitWhole();
      send();
      ServerProcess.stop(group.process(primary).pid());
      send();
      group.awaitSuccessor(primary);
      group.process(primary).signal("CONT");
      expectReplies();
      countThrough(group, primary);

      primary = group.awaitWhole();
      clients.remove(primary).close();
      send();
      group.process(primary).process().destroyForcibly();
      countThrough(group, primary);
    } finally {
      for (RedisConnection client : clients.values()) {
        client.close();
      }
    }
  }

  /** Reads the replies of one pipeline, and sends more until {@code old} has been replaced. */
  private void countThrough(GroupProcesses group, int old) throws IOException {
    expectReplies();
    Await.until(
        "a successor of " + old,
        Await.PATIENCE,
        () -> {
          send();
          expectReplies();
          int primary = GroupProcesses.primaryOf(group.otherThan(old));
          return primary != 0 && primary != old;
        });
  }

  private void send() throws IOException {
    for (Map.Entry<Integer, RedisConnection> client : clients.entrySet()) {
      String key = "count:" + client.getKey();
      client.getValue().sendAll(Collections.nCopies(PIPELINE, RedisConnection.words("INCR", key)));
    }
  }

  private void expectReplies() throws IOException {
    for (RedisConnection client : clients.values()) {
      for (int i = 1; i <= PIPELINE; i++) {
        assertThat(client.read().asText()).isEqualTo(Integer.toString(count + i));
      }
    }
    count += PIPELINE;
  }
}
