package io.vigil.core.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Rng;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeavyKeysTest {
  private static String names(List<HeavyKeys.Heavy> keys) {
    return keys.stream().map(heavy -> heavy.key() + " " + heavy.weight()).toList().toString();
  }

  @Test
  void isExactWhereThereArePlacesForAll() {
    HeavyKeys keys = new HeavyKeys(4);
    for (String key : "a b c a d b a".split(" ")) {
      keys.add(ByteString.of(key), 10);
    }
    assertThat(names(keys.heaviest(3))).isEqualTo("[a 30, b 20, c 10]");
    assertThat(names(keys.heaviest(9))).isEqualTo("[a 30, b 20, c 10, d 10]");
  }

  /** Ten keys have half of the weight, a hundred thousand others the rest. */
  @Test
  void findsTheHeavyAmongAnyNumberOfOthers() {
    HeavyKeys keys = new HeavyKeys(100);
    Rng rng = new Rng(7);
    long[] weights = new long[10];
    for (int i = 0; i < 200_000; i++) {
      int hot = i % 10;
      long weight = 1 + rng.nextInt(10 + 10 * hot);
      weights[hot] += weight;
      keys.add(ByteString.of("hot" + hot), weight);
      keys.add(ByteString.of("cold" + rng.nextInt(100_000)), 1 + rng.nextInt(100));
    }
    List<HeavyKeys.Heavy> heaviest = keys.heaviest(8);
    assertThat(heaviest.stream().map(heavy -> heavy.key().toString()))
        .containsExactlyElementsOf(
            IntStream.range(0, 8).mapToObj(place -> "hot" + (9 - place)).toList());
    assertThat(heaviest.getFirst().weight()).isBetween(weights[9] * 9 / 10, weights[9]);
  }
}
