package io.vigil.spring;

import io.vigil.embed.VigilProxy;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.data.redis.connection.ReactiveRedisConnectionFactory;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;

/** What the bean definitions say about an application's Redis clients. */
record Wiring(ConfigurableListableBeanFactory beans) {

  List<String> factories() {
    return Stream.of(RedisConnectionFactory.class, ReactiveRedisConnectionFactory.class)
        .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
        .distinct()
        .toList();
  }

  /** Whether a framework both creates the client and chooses its address. */
  boolean isAutoConfigured(String client) {
    if (isHandWritten(client)) {
      return false;
    }
    if (factoryMethod(client).getDeclaringClass().getName().startsWith("org.redisson.")) {
      return !factories().contains(client); // The factory wraps any RedissonClient bean.
    }
    return beans.getBeanNamesForType(RedisConfiguration.class, true, false).length == 0;
  }

  /** Whether Spring has given the proxy or its connection details to a bean of the application. */
  boolean hasInjectedAddress() {
    return Stream.concat(
            Stream.of(beans.getBeanNamesForType(VigilProxy.class, true, false)),
            Stream.of("vigilConnectionDetails"))
        .flatMap(source -> Stream.of(beans.getDependentBeans(source)))
        .filter(beans::containsBeanDefinition)
        .anyMatch(this::isApplicationBean);
  }

  private boolean isApplicationBean(String bean) {
    Method method = factoryMethod(bean);
    Class<?> origin = method == null ? beans.getType(bean, false) : method.getDeclaringClass();
    return origin != null && !isFramework(ClassUtils.getUserClass(origin));
  }

  boolean isHandWritten(String bean) {
    Method method = factoryMethod(bean);
    return method == null || !isFramework(method.getDeclaringClass());
  }

  private static boolean isFramework(Class<?> type) {
    boolean isOwn =
        type.getPackageName().equals(Wiring.class.getPackageName())
            && type.getProtectionDomain().equals(Wiring.class.getProtectionDomain());
    return isOwn
        || Stream.of("java.", "org.springframework.", "org.redisson.", "io.vigil.embed.")
            .anyMatch(type.getName()::startsWith);
  }

  /** The {@code @Bean} method, or null. */
  private Method factoryMethod(String bean) {
    return beans.containsBeanDefinition(bean)
            && beans.getType(bean, false) != null // Resolves the method.
            && beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition
        ? definition.getResolvedFactoryMethod()
        : null;
  }
}
