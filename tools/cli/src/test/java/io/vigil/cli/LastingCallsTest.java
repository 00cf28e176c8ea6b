package io.vigil.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ProtocolException;
import org.junit.jupiter.api.Test;

/** The expected texts are those of redis-cli 7.0.15. */
class LastingCallsTest {

  /** A server that answers again after some pauses. */
  private record Repaired(FakeServer server, FakeTiming timing, int pauses) implements Timing {
    @Override
    public long micros() {
      return timing.micros();
    }

    @Override
    public void pause(long milliseconds) {
      timing.pause(milliseconds);
      if (timing.pauses().size() == pauses) {
        server.answer("+PONG\r\n");
      }
    }
  }

  @Test
  void waitForANewConnectionAndSaySo() throws IOException {
    FakeTiming timing = FakeTiming.ofMicros();
    try (FakeServer server = new FakeServer()) {
      Repaired repaired = new Repaired(server, timing, 2);
      Watcher.Result result =
          Watcher.run(
              server,
              true,
              (_, session) -> new LastingCalls(session, repaired).call("PING").utf8().length());
      String clear = "\r\u001b[0K";
      assertThat(result.out())
          .isEqualTo(clear + "Reconnecting... 1\r" + clear + clear + "Reconnecting... 2\r" + clear);
      assertThat(result.code()).isEqualTo("PONG".length());
      // A close before the first reply is followed by a probe, which rules out TLS as its cause.
      assertThat(server.commands())
          .containsExactly("PING", "vigil why", "PING", "vigil why", "PING");
      assertThat(timing.pauses()).containsExactly(1000L, 1000L);
    }
  }

  @Test
  void doNotTryAgainWhereNobodySpeaksTheProtocol() throws IOException {
    try (FakeServer server = new FakeServer("HTTP/1.1 400\r\n")) {
      assertThatThrownBy(
              () ->
                  Watcher.run(
                      server,
                      true,
                      (_, session) -> {
                        new LastingCalls(session, FakeTiming.ofMicros()).call("PING");
                        return 0;
                      }))
          .isInstanceOf(ProtocolException.class);
    }
  }
}
