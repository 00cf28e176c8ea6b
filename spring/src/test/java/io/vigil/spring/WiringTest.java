package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilProxy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails;
import org.springframework.boot.autoconfigure.data.redis.RedisProperties;
import org.springframework.context.ApplicationContext;

class WiringTest {
  record TakesDetails(RedisConnectionDetails details) {}

  record TakesProperties(RedisProperties properties) {}

  record TakesContext(ApplicationContext context) {}

  static class TakesProxyBySetter {
    @Autowired
    void setProxy(VigilProxy proxy) {}
  }

  static class InheritsSetter extends TakesProxyBySetter {}

  private static Wiring wiring(Class<?> type) {
    var beans = new DefaultListableBeanFactory();
    beans.registerBeanDefinition("bean", new RootBeanDefinition(type));
    return new Wiring(beans);
  }

  @ParameterizedTest
  @ValueSource(classes = {TakesDetails.class, TakesProperties.class, InheritsSetter.class})
  void anyBeanThatCanLearnVigilsAddressLeavesTheHostAlone(Class<?> type) {
    assertThat(wiring(type).hostMayBeAnotherServer(List.of())).isTrue();
    assertThat(wiring(type).asksForAddress()).isEqualTo(type != TakesProperties.class);
  }

  @Test
  void theContextCountsOnlyInAClient() {
    assertThat(wiring(TakesContext.class).hostMayBeAnotherServer(List.of())).isFalse();
    assertThat(wiring(TakesContext.class).hostMayBeAnotherServer(List.of("bean"))).isTrue();
  }

  @Test
  void aClientThatReadsThePropertiesIsNotAFurtherClient() {
    assertThat(wiring(TakesProperties.class).readsPropertiesBeside(List.of())).isTrue();
    assertThat(wiring(TakesProperties.class).readsPropertiesBeside(List.of("bean"))).isFalse();
  }
}
