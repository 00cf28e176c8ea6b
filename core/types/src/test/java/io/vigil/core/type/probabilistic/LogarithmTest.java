package io.vigil.core.type.probabilistic;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogarithmTest {
  private static final MathContext PRECISION = new MathContext(45);

  @Test
  void isCorrectlyRounded() {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      double x = i % 2 == 0 ? random.nextDouble() / (1 + i * i) : 2 + random.nextInt(1_000_000);
      assertThat(Logarithm.of(x)).as("ln %s", x).isEqualTo(exact(x));
    }
    assertThat(Logarithm.of(1)).isZero();
    assertThat(Logarithm.of(Double.MIN_VALUE)).isEqualTo(-744.4400719213812);
  }

  /** One step of Newton's method from an estimate y: y + x / e^y - 1. */
  private static double exact(double x) {
    BigDecimal estimate = new BigDecimal(StrictMath.log(x));
    BigDecimal term = BigDecimal.ONE;
    BigDecimal power = BigDecimal.ONE;
    for (int n = 1; n < 120; n++) {
      term = term.multiply(estimate.abs()).divide(BigDecimal.valueOf(n), PRECISION);
      power = power.add(term, PRECISION);
    }
    BigDecimal ratio =
        x < 1 ? new BigDecimal(x).multiply(power) : new BigDecimal(x).divide(power, PRECISION);
    return estimate.add(ratio).subtract(BigDecimal.ONE).doubleValue();
  }
}
