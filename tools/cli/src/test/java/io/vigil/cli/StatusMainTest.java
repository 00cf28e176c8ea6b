package io.vigil.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.doctor.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusMainTest {
  private static String unknownStatusOf(String hosts) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    int code =
        StatusMain.run(
            RedisConnection.rawWords("-h", hosts),
            Map.of(),
            InputStream.nullInputStream(),
            out,
            out);
    assertThat(code).isEqualTo(Status.UNKNOWN);
    return bytes.toString(UTF_8);
  }

  @Test
  void theFirstListedHostThatRepliesIsExamined() throws IOException {
    String[] refusals = Collections.nCopies(20, "-NOAUTH Log in\r\n").toArray(String[]::new);
    try (FakeServer closing = new FakeServer();
        FakeServer replying = new FakeServer(refusals)) {
      String first = "127.0.0.1:" + closing.port();
      String second = "127.0.0.1:" + replying.port();
      assertThat(unknownStatusOf(first + "," + second))
          .contains(second, "NOAUTH")
          .doesNotContain(first);
    }
  }

  @Test
  void aMalformedListIsRefused() {
    assertThat(unknownStatusOf(",")).contains("-h must look like");
  }
}
