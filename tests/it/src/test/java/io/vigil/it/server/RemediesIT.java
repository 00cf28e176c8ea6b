package io.vigil.it.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Certificates;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Common mistakes in a set-up, and what real processes say about them. */
@Tag("slow")
@Tag("peer")
class RemediesIT {
  private static final String TLS = " --port 0 --tls-cert-file a.crt --tls-key-file a.key";

  @TempDir Path folder;

  private Tool run(String command) throws IOException {
    return Tool.run(folder, (Object[]) command.split(" ", -1));
  }

  @Test
  void aMissingTlsFileIsNamed() throws IOException {
    Certificates.selfSigned(folder, "a");
    String server = Programs.server() + TLS + " --tls-auth-clients no --tls-port " + Ports.block(1);
    for (String file : List.of("cert-file", "key-file", "ca-cert-file", "ca-cert-dir")) {
      assertThat(run(server + " --tls-" + file + " absent").expect(1)).contains("absent: No such");
    }
  }

  /** In a user namespace of its own, even root is bound by permissions. */
  @Test
  void anUnwritableDirectoryIsNamed() throws IOException {
    String server =
        "unshare --user " + Programs.server() + " --appendonly yes --port " + Ports.block(1);
    for (String path : List.of("a", "b/appendonlydir")) {
      Path directory = Files.createDirectories(folder.resolve(path)).toRealPath();
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-xr-xr-x"));
      assertThat(run(server + " --dir " + path.charAt(0)).expect(1))
          .contains(directory + " is not writable");
    }
  }

  @Test
  void aClientWithoutTlsIsToldSo() throws IOException {
    Certificates.selfSigned(folder, "a");
    int port = Ports.block(1);
    String options = "--tls-ca-cert-file a.crt --tls-port " + port + TLS;
    try (ServerProcess server = ServerProcess.start(folder, options.split(" ", -1))) {
      server.awaitReady();
      String hint = "127.0.0.1:" + port + " requires TLS. Add --tls";
      for (String mode :
          List.of(
              "ping", "-a x ping", "--bigkeys", "--rdb f", "--cluster check 127.0.0.1:" + port)) {

        assertThat(run(Programs.cli() + " -p " + port + " " + mode).expect(1)).contains(hint);
      }
      String pipe = Programs.cli() + " --pipe -p " + port + " </dev/null";
      assertThat(Tool.run(folder, "sh", "-c", pipe).expect(1)).contains(hint);
      assertThat(run(Programs.cli() + " --doctor -p " + port).expect(2))
          .contains(hint)
          .doesNotContain("would fail");
    }
  }

  @Test
  void aPortThatBelongsToAnotherEntryIsPointedOut() throws IOException {
    int port = Ports.block(2);
    String list = "127.0.0.1:" + (port + 1) + " 127.0.0.2:" + port;
    String options = "--bind 127.0.0.1 --port " + port + " --vigil-group " + list;
    try (ServerProcess server = ServerProcess.start(folder, options.split(" ", -1))) {
      assertThat(server.awaitOutput("This node listens on port " + port).output())
          .contains("no reply from 127.0.0.1:" + (port + 1));
    }
  }
}
