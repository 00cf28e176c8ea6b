package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.ByteQueue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeTest {
  @ParameterizedTest
  @CsvSource({
    "NOT_RUN, 5, '', CLOSE",
    "NOT_RUN, 19, silent, WAIT",
    "NOT_RUN, 20, silent, CLOSE",
    "NOT_RUN, 5, silent set, CLOSE",
    "NOT_RUN, 299, cut, WAIT",
    "NOT_RUN, 300, cut, CLOSE",
    "NOT_RUN, 5, cut set, CLOSE",
    "NOT_RUN, 20, cut errors, ERRORS",
    "NOT_RUN, 5, errors, ERRORS",
    "REST_NOT_RUN, 5, '', ERRORS",
    "REST_NOT_RUN, 5, silent, WAIT",
    "POP, 299, set, WAIT",
    "POP, 299, errors, WAIT",
    "POP, 5, errors set, ERRORS",
    "POP, 300, silent, ERRORS",
    "BLOCKED_POP, 299, '', WAIT",
    "BLOCKED_POP, 300, '', CLOSE",
    "BLOCKED_POP, 5, errors set, ERRORS",
    "WRITE, 5, '', ERRORS",
    "WRITE, 299, silent set, WAIT",
    "WRITE, 300, silent, ERRORS",
    "WRITE, 5, silent errors set, ERRORS",
    "LISTENING, 299, errors set, WAIT",
    "LISTENING, 300, '', CLOSE",
    "IDLE, 300, errors set, WAIT"
  })
  void theFateAndTheNetworkDecide(Fate fate, long seconds, String state, Outcome expected) {
    var outage =
        new Outcome.Outage(
            seconds * 1_000,
            state.contains("cut")
                ? Outcome.Network.CUT_OFF
                : state.contains("silent") ? Outcome.Network.SILENT : Outcome.Network.DOWN,
            state.contains("set"),
            state.contains("errors"));
    assertThat(Outcome.of(fate, outage)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "3, 2, 0, true",
    "3, 1, 1, true",
    "3, 1, 2, false",
    "3, 0, 1, false",
    "4, 1, 2, false"
  })
  void theNetworkIsSilentWhileTheSilentNodesCouldMakeAMajority(
      int nodes, int silent, int gone, boolean expected) {
    assertThat(Outcome.isSilence(nodes, silent, gone)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "brpop q 0, POP",
    "LPOP q, POP",
    "BLMOVE a b LEFT LEFT 0, POP",
    "ZMPOP 1 z MIN, POP",
    "SPOP s, POP",
    "GETDEL k, POP",
    "XREADGROUP GROUP g c STREAMS s >, POP",
    "SMOVE a b m, WRITE",
    "HSET pop last_heartbeat 1, WRITE"
  })
  void aPopIsKnownByItsNameAndCountsOnlyIfItMayHaveRun(String command, Fate expected) {
    ByteQueue input = new ByteQueue();
    input.appendCommand(Arguments.of("INCR", "n"), null);
    long firstEnd = input.end();
    input.appendCommand(Arguments.of(command.split(" ")), null);

    assertThat(Fate.ofWrites(input, input.end())).isEqualTo(expected);
    assertThat(Fate.ofWrites(input, firstEnd)).isEqualTo(Fate.WRITE);
  }
}
