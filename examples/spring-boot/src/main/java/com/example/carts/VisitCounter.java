package com.example.carts;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.stereotype.Component;

/** With --count, increments a key at full speed until Enter is pressed. It never retries. */
@Component
class VisitCounter implements ApplicationRunner {
  private static final String KEY = "carts:visits";
  private static final int THREADS = 8;

  private final StringRedisTemplate redis;
  private volatile boolean stopped;

  VisitCounter(StringRedisTemplate redis) {
    this.redis = redis;
  }

  @Override
  public void run(ApplicationArguments arguments) throws Exception {
    if (!arguments.containsOption("count")) {
      return;
    }
    redis.opsForValue().set(KEY, "0");
    String client = redis.getConnectionFactory().getClass().getSimpleName();
    System.out.println("Counting with " + client + ". Kill nodes, then press Enter.");
    List<Future<Long>> counts = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      while (counts.size() < THREADS) {
        counts.add(threads.submit(this::count));
      }
      System.in.read();
    } finally {
      stopped = true;
      threads.shutdown();
    }
    long sent = 0;
    for (Future<Long> count : counts) {
      sent += count.get(); // Any exception of a command ends the application here.
    }
    System.out.println("Sent " + sent + ", stored " + redis.opsForValue().get(KEY));
  }

  private long count() {
    long sent = 0;
    while (!stopped) {
      redis.opsForValue().increment(KEY);
      sent++;
    }
    return sent;
  }
}
