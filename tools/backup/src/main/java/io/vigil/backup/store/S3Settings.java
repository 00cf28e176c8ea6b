package io.vigil.backup.store;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sts.StsClient;

/**
 * Configures the SDK's clients from the usual {@code AWS_*} variables. The SDK's own discovery of
 * credentials, region and defaults is never used, because it may ask a metadata service.
 */
final class S3Settings {
  static final int ATTEMPTS = 4;
  static final ProfileFile NO_PROFILES = ProfileFile.aggregator().build();

  private final Variables variables;
  private final Duration attemptTimeout;
  private final Optional<URI> endpoint;
  private final Region region;
  private final SdkHttpClient http;

  /** The clients' calls, retries included, end after twice {@code attemptTimeout}. */
  S3Settings(Variables variables, Duration attemptTimeout, Consumer<String> log)
      throws IOException {
    this.variables = variables;
    this.attemptTimeout = attemptTimeout;
    endpoint = endpoint("AWS_ENDPOINT_URL_S3");
    Optional<String> named = variables.first("AWS_REGION", "AWS_DEFAULT_REGION");
    if (endpoint.isEmpty() && named.isEmpty()) {
      throw new IOException(
          "set AWS_REGION for Amazon S3, or AWS_ENDPOINT_URL for another provider");
    }
    region = Region.of(named.orElse("us-east-1"));
    http = UrlConnectionHttpClient.create(new HttpConnections(variables, log));
  }

  List<S3Route> routes(String bucket) throws IOException {
    return S3Route.candidates(variables.first(S3Route.STYLE).orElse("auto"), endpoint, bucket);
  }

  /** Each request brings its credentials. */
  S3Client s3(S3Route route, int attempts) {
    return configure(S3Client.builder(), route.endpoint(), attempts)
        .forcePathStyle(route.pathStyle())
        // Many providers lack chunked signing and the newer checksums; all have Content-MD5.
        .serviceConfiguration(
            service -> service.chunkedEncodingEnabled(false).expectContinueEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .build();
  }

  StsClient sts(AwsCredentialsProvider caller) throws IOException {
    return configure(StsClient.builder(), endpoint("AWS_ENDPOINT_URL_STS"), ATTEMPTS)
        .credentialsProvider(caller)
        .build();
  }

  private <B extends AwsClientBuilder<B, ?> & AwsSyncClientBuilder<B, ?>> B configure(
      B builder, Optional<URI> url, int attempts) {
    url.ifPresent(builder::endpointOverride);
    return builder
        .credentialsProvider(AnonymousCredentialsProvider.create())
        .region(region)
        .defaultsMode(DefaultsMode.STANDARD)
        .httpClient(http)
        .overrideConfiguration(
            client ->
                client
                    .defaultProfileFile(NO_PROFILES)
                    .addExecutionInterceptor(new HiddenErrors())
                    .apiCallAttemptTimeout(attemptTimeout)
                    .apiCallTimeout(attemptTimeout.multipliedBy(2))
                    .retryStrategy(
                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                            .maxAttempts(attempts)
                            // A listing that breaks off shows as malformed XML.
                            .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
                            .build()));
  }

  private Optional<URI> endpoint(String ofService) throws IOException {
    Optional<String> text = variables.first(ofService, "AWS_ENDPOINT_URL");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    String problem = "AWS_ENDPOINT_URL must have the form http[s]://HOST[:PORT]";
    try {
      URI uri = new URI(text.get());
      if (uri.getHost() == null || uri.getUserInfo() != null || !text.get().matches("https?:.*")) {
        throw new IOException(problem);
      }
      return Optional.of(uri);
    } catch (URISyntaxException e) {
      throw new IOException(problem, e);
    }
  }
}
