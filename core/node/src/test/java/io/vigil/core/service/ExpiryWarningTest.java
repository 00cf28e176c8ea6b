package io.vigil.core.service;

import static java.util.concurrent.TimeUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExpiryWarningTest {
  @Test
  void warnsDailyFromTwoWeeksBeforeUntilTheRenewal() {
    ExpiryWarning warning = new ExpiryWarning();
    assertThat(warning.next(DAYS.toMillis(14) + 1)).isNull();
    assertThat(warning.next(DAYS.toMillis(14))).contains("within 14 days");
    assertThat(warning.next(DAYS.toMillis(13) + 1)).isNull();
    assertThat(warning.next(1)).contains("within a day");
    assertThat(warning.next(0)).contains("has expired");
    assertThat(warning.next(-3_000)).isNull();
    assertThat(warning.next(DAYS.toMillis(90))).isNull();
  }
}
