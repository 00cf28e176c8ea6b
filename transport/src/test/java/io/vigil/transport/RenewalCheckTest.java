package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.TlsOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class RenewalCheckTest {
  private static final String NAMES = "-addext subjectAltName=DNS:db1.test,DNS:db2.test,IP:::1";

  @TempDir Path directory;
  private LoadedTls.Use use = new LoadedTls.Use(true, true, List.of("db1.test", "::1", "*"), "CN");
  private WatchedTlsFiles loaded;

  private void create(String name, String more) throws Exception {
    String key = more.contains("-newkey") ? "" : " -newkey ec -pkeyopt ec_paramgen_curve:P-256";
    String command =
        "openssl req -x509 -nodes -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt".formatted(name)
            + key
            + " "
            + more;
    Process process =
        new ProcessBuilder(command.strip().split(" +"))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  private void issue(String ca, String more) throws Exception {
    create("node", "-CA %1$s.crt -CAkey %1$s.key ".formatted(ca) + more);
  }

  private void trust(String... names) throws Exception {
    StringBuilder bundle = new StringBuilder();
    for (String name : names) {
      bundle.append(Files.readString(directory.resolve(name + ".crt")));
    }
    Files.writeString(directory.resolve("bundle"), bundle);
  }

  private void load() throws Exception {
    var pair = new TlsOptions.KeyPair(directory + "/node.crt", directory + "/node.key", null);
    var options =
        new TlsOptions(
            pair,
            null,
            directory + "/bundle",
            null,
            null,
            "TLSv1.2",
            "ECDHE-ECDSA-AES128-GCM-SHA256",
            null,
            TlsOptions.Clients.MUST_SHOW_ONE,
            false,
            1,
            1,
            null);
    loaded = new WatchedTlsFiles(options, new SystemHost(code -> {}), next -> loaded = next);
  }

  private void assertReloads() throws Exception {
    assertThat(loaded.digest()).isNotEqualTo(loaded.readDigest());
    loaded.renewed(use).install();
    assertThat(loaded.digest()).isEqualTo(loaded.readDigest());
  }

  @BeforeEach
  void start() throws Exception {
    create("old", "");
    create("new", "");
    issue("old", NAMES);
    trust("old");
    load();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "old | NAMES -addext extendedKeyUsage=serverAuth | allow a TLS client",
        "old | NAMES -addext extendedKeyUsage=clientAuth | allow a TLS server",
        "old | NAMES -addext keyUsage=cRLSign | key usage",
        "old | NAMES -addext 1.2.3.4=critical,ASN1:NULL | critical extension",
        "new | NAMES | no trusted issuer",
        "old | -addext subjectAltName=DNS:db2.test,IP:::1 | not name db1.test",
        "old | -addext subjectAltName=DNS:db1.test | not name ::1",
        "old | '' | not name db1.test or db2.test",
        "old | NAMES -subj /CN=other | log in to peers as node",
        "old | NAMES -newkey rsa:2048 | no cipher"
      })
  void aCertificateThatPeersWouldRejectIsRefused(String ca, String more, String reason)
      throws Exception {
    issue(ca, more.replace("NAMES", NAMES));
    assertThatThrownBy(() -> loaded.renewed(use)).hasMessageContaining(reason);
  }

  @Test
  void aRenewalMayDropWhatThisNodeDoesNotNeed() throws Exception {
    issue("old", "-addext subjectAltName=DNS:db1.test,IP:::1");
    assertReloads();
    use = new LoadedTls.Use(true, false, List.of("db1.test"), null);
    issue("old", "-addext subjectAltName=DNS:*.test -addext extendedKeyUsage=serverAuth");
    assertReloads();
  }

  @Test
  void aCaIsRotatedInStepsOrAtOnce() throws Exception {
    trust("new");
    assertThatThrownBy(() -> loaded.renewed(use)).hasMessageContaining("no trusted issuer");
    trust("old", "new");
    assertReloads();
    issue("new", NAMES);
    assertReloads();
    trust("new");
    assertReloads();
    assertThat(loaded.trust().roots()).hasSize(1).isEqualTo(loaded.trust().authorities());

    trust("old");
    issue("old", NAMES);
    assertReloads();
  }

  @Test
  void aCaFileThatIsOnlyForClientsDoesNotJudgeTheServer() throws Exception {
    trust("new");
    load();
    issue("old", NAMES);
    assertReloads();
  }
}
