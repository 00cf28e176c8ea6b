package io.vigil.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.JsonObject;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConsoleDoctorTest {
  private final BlockingQueue<Runnable> core = new LinkedBlockingQueue<>();
  private long nowMs;
  private int runs;
  private final ConsoleDoctor doctor = new ConsoleDoctor(() -> nowMs, core::add);

  private JsonObject ask() {
    return doctor.report(
        "",
        () -> {
          runs++;
          return JsonObject::new;
        });
  }

  @Test
  void requestsShareAnExaminationUntilItIsOld() throws InterruptedException {
    assertThat(ask()).isNull();
    assertThat(ask()).isNull();
    core.take().run();
    assertThat(ask()).isNotNull();
    assertThat(runs).isEqualTo(1);
    nowMs += ConsoleDoctor.PERIOD_MS;
    assertThat(ask()).isNotNull();
    assertThat(runs).isEqualTo(2);
    core.take().run();
    nowMs += ConsoleDoctor.EXPIRY_MS + 1;
    assertThat(ask()).isNull();
  }

  @Test
  void aFailureIsShown() throws InterruptedException {
    doctor.report(
        "",
        () ->
            () -> {
              throw new IllegalStateException("broken");
            });
    core.take().run();
    assertThat(ask().toString()).contains("\"error\":\"broken\"");
  }
}
