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
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkSystemSetting;

/** Every endpoint setting names a mock on loopback, so that no mistake reaches a real service. */
class S3CredentialsTest {
  @TempDir Path home;
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> properties = new ArrayList<>();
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
    environment.put("HOME", home.toString());
    environment.put("AWS_ENDPOINT_URL_STS", url);
    set(SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT, url);
    set(SdkSystemSetting.AWS_CONTAINER_SERVICE_ENDPOINT, url);
  }

  @AfterEach
  void stop() {
    properties.forEach(System::clearProperty);
    issuer.stop(0);
    bucket.close();
  }

  /** The SDK reads some settings from the process, where a property overrides a variable. */
  private void set(SdkSystemSetting setting, String value) {
    environment.put(setting.environmentVariable(), value);
    System.setProperty(setting.property(), value);
    properties.add(setting.property());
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
    Files.writeString(Files.createDirectories(home.resolve(".aws")).resolve(name), content);
  }

  private String signer() throws IOException {
    try (Store store = Stores.open("s3://b", environment, warnings::add)) {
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
    try (Store store = Stores.open("s3://b", environment)) {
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
  void aFailingSourceIsNamedAndNoOtherIsTried() throws IOException {
    Path file = webIdentity("expired");
    set(SdkSystemSetting.AWS_EC2_METADATA_DISABLED, "false");
    assertThatIOException()
        .isThrownBy(this::signer)
        .withMessageContaining("from web identity")
        .withMessageContaining("ExpiredTokenException");
    Files.delete(file);
    assertThatIOException().isThrownBy(this::signer).withMessageContaining(file.toString());
    assertThat(asked).hasSize(1);
    environment.remove("AWS_ROLE_ARN");
    assertThatIOException().isThrownBy(this::signer).withMessageContaining("needs AWS_ROLE_ARN");
  }

  @Test
  void keysInTheFileComeBeforeARole() throws IOException {
    webIdentity("first");
    Files.writeString(
        Files.createDirectory(home.resolve(".aws")).resolve("credentials"),
        "[default]\naws_access_key_id = own\naws_secret_access_key = s\n");
    assertThat(signer()).isEqualTo("own");
    assertThat(warnings).singleElement().asString().contains("web identity", "=/dev/null");
    environment.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    assertThat(signer()).isEqualTo("for-first");
    assertThat(warnings).hasSize(1);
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
    for (String[] example :
        new String[][] {
          {"instance", "outer-by-for-role"}, {"web", "for-web"}, {"process", "made"}
        }) {
      environment.put("AWS_PROFILE", example[0]);
      assertThat(signer()).isEqualTo(example[1]);
    }
    assertThat(warnings).isEmpty();
  }

  @Test
  void anIdentityThatWorkedStaysAndTheSkippedLoginIsNamed() throws IOException {
    set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, "/task/role");
    write("config", "[default]\nrole_arn = outer\ncredential_source = EcsContainer\n");
    assertThat(signer()).isEqualTo("for-role");
    assertThat(warnings).singleElement().asString().contains("AWS_PROFILE=default");
    environment.put("AWS_PROFILE", "default");
    assertThat(signer()).isEqualTo("outer-by-for-role");
    write("credentials", "[default]\naws_access_key_id = own\naws_secret_access_key = s\n");
    assertThat(signer()).isEqualTo("own");
    assertThat(warnings).hasSize(2).last().asString().contains("role_arn");
  }

  @Test
  void aLoginThatCannotWorkIsExplained() throws IOException {
    for (String[] example :
        new String[][] {
          {"sso_session = work", "aws configure export-credentials --profile default"},
          {"role_arn = a\nsource_profile = default", "its own source_profile"},
          {"role_arn = a\nsource_profile = gone", "gone has no access key"},
          {"role_arn = a\nsource_profile = b\nmfa_serial = c", "MFA"},
          {"credential_process = exit 3", "credential_process of the profile default"}
        }) {
      write("config", "[default]\n" + example[0] + "\n");
      assertThatIOException().isThrownBy(this::signer).withMessageContaining(example[1]);
    }
    assertThat(asked).isEmpty();
  }

  @Test
  void aPodIdentitySendsItsToken() throws IOException {
    Path file = Files.writeString(home.resolve("token"), "pod");
    set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI, url + "/pod/role");
    set(SdkSystemSetting.AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE, file.toString());
    assertThat(signer()).isEqualTo("for-role");
    assertThat(asked).containsExactly("/pod/role pod");
  }

  @Test
  void aTaskRoleIsFetched() throws IOException {
    set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, "/task/role");
    assertThat(signer()).isEqualTo("for-role");
  }

  @Test
  void aProfileLeadsToTheRoleUnlessItIsMissingOrHasItsOwnLogin() throws IOException {
    set(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, "/task/role");
    Files.writeString(
        Files.createDirectory(home.resolve(".aws")).resolve("config"),
        "[profile plain]\nregion = one\n[profile other]\nrole_arn = another\n");
    for (String name : List.of("other", "misspelt")) {
      environment.put("AWS_PROFILE", name);
      assertThatIOException().isThrownBy(this::signer).withMessageContaining("no S3 credentials");
    }
    assertThat(asked).isEmpty();
    environment.put("AWS_PROFILE", "plain");
    assertThat(signer()).isEqualTo("for-role");
  }

  @Test
  void instanceMetadataIsUsedOnlyOnRequest() throws IOException {
    assertThatIOException().isThrownBy(this::signer).withMessageContaining("no S3 credentials");
    assertThat(asked).isEmpty();
    set(SdkSystemSetting.AWS_EC2_METADATA_DISABLED, "false");
    assertThat(signer()).isEqualTo("for-role");
    assertThat(asked.getFirst()).startsWith("/latest/api/token");
  }
}
