package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.TestSocket;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RefusedClientTest extends RelayFixture {
  private static final Pattern CODE = Pattern.compile("[-+][A-Z]+");
  private static final int TOO_LARGE_TO_KEEP = 16 * MIB;

  private static List<String> codes(TestSocket client) {
    return CODE.matcher(client.read()).results().map(MatchResult::group).toList();
  }

  private void timeOut() {
    losePrimary();
    advanceMs(timeoutMs + TICK_MS);
  }

  @Test
  void aPipelineBeyondTheWindowIsAnsweredToItsEnd() {
    node = true;
    TestSocket client = connect().send(times(200, set(4 * KIB)));

    timeOut();

    assertThat(codes(client)).hasSize(200).startsWith("-INDOUBT").endsWith("-MASTERDOWN");
    advanceMs(1_000);
    assertThat(client.closeReason()).isNull();
    assertThat(codes(client.send(INCR))).containsExactly("-MASTERDOWN");
    assertThat(client.closeReason()).isNotNull();
  }

  @Test
  void aPipelineThatNeverPausesIsCutAndCounted() {
    giveErrors();
    node = true;
    TestSocket client = connect(state(0));
    losePrimary();
    client.send(times(200, set(4 * KIB)));
    advanceMs(timeoutMs + TICK_MS);
    int sent = 0;
    while (client.closeReason() == null && sent++ < 200) {
      client.send(set(4 * KIB));
      advanceMs(100);
    }
    assertThat(sent).isBetween(90, 101);
    assertThat(sessions.counters().unansweredCloses).isOne();
  }

  @Test
  void aTransactionThatBeginsInTheRestOfAPipelineFailsAsAWhole() {
    node = true;
    TestSocket client = connect(state(ConnectionState.WATCHING)).send(INCR, "INFO", "MULTI");
    timeOut();
    advanceMs(2_000);

    assertThat(codes(client.send(INCR, "EXEC")))
        .containsExactly("-INDOUBT", "-MASTERDOWN", "+OK", "-MASTERDOWN", "-MASTERDOWN");
    assertThat(client.closeReason()).isNotNull();
  }

  @Test
  void aLargeRequestInARefusedTransactionIsNotForwarded() {
    giveErrors();
    timeOut();
    TestSocket client = connect().send("MULTI");
    failOver();

    client.send(set(TOO_LARGE_TO_KEEP), "EXEC");

    assertThat(takeInput().length()).isZero();
    assertThat(codes(client)).hasSize(3).startsWith("+OK").endsWith("-MASTERDOWN");
  }

  @Test
  void aTransactionThatFailsInALargeRequestIsRefusedToItsEnd() {
    TestSocket client = connect(state(ConnectionState.IN_TRANSACTION));
    client.send(set(TOO_LARGE_TO_KEEP), INCR, "EXEC");
    assertThat(channel(client).unanswered.isStreaming()).isTrue();

    failOver();

    assertThat(codes(client)).containsExactly("-MASTERDOWN", "-MASTERDOWN", "-MASTERDOWN");
    assertThat(takeInput().length()).isZero();
    advanceMs(1_000);
    assertThat(client.closeReason()).isNotNull();
  }
}
