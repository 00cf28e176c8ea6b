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

/** Both places are mocks: 0.6.0 ignored the endpoint in the credentials file. */
class FallbackStoreTest {
  private static final MockBucket.Fault UNKNOWN_KEY =
      new MockBucket.Fault(403, "InvalidAccessKeyId", false);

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

  @Test
  void anExistingArchiveContinuesWhereItIs() throws IOException {
    former.objects.put("snapshot/old", new byte[1]);
    present.next(UNKNOWN_KEY);
    write("a", "b");
    assertThat(former.objects).containsKeys("a", "b");
    assertThat(present.objects).isEmpty();
    assertThat(log.getLast()).contains("InvalidAccessKeyId", "127.0.0.1:" + former.port());
  }

  @Test
  void noArchiveBeginsAtTheFormerPlace() {
    former.objects.put("unrelated", new byte[1]);
    present.next(UNKNOWN_KEY);
    assertThatIOException()
        .isThrownBy(() -> write("a"))
        .withMessageContaining("InvalidAccessKeyId");
    assertThat(former.objects).containsOnlyKeys("unrelated");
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
    write("c");
    assertThat(former.objects).containsOnlyKeys("a", "b", "c");
    assertThat(log).hasSize(2).allMatch(line -> line.contains("do not work"));
  }
}
