package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.type.array.KeptDouble;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Texts are those of redis-server 8.8.0. */
class BriefDoubleTest {
  @Test
  void printsAsRedis() {
    // In the last ones a digit less would do, or another one would be nearer.
    String cases =
        """
        db5b5fab8f4d3e24 -1.2143721666352477e+132
        3ff8000000000000 1.5
        c0ce7b9400000000 -15607.15625
        02cdf2af19de2bc0 3.66337906738835e-295
        3e32ff3635f11af0 4.4230653298534995e-9
        3df0000000000000 2.3283064365386963e-10
        3f40000000000000 4.8828125e-4
        3f60000000000000 0.001953125
        433b7b8bec9a5dc8 7735665271397832
        444b1ae4d6e2ef50 1e+21
        54b249ad2594c37d 1e+100
        3e7ad7f29abcaf48 1e-7
        4037f65d92af698c 23.962365310502307
        c060396506e06200 -129.793582380531
        bf93fbbef3af6fd8 -0.01951502191865004
        400921fb54442d18 3.141592653589793
        7ff0000000000000 inf
        fff0000000000000 -inf
        7ff8000000000000 nan
        0000000000000000 0
        8000000000000000 -0
        403df68500000000 29.962966918945313
        40187000c9e02ad0 6.1093780081816504
        """;
    for (String line : cases.strip().split("\n")) {
      String[] parts = line.split(" ");
      double value = Double.longBitsToDouble(Long.parseUnsignedLong(parts[0], 16));
      assertThat(BriefDouble.text(value)).as(parts[0]).isEqualTo(parts[1]);
    }
  }

  @Test
  void aTextReadsAsTheNumberItWasMadeOf() {
    Rng rng = Rng.stream(3, "doubles");
    for (int i = 0; i < 100_000; i++) {
      double value = Double.longBitsToDouble(rng.nextLong());
      if (Double.isFinite(value)) {
        assertThat(Double.parseDouble(BriefDouble.text(value))).isEqualTo(value);
      }
    }
  }

  private static boolean isKept(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    return KeptDouble.is(bytes, 0, bytes.length);
  }

  @Test
  void elementsWithTheTextOfADoubleAreKeptAsOne() {
    for (String text :
        new String[] {"0.0", "-0.0", "1.0", "-1.5", "3.141592653589793", "0.001953125"}) {
      assertThat(isKept(text)).as(text).isTrue();
    }
    String big = "1152921504606846976.0";
    assertThat(isKept(big)).isTrue();
    assertThat(new String(KeptDouble.text(0x1p60), StandardCharsets.ISO_8859_1)).isEqualTo(big);
    for (String text :
        new String[] {"", "1", "0.1", "1.50", "01.5", ".5", "1.", "+1.5", "1e3", "inf", "-.-"}) {
      assertThat(isKept(text)).as(text).isFalse();
    }
  }
}
