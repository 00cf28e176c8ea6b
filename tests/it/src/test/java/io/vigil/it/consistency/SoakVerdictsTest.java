package io.vigil.it.consistency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SoakVerdictsTest {
  private final Deliveries deliveries = new Deliveries();

  private static boolean grows(Resource resource, int rounds, LongUnaryOperator sample) {
    return resource
        .trend(
            LongStream.range(0, rounds * Resource.SAMPLES_PER_ROUND).map(sample).boxed().toList())
        .grows();
  }

  @Test
  void leaksAreFound() {
    assertThat(grows(Resource.DESCRIPTORS, 30, i -> 40 + i / 3 + i % 5)).as("one a round").isTrue();
    assertThat(grows(Resource.HEAP, 30, i -> 20_000 + 60 * i)).isTrue();
    assertThat(grows(Resource.THREADS, 4, i -> 20 + i)).isTrue();
    assertThat(grows(Resource.DISK, 30, i -> i * 370 % 2_000 + 200 * i))
        .as("in a sawtooth")
        .isTrue();
    assertThat(grows(Resource.LOG, 30, i -> i < 65 ? 20 : 500)).as("a late flood").isTrue();
  }

  @Test
  void warmUpStepsBurstsAndSawteethAreNoLeaks() {
    for (int rounds = Resource.MIN_ROUNDS; rounds <= 40; rounds++) {
      assertThat(grows(Resource.RESIDENT, rounds, i -> 90_000 + (long) (15_000 * Math.log(i + 1))))
          .isFalse();
      for (long n : LongStream.range(1, 120).toArray()) {
        assertThat(grows(Resource.HEAP, rounds, i -> i < n ? 12_000 : 20_000)).isFalse();
        assertThat(grows(Resource.THREADS, rounds, i -> i == n ? 90 : 20)).isFalse();
        assertThat(grows(Resource.DISK, rounds, i -> 1_000 + i % n * 2_000 / n)).isFalse();
      }
    }
  }

  /** Each round has 100,000 requests and three failovers. */
  private static List<String> leaks(LongUnaryOperator heapBytes, LongUnaryOperator objects) {
    Growth growth = new Growth();
    for (long round = 0; round < 9; round++) {
      String histogram = "  7:   %d   4800  io.vigil.Span%n".formatted(objects.applyAsLong(round));
      growth.add(
          new Growth.Sample(
              100_000 * round,
              3 * round,
              heapBytes.applyAsLong(round),
              Growth.objectsIn(histogram)));
    }
    return growth.leaks();
  }

  @Test
  void growthIsJudgedPerRequestAndPerFailover() {
    assertThat(leaks(i -> 400_000 * i + (i == 4 ? 4 << 20 : 0), i -> 5))
        .singleElement()
        .asString()
        .startsWith("heap: +4");
    assertThat(leaks(i -> 0, i -> 3 * i))
        .singleElement()
        .asString()
        .startsWith("io.vigil.Span: +1");
    assertThat(leaks(i -> i < 3 ? 0 : 8 << 20, i -> 100 * (i * 3 % 5))).isEmpty();
  }

  private long acknowledged() {
    long number = deliveries.send();
    deliveries.acknowledged(number);
    return number;
  }

  @Test
  void aLostMessageIsFound() {
    acknowledged();
    assertThatThrownBy(() -> deliveries.received(acknowledged()))
        .hasMessageContaining("1 was lost");
  }

  @Test
  void aDuplicateIsFound() {
    deliveries.received(acknowledged());
    assertThatThrownBy(() -> deliveries.received(1)).hasMessageContaining("1 arrived twice");
  }

  @Test
  void onlyMessagesAcknowledgedWithinASubscriptionAreOwed() {
    acknowledged();
    long racing = deliveries.send();
    deliveries.subscribed();
    deliveries.acknowledged(racing);
    long unknown = deliveries.send();
    long early = deliveries.send();
    deliveries.received(early);
    deliveries.acknowledged(early);
    deliveries.received(unknown);
    long lost = acknowledged();
    assertThatThrownBy(() -> deliveries.received(acknowledged()))
        .hasMessageContaining(lost + " was lost");
  }

  @Test
  void aCachedKeyLastsForItsTtl() {
    SoakClients.Cached key = new SoakClients.Cached("k", 0, 10);
    key.check(key.value(), 5_000, 60_000);
    key.check(null, 5_000, 60_000);
    assertThatThrownBy(() -> key.check(null, 5_000, 5_010)).hasMessageContaining("null after 5000");
    assertThatThrownBy(() -> key.check("other", 5_000, 5_010)).hasMessageContaining("other");
    assertThatThrownBy(() -> key.check(key.value(), 20_000, 20_010)).hasMessageContaining("20000");
  }

  @Test
  void aRestoreMustHaveTheSameKeysAndValues() {
    Map<String, String> live = Map.of("a", "[1]");
    SoakData.requireEqual("it", live, Map.of("a", "[1]"));
    for (Map<String, String> wrong :
        List.of(Map.<String, String>of(), Map.of("a", "[1, 1]"), Map.of("a", "[1]", "b", "2"))) {
      assertThatThrownBy(() -> SoakData.requireEqual("it", live, wrong))
          .hasMessageContaining("instead of");
    }
  }
}
