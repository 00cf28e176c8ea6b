package io.vigil.it.consistency;

import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import io.vigil.sim.history.History;
import io.vigil.sim.history.Request;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/**
 * The paced workload of a {@link Soak}, whose data do not grow. Residents keep their connection to
 * the proxy, and visitors come and go everywhere. An IOException makes a visitor reconnect; any
 * other exception fails the run.
 */
final class SoakClients implements AutoCloseable {
  private static final int MAX_GAP_MS = 500;
  private static final int MAX_VISIT_REQUESTS = 40;
  private static final int TTL_MS = 15_000;
  private static final int TTL_MARGIN_MS = 3_000;
  private static final int REMEMBERED_KEYS = 120;

  /** The window that gets new requests, for registers, counters, lists and locks. */
  volatile History history;

  /**
   * Only then may a resident be refused or closed: its old password does not open a shard that is
   * new to it.
   */
  volatile boolean resharding;

  /** Its write lock keeps the history's keys unchanged. */
  final ReadWriteLock requests = new ReentrantReadWriteLock(true);

  private final SoakDeployment deployment;
  private final Consumer<String> report;
  private final List<Worker> workers = new ArrayList<>();
  private final Random random = new Random();
  private final Deliveries jobs = new Deliveries();
  private final Deliveries messages = new Deliveries();
  private final List<Cached> cached = new ArrayList<>();
  private String lastJobId = "0";
  private RedisConnection subscription;
  private volatile boolean stopped;

  private interface Step {
    void run(RedisConnection connection) throws IOException;
  }

  SoakClients(SoakDeployment deployment, History history, Consumer<String> report) {
    this.deployment = deployment;
    this.history = history;
    this.report = report;
    workers.add(new Worker("producer", true, this::produce));
    workers.add(new Worker("consumer", true, this::consume));
    workers.add(new Worker("publisher", true, this::publish));
    workers.add(new Worker("subscriber", true, this::listen));
    workers.add(new Worker("cache", true, this::useCache));
    for (int i = 0; i < 5; i++) {
      workers.add(new Worker("client" + i, i < 2, this::request));
    }
    workers.forEach(worker -> worker.thread.start());
  }

  private final class Worker {
    final Thread thread;
    final boolean resident;
    final Step step;
    final AtomicLong steps = new AtomicLong();
    volatile RedisConnection current;
    volatile String lastError = "none";
    volatile RuntimeException failure;

    Worker(String name, boolean resident, Step step) {
      this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
      this.resident = resident;
      this.step = step;
    }

    void run() {
      while (!stopped && failure == null) {
        long before = steps.get();
        String password = deployment.password();
        try (RedisConnection connection =
            deployment.connect(resident ? deployment.proxy : anyEntry())) {
          current = connection;
          serve(connection);
        } catch (IOException e) {
          lastError = e.toString();
          if (resident && !stopped && steps.get() > before) {
            boolean closed = e instanceof EOFException || e instanceof SocketException;
            boolean refused = lastError.contains("its password is no longer valid");
            if ((closed || refused) && resharding && !password.equals(deployment.password())) {
              report.accept("note: " + thread.getName() + " reconnects to the proxy after " + e);
            } else {
              failure = new IllegalStateException("the proxy did not hide a fault: " + e, e);
            }
          }
          pace();
        } catch (RuntimeException e) {
          failure = e;
        }
      }
    }

    void serve(RedisConnection connection) throws IOException {
      long left = resident ? Long.MAX_VALUE : random.nextInt(MAX_VISIT_REQUESTS);
      while (!stopped && left-- > 0) {
        step.run(connection);
        steps.incrementAndGet();
      }
      // Leaves something for the servers to clean up.
      String name = UUID.randomUUID().toString();
      String last = pick(List.of("SUBSCRIBE %s", "BLPOP %s 0", "WATCH %s", "MULTI", "QUIT"));
      connection.send(RedisConnection.words(last.formatted(name).split(" ")));
      pace();
    }

    void rethrow() {
      if (failure != null) {
        throw new IllegalStateException(thread.getName() + ": " + failure.getMessage(), failure);
      }
    }
  }

