package io.vigil.spring;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Hides what only these tests have on their class path: jars of Boot 4 beside Boot 3.5, and
 * Redisson's starter unless {@code test.client} chooses it.
 */
class ClassPathFilter implements AutoConfigurationImportFilter, EnvironmentAware {
  private Environment environment;

  @Override
  public void setEnvironment(Environment value) {
    environment = value;
  }

  @Override
  public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[classes.length];
    for (int i = 0; i < classes.length; i++) {
      matches[i] = classes[i] != null && isVisible(classes[i]);
    }
    return matches;
  }

  private boolean isVisible(String name) {
    if (name.startsWith("org.redisson.")) {
      return "redisson".equals(environment.getProperty("test.client"));
    }
    return !SpringBootVersion.getVersion().startsWith("3.")
        || !name.matches("org.springframework.boot.(data|health)\\..*");
  }
}
