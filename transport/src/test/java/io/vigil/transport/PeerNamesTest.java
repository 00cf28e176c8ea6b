package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class PeerNamesTest {
  @TempDir Path directory;

  private X509Certificate certificate(String names) throws Exception {
    String command =
        "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=common"
            + " -keyout key -out cert"
            + (names == null ? "" : " -addext subjectAltName=" + names);
    Process process =
        new ProcessBuilder(command.split(" ", -1))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return Pem.certificates(Files.readAllBytes(directory.resolve("cert"))).get(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        // The certificate's names, the host that is dialed, the one given, an own CA, the verdict.
        "DNS:db1.test     | DB1.test   | DB1.test   | false | true",
        "DNS:db1.test     | db2.test   | db2.test   | false | false",
        "DNS:db2.test     | db2.test   | db1.test   | false | true",
        "DNS:db1.test     | 10.0.0.2   | db1.test   | false | true",
        "DNS:*.db.test    | 10.0.0.2   | a.db.test  | false | true",
        "DNS:*.db.test    | a.b.db.test| a.b.db.test| false | false",
        "IP:10.0.0.2      | 10.0.0.2   | db1.test   | false | true",
        "IP:10.0.0.3      | 10.0.0.2   | db1.test   | true  | false",
        "IP:::1           | ::1        | db1.test   | false | true",
        "DNS:localhost    | 127.0.0.1  | db1.test   | true  | true",
        "DNS:localhost    | 127.0.0.1  | db1.test   | false | false",
        "DNS:localhost    | 10.0.0.2   | db1.test   | true  | false",
        "DNS:localhost    | 127.0.0.1  | 127.0.0.1  | true  | false",
        "DNS:my_redis     | my_redis   | my_redis   | false | true",
        "DNS:db1.test     | common     | common     | false | false",
        "                 | 10.0.0.2   | common     | false | true",
      })
  void decidesByTheDialedAndTheGivenNames(
      String names, String host, String given, boolean resolves, boolean accepted)
      throws Exception {
    X509Certificate certificate = certificate(names);
    PeerNames peers = new PeerNames(List.of(given), resolves, name -> name);

    Throwable refusal = catchThrowable(() -> peers.check(host, certificate));

    if (accepted) {
      assertThat(refusal).isNull();
    } else {
      assertThat(refusal).isInstanceOf(SSLPeerUnverifiedException.class);
    }
  }

  @Test
  void theErrorListsTheNamesAndTheWayToAcceptThem() throws Exception {
    X509Certificate certificate = certificate("DNS:db1.test,IP:10.0.0.1");
    PeerNames peers = new PeerNames(List.of("db9"), false, name -> "add --sni " + name);

    assertThatThrownBy(() -> peers.check("db9", certificate))
        .hasMessage(
            "the certificate is for db1.test, 10.0.0.1, not for db9. If that is the right server,"
                + " add --sni db1.test");
  }
}
