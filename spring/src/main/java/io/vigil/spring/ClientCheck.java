package io.vigil.spring;

import static java.util.function.Predicate.not;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisAccessor;
import org.springframework.util.ClassUtils;

/**
 * Makes hand-written clients reach the {@link Endpoint}, or says why they do not. It installs the
 * {@link AddressProperties}, and checks each client bean before the application gets it.
 */
final class ClientCheck implements EarlyPostProcessor, SmartInitializingSingleton {
  private static final boolean HAS_REDISSON =
      ClassUtils.isPresent("org.redisson.Redisson", ClientCheck.class.getClassLoader());
  private static final String REMEDY =
      " Remove them, so that they resolve to the proxy, and give any second Redis properties of its"
          + " own.";
  private static final String ADVICE =
      " To use Vigil, configure a standalone client with the host and port of Boot's"
          + " RedisConnectionDetails bean (DataRedisConnectionDetails in Boot 4), or remove the"
          + " hand-written factory, RedisConfiguration or Redisson Config.";

  private final ConfigurableApplicationContext context;
  private final Wiring wiring;
  private final boolean isTest;
  private final List<String> nodes;
  private final List<String> clients = new ArrayList<>();

  /** What was last checked, by bean name. */
  private final Map<String, Destination> checked = new ConcurrentHashMap<>();

  /** The clients of other servers, by bean name. */
  private final Map<String, Destination> elsewhere = new ConcurrentSkipListMap<>();

  /** True if {@code spring.data.redis.host} or {@code port} names a server, outside a test. */
  private final boolean namesServer;

  private final AddressProperties address;
  private volatile boolean reached;

  ClientCheck(ConfigurableApplicationContext context) {
    this.context = context;
    wiring = new Wiring(context.getBeanFactory());
    isTest = context.containsBeanDefinition(TestDeployment.BEAN);
    nodes = VigilProperties.addresses(context.getEnvironment());
    clients.addAll(wiring.factories());
    if (HAS_REDISSON) {
      clients.addAll(RedissonAdapter.names(context));
    }
    namesServer = !isTest && AddressProperties.areConfigured(context);
    boolean redirects = !namesServer || clients.stream().noneMatch(wiring::isAutoConfigured);
    String warning =
        "The application reads spring.data.redis.host or port. "
            + (redirects
                ? "They lead to vigil.nodes, not to the configured server."
                : "They do not lead to Vigil.")
            + REMEDY;
    address = AddressProperties.install(context, redirects, namesServer ? warning : null);
  }

  /** Beside another way to Vigil, the properties may as well describe a second Redis. */
  private void checkAddressProperties() {
    if (namesServer
        && address.wasRead()
        && (!address.redirects() || wiring.factories().size() > 1 || wiring.hasInjectedAddress())) {
      throw new IllegalStateException(
          "vigil.nodes is set, but the application reads spring.data.redis.host or port, and also"
              + " reaches Vigil in another way, so it is unclear which server they mean."
              + REMEDY);
    }
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Destination destination = destination(bean);
    if (destination != null) {
      admit(bean, name, destination);
    }
    return bean;
  }

  /** Finds the product of a FactoryBean, a proxy's target, and a template's own factory. */
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Object target = target(bean);
    Object client =
        target instanceof RedisAccessor template ? target(template.getConnectionFactory()) : target;
    Destination destination = destination(client);
    if (destination == null
        || (target instanceof RedisAccessor
            ? checked.containsValue(destination)
            : destination.equals(checked.get(name)))) {
      return bean;
    }
    admit(client, name, destination);
    if (client instanceof LettuceConnectionFactory factory
        && destination.isAt(context.getBean(Endpoint.class))
        && !LettuceAdapter.guards(factory)) {
      context.getBean(ClientPatcher.class).patch(factory, name).optimize();
    }
    return bean;
  }

  /** Null if a proxy's target varies, as in a request scope. */
  private static Object target(Object bean) {
    return AopUtils.isAopProxy(bean) ? target(AopProxyUtils.getSingletonTarget(bean)) : bean;
  }

  private static Destination destination(Object client) {
    Destination destination = Destination.of(client);
    return destination == null && client != null && HAS_REDISSON
        ? RedissonAdapter.destination(client)
        : destination;
  }

  private void admit(Object bean, String name, Destination destination) {
    if (Destination.of(bean) != null) {
      check(name, destination);
      return;
    }
    try {
      check(name, destination);
      RedissonAdapter.guard(bean, context.getBean(Endpoint.class));
    } catch (RuntimeException e) {
      RedissonAdapter.close(bean);
      throw e;
    }
  }

  private void check(String name, Destination destination) {
    checked.put(name, destination);
    Endpoint endpoint = context.getBean(Endpoint.class);
    String client = "bean '" + name + "' ";
    String mismatch = destination.mismatch(endpoint);
    if (mismatch != null) {
      throw refusal(client + mismatch);
    }
    if (destination.isAt(endpoint)) {
      reached = true;
      if (wiring.isHandWritten(name)) {
        endpoint.warnIfShort("The timeout of bean '" + name + "'", destination.timeoutMs());
      }
    } else if (destination.includesAny(nodes)) {
      throw refusal(
          client
              + (isTest
                  ? "connects to the real vigil.nodes"
                  : "bypasses the proxy, so a failover could fail or repeat its commands"));
    } else {
      elsewhere.put(name, destination);
      if (!reached && elsewhere.keySet().containsAll(clients)) {
        throw refusal(
            elsewhere.entrySet().stream()
                .map(each -> "bean '" + each.getKey() + "' connects to " + each.getValue())
                .collect(Collectors.joining("; ", "no Redis client uses Vigil: ", "")));
      }
      Log.warn("The " + client + "connects to " + destination + ", not to Vigil.");
    }
  }

  private IllegalStateException refusal(String reason) {
    String source = isTest ? "The test has @EmbeddedVigil" : "vigil.nodes is set";
    return new IllegalStateException(source + ", but " + reason + "." + ADVICE);
  }

  /**
   * Checks the clients that were created before this post-processor, or have changed since. Creates
   * lazy clients until one reaches Vigil, so that the start fails and not a request.
   */
  @Override
  public void afterSingletonsInstantiated() {
    for (String name : clients) {
      // Redisson's starter would connect, and it takes its address from the endpoint anyway.
      boolean staysLazy =
          name.startsWith("redisson") && !wiring.isHandWritten(name) && elsewhere.isEmpty();
      boolean exists = context.getBeanFactory().containsSingleton(name);
      if ((exists || (!reached && !staysLazy)) && context.isSingleton(name)) {
        postProcessAfterInitialization(context.getBean(name), name);
      }
    }
    checkAddressProperties();
    List<String> unknown =
        clients.stream().filter(wiring::isHandWritten).filter(not(checked::containsKey)).toList();
    if (!reached && !unknown.isEmpty()) {
      Log.warn(
          "The starter cannot tell whether the beans " + unknown + " connect to Vigil." + ADVICE);
    }
  }
}
