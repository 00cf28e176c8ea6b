package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.BlockPool;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.OutputBuffer;
import org.junit.jupiter.api.Test;

class PositionsTest {
  private final InputPositions input = new InputPositions(100, 100, 100, false);
  private final OutputBuffer buffer = new OutputBuffer(new BlockPool(1));
  private final OutputPositions output = new OutputPositions(buffer, 1000);

  @Test
  void anOpenTransactionIsKeptFromItsStart() {
    input.commandBegins(10, 10, false);
    input.advance(110, false);
    input.commandBegins(17, 7, false); // MULTI
    input.commandBegins(30, 13, true);
    input.advance(130, true);
    assertThat(input.keepFrom()).isEqualTo(110);
    assertThat(input.done()).isEqualTo(130);

    input.commandBegins(36, 6, true); // EXEC, whose reply is lost
    input.skipCommand();
    assertThat(input.keepFrom()).isEqualTo(136);
    assertThat(input.done()).isEqualTo(136);
  }

  @Test
  void aSecretInATransactionLastsUntilItsExecIsAcknowledged() {
    input.commandBegins(7, 7, false);
    input.commandBegins(20, 13, true);
    input.markSecret();
    input.commandBegins(26, 6, true);
    input.acknowledge(120);
    assertThat(input.hasUnacknowledgedSecret()).isTrue();
    input.acknowledge(126);
    assertThat(input.hasUnacknowledgedSecret()).isFalse();
  }

  @Test
  void aRecordIsReleasedOnceAfterItsAcknowledgement() {
    input.advance(110, false);
    input.markRecorded();
    assertThat(input.releaseRecord()).isFalse();
    input.acknowledge(Long.MAX_VALUE);
    assertThat(input.releaseRecord()).isTrue();
    assertThat(input.releaseRecord()).isFalse();
  }

  @Test
  void inputOutOfOrderBreaksAnInvariant() {
    input.advance(110, false);
    assertThatThrownBy(() -> input.advance(109, false)).isInstanceOf(Invariant.class);
    input.commandBegins(30, 10, false);
    assertThatThrownBy(() -> input.advance(115, true)).isInstanceOf(Invariant.class);
    assertThatThrownBy(() -> new InputPositions(0, 20, 10, true)).isInstanceOf(Invariant.class);
  }

  @Test
  void theOutputOfARunningCommandDoesNotCount() {
    buffer.write(new byte[5]);
    output.commandBegins();
    buffer.write(new byte[7]);
    output.advance(true);
    assertThat(output.end()).isEqualTo(1005);
    output.markQueued();
    assertThat(output.hasUnqueued()).isFalse();
    output.advance(false);
    assertThat(output.hasUnqueued()).isTrue();
    assertThat(output.unrecordedBytes()).isEqualTo(12);
  }

  @Test
  void aRelayCanAcknowledgeOnlyWhatWasSentAndCannotTakeItBack() {
    buffer.write(new byte[20]);
    buffer.consume(8);
    output.acknowledge(Long.MAX_VALUE, 0);
    assertThat(output.acknowledged()).isEqualTo(1008);
    assertThat(output.frameBytes(1020, false)).isZero();
    output.acknowledge(0, 1011);
    assertThat(output.acknowledged()).isEqualTo(1008);
    assertThat(output.frameBytes(1020, false)).isEqualTo(3);
  }

  @Test
  void outputOutOfOrderBreaksAnInvariant() {
    buffer.write(new byte[20]);
    buffer.consume(8);
    assertThatThrownBy(() -> output.frameBytes(1007, false)).isInstanceOf(Invariant.class);
    output.acknowledge(1008, 2000);
    assertThatThrownBy(output::unrecordedBytes).isInstanceOf(Invariant.class);
  }
}
