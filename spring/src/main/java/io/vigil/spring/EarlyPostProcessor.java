package io.vigil.spring;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;

/**
 * A post-processor that Spring registers before it creates the unordered ones. Otherwise it would
 * miss the Redis clients that those, or any AOP advisor, depend on.
 */
interface EarlyPostProcessor extends BeanPostProcessor, Ordered {
  @Override
  default int getOrder() {
    return LOWEST_PRECEDENCE;
  }
}
