package io.vigil.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both places are mocks: 0.6.0 ignored the endpoint in the credentials file. */
class FormerArchiveTest {
  @TempDir Path home;
  private final List<String> log = new ArrayList<>();
  private MockBucket former;
  private MockBucket present;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    former = new MockBucket(null);
    present = new MockBucket(null);
    environment = former.environment();
    environment.put("HOME", home.toString());
    profile("config", "endpoint_url = " + environment.remove("AWS_ENDPOINT_URL"));
    profile("credentials", "endpoint_url = " + present.environment().get("AWS_ENDPOINT_URL"));
  }

  @AfterEach
  void stop() {
    former.close();
    present.close();
  }

  private void profile(String file, String line) throws IOException {
    Files.writeString(
        Files.createDirectories(home.resolve(".aws")).resolve(file), "[default]\n" + line);
  }

  private void write(String... names) throws IOException {
    try (Store store = Stores.open("s3://b", environment, log::add)) {
      for (String name : names) {
        store.put(name, new byte[1]);
      }
    }
  }

  @Test
  void theFormerPlaceIsNotContactedWhileTheProfileWorks() throws IOException {
    write("a");
    assertThat(present.objects).containsOnlyKeys("a");
    assertThat(former.requests).isEmpty();
    assertThat(log).singleElement().asString().contains("is not moved");
  }

  @ParameterizedTest
  @CsvSource({"403, InvalidAccessKeyId, 1", "404, NoSuchBucket, 1", "503, ServiceUnavailable, 4"})
  void aFailureSelectsNoOtherArchive(int status, String code, int attempts) throws IOException {
    former.objects.put("snapshot/old", new byte[1]);
    for (int i = 0; i < attempts; i++) {
      present.next(new MockBucket.Fault(status, code, false));
    }
    try (Store store = Stores.open("s3://b", environment, log::add)) {
      assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining(code);
    }
    assertThat(former.requests).isEmpty();
    String url = former.environment().get("AWS_ENDPOINT_URL");
    assertThat(log).singleElement().asString().contains(url, "set AWS_ENDPOINT_URL_S3");

    environment.put("AWS_ENDPOINT_URL_S3", url);
    write("a");
    assertThat(former.objects).containsOnlyKeys("snapshot/old", "a");
  }

  @Test
  void aProfileForAnotherProviderDoesNotStopAJobThatNamesItsEndpoint() throws IOException {
    environment.putAll(former.environment());
    profile("config", "region = eu-west-3");
    write("a");
    assertThat(former.authorization).contains("/eu-west-3/");
    former.next(new MockBucket.Fault(400, "AuthorizationHeaderMalformed", false));
    write("b");
    assertThat(former.authorization).contains("/us-east-1/");
    profile("config", "ca_bundle = " + home.resolve("absent.pem"));
    assertThatIOException().isThrownBy(() -> write("c")).withMessageContaining("absent.pem");
    assertThat(former.objects).containsOnlyKeys("a", "b");
  }
}
