package io.vigil.it;

import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.PatternTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;
import org.springframework.session.events.SessionExpiredEvent;

/** Numbered sessions that last a second, in Spring Session's indexed repository. */
final class SpringSessions implements AutoCloseable {
  private final LettuceConnectionFactory connections;
  private final RedisIndexedSessionRepository repository;
  private final RedisMessageListenerContainer listeners = new RedisMessageListenerContainer();
  private long created;

  /** Wires what {@code @EnableRedisIndexedHttpSession} would, without the servlet filter. */
  SpringSessions(RedisURI server, String namespace, LongConsumer expired) {
    connections =
        new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(server));
    connections.start();
    try (RedisConnection connection = connections.getConnection()) {
      new ConfigureNotifyKeyspaceEventsAction().configure(connection);
    }
    RedisTemplate<String, Object> template = new RedisTemplate<>();
    template.setKeySerializer(RedisSerializer.string());
    template.setHashKeySerializer(RedisSerializer.string());
    template.setConnectionFactory(connections);
    template.afterPropertiesSet();
    repository = new RedisIndexedSessionRepository(template);
    repository.setRedisKeyNamespace(namespace);
    repository.setDefaultMaxInactiveInterval(Duration.ofSeconds(1));
    repository.setApplicationEventPublisher(
        event -> {
          if (event instanceof SessionExpiredEvent expiry) {
            expired.accept(expiry.getSession().<Long>getRequiredAttribute("number"));
          }
        });
    repository.afterPropertiesSet();
    listeners.setConnectionFactory(connections);
    listeners.addMessageListener(
        repository,
        List.of(
            new ChannelTopic(repository.getSessionDeletedChannel()),
            new ChannelTopic(repository.getSessionExpiredChannel()),
            new PatternTopic(repository.getSessionCreatedChannelPrefix() + "*")));
    listeners.afterPropertiesSet();
    listeners.start();
  }

  /** Returns the number of the new session. */
  long create() {
    var session = repository.createSession();
    session.setAttribute("number", ++created);
    repository.save(session);
    return created;
  }

  @Override
  public void close() {
    listeners.stop();
    repository.destroy();
    connections.destroy();
  }
}
