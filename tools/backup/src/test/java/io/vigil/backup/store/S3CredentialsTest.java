package io.vigil.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every endpoint setting names a mock on loopback, so that no mistake reaches a real service. */
class S3CredentialsTest {
  @TempDir Path home;
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private volatile Duration lifetime = Duration.ofHours(6);
  private MockBucket bucket;
  private HttpServer issuer;
  private String url;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    bucket = new MockBucket(null);
    issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    issuer.createContext("/", this::issue);
    issuer.start();
    url = "http://127.0.0.1:" + issuer.getAddress().getPort();
    environment = bucket.environment();
    environment.keySet().removeIf(name -> name.contains("ACCESS_KEY"));
    environment.put("AWS_CONFIG_FILE", home.resolve("config").toString());
    environment.put("AWS_SHARED_CREDENTIALS_FILE", home.resolve("credentials").toString());
    environment.put("AWS_ENDPOINT_URL_STS", url);
    environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", url);
    environment.put("AWS_CONTAINER_SERVICE_ENDPOINT", url);
  }

  @AfterEach
  void stop() {
    issuer.stop(0);
    bucket.close();
  }

  private void issue(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    String token = MockBucket.parameter(form, "WebIdentityToken");
    asked.add(path + " " + token + exchange.getRequestHeaders().getFirst("Authorization"));
    Instant end = Instant.now().plus(lifetime).truncatedTo(ChronoUnit.SECONDS);
    String body;
    if (token.equals("expired")) {
      body = "<ErrorResponse><Error><Code>ExpiredTokenException</Code></Error></ErrorResponse>";
    } else if (!token.isEmpty()) {
      body =
          """
          <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>for-%s</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
          <SessionToken>t</SessionToken><Expiration>%s</Expiration>
          </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>\
          """
              .formatted(token, end);
    } else if (form.contains("Action=AssumeRole&")) {
      body =
          """
          <AssumeRoleResponse><AssumeRoleResult><Credentials>
          <AccessKeyId>%s-by-%s</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
          <SessionToken>t</SessionToken><Expiration>%s</Expiration>
          </Credentials></AssumeRoleResult></AssumeRoleResponse>\
          """
              .formatted(
                  MockBucket.parameter(form, "RoleArn"),
                  keyIn(exchange.getRequestHeaders().getFirst("Authorization")),
                  end);
    } else if (path.endsWith("/role")) {
      body =
          """
          {"AccessKeyId": "for-role", "SecretAccessKey": "s", "Token": "t", "Expiration": "%s"}\
          """
              .formatted(end);
    } else {
      body = "role"; // The metadata service's token, and its list of roles.
    }
    MockBucket.reply(exchange, token.equals("expired") ? 400 : 200, body.getBytes(UTF_8));
  }

  private String signer(Store store) throws IOException {
    store.list("");
    return keyIn(bucket.authorization);
  }

  private static String keyIn(String authorization) {
    return authorization.replaceFirst(".*Credential=([^/]*)/.*", "$1");
  }

  private void write(String name, String content) throws IOException {
    Files.writeString(home.resolve(name), content);
  }

  private String signer() throws IOException {
    try (Store store = Aws.open("s3://b", environment)) {
      return signer(store);
    }
  }

  private Path webIdentity(String token) throws IOException {
    Path file = Files.writeString(home.resolve("token"), token);
    environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", file.toString());
    environment.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/backup");
    return file;
  }

  @Test
  void webIdentityIsRenewedWithTheCurrentToken() throws IOException {
    Path file = webIdentity("first");
    lifetime = Duration.ofSeconds(30); // The SDK renews a minute early.
    try (Store store = Aws.open("s3://b", environment)) {
      assertThat(signer(store)).isEqualTo("for-first");
      Files.writeString(file, "second");
      lifetime = Duration.ofHours(6);
      assertThat(signer(store)).isEqualTo("for-second");
      asked.clear();
      assertThat(signer(store)).isEqualTo("for-second");
      assertThat(asked).isEmpty();
    }
  }

  @Test
  void aFailingSourceIsNamed() throws IOException {
    Path file = webIdentity("expired");
    assertThatIOException().isThrownBy(this::signer).withMessageContaining("WebIdentityToken");
    Files.delete(file);
    assertThatIOException().isThrownBy(this::signer).withMessageContaining(file.toString());
    assertThat(asked).hasSize(1);
  }

  private static String keys(String profile, String id) {
    return "[%s]\naws_access_key_id = %s\naws_secret_access_key = hunter2\n".formatted(profile, id);
  }

  @ParameterizedTest
  @CsvSource({"credentials, default, new", "config, default, new", "credentials, base, r-by-new"})
  void rotatedKeysAreUsedAtOnce(String file, String profile, String signer) throws IOException {
    write(
        "config",
        "[default]\n" + (profile.equals("base") ? "role_arn=r\nsource_profile=base" : ""));
    write("prepared", keys(profile, "new"));
    write(file, keys(profile, "old"));
    try (Store store = Aws.open("s3://b", environment)) {
      assertThat(signer(store)).endsWith("old");
      Files.move(home.resolve("prepared"), home.resolve(file), StandardCopyOption.REPLACE_EXISTING);
      assertThat(signer(store)).isEqualTo(signer);
    }
  }

  @Test
  void aProcessIsAskedAgainWhenItsKeysExpire() throws IOException {
    String json =
        "{\"Version\": 1, \"AccessKeyId\": \"%s\", \"SecretAccessKey\": \"s\", \"Expiration\":"
            + " \"%s\"}";
    write("config", "[default]\ncredential_process = cat '" + home.resolve("made") + "'\n");
    write("made", json.formatted("old", Instant.EPOCH));
    try (Store store = Aws.open("s3://b", environment)) {
      assertThat(signer(store)).isEqualTo("old");
      write("made", json.formatted("new", Instant.now().plus(lifetime)));
      assertThat(signer(store)).isEqualTo("new");
    }
  }

  @Test
  void aDamagedFileDoesNotChangeTheIdentity() throws IOException {
    environment.put("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/task/role");
    write("credentials", keys("default", "own"));
    try (Store store = Aws.open("s3://b", environment)) {
      assertThat(signer(store)).isEqualTo("own");
      write("credentials", "");
      assertThatIOException().isThrownBy(() -> signer(store));
      write("credentials", keys("default", "next"));
      assertThat(signer(store)).isEqualTo("next");
    }
    assertThat(asked).isEmpty();
  }

  @Test
  void stsIsReachedThroughTheSameProxyRules() throws IOException {
    webIdentity("first");
    environment.put("AWS_ENDPOINT_URL_STS", "http://sts.test");
    environment.put("HTTP_PROXY", url);
    environment.put("NO_PROXY", "127.0.0.0/8");
    assertThat(signer()).isEqualTo("for-first");
    environment.put("HTTP_PROXY", "socks5://127.0.0.1:1");
    assertThatIOException().isThrownBy(this::signer).withMessageContaining("must have the form");
  }

  @Test
  void theRoleOfAProfileIsAssumedThroughItsSources() throws IOException {
    write("credentials", "[base]\naws_access_key_id = own\naws_secret_access_key = s\n");
    write(
        "config",
        """
        [default]
        role_arn = outer
        source_profile = middle
        [profile middle]
        role_arn = inner
        source_profile = base
        [profile instance]
        role_arn = outer
        credential_source = Ec2InstanceMetadata
        [profile web]
        role_arn = outer
        web_identity_token_file = %s
        [profile process]
        credential_process = echo '{"Version": 1, "AccessKeyId": "made", "SecretAccessKey": "s"}'
        """
            .formatted(Files.writeString(home.resolve("token"), "web")));
    assertThat(signer()).isEqualTo("outer-by-inner-by-own");
    environment.put("AWS_EC2_METADATA_DISABLED", "false");
    for (String[] example :
        new String[][] {
          {"instance", "outer-by-for-role"}, {"web", "for-web"}, {"process", "made"}
        }) {
      environment.put("AWS_PROFILE", example[0]);
      assertThat(signer()).isEqualTo(example[1]);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "output = json, no credentials",
    "role_arn = a;source_profile = default, Circular",
    "role_arn = a;source_profile = gone, gone",
    "role_arn = a;credential_source = Ec2InstanceMetadata, AWS_EC2_METADATA_DISABLED=false",
    "credential_process = exit 3, process-based"
  })
  void aLoginThatCannotWorkIsExplained(String lines, String cause) throws IOException {
    write("credentials", keys("other", "own"));
    write("config", "[default]\n" + lines.replace(';', '\n') + "\n");
    assertThatIOException()
        .isThrownBy(this::signer)
        .withMessageContainingAll("no S3 credentials", home.resolve("credentials") + "", cause)
        .withMessageNotContaining("hunter2");
    assertThat(asked).isEmpty();
  }

  @Test
  void aPodIdentitySendsItsToken() throws IOException {
    Path file = Files.writeString(home.resolve("token"), "pod");
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", url + "/pod/role");
    environment.put("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", file.toString());
    assertThat(signer()).isEqualTo("for-role");
    assertThat(asked).containsExactly("/pod/role pod");
  }

  @Test
  void aTaskRoleIsFetched() throws IOException {
    environment.put("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/task/role");
    assertThat(signer()).isEqualTo("for-role");
  }

  @Test
  void instanceMetadataIsUsedOnlyOnRequest() throws IOException {
    assertThatIOException().isThrownBy(this::signer).withMessageContaining("no S3 credentials");
    // In this mode, the SDK would ask the instance for its region.
    environment.put("AWS_DEFAULTS_MODE", "auto");
    webIdentity("first");
    assertThat(signer()).isEqualTo("for-first");
    assertThat(asked).noneMatch(request -> request.startsWith("/latest"));

    asked.clear();
    environment.remove("AWS_WEB_IDENTITY_TOKEN_FILE");
    environment.put("AWS_EC2_METADATA_DISABLED", "false");
    assertThat(signer()).isEqualTo("for-role");
    assertThat(asked.getFirst()).startsWith("/latest/api/token");
  }
}
