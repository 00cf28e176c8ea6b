package io.vigil.admin.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SurveyTest {
  private final CompletableFuture<Integer> frozen = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final class Counter implements Survey.Question<String, Integer> {
    private int asked;

    @Override
    public Integer ask(String node) throws IOException {
      if (++asked == 2) {
        throw new IOException("down");
      }
      return node.equals("frozen") ? frozen.join() : Integer.valueOf(asked);
    }

    @Override
    public void close() {
      closed.complete(null);
    }
  }

  private final Survey<String, Integer> survey = new Survey<>(Counter::new);

  @Test
  void aNodeHasEitherAnAnswerOrAFailure() {
    survey.round(List.of("b")).join();
    survey.round(List.of("a", "b")).join();
    assertThat(survey.answers()).containsExactly(entry("a", 1));
    assertThat(survey.failures()).containsOnlyKeys("b");
    survey.round(List.of("b")).join();
    assertThat(survey.answers()).containsExactly(entry("b", 3));
    assertThat(survey.failures()).isEmpty();
  }

  @Test
  void aFrozenNodeDelaysNoLaterRoundAndIsClosedAfterItsReply() {
    CompletableFuture<Void> first = survey.round(List.of("frozen"));
    survey.round(List.of("frozen", "a")).join();
    assertThat(survey.answers()).containsExactly(entry("a", 1));
    assertThat(first).isNotDone();

    survey.round(List.of("a")).join();
    assertThat(closed).isNotDone();
    frozen.complete(1);
    closed.join();
    assertThat(survey.answers()).isEmpty();
  }
}
