package io.vigil.spring;

import io.vigil.embed.VigilProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/** The {@code vigil.*} properties, which spring-configuration-metadata.json describes. */
@ConfigurationProperties(prefix = "vigil", ignoreUnknownFields = false)
record VigilProperties(
    @DefaultValue List<String> nodes,
    @DefaultValue("true") boolean enabled,
    Duration clientTimeout,
    DataSize maxMemory,
    Integer readConnections,
    @DefaultValue("true") boolean verifyHostNames) {

  VigilProxy.Builder builder() {
    VigilProxy.Builder builder =
        checked("vigil.nodes", String.join(",", nodes), VigilProxy::builder);
    builder.set("vigil-group-outage-errors", "yes"); // Lettuce would queue commands for a minute.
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

  /** One property for a test too, which ignores most of the others. */
  static <T> T bind(Environment environment, String name, Class<T> type, T otherwise) {
    return Binder.get(environment)
        .bind(name, Bindable.of(type), new BlankAsUnset(BindHandler.DEFAULT))
        .orElse(otherwise);
  }

  static int readConnections(Environment environment) {
    String name = "vigil.read-connections";
    int count = bind(environment, name, Integer.class, 4);
    if (count < 0) {
      throw new InvalidConfigurationPropertyValueException(name, count, "must not be negative");
    }
    return count;
  }

  static boolean isOn(Environment environment) {
    return isSet(environment, "vigil.nodes")
        && Binder.get(environment).bind("vigil.enabled", Boolean.class).orElse(true);
  }

  /** The nodes, each as {@code host:port}. They are not validated, because a test ignores them. */
  static List<String> addresses(Environment environment) {
    return values(environment, ConfigurationPropertyName.of("vigil.nodes")).stream()
        .flatMap(value -> Stream.of(value.split("[ ,]+")))
        .map(node -> node.matches(".*:\\d+") ? node : node + ":6379")
        .toList();
  }

  /** True if the property, an element or a nested property has a value that is not blank. */
  static boolean isSet(Environment environment, String property) {
    ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
    List<ConfigurationPropertyName> names = new ArrayList<>(List.of(name));
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource known) {
        known.stream()
            .filter(name::isAncestorOf)
            .map(each -> each.isLastElementIndexed() ? each.getParent() : each)
            .forEach(names::add);
      }
    }
    return names.stream()
        .flatMap(each -> values(environment, each).stream())
        .anyMatch(StringUtils::hasText);
  }

  private static List<String> values(Environment environment, ConfigurationPropertyName name) {
    return Binder.get(environment).bind(name, Bindable.listOf(String.class)).orElse(List.of());
  }
}
