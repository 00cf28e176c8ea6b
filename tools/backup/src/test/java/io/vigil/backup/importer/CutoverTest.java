package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class CutoverTest {
  private final Semaphore reopenings = new Semaphore(0);
  private final Cutover cutover = new Cutover(reopenings::release);
  private final IOException failure = new IOException("a link broke");

  @Test
  void aHalfClosedSourceIsReopenedOnceAndTheTargetStaysClosed() {
    assertThatThrownBy(
            () ->
                cutover.closeSource(
                    () -> {
                      throw failure;
                    }))
        .isSameAs(failure);
    assertThat(cutover.cancel(failure)).isSameAs(failure);
    assertThat(cutover.cancel(new Refused("a consequence"))).isSameAs(failure);
    assertThat(reopenings.availablePermits()).isOne();
    assertThatThrownBy(cutover::commit).isSameAs(failure);
  }

  @Test
  void theSourceStaysClosedOnceTheTargetMayOpen() throws IOException {
    cutover.closeSource(() -> {});
    cutover.commit();
    assertThat(cutover.cancel(failure)).isSameAs(failure);
    assertThat(reopenings.availablePermits()).isZero();
  }

  @Test
  void aCancelledCutoverClosesNothing() {
    assertThat(cutover.cancel(failure)).isSameAs(failure);
    assertThatThrownBy(() -> cutover.closeSource(reopenings::release)).isSameAs(failure);
    assertThat(reopenings.availablePermits()).isZero();
  }

  @Test
  void theSourceIsReopenedWhileAStepStillHangs() throws IOException {
    cutover.closeSource(() -> {});
    cutover.within(1, () -> 0, reopenings::acquireUninterruptibly);
    assertThatThrownBy(cutover::commit).hasMessageContaining("stalled");
  }

  @Test
  void aSourceThatCannotBeReopenedEndsTheImport() throws IOException {
    Cutover stuck =
        new Cutover(
            () -> {
              throw new IOException("no route");
            });
    stuck.closeSource(() -> {});
    assertThat(stuck.cancel(failure))
        .isInstanceOf(Refused.class)
        .hasMessageContainingAll("a link broke", "no route");
  }
}
