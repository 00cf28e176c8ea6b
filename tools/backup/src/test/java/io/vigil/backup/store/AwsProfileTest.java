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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only resolves settings. No client is created, so that no case can contact a default endpoint. */
class AwsProfileTest {
  @TempDir Path home;
  private final List<String> log = new ArrayList<>();

  @BeforeEach
  void writeFiles() throws IOException {
    Path folder = Files.createDirectory(home.resolve(".aws"));
    Files.writeString(folder.resolve("credentials"), "[keys]\nregion = three\n");
    Files.writeString(
        folder.resolve("config"),
        """
        [default]
        region = one
        endpoint_url = general
        ca_bundle = ca.pem
        [profile nested]
        s3 =
          endpoint_url = own
          addressing_style = path
        [profile linked]
        region = two
        services = private
        [profile broken]
        services = absent
        [services private]
        s3 =
          endpoint_url = service
        sts =
          endpoint_url = tokens
        """);
  }

  private Variables resolve(String variables) throws IOException {
    Map<String, String> environment = new HashMap<>(Map.of("HOME", home.toString()));
    for (String each : variables.split(" ", -1)) {
      String[] parts = each.split("=", 2);
      environment.put("AWS_" + parts[0], parts[1]);
    }
    return new AwsProfile(new Variables(environment), log::add).resolve();
  }

  @ParameterizedTest
  @CsvSource({
    "REGION=, one, general, 0",
    "ENDPOINT_URL=given, one, given, 0",
    "ENDPOINT_URL_S3=given REGION=mine, mine, given, 0",
    "REGION=mine, mine, general, 1",
    "DEFAULT_REGION=mine, mine, general, 1",
    "REGION=mine IGNORE_CONFIGURED_ENDPOINT_URLS=true, mine, , 0",
    "IGNORE_CONFIGURED_ENDPOINT_URLS=true, one, , 1",
    "PROFILE=nested, , own, 0",
    "PROFILE=linked REGION=mine, mine, service, 1",
    "PROFILE=linked ENDPOINT_URL=given, two, given, 0",
    "PROFILE=linked, two, service, 0",
    "PROFILE=keys, three, , 0"
  })
  void eachSettingIsResolvedByItselfAndANewPlaceIsAnnounced(
      String variables, String region, String endpoint, int warnings) throws IOException {
    Variables resolved = resolve(variables);
    assertThat(resolved.first("AWS_REGION", "AWS_DEFAULT_REGION").orElse(null)).isEqualTo(region);
    assertThat(resolved.first("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").orElse(null))
        .isEqualTo(endpoint);
    assertThat(log).hasSize(warnings).allMatch(line -> line.contains("is not moved"));
  }

  @Test
  void theOtherSettingsComeFromTheProfileToo() throws IOException {
    assertThat(resolve("ENDPOINT_URL=given").first("AWS_CA_BUNDLE")).hasValue("ca.pem");
    assertThat(resolve("PROFILE=nested").first(S3Route.STYLE)).hasValue("path");
    assertThat(resolve("PROFILE=linked").first("AWS_ENDPOINT_URL_STS")).hasValue("tokens");
    assertThatIOException()
        .isThrownBy(() -> resolve("PROFILE=broken REGION=mine"))
        .withMessageContaining("[services absent]");
  }

  @Test
  void aMisspeltProfileIsRejectedUnlessAVariableNamesThePlace() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> resolve("PROFILE=nestde REGION=mine"))
        .withMessageContaining("nestde");
    resolve("PROFILE=nestde ENDPOINT_URL=given");
    assertThat(log).singleElement().asString().contains("nestde");
  }

  @Test
  void aDamagedFileStopsOnlyThoseWhoDependOnIt() throws IOException {
    Files.writeString(home.resolve(".aws/config"), "junk\n");
    assertThatIOException().isThrownBy(() -> resolve("REGION=")).withMessageContaining("line 1");
    assertThat(resolve("ENDPOINT_URL=given").first("AWS_ENDPOINT_URL")).hasValue("given");
    assertThat(log).singleElement().asString().contains("line 1");
  }
}
