package io.vigil.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.backup.store.MockBucket.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mock is also the proxy for every URL, so no host name is looked up. */
class S3SettingsTest {
  private static final String PROFILES =
      """
      [default]
      region = one
      endpoint_url = http://general.test
      [profile nested]
      s3 =
        endpoint_url = http://own.test
        addressing_style = virtual
      [profile linked]
      services = private
      [services private]
      s3 =
        endpoint_url = http://service.test
      """;

  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "REGION=, one, general.test",
    "REGION=mine DEFAULT_REGION=other, mine, general.test",
    "DEFAULT_REGION=mine, mine, general.test",
    "ENDPOINT_URL=http://given.test, one, given.test",
    "ENDPOINT_URL=http://given.test ENDPOINT_URL_S3=http://s3.test, one, s3.test",
    "S3_ADDRESSING_STYLE=virtual, one, backups.general.test",
    "PROFILE=nested, us-east-1, backups.own.test",
    "PROFILE=nested S3_ADDRESSING_STYLE=path, us-east-1, own.test",
    "PROFILE=linked, us-east-1, service.test"
  })
  void eachSettingComesFromItsVariableOrElseTheProfile(String variables, String region, String host)
      throws IOException {
    try (MockBucket bucket = new MockBucket(null)) {
      bucket.host = host;
      bucket.wrongHost = new Fault(403, "WrongHost", false);
      Map<String, String> environment = bucket.environment();
      environment.put("HTTP_PROXY", environment.remove("AWS_ENDPOINT_URL"));
      environment.put("AWS_CONFIG_FILE", "" + Files.writeString(home.resolve("config"), PROFILES));
      for (String each : variables.split(" ", -1)) {
        String[] parts = each.split("=", 2);
        environment.put("AWS_" + parts[0], parts[1]);
      }
      try (Store store = Aws.open("s3://backups", environment)) {
        store.put("a", new byte[1]);
      }
      assertThat(bucket.requests)
          .containsExactly(host.startsWith("backups.") ? "PUT a" : "PUT backups/a");
      assertThat(bucket.authorization).contains("/" + region + "/s3/");
    }
  }
}
