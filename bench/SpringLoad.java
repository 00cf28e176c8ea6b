package bench;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.data.redis.core.StringRedisTemplate;

/** The application of spring.py. Each line of its input is a {@link Load} for 32 threads. */
@SpringBootApplication
public class SpringLoad {
  private static final int THREADS = 32;
  private static final String VALUE = "v".repeat(100);

  /** A {@code rate} of 0 means as fast as possible. */
  record Load(String prefix, int keys, int commandsPerWrite, int rate, int seconds) {
    String key(int number) {
      return prefix + Long.toString(1_000_000_000_000L + number).substring(1);
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (var context = SpringApplication.run(SpringLoad.class, arguments)) {
      var redis = context.getBean(StringRedisTemplate.class);
      for (var in = new Scanner(System.in, StandardCharsets.UTF_8); in.hasNext(); ) {
        Load load = new Load(in.next(), in.nextInt(), in.nextInt(), in.nextInt(), in.nextInt());
        System.out.println("RESULT " + run(redis, load));
      }
    }
  }

  /** Returns GET's median in microseconds at a given rate, and otherwise the GETs per second. */
  private static long run(StringRedisTemplate redis, Load load) throws Exception {
    long end = System.nanoTime() + load.seconds * 1_000_000_000L;
    List<Long> micros = Collections.synchronizedList(new ArrayList<>());
    LongAdder reads = new LongAdder();
    Callable<Void> work =
        () -> {
          var random = ThreadLocalRandom.current();
          for (long due = System.nanoTime(); System.nanoTime() < end; ) {
            if (load.rate > 0) {
              due += (long) (random.nextExponential() * THREADS * 1e9 / load.rate);
              LockSupport.parkNanos(due - System.nanoTime());
            }
            String key = load.key(random.nextInt(load.keys));
            long began = System.nanoTime();
            if (random.nextInt(load.commandsPerWrite) == 0) {
              redis.opsForValue().set(key, VALUE, Duration.ofHours(1));
            } else if (redis.opsForValue().get(key) != null) {
              reads.increment();
              if (load.rate > 0) {
                micros.add((System.nanoTime() - began) / 1000);
              }
            }
          }
          return null;
        };
    try (var pool = Executors.newCachedThreadPool()) {
      for (var each : pool.invokeAll(Collections.nCopies(THREADS, work))) {
        each.get();
      }
    }
    Collections.sort(micros);
    return load.rate > 0 ? micros.get(micros.size() / 2) : reads.sum() / load.seconds;
  }
}
