package io.vigil.backup.store;

import io.vigil.core.base.Numbers;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Chooses one source of credentials from the environment, and leaves the fetching to the SDK's
 * providers. Its default chain is not used: that ends at the instance metadata service, hides why
 * the intended source failed, and would give some set-ups another identity than Vigil 0.8.0 did.
 * Where the two differ, the earlier identity stays, with a warning.
 */
final class S3Credentials implements AutoCloseable {
  private static final String SESSION_NAME = "vigil-backup";

  private final Variables variables;
  private final S3Settings settings;
  private final AwsProfile profile;
  private final List<SdkAutoCloseable> resources = new ArrayList<>();
  private final Source source;

  private interface Source {
    AwsCredentials get() throws IOException;
  }

  /** Contacts nothing. */
  S3Credentials(Variables variables, S3Settings settings, AwsProfile profile, Consumer<String> log)
      throws IOException {
    this.variables = variables;
    this.settings = settings;
    this.profile = profile;
    source = choose(log);
  }

  /** Temporary ones are renewed before they expire, and a file is read on each call. */
  AwsCredentials current() throws IOException {
    return source.get();
  }

  private Source choose(Consumer<String> log) throws IOException {
    if (isSet("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
      return fromVariables();
    }
    String name = profile.name();
    try {
      fromFile(name);
    } catch (IOException noKeys) {
      Optional<Source> role = profile.allowsRole() ? role() : Optional.empty();
      if (role.isPresent() && profile.hasLogin() && !isSet("AWS_WEB_IDENTITY_TOKEN_FILE")) {
        log.accept(
            "Warning: the role of this container or instance is used, while AWS's tools would use"
                + " the login of the profile default. To use that, set AWS_PROFILE=default.");
      }
      return role.isEmpty() && profile.hasLogin()
          ? login(name, List.of())
          : role.orElseThrow(() -> noKeys);
    }
    if (isSet("AWS_WEB_IDENTITY_TOKEN_FILE") && !isSet("AWS_PROFILE")) {
      log.accept(
          "Warning: the keys in the credentials file are used, while AWS's tools would use the web"
              + " identity. To use that, set AWS_SHARED_CREDENTIALS_FILE=/dev/null. To confirm the"
              + " keys, set AWS_PROFILE=default.");
    } else if (profile.settingsOf(name).containsKey("role_arn")) {
      log.accept(
          "Warning: the keys of the AWS profile %s are used, while AWS's tools would assume its role_arn. To assume it, name it in a profile without keys, with source_profile = %s."
              .formatted(name, name));
    }
    return () -> fromFile(name);
  }

  private Source fromVariables() throws IOException {
    AwsCredentials keys =
        credentials(
                variables.first("AWS_ACCESS_KEY_ID"),
                variables.first("AWS_SECRET_ACCESS_KEY"),
                variables.first("AWS_SESSION_TOKEN"))
            .orElseThrow(
                () -> new IOException("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"));
    return () -> keys;
  }

  /** The role that the platform gives to this process. */
  private Optional<Source> role() throws IOException {
    if (isSet("AWS_WEB_IDENTITY_TOKEN_FILE")) {
      return Optional.of(
          webIdentity(
              variables
                  .first("AWS_ROLE_ARN")
                  .orElseThrow(
                      () -> new IOException("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN")),
              variables.first("AWS_WEB_IDENTITY_TOKEN_FILE").orElseThrow(),
              variables.first("AWS_ROLE_SESSION_NAME")));
    }
    if (isSet("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI")) {
      return Optional.of(container());
    }
    return variables.first("AWS_EC2_METADATA_DISABLED").orElse("").equalsIgnoreCase("false")
        ? Optional.of(instance())
        : Optional.empty();
  }

  private Source container() {
    ContainerCredentialsProvider.Builder container = ContainerCredentialsProvider.builder();
    variables.first("AWS_CONTAINER_SERVICE_ENDPOINT").ifPresent(container::endpoint);
    return from("the container's endpoint", container.build());
  }

  private Source instance() {
    InstanceProfileCredentialsProvider.Builder instance =
        InstanceProfileCredentialsProvider.builder().profileFile(S3Settings.NO_PROFILES);
    variables
        .first("AWS_EC2_METADATA_SERVICE_ENDPOINT")
        .ifPresent(url -> instance.endpoint(url.replaceFirst("/$", "")));
    return from("instance metadata", instance.build());
  }

  private Source webIdentity(String role, String tokenFile, Optional<String> session)
      throws IOException {
    return from(
        "web identity",
        StsWebIdentityTokenFileCredentialsProvider.builder()
            .stsClient(sts(AnonymousCredentialsProvider.create()))
            .roleArn(role)
            .roleSessionName(session.orElse(SESSION_NAME))
            .webIdentityTokenFile(Path.of(tokenFile))
            .build());
  }

  private StsClient sts(AwsCredentialsProvider caller) throws IOException {
    StsClient sts = settings.sts(caller);
    resources.add(sts);
    return sts;
  }

  /**
   * The SDK's provider for profiles would build an STS client of its own, which ignores the
   * configured CAs and may ask the metadata service for a region.
   *
   * @param dependents the profiles whose {@code source_profile} has led here
   */
  private Source login(String name, List<String> dependents) throws IOException {
    Variables own = new Variables(profile.settingsOf(name));
    Optional<AwsCredentials> keys =
        credentials(
            own.first("aws_access_key_id"),
            own.first("aws_secret_access_key"),
            own.first("aws_session_token"));
    if (own.first("role_arn").isPresent() && (dependents.isEmpty() || keys.isEmpty())) {
      return assumedRole(name, own, dependents);
    } else if (own.first("sso_session", "sso_start_url", "login_session").isPresent()) {
      throw unusable(
          name,
          "has a browser login such as SSO, which only the AWS CLI can renew. Use a profile with 'credential_process = aws configure export-credentials --profile %s'"
              .formatted(name));
    } else if (own.first("credential_process").isPresent()) {
      return from(
          "the credential_process of the profile " + name,
          ProcessCredentialsProvider.builder()
              .command(List.of("sh", "-c", own.first("credential_process").orElseThrow()))
              .build());
    }
    AwsCredentials found = keys.orElseThrow(() -> unusable(name, "has no access key and secret"));
    return () -> found;
  }

  private Source assumedRole(String name, Variables own, List<String> dependents)
      throws IOException {
    String role = own.first("role_arn").orElseThrow();
    Optional<String> session = own.first("role_session_name");
    if (own.first("web_identity_token_file").isPresent()) {
      return webIdentity(role, own.first("web_identity_token_file").orElseThrow(), session);
    } else if (own.first("mfa_serial").isPresent()) {
      throw unusable(name, "needs an MFA code, which Vigil cannot ask for");
    } else if (dependents.contains(name)) {
      throw unusable(name, "is its own source_profile, but has no keys");
    }
    Source caller = caller(name, own, Stream.concat(dependents.stream(), Stream.of(name)).toList());
    AwsCredentialsProvider signer =
        () -> {
          try {
            return caller.get();
          } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
          }
        };
    long seconds = Numbers.longOr(own.first("duration_seconds").orElse("3600"), 0);
    if (seconds <= 0 || seconds > Integer.MAX_VALUE) {
      throw unusable(name, "has an invalid duration_seconds");
    }
    return from(
        "the role_arn of the profile " + name,
        StsAssumeRoleCredentialsProvider.builder()
            .stsClient(sts(signer))
            .refreshRequest(
                request ->
                    request
                        .roleArn(role)
                        .roleSessionName(session.orElse(SESSION_NAME))
                        .externalId(own.first("external_id").orElse(null))
                        .durationSeconds((int) seconds))
            .build());
  }

