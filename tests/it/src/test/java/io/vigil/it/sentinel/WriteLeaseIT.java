package io.vigil.it.sentinel;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Client;
import io.vigil.it.Resp;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group whose primary takes writes only while two of its three Sentinels let it. */
@Tag("extended")
final class WriteLeaseIT {

  @TempDir Path directory;

  private static boolean takesWrites(int port) throws IOException {
    return "OK".equals(Resp.text(port, "SET", "key", "value"));
  }

  /**
   * Its clients know nothing of the failover, and what they sent waits in its sockets. It must not
   * acknowledge any of that, nor what they send before it is told of its new role.
   */
  @Test
  void aPrimaryThatWasStoppedAcknowledgesNothingOnceAnotherOneIsThere() throws IOException {
    try (TestGroup group = TestGroup.start(directory, "vigil-min-sentinels-to-write 2")) {
      int old = group.primaryPort();
      Await.until("the primary may write", PATIENCE, () -> takesWrites(old));
      try (Client client = new Client(old)) {
        assertThat(client.call("WAIT", "2", "0")).isEqualTo("2"); // Both follow the stream.
        assertThat(client.call("SET", "before", "1")).isEqualTo("OK");
        group.suspend(old);
        client.send("SET", "late", "1");
        Await.until(
            "another primary takes writes",
            PATIENCE,
            () -> group.primaryPort() != old && takesWrites(group.primaryPort()));
        group.resume(old);
        assertThat(answers(client)).startsWith("-READONLY");
      }
      int next = group.primaryPort();
      assertThat(Resp.text(next, "GET", "before")).isEqualTo("1");
      assertThat(Resp.text(next, "EXISTS", "late")).isEqualTo("0");
      Await.until(
          "the old primary is a replica again",
          PATIENCE,
          () -> Resp.info(old, "master_link_status").equals("up"));
    }
  }

  /** What the client hears of its late write, and of one more. */
  private static String answers(Client client) throws IOException {
    String first = Client.text(client.receive());
    return first.equals("OK") ? first : client.call("SET", "late", "2");
  }
}
