package io.vigil.core.persist.store;

import static io.vigil.core.node.StorageTester.started;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Env;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.StorageTester;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot against a slow or failing target, whose jobs run only when the test says so. */
class SnapshotRunTest implements SnapshotTarget {
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = 8000;

  private final StorageTester node = started("");
  private final ManualEnv loop = new ManualEnv();
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private final List<String> events = new ArrayList<>();
  private final List<Exception> failures = new ArrayList<>();
  private boolean congested;
  private Runnable resume;
  private SnapshotRun run;

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    assertThat(events).as("nothing is written after the end").isEmpty();
    if (!failures.isEmpty()) {
      Exception failure = failures.removeFirst();
      if (failure instanceof IOException io) {
        throw io;
      }
      throw (RuntimeException) failure;
    }
    file.write(source, offset, length);
  }

  @Override
  public void finish() {
    events.add("finished");
  }

  @Override
  public void abandon() {
    events.add("abandoned");
  }

  @Override
  public Delivery endJob() {
    return later -> {
      resume = later;
      return !congested;
    };
  }

  /** Steps run in {@code loop}, and jobs in the node's world. */
  private void start(int keys, long keyDelayMicros) {
    for (int i = 0; i < keys; i++) {
      node.run("SETRANGE", "key" + i, "" + VALUE_BYTES, "v");
    }
    Env env = new Env(loop, loop, null, null, null, null, node.world, null, loop, loop);
    SnapshotRun.Format format =
        new SnapshotRun.Format(
            BuiltinTypes.ALL,
            false,
            true,
            SnapshotRun.Usage.NOTHING,
            RdbFormat.WRITTEN_VERSION,
            keyDelayMicros);
    run =
        new SnapshotRun(
            env,
            "lane",
            new KeyspaceSnapshot(node.node.keyspace(), List.of()),
            this,
            format,
            Map.of(),
            nanos -> {},
            (failure, cancelled) ->
                events.add(
                    cancelled ? "cancelled" : failure == null ? "done" : failure.getMessage()));
  }

  private void settle() {
    for (int i = 0; i < 50; i++) {
      loop.runTurns();
      node.turns(1);
    }
  }

  @AfterEach
  void anotherSnapshotCanBeOpened() {
    new KeyspaceSnapshot(node.node.keyspace(), List.of()).close();
  }

  @Test
  void copyingStaysTwoImagesAheadOfTheJobsAndPausesForTheTarget() {
    start(KEYS, 0);
    loop.runTurns();
    long ahead = run.records();
    assertThat(ahead * VALUE_BYTES).isBetween(120_000L, 400_000L);
    congested = true;
    settle();
    assertThat(run.records()).isEqualTo(ahead);
    assertThat(file.size()).isGreaterThan(64_000);
    congested = false;
    resume.run();
    settle();
    run.cancel();
    settle();
    assertThat(events).containsExactly("finished", "done");
    assertThat(started("", Map.of("dump.rdb", file.toString(ISO_8859_1))).data.size())
        .isEqualTo(KEYS);
  }

  @ParameterizedTest
  @CsvSource({"1, finished, done", "100, abandoned, cancelled"})
  void aSnapshotCanBeCancelledUntilItsLastJobIsSubmitted(int keys, String target, String result) {
    start(keys, 0);
    loop.runTurns();
    run.cancel();
    anotherSnapshotCanBeOpened();
    settle();
    assertThat(events).containsExactly(target, result);
  }

  @Test
  void aPausedSnapshotCanBeCancelled() {
    congested = true;
    start(1, 0);
    node.world.runTurns();
    settle();
    assertThat(run.records()).isZero();
    run.cancel();
    settle();
    assertThat(events).containsExactly("abandoned", "cancelled");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstFailureIsReportedOnce(boolean bug) {
    failures.add(bug ? new IllegalStateException("first") : new IOException("first"));
    failures.add(new IOException("second"));
    start(KEYS, 0);
    settle();
    assertThat(events)
        .containsExactly(
            "abandoned", bug ? "Internal error: java.lang.IllegalStateException: first" : "first");
  }

  @Test
  void aTargetThatHasMissedBytesIsNeverFinished() {
    start(1, 0);
    loop.runTurns();
    failures.add(new IOException("No space left on device"));
    settle();
    assertThat(events).containsExactly("abandoned", "No space left on device");
  }

  @Test
  void slowMotionWaitsForEachKey() {
    start(10, 1000);
    for (int ms = 0; ms < 10; ms++) {
      settle();
      assertThat(events).isEmpty();
      loop.passMs(1);
    }
    settle();
    assertThat(events).containsExactly("finished", "done");
  }
}
