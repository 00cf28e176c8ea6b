package io.vigil.it.consistency;

import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The unpaced workload of a {@link SaturatingSoak}. Its entry points never end, so every error,
 * close and wrong reply is a finding. The client then starts over on a new connection.
 */
final class SaturatingClients implements AutoCloseable {
  static final String CACHE_DATABASE = "1";

  private static final int SUBSCRIBERS_PER_ENTRY = 100;
  private static final int MAX_VALUE_BYTES = 1_000_000;
  private static final int PIPELINE = 200;
  private static final int JOBS = 50;

  final AtomicLong requests = new AtomicLong();

  private final ReentrantReadWriteLock running = new ReentrantReadWriteLock(true);
  private final SoakDeployment deployment;
  private final Consumer<String> finding;
  private final List<Worker> workers = new ArrayList<>();
  private final byte[] noise = new byte[2 * MAX_VALUE_BYTES];
  private final Map<String, Long> counts = new ConcurrentHashMap<>();
  private final AtomicLong published = new AtomicLong();
  private volatile boolean stopped;

  private interface Step {
    void run(RedisConnection connection) throws IOException;
  }

  SaturatingClients(SoakDeployment deployment, List<Member> entries, Consumer<String> finding) {
    this.deployment = deployment;
    this.finding = finding;
    new Random(1).nextBytes(noise);
    for (Member entry : entries) {
      String name = entry.directory.getFileName().toString();
      add("counter", entry, () -> pausable(c -> count(c, "count:" + name)));
      add("queue", entry, () -> pausable(c -> passJobs(c, "jobs:" + name)));
      add("large values", entry, () -> pausable(c -> cache(c, 1, MAX_VALUE_BYTES)));
      for (int i = 0; i < 4; i++) {
        add("cache", entry, () -> pausable(c -> cache(c, 8, 16_000)));
      }
      for (int i = 0; i < SUBSCRIBERS_PER_ENTRY; i++) {
        add("subscriber", entry, Subscriber::new);
      }
    }
    add("publisher", deployment.proxy, () -> this::publish);
  }

  private void add(String kind, Member entry, Supplier<Step> steps) {
    Worker worker = new Worker(kind + " of " + entry.directory.getFileName(), entry, steps);
    workers.add(worker);
    Thread.ofPlatform().daemon().start(worker::run);
  }

  private final class Worker {
    final String name;
    final Member entry;
    final Supplier<Step> steps;
    final AtomicLong done = new AtomicLong();

    Worker(String name, Member entry, Supplier<Step> steps) {
      this.name = name;
      this.entry = entry;
      this.steps = steps;
    }

    void run() {
      while (!stopped) {
        try (RedisConnection connection = deployment.connect(entry)) {
          for (Step step = steps.get(); !stopped; done.incrementAndGet()) {
            step.run(connection);
          }
        } catch (IOException | RuntimeException e) {
          if (!stopped) {
            finding.accept(name + ": " + e);
          }
          Clients.pause(1_000);
        }
      }
    }
  }

  private Step pausable(Step step) {
    return connection -> {
      running.readLock().lock();
      try {
        step.run(connection);
      } finally {
        running.readLock().unlock();
      }
    };
  }

  List<Reply> pipeline(RedisConnection connection, List<List<byte[]>> commands) throws IOException {
    connection.sendAll(commands);
    List<Reply> replies = new ArrayList<>();
    while (replies.size() < commands.size()) {
      replies.add(connection.read());
      if (replies.getLast() instanceof Reply.Failure failure) {
        throw new IOException(failure.text());
      }
    }
    requests.addAndGet(commands.size());
    return replies;
  }

  private static void expect(long expected, Reply found) {
    if (!Long.toString(expected).equals(found.utf8())) {
      throw new IllegalStateException(SoakClients.text(found) + " instead of " + expected);
    }
  }

  private void count(RedisConnection connection, String key) throws IOException {
    List<Reply> replies = pipeline(connection, Collections.nCopies(PIPELINE, words("INCR", key)));
    Long known = counts.remove(key);
    long count = known == null ? Long.parseLong(replies.getFirst().utf8()) - 1 : known;
    for (Reply reply : replies) {
      expect(++count, reply);
    }
    counts.put(key, count);
  }

  private void passJobs(RedisConnection connection, String key) throws IOException {
    List<List<byte[]>> pushes = new ArrayList<>(List.of(words("DEL", key)));
    for (int i = 0; i < JOBS; i++) {
      pushes.add(words("RPUSH", key, Integer.toString(i)));
    }
    List<Reply> lengths = pipeline(connection, pushes);
    expect(0, lengths.getFirst());
    expect(JOBS, lengths.getLast());
    List<Reply> jobs = pipeline(connection, Collections.nCopies(JOBS, words("BLPOP", key, "0")));
    for (int i = 0; i < JOBS; i++) {
      expect(i, jobs.get(i).elements().getLast());
    }
  }

  /** Writes new keys and reads them back. Any of them may have been evicted, but not changed. */
  private void cache(RedisConnection connection, int keys, int maxBytes) throws IOException {
    Random random = ThreadLocalRandom.current();
    List<List<byte[]>> commands = new ArrayList<>(List.of(words("SELECT", CACHE_DATABASE)));
    for (int i = 0; i < keys; i++) {
      String key = "cache:" + random.nextLong();
      int from = random.nextInt(MAX_VALUE_BYTES);
      List<byte[]> set = new ArrayList<>(words("SET", key, "EX", "3600"));
      set.add(2, Arrays.copyOfRange(noise, from, from + random.nextInt(maxBytes + 1)));
      commands.add(set);
      commands.add(words("GET", key));
    }
    List<Reply> replies = pipeline(connection, commands);
    for (int i = 2; i < replies.size(); i += 2) {
      if (!(replies.get(i) instanceof Reply.Nil)
          && !Arrays.equals(replies.get(i).bytes(), commands.get(i - 1).get(2))) {
        throw new IllegalStateException("a value has changed");
      }
    }
  }

  /** It goes on slowly while the others rest, or the subscribers' reads would time out. */
  private void publish(RedisConnection connection) throws IOException {
    pipeline(
        connection, List.of(words("PUBLISH", "news", Long.toString(published.incrementAndGet()))));
    Clients.pause(running.isWriteLocked() ? 3_000 : 50);
  }

  private static final class Subscriber implements Step {
    private long last;

    @Override
    public void run(RedisConnection connection) throws IOException {
      if (last == 0) {
        SoakClients.call(connection, "SUBSCRIBE", "news");
        last = Long.parseLong(connection.read().elements().getLast().utf8());
      }
      expect(++last, connection.read().elements().getLast());
    }
  }

  /** Runs {@code task} while no client reads or writes keys. */
  <T> T atRest(Poll.Attempt<T> task) throws IOException {
    running.writeLock().lock();
    try {
      return task.get();
    } finally {
      running.writeLock().unlock();
    }
  }

  /** Waits until every client has completed a step that began after this call. */
  void awaitProgress() throws IOException {
    long[] before = workers.stream().mapToLong(worker -> worker.done.get()).toArray();
    for (int i = 0; i < before.length; i++) {
      Worker worker = workers.get(i);
      long wanted = before[i] + 2;
      Poll.patiently("the " + worker.name, () -> worker.done.get() >= wanted ? worker : null);
    }
  }

  @Override
  public void close() {
    stopped = true;
  }
}
