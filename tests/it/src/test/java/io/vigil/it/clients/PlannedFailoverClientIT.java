package io.vigil.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.Resp;
import io.vigil.it.TestGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Celery, BullMQ, Lettuce and Jedis keep working through planned failovers of every kind. */
@Tag("slow")
@Tag("peer")
class PlannedFailoverClientIT {

  /** Celery looks for jobs to redeliver only every 100 seconds. */
  private static final Duration TIMEOUT = Duration.ofSeconds(150);

  private enum Kind {
    SENTINEL_FAILOVER,
    PLAIN_FAILOVER,
    AFTER_CLIENT_PAUSE,
    SHUTDOWN
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void noWorkerDiesAndNoAcknowledgedJobIsLost() throws IOException {
    try (TestGroup group = startGroup();
        JobQueue celery = new ScriptJobQueue(folder, group, "/usr/bin/python3", "celery_jobs.py");
        JobQueue bullmq = new ScriptJobQueue(folder, group, "node", "bullmq_jobs.js");
        JobQueue lettuce = ListJobQueue.lettuce(group);
        JobQueue jedis = ListJobQueue.jedis(group)) {
      List<JobQueue> queues = List.of(celery, bullmq, lettuce, jedis);
      awaitProgress(queues);
      for (Kind kind : Kind.values()) {
        System.out.printf("%s (logs in %s)%n", kind, folder);
        failOver(group, kind);
        awaitProgress(queues);
      }
      for (JobQueue queue : queues) {
        queue.stopProducing();
      }
      for (JobQueue queue : queues) {
        awaitAllDone(queue);
      }
    }
  }

  private TestGroup startGroup() throws IOException {
    TestGroup group = TestGroup.start(folder, "vigil-hand-over-at-shutdown yes", "appendonly yes");
    for (int port : group.sentinelPorts()) {
      // A busy machine must not add unplanned failovers or TILT.
      Resp.ask(port, "SENTINEL", "DEBUG", "TILT-TRIGGER", "30000", "TILT-PERIOD", "1");
      Resp.ask(port, "SENTINEL", "SET", TestGroup.NAME, "down-after-milliseconds", "10000");
    }
    return group;
  }

  private static void failOver(TestGroup group, Kind kind) throws IOException {
    int old = group.primaryPort();
    switch (kind) {
      case SENTINEL_FAILOVER -> orderFailover(group);
      case PLAIN_FAILOVER -> assertThat(Resp.text(old, "FAILOVER")).isEqualTo("OK");
      case AFTER_CLIENT_PAUSE -> {
        assertThat(Resp.text(old, "CLIENT", "PAUSE", "5000", "WRITE")).isEqualTo("OK");
        orderFailover(group);
      }
      case SHUTDOWN -> group.restartNode(old);
    }
    Await.until(
        "the group settles after " + kind,
        TIMEOUT,
        () -> group.primaryPort() != old && isSettled(group));
  }

  private static void orderFailover(TestGroup group) throws IOException {
    assertThat(Resp.text(group.sentinelPorts().getFirst(), "SENTINEL", "FAILOVER", TestGroup.NAME))
        .isEqualTo("OK");
  }

  private static boolean isSettled(TestGroup group) throws IOException {
    int primary = group.primaryPort();
    for (int port : group.sentinelPorts()) {
      var fields = Resp.ask(port, "SENTINEL", "MASTER", TestGroup.NAME).elements();
      if (!TestGroup.value(fields, "port").equals(Integer.toString(primary))
          || !TestGroup.value(fields, "flags").equals("master")) {
        return false;
      }
      for (var replica : Resp.ask(port, "SENTINEL", "REPLICAS", TestGroup.NAME).elements()) {
        if (!TestGroup.value(replica.elements(), "flags").equals("slave")) {
          return false;
        }
      }
    }
    return Resp.text(primary, "INFO", "replication")
            .lines()
            .filter(line -> line.contains("state=online"))
            .count()
        == 2;
  }

  /** Each worker completes a job that is acknowledged from now on. */
  private static void awaitProgress(List<JobQueue> queues) throws IOException {
    for (JobQueue queue : queues) {
      Set<String> earlier = queue.acknowledged();
      Await.until(
          queue + " completes a new job",
          TIMEOUT,
          () -> {
            queue.assertAlive();
            Set<String> done = queue.done();
            return queue.acknowledged().stream()
                .anyMatch(job -> !earlier.contains(job) && done.contains(job));
          });
    }
  }

  private static void awaitAllDone(JobQueue queue) throws IOException {
    Set<String> missing = new HashSet<>(queue.acknowledged());
    Await.until(
        () -> queue + " completes the acknowledged jobs " + missing,
        TIMEOUT,
        () -> {
          queue.assertAlive();
          missing.removeAll(queue.done());
          return missing.isEmpty();
        });
    System.out.printf("%s: all %d jobs done%n", queue, queue.acknowledged().size());
  }
}
