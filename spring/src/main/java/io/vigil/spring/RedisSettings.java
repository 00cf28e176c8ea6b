package io.vigil.spring;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The {@code spring.data.redis.*} properties that the starter reads. Boot's own class differs by
 * version.
 */
record RedisSettings(
    String username, String password, int database, Duration timeout, @DefaultValue Ssl ssl) {
  /** Lettuce's default. Those of Jedis and Redisson can end before a failover does. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  /** Removing only the URL would silently move the application to database 0. */
  private static final String URL_ADVICE =
      ", and move its other parts to spring.data.redis.database, username, password and"
          + " ssl.enabled.";

  record Ssl(Boolean enabled, String bundle) {
    boolean isOn() {
      return enabled == null ? StringUtils.hasText(bundle) : enabled;
    }
  }

  static RedisSettings of(Environment environment) {
    return Binder.get(environment)
        .bindOrCreate(
            "spring.data.redis",
            Bindable.of(RedisSettings.class),
            new BlankAsUnset(BindHandler.DEFAULT));
  }

  /** The clients' command timeout, for a proxy that waits {@code proxyTimeout} for a primary. */
  Duration timeoutAbove(Duration proxyTimeout) {
    return timeout != null
        ? timeout
        : Collections.max(List.of(DEFAULT_TIMEOUT, proxyTimeout.multipliedBy(2)));
  }

  /** Fails if one of the {@code properties} would lead a client past {@code source}. */
  static void refuse(Environment environment, String source, List<String> properties) {
    for (String name : properties) {
      if (VigilProperties.isSet(environment, name)) {
        // Without the value, which may hold a password.
        throw new IllegalStateException(
            name
                + " cannot be used with "
                + source
                + ", which chooses the server. Remove "
                + name
                + (name.endsWith(".url") ? URL_ADVICE : "."));
      }
    }
  }

  @Override
  public String toString() {
    return "spring.data.redis"; // Hides the password.
  }
}
