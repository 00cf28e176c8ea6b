package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.LoadedTls.Trust;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustSurveyTest {
  /** One letter for each trusted CA. The first has issued the node's certificate. */
  private static Trust trust(String letters) {
    return new Trust(
        letters.chars().mapToObj(Character::toString).toList(), List.of(letters.substring(0, 1)));
  }

  @ParameterizedTest
  @CsvSource({
    "a, ab, a, true",
    "ab, ba, a, false",
    "ab, ba, ab, true",
    "ba, b, ab, false",
    "ba, b, ba, true",
    "a, b, a, false",
    "a, b, b, true"
  })
  void eachStepOfARotationWaitsForThePeer(String current, String next, String peer, boolean goes) {
    assertThat(TrustSurvey.conflict(trust(current), trust(next), trust(peer)) == null)
        .isEqualTo(goes);
  }
}
