package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Log;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandshakeLogTest implements Log {
  private final List<String> lines = new ArrayList<>();
  private long nanos;
  private final HandshakeLog handshakes = new HandshakeLog(this, () -> nanos);

  @Override
  public boolean isEnabled(Level level) {
    return true;
  }

  @Override
  public void log(Level level, String message) {
    lines.add(message);
  }

  @Test
  void aRunOfFailuresIsLoggedOncePerCause() {
    for (int i = 0; i < 10; i++) {
      nanos += HandshakeLog.QUIET_NANOS / 2;
      handshakes.failed("a", "expired");
      handshakes.failed("a", "timed out");
    }
    assertThat(lines).hasSize(2);
    nanos += HandshakeLog.QUIET_NANOS;
    handshakes.failed("a", "expired");
    assertThat(lines).hasSize(3);
  }

  @Test
  void peersCannotFloodTheLogOrForgeLines() {
    for (int i = 0; i < 1000; i++) {
      handshakes.failed("a", "CN=\n" + i);
    }
    assertThat(lines).hasSize(HandshakeLog.MAX_RUNS).noneMatch(line -> line.contains("\n"));
  }
}