  /** The identity that assumes a profile's role. */
  private Source caller(String name, Variables own, List<String> dependents) throws IOException {
    Optional<String> other = own.first("source_profile");
    if (other.isPresent() == own.first("credential_source").isPresent()) {
      throw unusable(name, "needs either source_profile or credential_source for its role_arn");
    } else if (other.isPresent()) {
      return login(other.get(), dependents);
    }
    return switch (own.first("credential_source").orElseThrow()) {
      case "Environment" ->
          throw unusable(
              name, "takes its keys from variables. Once those are set, they replace it");
      case "EcsContainer" -> container();
      case "Ec2InstanceMetadata" -> instance();
      default -> throw unusable(name, "has an unknown credential_source");
    };
  }

  private static IOException unusable(String name, String reason) {
    return new IOException("no S3 credentials: the AWS profile " + name + " " + reason);
  }

  private <P extends AwsCredentialsProvider & SdkAutoCloseable> Source from(
      String name, P provider) {
    resources.add(provider);
    return () -> {
      try {
        return provider.resolveCredentials();
      } catch (RuntimeException e) { // An unreadable token, for one, is no SdkException.
        Throwable cause = e.getCause();
        boolean addsDetail = cause != null && !S3Store.reason(e).contains(S3Store.reason(cause));
        throw new IOException(
            "no S3 credentials from "
                + name
                + ": "
                + S3Store.reason(e)
                + (addsDetail ? " (" + S3Store.reason(cause) + ")" : ""),
            e);
      }
    };
  }

  private boolean isSet(String... names) {
    return variables.first(names).isPresent();
  }

  private AwsCredentials fromFile(String name) throws IOException {
    String file =
        variables
            .first("AWS_SHARED_CREDENTIALS_FILE")
            .orElse(variables.first("HOME").orElse("") + "/.aws/credentials");
    return profile(file, name)
        .flatMap(
            found ->
                credentials(
                    found.property("aws_access_key_id"),
                    found.property("aws_secret_access_key"),
                    found.property("aws_session_token")))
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
      throw noCredentials(file, SystemErrors.reason(e));
    } catch (IllegalArgumentException e) {
      throw noCredentials(file, e.getMessage());
    }
  }

  private static IOException noCredentials(String file, String reason) {
    return new IOException(
        "no S3 credentials: AWS_ACCESS_KEY_ID is not set, and "
            + file
            + ": "
            + reason
            + ". For an EC2 instance's role, set AWS_EC2_METADATA_DISABLED=false");
  }

  @Override
  public void close() {
    resources.forEach(SdkAutoCloseable::close);
  }
}
