package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.env.Log;
import io.vigil.core.env.Timers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class WarmUpTest implements Log {
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private final ArrayDeque<Runnable> checks = new ArrayDeque<>();
  private final Timers timers =
      (delayMs, action) -> {
        checks.add(action);
        return () -> checks.remove(action);
      };

  @TempDir Path directory;
  private boolean replica;

  @Test
  void runsOnceWhenTheNodeIsAReplicaAndLeavesNoFiles() throws Exception {
    new WarmUp(this, directory, true, () -> true).scheduleFor(timers, () -> replica);
    checks.remove().run();
    assertThat(checks).as("a primary checks again").hasSize(1);

    replica = true;
    checks.remove().run();
    assertThat(lines.take()).isEqualTo("Warmed up for a promotion.");
    checks.remove().run();
    assertThat(checks).isEmpty();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void waitsForAnIdleCpuAndNeverRunsAtALowPriority() throws Exception {
    BlockingQueue<Thread> probes = new LinkedBlockingQueue<>();
    AtomicBoolean idle = new AtomicBoolean();
    new WarmUp(this, directory, true, () -> probes.add(Thread.currentThread()) && idle.get())
        .scheduleFor(timers, () -> true);
    checks.remove().run();
    Thread probe = probes.take();
    assertThat(probe).isNotSameAs(Thread.currentThread());
    assertThat(probe.getPriority()).isEqualTo(Thread.NORM_PRIORITY);
    probe.join();
    assertThat(lines).isEmpty();

    idle.set(true);
    checks.remove().run();
    assertThat(lines.take()).isEqualTo("Warmed up for a promotion.");
  }

  @Test
  void aMissingTemporaryDirectoryIsOnlyLogged() throws Exception {
    new WarmUp(this, directory.resolve("missing"), true, () -> true)
        .scheduleFor(timers, () -> true);
    checks.remove().run();
    assertThat(lines.take()).startsWith("Skipped the warm-up").contains("missing");
  }

  @Test
  void aSocketPathThatIsTooLongIsOnlyLogged() throws IOException, InterruptedException {
    Path deep = Files.createDirectory(directory.resolve("d".repeat(120)));
    new WarmUp(this, deep, true, () -> true).scheduleFor(timers, () -> true);
    checks.remove().run();
    assertThat(lines.take()).startsWith("Skipped the warm-up").contains("cannot listen");
    assertThat(deep).isEmptyDirectory();
  }

  @Override
  public boolean isEnabled(Level level) {
    return true;
  }

  @Override
  public void log(Level level, String message) {
    lines.add(message);
  }
}
