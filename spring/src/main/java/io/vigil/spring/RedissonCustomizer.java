package io.vigil.spring;

import java.net.URI;
import org.redisson.config.Config;
import org.redisson.config.SingleServerConfig;
import org.redisson.spring.starter.RedissonAutoConfigurationCustomizer;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.util.ClassUtils;

/**
 * Gives the client of Redisson's starter a {@link RedissonReplayGuard} and a short reconnect delay.
 */
@ConditionalOnClass(RedissonAutoConfigurationCustomizer.class)
final class RedissonCustomizer implements RedissonAutoConfigurationCustomizer {
  /** Older versions of Redisson have fixed delays. */
  private static final boolean HAS_DELAYS =
      ClassUtils.isPresent("org.redisson.config.DelayStrategy", Config.class.getClassLoader());

  private final Endpoint endpoint;

  RedissonCustomizer(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public void customize(Config config) {
    if (!config.isSingleConfig()) {
      return;
    }
    SingleServerConfig server = config.useSingleServer();
    URI address = URI.create(server.getAddress());
    if (!endpoint.isAt(address.getHost(), address.getPort())) {
      return;
    }
    boolean hasClientTimeout = endpoint.clientTimeout() != null;
    config.setNettyHook(new RedissonReplayGuard(config.getNettyHook(), hasClientTimeout));
    if (HAS_DELAYS) {
      server.setReconnectionDelay(attempt -> Replay.RECONNECT_DELAY);
    }
  }
}
