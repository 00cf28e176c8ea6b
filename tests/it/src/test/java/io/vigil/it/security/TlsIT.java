package io.vigil.it.security;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.TlsOptions;
import io.vigil.it.Await;
import io.vigil.it.Certificates;
import io.vigil.it.DataNode;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.Resp;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import io.vigil.transport.TlsClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS beside stock programs: redis-cli as the client, redis-server as primary and as replica. */
@Tag("peer")
@Tag("extended")
class TlsIT {

  @TempDir static Path originals;
  @TempDir Path directory;
  private final List<DataNode> nodes = new ArrayList<>();
  private final List<DataNode> vigilNodes = new ArrayList<>();
  private int tlsPort;

  @BeforeEach
  void certificates() throws Exception {
    tlsPort = Ports.block(4);
    // RSA keys take long to make, and tests may change their copies.
    if (originals.toFile().list().length > 0) {
      copyFiles(originals, directory);
      return;
    }
    openssl("req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -days 2 -subj /CN=ca");
    openssl("req -new -newkey rsa:2048 -nodes -keyout node.key -out node.csr -subj /CN=node");
    openssl(
        "x509 -req -in node.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 2 -out node.crt");
    openssl("ecparam -name prime256v1 -genkey -noout -out ec.key");
    openssl("req -new -key ec.key -out ec.csr -subj /CN=ec");
    openssl("x509 -req -in ec.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 2 -out ec.crt");
    openssl("rsa -in node.key -aes256 -passout pass:secret -out locked.key");
    copyFiles(directory, originals);
  }

  private static void copyFiles(Path from, Path to) throws IOException {
    for (String name : from.toFile().list()) {
      Files.copy(from.resolve(name), to.resolve(name));
    }
  }

  @AfterEach
  void stop() throws IOException {
    nodes.forEach(DataNode::close);
    for (DataNode node : vigilNodes) {
      assertThat(node.output())
          .contains("TLS provider: " + (forcesJdk() ? "JDK" : "OpenSSL"))
          .doesNotContain("instead of OpenSSL");
    }
  }

