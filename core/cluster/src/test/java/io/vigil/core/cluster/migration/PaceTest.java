package io.vigil.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** A move writes as fast as it may, over a link with a bandwidth and a round trip. */
class PaceTest {
  private static final int WRITE_BYTES = 200;
  private static final int BUFFER_BYTES = 8 << 20;

  private long nowMs;
  private long written;
  private long sent;
  private long moved;
  private long clientsUncommitted;
  private long committed;
  private final ArrayDeque<Long> acks = new ArrayDeque<>();
  private final Pace pace = new Pace(BUFFER_BYTES, offset -> offset > committed, () -> nowMs);

  private record Second(long committedBytes, long longestQueueMs, long maxUncommittedBytes) {}

  private void roundTrip(int ms) {
    acks.addAll(Collections.nCopies(ms, 0L));
  }

  private Second runSecond(int bytesPerMs) {
    long before = committed;
    long queued = 0;
    long uncommitted = 0;
    for (long endMs = nowMs + 1_000; nowMs < endMs; nowMs++) {
      committed = acks.remove();
      written = Math.max(written, committed + clientsUncommitted);
      while (!pace.isAhead(written)) {
        written += WRITE_BYTES;
        moved += WRITE_BYTES;
      }
      sent = Math.min(written, sent + bytesPerMs);
      acks.add(sent);
      queued = Math.max(queued, written - sent);
      uncommitted = Math.max(uncommitted, written - committed);
    }
    return new Second(committed - before, queued / bytesPerMs, uncommitted);
  }

  @Test
  void fillsALongLinkWithAShortQueue() {
    roundTrip(60);
    runSecond(12_000);
    Second second = runSecond(12_000);
    assertThat(second.committedBytes).isGreaterThan(10_000_000);
    assertThat(second.longestQueueMs).isLessThan(150);
  }

  @Test
  void goesOnWhileClientsFillTheWindow() {
    roundTrip(1);
    runSecond(10_000);
    clientsUncommitted = 160_000;
    runSecond(10_000);
    moved = 0;
    runSecond(10_000);
    assertThat(moved).isGreaterThan(1_000_000);
  }

  @Test
  void staysSmallOnANarrowLink() {
    roundTrip(1);
    for (int i = 0; i < 10; i++) {
      assertThat(runSecond(500).maxUncommittedBytes).isLessThan(128 << 10);
    }
  }

  @Test
  void keepsWithinTheReplicasBufferAndShrinksWithTheLink() {
    roundTrip(60);
    assertThat(runSecond(1_000_000).maxUncommittedBytes)
        .isBetween(BUFFER_BYTES / 4L, BUFFER_BYTES / 4L + (33 << 10));
    for (int i = 0; i < 5; i++) {
      runSecond(1_000);
    }
    assertThat(runSecond(1_000).longestQueueMs).isLessThan(150);
  }
}
