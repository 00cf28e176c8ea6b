package io.vigil.it.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.ServerProcess;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary that answers a write once a replica has it. */
@Tag("extended")
final class SafeAnswersIT {
  @TempDir Path directory;
  private DataNode primary;
  private DataNode replica;

  @AfterEach
  void endBoth() {
    replica.close();
    primary.close();
  }

  private void start(boolean stockReplica) throws IOException {
    primary = DataNode.ours(directory, "--vigil-min-replicas-to-answer", "1");
    replica = stockReplica ? DataNode.stock(directory) : DataNode.ours(directory);
  }

  @Test
  void anAnswerWaitsForTheReplica() throws Exception {
    start(false);
    assertWaits();
  }

  @Test
  @Tag("peer")
  void anAnswerWaitsForAStockReplica() throws Exception {
    start(true);
    assertWaits();
  }

  private void assertWaits() throws Exception {
    assertThat(primary.call("SET", "a", "0")).startsWith("-NOREPLICAS");
    replica.follow(primary);
    try (Client writer = new Client(primary.port())) {
      for (int i = 0; i < 300; i++) {
        assertThat(writer.call("INCR", "a")).isEqualTo(Integer.toString(i + 1));
        assertThat(replica.call("GET", "a")).isEqualTo(Integer.toString(i + 1));
      }
      ServerProcess.stop(replica.pid());
      writer.send("SET", "b", "1");
      writer.send("GET", "b");
      Await.until(
          "the primary has run the write and holds its reply",
          Await.PATIENCE,
          () -> primary.info("vigil_held_answers").equals("1"));
      assertThat(primary.call("GET", "a")).isEqualTo("300"); // others are served
      writer.timeoutMs(1); // A reply that was not held would be in the socket by now.
      assertThatThrownBy(writer::receive).isInstanceOf(SocketTimeoutException.class);
      writer.timeoutMs(Await.PATIENCE_MS);
      ServerProcess.signal(replica.pid(), "CONT");
      assertThat(Client.text(writer.receive())).isEqualTo("OK");
      assertThat(Client.text(writer.receive())).isEqualTo("1");
    }
  }
}
