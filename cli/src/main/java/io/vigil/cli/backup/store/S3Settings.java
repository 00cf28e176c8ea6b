package io.vigil.cli.backup.store;

import io.vigil.cli.Reasons;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Configures an S3 client from the usual {@code AWS_*} variables. The SDK's own discovery of
 * credentials, region and defaults is never used, because it may ask a metadata service.
 */
final class S3Settings {
  private static final int ATTEMPTS = 4;

  private final Map<String, String> environment;

  S3Settings(Map<String, String> environment) {
    this.environment = environment;
  }

  /** A client whose calls, retries included, end after twice {@code attemptTimeout}. */
  S3Client client(Duration attemptTimeout) throws IOException {
    Optional<URI> endpoint = endpoint();
    Optional<String> region = variable("AWS_REGION", "AWS_DEFAULT_REGION");
    if (endpoint.isEmpty() && region.isEmpty()) {
      throw new IOException(
          "set AWS_REGION for Amazon S3, or AWS_ENDPOINT_URL for another provider");
    }
    S3ClientBuilder builder =
        S3Client.builder()
            .credentialsProvider(StaticCredentialsProvider.create(credentials()))
            .region(Region.of(region.orElse("us-east-1")))
            .defaultsMode(DefaultsMode.STANDARD)
            .httpClientBuilder(httpClient())
            .forcePathStyle(endpoint.isPresent())
            // Many providers lack chunked signing and the newer checksums; all have Content-MD5.
            .serviceConfiguration(
                service -> service.chunkedEncodingEnabled(false).expectContinueEnabled(false))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(
                client ->
                    client
                        .defaultProfileFile(ProfileFile.aggregator().build())
                        .apiCallAttemptTimeout(attemptTimeout)
                        .apiCallTimeout(attemptTimeout.multipliedBy(2))
                        .retryStrategy(
                            AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                // A listing that breaks off shows as malformed XML.
                                .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
                                .build()));
    endpoint.ifPresent(builder::endpointOverride);
    return builder.build();
  }

  private Optional<String> variable(String... names) {
    return Stream.of(names)
        .map(environment::get)
        .filter(value -> value != null && !value.isBlank())
        .map(String::strip)
        .findFirst();
  }

  private Optional<URI> endpoint() throws IOException {
    Optional<String> text = variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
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

  private UrlConnectionHttpClient.Builder httpClient() throws IOException {
    boolean proxied =
        variable("https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY").isPresent();
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder()
            .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(proxied));
    Optional<String> bundle = variable("AWS_CA_BUNDLE");
    if (bundle.isPresent()) {
      TrustManager[] trust = trustManagers(Path.of(bundle.get()));
      http.tlsTrustManagersProvider(() -> trust);
    }
    return http;
  }

  private static TrustManager[] trustManagers(Path bundle) throws IOException {
    String problem = "cannot read AWS_CA_BUNDLE " + bundle + ": ";
    try (InputStream pem = Files.newInputStream(bundle)) {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        authorities.setCertificateEntry("ca" + authorities.size(), ca);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(authorities);
      return factory.getTrustManagers();
    } catch (IOException e) {
      throw new IOException(problem + Reasons.of(e), e);
    } catch (GeneralSecurityException e) {
      throw new IOException(problem + e.getMessage(), e);
    }
  }

  /** The current credentials. The file is read on each call, so that they can be rotated. */
  AwsCredentials credentials() throws IOException {
    Optional<String> id = variable("AWS_ACCESS_KEY_ID");
    Optional<String> secret = variable("AWS_SECRET_ACCESS_KEY");
    if (id.isPresent() || secret.isPresent()) {
      return credentials(id, secret, variable("AWS_SESSION_TOKEN"))
          .orElseThrow(
              () -> new IOException("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"));
    }
    String file =
        variable("AWS_SHARED_CREDENTIALS_FILE")
            .orElse(variable("HOME").orElse("") + "/.aws/credentials");
    String name = variable("AWS_PROFILE").orElse("default");
    return profile(file, name)
        .flatMap(
            profile ->
                credentials(
                    profile.property("aws_access_key_id"),
                    profile.property("aws_secret_access_key"),
                    profile.property("aws_session_token")))
        .orElseThrow(() -> noCredentials(file, "no access key and secret in [" + name + "]"));
  }

  private static Optional<AwsCredentials> credentials(
      Optional<String> id, Optional<String> secret, Optional<String> token) {
    if (id.orElse("").isEmpty() || secret.orElse("").isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        token.isPresent()
            ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
            : AwsBasicCredentials.create(id.get(), secret.get()));
  }

  private static Optional<Profile> profile(String file, String name) throws IOException {
    try {
      return ProfileFile.builder()
          .type(ProfileFile.Type.CREDENTIALS)
          .content(Files.readString(Path.of(file)))
          .build()
          .profile(name);
    } catch (IOException e) {
      throw noCredentials(file, Reasons.of(e));
    } catch (IllegalArgumentException e) {
      throw noCredentials(file, e.getMessage());
    }
  }

  private static IOException noCredentials(String file, String reason) {
    return new IOException(
        "no S3 credentials: AWS_ACCESS_KEY_ID is not set, and " + file + ": " + reason);
  }
}
