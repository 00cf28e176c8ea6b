package io.vigil.spring;

import io.vigil.embed.VigilProxy;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Starts a {@link VigilProxy} for {@code vigil.nodes}, and sends Spring's Redis connections through
 * it. As elsewhere in Boot, a bean with connection details takes precedence over the property.
 */
@AutoConfiguration(
    afterName =
        "org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration",
    beforeName = {
      ClientConfiguration.BOOT_3 + "AutoConfiguration",
      ClientConfiguration.BOOT_4 + "AutoConfiguration"
    })
@Conditional(VigilAutoConfiguration.HasNodes.class)
@ConditionalOnMissingBean(
    type = {
      ClientConfiguration.BOOT_3 + "ConnectionDetails",
      ClientConfiguration.BOOT_4 + "ConnectionDetails"
    })
@EnableConfigurationProperties(VigilProperties.class)
@Import(ClientConfiguration.class)
public final class VigilAutoConfiguration {
  /** Unlike {@code ConditionalOnProperty}, this also sees a YAML list. */
  static final class HasNodes extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(
        ConditionContext context, AnnotatedTypeMetadata metadata) {
      Environment environment = context.getEnvironment();
      if (context.getRegistry().containsBeanDefinition(TestDeployment.BEAN)) {
        return ConditionOutcome.noMatch("the test has @EmbeddedVigil");
      }
      return VigilProperties.isOn(environment)
          ? ConditionOutcome.match("vigil.nodes is set")
          : ConditionOutcome.noMatch("vigil.nodes is not set, or vigil.enabled is false");
    }
  }

  VigilAutoConfiguration() {}

  @Bean
  @Lazy(false) // A wrong property fails the start under lazy initialization too.
  @ConditionalOnMissingBean
  VigilProxy vigilProxy(
      VigilProperties properties, Environment environment, ObjectProvider<SslBundles> bundles) {
    if (!VigilProperties.isOn(environment)) {
      throw new IllegalStateException(
          "Boot's AOT processing ran with vigil.nodes, so it must be set and vigil.enabled must be"
              + " true.");
    }
    RedisSettings.refuse(environment, "vigil.nodes", ClientConfiguration.REDISSON_ROUTES);
    RedisSettings.refuse(
        environment,
        "vigil.nodes",
        ClientConfiguration.ROUTES.stream().map(name -> "spring.data.redis." + name).toList());
    VigilProxy.Builder builder = properties.builder();
    RedisSettings.Ssl ssl = RedisSettings.of(environment).ssl();
    if (ssl.isOn()) {
      BundleTls tls = new BundleTls(ssl.bundle(), bundles, properties.verifyHostNames());
      builder.tls(tls);
      if (tls.hasCertificate()) {
        refuseOtherProcesses(builder);
      }
    }
    return builder.start();
  }

  private static void refuseOtherProcesses(VigilProxy.Builder builder) {
    try {
      builder.ownProcessOnly();
    } catch (UnsupportedOperationException e) {
      Log.warn(
          "Other processes on this machine can use the application's client certificate,"
              + " because "
              + e.getMessage()
              + ". Make the group require a password too.");
    }
  }

  @Bean
  Endpoint vigilEndpoint(VigilProxy proxy, VigilProperties properties, Environment environment) {
    Endpoint endpoint =
        Endpoint.of(proxy, RedisSettings.of(environment), properties.clientTimeout());
    endpoint.warnIfShort("spring.data.redis.timeout", endpoint.timeout().toMillis());
    return endpoint;
  }
}
