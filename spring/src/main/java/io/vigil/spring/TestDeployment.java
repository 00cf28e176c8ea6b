package io.vigil.spring;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** The server or group of a context with {@link EmbeddedVigil}. */
final class TestDeployment implements AutoCloseable {
  static final String BEAN = "vigilTestDeployment";
  private static final Duration HEAL_TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern ARGUMENT = Pattern.compile("\"[^\"]*\"|'[^']*'|\\S+");

  // One of these two is null.
  final VigilServer server;
  final VigilGroup group;

  private final EmbeddedVigil options;
  private final RedisSettings redis;
  private final ApplicationContext context;
  private final Duration clientTimeout;
  private int runningTests;
  private int runningClasses;

  TestDeployment(EmbeddedVigil options, ApplicationContext context) {
    this.context = context;
    Environment environment = context.getEnvironment();
    RedisSettings.refuse(environment, "@EmbeddedVigil", ClientConfiguration.REDISSON_ROUTES);
    this.options = options;
    this.redis = RedisSettings.of(environment);
    this.clientTimeout =
        VigilProperties.bind(environment, "vigil.client-timeout", Duration.class, Duration.ZERO);
    if (options.group()) {
      VigilGroup.Builder builder = VigilGroup.builder().selfManaged();
      builder.set("vigil-group-outage-errors", "yes");
      if (!clientTimeout.isZero()) {
        builder.set("vigil-group-client-timeout", Long.toString(clientTimeout.toMillis()));
      }
      configure(builder::set, builder::password);
      group = builder.start();
      server = null;
    } else {
      // What vigil-group implies: the replies of Redis 8, and writes that survive a kill.
      VigilServer.Builder builder =
          VigilServer.builder().set("appendonly", "yes").set("appendfsync", "always");
      configure(builder::set, builder::password);
      server = builder.start();
      group = null;
    }
  }

  private void configure(BiConsumer<String, String[]> set, Consumer<String> password) {
    boolean definesUsers = false;
    for (String directive : options.directives()) {
      String[] words =
          ARGUMENT
              .matcher(directive)
              .results()
              .map(word -> word.group().replaceAll("^([\"'])(.*)\\1$", "$2"))
              .toArray(String[]::new);
      if (words.length < 2) {
        throw new IllegalArgumentException(
            "@EmbeddedVigil: '" + directive + "' needs a directive's name, a space and a value");
      }
      definesUsers |= words[0].matches("(?i)user|aclfile|requirepass|include");
      if (words[0].equalsIgnoreCase("requirepass") && words.length == 2) {
        password.accept(words[1]);
      } else {
        set.accept(words[0], Arrays.copyOfRange(words, 1, words.length));
      }
    }
    if (definesUsers || !StringUtils.hasLength(redis.password())) {
      return;
    }
    password.accept(redis.password());
    if (StringUtils.hasLength(redis.username()) && !redis.username().equals("default")) {
      set.accept(
          "user",
          new String[] {redis.username(), "on", ">" + redis.password(), "~*", "&*", "+@all"});
    }
  }

  Endpoint endpoint() {
    return group == null
        ? Endpoint.of(server, redis)
        : Endpoint.of(group.proxy(), redis, clientTimeout.isZero() ? null : clientTimeout);
  }

  synchronized void beforeClass() {
    runningClasses++;
  }

  /** A clock that stayed ahead would expire the next class's sessions as they are written. */
  synchronized void afterClass() {
    if (--runningClasses == 0) {
      (group == null ? server : group.servers().get(0)).resetClock();
    }
  }

  synchronized void beforeTest() {
    if (runningTests == 0 && options.clear()) {
      if (group == null) {
        server.clear();
      } else {
        group.clear();
      }
    }
    runningTests++;
  }

  synchronized void afterTest() {
    if (--runningTests > 0) {
      return;
    }
    if (group != null) {
      group.heal(HEAL_TIMEOUT);
    } else if (server.isRunning()) {
      server.resume();
    } else {
      server.restart();
      renewJedisPools();
    }
  }

  /** Unlike the other clients, Jedis would give a dead connection to the next test. */
  private void renewJedisPools() {
    for (Lifecycle bean : context.getBeansOfType(Lifecycle.class, false, false).values()) {
      // By name, because Jedis may not be on the class path.
      if (bean.getClass().getName().endsWith(".JedisConnectionFactory") && bean.isRunning()) {
        bean.stop();
        bean.start();
      }
    }
  }

  @Override
  public void close() {
    if (group == null) {
      server.close();
    } else {
      group.close();
    }
  }
}
