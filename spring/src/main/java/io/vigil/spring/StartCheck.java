package io.vigil.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Refuses an unsupported Boot, and says why {@code vigil.nodes} has no effect if it has none. */
final class StartCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    if (VigilProperties.isOn(context.getEnvironment())) {
      Internals.checkBoot(SpringBootVersion.getVersion());
    }
    context.addBeanFactoryPostProcessor(beans -> check(beans, context.getEnvironment()));
  }

  private static void check(ConfigurableListableBeanFactory beans, Environment environment) {
    if (!VigilProperties.isOn(environment)
        || BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Endpoint.class, true, false)
                .length
            > 0) {
      return;
    }
    Wiring wiring = new Wiring(beans);
    ClassLoader loader = beans.getBeanClassLoader();
    List<String> details =
        Stream.of(ClientConfiguration.BOOT_3, ClientConfiguration.BOOT_4)
            .map(prefix -> prefix + "ConnectionDetails")
            .filter(type -> ClassUtils.isPresent(type, loader))
            .map(type -> ClassUtils.resolveClassName(type, loader))
            .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
            .filter(wiring::isHandWritten)
            .toList();
    if (!details.isEmpty()) {
      Log.warn(
          "vigil.nodes is ignored, because the connection details "
              + details
              + " choose the server.");
    } else if (AotDetector.useGeneratedArtifacts() && !wiring.factories().isEmpty()) {
      throw new IllegalStateException(
          "vigil.nodes is set, but Boot's AOT processing ran without it. Set it in the build too,"
              + " to any address.");
    }
  }
}
