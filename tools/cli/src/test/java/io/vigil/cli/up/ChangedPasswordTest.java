package io.vigil.cli.up;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ChangedPasswordTest {
  @Test
  void aNodeWithAnotherPasswordIsRecognized() throws Exception {
    try (ServerSocket node = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
      FutureTask<Void> refusals =
          new FutureTask<>(
              () -> {
                refuse(node, "-WRONGPASS invalid password");
                refuse(node, "-NOAUTH Authentication required.");
                return null;
              });
      Thread.ofPlatform().daemon().start(refusals);
      Member member = new Member(Member.Kind.NODE, node.getLocalPort(), Path.of("node"));

      assertThat(new Admin("old").refusesPassword(member)).isTrue();
      assertThat(new Admin(null).refusesPassword(member)).isTrue();
      refusals.get();
    }
  }

  private static void refuse(ServerSocket node, String error) throws IOException {
    try (Socket client = node.accept()) {
      client.getOutputStream().write((error + "\r\n").getBytes(US_ASCII));
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
  }
}
