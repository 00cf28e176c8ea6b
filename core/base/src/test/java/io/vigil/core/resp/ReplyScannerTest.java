package io.vigil.core.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyScannerTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "+OK\r\n",
        "-ERR no-such 12\r\n",
        ":-5\r\n",
        "$-1\r\n",
        "$0\r\n\r\n",
        "$4\r\n\r\n*2\r\n",
        "*-1\r\n",
        "*0\r\n",
        "*2\r\n*1\r\n_\r\n%1\r\n,-1.5\r\n~1\r\n#t\r\n",
        "|1\r\n+key\r\n:1\r\n=7\r\ntxt:abc\r\n",
        ">2\r\n(123456789012345678901234567890\r\n!3\r\nERR\r\n"
      })
  void findsTheEndWhereverTheBytesAreCut(String value) {
    byte[] bytes = Ascii.bytes(value + "+next\r\n");
    ReplyScanner scanner = new ReplyScanner();
    for (int cut = 1; cut < value.length(); cut++) {
      assertThat(scanner.scan(bytes, 0, cut)).isEqualTo(cut);
      assertThat(scanner.isBetweenValues()).isFalse();
      assertThat(scanner.scan(bytes, cut, bytes.length)).isEqualTo(value.length());
      assertThat(scanner.isBetweenValues()).isTrue();
    }
  }
}
