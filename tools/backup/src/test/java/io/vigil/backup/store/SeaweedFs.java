package io.vigil.backup.store;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** A SeaweedFS server on loopback with one bucket. Needs {@code weed} on the PATH. */
final class SeaweedFs implements AutoCloseable {
  static final String BUCKET = "backups";
  static final String KEY = "vigil-test-key";
  static final String SECRET = "vigil-test-secret";

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Process process;
  private final int port;

  SeaweedFs(Path directory) throws IOException, InterruptedException {
    Path identities = directory.resolve("s3.json");
    Files.writeString(
        identities,
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(KEY, SECRET));
    List<String> command = new ArrayList<>(List.of("weed", "server", "-dir=" + directory));
    command.addAll(
        List.of(
            "-ip=127.0.0.1",
            "-ip.bind=127.0.0.1",
            "-master.peers=none",
            "-master.telemetry=false",
            "-master.volumeSizeLimitMB=64",
            "-volume.max=32",
            "-volume.minFreeSpace=0",
            "-filer.localSocket=" + directory.resolve("filer.sock"),
            "-s3",
            "-s3.config=" + identities,
            "-s3.localSocket=" + directory.resolve("s3.sock"),
            "-s3.port.iceberg=0"));
    List<ServerSocket> ports = new ArrayList<>();
    for (String service : List.of("s3", "master", "volume", "filer")) {
      for (String option : List.of(".port=", ".port.grpc=")) {
        ports.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        command.add("-" + service + option + ports.getLast().getLocalPort());
      }
    }
    port = ports.getFirst().getLocalPort();
    for (ServerSocket reserved : ports) {
      reserved.close();
    }
    Path log = directory.resolve("weed.log");
    ProcessBuilder builder = new ProcessBuilder(command);
    // Growing by several volumes at once can hold the first write for 15 seconds.
    builder.environment().put("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1");
    process =
        builder
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    awaitWritable(log);
  }

  private void awaitWritable(Path log) throws IOException, InterruptedException {
    Instant limit = Instant.now().plus(PATIENCE);
    Aws.use(environment(port));
    S3Settings settings = new S3Settings(PATIENCE, line -> {});
    AwsRequestOverrideConfiguration signed =
        AwsRequestOverrideConfiguration.builder()
            .credentialsProvider(() -> AwsBasicCredentials.create(KEY, SECRET))
            .build();
    try (S3Client client = settings.s3(1)) {
      while (true) {
        try {
          if (client
              .listBuckets(request -> request.overrideConfiguration(signed))
              .buckets()
              .isEmpty()) {
            client.createBucket(request -> request.overrideConfiguration(signed).bucket(BUCKET));
          }
          client.putObject(
              request -> request.overrideConfiguration(signed).bucket(BUCKET).key("ready"),
              RequestBody.fromBytes(new byte[1 << 20]));
          return;
        } catch (SdkException e) {
          if (process.waitFor(Duration.ofMillis(200)) || Instant.now().isAfter(limit)) {
            close();
            throw new IOException("SeaweedFS did not start:\n" + Files.readString(log), e);
          }
        }
      }
    }
  }

  int port() {
    return port;
  }

  /** The variables that lead a client to {@code port}, which may be that of a proxy. */
  static Map<String, String> environment(int port) {
    Map<String, String> variables = new HashMap<>();
    variables.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + port);
    variables.put("AWS_ACCESS_KEY_ID", KEY);
    variables.put("AWS_SECRET_ACCESS_KEY", SECRET);
    return variables;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
