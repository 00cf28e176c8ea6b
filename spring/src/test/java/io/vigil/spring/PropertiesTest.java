package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.redisson.config.Config;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.autoconfigure.data.redis.RedisProperties;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.Environment;
import org.springframework.mock.env.MockEnvironment;

class PropertiesTest {
  private static final Endpoint ENDPOINT =
      new Endpoint("127.0.0.1", 1, RedisSettings.of(new MockEnvironment()), null, null, List::of);

  private static Environment with(String properties) {
    var environment = new MockEnvironment();
    TestPropertyValues.of(properties.split(";")).applyTo(environment);
    return environment;
  }

  @ParameterizedTest
  @CsvSource({
    "vigil.nodes=a, true",
    "vigil.nodes[0]=a, true",
    "vigil.nodes=, false",
    "vigil.nodes=a;vigil.enabled=false, false"
  })
  void theNodesTurnTheStarterOn(String properties, boolean on) {
    assertThat(VigilProperties.isOn(with(properties))).isEqualTo(on);
  }

  @Test
  void aNodeHasTheDefaultPort() {
    assertThat(VigilProperties.addresses(with("vigil.nodes=a,b:7 c")))
        .containsExactly("a:6379", "b:7", "c:6379");
  }

  @ParameterizedTest
  @CsvSource({"'', 4", "0, 0"})
  void readConnectionsCanBeTurnedOff(String value, int count) {
    assertThat(VigilProperties.readConnections(with("vigil.read-connections=" + value)))
        .isEqualTo(count);
  }

  @ParameterizedTest
  @CsvSource({
    "spring.data.redis.ssl.bundle=, false",
    "spring.data.redis.ssl.bundle=b, true",
    "spring.data.redis.ssl.enabled=true, true",
    "spring.data.redis.ssl.bundle=b;spring.data.redis.ssl.enabled=false, false"
  })
  void aBundleImpliesTls(String properties, boolean on) {
    assertThat(RedisSettings.of(with(properties)).ssl().isOn()).isEqualTo(on);
  }

  @ParameterizedTest
  @CsvSource({"true, HTTPS", "false,"})
  void hostNamesAreVerifiedUnlessTurnedOff(boolean verifies, String algorithm) {
    var parameters = new BundleTls(null, null, verifies).apply("db1").getSSLParameters();
    assertThat(parameters.getEndpointIdentificationAlgorithm()).isEqualTo(algorithm);
  }

  @Test
  void onlyAPasswordMayBeBlank() {
    var environment =
        new MockEnvironment()
            .withProperty("spring.data.redis.username", " ")
            .withProperty("spring.data.redis.password", " ");
    assertThat(RedisSettings.of(environment).username()).isNull();
    assertThat(RedisSettings.of(environment).password()).isEqualTo(" ");
  }

  @Test
  void onlyBootsOwnPropertiesBeanDescribesTheProxy() {
    var beans = new StaticListableBeanFactory(Map.of("endpoint", ENDPOINT));
    var redirect =
        ClientConfiguration.vigilRedisPropertiesPostProcessor(
            beans.getBeanProvider(Endpoint.class));
    var properties = new RedisProperties();
    properties.setUrl("rediss://old");
    properties.getSsl().setBundle("vigil");
    redirect.postProcessAfterInitialization(properties, "second");
    assertThat(properties.getPort()).isEqualTo(6379);
    redirect.postProcessAfterInitialization(properties, "spring.data.redis-properties");
    assertThat(properties.getPort()).isOne();
    assertThat(properties.getTimeout()).hasSeconds(60);
    assertThat(properties.getUrl()).isNull();
    assertThat(properties.getSsl().isEnabled()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"redis://127.0.0.1:1, true", "redis://127.0.0.1:1/3, true", "redis://old:1, false"})
  void onlyRedissonsConfigForTheProxyIsGuarded(String address, boolean guarded) {
    var config = new Config();
    config.useSingleServer().setAddress(address);
    RedissonAdapter.guard(config, ENDPOINT);
    assertThat(config.getNettyHook() instanceof RedissonReplayGuard).isEqualTo(guarded);
  }

  @Test
  void aRouteIsRefusedWithoutShowingItsValue() {
    RedisSettings.refuse(with("route.url="), "source", List.of("route"));
    assertThatThrownBy(
            () -> RedisSettings.refuse(with("route.url=secret"), "source", List.of("route")))
        .hasMessageContaining("Remove route")
        .hasMessageNotContaining("secret");
  }
}
