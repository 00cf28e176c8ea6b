package io.vigil.backup.store;

import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Chooses one source of credentials from the environment. The SDK's default chain is not used,
 * because it ends at the instance metadata service, and hides why the intended source failed.
 */
final class S3Credentials implements AutoCloseable {
  private final Variables variables;
  private final List<SdkAutoCloseable> resources = new ArrayList<>();
  private final Source source;

  private interface Source {
    AwsCredentials get() throws IOException;
  }

  /** Contacts nothing. */
  S3Credentials(Variables variables, S3Settings settings, boolean allowsRole) throws IOException {
    this.variables = variables;
    source = choose(settings, allowsRole);
  }

  /** Temporary ones are renewed before they expire, and a file is read on each call. */
  AwsCredentials current() throws IOException {
    return source.get();
  }

  private Source choose(S3Settings settings, boolean allowsRole) throws IOException {
    if (isSet("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
      AwsCredentials keys =
          credentials(
                  variables.first("AWS_ACCESS_KEY_ID"),
                  variables.first("AWS_SECRET_ACCESS_KEY"),
                  variables.first("AWS_SESSION_TOKEN"))
              .orElseThrow(
                  () -> new IOException("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"));
      return () -> keys;
    }
    try {
      fromFile();
      return this::fromFile;
    } catch (IOException noKeys) {
      if (!allowsRole) {
        throw noKeys;
      }
      return role(settings).orElseThrow(() -> noKeys);
    }
  }

  private Optional<Source> role(S3Settings settings) throws IOException {
    if (isSet("AWS_WEB_IDENTITY_TOKEN_FILE")) {
      return Optional.of(from("web identity", webIdentity(settings)));
    }
    if (isSet("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI")) {
      ContainerCredentialsProvider.Builder container = ContainerCredentialsProvider.builder();
      variables.first("AWS_CONTAINER_SERVICE_ENDPOINT").ifPresent(container::endpoint);
      return Optional.of(from("the container's endpoint", container.build()));
    }
    if (variables.first("AWS_EC2_METADATA_DISABLED").orElse("").equalsIgnoreCase("false")) {
      InstanceProfileCredentialsProvider.Builder instance =
          InstanceProfileCredentialsProvider.builder().profileFile(S3Settings.NO_PROFILES);
      variables
          .first("AWS_EC2_METADATA_SERVICE_ENDPOINT")
          .ifPresent(url -> instance.endpoint(url.replaceFirst("/$", "")));
      return Optional.of(from("instance metadata", instance.build()));
    }
    return Optional.empty();
  }

  private StsWebIdentityTokenFileCredentialsProvider webIdentity(S3Settings settings)
      throws IOException {
    String role =
        variables
            .first("AWS_ROLE_ARN")
            .orElseThrow(() -> new IOException("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN"));
    StsClient sts = settings.sts();
    resources.add(sts);
    return StsWebIdentityTokenFileCredentialsProvider.builder()
        .stsClient(sts)
        .roleArn(role)
        .roleSessionName(variables.first("AWS_ROLE_SESSION_NAME").orElse("vigil-backup"))
        .webIdentityTokenFile(Path.of(variables.first("AWS_WEB_IDENTITY_TOKEN_FILE").orElseThrow()))
        .build();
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

  private AwsCredentials fromFile() throws IOException {
    String file =
        variables
            .first("AWS_SHARED_CREDENTIALS_FILE")
            .orElse(variables.first("HOME").orElse("") + "/.aws/credentials");
    String name = variables.first("AWS_PROFILE").orElse("default");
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
