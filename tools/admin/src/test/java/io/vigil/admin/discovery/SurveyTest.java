package io.vigil.admin.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.io.IOException;
import java.util.List;
import java.util.Map;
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

  private void walk(long waitMs, String... nodes) throws IOException {
    survey.walk(List.of(nodes), any -> List.of(), waitMs);
  }

  @Test
  void aWalkAsksEachNamedNodeOnce() throws IOException {
    Map<String, List<String>> peers =
        Map.of("a", List.of("b"), "b", List.of("a", "c"), "c", List.of("b"));
    survey.walk(
        List.of("a"),
        seen -> seen.answers().keySet().stream().flatMap(each -> peers.get(each).stream()).toList(),
        Long.MAX_VALUE);
    assertThat(survey.answers()).containsExactly(entry("a", 1), entry("b", 1), entry("c", 1));
  }

  @Test
  void aNodeHasEitherAnAnswerOrAFailure() throws IOException {
    walk(Long.MAX_VALUE, "b");
    walk(Long.MAX_VALUE, "a", "b");
    assertThat(survey.answers()).containsExactly(entry("a", 1));
    assertThat(survey.failures()).containsOnlyKeys("b");
    walk(Long.MAX_VALUE, "b");
    assertThat(survey.answers()).containsExactly(entry("b", 3));
    assertThat(survey.failures()).isEmpty();
  }

  @Test
  void aFrozenNodeDelaysNoLaterWalkAndIsClosedAfterItsReply() throws IOException {
    walk(0, "frozen");
    walk(Long.MAX_VALUE, "frozen", "a");
    assertThat(survey.answers()).containsExactly(entry("a", 1));

    walk(Long.MAX_VALUE, "a");
    assertThat(closed).isNotDone();
    frozen.complete(1);
    closed.join();
    assertThat(survey.answers()).isEmpty();
  }
}
