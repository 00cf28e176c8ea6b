package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hashes as libxxhash 0.8.1 computes them. */
class Xxh3Test {
  @ParameterizedTest
  @CsvSource({
    "0, 2d06800538d394c2",
    "1, 13e608bc156defed",
    "3, a9088dda485b481c",
    "4, 6d9253b16c8b1ed3",
    "8, 60539db630471163",
    "9, feff668361d723a8",
    "16, b8c859b0f030b585",
    "17, 714a04408e79b80f",
    "32, 19ff4ee1d6ba1a55",
    "33, 3e44983ad21679c8",
    "64, 38bcde5122f74956",
    "65, 95a166c5957453d9",
    "96, 75d654bdaee123df",
    "97, 1296f9e2421ab74c",
    "128, 4634ae6a253a60e4",
    "129, c095b9b1b087722d",
    "200, a369f2930049476f",
    "240, 887af00281f75d38",
    "241, 82b1de299f6e411e",
    "512, c5aecd4d330685c6",
    "1024, f75e768c7cdd54b2",
    "1025, 667a5eabe344e5df",
    "2000, c79f2aba52f59bf7",
    "4096, bfbe1b9d928ede47"
  })
  void hashesOfEveryLengthClass(int length, String expected) {
    byte[] text = new byte[length];
    for (int i = 0; i < length; i++) {
      text[i] = (byte) ((i * 7 + 3) % 251);
    }
    long hash =
        Xxh3.hash(length, (at, target, size) -> System.arraycopy(text, (int) at, target, 0, size));
    assertThat(Long.toHexString(hash)).isEqualTo(expected);
  }
}
