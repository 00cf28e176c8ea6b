package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case states for which sides a chain is trusted, and {@code openssl verify} must agree. */
@Tag("extended")
class AuthorityTrustTest {
  @TempDir Path directory;

  private boolean succeeds(String command) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-c", command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    return process.waitFor() == 0;
  }

  private void run(String command) throws Exception {
    assertThat(succeeds(command)).as(Files.readString(directory.resolve("log"))).isTrue();
  }

  /** {@code fields} are extensions, a subject, or options of {@code openssl x509}. */
  private void certify(String name, String issuer, String fields) throws Exception {
    String subject = "/CN=" + name;
    String options = "";
    List<String> extensions = new ArrayList<>();
    for (String field : fields.split(" & ")) {
      if (field.startsWith("/")) {
        subject = field;
      } else if (field.startsWith("-")) {
        options = field;
      } else {
        extensions.add(
            field
                .replaceFirst("^CA", "basicConstraints=critical,CA:TRUE")
                .replace("eku=", "extendedKeyUsage=")
                .replace("nc=", "nameConstraints=")
                .replace("san=", "subjectAltName="));
      }
    }
    extensions.addAll(List.of("[dn]", "O=Acme"));
    Files.write(directory.resolve("extensions"), extensions);
    Files.writeString(directory.resolve("subject"), subject, StandardCharsets.UTF_8);
    run(
        ("openssl req -utf8 -newkey ed25519 -nodes -keyout %1$s.key -subj \"$(cat subject)\""
                + " -out request && openssl x509 -req -in request %2$s %3$s %4$s -out %1$s.crt")
            .formatted(
                name,
                issuer == null
                    ? "-signkey " + name + ".key"
                    : "-CA %1$s.crt -CAkey %1$s.key".formatted(issuer),
                fields.equals("v1") ? "" : "-extfile extensions",
                options));
  }

  private String sidesOfVigil(String file, String caDirectory) throws IOException {
    X509TrustManager trust = new TlsFiles(directory::resolve).trust(file, caDirectory);
    X509Certificate[] chain =
        Pem.certificates(Files.readAllBytes(directory.resolve("chain")))
            .toArray(X509Certificate[]::new);
    boolean client = true;
    boolean server = true;
    try {
      trust.checkClientTrusted(chain, "UNKNOWN");
    } catch (CertificateException e) {
      client = false;
    }
    try {
      trust.checkServerTrusted(chain, "UNKNOWN");
    } catch (CertificateException e) {
      server = false;
    }
    return sides(client, server);
  }

  private static String sides(boolean client, boolean server) {
    return client ? (server ? "both" : "client") : (server ? "server" : "none");
  }

  private void assertTrusted(String expected, String file, String caDirectory) throws Exception {
    String verify =
        "openssl verify -no-CAstore -untrusted chain "
            + (file == null ? "-no-CAfile -CApath " + caDirectory : "-no-CApath -CAfile " + file);
    assertThat(
            sides(
                succeeds(verify + " -purpose sslclient chain"),
                succeeds(verify + " -purpose sslserver chain")))
        .as("OpenSSL")
        .isEqualTo(expected);
    assertThat(sidesOfVigil(file, caDirectory)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # trusted as | root | intermediate | peer
          both   | CA | CA | v1
          both   | v1 | | v1
          both   | keyUsage=keyCertSign | | v1
          none   | subjectKeyIdentifier=hash | | v1
          none   | basicConstraints=CA:FALSE | | v1
          none   | CA & keyUsage=digitalSignature | | v1
          none   | CA | v1 | v1
          none   | CA | keyUsage=keyCertSign | v1
          none   | CA | basicConstraints=CA:FALSE | v1
          none   | CA | CA & -days -1 | v1
          none   | CA & 1.2.3.4=critical,ASN1:NULL | | v1
          server | CA & eku=serverAuth | | v1
          client | CA | CA & eku=clientAuth | v1
          none   | CA | | eku=anyExtendedKeyUsage
          server | CA | | eku=msSGC
          server | CA | | keyUsage=keyEncipherment
          both   | CA | | keyUsage=keyAgreement
          none   | CA | | keyUsage=dataEncipherment
          client | CA | | nsCertType=client
          none   | CA,pathlen:0 | CA | v1
          both   | CA,pathlen:1 | CA,pathlen:0 | v1
          both   | CA,pathlen:0 | CA & /CN=root | authorityKeyIdentifier=keyid
          server | CA & -trustout -addreject clientAuth | | v1
          none   | CA & -trustout -addreject anyExtendedKeyUsage | | v1
          client | CA & eku=serverAuth & -trustout -addtrust clientAuth | | v1
          both   | CA & nc=permitted;DNS:a.test | CA | san=DNS:*.a.test,DNS:my_redis.a.test,IP:10.0.0.1
          none   | CA & nc=permitted;DNS:a.test | CA | san=DNS:a.test,DNS:xa.test
          both   | CA & nc=permitted;DNS:.a.test | | san=DNS:b.A.test
          none   | CA & nc=permitted;DNS:.a.test | | san=DNS:a.test
          none   | CA & nc=permitted;DNS:a.test | | /CN=b.test
          both   | CA & nc=permitted;DNS:a.test | | /CN=b.test & san=DNS:a.test
          both   | CA | CA & nc=permitted;DNS:a.test | /CN=client
          none   | CA | CA & nc=excluded;DNS:a.test | san=DNS:b.a.test
          both   | CA & nc=excluded;DNS:b.a.test | | san=DNS:a.test
          both   | CA & nc=permitted;IP:10.0.0.0/255.0.0.0 | | san=IP:10.1.2.3
          none   | CA & nc=permitted;IP:10.0.0.0/255.0.0.0 | | san=IP:::1
          none   | CA & nc=permitted;email:a.test | | /CN=peer/emailAddress=x@b.test
          both   | CA & nc=permitted;URI:a.test | | san=URI:spiffe://a.test/app
          none   | CA & nc=permitted;URI:a.test | | san=URI:spiffe://b.test/app
          both   | CA & nc=permitted;dirName:dn | | /O=Acme/CN=peer & san=otherName:1.2.3;UTF8:x
          none   | CA & nc=permitted;dirName:dn | CA | /O=Acme/CN=peer
          """)
  void chains(String expected, String root, String intermediate, String peer) throws Exception {
    certify("root", null, root);
    if (intermediate != null) {
      certify("middle", "root", intermediate);
    }
    certify("peer", intermediate == null ? "root" : "middle", peer);
    run("cat peer.crt " + (intermediate == null ? "" : "middle.crt") + " > chain");
    assertTrusted(expected, "root.crt", null);
  }

  @Test
  void onlyARootOrAnExplicitlyTrustedCertificateEndsAChain() throws Exception {
    certify("root", null, "CA");
    certify("impostor", null, "CA & /CN=root");
    certify("middle", "root", "CA");
    certify("peer", "middle", "v1");
    run("cat peer.crt middle.crt root.crt > chain");
    run("openssl x509 -in middle.crt -trustout -addtrust serverAuth -out marked.crt");
    assertTrusted("none", "impostor.crt", null);
    assertTrusted("none", "middle.crt", null);
    assertTrusted("none", "peer.crt", null);
    assertTrusted("server", "marked.crt", null);
    run("cp impostor.crt chain");
    assertTrusted("none", "root.crt", null);
    assertTrusted("both", "impostor.crt", null);
  }

  @Test
  void aDirectoryTrustsOnlyHashedNames() throws Exception {
    certify("root", null, "CA & /C=DE/O= \u00c4cme   Corp +OU=IT/CN=" + "Root ".repeat(12));
    certify("peer", "root", "v1");
    run("cp peer.crt chain; mkdir cas; cp root.crt cas; cp root.crt cas/0123abcd.0");
    assertTrusted("none", null, "cas");
    run("cp root.crt cas/$(openssl x509 -in root.crt -noout -subject_hash).1");
    assertTrusted("none", null, "cas");
    run("openssl rehash cas");
    assertTrusted("both", null, "cas");
  }
}
