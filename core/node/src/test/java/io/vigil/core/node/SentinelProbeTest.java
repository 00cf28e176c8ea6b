package io.vigil.core.node;

import static io.vigil.core.node.TestClient.encode;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rest of an event-loop iteration may hold slow commands, so a Sentinel must not await it. */
final class SentinelProbeTest {
  private final CommandTester tester = new CommandTester();

  private TestClient pingsAfter(String command, String clientName) {
    TestClient client = tester.connect();
    client.raw("CLIENT", "SETNAME", clientName);
    client.arrives(encode(command.split(" ")) + encode("PING"));
    return client;
  }

  @ParameterizedTest
  @ValueSource(strings = {"INFO", "ROLE", "CLIENT LIST"})
  void aSentinelIsAnsweredAtOnce(String command) {
    TestClient sentinel = pingsAfter(command, "sentinel-0123abcd-cmd");
    assertThat(sentinel.isReadingPaused()).isFalse();
    assertThat(sentinel.output().pendingBytes()).isPositive();
    sentinel.pump();
    assertThat(sentinel.takeText()).endsWith("+PONG\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"INFO", "ROLE", "CLIENT LIST"})
  void anotherClientWaitsUntilAllInputIsRead(String command) {
    TestClient client = pingsAfter(command, "orders");
    assertThat(client.output().pendingBytes()).isZero();
    client.pump();
    assertThat(client.takeText()).endsWith("+PONG\r\n");
  }
}
