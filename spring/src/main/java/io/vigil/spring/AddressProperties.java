package io.vigil.spring;

import io.vigil.embed.VigilProxy;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySource;

/**
 * Resolves Boot's address properties to the {@link Endpoint}, for clients that are configured with
 * {@code @Value}. The first lookup creates the endpoint. Only a lookup reveals a client of an
 * unknown type, so it can also log a warning.
 */
final class AddressProperties extends PropertySource<ConfigurableApplicationContext> {
  private static final String NAME = "vigilAddress";
  private static final String PREFIX = "spring.data.redis.";
  private static final List<String> ADDRESS = List.of(PREFIX + "host", PREFIX + "port");

  private final Map<String, Function<Endpoint, Object>> values = new HashMap<>();
  private final boolean redirects;
  private final String warning;
  private final AtomicBoolean read = new AtomicBoolean();
  private volatile Endpoint endpoint;

  private AddressProperties(
      ConfigurableApplicationContext context, boolean redirects, String warning) {
    super(NAME, context);
    this.redirects = redirects;
    this.warning = warning;
    values.put(PREFIX + "host", Endpoint::host);
    values.put(PREFIX + "port", Endpoint::port);
    values.put(PREFIX + "ssl.enabled", any -> false);
    // Only a test starts with these. No kind of client may learn the real servers from them.
    replaceIfSet("url", AddressProperties::url);
    for (String route : List.of("sentinel", "cluster", "masterreplica")) {
      replaceIfSet(route + ".nodes", Endpoint::address);
    }
  }

  static boolean areConfigured(ConfigurableApplicationContext context) {
    return ADDRESS.stream().anyMatch(name -> VigilProperties.isSet(context.getEnvironment(), name));
  }

  /**
   * @param redirects false leaves the configured values
   * @param warning logged when the application first reads the host or port; may be null
   */
  static AddressProperties install(
      ConfigurableApplicationContext context, boolean redirects, String warning) {
    context.getEnvironment().getPropertySources().remove(NAME);
    var properties = new AddressProperties(context, redirects, warning);
    context.getEnvironment().getPropertySources().addFirst(properties);
    return properties;
  }

  boolean redirects() {
    return redirects;
  }

  /** Whether the application has read the host or port. */
  boolean wasRead() {
    return read.get();
  }

  private void replaceIfSet(String property, Function<Endpoint, Object> value) {
    if (VigilProperties.isSet(source.getEnvironment(), PREFIX + property)) {
      values.put(PREFIX + property, value);
    }
  }

  private static String url(Endpoint endpoint) {
    RedisSettings redis = endpoint.redis();
    String login =
        redis.password() == null
            ? ""
            : encoded(Objects.requireNonNullElse(redis.username(), "default"))
                + ":"
                + encoded(redis.password())
                + "@";
    return "redis://"
        + login
        + endpoint.address()
        + (redis.database() == 0 ? "" : "/" + redis.database());
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  @Override
  public Object getProperty(String property) {
    Function<Endpoint, Object> value = values.get(property);
    if (value == null) {
      return null;
    }
    if (ADDRESS.contains(property)
        && isApplicationReading()
        && !read.getAndSet(true)
        && warning != null) {
      Log.warn(warning);
    }
    if (redirects && endpoint == null && source.isActive() && !isCreatingEndpoint()) {
      endpoint = source.getBean(Endpoint.class);
    }
    return endpoint == null ? null : value.apply(endpoint);
  }

  /** Boot always reads the address, for its properties bean. */
  private boolean isApplicationReading() {
    return source.isActive()
        && !isCreatingEndpoint()
        && Stream.of(ClientConfiguration.BOOT_3, ClientConfiguration.BOOT_4)
            .map(prefix -> "spring.data.redis-" + prefix + "Properties")
            .noneMatch(source.getBeanFactory()::isCurrentlyInCreation);
  }

  /** The beans that make up the endpoint need the configured values. */
  private boolean isCreatingEndpoint() {
    ConfigurableListableBeanFactory beans = source.getBeanFactory();
    return Stream.of(Endpoint.class, VigilProxy.class, VigilProperties.class, TestDeployment.class)
        .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
        .filter(beans::containsBeanDefinition)
        .flatMap(bean -> Stream.of(bean, beans.getBeanDefinition(bean).getFactoryBeanName()))
        .anyMatch(bean -> bean != null && beans.isCurrentlyInCreation(bean));
  }
}
