package io.vigil.it.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** Waits until the clients work again, and counts the harm since the previous count. */
final class Census {
  private static final List<String> DELIVERIES = List.of("job", "message", "entry");

  /** After 70 s without replies, TCP and the libraries' backoffs take up to 35 s more. */
  private static final Duration STALLED_AFTER = Duration.ofSeconds(60);

  /** One loop of a client, such as its writer or its subscriber. */
  private record Task(Client client, String kind) {}

  private final Clients clients;
  private final Reports reports;
  private final List<Feed> feeds;

  /** Tasks that have stalled and cannot be restarted, for which no later count waits. */
  private final Set<Task> abandoned = new HashSet<>();

  private final Map<Task, List<String>> counted = new HashMap<>();
  private final List<Harm> harms = new ArrayList<>();

  Census(Clients clients, List<Feed> feeds) {
    this.clients = clients;
    this.reports = clients.reports;
    this.feeds = feeds;
  }

  /** Waits until every task works, and discounts what subscribers missed before they started. */
  void awaitStart() throws IOException {
    Set<Task> idle = new HashSet<>(due().keySet());
    Await.until(
        () -> "the start of " + idle,
        Await.PATIENCE,
        () -> {
          idle.removeIf(task -> latest(task) > 0);
          return idle.isEmpty();
        });
    assertThat(take()).noneMatch(harm -> harm.kind().endsWith("-stalled"));
  }

  List<Harm> take() throws IOException {
    harms.clear();
    awaitProgress();
    Map<Task, List<String>> due = due();
    awaitProgress();
    awaitStalledJobs(due);
    due.forEach((task, sent) -> count(task, sent, reports.of(task.client, task.kind)));
    for (Feed feed : feeds) {
      for (Client client : feed.clients) {
        count(new Task(client, "write"), reports.of(client, "write"), feed.storedWrites(client));
      }
    }
    for (Client client : Client.of(Client.QUEUES)) {
      addNew(client, "write-error", reports.of(client, "write-error"));
      addNew(client, "job-dropped", reports.of(client, "job-dropped"));
    }
    return List.copyOf(harms);
  }

  /** The numbers that each receiving task has been sent so far. */
  private Map<Task, List<String>> due() {
    Map<Task, List<String>> due = new LinkedHashMap<>();
    for (Feed feed : feeds) {
      List<String> fed = LongStream.rangeClosed(1, feed.fed()).mapToObj(Long::toString).toList();
      for (Client client : feed.clients) {
        DELIVERIES.forEach(kind -> due.put(new Task(client, kind), fed));
      }
    }
    for (Client client : Client.of(Client.QUEUES)) {
      due.put(new Task(client, "job"), reports.of(client, "write"));
    }
    return due;
  }

  /** Waits until each task reports a new number. Workers are restarted as a supervisor would. */
  private void awaitProgress() throws IOException {
    Map<Task, Long> stuck = new HashMap<>();
    due()
        .forEach(
            (task, sent) -> {
              stuck.put(task, sent.isEmpty() ? 0 : Long.parseLong(sent.getLast()));
              stuck.put(new Task(task.client, "write"), reports.latest(task.client, "write"));
            });
    stuck.keySet().removeAll(abandoned);
    long deadline = System.nanoTime() + STALLED_AFTER.toNanos();
    while (!stuck.isEmpty() && System.nanoTime() < deadline) {
      Await.pause();
      restartExitedWorkers();
      stuck.entrySet().removeIf(each -> latest(each.getKey()) > each.getValue());
    }
    for (Task task : stuck.keySet()) {
      harms.add(new Harm(task.client, task.kind + "-stalled", List.of("after " + latest(task))));
      Program worker = task.kind.equals("job") ? clients.workers().get(task.client) : null;
      if (worker == null) {
        abandoned.add(task);
      } else {
        worker.restart();
      }
    }
  }

  private long latest(Task task) {
    return reports.latest(task.client, task.kind);
  }

  private void restartExitedWorkers() throws IOException {
    for (Map.Entry<Client, Program> worker : clients.workers().entrySet()) {
      if (worker.getValue().hasExited()) {
        Client client = worker.getKey();
        List<String> causes = newCases(client, "fatal", reports.of(client, "fatal"));
        harms.add(new Harm(client, "worker-exit", causes.isEmpty() ? List.of("unknown") : causes));
        worker.getValue().restart();
      }
    }
  }

  /** BullMQ runs a job whose reply was lost once its lock has expired, which takes up to 90 s. */
  private void awaitStalledJobs(Map<Task, List<String>> due) {
    long deadline = System.nanoTime() + Await.PATIENCE.toNanos();
    for (Client client : Client.of(List.of("bullmq"))) {
      Set<String> open = new HashSet<>(due.get(new Task(client, "job")));
      counted.getOrDefault(new Task(client, "job-missed"), List.of()).forEach(open::remove);
      while (!client.isControl()
          && !Set.copyOf(reports.of(client, "job")).containsAll(open)
          && System.nanoTime() < deadline) {
        Await.sleep(500);
      }
    }
  }

  private void count(Task task, List<String> sent, List<String> arrived) {
    Set<String> distinct = new HashSet<>();
    List<String> repeated = arrived.stream().filter(each -> !distinct.add(each)).toList();
    List<String> missed = sent.stream().filter(each -> !distinct.contains(each)).toList();
    addNew(task.client, task.kind + "-missed", missed);
    addNew(task.client, task.kind + "-repeated", repeated);
    addNew(task.client, task.kind + "-error", reports.of(task.client, task.kind + "-error"));
  }

  private void addNew(Client client, String kind, List<String> all) {
    List<String> cases = newCases(client, kind, all);
    if (!cases.isEmpty()) {
      harms.add(new Harm(client, kind, cases));
    }
  }

  private List<String> newCases(Client client, String kind, List<String> all) {
    List<String> cases = new ArrayList<>(all);
    counted.getOrDefault(new Task(client, kind), List.of()).forEach(cases::remove);
    counted.put(new Task(client, kind), all);
    return cases;
  }
}
