package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.FaultStep.Moment;
import io.vigil.sim.history.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Applications that connect to any node or proxy of a self-managed group and stay connected through
 * failovers ({@link SteadyClient}). Besides the workers, one client resends, one publishes, one
 * subscribes and one blocks for the whole run.
 *
 * <p>Each answered command must be applied once and no refused one at all, and a subscriber must
 * get each message once. A client of a surviving node may wait at most 200 ms longer than the
 * failover, and be closed only as docs/clients/outages.md allows. No memory may remain for clients
 * that have left.
 */
final class SteadyWorkload {
  static final String WRONG_REPLY = "Not applied exactly once, in order and with its true reply";
  static final String NOTICED = "A client has noticed a failover";

  static final String TAKEN = "A client that its node had closed has taken an element";

  private static final int WORKERS = 4;
  private static final int MAX_PENDING = 6;
  private static final long IDLE_GAP_MS = 150;
  private static final int MAX_STALL_MS = 100;
  private static final String CHANNEL = "news";
  private static final String WAKE = "wake";

  final Scenario scenario;
  final Rng rng;
  final History history;
  final RelayTotals totals;

  private final SelfManagedGroup group;
  private final BooleanSupplier readsOnly;
  private final Pace pace;
  private final Rng stalls;
  private final SteadyClient[] workers = new SteadyClient[WORKERS];
  private final List<SteadyClient> all = new ArrayList<>();
  private final Set<SimProcess> shuttingDown = new LinkedHashSet<>();
  private final Set<SimProcess> outOfTime = new LinkedHashSet<>();
  private final Map<SimProcess, Long> servedMs = new LinkedHashMap<>();
  private final Set<SimProcess> deposed = new LinkedHashSet<>();
  private final Set<SimMachine> loaded = new LinkedHashSet<>();
  private boolean truncated;
  private final MessageCheck messages = new MessageCheck();

  /** The queues of waiters that their nodes have closed, before and after a push. */
  private final ArrayDeque<String> abandoned = new ArrayDeque<>();

  private final List<String> filled = new ArrayList<>();
  private SteadyClient publisher;
  private SteadyClient subscriber;
  private SteadyClient waiter;
  private ResendingClient resender;
  private long elections;
  private long lastLoadMs = Long.MIN_VALUE;

  SteadyWorkload(
      SelfManagedGroup group, History history, BooleanSupplier readsOnly, RelayTotals totals) {
    this.totals = totals;
    this.group = group;
    this.history = history;
    this.readsOnly = readsOnly;
    scenario = group.scenario;
    rng = scenario.rng("steady workload");
    stalls = scenario.rng("slow readers");
    pace = new Pace(scenario.scheduler, rng, IDLE_GAP_MS, this::step);
    scenario.onLog(this::logged);
  }

  /** Starts the clients, or speeds them up for a moment. */
  void burst() {
    pace.burst();
  }

  /** True if what this process leaves unanswered in its shutdown must not have been applied. */
  boolean drainsCompletely(SimMachine machine, SimProcess process) {
    return (process.isAlive() || Objects.equals(process.exitStatus(), 0))
        && !group.hurried.contains(machine)
        && !outOfTime.contains(process);
  }

  boolean isShuttingDown(SimProcess process) {
    return shuttingDown.contains(process);
  }

  /** A request that was sent to this endpoint at that time has been served. */
  void served(SimProcess endpoint, long sentMs) {
    servedMs.merge(endpoint, sentMs, Math::max);
  }

  /** The endpoint has had a primary at some time since then. */
  long servedMs(SimProcess endpoint) {
    return servedMs.getOrDefault(endpoint, 0L);
  }

  long elections() {
    return elections;
  }

  /** True if the endpoint has been deposed, and some node has started from a torn AOF. */
  boolean mayHaveTornSuccessor(SimProcess endpoint) {
    return deposed.contains(endpoint)
        && (truncated || loaded.stream().anyMatch(machine -> machine.disk().tornBytes() > 0));
  }

  /** True if {@code timeout} may close a client that has received nothing for so long. */
  boolean mayBeIdle(SteadyClient client, long silentMs) {
    int seconds = group.settings.timeoutSeconds();
    return seconds > 0
        && silentMs > 1_000L * seconds
        && (client != subscriber || client.pending() > 0);
  }

  /** The time limit on the fastest clock. */
  long shortestTimeLimitMs() {
    return group.timeLimitMs * 100 / (101 + scenario.clockErrorPercent);
  }

  /** True for the subscriber if any node has started or had a full sync since that time. */
  boolean mayLackMessages(SteadyClient client, long sinceMs) {
    return client == subscriber && lastLoadMs >= sinceMs;
  }

  private void logged(SimMachine machine, String line) {
    if (line.startsWith("DB loaded") || line.endsWith("sync: Finished with success")) {
      lastLoadMs = scenario.nowMs();
    }
    if (line.startsWith("User requested shutdown")) {
      shuttingDown.add(machine.process());
    } else if (line.endsWith("the drain has timed out")) {
      outOfTime.add(machine.process());
    } else if (line.startsWith("This node no longer leads")) {
      deposed.add(machine.process());
    } else if (line.contains("Truncating the AOF")) {
      truncated = true;
    } else if (line.startsWith("DB loaded from append only file")) {
      loaded.add(machine);
    } else if (Moment.of(line) == Moment.ELECTION) {
      elections++;
      if (pace.isRunning()) {
        burst();
      }
    }
  }

