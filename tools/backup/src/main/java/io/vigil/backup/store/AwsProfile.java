package io.vigil.backup.store;

import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/** Takes each setting that no variable names from the user's profile, as AWS's tools do. */
final class AwsProfile {
  private static final String ENDPOINT = "AWS_ENDPOINT_URL";
  private static final String S3_ENDPOINT = "AWS_ENDPOINT_URL_S3";
  private static final String LOGINS =
      "aws_.*key.*|role_arn|credential_process|sso_.*|login_session";

  private final Variables given;
  private final Consumer<String> log;
  private final String name;
  private final Map<String, String> merged;
  private final boolean namesLocation;
  private final ProfileFile config;
  private final ProfileFile keys;
  private final Map<String, String> profile;
  private final boolean exists;

  AwsProfile(Variables given, Consumer<String> log) throws IOException {
    this.given = given;
    this.log = log;
    name = given.first("AWS_PROFILE").orElse("default");
    merged = new HashMap<>(given.environment());
    namesLocation =
        given.first("AWS_REGION", "AWS_DEFAULT_REGION", ENDPOINT, S3_ENDPOINT).isPresent();
    config = read("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION);
    keys = read("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS);
    exists =
        name.equals("default") || config.profile(name).or(() -> keys.profile(name)).isPresent();
    profile = settingsOf(name);
  }

  String name() {
    return name;
  }

  /** Those of both files; empty if there is no such profile. */
  Map<String, String> settingsOf(String profileName) {
    Map<String, String> settings = new HashMap<>();
    for (ProfileFile file : List.of(config, keys)) {
      file.profile(profileName).map(Profile::properties).ifPresent(settings::putAll);
    }
    return settings;
  }

  /** True if the profile names an identity. */
  boolean hasLogin() {
    return profile.keySet().stream().anyMatch(key -> key.matches(LOGINS));
  }

  /** The settings that Vigil 0.6.0 used; empty if it refused to run. */
  private Optional<Variables> former() {
    if (namesLocation) {
      return Optional.of(given);
    }
    Map<String, String> own = properties(config);
    Map<String, String> former = new HashMap<>(given.environment());
    former.put("AWS_REGION", own.get("region"));
    former.put(ENDPOINT, ownEndpoint(own));
    return Optional.of(new Variables(former))
        .filter(
            each -> each.first("AWS_REGION", ENDPOINT).isPresent() && !own.containsKey("services"));
  }

  /**
   * The settings to try, in order. They all name one place and trust the same CAs. A provider that
   * a variable names may reject the profile's region or addressing style, which 0.6.0 did not use.
   */
  List<Variables> candidates() throws IOException {
    Variables resolved = resolve();
    Map<String, String> plain = new HashMap<>(merged);
    List.of("AWS_REGION", S3Route.STYLE)
        .forEach(each -> plain.replace(each, given.environment().get(each)));
    return endpoint(given).isEmpty() || plain.equals(merged)
        ? List.of(resolved)
        : List.of(resolved, new Variables(plain));
  }

  /** False if the user has chosen a profile that is missing, or that names another identity. */
  boolean allowsRole() {
    return given.first("AWS_PROFILE").isEmpty() || (exists && !hasLogin());
  }

  private static Optional<String> endpoint(Variables variables) {
    return variables.first(S3_ENDPOINT, ENDPOINT);
  }

  /** Where the bucket is, without any credentials in the URL. */
  private static String place(Variables variables) {
    return endpoint(variables).map(url -> url.replaceFirst("//.*@", "//")).orElse("Amazon S3");
  }

  /** Returns the given variables, and the profile's settings under their variables' names. */
  Variables resolve() throws IOException {
    if (!exists) {
      String problem = "AWS_PROFILE names " + name + ", but there is no such profile";
      if (endpoint(given).isEmpty()) {
        throw new IOException(problem); // The intended profile may have named another place.
      }
      log.accept("Warning: " + problem);
    }
    fill(profile.get("region"), "AWS_REGION", "AWS_DEFAULT_REGION");
    fill(profile.get("ca_bundle"), "AWS_CA_BUNDLE");
    if ("path".equals(profile.get("s3.addressing_style"))) {
      fill("path", S3Route.STYLE); // The default finds a virtual host by itself.
    }
    String ignores =
        given
            .first("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
            .orElse(profile.get("ignore_configured_endpoint_urls"));
    if (!Boolean.parseBoolean(ignores) && given.first(ENDPOINT).isEmpty()) {
      fillEndpoints();
    }
    Variables resolved = new Variables(merged);
    former()
        .filter(old -> !place(old).equals(place(resolved)))
        .ifPresent(old -> warnOfMove(old, resolved));
    return resolved;
  }

  private void fillEndpoints() throws IOException {
    String section = profile.get("services");
    Optional<Profile> found =
        section == null ? Optional.empty() : config.getSection("services", section);
    if (section != null && found.isEmpty() && given.first(S3_ENDPOINT).isEmpty()) {
      throw new IOException(
          "the AWS profile %s names [services %s], which is missing. For Amazon S3, set AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true"
              .formatted(name, section));
    }
    Map<String, String> services = found.map(Profile::properties).orElse(Map.of());
    fill(services.getOrDefault("s3.endpoint_url", ownEndpoint(profile)), S3_ENDPOINT);
    String general = namesLocation ? profile.get("endpoint_url") : ownEndpoint(profile);
    fill(services.getOrDefault("sts.endpoint_url", general), "AWS_ENDPOINT_URL_STS");
  }

  private void warnOfMove(Variables former, Variables present) {
    log.accept(
        "Warning: with the AWS profile %s, the bucket is at %s. Vigil 0.6.0 and earlier used %s, and an archive there is not moved. To go on with it, set %s. To confirm the new place, name it in %s."
            .formatted(
                name,
                place(present),
                place(former),
                endpoint(former).isEmpty()
                    ? "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true"
                    : S3_ENDPOINT + " to that URL",
                S3_ENDPOINT));
  }

  private static String ownEndpoint(Map<String, String> profile) {
    return new Variables(profile).first("s3.endpoint_url", "endpoint_url").orElse(null);
  }

  private void fill(String value, String... variables) {
    if (given.first(variables).isEmpty()) {
      merged.put(variables[0], value);
    }
  }

  private Map<String, String> properties(ProfileFile file) {
    return file.profile(name).map(Profile::properties).orElse(Map.of());
  }

  private ProfileFile read(String variable, String usualName, ProfileFile.Type type)
      throws IOException {
    Path file =
        Path.of(
            given.first(variable).orElse(given.first("HOME").orElse("") + "/.aws/" + usualName));
    try {
      return Files.exists(file)
          ? ProfileFile.builder().type(type).content(Files.readString(file)).build()
          : S3Settings.NO_PROFILES;
    } catch (IOException | IllegalArgumentException e) {
      String problem =
          file
              + ": "
              + (e instanceof IOException failure ? SystemErrors.reason(failure) : e.getMessage());
      if (!namesLocation && type == ProfileFile.Type.CONFIGURATION) {
        throw new IOException(problem, e);
      }
      log.accept("Warning: no region or endpoint is taken from " + problem);
      return S3Settings.NO_PROFILES;
    }
  }
}
