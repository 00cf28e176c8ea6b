package io.vigil.transport.epoll;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchWaitTest {
  private final BatchWait wait = new BatchWait();
  private final int[] windows = new int[1000];
  private int nextSender;

  private void receive(int requests, int senders) {
    for (int i = 0; i < requests; i++) {
      nextSender = (nextSender + 1) % senders;
      windows[nextSender] = wait.received(windows[nextSender]);
    }
  }

  private int batchedWaits(int waits, int requestsPerWait) {
    int batched = 0;
    for (int i = 0; i < waits; i++) {
      batched += wait.next() > 1 ? 1 : 0;
      receive(requestsPerWait, 50);
    }
    return batched;
  }

  @ParameterizedTest
  @CsvSource({"1,1", "15,1", "16,4", "50,12", "1000,16"})
  void aBatchIsAQuarterOfTheSendersWithinBounds(int senders, int batch) {
    receive(1000, senders);
    assertThat(wait.next()).isEqualTo(batch);
  }

  @Test
  void socketsThatStoppedSendingAreNotWaitedFor() {
    receive(1000, 50);
    receive(512, 6);
    assertThat(wait.next()).isOne();
  }

  @Test
  void rareRequestsAreHardlyEverDelayedAndFrequentOnesAreBatchedAgain() {
    receive(1000, 50);
    assertThat(batchedWaits(10_000, 1)).isLessThan(100);
    assertThat(batchedWaits(10_000, 12)).isGreaterThan(9_700);
  }
}
