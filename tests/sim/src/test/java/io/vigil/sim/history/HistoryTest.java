package io.vigil.sim.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HistoryTest {
  private final History history = new History(new Rng(1), List.of("t"), () -> 0);

  @Test
  void aWriteWithoutReplyMayBeSeen() {
    readBack(next(Action.SET));
    assertThat(history.violation()).isNull();
    assertThat(history.counts().unknown()).isEqualTo(1);
  }

  @Test
  void aRefusedWriteMustNotBeSeen() {
    Request write = next(Action.SET);
    assertThat(history.complete(write, List.of("-MASTERDOWN no majority"))).isFalse();
    assertThat(history.violation()).isNull();
    readBack(write);
    assertThat(history.violation()).startsWith(History.NOT_LINEARIZABLE).contains("MASTERDOWN");
  }

  @Test
  void anUnexpectedErrorIsAViolation() {
    history.complete(next(Action.INCREMENT), List.of("-ERR internal error"));
    assertThat(history.violation()).contains("-ERR internal error");
  }

  @Test
  void thousandsOfUnknownOutcomesStayDecidable() {
    for (int i = 0; i < 5_000; i++) {
      history.invoke("writer", true);
    }
    Request append = next(Action.APPEND);
    history.complete(history.invokeRead("reader", append.key()), List.of("[never written]"));
    assertThat(history.violation()).startsWith(History.NOT_LINEARIZABLE);
  }

  private Request next(Action action) {
    while (true) {
      Request request = history.invoke("writer", true);
      if (request.action == action) {
        return request;
      }
      history.complete(request, List.of("-LOADING"));
    }
  }

  private void readBack(Request write) {
    history.complete(history.invokeRead("reader", write.key()), List.of(write.value));
  }
}