  private Member anyEntry() {
    return random.nextInt(3) == 0 ? deployment.proxy : pick(pick(List.copyOf(deployment.shards)));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void pace() {
    Clients.pause(random.nextInt(MAX_GAP_MS));
  }

  private void request(RedisConnection connection) throws IOException {
    // Clients start at the same ticks, or so few requests would hardly ever overlap.
    Clients.pause(MAX_GAP_MS / 2 - System.currentTimeMillis() % (MAX_GAP_MS / 2));
    requests.readLock().lock();
    try {
      History window = history;
      String client = Thread.currentThread().getName();
      execute(connection, window, window.invoke(client, random.nextBoolean()));
    } finally {
      requests.readLock().unlock();
    }
  }

  static void execute(RedisConnection connection, History window, Request request)
      throws IOException {
    List<String[]> commands = request.commands();
    connection.sendAll(commands.stream().map(RedisConnection::words).toList());
    List<String> replies = new ArrayList<>();
    while (replies.size() < commands.size()) {
      replies.add(text(connection.read()));
    }
    if (!window.complete(request, replies)) {
      throw new IOException(replies.toString());
    }
  }

  private void produce(RedisConnection connection) throws IOException {
    long number = jobs.send();
    call(connection, "XADD", "jobs", "*", "number", Long.toString(number));
    jobs.acknowledged(number);
    pace();
  }

  private void consume(RedisConnection connection) throws IOException {
    Reply streams = call(connection, "XREAD", "BLOCK", "0", "STREAMS", "jobs", lastJobId);
    for (Reply job : last(last(streams)).elements()) {
      lastJobId = job.elements().getFirst().utf8();
      jobs.received(Long.parseLong(last(last(job)).utf8()));
    }
    call(connection, "XTRIM", "jobs", "MINID", lastJobId);
    pace();
  }

  private void publish(RedisConnection connection) throws IOException {
    long number = messages.send();
    call(connection, "PUBLISH", "news", Long.toString(number));
    messages.acknowledged(number);
    pace();
  }

  private void listen(RedisConnection connection) throws IOException {
    if (connection != subscription) {
      call(connection, "SUBSCRIBE", "news");
      messages.subscribed();
      subscription = connection;
    }
    try {
      messages.received(Long.parseLong(last(accepted(connection.read())).utf8()));
    } catch (SocketTimeoutException e) {
      // Subscribing again would excuse the loss.
      throw new IllegalStateException("the connection is open, but messages have stopped", e);
    }
  }

  /** A key whose TTL began between two times. */
  record Cached(String key, long sentMs, long answeredMs) {
    /** Large and incompressible, so that buffers fill within the warm-up and leaks show. */
    String value() {
      byte[] bytes = new byte[2_000];
      new Random(key.hashCode()).nextBytes(bytes);
      return Base64.getEncoder().encodeToString(bytes);
    }

    /** Judges a GET that ran between two times; {@code found} is null for a miss. */
    void check(String found, long fromMs, long toMs) {
      boolean mayBeGone = toMs > sentMs + TTL_MS - TTL_MARGIN_MS;
      boolean mayRemain = fromMs < answeredMs + TTL_MS + TTL_MARGIN_MS;
      if (found == null ? !mayBeGone : !mayRemain || !found.equals(value())) {
        throw new IllegalStateException(
            "%s is %.40s after %d of its %d ms".formatted(key, found, fromMs - sentMs, TTL_MS));
      }
    }
  }

  /** Keys are never reused, so only their expiry bounds the cache. */
  private void useCache(RedisConnection connection) throws IOException {
    Cached next = new Cached("cache:" + UUID.randomUUID(), System.currentTimeMillis(), 0);
    call(connection, "SET", next.key(), next.value(), "PX", Integer.toString(TTL_MS));
    long nowMs = System.currentTimeMillis();
    cached.add(new Cached(next.key(), next.sentMs(), nowMs));
    if (cached.size() > REMEMBERED_KEYS) {
      cached.removeFirst();
    }
    Cached earlier = pick(cached);
    earlier.check(call(connection, "GET", earlier.key()).utf8(), nowMs, System.currentTimeMillis());
    pace();
  }

  static Reply call(RedisConnection connection, String... command) throws IOException {
    return accepted(connection.call(command));
  }

  private static Reply accepted(Reply reply) throws IOException {
    if (!(reply instanceof Reply.Failure)) {
      return reply;
    }
    if (History.isRefusal(text(reply)) || History.isInDoubt(text(reply))) {
      throw new IOException(text(reply));
    }
    throw new IllegalStateException("unexpected reply " + text(reply));
  }

  private static Reply last(Reply array) {
    return array.elements().getLast();
  }

  /** In the history's notation. */
  static String text(Reply reply) {
    return switch (reply) {
      case Reply.Nil _ -> "nil";
      case Reply.Failure failure -> "-" + failure.text();
      case Reply.Array array ->
          array.elements().stream().map(SoakClients::text).toList().toString();
      default -> reply.utf8();
    };
  }

  /** Waits until the clients have made progress. Visitors cannot while their node is frozen. */
  void awaitProgress(boolean visitorsToo) throws IOException {
    Map<Worker, Long> wanted = new LinkedHashMap<>();
    workers.stream()
        .filter(each -> each.resident || visitorsToo)
        .forEach(each -> wanted.put(each, each.steps.get() + 3));
    Poll.patiently(
        "the clients",
        () -> {
          workers.forEach(Worker::rethrow);
          for (Worker worker : wanted.keySet()) {
            if (worker.steps.get() < wanted.get(worker)) {
              throw new IOException(
                  worker.thread.getName() + " is stuck; its last error: " + worker.lastError);
            }
          }
          return true;
        });
  }

  @Override
  public void close() throws IOException {
    stopped = true;
    Poll.patiently(
        "the clients to end",
        () -> {
          for (Worker worker : workers) {
            if (worker.current != null) {
              worker.current.close();
            }
          }
          return workers.stream().anyMatch(worker -> worker.thread.isAlive()) ? null : true;
        });
    workers.forEach(Worker::rethrow);
  }
}
