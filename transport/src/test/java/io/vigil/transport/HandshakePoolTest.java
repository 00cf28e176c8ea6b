package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class HandshakePoolTest {
  private final BlockingQueue<Object> done = new LinkedBlockingQueue<>();
  private final HandshakePool pool = new HandshakePool(1, done::add);
  private final Semaphore queued = new Semaphore(0);

  @BeforeEach
  void holdTheThread() {
    pool.submit(queued::acquireUninterruptibly, true, () -> false);
  }

  @AfterEach
  void stop() {
    pool.stop();
  }

  @Test
  void urgentStepsOvertakeNewHandshakes() throws InterruptedException {
    submit("first", "second", "urgent");
    assertOrder("urgent", "first", "second");
  }

  @Test
  void aLongQueueStarvesNeitherEnd() throws InterruptedException {
    submit("1", "2", "3", "4", "5");
    assertOrder("1", "5", "2", "4", "3");
  }

  @Test
  void cancelledStepsNeitherRunNorUseUpTheTurnOfTheOldest() throws InterruptedException {
    submit("cancelled", "1", "cancelled", "cancelled", "2", "3", "4");
    assertOrder("1", "4", "2", "3");
  }

  private void submit(String... names) {
    for (String name : names) {
      pool.submit(() -> done.add(name), name.equals("urgent"), () -> name.equals("cancelled"));
    }
  }

  private void assertOrder(String... names) throws InterruptedException {
    queued.release();
    for (String name : names) {
      assertThat(done.take()).isEqualTo(name);
    }
  }
}
