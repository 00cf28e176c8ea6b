package io.vigil.spring;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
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

  /** Part of the context's cache key, so classes with equal annotations share a deployment. */
  private record Customizer(EmbeddedVigil options) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      Internals.checkBoot(SpringBootVersion.getVersion());
      BeanDefinitionRegistry beans = (BeanDefinitionRegistry) context.getBeanFactory();
      register(
          beans,
          TestDeployment.BEAN,
          new RootBeanDefinition(TestDeployment.class, () -> new TestDeployment(options, context)));
      // Already now, for the conditions of the beans.
      AddressProperties.install(context, true, null);
      Supplier<TestDeployment> deployment = () -> context.getBean(TestDeployment.class);
      expose(beans, "vigilEndpoint", Endpoint.class, () -> deployment.get().endpoint());
      if (options.group()) {
        expose(beans, "vigilGroup", VigilGroup.class, () -> deployment.get().group);
        expose(beans, "vigilProxy", VigilProxy.class, () -> deployment.get().group.proxy());
      } else {
        expose(beans, "vigilServer", VigilServer.class, () -> deployment.get().server);
      }
      if (!AotDetector.useGeneratedArtifacts()) {
        new AnnotatedBeanDefinitionReader(beans, context.getEnvironment())
            .registerBean(ClientConfiguration.class, ClientConfiguration.class.getName());
      }
    }

    private static <T> void expose(
        BeanDefinitionRegistry beans, String name, Class<T> type, Supplier<T> part) {
      RootBeanDefinition definition = new RootBeanDefinition(type, part);
      definition.setDependsOn(TestDeployment.BEAN);
      definition.setDestroyMethodName(""); // The deployment closes it, after the clients.
      register(beans, name, definition);
    }

    /**
     * AOT cannot generate code for a supplier, and need not: a customizer runs again with the test.
     */
    private static void register(
        BeanDefinitionRegistry beans, String name, RootBeanDefinition definition) {
      definition.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
      beans.registerBeanDefinition(name, definition);
    }
  }
}
