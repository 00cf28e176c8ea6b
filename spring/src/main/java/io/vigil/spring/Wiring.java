package io.vigil.spring;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.data.redis.connection.ReactiveRedisConnectionFactory;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;

/** What the bean definitions say about an application's Redis clients, before any is created. */
record Wiring(ConfigurableListableBeanFactory beans) {
  private static final Pattern DETAILS =
      Pattern.compile("springframework\\S*RedisConnectionDetails");
  private static final Pattern PROPERTIES = Pattern.compile("springframework\\S*RedisProperties");
  private static final Pattern EMBEDDED = Pattern.compile("io\\.vigil\\.embed\\.Vigil");
  private static final Pattern CONTAINER =
      Pattern.compile("springframework\\S*(ApplicationContext|BeanFactory)$");

  List<String> factories() {
    return Stream.of(RedisConnectionFactory.class, ReactiveRedisConnectionFactory.class)
        .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
        .distinct()
        .toList();
  }

  /**
   * Whether {@code spring.data.redis.host} can describe a second server, because the application
   * reaches Vigil without it, or a client can look up Vigil's address at run time. The second
   * client may be of any type, and need not be a bean.
   */
  boolean hostMayBeAnotherServer(List<String> clients) {
    return clients.stream().anyMatch(this::isAutoConfigured)
        || asksForAddress()
        || injects(PROPERTIES)
        || injects(CONTAINER, withConfigurations(clients)::contains);
  }

  /** Whether a bean other than these clients and their configuration classes injects them. */
  boolean readsPropertiesBeside(List<String> clients) {
    return injects(PROPERTIES, Predicate.not(withConfigurations(clients)::contains));
  }

  private List<String> withConfigurations(List<String> clients) {
    List<String> known = new ArrayList<>(clients);
    clients.stream()
        .filter(beans::containsBeanDefinition)
        .forEach(client -> known.add(beans.getBeanDefinition(client).getFactoryBeanName()));
    return known;
  }

  /** Whether a framework both creates the client and chooses its address. */
  private boolean isAutoConfigured(String client) {
    if (isHandWritten(client)) {
      return false;
    }
    if (factoryMethod(client).getDeclaringClass().getName().startsWith("org.redisson.")) {
      return !factories().contains(client); // The factory wraps any RedissonClient bean.
    }
    return beans.getBeanNamesForType(RedisConfiguration.class, true, false).length == 0;
  }

  /** Whether the application asks for Vigil's address, perhaps for a client that is not a bean. */
  boolean asksForAddress() {
    return injects(DETAILS) || injects(EMBEDDED);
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

  private boolean injects(Pattern type) {
    return injects(type, bean -> true);
  }

  private boolean injects(Pattern type, Predicate<String> among) {
    return Stream.of(beans.getBeanDefinitionNames())
        .filter(bean -> !beans.getBeanDefinition(bean).isAbstract() && among.test(bean))
        .flatMap(bean -> dependencies(bean).stream())
        .anyMatch(dependency -> type.matcher(dependency.getTypeName()).find());
  }

  /** The types of an application bean's parameters and fields. */
  private List<Type> dependencies(String bean) {
    Method method = factoryMethod(bean);
    if (method != null) {
      return isHandWritten(bean) ? List.of(method.getGenericParameterTypes()) : List.of();
    }
    List<Type> types = new ArrayList<>();
    try {
      for (Class<?> type = beans.getType(bean, false);
          type != null && !isFramework(type);
          type = type.getSuperclass()) {
        if (type != ClassUtils.getUserClass(type)) {
          continue; // Spring's subclass of a @Configuration class always holds the BeanFactory.
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
          types.addAll(List.of(constructor.getGenericParameterTypes()));
        }
        for (Method setter : type.getDeclaredMethods()) {
          if (setter.getReturnType() == void.class && setter.getAnnotations().length > 0) {
            types.addAll(List.of(setter.getGenericParameterTypes()));
          }
        }
        Stream.of(type.getDeclaredFields()).map(Field::getGenericType).forEach(types::add);
      }
    } catch (NoClassDefFoundError | TypeNotPresentException ignored) {
      // A library's bean refers to an optional dependency, which must not fail the start.
    }
    return types;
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
