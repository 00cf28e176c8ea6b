package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LogOutputTest {
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final Semaphore writes = new Semaphore(0);
  private volatile boolean fails;
  private final LogOutput output = new LogOutput(this::receive, lines -> line("dropped " + lines));

  private void receive(byte[] bytes) throws IOException {
    if (fails) {
      throw new IOException("No space left on device");
    }
    writes.acquireUninterruptibly();
    received.write(bytes);
  }

  private static byte[] line(String text) {
    return (text + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private List<String> readAll() {
    writes.release(100_000);
    output.flush(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
    return received.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void aBlockedReaderGetsTheNewestLinesAndTheNumberOfTheOthers() {
    for (int i = 0; i < 3_000; i++) {
      output.write(line((10_000 + i) + "x".repeat(1_000)));
    }
    output.write(line("last words"));
    List<String> lines = readAll();
    long dropped = output.droppedLines();
    assertThat(dropped).isBetween(1_900L, 2_000L);
    assertThat(lines).endsWith("last words");
    assertThat(
            lines.stream()
                .filter(each -> each.startsWith("dropped"))
                .mapToLong(each -> Long.parseLong(each.substring("dropped ".length())))
                .sum())
        .isEqualTo(dropped);
    assertThat(lines)
        .filteredOn(each -> each.endsWith("x"))
        .hasSize(3_000 - (int) dropped)
        .isSorted();
  }

  @Test
  void failedWritesAreReportedOnce() {
    fails = true;
    output.write(line("one"));
    output.write(line("two"));
    assertThat(readAll()).isEmpty();
    fails = false;
    output.write(line("three"));
    output.write(line("four"));
    assertThat(readAll()).containsExactly("dropped 2", "three", "four");
  }
}
