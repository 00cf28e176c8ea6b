package io.vigil.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.backup.archive.Archive;
import io.vigil.backup.store.FaultyProxy.Fault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The built programs back up to SeaweedFS and restore from it, through a faulty network. */
@Tag("slow")
@Tag("peer")
class S3BackupTest {
  private static final String DESTINATION = "s3://" + SeaweedFs.BUCKET + "/prod";
  private static final String LAUNCHER = Path.of("../../bin/launch").toAbsolutePath().toString();

  /** Not ephemeral, since {@code vigil up} derives ports up to 20,000 higher from it. */
  private static final int FIRST_PORT = 7600;

  @TempDir Path folder;
  private final List<Process> processes = new ArrayList<>();
  private Map<String, String> environment;

  @AfterEach
  void stopProcesses() throws InterruptedException {
    for (Process process : processes) {
      // SIGTERM lets vigil up stop its nodes.
      process.destroy();
      if (!process.waitFor(Duration.ofMinutes(1))) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  @Timeout(300)
  void restoresWhatWasWrittenWhileUploadsFailed() throws Exception {
    int port = freePort();
    try (SeaweedFs s3 = new SeaweedFs(Files.createDirectory(folder.resolve("s3")));
        FaultyProxy proxy = new FaultyProxy(s3.port());
        Store direct = Aws.open(DESTINATION, SeaweedFs.environment(s3.port()))) {
      environment = SeaweedFs.environment(proxy.port());
      Process server = start("server --repl-diskless-sync-delay 0 --port " + port);
      await(server, () -> output(server).contains("Ready to accept"));
      try (RedisConnection client = RedisConnection.open(new Address.Tcp("127.0.0.1", port))) {
        client.call("SET", "in-snapshot", "1");
        Process run = start("backup run --to " + DESTINATION + " -p " + port);
        awaitArchived(run, direct);

        proxy.next(Fault.CUT_REQUEST, Fault.SERVER_ERROR, Fault.LOSE_RESPONSE, Fault.CUT_REQUEST);
        client.call("SET", "in-stream", "2");
        awaitArchived(run, direct);
        run.destroy();
        assertThat(run.waitFor()).as(output(run)).isZero();

        client.call("FLUSHALL");
        proxy.next(Fault.SERVER_ERROR, Fault.CUT_RESPONSE);
        Process restore =
            start("backup restore --at latest --yes --from " + DESTINATION + " -p " + port);
        assertThat(restore.waitFor()).as(output(restore)).isZero();
        assertThat(output(restore)).doesNotContain("SLF4J", SeaweedFs.SECRET);
        assertThat(client.call("MGET", "in-snapshot", "in-stream").elements())
            .map(value -> value.utf8())
            .containsExactly("1", "2");
      }
    }
  }

  /** Pastes the commands of docs/operate/backup.md#s3-buckets. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--replicas 0 --sentinels 0",
        "--replicas 1 --sentinels 1",
        "--cluster 3 --replicas 0",
        "--group",
        "--group --standby 1",
        "--group --shards 2"
      })
  @Timeout(300)
  void theManualsTrialStoresASnapshot(String mode) throws Exception {
    String page = Files.readString(Path.of("../../docs/operate/backup.md"));
    int from = page.indexOf("export", page.indexOf("# S3 buckets"));
    Files.writeString(
        folder.resolve("keys"),
        "[default]\naws_access_key_id=from-file\naws_secret_access_key=key\n");
    environment = Map.of("VIGIL_HEAP", "240");
    Process nodes = start("up --dir nodes --port " + FIRST_PORT + " " + mode);
    await(nodes, () -> output(nodes).contains("Ctrl-C stops them all"));
    try (MockBucket bucket = new MockBucket(null)) {
      String lines =
          page.substring(from, page.indexOf("```", from))
              .replaceAll("https://\\S+", "http://127.0.0.1:" + bucket.port())
              .replace("/etc/vigil/s3-credentials", "keys")
              .replace("-h db1", "-p " + FIRST_PORT);
      String script =
          """
          vigil() { "$0" "$@"; }
          printf 'set %%s 1\\n' a b c | vigil cli -c -p %s
          %s
          vigil backup verify --from s3://backups/orders
          """
              .formatted(FIRST_PORT, lines);
      Process shell = start(List.of("sh", "-ec", script, LAUNCHER));
      assertThat(shell.waitFor()).as(output(shell)).isZero();
      assertThat(output(shell)).contains("\nrestorable ", "Restored and checked 3 keys");
      assertThat(bucket.authorization).contains("from-file");
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private Process start(String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(arguments.split(" ")));
    command.addFirst(LAUNCHER);
    return start(command);
  }

  private Process start(List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(processes.size() + ".log").toFile());
    builder.environment().keySet().removeIf(name -> name.matches("(?i)AWS_.*|https?_proxy"));
    builder.environment().putAll(environment);
    builder.environment().put("TMPDIR", folder.toString());
    processes.add(builder.start());
    return processes.getLast();
  }

  private String output(Process process) throws IOException {
    return Files.readString(folder.resolve(processes.indexOf(process) + ".log"));
  }

  private void awaitArchived(Process run, Store store) throws Exception {
    // A write is dated by its arrival at the tool, which may follow the reply to its client.
    long wantedMs = System.currentTimeMillis() + 300;
    await(
        run,
        () ->
            !store.list("").isEmpty()
                && Archive.open(store).catalog().ranges().stream()
                    .anyMatch(range -> range.to() > wantedMs));
  }

  private void await(Process process, Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      assertThat(process.waitFor(Duration.ofMillis(200))).as(output(process)).isFalse();
    }
  }
}
