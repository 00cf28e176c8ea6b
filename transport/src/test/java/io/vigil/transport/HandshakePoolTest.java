package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HandshakePoolTest {
  @Test
  @Timeout(30)
  void urgentStepsOvertakeNewHandshakes() throws InterruptedException {
    BlockingQueue<Object> done = new LinkedBlockingQueue<>();
    HandshakePool pool = new HandshakePool(1, done::add);
    Semaphore queued = new Semaphore(0);
    pool.submit(queued::acquireUninterruptibly, true);
    pool.submit(() -> done.add("first"), false);
    pool.submit(() -> done.add("second"), false);
    pool.submit(() -> done.add("urgent"), true);
    queued.release();
    assertThat(List.of(done.take(), done.take(), done.take()))
        .containsExactly("urgent", "first", "second");
    pool.stop();
  }
}
