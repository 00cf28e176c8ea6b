package io.vigil.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs Vigil for a {@code @SpringBootTest} or {@code @DataRedisTest}, and connects Spring's Redis
 * clients to it instead of the configured servers. It lives as long as the cached context, and
 * replies as a production group does.
 *
 * <pre>{@code
 * @SpringBootTest
 * @EmbeddedVigil(group = true)
 * class CartsTest {
 *   @Autowired VigilGroup vigil;
 * }
 * }</pre>
 *
 * <p>Faults are healed after each test, once no other test of the context is running. The clock is
 * reset after each class, and keys keep their absolute expiry times.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface EmbeddedVigil {
  /**
   * Whether to run three nodes behind a proxy, as the beans {@link io.vigil.embed.VigilGroup} and
   * {@link io.vigil.embed.VigilProxy}. The default is one {@link io.vigil.embed.VigilServer}.
   */
  boolean group() default false;

  /**
   * Whether to delete all data and reset the clock before each test, unless another is running.
   * That includes the consumer groups and indexes that the application has created at its start.
   */
  boolean clear() default false;

  /**
   * Directives for each node, such as {@code "maxmemory-policy allkeys-lru"}. Quotes may enclose an
   * argument.
   */
  String[] directives() default {};
}