  private void step() {
    connectListeners();
    publish();
    resend();
    int index = rng.nextInt(WORKERS);
    if (!isOpen(workers[index])) {
      workers[index] = connect();
      for (int left = rng.nextInt(4); left > 0 && workers[index] != null; left--) {
        workers[index].send(workers[index].keys.drawSetting());
      }
    }
    SteadyClient worker = workers[index];
    if (worker != null && stalls.nextInt(40) == 0) {
      worker.stall(stalls.nextInt(MAX_STALL_MS));
    }
    int batch = rng.nextInt(2) == 0 ? 1 : 1 + rng.nextInt(4);
    for (; batch > 0 && worker != null && worker.pending() < MAX_PENDING; batch--) {
      sendAny(worker);
    }
  }

  private void resend() {
    if (resender == null) {
      resender = new ResendingClient(scenario, this::anyEndpoint);
    }
    if (resender.pending() < MAX_PENDING && !readsOnly.getAsBoolean() && rng.nextInt(3) == 0) {
      resender.increment();
    }
  }

  private SimMachine anyEndpoint() {
    return group.endpoints().get(rng.nextInt(group.endpoints().size()));
  }

  private void sendAny(SteadyClient worker) {
    boolean write = !readsOnly.getAsBoolean() && rng.nextInt(3) != 0;
    int kind = rng.nextInt(10);
    if (kind == 0) {
      worker.send(worker.keys.drawSetting());
    } else if (kind < 5 && worker.keys.database() == 0) {
      worker.sendShared(write);
    } else {
      worker.send(write ? worker.keys.drawWrite() : worker.keys.drawRead());
    }
  }

  private void publish() {
    publisher = isOpen(publisher) ? publisher : connect();
    if (publisher == null || publisher.pending() >= MAX_PENDING || readsOnly.getAsBoolean()) {
      return;
    }
    String queue = abandoned.poll();
    if (queue != null) {
      publisher.send(publisher.keys.push(queue, WAKE), () -> filled.add(queue));
    } else if (rng.nextInt(2) == 0) {
      long number = messages.next();
      publisher.send(publisher.keys.publish(CHANNEL, number), () -> messages.answered(number));
    }
  }

  private void connectListeners() {
    if (!isOpen(subscriber)) {
      messages.replaceSubscriber();
      subscriber = connect();
      if (subscriber != null) {
        subscriber.onMessage(messages::received);
        subscriber.send(subscriber.keys.subscribe(CHANNEL), messages::subscribed);
      }
    }
    if (isOpen(waiter) && waiter.pending() == 0) {
      waiter.close(); // A proxy has kept it after an error.
    }
    if (!isOpen(waiter)) {
      if (waiter != null && waiter.hasTimedOut()) {
        abandoned.add(waiter.keys.queue());
      }
      waiter = connect();
      if (waiter != null) {
        waiter.send(waiter.keys.await(WAKE));
      }
    }
  }

  private static boolean isOpen(SteadyClient client) {
    return client != null && client.isOpen();
  }

  /** Null if the chosen endpoint is down, which a load balancer would know. */
  private SteadyClient connect() {
    SimMachine endpoint = anyEndpoint();
    if (!endpoint.isAlive() || isShuttingDown(endpoint.process())) {
      return null;
    }
    all.add(new SteadyClient(this, "app" + all.size(), endpoint));
    return all.getLast();
  }

  /** The workers of these endpoints must get the replies to all that they have sent so far. */
  void awaitReplies(Predicate<SimMachine> endpoints, long timeoutMs) {
    long nowMs = scenario.nowMs();
    scenario.awaitNoProblem(
        timeoutMs,
        () -> {
          for (SteadyClient worker : workers) {
            if (worker != null
                && endpoints.test(worker.endpoint)
                && worker.awaitsReplyFrom(nowMs)) {
              return worker.describe() + group.describe();
            }
          }
          return null;
        });
  }

  /** In a healthy group: stops the clients, checks their last replies and counters, and closes. */
  void finish(long timeoutMs) {
    pace.stop();
    awaitReplies(_ -> true, timeoutMs);
    try (SimClient client = group.primary(group.activeShard()).connect()) {
      if (resender != null) {
        resender.finish(client, timeoutMs);
      }
      wakeListeners(client, timeoutMs);
      for (String queue : filled) {
        Violation.check(client.call("LLEN", queue).equals("1"), TAKEN + " of " + queue);
      }
      for (int database = 0; database < PrivateKeys.DATABASES; database++) {
        List<String> command = new ArrayList<>(List.of("MGET"));
        all.forEach(each -> command.add(each.keys.key));
        client.call("SELECT", Integer.toString(database));
        var values = client.send(command.toArray(String[]::new)).read(timeoutMs);
        Violation.check(values.elements().size() == all.size(), "The final read got " + values);
        for (int i = 0; i < all.size(); i++) {
          all.get(i).keys.checkFinal(database, SimClient.text(values.elements().get(i)));
        }
      }
    }
    all.forEach(SteadyClient::close);
  }

  private void wakeListeners(SimClient client, long timeoutMs) {
    if (isOpen(waiter) && waiter.pending() > 0) {
      client.call("RPUSH", waiter.keys.queue(), WAKE);
      scenario.awaitNoProblem(timeoutMs, () -> waiter.pending() == 0 ? null : waiter.describe());
    }
    scenario.awaitNoProblem(
        timeoutMs,
        () -> isOpen(publisher) && publisher.pending() > 0 ? publisher.describe() : null);
    long number = messages.next();
    Violation.check(
        client.call("PUBLISH", CHANNEL, Long.toString(number)).matches("\\d+"),
        "The final PUBLISH failed");
    messages.answered(number);
    scenario.awaitNoProblem(timeoutMs, () -> isOpen(subscriber) ? messages.problem() : null);
  }
}