  private void openssl(String words) throws Exception {
    Certificates.openssl(directory, words);
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private String[] options(int port, String certificate, String... more) {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--save",
                "",
                "--tls-port",
                Integer.toString(port),
                "--tls-replication",
                "yes",
                "--tls-cert-file",
                file(certificate + ".crt"),
                "--tls-key-file",
                file(certificate + ".key"),
                "--tls-ca-cert-file",
                file("ca.crt")));
    options.addAll(List.of(more));
    return options.toArray(String[]::new);
  }

  boolean forcesJdk() {
    return false;
  }

  private List<String> provider() {
    return List.of("VIGIL_TLS_PROVIDER=" + (forcesJdk() ? "jdk" : "auto"));
  }

  private DataNode startVigil(Path parent, String... options) throws IOException {
    DataNode node = DataNode.oursWith(provider(), parent, options);
    vigilNodes.add(node);
    return node;
  }

  private DataNode keep(DataNode node) {
    nodes.add(node);
    return node;
  }

  private String cli(int port, String... words) throws Exception {
    return client("redis-cli", port, words);
  }

  private String client(String program, int port, String... words) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                program,
                "-p",
                Integer.toString(port),
                "--tls",
                "--cacert",
                file("ca.crt"),
                "--cert",
                file("node.crt"),
                "--key",
                file("node.key")));
    command.addAll(List.of(words));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String text =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(process.waitFor(PATIENCE)).isTrue();
    return text;
  }

  @Test
  void stockClientsSpeakToIt() throws Exception {
    DataNode node = keep(startVigil(directory.resolve("a"), options(tlsPort, "ec")));
    assertThat(cli(tlsPort, "ping")).isEqualTo("PONG");
    assertThat(cli(tlsPort, "setrange", "big", "1000000", "x")).isEqualTo("1000001");
    assertThat(cli(tlsPort, "get", "big")).hasSize(1_000_001);
    Resp.ask(node.port(), "CONFIG", "SET", "tls-key-file-pass", "secret");
    String changed =
        cli(
            tlsPort,
            "config",
            "set",
            "tls-cert-file",
            file("node.crt"),
            "tls-key-file",
            file("locked.key"));
    assertThat(changed).contains("OK");
    assertThat(cli(tlsPort, "ping")).isEqualTo("PONG");
    for (String other : new String[] {"/nosuch", file("ca.crt"), file("ec.crt")}) {
      String refused = cli(tlsPort, "config", "set", "tls-cert-file", other);
      assertThat(refused).as(other).contains("Unable to update TLS configuration");
    }
    assertThat(cli(tlsPort, "ping")).isEqualTo("PONG");
  }

  /** What comes last on a command line counts. */
  @Test
  @Tag("slow")
  void ourClientSpeaksItToo() throws Exception {
    keep(startVigil(directory.resolve("a"), options(tlsPort, "ec")));
    keep(DataNode.stock(directory.resolve("stock"), options(tlsPort + 1, "node")));
    openssl("req -x509 -newkey rsa:2048 -nodes -keyout x.key -out x.crt -days 2 -subj /CN=x");
    String ours = Programs.cli();
    for (int port : new int[] {tlsPort, tlsPort + 1}) {
      assertThat(client(ours, port, "set", "a", "1")).isEqualTo("OK");
      assertThat(client(ours, port, "--sni", "example.com", "get", "a")).isEqualTo("1");
      String self = "rediss://127.0.0.1:" + port + "/3";
      assertThat(client(ours, port, "-u", self, "client", "info")).contains(" db=3 ");
      assertThat(client(ours, port, "--cacert", file("x.crt"), "ping"))
          .contains("certificate verify failed");
      assertThat(client(ours, port, "--cacert", file("x.crt"), "--insecure", "ping"))
          .isEqualTo("PONG");
      assertThat(client(ours, port, "--cacert", "/nosuch", "ping"))
          .endsWith("No such file or directory");
    }
  }

  @Test
  void ourClientSendsAPasswordOnlyToTheNamedServer() throws Exception {
    DataNode node = keep(DataNode.stock(directory.resolve("stock"), options(tlsPort, "node")));
    String ours = Programs.cli();
    String refusal = "is for node, not for 127.0.0.1. If that is the right server, add --sni node";

    assertThat(client(ours, tlsPort, "-a", "secret", "ping")).contains(refusal);
    assertThat(client(ours, tlsPort, "auth", "secret")).contains(refusal);
    assertThat(client(ours, tlsPort, "--doctor")).contains(refusal);
    assertThat(node.call("INFO", "commandstats")).doesNotContain("cmdstat_auth");

    assertThat(client(ours, tlsPort, "--sni", "node", "auth", "default", "secret")).isEqualTo("OK");
  }

  @Test
  void fallsBackToTheJdkWithoutAUsableLibrary() throws Exception {
    Files.createFile(directory.resolve("libssl.so.3"));
    List<String> environment = List.of("LD_LIBRARY_PATH=" + directory, "VIGIL_TLS_PROVIDER=auto");
    DataNode node =
        keep(DataNode.oursWith(environment, directory.resolve("a"), options(tlsPort, "ec")));
    assertThat(cli(tlsPort, "ping")).isEqualTo("PONG");
    assertThat(node.output()).contains("cannot load libssl.so.3", "TLS provider: JDK");
  }

  @Test
  @Tag("slow")
  void garbageIsCutOff() throws Exception {
    keep(startVigil(directory.resolve("a"), options(tlsPort, "node")));
    try (Socket socket = new Socket("127.0.0.1", tlsPort)) {
      socket.setSoTimeout((int) PATIENCE.toMillis());
      socket.getOutputStream().write("PING\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(readAll(socket.getInputStream())).isEmpty();
    }
    assertThat(cli(tlsPort, "ping")).isEqualTo("PONG");
  }

  private static String readAll(InputStream in) throws IOException {
    return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  @Test
  void itReplicatesToAndFromStockServers() throws Exception {
    Path stockFolder = directory.resolve("stock");
    DataNode primary = keep(startVigil(directory.resolve("a"), options(tlsPort, "node")));
    DataNode stock = keep(DataNode.stock(stockFolder, options(tlsPort + 1, "node")));
    DataNode last = keep(startVigil(directory.resolve("b"), options(tlsPort + 2, "node")));
    Resp.ask(primary.port(), "SET", "name", "yingges");
    Resp.ask(stock.port(), "REPLICAOF", "127.0.0.1", Integer.toString(tlsPort));
    Resp.ask(last.port(), "REPLICAOF", "127.0.0.1", Integer.toString(tlsPort + 1));
    Await.until(
        "the value has come all the way",
        PATIENCE,
        () -> Resp.text(last.port(), "GET", "name").contains("yingges"));
    Resp.ask(primary.port(), "SET", "name", "more");
    Await.until(
        "the stream goes on",
        PATIENCE,
        () -> Resp.text(last.port(), "GET", "name").contains("more"));
    assertThat(Files.isDirectory(stockFolder)).isTrue();
  }

  /**
   * A key and a certificate of it; {@code issuer} signs it, or it does so itself. What follows a
   * dot is not part of the name in the certificate.
   */
  private void certify(String name, String issuer, int days, String extension) throws Exception {
    Files.writeString(directory.resolve("extension"), extension);
    openssl(
        "req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=%1$s"
                .formatted(name.split("\\.")[0])
            + " -keyout %1$s.key -out %1$s.csr".formatted(name));
    String signer =
        issuer.equals(name)
            ? "-signkey %s.key".formatted(name)
            : "-CA %1$s.crt -CAkey %1$s.key -CAcreateserial".formatted(issuer);
    openssl(
        "x509 -req -in %1$s.csr %2$s -days %3$d -extfile extension -out %1$s.crt"
            .formatted(name, signer, days));
  }

  /** The authority of this test and one more certificate, in one file. */
  private String bundle(String name) throws IOException {
    Path bundle = directory.resolve("with-" + name + ".crt");
    String own = Files.readString(directory.resolve("ca.crt"));
    return Files.writeString(bundle, own + Files.readString(directory.resolve(name + ".crt")))
        .toString();
  }

  /** What a file of authorities may hold besides them is no reason to trust anybody. */
  @Test
  @Tag("slow")
  void itTrustsWhomStockServersTrust() throws Exception {
    String authority = "basicConstraints=critical,CA:TRUE\n";
    String peer = "basicConstraints=CA:FALSE\n";
    certify("retired", "retired", -1, authority);
    certify("foreign", "foreign", 2, authority + "subjectKeyIdentifier=hash\n");
    certify("foreign.next", "foreign", 2, authority + "authorityKeyIdentifier=keyid:always\n");
    certify("stale", "ca", -1, authority);
    certify("rootless", "foreign", 2, authority);
    certify("middle", "ca", 2, authority);
    certify("of-retired", "retired", 2, peer);
    certify("of-stale", "stale", 2, peer);
    certify("of-rootless", "rootless", 2, peer);
    certify("of-next", "foreign.next", 2, peer);
    certify("of-middle", "middle", 2, peer);
    certify("of-foreign", "foreign", 2, peer);
    certify("expired", "ca", -1, peer);
    certify("alone", "alone", 2, peer);
    DataNode ours = keep(startVigil(directory.resolve("a"), options(tlsPort, "node")));
    DataNode stock = keep(DataNode.stock(directory.resolve("b"), options(tlsPort + 1, "node")));
    String[][] cases = {
      // besides the authority, who comes, whether they are let in
      {"retired", "of-retired", "no"},
      {"stale", "of-stale", "no"},
      {"rootless", "of-rootless", "no"},
      {"foreign.next", "of-next", "no"},
      {"of-foreign", "of-foreign", "no"},
      {"expired", "expired", "no"},
      {"foreign", "of-foreign", "yes"},
      {"middle", "of-middle", "yes"},
      {"alone", "alone", "yes"},
    };
    for (String[] each : cases) {
      for (DataNode node : List.of(ours, stock)) {
        Resp.ask(node.port(), "CONFIG", "SET", "tls-ca-cert-file", bundle(each[0]));
        int port = node == ours ? tlsPort : tlsPort + 1;
        String[] words = {
          "--cert", file(each[1] + ".crt"), "--key", file(each[1] + ".key"), "ping"
        };
        assertThat(cli(port, words).equals("PONG") ? "yes" : "no")
            .as("%s with %s, %s", each[1], each[0], node == ours ? "ours" : "stock")
            .isEqualTo(each[2]);
      }
    }
  }

  /** The same holds for those that it connects to. */
  @Test
  @Tag("slow")
  void itConnectsToNobodyWhoseCertificateHasExpired() throws Exception {
    certify("expired", "ca", -1, "basicConstraints=CA:FALSE\n");
    keep(DataNode.stock(directory.resolve("stock"), options(tlsPort, "expired")));
    String bundle = bundle("expired");
    assertThat(client(Programs.cli(), tlsPort, "--cacert", bundle, "ping"))
        .contains("certificate verify failed");
    String[] options = options(tlsPort + 1, "node", "--tls-ca-cert-file", bundle);
    DataNode replica = keep(startVigil(directory.resolve("a"), options));
    Resp.ask(replica.port(), "REPLICAOF", "127.0.0.1", Integer.toString(tlsPort));
    replica.awaitOutput("certificate verify failed");
  }

  @Test
  void theClusterBusNeedsACertificateOnceTlsClusterIsOn() throws Exception {
    int bus = tlsPort + 1;
    String cluster = "--tls-auth-clients no --cluster-enabled yes --cluster-port " + bus;
    DataNode node =
        keep(startVigil(directory.resolve("a"), options(tlsPort, "ec", cluster.split(" "))));
    assertThat(node.call("CONFIG", "SET", "tls-cluster", "yes")).isEqualTo("OK");
    assertThat(completesHandshake(tlsPort, "")).isTrue();
    assertThat(completesHandshake(bus, "")).isFalse();
    assertThat(completesHandshake(bus, " -cert node.crt -key node.key")).isTrue();
  }

  private boolean completesHandshake(int port, String options) throws Exception {
    String command = "openssl s_client -tls1_2 -connect 127.0.0.1:" + port + options;
    Process process =
        new ProcessBuilder(command.split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    process.getOutputStream().close();
    assertThat(process.waitFor(PATIENCE)).isTrue();
    return process.exitValue() == 0;
  }

  /** Clients send the host they connect to, whatever it looks like; Docker likes underscores. */
  @Test
  @Tag("slow")
  void anyNameThatAClientAsksForWillDo() throws Exception {
    keep(startVigil(directory.resolve("a"), options(tlsPort, "node")));
    for (String name :
        List.of("example.com", "my_redis", "redis.", "*.x", "::1", "x".repeat(64) + ".net")) {
      assertThat(cli(tlsPort, "--sni", name, "ping")).as(name).isEqualTo("PONG");
    }
  }

  /** The command comes while the client's certificate is still being looked at. */
  @Test
  @Tag("slow")
  void whoStopsSendingRightAwayIsAnswered() throws Exception {
    keep(startVigil(directory.resolve("a"), options(tlsPort, "node")));
    TlsOptions.KeyPair own = new TlsOptions.KeyPair(file("node.crt"), file("node.key"), null);
    TlsClient client =
        new TlsClient(new TlsClient.Options(own, file("ca.crt"), null, false, null, null, null));
    for (int i = 1; i <= 20; i++) {
      try (Socket plain = new Socket("127.0.0.1", tlsPort);
          Socket encrypted = client.over(plain)) {
        encrypted.setSoTimeout((int) PATIENCE.toMillis());
        encrypted.getOutputStream().write("INCR n\r\n".getBytes(StandardCharsets.US_ASCII));
        plain.shutdownOutput();
        String reply = ":" + i + "\r\n";
        byte[] answer = encrypted.getInputStream().readNBytes(reply.length());
        assertThat(new String(answer, StandardCharsets.US_ASCII)).isEqualTo(reply);
      }
    }
  }

  /** Every client with OpenSSL would refuse it, and nobody here would hear of that. */
  @Test
  @Tag("slow")
  void itRefusesToShowAWeakCertificate() throws Exception {
    openssl("req -new -newkey rsa:1024 -nodes -keyout small.key -out small.csr -subj /CN=small");
    openssl("x509 -req -in small.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out small.crt");
    openssl("req -new -newkey rsa:2048 -nodes -keyout old.key -out old.csr -subj /CN=old");
    openssl("x509 -req -sha1 -in old.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out old.crt");
    openssl("req -x509 -sha1 -newkey rsa:2048 -nodes -keyout own.key -out own.crt -subj /CN=own");
    DataNode ours = keep(startVigil(directory.resolve("a"), options(tlsPort, "node")));
    DataNode stock = keep(DataNode.stock(directory.resolve("b"), options(tlsPort + 1, "node")));
    for (DataNode node : List.of(ours, stock)) {
      assertThat(show(node, "small")).contains("Unable to update TLS configuration");
      assertThat(show(node, "old")).contains("Unable to update TLS configuration");
      assertThat(show(node, "own")).isEqualTo("OK");
    }
    assertThat(ours.output())
        .contains(file("small.crt") + ": key too small: that of CN=small has 1024 bits")
        .contains(file("old.crt") + ": ca md too weak: CN=old is signed with SHA1withRSA");
    String[] options = options(tlsPort + 2, "small");
    DataNode never = keep(DataNode.oursThatFails(directory.resolve("c"), options));
    assertThat(never.process().waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(never.process().exitValue()).isEqualTo(1);
  }

  private String show(DataNode node, String name) throws IOException {
    String certificate = file(name + ".crt");
    String key = file(name + ".key");
    return Resp.text(
        node.port(), "CONFIG", "SET", "tls-cert-file", certificate, "tls-key-file", key);
  }

  @Test
  @Tag("slow")
  void repliesWaitForTheReplicaOnEveryIoThread() throws Exception {
    DataNode primary =
        keep(
            startVigil(
                directory.resolve("a"),
                options(
                    tlsPort, "ec", "--io-threads", "2", "--vigil-min-replicas-to-answer", "1")));
    DataNode replica = keep(DataNode.stock(directory.resolve("b")));
    replica.follow(primary);
    Await.until(
        "a write is acknowledged", PATIENCE, () -> primary.call("SET", "n", "0").equals("OK"));
    ServerProcess.stop(replica.pid());
    List<FutureTask<String>> writers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      writers.add(new FutureTask<>(() -> cli(tlsPort, "incr", "n")));
      Thread.ofPlatform().daemon().start(writers.getLast());
    }
    Await.until(
        "four replies are held", PATIENCE, () -> primary.info("vigil_held_answers").equals("4"));
    assertThat(cli(tlsPort, "get", "n")).isEqualTo("4");
    assertThat(writers).noneMatch(FutureTask::isDone);
    ServerProcess.signal(replica.pid(), "CONT");
    assertThat(writers)
        .extracting(writer -> writer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .containsExactlyInAnyOrder("1", "2", "3", "4");
  }

  @Test
  @Tag("slow")
  void acceptsTheFilesThatOpenSslAccepts() throws Exception {
    DataNode node =
        keep(
            startVigil(
                directory.resolve("a"), options(tlsPort, "node", "--tls-key-file-pass", "secret")));
    openssl("pkey -in node.key -des3 -passout pass:secret -out des3.key");
    assertThat(node.call("CONFIG", "SET", "tls-key-file", file("des3.key"))).contains("OK");
    assertThat(node.call("CONFIG", "SET", "tls-key-file-pass", "wrong"))
        .contains("Unable to update");
    StringBuilder chain = new StringBuilder();
    for (String name : List.of("node.crt", "ec.crt", "ca.crt", "ca.crt")) {
      chain.append('\ufeff').append(Files.readString(directory.resolve(name)));
    }
    Files.writeString(directory.resolve("chain.crt"), chain);
    assertThat(
            node.call(
                "CONFIG",
                "SET",
                "tls-key-file",
                file("node.key"),
                "tls-cert-file",
                file("chain.crt")))
        .contains("OK");
    assertThat(cli(tlsPort, "ping")).isEqualTo("PONG");
  }

  @Test
  void aCertificateLogsInItsEnabledUser() throws Exception {
    DataNode node = keep(startVigil(directory.resolve("a"), options(tlsPort, "ec")));
    node.call("ACL", "SETUSER", "node", "on", "+@all");
    assertThat(cli(tlsPort, "acl", "whoami")).isEqualTo("default");
    node.call("CONFIG", "SET", "tls-auth-clients-user", "CN");
    assertThat(cli(tlsPort, "acl", "whoami")).isEqualTo("node");
    node.call("ACL", "SETUSER", "node", "off");
    assertThat(cli(tlsPort, "acl", "whoami")).isEqualTo("default");

    Files.writeString(directory.resolve("san"), "subjectAltName=URI:urn:nobody,URI:urn:app");
    openssl("x509 -req -in node.csr -CA ca.crt -CAkey ca.key -extfile san -out node.crt");
    node.call("ACL", "SETUSER", "urn:app", "on", "+@all");
    node.call("CONFIG", "SET", "tls-auth-clients-user", "URI", "requirepass", "secret");
    assertThat(cli(tlsPort, "acl", "whoami")).isEqualTo("urn:app");
    assertThat(cli(tlsPort, "--cert", file("ec.crt"), "--key", file("ec.key"), "ping"))
        .contains("NOAUTH");
  }

  @Test
  @Tag("slow")
  void changedFilesAreReloadedOnceTheyMatch() throws Exception {
    DataNode node = keep(startVigil(directory.resolve("a"), options(tlsPort, "ec")));
    openssl("x509 -req -in node.csr -CA ca.crt -CAkey ca.key -set_serial 2748 -out ec.crt");
    node.awaitOutput("The previous TLS files stay in use");
    assertThat(cli(tlsPort, "ping")).isEqualTo("PONG");
    openssl("pkey -in node.key -out ec.key");
    Await.until(
        "the new certificate is served",
        PATIENCE,
        () -> cli(tlsPort, "info", "tls").contains("tls_server_cert_serial:0ABC"));
  }

  @Test
  @Tag("slow")
  void aSentinelLoadsAndReportsARenewedCertificate() throws Exception {
    Files.writeString(directory.resolve("sentinel.conf"), "port 0\n");
    List<String> command = new ArrayList<>(List.of(options(tlsPort, "ec")));
    command.subList(0, 2).clear(); // A Sentinel has no --save.
    command.addAll(0, List.of(ServerProcess.script("vigil-sentinel").toString(), "sentinel.conf"));
    try (ServerProcess sentinel = ServerProcess.run(directory, provider(), command)) {
      sentinel.awaitOutput("Sentinel ID is");
      Files.writeString(directory.resolve("usage"), "extendedKeyUsage=serverAuth");
      openssl("x509 -req -in ec.csr -CA ca.crt -CAkey ca.key -extfile usage -out ec.crt");
      sentinel.awaitOutput("does not allow a TLS client");
      openssl("x509 -req -in ec.csr -CA ca.crt -CAkey ca.key -set_serial 2748 -out ec.crt");
      Await.until(
          "the new serial number is reported",
          PATIENCE,
          () -> cli(tlsPort, "info", "tls").contains("tls_server_cert_serial:0ABC"));
    }
  }

  @Test
  @Tag("slow")
  void ourClientNamesTheCauseOfAFailure() throws Exception {
    DataNode node = keep(startVigil(directory.resolve("a"), options(tlsPort, "ec")));
    openssl("req -x509 -key node.key -out x.crt -subj /CN=x");
    String ours = Programs.cli();
    assertThat(Tool.run(directory, ours, "-p", tlsPort, "--tls", "--insecure", "ping").expect(1))
        .contains("requires a client certificate");
    assertThat(client(ours, tlsPort, "--cert", file("x.crt"), "ping"))
        .contains("did not accept the client certificate CN=x");
    assertThat(client(ours, node.port(), "ping")).contains("does not use TLS");
  }

  @Test
  void infoHasTheExpiryOfTheCertificateAndItsIssuer() throws Exception {
    openssl("x509 -req -in ec.csr -CA ca.crt -CAkey ca.key -set_serial 2748 -days 9 -out ec.crt");
    keep(startVigil(directory.resolve("a"), options(tlsPort, "ec")));
    assertThat(cli(tlsPort, "info", "server", "tls"))
        .contains("tls_server_cert_serial:0ABC", "tls_client_cert_serial:none")
        .containsPattern("tls_server_cert_expires_in_seconds:77\\d{4}")
        .containsPattern("tls_ca_cert_expires_in_seconds:1\\d{5}")
        .containsPattern("vigil_tls_cert_expires_in_seconds:1\\d{5}");
  }
}
