package io.vigil.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Destinations and settings that are refused before anything is contacted. */
class StoresTest {
  private final Map<String, String> environment = new HashMap<>();

  private void assertRefused(String destination, String message) {
    assertThatIOException()
        .isThrownBy(() -> Aws.open(destination, environment))
        .withMessageContaining(message)
        .withMessageNotContaining("hunter2");
  }

  @Test
  void refusesMalformedDestinations() {
    assertRefused("", "must be a directory or s3://");
    assertRefused("gs://bucket", "must be a directory or s3://");
    assertRefused("me@host:backups", "Mount that directory");
    assertRefused("host:/srv/backups", "Mount that directory");
    assertRefused("s3:/bucket", "s3://BUCKET[/PREFIX]");
    assertRefused("s3://key:hunter2@bucket", "s3://BUCKET[/PREFIX]");
  }

  @Test
  void aNameWithAColonIsLocalWithAWarning() throws IOException {
    List<String> log = new ArrayList<>();
    Aws.open("orders:daily", environment, log::add).close();
    Path existing = Files.createTempDirectory(Path.of(""), "me@host:");
    try {
      Aws.open(existing + "/backups", environment, log::add).close();
    } finally {
      Files.delete(existing);
    }
    assertThat(log).hasSize(2).allMatch(line -> line.contains("on this machine"));
  }

  @Test
  void needsARegionOrAnEndpoint() {
    assertRefused("s3://bucket", "set AWS_REGION");
    environment.put("AWS_ENDPOINT_URL", "localhost:9000");
    assertRefused("s3://bucket", "http[s]://HOST[:PORT]");
  }

  @Test
  void aMistakeDoesNotLeadToAmazon(@TempDir Path home) throws IOException {
    Path file = Files.writeString(home.resolve("config"), "[default]\nservices = absent\n");
    environment.putAll(Map.of("AWS_CONFIG_FILE", file.toString(), "AWS_REGION", "one"));
    assertRefused("s3://bucket", "[services absent]");
    environment.put("AWS_PROFILE", "misspelt");
    assertRefused("s3://bucket", "misspelt, but there is no such profile");
    environment.put("AWS_ENDPOINT_URL", "");
    assertRefused("s3://bucket", "http[s]://HOST[:PORT]");
    environment.put("AWS_ENDPOINT_URL", "http://127.0.0.1:1");
    environment.put("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true");
    assertRefused("s3://bucket", "Remove one of the two");
    Files.writeString(file, "hunter2\n");
    assertRefused("s3://bucket", file.toString());
    assertRefused("s3://bucket", "line 1");
  }

  @Test
  void refusesAnUnknownAddressingStyle() {
    environment.putAll(Map.of("AWS_REGION", "one", "AWS_S3_ADDRESSING_STYLE", "host"));
    assertRefused("s3://bucket", "must be auto, path or virtual");
  }
}
