package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class SignalTest {
  private long nowMs;
  private boolean terminal = true;

  private Signal signal(boolean asks) {
    return new Signal(
        null,
        asks,
        terminal,
        new Report(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8), false),
        () -> nowMs);
  }

  @Test
  void aRequestInAdvanceOutlastsTheFirstCopy() throws Refused {
    Signal signal = signal(true);
    signal.set(true);
    nowMs += 100 * Signal.LAPSE_MS;
    signal.ready();
    assertThat(signal.isGiven()).isTrue();
    nowMs += Signal.LAPSE_MS + 1;
    assertThat(signal.isGiven()).isFalse();
  }

  @Test
  void aScriptsRequestHolds() throws Refused {
    Signal piped = signal(true);
    piped.end("the input has ended");
    Signal automatic = signal(false);
    terminal = false;
    for (Signal signal : List.of(piped, automatic, signal(true))) {
      signal.ready();
      signal.set(true);
      nowMs += 100 * Signal.LAPSE_MS;
      assertThat(signal.isGiven()).isTrue();
    }
  }

  @Test
  void aRequestLapsesDuringASecondCopyAndCanBeRepeated() throws Refused {
    Signal signal = signal(true);
    signal.ready();
    signal.set(true);
    signal.beginAttempt();
    nowMs += Signal.LAPSE_MS + 1;
    signal.ready();
    assertThat(signal.isGiven()).isFalse();
    signal.set(true);
    assertThat(signal.isGiven()).isTrue();
  }

  @Test
  void withoutWritersEachAttemptCutsOverByItself() throws Refused {
    Signal signal = signal(false);
    signal.ready();
    nowMs += Signal.LAPSE_MS + 1;
    signal.beginAttempt();
    signal.ready();
    assertThat(signal.isGiven()).isTrue();
  }

  @Test
  void nothingIsCopiedIfNoRequestCanCome() {
    Signal signal = signal(true);
    signal.end("the input has ended");
    assertThatThrownBy(signal::beginAttempt).hasMessageContaining("--cutover-when");
  }
}
