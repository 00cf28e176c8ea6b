package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private final Retries retries = new Retries();

  private boolean failOn(String layout) throws Refused {
    retries.beforeReading(Set.of(layout));
    return retries.allowsAnother(new IOException("the link broke"));
  }

  @Test
  void aLastingCauseGetsNoSecondAttempt() {
    assertThat(retries.allowsAnother(new Refused("a stray key"))).isFalse();
  }

  @Test
  void anUnexplainedFailureGetsOne() throws Refused {
    assertThat(failOn("same")).isTrue();
    assertThat(failOn("same")).isTrue();
    assertThatThrownBy(() -> failOn("same")).hasMessageContaining("the link broke");
  }

  @Test
  void failoversGetMoreAndAStableCopyStartsTheCountAgain() throws Refused {
    for (int i = 1; i <= 10; i++) {
      assertThat(failOn("primary " + i)).isEqualTo(i < 10);
    }
    retries.reset();
    assertThat(failOn("primary 10")).isTrue();
  }
}
