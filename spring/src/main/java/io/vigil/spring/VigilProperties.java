package io.vigil.spring;

import io.vigil.embed.VigilProxy;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/** The {@code vigil.*} properties, which spring-configuration-metadata.json describes. */
@ConfigurationProperties(prefix = "vigil", ignoreUnknownFields = false)
record VigilProperties(
    @DefaultValue List<String> nodes,
    @DefaultValue("true") boolean enabled,
    Duration clientTimeout,
    DataSize maxMemory,
    @DefaultValue("true") boolean verifyHostNames) {

  VigilProxy.Builder builder() {
    VigilProxy.Builder builder =
        checked("vigil.nodes", String.join(",", nodes), VigilProxy::builder);
    if (clientTimeout != null) {
      checked("vigil.client-timeout", clientTimeout, builder::clientTimeout);
    }
    if (maxMemory != null) {
      checked("vigil.max-memory", maxMemory, size -> builder.maxMemoryBytes(size.toBytes()));
    }
    return builder;
  }

  private static <T> VigilProxy.Builder checked(
      String name, T value, Function<T, VigilProxy.Builder> use) {
    try {
      return use.apply(value);
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigurationPropertyValueException(name, value, e.getMessage());
    }
  }

  /** True if the property has a value, elements or nested properties. */
  static boolean isSet(Environment environment, String property) {
    ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source.getConfigurationProperty(name) != null
          || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
        return true;
      }
    }
    return false;
  }
}
