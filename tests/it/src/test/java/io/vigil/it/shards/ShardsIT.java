package io.vigil.it.shards;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static io.vigil.it.GroupProcesses.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.ServerProcess;
import io.vigil.it.ShardProcesses;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two shards of real processes behind a proxy. */
@Tag("extended")
class ShardsIT {
  private static final int KEYS = 200;
  private static final String[] PATIENT = {"--vigil-group-client-timeout", "" + Await.PATIENCE_MS};

  @TempDir Path folder;

  @Test
  void oneConnectionCountsThroughAJoinAKillAndADrain() throws IOException {
    int port = Ports.block(1);
    try (ShardProcesses shards = new ShardProcesses(folder, PATIENT)) {
      shards.start();
      try (ServerProcess _ =
              shards.shard(0).startProxy(port, PATIENT).awaitOutput("Forwarding to the primary");
          Client client = new Client(port)) {
        assertThat(client.call("AUTH", PASSWORD)).isEqualTo("OK");
        incrementAll(client, 1);

        GroupProcesses second = shards.add();
        shards.awaitBalanced(2);
        incrementAll(client, 2);
        int primary = second.awaitWhole();
        assertThat(
                Integer.parseInt(Client.text(ask(GroupProcesses.clusterPort(primary), "DBSIZE"))))
            .isStrictlyBetween(0, KEYS);

        second.process(primary).close();
        incrementAll(client, 3);
        second.restart(primary);
        second.awaitWhole();

        shards.remove(second);
        shards.awaitBalanced(1);
        incrementAll(client, 4);
        assertThat(client.call("DBSIZE")).isEqualTo("" + KEYS);
      }
    }
  }

  private static void incrementAll(Client client, int expected) throws IOException {
    for (int i = 0; i < KEYS; i++) {
      client.send("INCR", "counter:" + i);
    }
    for (int i = 0; i < KEYS; i++) {
      assertThat(Client.text(client.receive())).as("counter:%d", i).isEqualTo("" + expected);
    }
  }
}
