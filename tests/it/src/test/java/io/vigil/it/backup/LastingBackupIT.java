package io.vigil.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.BackupTool;
import io.vigil.it.Certificates;
import io.vigil.it.Client;
import io.vigil.it.DataNode;
import io.vigil.it.GroupProcesses;
import io.vigil.it.Ports;
import io.vigil.it.Programs;
import io.vigil.it.ServerProcess;
import io.vigil.it.Tool;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code vigil backup run} while its surroundings change. */
@Tag("slow")
@Tag("peer")
class LastingBackupIT {
  private static final Path VIGIL = Programs.root().resolve("vigil");

  @TempDir Path folder;

  private void shell(String line) throws IOException {
    Tool.run(folder, "sh", "-ec", line).expect(0);
  }

  private static void awaitLog(BackupTool tool, String text) {
    Await.until(tool::log, Await.PATIENCE, () -> tool.log().contains(text));
  }

  private String restored(BackupTool tool) throws IOException {
    Path rdb = folder.resolve("out.rdb");
    tool.call("restore", "--at", "latest", "--rdb", rdb, "--yes").expect(0);
    return Files.readString(rdb, StandardCharsets.ISO_8859_1);
  }

  private static int status(int port, String route) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + route);
    return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
  }

  @Test
  void itFollowsNewCertificatesAndPasswords() throws IOException {
    Certificates.selfSigned(folder, "old", "127.0.0.1");
    shell("echo old > password");
    int port = Ports.block(1);
    Path certificate = folder.resolve("old.crt");
    Path key = folder.resolve("old.key");
    try (DataNode node =
            DataNode.ours(
                folder,
                "--tls-port",
                "" + port,
                "--tls-cert-file",
                "" + certificate,
                "--tls-key-file",
                "" + key,
                "--tls-ca-cert-file",
                "" + certificate);
        BackupTool tool = new BackupTool(folder);
        Client client = new Client(node.port())) {
      client.call("CONFIG", "SET", "requirepass", "old");
      client.call("AUTH", "old");
      tool.environment.put("REDISCLI_AUTH_FILE", folder.resolve("password").toString());
      tool.start(port, "--tls", "--cacert", certificate, "--cert", certificate, "--key", key);
      Certificates.selfSigned(folder, "new", "127.0.0.1");
      shell("cp new.crt old.crt; cp new.key old.key");
      assertThat(
              client.call("CONFIG", "SET", "requirepass", "new", "tls-cert-file", "" + certificate))
          .isEqualTo("OK");
      client.call("CLIENT", "KILL", "USER", "default");
      client.call("SET", "after", "1");
      awaitLog(tool, "The archive is not current");
      assertThat(tool.log()).contains("wrong password");
      shell("echo new > password");
      awaitLog(tool, "The archive is current again");
      tool.awaitNow();
      assertThat(restored(tool)).contains("after");
    }
  }

  @Test
  void aProxyLeadsToTheNodes() throws IOException {
    int port = Ports.block(2);
    try (GroupProcesses group = new GroupProcesses(folder);
        BackupTool tool = new BackupTool(folder)) {
      group.start();
      try (ServerProcess proxy = group.startProxy(port).awaitReady()) {
        proxy.awaitOutput("Forwarding to the primary");
        Path cli = ServerProcess.script("vigil-cli");
        assertThat(
                Tool.run(folder, cli, "-p", port, "-a", GroupProcesses.PASSWORD, "--verify")
                    .expect(0))
            .endsWith("2 identical, 0 different, 0 not compared\n");

        tool.environment.put("REDISCLI_AUTH", GroupProcesses.PASSWORD);
        tool.start(port, "-h", "127.0.0.1:" + (port + 1) + ",127.0.0.1"); // The first is down.
        int old = group.awaitWhole();
        group.process(old).signal("KILL");
        int next = group.awaitSuccessor(old);
        awaitLog(tool, "Failover to 127.0.0.1:" + next);
        GroupProcesses.ask(port, "SET", "after", "1");
        tool.awaitNow();
        assertThat(restored(tool)).contains("after");
        assertThat(tool.log()).doesNotContain("stream from 127.0.0.1:" + port);
      }
    }
  }

  @Test
  void aLongIntervalHoldsUploadsBackUntilTheEnd() throws IOException {
    int http = Ports.block(1);
    try (DataNode node = DataNode.ours(folder);
        BackupTool tool = new BackupTool(folder)) {
      tool.start(node.port(), "--upload-interval", "1h", "--metrics", http);
      Await.until("health", Await.PATIENCE, () -> status(http, "/health") == 200);
      assertThat(status(http, "/live")).isEqualTo(200);
      long untilMs = System.currentTimeMillis() + 8000;
      Await.until(
          "writes",
          Await.PATIENCE,
          () -> node.call("INCR", "n") != null && System.currentTimeMillis() > untilMs);
      node.call("SET", "last", "1");
      assertThat(tool.ranges().getLast().to()).isLessThan(untilMs - 2000);
      tool.stop();
      assertThat(restored(tool)).contains("last");
    }
  }

  @Test
  void theProgramEncryptsRotatesKeysAndIsUnhealthyWithoutAPrimary() throws IOException {
    shell("age-keygen -o old; age-keygen -o new; age-keygen -y old > recipients");
    int http = Ports.block(2);
    try (DataNode node = DataNode.ours(folder);
        ServerProcess run =
            vigil(
                "backup run --to archive --recipients-file recipients --metrics "
                    + http
                    + " -p "
                    + (http + 1))) {
      run.awaitOutput("Waiting for a primary");
      assertThat(List.of(status(http, "/live"), status(http, "/health"))).containsExactly(200, 503);
      run.signal("TERM");
      run.awaitExit();

      node.call("SET", "a", "1");
      String options = "backup run --to archive -p " + node.port();
      try (ServerProcess second = vigil(options + " --recipients-file recipients")) {
        second.awaitOutput("Stored a snapshot");
        assertThat(second.output()).doesNotContain("Waiting for a primary");
        shell("age-keygen -y new > next; mv next recipients");
        second.awaitOutput("The recipients have changed");
        Object[] restore = {
          VIGIL,
          "backup",
          "restore",
          "--from",
          "archive",
          "--at",
          "latest",
          "--rdb",
          "rdb",
          "--identity",
          "new"
        };
        Await.until(
            "a restore with the new key",
            Await.PATIENCE,
            () -> Tool.run(folder, restore).exitCode() == 0);
      }
      try (ServerProcess plain = vigil(options)) {
        assertThat(plain.awaitExit()).isOne();
        assertThat(plain.output()).contains("is encrypted");
      }
      try (Stream<Path> segments = Files.list(folder.resolve("archive/stream"))) {
        assertThat(segments)
            .allSatisfy(each -> assertThat(Files.readAllBytes(each)[7]).isEqualTo((byte) 2));
      }
    }
  }

  private ServerProcess vigil(String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(arguments.split(" ")));
    command.addFirst(VIGIL.toString());
    return ServerProcess.run(folder, List.of("TMPDIR=" + folder), command);
  }
}
