package io.vigil.spring;

import java.util.List;
import java.util.Set;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.Conventions;
import org.springframework.core.type.AnnotationMetadata;

/** Points Boot's Redis clients and a health indicator at the {@link Endpoint}. */
@Configuration(proxyBeanMethods = false)
@Import({
  ClientCheck.class,
  ClientPatcher.class,
  Boot3Configuration.class,
  Boot4Configuration.class,
  ClientConfiguration.Libraries.class
})
final class ClientConfiguration {
  // How the names of Boot's Redis classes begin.
  static final String BOOT_3 = "org.springframework.boot.autoconfigure.data.redis.Redis";
  static final String BOOT_4 = "org.springframework.boot.data.redis.autoconfigure.DataRedis";

  /** The properties under {@code spring.data.redis} with which a client finds other servers. */
  static final List<String> ROUTES =
      List.of("url", "sentinel", "cluster", "masterreplica", "lettuce.read-from");

  static final List<String> REDISSON_ROUTES =
      List.of("spring.redis.redisson.config", "spring.redis.redisson.file");

  /** Imports by name, because each library may be missing from the class path. */
  static final class Libraries implements ImportSelector {
    @Override
    public String[] selectImports(AnnotationMetadata metadata) {
      return new String[] {
        "io.vigil.spring.NearCacheMetrics", "io.vigil.spring.RedissonCustomizer"
      };
    }
  }

  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor vigilBlankPropertiesAdvisor() {
    return BlankAsUnset::new;
  }

  /**
   * Connection details have no timeout, and Redisson's starter and many applications read Boot's
   * properties bean instead of them. So that bean describes the endpoint too.
   */
  @Bean
  static EarlyPostProcessor vigilRedisPropertiesPostProcessor(ObjectProvider<Endpoint> endpoint) {
    Set<String> types = Set.of(BOOT_3 + "Properties", BOOT_4 + "Properties");
    return new EarlyPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        // An application's further beans of this type describe other servers.
        if (name.startsWith("spring.data.redis-") && types.contains(bean.getClass().getName())) {
          redirect(PropertyAccessorFactory.forBeanPropertyAccess(bean), endpoint.getObject());
        }
        return bean;
      }
    };
  }

  private static void redirect(BeanWrapper properties, Endpoint endpoint) {
    properties.setPropertyValue("host", endpoint.host());
    properties.setPropertyValue("port", endpoint.port());
    properties.setPropertyValue("timeout", endpoint.timeout());
    properties.setPropertyValue("ssl.enabled", false);
    properties.setPropertyValue("ssl.bundle", null);
    ROUTES.stream()
        .map(Conventions::attributeNameToPropertyName)
        .filter(properties::isWritableProperty)
        .forEach(route -> properties.setPropertyValue(route, null));
  }
}
