package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary that answers a write once a replica has it. */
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
      CompletableFuture<Reply> answer = CompletableFuture.supplyAsync(() -> next(writer));
      assertThat(primary.call("GET", "a")).isEqualTo("300"); // others are served
      assertThat(answer).isNotDone();
      ServerProcess.signal(replica.pid(), "CONT");
      assertThat(Client.text(answer.get(30, TimeUnit.SECONDS))).isEqualTo("OK");
      assertThat(Client.text(writer.receive())).isEqualTo("1");
    }
  }

  private static Reply next(Client client) {
    try {
      return client.receive();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
