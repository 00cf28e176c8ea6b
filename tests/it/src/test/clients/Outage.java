import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.springframework.boot.SpringApplication;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.stream.StreamMessageListenerContainer;
import org.springframework.data.redis.stream.StreamMessageListenerContainer.StreamReadRequest;

/**
 * The Spring Boot applications of OutageMatrixIT, with default settings. Runs on the class path of
 * the starter's tests. Usage: Outage.java PATH=PORTS...
 */
public record Outage(String name, StringRedisTemplate redis) {
  /** Redisson never resends a plain RPUSH, but most of its objects use scripts. */
  private static final RedisScript<Long> PUSH =
      RedisScript.of("return redis.call('rpush', KEYS[1], ARGV[1])", Long.class);

  public static void main(String[] arguments) throws Exception {
    List<Outage> applications = new ArrayList<>();
    for (String argument : arguments) {
      String[] path = argument.split("=");
      for (String library : List.of("lettuce", "jedis", "redisson")) {
        List<String> options = new ArrayList<>(address(path[0], path[1]));
        options.add(
            (library.equals("redisson") ? "--test.client=" : "--spring.data.redis.client-type=")
                + library);
        // As in an application that has only Lettuce, and so no pool library.
        options.add("--spring.data.redis.lettuce.pool.enabled=false");
        var context =
            SpringApplication.run(
                Class.forName("io.vigil.spring.Application"), options.toArray(String[]::new));
        applications.add(
            new Outage(library + "/" + path[0], context.getBean(StringRedisTemplate.class)));
      }
    }
    applications.forEach(Outage::start);
    System.in.read();
    Runtime.getRuntime().halt(0);
  }

  private static List<String> address(String path, String ports) {
    String nodes = ports.replaceAll("\\d+", "127.0.0.1:$0");
    if (path.equals("starter")) {
      return List.of("--vigil.nodes=" + nodes);
    }
    return ports.contains(",")
        ? List.of(
            "--spring.data.redis.sentinel.master=orders",
            "--spring.data.redis.sentinel.nodes=" + nodes)
        : List.of("--spring.data.redis.host=127.0.0.1", "--spring.data.redis.port=" + ports);
  }

  private void start() {
    AtomicLong number = new AtomicLong();
    repeat(
        "write",
        () -> {
          redis.execute(PUSH, List.of(name + "/writes"), "" + number.incrementAndGet());
          report("write", number);
          LockSupport.parkNanos(100_000_000);
        });
    repeat("job", () -> report("job", redis.opsForList().leftPop(name + "/jobs", Duration.ZERO)));

    var messages = new RedisMessageListenerContainer();
    messages.setConnectionFactory(redis.getConnectionFactory());
    messages.addMessageListener(
        (message, _) -> report("message", message), new ChannelTopic("messages"));
    messages.afterPropertiesSet();
    messages.start();

    // By default an error would end the listener, which has to live for the next fault.
    var entries = StreamMessageListenerContainer.create(redis.getConnectionFactory());
    entries.register(
        StreamReadRequest.builder(StreamOffset.create("entries", ReadOffset.from("0")))
            .errorHandler(error -> failed("entry", error))
            .cancelOnError(_ -> false)
            .build(),
        entry -> report("entry", entry.getValue().get("n")));
    entries.start();
  }

  private void repeat(String kind, Runnable step) {
    Thread.ofPlatform()
        .start(
            () -> {
              while (true) {
                try {
                  step.run();
                } catch (RuntimeException e) {
                  failed(kind, e);
                }
              }
            });
  }

  private void failed(String kind, Throwable error) {
    report(kind + "-error", NestedExceptionUtils.getMostSpecificCause(error));
    LockSupport.parkNanos(500_000_000);
  }

  private void report(String kind, Object value) {
    System.out.println(name + " " + kind + " " + value);
  }
}
