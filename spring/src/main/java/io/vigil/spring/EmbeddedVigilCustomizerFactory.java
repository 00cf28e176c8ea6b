package io.vigil.spring;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Adds the beans of {@link EmbeddedVigil} to a test's context. */
final class EmbeddedVigilCustomizerFactory implements ContextCustomizerFactory {
  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    EmbeddedVigil options =
        TestContextAnnotationUtils.findMergedAnnotation(testClass, EmbeddedVigil.class);
    return options == null ? null : new Customizer(options);
  }

  /** Keeps a client that is configured with {@code @Value} away from the configured server. */
  private static final class AddressProperties
      extends PropertySource<ConfigurableApplicationContext> {
    AddressProperties(ConfigurableApplicationContext context) {
      super("embeddedVigil", context);
    }

    @Override
    public Object getProperty(String property) {
      return switch (property) {
        case "spring.data.redis.host" -> ofEndpoint(Endpoint::host);
        case "spring.data.redis.port" -> ofEndpoint(Endpoint::port);
        case "spring.data.redis.ssl.enabled" -> false;
        default -> null;
      };
    }

    private Object ofEndpoint(Function<Endpoint, Object> part) {
      return source.isActive()
              && !source.getBeanFactory().isCurrentlyInCreation(TestDeployment.BEAN)
          ? part.apply(source.getBean(TestDeployment.BEAN, TestDeployment.class).endpoint())
          : null;
    }
  }

  /** Part of the context's cache key, so classes with equal annotations share a deployment. */
  private record Customizer(EmbeddedVigil options) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      BeanDefinitionRegistry beans = (BeanDefinitionRegistry) context.getBeanFactory();
      beans.registerBeanDefinition(
          TestDeployment.BEAN,
          new RootBeanDefinition(TestDeployment.class, () -> new TestDeployment(options, context)));
      context.getEnvironment().getPropertySources().addFirst(new AddressProperties(context));
      Supplier<TestDeployment> deployment = () -> context.getBean(TestDeployment.class);
      expose(beans, "vigilEndpoint", Endpoint.class, () -> deployment.get().endpoint());
      if (options.group()) {
        expose(beans, "vigilGroup", VigilGroup.class, () -> deployment.get().group);
        expose(beans, "vigilProxy", VigilProxy.class, () -> deployment.get().group.proxy());
      } else {
        expose(beans, "vigilServer", VigilServer.class, () -> deployment.get().server);
      }
      new AnnotatedBeanDefinitionReader(beans, context.getEnvironment())
          .registerBean(ClientConfiguration.class, ClientConfiguration.class.getName());
    }

    private static <T> void expose(
        BeanDefinitionRegistry beans, String name, Class<T> type, Supplier<T> part) {
      RootBeanDefinition definition = new RootBeanDefinition(type, part);
      definition.setDependsOn(TestDeployment.BEAN);
      definition.setDestroyMethodName(""); // The deployment closes it, after the clients.
      beans.registerBeanDefinition(name, definition);
    }
  }
}
