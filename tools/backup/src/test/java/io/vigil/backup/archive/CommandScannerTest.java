package io.vigil.backup.archive;

import static io.vigil.backup.capture.Recording.resp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandScannerTest {
  @Test
  void commandsAreFoundWhereverTheBytesAreSplit() throws IOException {
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    stream.write(resp("multi"));
    stream.write(resp("SET", "", "*1\r\n$8\r\nFLUSHALL\r\n"));
    stream.write(resp("RESTORE-ASKING-TOO-LONG", "k"));
    stream.write(resp("Unlink", "k1", "k2"));
    stream.write(resp("EXEC"));
    int secondStart = stream.size();
    stream.write(resp("FLUSHALL", "ASYNC"));
    byte[] bytes = stream.toByteArray();
    for (int split = 0; split <= bytes.length; split++) {
      List<String> found = new ArrayList<>();
      CommandScanner scanner =
          new CommandScanner(0, true, c -> found.add(c.kind() + c.text(1) + "@" + c.boundary()));
      scanner.feed(bytes, 0, split);
      scanner.feed(bytes, split, bytes.length - split);
      assertThat(found)
          .containsExactly(
              "MULTI@0", "OTHER@0", "OTHER@0", "DELETEk2@0", "EXEC@0", "FLUSHALL@" + secondStart);
      assertThat(scanner.boundary()).isEqualTo(bytes.length);
    }
  }

  @Test
  void otherBytesAreRefused() {
    CommandScanner scanner = new CommandScanner(7, true, command -> {});
    assertThatThrownBy(() -> scanner.feed(new byte[] {'*', '1', '\r', '\n', '+'}, 0, 5))
        .hasMessageContaining("offset 11");
  }
}
