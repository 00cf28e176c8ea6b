package io.vigil.backup.store;

import static io.vigil.backup.store.StoreContract.bytes;
import static io.vigil.backup.store.StoreContract.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.vigil.backup.store.MockBucket.Fault;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mock is also the HTTP proxy, so no host name is looked up. */
@Tag("extended")
class S3RouteTest {
  private static final String DESTINATION = "s3://backups/orders";

  private MockBucket bucket;
  private Map<String, String> environment;

  @BeforeEach
  void open() throws IOException {
    bucket = new MockBucket(null);
    bucket.host = "backups.store.test";
    bucket.wrongHost = new Fault(403, "SecondLevelDomainForbidden", false);
    environment = bucket.environment();
    environment.put("HTTP_PROXY", environment.put("AWS_ENDPOINT_URL", "http://store.test"));
  }

  @AfterEach
  void close() {
    bucket.close();
  }

  private void use() throws IOException {
    try (Store store = Stores.open(DESTINATION, environment)) {
      store.put("a", bytes("1"));
      assertThat(bucket.objects).containsOnlyKeys("orders/a");
      assertThat(read(store, "a")).isEqualTo(bytes("1"));
      assertThat(store.list("")).map(Store.Entry::name).containsExactly("a");
      store.delete("a");
      assertThat(bucket.objects).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "403, SecondLevelDomainForbidden",
    "400, InvalidRequest",
    "404, NoSuchBucket",
    "301, PermanentRedirect",
    "501, NotImplemented"
  })
  void theHostNameIsUsedIfThePathIsRefused(int status, String code) throws IOException {
    bucket.wrongHost = new Fault(status, code, false);
    use();
    assertThat(bucket.requests).containsOnlyOnce("GET backups");
  }

  @ParameterizedTest
  @CsvSource({"auto", "virtual"})
  void theEndpointMayBeTheBucketsOwnUrl(String style) throws IOException {
    environment.put("AWS_ENDPOINT_URL", "http://backups.store.test");
    environment.put(S3Route.STYLE, style);
    use();
  }

  @Test
  void thePathComesFirst() throws IOException {
    bucket.host = null;
    use();
    assertThat(bucket.requests).startsWith("GET ", "PUT orders/a");
  }

  @Test
  void aSettingNeedsNoTrial() throws IOException {
    environment.put(S3Route.STYLE, "virtual");
    use();
    assertThat(bucket.requests).startsWith("PUT orders/a");

    environment.put(S3Route.STYLE, "path");
    assertThatIOException().isThrownBy(this::use).withMessageContaining("SecondLevelDomain");
  }

  @Test
  void aFailedTrialReportsBothRepliesAndIsRepeated() throws IOException {
    bucket.next(new Fault(403, "InvalidAccessKeyId", false));
    try (Store store = Stores.open(DESTINATION, environment)) {
      assertThatIOException()
          .isThrownBy(() -> store.list(""))
          .isInstanceOf(RefusedException.class)
          .withMessageContainingAll("SecondLevelDomainForbidden", "InvalidAccessKeyId");
      assertThat(store.list("")).isEmpty();
    }
  }

  @Test
  void anOutageDoesNotChangeTheRoute() throws IOException {
    bucket.wrongHost = new Fault(500, "InternalError", false);
    try (Store store = Stores.open(DESTINATION, environment)) {
      assertThatIOException().isThrownBy(() -> store.list("")).withMessageContaining("HTTP 500");
    }
    assertThat(bucket.requests).containsOnly("GET backups");
  }

  @ParameterizedTest
  @CsvSource({
    "host, http://store.test, backups, must be auto",
    "virtual, http://127.0.0.1:1, backups, needs an endpoint with a host name",
    "virtual, http://store.test, my_backups, lowercase letters"
  })
  void anImpossibleSettingIsRefused(String style, String url, String name, String message) {
    environment.putAll(Map.of(S3Route.STYLE, style, "AWS_ENDPOINT_URL", url));
    assertThatIOException()
        .isThrownBy(() -> Stores.open("s3://" + name, environment))
        .withMessageContaining(message);
  }
}
