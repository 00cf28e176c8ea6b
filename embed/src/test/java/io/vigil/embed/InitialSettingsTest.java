package io.vigil.embed;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitialSettingsTest {
  @ParameterizedTest
  @CsvSource({"PING, ''", "PSUBSCRIBE __keyevent@*, xE"})
  void keyspaceEventsOutlastAResetOnlyForAListener(String command, String expected)
      throws IOException {
    try (VigilServer server = VigilServer.builder().start();
        Socket client = new Socket(server.host(), server.port())) {
      server.call("CONFIG", "SET", "notify-keyspace-events", "Ex");
      client.getOutputStream().write((command + "\r\n").getBytes(US_ASCII));
      assertThat(client.getInputStream().read()).isPositive();

      server.reset();

      String events =
          Waiting.answer(server.ask(node -> node.sessions().settings().notifyEvents.text()));
      assertThat(events).isEqualTo(expected);
    }
  }
}
