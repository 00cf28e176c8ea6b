package io.vigil.core.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.junit.jupiter.api.Test;

/** Compares the conversions with exact arithmetic. */
class PlainDoubleTest {
  private final Rng rng = new Rng(1);

  private static void check(double value) {
    String text = Numbers.seventeenDigits(new BigDecimal(value));
    assertEquals(text, Numbers.doubleText(value));
    checkParse(text);
  }

  private static void checkParse(String text) {
    assertEquals(
        Double.parseDouble(text), Numbers.parseDouble(Ascii.bytes(text), 0, text.length()), text);
  }

  @Test
  void convertsRandomValuesAndTies() {
    for (int i = 0; i < 50_000; i++) {
      double value = Math.scalb(1 + rng.nextDouble(), rng.nextInt(76) - 16);
      check(value);
      int decimals = i % 20;
      assertEquals(
          new BigDecimal(value).setScale(decimals, RoundingMode.HALF_EVEN).toPlainString(),
          Numbers.fixed(value, decimals));
      check(-Double.longBitsToDouble(Double.doubleToLongBits(value) & (-1L << rng.nextInt(52))));
      checkParse(
          BigDecimal.valueOf(rng.nextLong(1L << (50 + rng.nextInt(11))), rng.nextInt(24))
              .toPlainString());
    }
  }

  @Test
  void convertsTheNeighboursOfPowers() {
    for (int power = -20; power < 64; power++) {
      for (double center :
          new double[] {Math.scalb(1.0, power), Double.parseDouble("1e" + power)}) {
        for (int step = -4; step <= 4; step++) {
          check(Double.longBitsToDouble(Double.doubleToLongBits(center) + step));
        }
        BigDecimal exact = new BigDecimal(center);
        BigDecimal rounded =
            exact.setScale(exact.scale() + 18 - exact.precision(), RoundingMode.DOWN);
        for (int step = -300; step <= 300; step += 3) {
          checkParse(rounded.add(rounded.ulp().multiply(BigDecimal.valueOf(step))).toPlainString());
        }
      }
    }
  }
}
