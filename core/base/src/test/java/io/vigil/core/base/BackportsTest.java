package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares the replacements for what Java 17 lacks with the current JDK. */
class BackportsTest {
  private static final long[] EDGES = {
    Long.MIN_VALUE, Integer.MIN_VALUE, -7, -2, -1, 0, 1, 2, 7, Integer.MAX_VALUE, Long.MAX_VALUE
  };

  @Test
  void arithmetic() {
    for (long a : EDGES) {
      assertEquals(Math.clamp(a, -2, 5), Arithmetic.clamp(a, -2, 5));
      assertEquals(Math.clamp(1.0 / a, 0.0, 0.5), Arithmetic.clamp(1.0 / a, 0.0, 0.5));
      for (long b : EDGES) {
        assertEquals(Math.unsignedMultiplyHigh(a, b), Arithmetic.unsignedMultiplyHigh(a, b));
        if ((int) b != 0) {
          assertEquals(Math.ceilDiv(a, b), Arithmetic.ceilDiv(a, b));
          assertEquals(Math.ceilDiv((int) a, (int) b), Arithmetic.ceilDiv((int) a, (int) b));
        }
      }
    }
    assertThatIllegalArgumentException().isThrownBy(() -> Arithmetic.clamp(0, 2, 1));
  }

  @Test
  void everyHalfFloatAndEveryTie() {
    for (int bits = 0; bits <= 0xffff; bits++) {
      float value = Float.float16ToFloat((short) bits);
      assertEquals(value, HalfFloat.toFloat((short) bits));
      assertEquals(value, HalfFloat.widen((short) bits));
      float tie = (value + Float.float16ToFloat((short) (bits + 1))) / 2;
      for (float near : new float[] {value, tie, Math.nextUp(tie), Math.nextDown(tie), bits}) {
        assertEquals(
            Float.float16ToFloat(Float.floatToFloat16(near)),
            Float.float16ToFloat(HalfFloat.of(near)));
      }
    }
  }

  @Test
  void shortestDigits() {
    Random random = new Random(1);
    for (int exponent = -1074; exponent <= 1023; exponent++) {
      assertDigits(Math.scalb(1.0, exponent));
      assertDigits(-Math.scalb(1 + random.nextDouble(), exponent));
      assertDigits(Double.parseDouble(random.nextInt(1, 100) + "e" + exponent / 25));
    }
    assertDigits(2e23);
    assertDigits(Double.MAX_VALUE);
  }

  private static void assertDigits(double value) {
    assertThat(new BigDecimal(ShortestDecimal.searchDouble(value)))
        .isEqualByComparingTo(Double.toString(value));
    float narrow = (float) value;
    if (Float.isFinite(narrow)) {
      assertThat(new BigDecimal(ShortestDecimal.searchFloat(narrow)))
          .isEqualByComparingTo(Float.toString(narrow));
    }
  }

  @Test
  void addLastMovesAnElementThatIsPresent() {
    Set<Integer> set = new LinkedHashSet<>(List.of(1, 2, 3));
    Sequences.addLast(set, 1);
    assertThat(Sequences.removeFirst(set)).isEqualTo(2);
    assertThat(Sequences.reversed(List.copyOf(set))).containsExactly(1, 3);
  }
}
