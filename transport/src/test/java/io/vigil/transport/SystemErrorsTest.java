package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vigil.core.env.IoError;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemErrorsTest {
  @Test
  void theSystemsOwnTimeoutIsNoRefusal() {
    IOException error = new ConnectException("Verbindungsfehler");
    assertThat(
            SystemErrors.classify(new IOException("wrapped", SystemErrors.ofConnect(error, 1000))))
        .isEqualTo(IoError.REFUSED);
    assertThat(
            SystemErrors.classify(SystemErrors.ofConnect(error, Duration.ofMinutes(2).toNanos())))
        .isEqualTo(IoError.TIMED_OUT);
  }

  @Test
  void bindErrorsAreToldApartInAnyLanguage() throws IOException {
    InetAddress own = InetAddress.getLoopbackAddress();
    IOException translated = new BindException("Fehler");
    assertThat(SystemErrors.classifyBind(translated, Addresses.literal("198.51.100.77")))
        .isEqualTo(IoError.ADDRESS_UNAVAILABLE);
    assertThat(SystemErrors.classifyBind(translated, own)).isEqualTo(IoError.OTHER);
    try (ServerSocket taken = new ServerSocket(0, 1, own)) {
      IOException error =
          assertThrows(
              IOException.class, () -> new ServerSocket(taken.getLocalPort(), 1, own).close());
      assertThat(SystemErrors.classifyBind(error, own)).isEqualTo(IoError.ADDRESS_IN_USE);
    }
  }

  @Test
  void aPathThroughAFileIsMissing(@TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    assertThat(SystemErrors.classify(new FileSystemException(file + "/a/b", null, "Fehler")))
        .isEqualTo(IoError.NOT_FOUND);
    assertThat(SystemErrors.classify(new FileSystemException(file.toString(), null, "Fehler")))
        .isEqualTo(IoError.OTHER);
  }
}
