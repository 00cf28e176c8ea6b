package io.vigil.backup.store;

import static io.vigil.backup.store.AwsSettings.variable;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Configures the SDK, whose own providers find the endpoint, the region and the credentials. A
 * failure never leads to another endpoint or other CAs.
 */
final class S3Settings {
  static final int ATTEMPTS = 4;

  private static final String STYLE = "AWS_S3_ADDRESSING_STYLE";
  private static final String ENDPOINT_FORM =
      "AWS_ENDPOINT_URL must have the form http[s]://HOST[:PORT]";

  private final Duration attemptTimeout;
  private final Optional<URI> endpoint;
  private final Region region;
  private final boolean pathStyle;
  private final SdkHttpClient http;

  /** The clients' calls, retries included, end after twice {@code attemptTimeout}. */
  S3Settings(Duration attemptTimeout, Consumer<String> log) throws IOException {
    this.attemptTimeout = attemptTimeout;
    ProfileFile profiles = profiles(log);
    endpoint = endpoint();
    if (endpoint.isEmpty()) {
      checkThatAmazonIsMeant(profiles);
    }
    region = region(endpoint.isPresent());
    pathStyle =
        switch (AwsSettings.variableOrProfile(STYLE, "s3.addressing_style").orElse("auto")) {
          case "auto" -> endpoint.isPresent();
          case "path" -> true;
          case "virtual" -> false;
          default -> throw new IOException(STYLE + " must be auto, path or virtual");
        };
    http = UrlConnectionHttpClient.create(new HttpConnections(log));

    // The SDK's providers build clients of their own, which only system properties reach.
    boolean asksInstance = variable("AWS_EC2_METADATA_DISABLED").orElse("").matches("(?i)false");
    set(SdkSystemSetting.AWS_EC2_METADATA_DISABLED, String.valueOf(!asksInstance));
    set(SdkSystemSetting.AWS_REGION, region.id());
    set(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL, HttpConnections.Service.class.getName());
  }

  private static void set(SdkSystemSetting setting, String value) {
    System.setProperty(setting.property(), value);
  }

  /** The SDK skips a file that it cannot read, and names none in its errors. */
  private static ProfileFile profiles(Consumer<String> log) throws IOException {
    Path config = ProfileFileLocation.configurationFilePath();
    Path keys = ProfileFileLocation.credentialsFilePath();
    for (Path file : List.of(config, keys)) {
      if (Files.exists(file) && !Files.isReadable(file)) {
        log.accept("Warning: " + file + " cannot be read, and is ignored");
      }
    }
    try {
      return ProfileFile.defaultProfileFile();
    } catch (RuntimeException e) {
      throw new IOException("cannot read " + config + " or " + keys + ": " + e.getMessage(), e);
    }
  }

  /** Empty for Amazon S3. */
  private static Optional<URI> endpoint() throws IOException {
    Optional<URI> found;
    try {
      found =
          AwsClientEndpointProvider.builder()
              .serviceEndpointOverrideEnvironmentVariable("AWS_ENDPOINT_URL_S3")
              .serviceEndpointOverrideSystemProperty("aws.endpointUrlS3")
              .serviceProfileProperty("s3")
              .resolveFromOverrides();
    } catch (SdkClientException e) {
      throw new IOException(ENDPOINT_FORM, e);
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (found.isPresent()) {
      URI url = found.get();
      if (url.getHost() == null
          || url.getUserInfo() != null
          || !url.toString().matches("https?:.*")) {
        throw new IOException(ENDPOINT_FORM);
      }
    }
    return found;
  }

  /** After these mistakes, the SDK would send the data to Amazon instead of another provider. */
  private static void checkThatAmazonIsMeant(ProfileFile profiles) throws IOException {
    if (variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").isPresent()) {
      throw new IOException(
          "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS, or the same setting in the profile, cancels"
              + " AWS_ENDPOINT_URL. Remove one of the two");
    }
    String name = variable("AWS_PROFILE").orElse("default");
    if (!name.equals("default") && profiles.profile(name).isEmpty()) {
      throw new IOException("AWS_PROFILE names " + name + ", but there is no such profile");
    }
    Optional<String> section = profiles.profile(name).flatMap(own -> own.property("services"));
    if (section.isPresent() && profiles.getSection("services", section.get()).isEmpty()) {
      throw new IOException(
          "the AWS profile %s names [services %s], which is missing"
              .formatted(name, section.get()));
    }
  }

  private static Region region(boolean hasEndpoint) throws IOException {
    try {
      return new AwsRegionProviderChain(
              new SystemSettingsRegionProvider(),
              () -> variable("AWS_DEFAULT_REGION").map(Region::of).orElse(null),
              new AwsProfileRegionProvider(),
              () -> hasEndpoint ? Region.US_EAST_1 : null)
          .getRegion();
    } catch (SdkClientException e) {
      throw new IOException(
          "set AWS_REGION for Amazon S3, or AWS_ENDPOINT_URL for another provider", e);
    }
  }

  /**
   * Contacts nothing until it is asked. It reads the profile for each request, because the SDK's
   * reloading goes by the file's time, and so misses a prepared file that is moved into place.
   */
  DefaultCredentialsProvider credentials() {
    return DefaultCredentialsProvider.builder()
        .profileFile(ProfileFile::defaultProfileFile)
        .build();
  }

  /** Each request brings its credentials. */
  S3Client s3(int attempts) {
    return S3Client.builder()
        .endpointOverride(endpoint.orElse(null))
        .forcePathStyle(pathStyle)
        .region(region)
        .credentialsProvider(AnonymousCredentialsProvider.create())
        .defaultsMode(DefaultsMode.STANDARD)
        .httpClient(http)
        // Many providers lack chunked signing and the newer checksums; all have Content-MD5.
        .serviceConfiguration(
            service -> service.chunkedEncodingEnabled(false).expectContinueEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .overrideConfiguration(
            client ->
                client
                    .addExecutionInterceptor(new HiddenErrors())
                    .apiCallAttemptTimeout(attemptTimeout)
                    .apiCallTimeout(attemptTimeout.multipliedBy(2))
                    .retryStrategy(
                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                            .maxAttempts(attempts)
                            // A listing that breaks off shows as malformed XML.
                            .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
                            .build()))
        .build();
  }
}
