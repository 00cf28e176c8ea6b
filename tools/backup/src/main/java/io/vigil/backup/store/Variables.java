package io.vigil.backup.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/** Environment variables, of which a blank one counts as unset. */
record Variables(Map<String, String> environment) {
  Optional<String> first(String... names) {
    return Stream.of(names)
        .map(environment::get)
        .filter(value -> value != null && !value.isBlank())
        .map(String::strip)
        .findFirst();
  }

  /**
   * Adds the region and endpoint of the profile in ~/.aws/config, unless a variable names either.
   */
  Variables withConfigFile() throws IOException {
    Path file = Path.of(first("AWS_CONFIG_FILE").orElse(first("HOME").orElse("") + "/.aws/config"));
    if (first("AWS_REGION", "AWS_DEFAULT_REGION", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3")
            .isPresent()
        || !Files.exists(file)) {
      return this;
    }
    Map<String, String> profile;
    try {
      profile =
          ProfileFile.builder()
              .type(ProfileFile.Type.CONFIGURATION)
              .content(Files.readString(file))
              .build()
              .profile(first("AWS_PROFILE").orElse("default"))
              .map(Profile::properties)
              .orElse(Map.of());
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
    if (profile.containsKey("services")) {
      // With only its region, the backup would go to Amazon instead of the endpoint there.
      throw new IOException(file + ": a services section is not read; set AWS_ENDPOINT_URL");
    }
    Map<String, String> merged = new HashMap<>(environment);
    merged.put("AWS_REGION", profile.get("region"));
    merged.put(
        "AWS_ENDPOINT_URL", profile.getOrDefault("s3.endpoint_url", profile.get("endpoint_url")));
    return new Variables(merged);
  }
}
